{{- /* Generated from operator/api by `npm run gen:charts`; edits are overwritten. */}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdbackups.etcd-ts.io
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
spec:
  group: etcd-ts.io
  scope: Namespaced
  names:
    kind: EtcdBackup
    listKind: EtcdBackupList
    plural: etcdbackups
    singular: etcdbackup
    shortNames:
      - etcdb
    categories:
      - etcd-ts
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: .spec.clusterName
          description: Its EtcdCluster.
        - name: Phase
          type: string
          jsonPath: .status.phase
          description: Phase.
        - name: Revision
          type: integer
          jsonPath: .status.revision
          description: Revision of the keys in it.
        - name: Size
          type: integer
          jsonPath: .status.sizeBytes
          description: Size of the file in bytes.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Time since it was created.
        - name: File
          type: string
          jsonPath: .status.file
          description: Name of the file in the bucket.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          type: object
          description: A snapshot of an EtcdCluster, stored outside of it.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: etcd-ts.io/v1alpha1.
            kind:
              type: string
              description: EtcdBackup.
            metadata:
              type: object
            spec:
              type: object
              description: What to save, and where.
              properties:
                clusterName:
                  type: string
                  description: Name of the EtcdCluster, in the same namespace.
                  maxLength: 253
                  pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                bucket:
                  type: object
                  description: Where backups are stored.
                  properties:
                    s3:
                      type: object
                      description: Amazon S3 or an S3-compatible server.
                      properties:
                        bucket:
                          type: string
                          description: Name of the bucket.
                          pattern: ^[a-z0-9][-a-z0-9.]*[a-z0-9]$
                          maxLength: 63
                        prefix:
                          type: string
                          description: Path in the bucket.
                          maxLength: 253
                          pattern: ^[A-Za-z0-9_-][-A-Za-z0-9_.]*(/[A-Za-z0-9_-][-A-Za-z0-9_.]*)*$
                        endpoint:
                          type: string
                          description: URL of a server other than Amazon S3.
                          maxLength: 253
                          pattern: ^https?://[^ ]+$
                        region:
                          type: string
                          description: Region.
                          maxLength: 64
                        pathStyle:
                          type: boolean
                          description: 'Whether to use path-style requests (default: with endpoint).'
                        credentialsSecretRef:
                          type: object
                          description: >-
                            Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (default: those
                            of the ServiceAccount or the node).
                          properties:
                            name:
                              type: string
                              description: Name.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                          required:
                            - name
                        caSecretRef:
                          type: object
                          description: 'Secret with ca.crt: additional CA certificates that verify the server.'
                          properties:
                            name:
                              type: string
                              description: Name.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                          required:
                            - name
                        encryption:
                          type: string
                          description: Server-side encryption.
                          enum:
                            - AES256
                            - aws:kms
                        kmsKeyID:
                          type: string
                          description: Key for aws:kms.
                          maxLength: 2048
                      required:
                        - bucket
                    azure:
                      type: object
                      description: Azure Blob Storage.
                      properties:
                        account:
                          type: string
                          description: Name of the storage account.
                          pattern: ^[a-z0-9]{3,24}$
                          maxLength: 24
                        container:
                          type: string
                          description: Name of the container.
                          pattern: ^[a-z0-9][-a-z0-9]+[a-z0-9]$
                          maxLength: 63
                        prefix:
                          type: string
                          description: Path in the container.
                          maxLength: 253
                          pattern: ^[A-Za-z0-9_-][-A-Za-z0-9_.]*(/[A-Za-z0-9_-][-A-Za-z0-9_.]*)*$
                        endpoint:
                          type: string
                          description: 'URL of the account (default: that in the public cloud).'
                          maxLength: 253
                          pattern: ^https?://[^ ?#]+$
                        credentialsSecretRef:
                          type: object
                          description: >-
                            Secret with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN (default:
                            workload identity).
                          properties:
                            name:
                              type: string
                              description: Name.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                          required:
                            - name
                        caSecretRef:
                          type: object
                          description: 'Secret with ca.crt: additional CA certificates that verify the server.'
                          properties:
                            name:
                              type: string
                              description: Name.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                          required:
                            - name
                      required:
                        - account
                        - container
                    volume:
                      type: object
                      description: A PersistentVolumeClaim.
                      properties:
                        claimName:
                          type: string
                          description: Name of the PersistentVolumeClaim.
                          maxLength: 253
                          pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                        path:
                          type: string
                          description: Directory in the volume.
                          maxLength: 253
                          pattern: ^[A-Za-z0-9_-][-A-Za-z0-9_.]*(/[A-Za-z0-9_-][-A-Za-z0-9_.]*)*$
                      required:
                        - claimName
                  x-kubernetes-validations:
                    - rule: >-
                        (has(self.s3) ? 1 : 0) + (has(self.azure) ? 1 : 0) + (has(self.volume) ? 1 :
                        0) == 1
                      message: exactly one of s3, azure and volume is required
                compress:
                  type: boolean
                  description: Compresses the backup with gzip, before any encryption. A restore recognises it.
                encryption:
                  type: object
                  description: >-
                    Encrypts the backup with age. A restore needs spec.backupPods.identitySecretRef
                    of its EtcdCluster.
                  properties:
                    recipients:
                      type: array
                      description: Public keys from age-keygen. The private key of any one of them decrypts.
                      items:
                        type: string
                        description: A public key.
                        pattern: ^age1([a-z0-9]{58}|pq1[a-z0-9]+)$
                        maxLength: 2048
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      minItems: 1
                  required:
                    - recipients
                serviceAccountName:
                  type: string
                  description: >-
                    ServiceAccount of the Pod that stores the backup, for access to the bucket
                    without a Secret.
                  maxLength: 253
                  pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                resources:
                  type: object
                  description: 'Resource requests and limits (default: the CPU and memory of the members).'
                  properties:
                    limits:
                      type: object
                      description: kubectl explain pod.spec.containers.resources.limits
                      additionalProperties:
                        pattern: ^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                        x-kubernetes-preserve-unknown-fields: true
                    requests:
                      type: object
                      description: kubectl explain pod.spec.containers.resources.requests
                      additionalProperties:
                        pattern: ^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                        x-kubernetes-preserve-unknown-fields: true
                pod:
                  type: object
                  description: >-
                    Settings of the Pod (default: those of the members). Labels, annotations and
                    security contexts are merged with the inherited ones; any other field replaces
                    the inherited one.
                  properties:
                    labels:
                      type: object
                      description: Labels; those of the operator take precedence.
                      additionalProperties:
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        maxLength: 63
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            key.matches('^([A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: 'keys are names, like example.com/team: letters, digits, "-", "_" and "."'
                    annotations:
                      type: object
                      description: Annotations; those of the operator take precedence.
                      additionalProperties:
                        type: string
                        maxLength: 4096
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            key.matches('^([A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: 'keys are names, like example.com/team: letters, digits, "-", "_" and "."'
                    tolerations:
                      type: array
                      description: Tolerations.
                      items:
                        type: object
                        description: A toleration.
                        properties:
                          effect:
                            type: string
                            description: kubectl explain pod.spec.tolerations.effect
                            enum:
                              - ''
                              - NoSchedule
                              - PreferNoSchedule
                              - NoExecute
                          key:
                            type: string
                            description: kubectl explain pod.spec.tolerations.key
                          operator:
                            type: string
                            description: kubectl explain pod.spec.tolerations.operator
                            enum:
                              - ''
                              - Exists
                              - Equal
                              - Lt
                              - Gt
                          tolerationSeconds:
                            type: integer
                            description: kubectl explain pod.spec.tolerations.tolerationSeconds
                            format: int64
                          value:
                            type: string
                            description: kubectl explain pod.spec.tolerations.value
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                    nodeSelector:
                      type: object
                      description: Labels that a node must have.
                      additionalProperties:
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        maxLength: 63
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            key.matches('^([A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: 'keys are names, like example.com/team: letters, digits, "-", "_" and "."'
                    priorityClassName:
                      type: string
                      description: Priority class.
                      maxLength: 253
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                    schedulerName:
                      type: string
                      description: 'Scheduler (default: default-scheduler).'
                      maxLength: 253
                    runtimeClassName:
                      type: string
                      description: Runtime class.
                      maxLength: 253
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                    securityContext:
                      type: object
                      description: >-
                        Pod security context; its fields take precedence over those of the operator,
                        and null removes one of these.
                      properties:
                        appArmorProfile:
                          type: object
                          description: kubectl explain pod.spec.securityContext.appArmorProfile
                          properties:
                            localhostProfile:
                              type: string
                              description: >-
                                kubectl explain
                                pod.spec.securityContext.appArmorProfile.localhostProfile
                            type:
                              type: string
                              description: kubectl explain pod.spec.securityContext.appArmorProfile.type
                              enum:
                                - RuntimeDefault
                                - Unconfined
                                - Localhost
                          required:
                            - type
                        fsGroup:
                          type: integer
                          description: kubectl explain pod.spec.securityContext.fsGroup
                          format: int64
                          nullable: true
                        fsGroupChangePolicy:
                          type: string
                          description: kubectl explain pod.spec.securityContext.fsGroupChangePolicy
                          pattern: ^(OnRootMismatch|Always)$
                          nullable: true
                        runAsGroup:
                          type: integer
                          description: kubectl explain pod.spec.securityContext.runAsGroup
                          format: int64
                          nullable: true
                        runAsNonRoot:
                          type: boolean
                          description: kubectl explain pod.spec.securityContext.runAsNonRoot
                          nullable: true
                        runAsUser:
                          type: integer
                          description: kubectl explain pod.spec.securityContext.runAsUser
                          format: int64
                          nullable: true
                        seLinuxChangePolicy:
                          type: string
                          description: kubectl explain pod.spec.securityContext.seLinuxChangePolicy
                          enum:
                            - MountOption
                            - Recursive
                        seLinuxOptions:
                          type: object
                          description: kubectl explain pod.spec.securityContext.seLinuxOptions
                          properties:
                            level:
                              type: string
                              description: kubectl explain pod.spec.securityContext.seLinuxOptions.level
                            role:
                              type: string
                              description: kubectl explain pod.spec.securityContext.seLinuxOptions.role
                            type:
                              type: string
                              description: kubectl explain pod.spec.securityContext.seLinuxOptions.type
                            user:
                              type: string
                              description: kubectl explain pod.spec.securityContext.seLinuxOptions.user
                        seccompProfile:
                          type: object
                          description: kubectl explain pod.spec.securityContext.seccompProfile
                          properties:
                            localhostProfile:
                              type: string
                              description: >-
                                kubectl explain
                                pod.spec.securityContext.seccompProfile.localhostProfile
                            type:
                              type: string
                              description: kubectl explain pod.spec.securityContext.seccompProfile.type
                              enum:
                                - RuntimeDefault
                                - Unconfined
                                - Localhost
                          required:
                            - type
                          nullable: true
                        supplementalGroups:
                          type: array
                          description: kubectl explain pod.spec.securityContext.supplementalGroups
                          items:
                            type: integer
                            description: kubectl explain pod.spec.securityContext.supplementalGroups
                            format: int64
                          maxItems: 256
                          x-kubernetes-list-type: atomic
                        supplementalGroupsPolicy:
                          type: string
                          description: kubectl explain pod.spec.securityContext.supplementalGroupsPolicy
                          enum:
                            - Merge
                            - Strict
                        sysctls:
                          type: array
                          description: kubectl explain pod.spec.securityContext.sysctls
                          items:
                            type: object
                            description: kubectl explain pod.spec.securityContext.sysctls
                            properties:
                              name:
                                type: string
                                description: kubectl explain pod.spec.securityContext.sysctls.name
                              value:
                                type: string
                                description: kubectl explain pod.spec.securityContext.sysctls.value
                            required:
                              - name
                              - value
                          maxItems: 256
                          x-kubernetes-list-type: atomic
                    serviceAccountName:
                      type: string
                      description: 'ServiceAccount of the Pods (default: default).'
                      maxLength: 253
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                    dnsPolicy:
                      type: string
                      description: 'DNS policy (default: ClusterFirst).'
                      enum:
                        - ClusterFirst
                        - ClusterFirstWithHostNet
                        - Default
                        - None
                    dnsConfig:
                      type: object
                      description: >-
                        Name servers, search domains and options in addition to dnsPolicy. Members
                        must still resolve the names of Services.
                      properties:
                        nameservers:
                          type: array
                          description: kubectl explain pod.spec.dnsConfig.nameservers
                          items:
                            type: string
                            description: kubectl explain pod.spec.dnsConfig.nameservers
                          maxItems: 256
                          x-kubernetes-list-type: atomic
                        options:
                          type: array
                          description: kubectl explain pod.spec.dnsConfig.options
                          items:
                            type: object
                            description: kubectl explain pod.spec.dnsConfig.options
                            properties:
                              name:
                                type: string
                                description: kubectl explain pod.spec.dnsConfig.options.name
                              value:
                                type: string
                                description: kubectl explain pod.spec.dnsConfig.options.value
                          maxItems: 256
                          x-kubernetes-list-type: atomic
                        searches:
                          type: array
                          description: kubectl explain pod.spec.dnsConfig.searches
                          items:
                            type: string
                            description: kubectl explain pod.spec.dnsConfig.searches
                          maxItems: 256
                          x-kubernetes-list-type: atomic
                    hostAliases:
                      type: array
                      description: Entries of /etc/hosts.
                      items:
                        type: object
                        description: An address and its names.
                        properties:
                          hostnames:
                            type: array
                            description: kubectl explain pod.spec.hostAliases.hostnames
                            items:
                              type: string
                              description: kubectl explain pod.spec.hostAliases.hostnames
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          ip:
                            type: string
                            description: kubectl explain pod.spec.hostAliases.ip
                            minLength: 1
                        required:
                          - ip
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - ip
                    affinity:
                      type: object
                      description: 'Affinity (default: the node affinity of the members).'
                      properties:
                        nodeAffinity:
                          type: object
                          description: kubectl explain pod.spec.affinity.nodeAffinity
                          properties:
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              description: >-
                                kubectl explain
                                pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution
                              items:
                                type: object
                                description: >-
                                  kubectl explain
                                  pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution
                                properties:
                                  preference:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference
                                    properties:
                                      matchExpressions:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchExpressions
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchExpressions
                                          properties:
                                            key:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchExpressions.key
                                            operator:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchExpressions.operator
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              type: array
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchExpressions.values
                                              items:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchExpressions.values
                                              maxItems: 256
                                              x-kubernetes-list-type: atomic
                                          required:
                                            - key
                                            - operator
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      matchFields:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchFields
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchFields
                                          properties:
                                            key:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchFields.key
                                            operator:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchFields.operator
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              type: array
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchFields.values
                                              items:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.preference.matchFields.values
                                              maxItems: 256
                                              x-kubernetes-list-type: atomic
                                          required:
                                            - key
                                            - operator
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                  weight:
                                    type: integer
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.weight
                                    minimum: 1
                                    maximum: 100
                                    format: int64
                                required:
                                  - preference
                                  - weight
                              maxItems: 256
                              x-kubernetes-list-type: atomic
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: object
                              description: >-
                                kubectl explain
                                pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution
                              properties:
                                nodeSelectorTerms:
                                  type: array
                                  description: >-
                                    kubectl explain
                                    pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms
                                  items:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms
                                    properties:
                                      matchExpressions:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchExpressions
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchExpressions
                                          properties:
                                            key:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchExpressions.key
                                            operator:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchExpressions.operator
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              type: array
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchExpressions.values
                                              items:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchExpressions.values
                                              maxItems: 256
                                              x-kubernetes-list-type: atomic
                                          required:
                                            - key
                                            - operator
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      matchFields:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchFields
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchFields
                                          properties:
                                            key:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchFields.key
                                            operator:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchFields.operator
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                                - Gt
                                                - Lt
                                            values:
                                              type: array
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchFields.values
                                              items:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.matchFields.values
                                              maxItems: 256
                                              x-kubernetes-list-type: atomic
                                          required:
                                            - key
                                            - operator
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                  maxItems: 256
                                  x-kubernetes-list-type: atomic
                              required:
                                - nodeSelectorTerms
                        podAffinity:
                          type: object
                          description: kubectl explain pod.spec.affinity.podAffinity
                          properties:
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              description: >-
                                kubectl explain
                                pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution
                              items:
                                type: object
                                description: >-
                                  kubectl explain
                                  pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution
                                properties:
                                  podAffinityTerm:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm
                                    properties:
                                      labelSelector:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector
                                        properties:
                                          matchExpressions:
                                            type: array
                                            description: >-
                                              kubectl explain
                                              pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions
                                            items:
                                              type: object
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions
                                              properties:
                                                key:
                                                  type: string
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions.key
                                                operator:
                                                  type: string
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions.operator
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  type: array
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions.values
                                                  items:
                                                    type: string
                                                    description: >-
                                                      kubectl explain
                                                      pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions.values
                                                  maxItems: 256
                                                  x-kubernetes-list-type: atomic
                                              required:
                                                - key
                                                - operator
                                            maxItems: 256
                                            x-kubernetes-list-type: atomic
                                          matchLabels:
                                            type: object
                                            description: >-
                                              kubectl explain
                                              pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchLabels
                                            additionalProperties:
                                              type: string
                                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                              maxLength: 63
                                      matchLabelKeys:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.matchLabelKeys
                                        items:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.matchLabelKeys
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      mismatchLabelKeys:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.mismatchLabelKeys
                                        items:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.mismatchLabelKeys
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      namespaceSelector:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector
                                        properties:
                                          matchExpressions:
                                            type: array
                                            description: >-
                                              kubectl explain
                                              pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions
                                            items:
                                              type: object
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions
                                              properties:
                                                key:
                                                  type: string
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions.key
                                                operator:
                                                  type: string
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions.operator
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  type: array
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions.values
                                                  items:
                                                    type: string
                                                    description: >-
                                                      kubectl explain
                                                      pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions.values
                                                  maxItems: 256
                                                  x-kubernetes-list-type: atomic
                                              required:
                                                - key
                                                - operator
                                            maxItems: 256
                                            x-kubernetes-list-type: atomic
                                          matchLabels:
                                            type: object
                                            description: >-
                                              kubectl explain
                                              pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchLabels
                                            additionalProperties:
                                              type: string
                                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                              maxLength: 63
                                      namespaces:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaces
                                        items:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaces
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      topologyKey:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.topologyKey
                                    required:
                                      - topologyKey
                                  weight:
                                    type: integer
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAffinity.preferredDuringSchedulingIgnoredDuringExecution.weight
                                    minimum: 1
                                    maximum: 100
                                    format: int64
                                required:
                                  - podAffinityTerm
                                  - weight
                              maxItems: 256
                              x-kubernetes-list-type: atomic
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              description: >-
                                kubectl explain
                                pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution
                              items:
                                type: object
                                description: >-
                                  kubectl explain
                                  pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution
                                properties:
                                  labelSelector:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector
                                    properties:
                                      matchExpressions:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions
                                          properties:
                                            key:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions.key
                                            operator:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions.operator
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              type: array
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions.values
                                              items:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions.values
                                              maxItems: 256
                                              x-kubernetes-list-type: atomic
                                          required:
                                            - key
                                            - operator
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      matchLabels:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchLabels
                                        additionalProperties:
                                          type: string
                                          pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                          maxLength: 63
                                  matchLabelKeys:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.matchLabelKeys
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.matchLabelKeys
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  mismatchLabelKeys:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.mismatchLabelKeys
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.mismatchLabelKeys
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  namespaceSelector:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector
                                    properties:
                                      matchExpressions:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions
                                          properties:
                                            key:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions.key
                                            operator:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions.operator
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              type: array
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions.values
                                              items:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions.values
                                              maxItems: 256
                                              x-kubernetes-list-type: atomic
                                          required:
                                            - key
                                            - operator
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      matchLabels:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchLabels
                                        additionalProperties:
                                          type: string
                                          pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                          maxLength: 63
                                  namespaces:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaces
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaces
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  topologyKey:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.topologyKey
                                required:
                                  - topologyKey
                              maxItems: 256
                              x-kubernetes-list-type: atomic
                        podAntiAffinity:
                          type: object
                          description: kubectl explain pod.spec.affinity.podAntiAffinity
                          properties:
                            preferredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              description: >-
                                kubectl explain
                                pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution
                              items:
                                type: object
                                description: >-
                                  kubectl explain
                                  pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution
                                properties:
                                  podAffinityTerm:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm
                                    properties:
                                      labelSelector:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector
                                        properties:
                                          matchExpressions:
                                            type: array
                                            description: >-
                                              kubectl explain
                                              pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions
                                            items:
                                              type: object
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions
                                              properties:
                                                key:
                                                  type: string
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions.key
                                                operator:
                                                  type: string
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions.operator
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  type: array
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions.values
                                                  items:
                                                    type: string
                                                    description: >-
                                                      kubectl explain
                                                      pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchExpressions.values
                                                  maxItems: 256
                                                  x-kubernetes-list-type: atomic
                                              required:
                                                - key
                                                - operator
                                            maxItems: 256
                                            x-kubernetes-list-type: atomic
                                          matchLabels:
                                            type: object
                                            description: >-
                                              kubectl explain
                                              pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.labelSelector.matchLabels
                                            additionalProperties:
                                              type: string
                                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                              maxLength: 63
                                      matchLabelKeys:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.matchLabelKeys
                                        items:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.matchLabelKeys
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      mismatchLabelKeys:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.mismatchLabelKeys
                                        items:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.mismatchLabelKeys
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      namespaceSelector:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector
                                        properties:
                                          matchExpressions:
                                            type: array
                                            description: >-
                                              kubectl explain
                                              pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions
                                            items:
                                              type: object
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions
                                              properties:
                                                key:
                                                  type: string
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions.key
                                                operator:
                                                  type: string
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions.operator
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  type: array
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions.values
                                                  items:
                                                    type: string
                                                    description: >-
                                                      kubectl explain
                                                      pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchExpressions.values
                                                  maxItems: 256
                                                  x-kubernetes-list-type: atomic
                                              required:
                                                - key
                                                - operator
                                            maxItems: 256
                                            x-kubernetes-list-type: atomic
                                          matchLabels:
                                            type: object
                                            description: >-
                                              kubectl explain
                                              pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaceSelector.matchLabels
                                            additionalProperties:
                                              type: string
                                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                              maxLength: 63
                                      namespaces:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaces
                                        items:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.namespaces
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      topologyKey:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm.topologyKey
                                    required:
                                      - topologyKey
                                  weight:
                                    type: integer
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.weight
                                    minimum: 1
                                    maximum: 100
                                    format: int64
                                required:
                                  - podAffinityTerm
                                  - weight
                              maxItems: 256
                              x-kubernetes-list-type: atomic
                            requiredDuringSchedulingIgnoredDuringExecution:
                              type: array
                              description: >-
                                kubectl explain
                                pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution
                              items:
                                type: object
                                description: >-
                                  kubectl explain
                                  pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution
                                properties:
                                  labelSelector:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector
                                    properties:
                                      matchExpressions:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions
                                          properties:
                                            key:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions.key
                                            operator:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions.operator
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              type: array
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions.values
                                              items:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchExpressions.values
                                              maxItems: 256
                                              x-kubernetes-list-type: atomic
                                          required:
                                            - key
                                            - operator
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      matchLabels:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.labelSelector.matchLabels
                                        additionalProperties:
                                          type: string
                                          pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                          maxLength: 63
                                  matchLabelKeys:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.matchLabelKeys
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.matchLabelKeys
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  mismatchLabelKeys:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.mismatchLabelKeys
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.mismatchLabelKeys
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  namespaceSelector:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector
                                    properties:
                                      matchExpressions:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions
                                          properties:
                                            key:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions.key
                                            operator:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions.operator
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              type: array
                                              description: >-
                                                kubectl explain
                                                pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions.values
                                              items:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchExpressions.values
                                              maxItems: 256
                                              x-kubernetes-list-type: atomic
                                          required:
                                            - key
                                            - operator
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      matchLabels:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaceSelector.matchLabels
                                        additionalProperties:
                                          type: string
                                          pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                          maxLength: 63
                                  namespaces:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaces
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.namespaces
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  topologyKey:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.topologyKey
                                required:
                                  - topologyKey
                              maxItems: 256
                              x-kubernetes-list-type: atomic
                    containerSecurityContext:
                      type: object
                      description: Security context of the container.
                      properties:
                        allowPrivilegeEscalation:
                          type: boolean
                          description: >-
                            kubectl explain
                            pod.spec.containers.securityContext.allowPrivilegeEscalation
                        appArmorProfile:
                          type: object
                          description: kubectl explain pod.spec.containers.securityContext.appArmorProfile
                          properties:
                            localhostProfile:
                              type: string
                              description: >-
                                kubectl explain
                                pod.spec.containers.securityContext.appArmorProfile.localhostProfile
                            type:
                              type: string
                              description: >-
                                kubectl explain
                                pod.spec.containers.securityContext.appArmorProfile.type
                              enum:
                                - RuntimeDefault
                                - Unconfined
                                - Localhost
                          required:
                            - type
                        capabilities:
                          type: object
                          description: kubectl explain pod.spec.containers.securityContext.capabilities
                          properties:
                            add:
                              type: array
                              description: kubectl explain pod.spec.containers.securityContext.capabilities.add
                              items:
                                type: string
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.securityContext.capabilities.add
                              maxItems: 256
                              x-kubernetes-list-type: atomic
                            drop:
                              type: array
                              description: >-
                                kubectl explain
                                pod.spec.containers.securityContext.capabilities.drop
                              items:
                                type: string
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.securityContext.capabilities.drop
                              maxItems: 256
                              x-kubernetes-list-type: atomic
                        privileged:
                          type: boolean
                          description: kubectl explain pod.spec.containers.securityContext.privileged
                        procMount:
                          type: string
                          description: kubectl explain pod.spec.containers.securityContext.procMount
                          enum:
                            - Default
                            - Unmasked
                        readOnlyRootFilesystem:
                          type: boolean
                          description: >-
                            kubectl explain
                            pod.spec.containers.securityContext.readOnlyRootFilesystem
                        runAsGroup:
                          type: integer
                          description: kubectl explain pod.spec.containers.securityContext.runAsGroup
                          format: int64
                        runAsNonRoot:
                          type: boolean
                          description: kubectl explain pod.spec.containers.securityContext.runAsNonRoot
                        runAsUser:
                          type: integer
                          description: kubectl explain pod.spec.containers.securityContext.runAsUser
                          format: int64
                        seLinuxOptions:
                          type: object
                          description: kubectl explain pod.spec.containers.securityContext.seLinuxOptions
                          properties:
                            level:
                              type: string
                              description: >-
                                kubectl explain
                                pod.spec.containers.securityContext.seLinuxOptions.level
                            role:
                              type: string
                              description: >-
                                kubectl explain
                                pod.spec.containers.securityContext.seLinuxOptions.role
                            type:
                              type: string
                              description: >-
                                kubectl explain
                                pod.spec.containers.securityContext.seLinuxOptions.type
                            user:
                              type: string
                              description: >-
                                kubectl explain
                                pod.spec.containers.securityContext.seLinuxOptions.user
                        seccompProfile:
                          type: object
                          description: kubectl explain pod.spec.containers.securityContext.seccompProfile
                          properties:
                            localhostProfile:
                              type: string
                              description: >-
                                kubectl explain
                                pod.spec.containers.securityContext.seccompProfile.localhostProfile
                            type:
                              type: string
                              description: >-
                                kubectl explain
                                pod.spec.containers.securityContext.seccompProfile.type
                              enum:
                                - RuntimeDefault
                                - Unconfined
                                - Localhost
                          required:
                            - type
                    env:
                      type: array
                      description: >-
                        Environment variables, like HTTPS_PROXY for the bucket. Members are reached
                        directly.
                      items:
                        type: object
                        description: A variable.
                        properties:
                          name:
                            type: string
                            description: kubectl explain pod.spec.containers.env.name
                            pattern: ^[^=]+$
                          value:
                            type: string
                            description: kubectl explain pod.spec.containers.env.value
                          valueFrom:
                            type: object
                            description: kubectl explain pod.spec.containers.env.valueFrom
                            properties:
                              configMapKeyRef:
                                type: object
                                description: kubectl explain pod.spec.containers.env.valueFrom.configMapKeyRef
                                properties:
                                  key:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.configMapKeyRef.key
                                  name:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.configMapKeyRef.name
                                  optional:
                                    type: boolean
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.configMapKeyRef.optional
                                required:
                                  - key
                              fieldRef:
                                type: object
                                description: kubectl explain pod.spec.containers.env.valueFrom.fieldRef
                                properties:
                                  apiVersion:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.fieldRef.apiVersion
                                  fieldPath:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.fieldRef.fieldPath
                                required:
                                  - fieldPath
                              fileKeyRef:
                                type: object
                                description: kubectl explain pod.spec.containers.env.valueFrom.fileKeyRef
                                properties:
                                  key:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.fileKeyRef.key
                                  optional:
                                    type: boolean
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.fileKeyRef.optional
                                  path:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.fileKeyRef.path
                                  volumeName:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.fileKeyRef.volumeName
                                required:
                                  - key
                                  - path
                                  - volumeName
                              resourceFieldRef:
                                type: object
                                description: kubectl explain pod.spec.containers.env.valueFrom.resourceFieldRef
                                properties:
                                  containerName:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.resourceFieldRef.containerName
                                  divisor:
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.resourceFieldRef.divisor
                                    pattern: ^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                    x-kubernetes-preserve-unknown-fields: true
                                  resource:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.resourceFieldRef.resource
                                required:
                                  - resource
                              secretKeyRef:
                                type: object
                                description: kubectl explain pod.spec.containers.env.valueFrom.secretKeyRef
                                properties:
                                  key:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.secretKeyRef.key
                                  name:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.secretKeyRef.name
                                  optional:
                                    type: boolean
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.secretKeyRef.optional
                                required:
                                  - key
                        required:
                          - name
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                attempts:
                  type: integer
                  description: Number of attempts.
                  minimum: 1
                  maximum: 10
                  default: 3
                timeout:
                  type: string
                  description: 'Timeout of the whole backup, from its creation: all waiting and all attempts.'
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 16
                  default: 1h
              required:
                - clusterName
                - bucket
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: spec is immutable
            status:
              type: object
              description: Last observed state of the backup.
              properties:
                observedGeneration:
                  type: integer
                  description: -1 until the operator has seen the object.
                  format: int64
                phase:
                  type: string
                  description: Phase.
                  enum:
                    - Pending
                    - Running
                    - Succeeded
                    - Failed
                    - Deleting
                attempts:
                  type: integer
                  description: Number of attempts so far.
                startTime:
                  type: string
                  description: Start of the last attempt.
                  maxLength: 32
                completionTime:
                  type: string
                  description: Time when the backup was stored, or the last attempt failed.
                  maxLength: 32
                file:
                  type: string
                  description: Name of the file in the bucket.
                  maxLength: 1024
                sizeBytes:
                  type: integer
                  description: Size of the file.
                  format: int64
                sha256:
                  type: string
                  description: SHA-256 of the file.
                  maxLength: 64
                recipients:
                  type: array
                  description: Public keys that the file is encrypted to.
                  items:
                    type: string
                    description: A public key, or the start of a long one.
                    maxLength: 64
                  maxItems: 16
                  x-kubernetes-list-type: atomic
                revision:
                  type: integer
                  description: Revision of the keys in it.
                  format: int64
                raftIndex:
                  type: integer
                  description: Index of the last log entry in it.
                  format: int64
                hash:
                  type: integer
                  description: Hash of the keys and their history (HashKV).
                  format: int64
                clusterID:
                  type: string
                  description: Cluster ID, hexadecimal.
                  maxLength: 16
                member:
                  type: string
                  description: Member that the snapshot was taken from.
                  maxLength: 253
                version:
                  type: string
                  description: Version of that member.
                  maxLength: 64
                conditions:
                  type: array
                  description: Complete, Ready, Stalled.
                  items:
                    type: object
                    description: A condition.
                    properties:
                      type:
                        type: string
                        description: Kind of condition.
                        maxLength: 64
                      status:
                        type: string
                        description: Status of the condition.
                        enum:
                          - 'True'
                          - 'False'
                          - Unknown
                      observedGeneration:
                        type: integer
                        description: Generation that the condition is based on.
                        format: int64
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When status changed.
                      reason:
                        type: string
                        description: Machine-readable reason, from the documented table.
                        maxLength: 128
                      message:
                        type: string
                        description: Human-readable message.
                        maxLength: 32768
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
              default:
                observedGeneration: -1
{{- end }}
