# Generated from operator/api by `npm run gen:crd`; edits are overwritten.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdclusters.etcd-ts.io
spec:
  group: etcd-ts.io
  scope: Namespaced
  names:
    kind: EtcdCluster
    listKind: EtcdClusterList
    plural: etcdclusters
    singular: etcdcluster
    shortNames:
      - etcd
    categories:
      - etcd-ts
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Desired
          type: integer
          jsonPath: .spec.replicas
          description: Desired number of voting members.
        - name: Ready
          type: integer
          jsonPath: .status.readyReplicas
          description: Number of healthy voters.
        - name: Leader
          type: string
          jsonPath: .status.leader
          description: Name of the leader.
        - name: Version
          type: string
          jsonPath: .status.version
          description: Lowest running version.
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: Reason of the condition Ready.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Time since it was created.
        - name: Cluster ID
          type: string
          jsonPath: .status.clusterID
          description: Cluster ID.
          priority: 1
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      schema:
        openAPIV3Schema:
          type: object
          description: An etcd cluster.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: etcd-ts.io/v1alpha1.
            kind:
              type: string
              description: EtcdCluster.
            metadata:
              type: object
            spec:
              type: object
              description: Desired state of the cluster.
              properties:
                replicas:
                  type: integer
                  description: >-
                    Number of voting members, preferably odd. 0 deletes all Pods and keeps the
                    volumes.
                  minimum: 0
                  maximum: 9
                  default: 3
                version:
                  type: string
                  description: Version of etcd, at most one minor version above or below the running one.
                  pattern: ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$
                  maxLength: 64
                  default: 3.7.1
                image:
                  type: object
                  description: 'Image of the members: any image with etcd in its PATH.'
                  properties:
                    repository:
                      type: string
                      description: Repository without a tag, like quay.io/coreos/etcd.
                      maxLength: 253
                      pattern: ^(([-A-Za-z0-9.]+|\[[0-9a-fA-F:]+\])(:[0-9]+)?/)?[a-z0-9]+([-._]+[a-z0-9]+)*(/[a-z0-9]+([-._]+[a-z0-9]+)*)*$
                      default: ghcr.io/etcd-ts/etcd-ts
                    tag:
                      type: string
                      description: >-
                        Tag (default: "v" and the release of the operator for the etcd-ts image with
                        a spec.version that is or was the default, else "v" and spec.version).
                      pattern: ^[A-Za-z0-9_][-A-Za-z0-9_.]*(@sha256:[0-9a-f]{64})?$
                      maxLength: 200
                    digest:
                      type: string
                      description: >-
                        Digest, like sha256:4f5a... It takes precedence over the tag: change it with
                        spec.version.
                      pattern: ^sha256:[0-9a-f]{64}$
                      maxLength: 71
                    pullPolicy:
                      type: string
                      description: Image pull policy.
                      enum:
                        - Always
                        - IfNotPresent
                        - Never
                      default: IfNotPresent
                    pullSecrets:
                      type: array
                      description: Secrets for pulling the image.
                      items:
                        type: object
                        description: A Secret in the same namespace.
                        properties:
                          name:
                            type: string
                            description: Name.
                            maxLength: 253
                        required:
                          - name
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                storage:
                  type: object
                  description: Storage of the members.
                  properties:
                    size:
                      type: string
                      description: >-
                        Size of each volume, or its limit with medium EmptyDir or Memory. Volumes
                        grow in place; for smaller ones the members are replaced one at a time.
                      pattern: ^[0-9]+(\.[0-9]+)?(k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                      maxLength: 32
                      default: 8Gi
                    autoGrow:
                      type: object
                      description: >-
                        Raises the quota of the database, and with it the volumes, before the
                        database is full. Each larger quota rolls the members one at a time, the
                        leader last.
                      properties:
                        limit:
                          type: string
                          description: >-
                            Size up to which volumes may grow, like 100Gi. The quota grows up to
                            half of it.
                          pattern: ^[0-9]+(\.[0-9]+)?(k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                          maxLength: 32
                      required:
                        - limit
                    storageClassName:
                      type: string
                      description: >-
                        Storage class (default: the default StorageClass). When it changes, the
                        members are replaced one at a time.
                      maxLength: 253
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                    medium:
                      type: string
                      description: >-
                        Disk: a PersistentVolumeClaim for each member. EmptyDir and Memory: disk or
                        memory of the node; a member whose Pod is deleted loses its data and is
                        replaced. Immutable.
                      enum:
                        - Disk
                        - EmptyDir
                        - Memory
                      default: Disk
                    labels:
                      type: object
                      description: >-
                        Labels of the PersistentVolumeClaims; those of the operator take precedence.
                        Existing claims keep labels that are removed here.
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
                      description: >-
                        Annotations of the PersistentVolumeClaims. Existing claims keep annotations
                        that are removed here.
                      additionalProperties:
                        type: string
                        maxLength: 4096
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            key.matches('^([A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: 'keys are names, like example.com/team: letters, digits, "-", "_" and "."'
                    retention:
                      type: object
                      description: Retention of unused volumes.
                      properties:
                        whenScaled:
                          type: string
                          description: Volumes of removed members.
                          enum:
                            - Retain
                            - Delete
                          default: Delete
                        whenDeleted:
                          type: string
                          description: Volumes of a deleted EtcdCluster.
                          enum:
                            - Retain
                            - Delete
                          default: Retain
                      default: {}
                  default: {}
                options:
                  type: object
                  description: Settings of etcd. A change rolls the members one at a time, the leader last.
                  properties:
                    quotaBackendBytes:
                      type: string
                      description: >-
                        Maximum size of the database, like 2Gi; a larger one raises the NOSPACE
                        alarm (default: status.defaultQuota, or 2Gi).
                      pattern: ^[0-9]+(\.[0-9]+)?(k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                      maxLength: 32
                    quotaMode:
                      type: string
                      description: >-
                        What counts toward the quota. With in-use, only data in use: no
                        defragmentation is needed, and NOSPACE clears by itself and is also raised
                        for a nearly full volume (default: status.defaultQuotaMode, or size).
                      enum:
                        - size
                        - in-use
                    autoCompactionMode:
                      type: string
                      description: 'Unit of autoCompactionRetention: time (periodic, the default) or revisions.'
                      enum:
                        - periodic
                        - revision
                    autoCompactionRetention:
                      type: string
                      description: >-
                        History to keep: a duration, or a number of revisions. "0" keeps all
                        (default: status.defaultCompaction, or all).
                      pattern: ^[0-9]+(m|h|s)?$
                      maxLength: 16
                    snapshotCount:
                      type: integer
                      description: Applied entries between two snapshots.
                      minimum: 1
                      maximum: 10000000
                    heartbeatInterval:
                      type: string
                      description: 'Interval between heartbeats of the leader (default: 100ms).'
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 16
                    electionTimeout:
                      type: string
                      description: 'Time without a heartbeat before a member starts an election (default: 1s).'
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 16
                    maxRequestBytes:
                      type: integer
                      description: Maximum size of a client request, in bytes.
                      minimum: 1024
                      maximum: 134217728
                    logLevel:
                      type: string
                      description: Log level.
                      enum:
                        - debug
                        - info
                        - warn
                        - error
                    extraArgs:
                      type: array
                      description: >-
                        Additional flags, as --name=value. Flags that the operator sets or that are
                        fields here are refused, except --quota-mode, which overrides its field.
                      items:
                        type: string
                        description: One flag.
                        maxLength: 256
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                resources:
                  type: object
                  description: Resource requests and limits of etcd.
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
                  description: Additions to the Pods of members. A change rolls the members one at a time.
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
                    affinity:
                      type: object
                      description: Affinity, in addition to that of antiAffinity.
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
                    antiAffinity:
                      type: string
                      description: >-
                        Whether members keep off the nodes of other members (default: Preferred).
                        Required needs a node for each member, and one more while members are
                        replaced in a rollout.
                      enum:
                        - Preferred
                        - Required
                        - None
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
                    topologySpreadConstraints:
                      type: array
                      description: >-
                        Topology spread constraints (default: spread members over zones if
                        possible).
                      items:
                        type: object
                        description: 'A constraint (default of labelSelector: the members of the cluster).'
                        properties:
                          labelSelector:
                            type: object
                            description: kubectl explain pod.spec.topologySpreadConstraints.labelSelector
                            properties:
                              matchExpressions:
                                type: array
                                description: >-
                                  kubectl explain
                                  pod.spec.topologySpreadConstraints.labelSelector.matchExpressions
                                items:
                                  type: object
                                  description: >-
                                    kubectl explain
                                    pod.spec.topologySpreadConstraints.labelSelector.matchExpressions
                                  properties:
                                    key:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.topologySpreadConstraints.labelSelector.matchExpressions.key
                                    operator:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.topologySpreadConstraints.labelSelector.matchExpressions.operator
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      type: array
                                      description: >-
                                        kubectl explain
                                        pod.spec.topologySpreadConstraints.labelSelector.matchExpressions.values
                                      items:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.topologySpreadConstraints.labelSelector.matchExpressions.values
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
                                  pod.spec.topologySpreadConstraints.labelSelector.matchLabels
                                additionalProperties:
                                  type: string
                                  pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                  maxLength: 63
                            nullable: true
                          matchLabelKeys:
                            type: array
                            description: kubectl explain pod.spec.topologySpreadConstraints.matchLabelKeys
                            items:
                              type: string
                              description: kubectl explain pod.spec.topologySpreadConstraints.matchLabelKeys
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          maxSkew:
                            type: integer
                            description: kubectl explain pod.spec.topologySpreadConstraints.maxSkew
                            minimum: 1
                            format: int64
                          minDomains:
                            type: integer
                            description: kubectl explain pod.spec.topologySpreadConstraints.minDomains
                            minimum: 1
                            format: int64
                          nodeAffinityPolicy:
                            type: string
                            description: kubectl explain pod.spec.topologySpreadConstraints.nodeAffinityPolicy
                            enum:
                              - Honor
                              - Ignore
                          nodeTaintsPolicy:
                            type: string
                            description: kubectl explain pod.spec.topologySpreadConstraints.nodeTaintsPolicy
                            enum:
                              - Honor
                              - Ignore
                          topologyKey:
                            type: string
                            description: kubectl explain pod.spec.topologySpreadConstraints.topologyKey
                            minLength: 1
                          whenUnsatisfiable:
                            type: string
                            description: kubectl explain pod.spec.topologySpreadConstraints.whenUnsatisfiable
                            enum:
                              - DoNotSchedule
                              - ScheduleAnyway
                        required:
                          - maxSkew
                          - topologyKey
                          - whenUnsatisfiable
                      maxItems: 32
                      x-kubernetes-list-type: atomic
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
                    containerSecurityContext:
                      type: object
                      description: >-
                        Security context of etcd; its fields take precedence over those of the
                        operator.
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
                    serviceAccountName:
                      type: string
                      description: 'ServiceAccount of the Pods (default: default).'
                      maxLength: 253
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                    automountServiceAccountToken:
                      type: boolean
                      description: >-
                        Mounts the token of the ServiceAccount (default: false). Only sidecars need
                        it.
                    env:
                      type: array
                      description: >-
                        Environment variables of etcd. Names that begin with ETCD_ are refused: use
                        options.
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
                    volumes:
                      type: array
                      description: >-
                        Additional volumes for etcd (volumeMounts), sidecars and initContainers. The
                        data of the member is in the volume "data".
                      items:
                        type: object
                        description: A volume.
                        properties:
                          configMap:
                            type: object
                            description: kubectl explain pod.spec.volumes.configMap
                            properties:
                              defaultMode:
                                type: integer
                                description: kubectl explain pod.spec.volumes.configMap.defaultMode
                                format: int64
                              items:
                                type: array
                                description: kubectl explain pod.spec.volumes.configMap.items
                                items:
                                  type: object
                                  description: kubectl explain pod.spec.volumes.configMap.items
                                  properties:
                                    key:
                                      type: string
                                      description: kubectl explain pod.spec.volumes.configMap.items.key
                                    mode:
                                      type: integer
                                      description: kubectl explain pod.spec.volumes.configMap.items.mode
                                      format: int64
                                    path:
                                      type: string
                                      description: kubectl explain pod.spec.volumes.configMap.items.path
                                  required:
                                    - key
                                    - path
                                maxItems: 256
                                x-kubernetes-list-type: atomic
                              name:
                                type: string
                                description: kubectl explain pod.spec.volumes.configMap.name
                              optional:
                                type: boolean
                                description: kubectl explain pod.spec.volumes.configMap.optional
                          csi:
                            type: object
                            description: kubectl explain pod.spec.volumes.csi
                            properties:
                              driver:
                                type: string
                                description: kubectl explain pod.spec.volumes.csi.driver
                              fsType:
                                type: string
                                description: kubectl explain pod.spec.volumes.csi.fsType
                              nodePublishSecretRef:
                                type: object
                                description: kubectl explain pod.spec.volumes.csi.nodePublishSecretRef
                                properties:
                                  name:
                                    type: string
                                    description: kubectl explain pod.spec.volumes.csi.nodePublishSecretRef.name
                              readOnly:
                                type: boolean
                                description: kubectl explain pod.spec.volumes.csi.readOnly
                              volumeAttributes:
                                type: object
                                description: kubectl explain pod.spec.volumes.csi.volumeAttributes
                                additionalProperties:
                                  type: string
                            required:
                              - driver
                          downwardAPI:
                            type: object
                            description: kubectl explain pod.spec.volumes.downwardAPI
                            properties:
                              defaultMode:
                                type: integer
                                description: kubectl explain pod.spec.volumes.downwardAPI.defaultMode
                                format: int64
                              items:
                                type: array
                                description: kubectl explain pod.spec.volumes.downwardAPI.items
                                items:
                                  type: object
                                  description: kubectl explain pod.spec.volumes.downwardAPI.items
                                  properties:
                                    fieldRef:
                                      type: object
                                      description: kubectl explain pod.spec.volumes.downwardAPI.items.fieldRef
                                      properties:
                                        apiVersion:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.downwardAPI.items.fieldRef.apiVersion
                                        fieldPath:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.downwardAPI.items.fieldRef.fieldPath
                                      required:
                                        - fieldPath
                                    mode:
                                      type: integer
                                      description: kubectl explain pod.spec.volumes.downwardAPI.items.mode
                                      format: int64
                                    path:
                                      type: string
                                      description: kubectl explain pod.spec.volumes.downwardAPI.items.path
                                    resourceFieldRef:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.volumes.downwardAPI.items.resourceFieldRef
                                      properties:
                                        containerName:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.downwardAPI.items.resourceFieldRef.containerName
                                        divisor:
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.downwardAPI.items.resourceFieldRef.divisor
                                          pattern: ^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                          x-kubernetes-preserve-unknown-fields: true
                                        resource:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.downwardAPI.items.resourceFieldRef.resource
                                      required:
                                        - resource
                                  required:
                                    - path
                                maxItems: 256
                                x-kubernetes-list-type: atomic
                          emptyDir:
                            type: object
                            description: kubectl explain pod.spec.volumes.emptyDir
                            properties:
                              medium:
                                type: string
                                description: kubectl explain pod.spec.volumes.emptyDir.medium
                                pattern: ^(|Memory|HugePages(-.+)?)$
                              sizeLimit:
                                description: kubectl explain pod.spec.volumes.emptyDir.sizeLimit
                                pattern: ^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                x-kubernetes-preserve-unknown-fields: true
                          ephemeral:
                            type: object
                            description: kubectl explain pod.spec.volumes.ephemeral
                            properties:
                              volumeClaimTemplate:
                                type: object
                                description: kubectl explain pod.spec.volumes.ephemeral.volumeClaimTemplate
                                properties:
                                  metadata:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.volumes.ephemeral.volumeClaimTemplate.metadata
                                    properties:
                                      annotations:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.volumes.ephemeral.volumeClaimTemplate.metadata.annotations
                                        additionalProperties:
                                          type: string
                                      labels:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.volumes.ephemeral.volumeClaimTemplate.metadata.labels
                                        additionalProperties:
                                          type: string
                                  spec:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.volumes.ephemeral.volumeClaimTemplate.spec
                                    properties:
                                      accessModes:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.accessModes
                                        items:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.accessModes
                                          enum:
                                            - ReadWriteOnce
                                            - ReadOnlyMany
                                            - ReadWriteMany
                                            - ReadWriteOncePod
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      dataSource:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.dataSource
                                        properties:
                                          apiGroup:
                                            type: string
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.dataSource.apiGroup
                                          kind:
                                            type: string
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.dataSource.kind
                                          name:
                                            type: string
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.dataSource.name
                                        required:
                                          - kind
                                          - name
                                      dataSourceRef:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.dataSourceRef
                                        properties:
                                          apiGroup:
                                            type: string
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.dataSourceRef.apiGroup
                                          kind:
                                            type: string
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.dataSourceRef.kind
                                          name:
                                            type: string
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.dataSourceRef.name
                                          namespace:
                                            type: string
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.dataSourceRef.namespace
                                        required:
                                          - kind
                                          - name
                                      resources:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.resources
                                        properties:
                                          limits:
                                            type: object
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.resources.limits
                                            additionalProperties:
                                              pattern: ^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                              x-kubernetes-preserve-unknown-fields: true
                                          requests:
                                            type: object
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.resources.requests
                                            additionalProperties:
                                              pattern: ^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                              x-kubernetes-preserve-unknown-fields: true
                                      selector:
                                        type: object
                                        description: >-
                                          kubectl explain
                                          pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.selector
                                        properties:
                                          matchExpressions:
                                            type: array
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.selector.matchExpressions
                                            items:
                                              type: object
                                              description: >-
                                                kubectl explain
                                                pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.selector.matchExpressions
                                              properties:
                                                key:
                                                  type: string
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.selector.matchExpressions.key
                                                operator:
                                                  type: string
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.selector.matchExpressions.operator
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                values:
                                                  type: array
                                                  description: >-
                                                    kubectl explain
                                                    pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.selector.matchExpressions.values
                                                  items:
                                                    type: string
                                                    description: >-
                                                      kubectl explain
                                                      pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.selector.matchExpressions.values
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
                                              pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.selector.matchLabels
                                            additionalProperties:
                                              type: string
                                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                              maxLength: 63
                                      storageClassName:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.storageClassName
                                      volumeAttributesClassName:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.volumeAttributesClassName
                                      volumeMode:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.volumeMode
                                        enum:
                                          - ''
                                          - Block
                                          - Filesystem
                                      volumeName:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.volumes.ephemeral.volumeClaimTemplate.spec.volumeName
                                required:
                                  - spec
                          hostPath:
                            type: object
                            description: kubectl explain pod.spec.volumes.hostPath
                            properties:
                              path:
                                type: string
                                description: kubectl explain pod.spec.volumes.hostPath.path
                              type:
                                type: string
                                description: kubectl explain pod.spec.volumes.hostPath.type
                                enum:
                                  - ''
                                  - DirectoryOrCreate
                                  - Directory
                                  - FileOrCreate
                                  - File
                                  - Socket
                                  - CharDevice
                                  - BlockDevice
                            required:
                              - path
                          image:
                            type: object
                            description: kubectl explain pod.spec.volumes.image
                            properties:
                              pullPolicy:
                                type: string
                                description: kubectl explain pod.spec.volumes.image.pullPolicy
                                enum:
                                  - ''
                                  - Always
                                  - IfNotPresent
                                  - Never
                              reference:
                                type: string
                                description: kubectl explain pod.spec.volumes.image.reference
                          name:
                            type: string
                            description: kubectl explain pod.spec.volumes.name
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            maxLength: 63
                          nfs:
                            type: object
                            description: kubectl explain pod.spec.volumes.nfs
                            properties:
                              path:
                                type: string
                                description: kubectl explain pod.spec.volumes.nfs.path
                              readOnly:
                                type: boolean
                                description: kubectl explain pod.spec.volumes.nfs.readOnly
                              server:
                                type: string
                                description: kubectl explain pod.spec.volumes.nfs.server
                            required:
                              - path
                              - server
                          persistentVolumeClaim:
                            type: object
                            description: kubectl explain pod.spec.volumes.persistentVolumeClaim
                            properties:
                              claimName:
                                type: string
                                description: kubectl explain pod.spec.volumes.persistentVolumeClaim.claimName
                              readOnly:
                                type: boolean
                                description: kubectl explain pod.spec.volumes.persistentVolumeClaim.readOnly
                            required:
                              - claimName
                          projected:
                            type: object
                            description: kubectl explain pod.spec.volumes.projected
                            properties:
                              defaultMode:
                                type: integer
                                description: kubectl explain pod.spec.volumes.projected.defaultMode
                                format: int64
                              sources:
                                type: array
                                description: kubectl explain pod.spec.volumes.projected.sources
                                items:
                                  type: object
                                  description: kubectl explain pod.spec.volumes.projected.sources
                                  properties:
                                    configMap:
                                      type: object
                                      description: kubectl explain pod.spec.volumes.projected.sources.configMap
                                      properties:
                                        items:
                                          type: array
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.projected.sources.configMap.items
                                          items:
                                            type: object
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.projected.sources.configMap.items
                                            properties:
                                              key:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.volumes.projected.sources.configMap.items.key
                                              mode:
                                                type: integer
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.volumes.projected.sources.configMap.items.mode
                                                format: int64
                                              path:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.volumes.projected.sources.configMap.items.path
                                            required:
                                              - key
                                              - path
                                          maxItems: 256
                                          x-kubernetes-list-type: atomic
                                        name:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.projected.sources.configMap.name
                                        optional:
                                          type: boolean
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.projected.sources.configMap.optional
                                    downwardAPI:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.volumes.projected.sources.downwardAPI
                                      properties:
                                        items:
                                          type: array
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.projected.sources.downwardAPI.items
                                          items:
                                            type: object
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.projected.sources.downwardAPI.items
                                            properties:
                                              fieldRef:
                                                type: object
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.volumes.projected.sources.downwardAPI.items.fieldRef
                                                properties:
                                                  apiVersion:
                                                    type: string
                                                    description: >-
                                                      kubectl explain
                                                      pod.spec.volumes.projected.sources.downwardAPI.items.fieldRef.apiVersion
                                                  fieldPath:
                                                    type: string
                                                    description: >-
                                                      kubectl explain
                                                      pod.spec.volumes.projected.sources.downwardAPI.items.fieldRef.fieldPath
                                                required:
                                                  - fieldPath
                                              mode:
                                                type: integer
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.volumes.projected.sources.downwardAPI.items.mode
                                                format: int64
                                              path:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.volumes.projected.sources.downwardAPI.items.path
                                              resourceFieldRef:
                                                type: object
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.volumes.projected.sources.downwardAPI.items.resourceFieldRef
                                                properties:
                                                  containerName:
                                                    type: string
                                                    description: >-
                                                      kubectl explain
                                                      pod.spec.volumes.projected.sources.downwardAPI.items.resourceFieldRef.containerName
                                                  divisor:
                                                    description: >-
                                                      kubectl explain
                                                      pod.spec.volumes.projected.sources.downwardAPI.items.resourceFieldRef.divisor
                                                    pattern: ^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                                    x-kubernetes-preserve-unknown-fields: true
                                                  resource:
                                                    type: string
                                                    description: >-
                                                      kubectl explain
                                                      pod.spec.volumes.projected.sources.downwardAPI.items.resourceFieldRef.resource
                                                required:
                                                  - resource
                                            required:
                                              - path
                                          maxItems: 256
                                          x-kubernetes-list-type: atomic
                                    secret:
                                      type: object
                                      description: kubectl explain pod.spec.volumes.projected.sources.secret
                                      properties:
                                        items:
                                          type: array
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.projected.sources.secret.items
                                          items:
                                            type: object
                                            description: >-
                                              kubectl explain
                                              pod.spec.volumes.projected.sources.secret.items
                                            properties:
                                              key:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.volumes.projected.sources.secret.items.key
                                              mode:
                                                type: integer
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.volumes.projected.sources.secret.items.mode
                                                format: int64
                                              path:
                                                type: string
                                                description: >-
                                                  kubectl explain
                                                  pod.spec.volumes.projected.sources.secret.items.path
                                            required:
                                              - key
                                              - path
                                          maxItems: 256
                                          x-kubernetes-list-type: atomic
                                        name:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.projected.sources.secret.name
                                        optional:
                                          type: boolean
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.projected.sources.secret.optional
                                    serviceAccountToken:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.volumes.projected.sources.serviceAccountToken
                                      properties:
                                        audience:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.projected.sources.serviceAccountToken.audience
                                        expirationSeconds:
                                          type: integer
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.projected.sources.serviceAccountToken.expirationSeconds
                                          format: int64
                                        path:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.volumes.projected.sources.serviceAccountToken.path
                                      required:
                                        - path
                                maxItems: 256
                                x-kubernetes-list-type: atomic
                          secret:
                            type: object
                            description: kubectl explain pod.spec.volumes.secret
                            properties:
                              defaultMode:
                                type: integer
                                description: kubectl explain pod.spec.volumes.secret.defaultMode
                                format: int64
                              items:
                                type: array
                                description: kubectl explain pod.spec.volumes.secret.items
                                items:
                                  type: object
                                  description: kubectl explain pod.spec.volumes.secret.items
                                  properties:
                                    key:
                                      type: string
                                      description: kubectl explain pod.spec.volumes.secret.items.key
                                    mode:
                                      type: integer
                                      description: kubectl explain pod.spec.volumes.secret.items.mode
                                      format: int64
                                    path:
                                      type: string
                                      description: kubectl explain pod.spec.volumes.secret.items.path
                                  required:
                                    - key
                                    - path
                                maxItems: 256
                                x-kubernetes-list-type: atomic
                              optional:
                                type: boolean
                                description: kubectl explain pod.spec.volumes.secret.optional
                              secretName:
                                type: string
                                description: kubectl explain pod.spec.volumes.secret.secretName
                        required:
                          - name
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    volumeMounts:
                      type: array
                      description: Mounts of these volumes in the etcd container.
                      items:
                        type: object
                        description: A mount.
                        properties:
                          mountPath:
                            type: string
                            description: kubectl explain pod.spec.containers.volumeMounts.mountPath
                            minLength: 1
                          mountPropagation:
                            type: string
                            description: kubectl explain pod.spec.containers.volumeMounts.mountPropagation
                            enum:
                              - None
                              - HostToContainer
                              - Bidirectional
                          name:
                            type: string
                            description: kubectl explain pod.spec.containers.volumeMounts.name
                          readOnly:
                            type: boolean
                            description: kubectl explain pod.spec.containers.volumeMounts.readOnly
                          recursiveReadOnly:
                            type: string
                            description: kubectl explain pod.spec.containers.volumeMounts.recursiveReadOnly
                            enum:
                              - Disabled
                              - IfPossible
                              - Enabled
                          subPath:
                            type: string
                            description: kubectl explain pod.spec.containers.volumeMounts.subPath
                          subPathExpr:
                            type: string
                            description: kubectl explain pod.spec.containers.volumeMounts.subPathExpr
                        required:
                          - mountPath
                          - name
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - mountPath
                    sidecars:
                      type: array
                      description: Additional containers. A Pod is ready when all its containers are.
                      items:
                        type: object
                        description: A container.
                        properties:
                          args:
                            type: array
                            description: kubectl explain pod.spec.containers.args
                            items:
                              type: string
                              description: kubectl explain pod.spec.containers.args
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          command:
                            type: array
                            description: kubectl explain pod.spec.containers.command
                            items:
                              type: string
                              description: kubectl explain pod.spec.containers.command
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          env:
                            type: array
                            description: kubectl explain pod.spec.containers.env
                            items:
                              type: object
                              description: kubectl explain pod.spec.containers.env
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
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.env.valueFrom.configMapKeyRef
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
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.env.valueFrom.resourceFieldRef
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
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.env.valueFrom.secretKeyRef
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
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          envFrom:
                            type: array
                            description: kubectl explain pod.spec.containers.envFrom
                            items:
                              type: object
                              description: kubectl explain pod.spec.containers.envFrom
                              properties:
                                configMapRef:
                                  type: object
                                  description: kubectl explain pod.spec.containers.envFrom.configMapRef
                                  properties:
                                    name:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.envFrom.configMapRef.name
                                    optional:
                                      type: boolean
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.envFrom.configMapRef.optional
                                prefix:
                                  type: string
                                  description: kubectl explain pod.spec.containers.envFrom.prefix
                                secretRef:
                                  type: object
                                  description: kubectl explain pod.spec.containers.envFrom.secretRef
                                  properties:
                                    name:
                                      type: string
                                      description: kubectl explain pod.spec.containers.envFrom.secretRef.name
                                    optional:
                                      type: boolean
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.envFrom.secretRef.optional
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          image:
                            type: string
                            description: kubectl explain pod.spec.containers.image
                          imagePullPolicy:
                            type: string
                            description: kubectl explain pod.spec.containers.imagePullPolicy
                            enum:
                              - ''
                              - Always
                              - IfNotPresent
                              - Never
                          lifecycle:
                            type: object
                            description: kubectl explain pod.spec.containers.lifecycle
                            properties:
                              postStart:
                                type: object
                                description: kubectl explain pod.spec.containers.lifecycle.postStart
                                properties:
                                  exec:
                                    type: object
                                    description: kubectl explain pod.spec.containers.lifecycle.postStart.exec
                                    properties:
                                      command:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.postStart.exec.command
                                        items:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.containers.lifecycle.postStart.exec.command
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                  httpGet:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.lifecycle.postStart.httpGet
                                    properties:
                                      host:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.postStart.httpGet.host
                                      httpHeaders:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.postStart.httpGet.httpHeaders
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.containers.lifecycle.postStart.httpGet.httpHeaders
                                          properties:
                                            name:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.containers.lifecycle.postStart.httpGet.httpHeaders.name
                                            value:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.containers.lifecycle.postStart.httpGet.httpHeaders.value
                                          required:
                                            - name
                                            - value
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      path:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.postStart.httpGet.path
                                      port:
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.postStart.httpGet.port
                                        x-kubernetes-int-or-string: true
                                      scheme:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.postStart.httpGet.scheme
                                        enum:
                                          - ''
                                          - HTTP
                                          - HTTPS
                                    required:
                                      - port
                                  sleep:
                                    type: object
                                    description: kubectl explain pod.spec.containers.lifecycle.postStart.sleep
                                    properties:
                                      seconds:
                                        type: integer
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.postStart.sleep.seconds
                                        format: int64
                                    required:
                                      - seconds
                                  tcpSocket:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.lifecycle.postStart.tcpSocket
                                    properties:
                                      host:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.postStart.tcpSocket.host
                                      port:
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.postStart.tcpSocket.port
                                        x-kubernetes-int-or-string: true
                                    required:
                                      - port
                              preStop:
                                type: object
                                description: kubectl explain pod.spec.containers.lifecycle.preStop
                                properties:
                                  exec:
                                    type: object
                                    description: kubectl explain pod.spec.containers.lifecycle.preStop.exec
                                    properties:
                                      command:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.preStop.exec.command
                                        items:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.containers.lifecycle.preStop.exec.command
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                  httpGet:
                                    type: object
                                    description: kubectl explain pod.spec.containers.lifecycle.preStop.httpGet
                                    properties:
                                      host:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.preStop.httpGet.host
                                      httpHeaders:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.preStop.httpGet.httpHeaders
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.containers.lifecycle.preStop.httpGet.httpHeaders
                                          properties:
                                            name:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.containers.lifecycle.preStop.httpGet.httpHeaders.name
                                            value:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.containers.lifecycle.preStop.httpGet.httpHeaders.value
                                          required:
                                            - name
                                            - value
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      path:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.preStop.httpGet.path
                                      port:
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.preStop.httpGet.port
                                        x-kubernetes-int-or-string: true
                                      scheme:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.preStop.httpGet.scheme
                                        enum:
                                          - ''
                                          - HTTP
                                          - HTTPS
                                    required:
                                      - port
                                  sleep:
                                    type: object
                                    description: kubectl explain pod.spec.containers.lifecycle.preStop.sleep
                                    properties:
                                      seconds:
                                        type: integer
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.preStop.sleep.seconds
                                        format: int64
                                    required:
                                      - seconds
                                  tcpSocket:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.lifecycle.preStop.tcpSocket
                                    properties:
                                      host:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.preStop.tcpSocket.host
                                      port:
                                        description: >-
                                          kubectl explain
                                          pod.spec.containers.lifecycle.preStop.tcpSocket.port
                                        x-kubernetes-int-or-string: true
                                    required:
                                      - port
                              stopSignal:
                                type: string
                                description: kubectl explain pod.spec.containers.lifecycle.stopSignal
                          livenessProbe:
                            type: object
                            description: kubectl explain pod.spec.containers.livenessProbe
                            properties:
                              exec:
                                type: object
                                description: kubectl explain pod.spec.containers.livenessProbe.exec
                                properties:
                                  command:
                                    type: array
                                    description: kubectl explain pod.spec.containers.livenessProbe.exec.command
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.livenessProbe.exec.command
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                              failureThreshold:
                                type: integer
                                description: kubectl explain pod.spec.containers.livenessProbe.failureThreshold
                                format: int64
                              grpc:
                                type: object
                                description: kubectl explain pod.spec.containers.livenessProbe.grpc
                                properties:
                                  port:
                                    type: integer
                                    description: kubectl explain pod.spec.containers.livenessProbe.grpc.port
                                    minimum: 1
                                    maximum: 65535
                                    format: int64
                                  service:
                                    type: string
                                    description: kubectl explain pod.spec.containers.livenessProbe.grpc.service
                                required:
                                  - port
                              httpGet:
                                type: object
                                description: kubectl explain pod.spec.containers.livenessProbe.httpGet
                                properties:
                                  host:
                                    type: string
                                    description: kubectl explain pod.spec.containers.livenessProbe.httpGet.host
                                  httpHeaders:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.livenessProbe.httpGet.httpHeaders
                                    items:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.livenessProbe.httpGet.httpHeaders
                                      properties:
                                        name:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.containers.livenessProbe.httpGet.httpHeaders.name
                                        value:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.containers.livenessProbe.httpGet.httpHeaders.value
                                      required:
                                        - name
                                        - value
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  path:
                                    type: string
                                    description: kubectl explain pod.spec.containers.livenessProbe.httpGet.path
                                  port:
                                    description: kubectl explain pod.spec.containers.livenessProbe.httpGet.port
                                    x-kubernetes-int-or-string: true
                                  scheme:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.livenessProbe.httpGet.scheme
                                    enum:
                                      - ''
                                      - HTTP
                                      - HTTPS
                                required:
                                  - port
                              initialDelaySeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.livenessProbe.initialDelaySeconds
                                format: int64
                              periodSeconds:
                                type: integer
                                description: kubectl explain pod.spec.containers.livenessProbe.periodSeconds
                                format: int64
                              successThreshold:
                                type: integer
                                description: kubectl explain pod.spec.containers.livenessProbe.successThreshold
                                format: int64
                              tcpSocket:
                                type: object
                                description: kubectl explain pod.spec.containers.livenessProbe.tcpSocket
                                properties:
                                  host:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.livenessProbe.tcpSocket.host
                                  port:
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.livenessProbe.tcpSocket.port
                                    x-kubernetes-int-or-string: true
                                required:
                                  - port
                              terminationGracePeriodSeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.livenessProbe.terminationGracePeriodSeconds
                                format: int64
                              timeoutSeconds:
                                type: integer
                                description: kubectl explain pod.spec.containers.livenessProbe.timeoutSeconds
                                format: int64
                          name:
                            type: string
                            description: kubectl explain pod.spec.containers.name
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            maxLength: 63
                          ports:
                            type: array
                            description: kubectl explain pod.spec.containers.ports
                            items:
                              type: object
                              description: kubectl explain pod.spec.containers.ports
                              properties:
                                containerPort:
                                  type: integer
                                  description: kubectl explain pod.spec.containers.ports.containerPort
                                  minimum: 1
                                  maximum: 65535
                                  format: int64
                                hostIP:
                                  type: string
                                  description: kubectl explain pod.spec.containers.ports.hostIP
                                hostPort:
                                  type: integer
                                  description: kubectl explain pod.spec.containers.ports.hostPort
                                  minimum: 0
                                  maximum: 65535
                                  format: int64
                                name:
                                  type: string
                                  description: kubectl explain pod.spec.containers.ports.name
                                  pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  maxLength: 15
                                protocol:
                                  type: string
                                  description: kubectl explain pod.spec.containers.ports.protocol
                                  enum:
                                    - ''
                                    - TCP
                                    - UDP
                                    - SCTP
                              required:
                                - containerPort
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          readinessProbe:
                            type: object
                            description: kubectl explain pod.spec.containers.readinessProbe
                            properties:
                              exec:
                                type: object
                                description: kubectl explain pod.spec.containers.readinessProbe.exec
                                properties:
                                  command:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.readinessProbe.exec.command
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.readinessProbe.exec.command
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                              failureThreshold:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.readinessProbe.failureThreshold
                                format: int64
                              grpc:
                                type: object
                                description: kubectl explain pod.spec.containers.readinessProbe.grpc
                                properties:
                                  port:
                                    type: integer
                                    description: kubectl explain pod.spec.containers.readinessProbe.grpc.port
                                    minimum: 1
                                    maximum: 65535
                                    format: int64
                                  service:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.readinessProbe.grpc.service
                                required:
                                  - port
                              httpGet:
                                type: object
                                description: kubectl explain pod.spec.containers.readinessProbe.httpGet
                                properties:
                                  host:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.readinessProbe.httpGet.host
                                  httpHeaders:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.readinessProbe.httpGet.httpHeaders
                                    items:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.readinessProbe.httpGet.httpHeaders
                                      properties:
                                        name:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.containers.readinessProbe.httpGet.httpHeaders.name
                                        value:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.containers.readinessProbe.httpGet.httpHeaders.value
                                      required:
                                        - name
                                        - value
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  path:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.readinessProbe.httpGet.path
                                  port:
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.readinessProbe.httpGet.port
                                    x-kubernetes-int-or-string: true
                                  scheme:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.readinessProbe.httpGet.scheme
                                    enum:
                                      - ''
                                      - HTTP
                                      - HTTPS
                                required:
                                  - port
                              initialDelaySeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.readinessProbe.initialDelaySeconds
                                format: int64
                              periodSeconds:
                                type: integer
                                description: kubectl explain pod.spec.containers.readinessProbe.periodSeconds
                                format: int64
                              successThreshold:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.readinessProbe.successThreshold
                                format: int64
                              tcpSocket:
                                type: object
                                description: kubectl explain pod.spec.containers.readinessProbe.tcpSocket
                                properties:
                                  host:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.readinessProbe.tcpSocket.host
                                  port:
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.readinessProbe.tcpSocket.port
                                    x-kubernetes-int-or-string: true
                                required:
                                  - port
                              terminationGracePeriodSeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.readinessProbe.terminationGracePeriodSeconds
                                format: int64
                              timeoutSeconds:
                                type: integer
                                description: kubectl explain pod.spec.containers.readinessProbe.timeoutSeconds
                                format: int64
                          resources:
                            type: object
                            description: kubectl explain pod.spec.containers.resources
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
                          restartPolicy:
                            type: string
                            description: kubectl explain pod.spec.containers.restartPolicy
                            enum:
                              - Always
                              - OnFailure
                              - Never
                          securityContext:
                            type: object
                            description: kubectl explain pod.spec.containers.securityContext
                            properties:
                              allowPrivilegeEscalation:
                                type: boolean
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.securityContext.allowPrivilegeEscalation
                              appArmorProfile:
                                type: object
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.securityContext.appArmorProfile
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
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.securityContext.capabilities.add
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
                          startupProbe:
                            type: object
                            description: kubectl explain pod.spec.containers.startupProbe
                            properties:
                              exec:
                                type: object
                                description: kubectl explain pod.spec.containers.startupProbe.exec
                                properties:
                                  command:
                                    type: array
                                    description: kubectl explain pod.spec.containers.startupProbe.exec.command
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.startupProbe.exec.command
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                              failureThreshold:
                                type: integer
                                description: kubectl explain pod.spec.containers.startupProbe.failureThreshold
                                format: int64
                              grpc:
                                type: object
                                description: kubectl explain pod.spec.containers.startupProbe.grpc
                                properties:
                                  port:
                                    type: integer
                                    description: kubectl explain pod.spec.containers.startupProbe.grpc.port
                                    minimum: 1
                                    maximum: 65535
                                    format: int64
                                  service:
                                    type: string
                                    description: kubectl explain pod.spec.containers.startupProbe.grpc.service
                                required:
                                  - port
                              httpGet:
                                type: object
                                description: kubectl explain pod.spec.containers.startupProbe.httpGet
                                properties:
                                  host:
                                    type: string
                                    description: kubectl explain pod.spec.containers.startupProbe.httpGet.host
                                  httpHeaders:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.startupProbe.httpGet.httpHeaders
                                    items:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.containers.startupProbe.httpGet.httpHeaders
                                      properties:
                                        name:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.containers.startupProbe.httpGet.httpHeaders.name
                                        value:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.containers.startupProbe.httpGet.httpHeaders.value
                                      required:
                                        - name
                                        - value
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  path:
                                    type: string
                                    description: kubectl explain pod.spec.containers.startupProbe.httpGet.path
                                  port:
                                    description: kubectl explain pod.spec.containers.startupProbe.httpGet.port
                                    x-kubernetes-int-or-string: true
                                  scheme:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.startupProbe.httpGet.scheme
                                    enum:
                                      - ''
                                      - HTTP
                                      - HTTPS
                                required:
                                  - port
                              initialDelaySeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.startupProbe.initialDelaySeconds
                                format: int64
                              periodSeconds:
                                type: integer
                                description: kubectl explain pod.spec.containers.startupProbe.periodSeconds
                                format: int64
                              successThreshold:
                                type: integer
                                description: kubectl explain pod.spec.containers.startupProbe.successThreshold
                                format: int64
                              tcpSocket:
                                type: object
                                description: kubectl explain pod.spec.containers.startupProbe.tcpSocket
                                properties:
                                  host:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.startupProbe.tcpSocket.host
                                  port:
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.startupProbe.tcpSocket.port
                                    x-kubernetes-int-or-string: true
                                required:
                                  - port
                              terminationGracePeriodSeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.containers.startupProbe.terminationGracePeriodSeconds
                                format: int64
                              timeoutSeconds:
                                type: integer
                                description: kubectl explain pod.spec.containers.startupProbe.timeoutSeconds
                                format: int64
                          terminationMessagePath:
                            type: string
                            description: kubectl explain pod.spec.containers.terminationMessagePath
                          terminationMessagePolicy:
                            type: string
                            description: kubectl explain pod.spec.containers.terminationMessagePolicy
                            enum:
                              - ''
                              - File
                              - FallbackToLogsOnError
                          volumeDevices:
                            type: array
                            description: kubectl explain pod.spec.containers.volumeDevices
                            items:
                              type: object
                              description: kubectl explain pod.spec.containers.volumeDevices
                              properties:
                                devicePath:
                                  type: string
                                  description: kubectl explain pod.spec.containers.volumeDevices.devicePath
                                name:
                                  type: string
                                  description: kubectl explain pod.spec.containers.volumeDevices.name
                              required:
                                - devicePath
                                - name
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          volumeMounts:
                            type: array
                            description: kubectl explain pod.spec.containers.volumeMounts
                            items:
                              type: object
                              description: kubectl explain pod.spec.containers.volumeMounts
                              properties:
                                mountPath:
                                  type: string
                                  description: kubectl explain pod.spec.containers.volumeMounts.mountPath
                                  minLength: 1
                                mountPropagation:
                                  type: string
                                  description: >-
                                    kubectl explain
                                    pod.spec.containers.volumeMounts.mountPropagation
                                  enum:
                                    - None
                                    - HostToContainer
                                    - Bidirectional
                                name:
                                  type: string
                                  description: kubectl explain pod.spec.containers.volumeMounts.name
                                readOnly:
                                  type: boolean
                                  description: kubectl explain pod.spec.containers.volumeMounts.readOnly
                                recursiveReadOnly:
                                  type: string
                                  description: >-
                                    kubectl explain
                                    pod.spec.containers.volumeMounts.recursiveReadOnly
                                  enum:
                                    - Disabled
                                    - IfPossible
                                    - Enabled
                                subPath:
                                  type: string
                                  description: kubectl explain pod.spec.containers.volumeMounts.subPath
                                subPathExpr:
                                  type: string
                                  description: kubectl explain pod.spec.containers.volumeMounts.subPathExpr
                              required:
                                - mountPath
                                - name
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          workingDir:
                            type: string
                            description: kubectl explain pod.spec.containers.workingDir
                        required:
                          - name
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    initContainers:
                      type: array
                      description: Containers that run to completion before etcd starts.
                      items:
                        type: object
                        description: A container.
                        properties:
                          args:
                            type: array
                            description: kubectl explain pod.spec.initContainers.args
                            items:
                              type: string
                              description: kubectl explain pod.spec.initContainers.args
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          command:
                            type: array
                            description: kubectl explain pod.spec.initContainers.command
                            items:
                              type: string
                              description: kubectl explain pod.spec.initContainers.command
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          env:
                            type: array
                            description: kubectl explain pod.spec.initContainers.env
                            items:
                              type: object
                              description: kubectl explain pod.spec.initContainers.env
                              properties:
                                name:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.env.name
                                  pattern: ^[^=]+$
                                value:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.env.value
                                valueFrom:
                                  type: object
                                  description: kubectl explain pod.spec.initContainers.env.valueFrom
                                  properties:
                                    configMapKeyRef:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.env.valueFrom.configMapKeyRef
                                      properties:
                                        key:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.configMapKeyRef.key
                                        name:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.configMapKeyRef.name
                                        optional:
                                          type: boolean
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.configMapKeyRef.optional
                                      required:
                                        - key
                                    fieldRef:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.env.valueFrom.fieldRef
                                      properties:
                                        apiVersion:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.fieldRef.apiVersion
                                        fieldPath:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.fieldRef.fieldPath
                                      required:
                                        - fieldPath
                                    fileKeyRef:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.env.valueFrom.fileKeyRef
                                      properties:
                                        key:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.fileKeyRef.key
                                        optional:
                                          type: boolean
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.fileKeyRef.optional
                                        path:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.fileKeyRef.path
                                        volumeName:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.fileKeyRef.volumeName
                                      required:
                                        - key
                                        - path
                                        - volumeName
                                    resourceFieldRef:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.env.valueFrom.resourceFieldRef
                                      properties:
                                        containerName:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.resourceFieldRef.containerName
                                        divisor:
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.resourceFieldRef.divisor
                                          pattern: ^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                          x-kubernetes-preserve-unknown-fields: true
                                        resource:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.resourceFieldRef.resource
                                      required:
                                        - resource
                                    secretKeyRef:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.env.valueFrom.secretKeyRef
                                      properties:
                                        key:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.secretKeyRef.key
                                        name:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.secretKeyRef.name
                                        optional:
                                          type: boolean
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.env.valueFrom.secretKeyRef.optional
                                      required:
                                        - key
                              required:
                                - name
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          envFrom:
                            type: array
                            description: kubectl explain pod.spec.initContainers.envFrom
                            items:
                              type: object
                              description: kubectl explain pod.spec.initContainers.envFrom
                              properties:
                                configMapRef:
                                  type: object
                                  description: kubectl explain pod.spec.initContainers.envFrom.configMapRef
                                  properties:
                                    name:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.envFrom.configMapRef.name
                                    optional:
                                      type: boolean
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.envFrom.configMapRef.optional
                                prefix:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.envFrom.prefix
                                secretRef:
                                  type: object
                                  description: kubectl explain pod.spec.initContainers.envFrom.secretRef
                                  properties:
                                    name:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.envFrom.secretRef.name
                                    optional:
                                      type: boolean
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.envFrom.secretRef.optional
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          image:
                            type: string
                            description: kubectl explain pod.spec.initContainers.image
                          imagePullPolicy:
                            type: string
                            description: kubectl explain pod.spec.initContainers.imagePullPolicy
                            enum:
                              - ''
                              - Always
                              - IfNotPresent
                              - Never
                          lifecycle:
                            type: object
                            description: kubectl explain pod.spec.initContainers.lifecycle
                            properties:
                              postStart:
                                type: object
                                description: kubectl explain pod.spec.initContainers.lifecycle.postStart
                                properties:
                                  exec:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.lifecycle.postStart.exec
                                    properties:
                                      command:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.postStart.exec.command
                                        items:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.lifecycle.postStart.exec.command
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                  httpGet:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.lifecycle.postStart.httpGet
                                    properties:
                                      host:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.postStart.httpGet.host
                                      httpHeaders:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.postStart.httpGet.httpHeaders
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.lifecycle.postStart.httpGet.httpHeaders
                                          properties:
                                            name:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.initContainers.lifecycle.postStart.httpGet.httpHeaders.name
                                            value:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.initContainers.lifecycle.postStart.httpGet.httpHeaders.value
                                          required:
                                            - name
                                            - value
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      path:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.postStart.httpGet.path
                                      port:
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.postStart.httpGet.port
                                        x-kubernetes-int-or-string: true
                                      scheme:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.postStart.httpGet.scheme
                                        enum:
                                          - ''
                                          - HTTP
                                          - HTTPS
                                    required:
                                      - port
                                  sleep:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.lifecycle.postStart.sleep
                                    properties:
                                      seconds:
                                        type: integer
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.postStart.sleep.seconds
                                        format: int64
                                    required:
                                      - seconds
                                  tcpSocket:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.lifecycle.postStart.tcpSocket
                                    properties:
                                      host:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.postStart.tcpSocket.host
                                      port:
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.postStart.tcpSocket.port
                                        x-kubernetes-int-or-string: true
                                    required:
                                      - port
                              preStop:
                                type: object
                                description: kubectl explain pod.spec.initContainers.lifecycle.preStop
                                properties:
                                  exec:
                                    type: object
                                    description: kubectl explain pod.spec.initContainers.lifecycle.preStop.exec
                                    properties:
                                      command:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.preStop.exec.command
                                        items:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.lifecycle.preStop.exec.command
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                  httpGet:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.lifecycle.preStop.httpGet
                                    properties:
                                      host:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.preStop.httpGet.host
                                      httpHeaders:
                                        type: array
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.preStop.httpGet.httpHeaders
                                        items:
                                          type: object
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.lifecycle.preStop.httpGet.httpHeaders
                                          properties:
                                            name:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.initContainers.lifecycle.preStop.httpGet.httpHeaders.name
                                            value:
                                              type: string
                                              description: >-
                                                kubectl explain
                                                pod.spec.initContainers.lifecycle.preStop.httpGet.httpHeaders.value
                                          required:
                                            - name
                                            - value
                                        maxItems: 256
                                        x-kubernetes-list-type: atomic
                                      path:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.preStop.httpGet.path
                                      port:
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.preStop.httpGet.port
                                        x-kubernetes-int-or-string: true
                                      scheme:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.preStop.httpGet.scheme
                                        enum:
                                          - ''
                                          - HTTP
                                          - HTTPS
                                    required:
                                      - port
                                  sleep:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.lifecycle.preStop.sleep
                                    properties:
                                      seconds:
                                        type: integer
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.preStop.sleep.seconds
                                        format: int64
                                    required:
                                      - seconds
                                  tcpSocket:
                                    type: object
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.lifecycle.preStop.tcpSocket
                                    properties:
                                      host:
                                        type: string
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.preStop.tcpSocket.host
                                      port:
                                        description: >-
                                          kubectl explain
                                          pod.spec.initContainers.lifecycle.preStop.tcpSocket.port
                                        x-kubernetes-int-or-string: true
                                    required:
                                      - port
                              stopSignal:
                                type: string
                                description: kubectl explain pod.spec.initContainers.lifecycle.stopSignal
                          livenessProbe:
                            type: object
                            description: kubectl explain pod.spec.initContainers.livenessProbe
                            properties:
                              exec:
                                type: object
                                description: kubectl explain pod.spec.initContainers.livenessProbe.exec
                                properties:
                                  command:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.livenessProbe.exec.command
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.livenessProbe.exec.command
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                              failureThreshold:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.livenessProbe.failureThreshold
                                format: int64
                              grpc:
                                type: object
                                description: kubectl explain pod.spec.initContainers.livenessProbe.grpc
                                properties:
                                  port:
                                    type: integer
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.livenessProbe.grpc.port
                                    minimum: 1
                                    maximum: 65535
                                    format: int64
                                  service:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.livenessProbe.grpc.service
                                required:
                                  - port
                              httpGet:
                                type: object
                                description: kubectl explain pod.spec.initContainers.livenessProbe.httpGet
                                properties:
                                  host:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.livenessProbe.httpGet.host
                                  httpHeaders:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.livenessProbe.httpGet.httpHeaders
                                    items:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.livenessProbe.httpGet.httpHeaders
                                      properties:
                                        name:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.livenessProbe.httpGet.httpHeaders.name
                                        value:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.livenessProbe.httpGet.httpHeaders.value
                                      required:
                                        - name
                                        - value
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  path:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.livenessProbe.httpGet.path
                                  port:
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.livenessProbe.httpGet.port
                                    x-kubernetes-int-or-string: true
                                  scheme:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.livenessProbe.httpGet.scheme
                                    enum:
                                      - ''
                                      - HTTP
                                      - HTTPS
                                required:
                                  - port
                              initialDelaySeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.livenessProbe.initialDelaySeconds
                                format: int64
                              periodSeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.livenessProbe.periodSeconds
                                format: int64
                              successThreshold:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.livenessProbe.successThreshold
                                format: int64
                              tcpSocket:
                                type: object
                                description: kubectl explain pod.spec.initContainers.livenessProbe.tcpSocket
                                properties:
                                  host:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.livenessProbe.tcpSocket.host
                                  port:
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.livenessProbe.tcpSocket.port
                                    x-kubernetes-int-or-string: true
                                required:
                                  - port
                              terminationGracePeriodSeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.livenessProbe.terminationGracePeriodSeconds
                                format: int64
                              timeoutSeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.livenessProbe.timeoutSeconds
                                format: int64
                          name:
                            type: string
                            description: kubectl explain pod.spec.initContainers.name
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            maxLength: 63
                          ports:
                            type: array
                            description: kubectl explain pod.spec.initContainers.ports
                            items:
                              type: object
                              description: kubectl explain pod.spec.initContainers.ports
                              properties:
                                containerPort:
                                  type: integer
                                  description: kubectl explain pod.spec.initContainers.ports.containerPort
                                  minimum: 1
                                  maximum: 65535
                                  format: int64
                                hostIP:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.ports.hostIP
                                hostPort:
                                  type: integer
                                  description: kubectl explain pod.spec.initContainers.ports.hostPort
                                  minimum: 0
                                  maximum: 65535
                                  format: int64
                                name:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.ports.name
                                  pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  maxLength: 15
                                protocol:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.ports.protocol
                                  enum:
                                    - ''
                                    - TCP
                                    - UDP
                                    - SCTP
                              required:
                                - containerPort
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          readinessProbe:
                            type: object
                            description: kubectl explain pod.spec.initContainers.readinessProbe
                            properties:
                              exec:
                                type: object
                                description: kubectl explain pod.spec.initContainers.readinessProbe.exec
                                properties:
                                  command:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.readinessProbe.exec.command
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.readinessProbe.exec.command
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                              failureThreshold:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.readinessProbe.failureThreshold
                                format: int64
                              grpc:
                                type: object
                                description: kubectl explain pod.spec.initContainers.readinessProbe.grpc
                                properties:
                                  port:
                                    type: integer
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.readinessProbe.grpc.port
                                    minimum: 1
                                    maximum: 65535
                                    format: int64
                                  service:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.readinessProbe.grpc.service
                                required:
                                  - port
                              httpGet:
                                type: object
                                description: kubectl explain pod.spec.initContainers.readinessProbe.httpGet
                                properties:
                                  host:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.readinessProbe.httpGet.host
                                  httpHeaders:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.readinessProbe.httpGet.httpHeaders
                                    items:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.readinessProbe.httpGet.httpHeaders
                                      properties:
                                        name:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.readinessProbe.httpGet.httpHeaders.name
                                        value:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.readinessProbe.httpGet.httpHeaders.value
                                      required:
                                        - name
                                        - value
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  path:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.readinessProbe.httpGet.path
                                  port:
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.readinessProbe.httpGet.port
                                    x-kubernetes-int-or-string: true
                                  scheme:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.readinessProbe.httpGet.scheme
                                    enum:
                                      - ''
                                      - HTTP
                                      - HTTPS
                                required:
                                  - port
                              initialDelaySeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.readinessProbe.initialDelaySeconds
                                format: int64
                              periodSeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.readinessProbe.periodSeconds
                                format: int64
                              successThreshold:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.readinessProbe.successThreshold
                                format: int64
                              tcpSocket:
                                type: object
                                description: kubectl explain pod.spec.initContainers.readinessProbe.tcpSocket
                                properties:
                                  host:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.readinessProbe.tcpSocket.host
                                  port:
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.readinessProbe.tcpSocket.port
                                    x-kubernetes-int-or-string: true
                                required:
                                  - port
                              terminationGracePeriodSeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.readinessProbe.terminationGracePeriodSeconds
                                format: int64
                              timeoutSeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.readinessProbe.timeoutSeconds
                                format: int64
                          resources:
                            type: object
                            description: kubectl explain pod.spec.initContainers.resources
                            properties:
                              limits:
                                type: object
                                description: kubectl explain pod.spec.initContainers.resources.limits
                                additionalProperties:
                                  pattern: ^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                  x-kubernetes-preserve-unknown-fields: true
                              requests:
                                type: object
                                description: kubectl explain pod.spec.initContainers.resources.requests
                                additionalProperties:
                                  pattern: ^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$
                                  x-kubernetes-preserve-unknown-fields: true
                          restartPolicy:
                            type: string
                            description: kubectl explain pod.spec.initContainers.restartPolicy
                            enum:
                              - Always
                              - OnFailure
                              - Never
                          securityContext:
                            type: object
                            description: kubectl explain pod.spec.initContainers.securityContext
                            properties:
                              allowPrivilegeEscalation:
                                type: boolean
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.securityContext.allowPrivilegeEscalation
                              appArmorProfile:
                                type: object
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.securityContext.appArmorProfile
                                properties:
                                  localhostProfile:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.securityContext.appArmorProfile.localhostProfile
                                  type:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.securityContext.appArmorProfile.type
                                    enum:
                                      - RuntimeDefault
                                      - Unconfined
                                      - Localhost
                                required:
                                  - type
                              capabilities:
                                type: object
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.securityContext.capabilities
                                properties:
                                  add:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.securityContext.capabilities.add
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.securityContext.capabilities.add
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  drop:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.securityContext.capabilities.drop
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.securityContext.capabilities.drop
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                              privileged:
                                type: boolean
                                description: kubectl explain pod.spec.initContainers.securityContext.privileged
                              procMount:
                                type: string
                                description: kubectl explain pod.spec.initContainers.securityContext.procMount
                                enum:
                                  - Default
                                  - Unmasked
                              readOnlyRootFilesystem:
                                type: boolean
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.securityContext.readOnlyRootFilesystem
                              runAsGroup:
                                type: integer
                                description: kubectl explain pod.spec.initContainers.securityContext.runAsGroup
                                format: int64
                              runAsNonRoot:
                                type: boolean
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.securityContext.runAsNonRoot
                              runAsUser:
                                type: integer
                                description: kubectl explain pod.spec.initContainers.securityContext.runAsUser
                                format: int64
                              seLinuxOptions:
                                type: object
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.securityContext.seLinuxOptions
                                properties:
                                  level:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.securityContext.seLinuxOptions.level
                                  role:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.securityContext.seLinuxOptions.role
                                  type:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.securityContext.seLinuxOptions.type
                                  user:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.securityContext.seLinuxOptions.user
                              seccompProfile:
                                type: object
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.securityContext.seccompProfile
                                properties:
                                  localhostProfile:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.securityContext.seccompProfile.localhostProfile
                                  type:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.securityContext.seccompProfile.type
                                    enum:
                                      - RuntimeDefault
                                      - Unconfined
                                      - Localhost
                                required:
                                  - type
                          startupProbe:
                            type: object
                            description: kubectl explain pod.spec.initContainers.startupProbe
                            properties:
                              exec:
                                type: object
                                description: kubectl explain pod.spec.initContainers.startupProbe.exec
                                properties:
                                  command:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.startupProbe.exec.command
                                    items:
                                      type: string
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.startupProbe.exec.command
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                              failureThreshold:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.startupProbe.failureThreshold
                                format: int64
                              grpc:
                                type: object
                                description: kubectl explain pod.spec.initContainers.startupProbe.grpc
                                properties:
                                  port:
                                    type: integer
                                    description: kubectl explain pod.spec.initContainers.startupProbe.grpc.port
                                    minimum: 1
                                    maximum: 65535
                                    format: int64
                                  service:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.startupProbe.grpc.service
                                required:
                                  - port
                              httpGet:
                                type: object
                                description: kubectl explain pod.spec.initContainers.startupProbe.httpGet
                                properties:
                                  host:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.startupProbe.httpGet.host
                                  httpHeaders:
                                    type: array
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.startupProbe.httpGet.httpHeaders
                                    items:
                                      type: object
                                      description: >-
                                        kubectl explain
                                        pod.spec.initContainers.startupProbe.httpGet.httpHeaders
                                      properties:
                                        name:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.startupProbe.httpGet.httpHeaders.name
                                        value:
                                          type: string
                                          description: >-
                                            kubectl explain
                                            pod.spec.initContainers.startupProbe.httpGet.httpHeaders.value
                                      required:
                                        - name
                                        - value
                                    maxItems: 256
                                    x-kubernetes-list-type: atomic
                                  path:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.startupProbe.httpGet.path
                                  port:
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.startupProbe.httpGet.port
                                    x-kubernetes-int-or-string: true
                                  scheme:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.startupProbe.httpGet.scheme
                                    enum:
                                      - ''
                                      - HTTP
                                      - HTTPS
                                required:
                                  - port
                              initialDelaySeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.startupProbe.initialDelaySeconds
                                format: int64
                              periodSeconds:
                                type: integer
                                description: kubectl explain pod.spec.initContainers.startupProbe.periodSeconds
                                format: int64
                              successThreshold:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.startupProbe.successThreshold
                                format: int64
                              tcpSocket:
                                type: object
                                description: kubectl explain pod.spec.initContainers.startupProbe.tcpSocket
                                properties:
                                  host:
                                    type: string
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.startupProbe.tcpSocket.host
                                  port:
                                    description: >-
                                      kubectl explain
                                      pod.spec.initContainers.startupProbe.tcpSocket.port
                                    x-kubernetes-int-or-string: true
                                required:
                                  - port
                              terminationGracePeriodSeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.startupProbe.terminationGracePeriodSeconds
                                format: int64
                              timeoutSeconds:
                                type: integer
                                description: >-
                                  kubectl explain
                                  pod.spec.initContainers.startupProbe.timeoutSeconds
                                format: int64
                          terminationMessagePath:
                            type: string
                            description: kubectl explain pod.spec.initContainers.terminationMessagePath
                          terminationMessagePolicy:
                            type: string
                            description: kubectl explain pod.spec.initContainers.terminationMessagePolicy
                            enum:
                              - ''
                              - File
                              - FallbackToLogsOnError
                          volumeDevices:
                            type: array
                            description: kubectl explain pod.spec.initContainers.volumeDevices
                            items:
                              type: object
                              description: kubectl explain pod.spec.initContainers.volumeDevices
                              properties:
                                devicePath:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.volumeDevices.devicePath
                                name:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.volumeDevices.name
                              required:
                                - devicePath
                                - name
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          volumeMounts:
                            type: array
                            description: kubectl explain pod.spec.initContainers.volumeMounts
                            items:
                              type: object
                              description: kubectl explain pod.spec.initContainers.volumeMounts
                              properties:
                                mountPath:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.volumeMounts.mountPath
                                  minLength: 1
                                mountPropagation:
                                  type: string
                                  description: >-
                                    kubectl explain
                                    pod.spec.initContainers.volumeMounts.mountPropagation
                                  enum:
                                    - None
                                    - HostToContainer
                                    - Bidirectional
                                name:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.volumeMounts.name
                                readOnly:
                                  type: boolean
                                  description: kubectl explain pod.spec.initContainers.volumeMounts.readOnly
                                recursiveReadOnly:
                                  type: string
                                  description: >-
                                    kubectl explain
                                    pod.spec.initContainers.volumeMounts.recursiveReadOnly
                                  enum:
                                    - Disabled
                                    - IfPossible
                                    - Enabled
                                subPath:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.volumeMounts.subPath
                                subPathExpr:
                                  type: string
                                  description: kubectl explain pod.spec.initContainers.volumeMounts.subPathExpr
                              required:
                                - mountPath
                                - name
                            maxItems: 256
                            x-kubernetes-list-type: atomic
                          workingDir:
                            type: string
                            description: kubectl explain pod.spec.initContainers.workingDir
                        required:
                          - name
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    probes:
                      type: object
                      description: Timing of the probes of etcd.
                      properties:
                        startup:
                          type: object
                          description: 'Startup probe (default: fails after 30 minutes).'
                          properties:
                            initialDelaySeconds:
                              type: integer
                              description: Seconds between the start of the container and the first probe.
                              minimum: 0
                            periodSeconds:
                              type: integer
                              description: Seconds between probes.
                              minimum: 1
                            timeoutSeconds:
                              type: integer
                              description: Seconds after which a probe times out.
                              minimum: 1
                            failureThreshold:
                              type: integer
                              description: Consecutive failures after which the probe has failed.
                              minimum: 1
                        readiness:
                          type: object
                          description: 'Readiness probe (default: fails after 15 seconds).'
                          properties:
                            initialDelaySeconds:
                              type: integer
                              description: Seconds between the start of the container and the first probe.
                              minimum: 0
                            periodSeconds:
                              type: integer
                              description: Seconds between probes.
                              minimum: 1
                            timeoutSeconds:
                              type: integer
                              description: Seconds after which a probe times out.
                              minimum: 1
                            failureThreshold:
                              type: integer
                              description: Consecutive failures after which the probe has failed.
                              minimum: 1
                        liveness:
                          type: object
                          description: 'Liveness probe (default: fails after 2 minutes).'
                          properties:
                            initialDelaySeconds:
                              type: integer
                              description: Seconds between the start of the container and the first probe.
                              minimum: 0
                            periodSeconds:
                              type: integer
                              description: Seconds between probes.
                              minimum: 1
                            timeoutSeconds:
                              type: integer
                              description: Seconds after which a probe times out.
                              minimum: 1
                            failureThreshold:
                              type: integer
                              description: Consecutive failures after which the probe has failed.
                              minimum: 1
                    terminationGracePeriodSeconds:
                      type: integer
                      description: 'Seconds for a member to transfer leadership and stop (default: 30).'
                      minimum: 10
                      maximum: 3600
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
                tls:
                  type: object
                  description: >-
                    Encryption. A port without a section keeps its scheme, and uses TLS in a new
                    cluster.
                  properties:
                    default:
                      type: string
                      description: >-
                        What a port without a section gets in a new cluster (default: Auto). It
                        never turns TLS off.
                      enum:
                        - Auto
                        - PlainText
                    client:
                      type: object
                      description: The port for clients.
                      properties:
                        enabled:
                          type: boolean
                          description: >-
                            Whether the port uses TLS (default: true). A running cluster is changed
                            without a failed call.
                        auto:
                          type: boolean
                          description: >-
                            The operator creates a certificate authority and certificates, and
                            renews them. This is the default for a port without another source.
                        secretRef:
                          type: object
                          description: >-
                            A Secret in the same namespace with tls.crt, tls.key and ca.crt. Renewed
                            files are read without a restart.
                          properties:
                            name:
                              type: string
                              description: Name.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                          required:
                            - name
                        crlSecretRef:
                          type: object
                          description: >-
                            A Secret in the same namespace with a certificate revocation list.
                            Members refuse the certificates on it, and read a new list without a
                            restart.
                          properties:
                            name:
                              type: string
                              description: Name.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                            key:
                              type: string
                              description: >-
                                Key of the list, which is PEM or DER. Go etcd 3.6 and later read
                                only DER.
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                          required:
                            - name
                            - key
                        certManager:
                          type: object
                          description: Certificates of cert-manager.
                          properties:
                            issuerRef:
                              type: object
                              description: Who signs them.
                              properties:
                                name:
                                  type: string
                                  description: Name.
                                  maxLength: 253
                                  pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                                kind:
                                  type: string
                                  description: Issuer, ClusterIssuer, or a kind of another group.
                                  maxLength: 253
                                  default: Issuer
                                group:
                                  type: string
                                  description: API group.
                                  maxLength: 253
                                  default: cert-manager.io
                              required:
                                - name
                          required:
                            - issuerRef
                        clientCertAuth:
                          type: boolean
                          description: 'Whether clients need a certificate from the same CA (default: true).'
                        ignoreCommonName:
                          type: boolean
                          description: >-
                            With clientCertAuth: the certificate is required, but its common name is
                            no user, so clients log in with a password. Clients of the JSON gateway
                            need this. It is etcd's --trusted-ca-file without --client-cert-auth.
                        reloadWithin:
                          type: string
                          description: >-
                            Time that clients may take to reload renewed files (default: 5m). A CA
                            rotation waits this long before the new CA signs, and again before the
                            old CA is removed. With 0s it also ignores clients that are still
                            connected.
                          pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                          maxLength: 16
                        names:
                          type: array
                          description: >-
                            Additional DNS names and IP addresses for the certificate with auto:
                            those under which clients outside of the cluster reach it.
                          items:
                            type: string
                            description: A name or an address.
                            maxLength: 253
                            pattern: ^(([*][.])?[-a-zA-Z0-9]+([.][-a-zA-Z0-9]+)*|[0-9a-fA-F:.]+)$
                          maxItems: 32
                          x-kubernetes-list-type: atomic
                    peer:
                      type: object
                      description: The peer port. It always uses mutual TLS.
                      properties:
                        enabled:
                          type: boolean
                          description: >-
                            Whether the port uses TLS (default: true). A running cluster is changed
                            without a failed call.
                        auto:
                          type: boolean
                          description: >-
                            The operator creates a certificate authority and certificates, and
                            renews them. This is the default for a port without another source.
                        secretRef:
                          type: object
                          description: >-
                            A Secret in the same namespace with tls.crt, tls.key and ca.crt. Renewed
                            files are read without a restart.
                          properties:
                            name:
                              type: string
                              description: Name.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                          required:
                            - name
                        crlSecretRef:
                          type: object
                          description: >-
                            A Secret in the same namespace with a certificate revocation list.
                            Members refuse the certificates on it, and read a new list without a
                            restart.
                          properties:
                            name:
                              type: string
                              description: Name.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                            key:
                              type: string
                              description: >-
                                Key of the list, which is PEM or DER. Go etcd 3.6 and later read
                                only DER.
                              maxLength: 253
                              pattern: ^[-._a-zA-Z0-9]+$
                          required:
                            - name
                            - key
                        certManager:
                          type: object
                          description: Certificates of cert-manager.
                          properties:
                            issuerRef:
                              type: object
                              description: Who signs them.
                              properties:
                                name:
                                  type: string
                                  description: Name.
                                  maxLength: 253
                                  pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                                kind:
                                  type: string
                                  description: Issuer, ClusterIssuer, or a kind of another group.
                                  maxLength: 253
                                  default: Issuer
                                group:
                                  type: string
                                  description: API group.
                                  maxLength: 253
                                  default: cert-manager.io
                              required:
                                - name
                          required:
                            - issuerRef
                auth:
                  type: object
                  description: etcd's users and roles. Create users with EtcdUser objects, or with etcdctl.
                  properties:
                    enabled:
                      type: boolean
                      description: >-
                        Enables authentication. Only false disables it again, which keeps users and
                        roles. Without this field it is on in a new cluster with auto certificates,
                        and otherwise follows the data and status.closedByDefault.
                    rootSecretRef:
                      type: object
                      description: >-
                        A Secret in the same namespace with the password of root, under password. A
                        new one takes effect within a minute. Without it root authenticates with a
                        client certificate with that common name.
                      properties:
                        name:
                          type: string
                          description: Name.
                          maxLength: 253
                          pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                      required:
                        - name
                archive:
                  type: object
                  description: >-
                    Continuous archive of the log, from which any moment can be restored. Needs the
                    image of etcd-ts. A change rolls the members.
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
                    encryption:
                      type: object
                      description: Encrypts the archive with age.
                      properties:
                        recipients:
                          type: array
                          description: >-
                            Public keys from age-keygen. The private key of any one of them
                            decrypts.
                          items:
                            type: string
                            description: A public key.
                            pattern: ^age1([a-z0-9]{58}|pq1[a-z0-9]+)$
                            maxLength: 2048
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                          minItems: 1
                        identitySecretRef:
                          type: object
                          description: >-
                            Secret whose entries are private keys, for verification and restores.
                            Without it the archive is not verified.
                          properties:
                            name:
                              type: string
                              description: Name.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                          required:
                            - name
                      required:
                        - recipients
                    interval:
                      type: string
                      description: >-
                        Interval at which the leader writes: the most data that losing all members
                        can cost.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 16
                      default: 5s
                    retention:
                      type: string
                      description: How far back a moment can be restored; 0s deletes nothing.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 16
                      default: 168h
                    compress:
                      type: boolean
                      description: Compresses the archive with gzip, before any encryption.
                    verify:
                      type: boolean
                      description: >-
                        Verify each base, and every 6 hours the log after it, by restoring them in a
                        separate process of the leader and comparing HashKV.
                      default: true
                audit:
                  type: object
                  description: Audit log on the standard output of each member. Members must run etcd-ts.
                  properties:
                    enabled:
                      type: boolean
                      description: Enables the audit log. A change restarts the members one by one.
                    rules:
                      type: array
                      description: >-
                        The first matching rule decides (default: writes, administration and
                        logins).
                      items:
                        type: object
                        description: Matches the requests that meet all of its conditions.
                        properties:
                          kinds:
                            type: array
                            description: Kinds of requests.
                            items:
                              type: string
                              description: A kind.
                              enum:
                                - read
                                - write
                                - admin
                                - login
                            maxItems: 4
                            x-kubernetes-list-type: atomic
                          users:
                            type: array
                            description: Names of users.
                            items:
                              type: string
                              description: A user.
                              maxLength: 253
                            maxItems: 15
                            x-kubernetes-list-type: atomic
                          prefixes:
                            type: array
                            description: Prefixes of keys.
                            items:
                              type: string
                              description: Prefix of the keys.
                              minLength: 1
                              maxLength: 256
                            maxItems: 15
                            x-kubernetes-list-type: atomic
                          log:
                            type: boolean
                            description: 'Whether they are logged (default: true).'
                      maxItems: 15
                      x-kubernetes-list-type: atomic
                    whenFull:
                      type: string
                      description: 'While the log cannot be written: drop lines (default) or refuse requests.'
                      enum:
                        - drop
                        - refuse
                backupPods:
                  type: object
                  description: Settings of the Pods that save and restore backups. A change restarts no member.
                  properties:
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
                        security contexts are merged with the inherited ones; any other field
                        replaces the inherited one.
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
                              message: >-
                                keys are names, like example.com/team: letters, digits, "-", "_" and
                                "."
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
                              message: >-
                                keys are names, like example.com/team: letters, digits, "-", "_" and
                                "."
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
                              message: >-
                                keys are names, like example.com/team: letters, digits, "-", "_" and
                                "."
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
                            Pod security context; its fields take precedence over those of the
                            operator, and null removes one of these.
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
                            Name servers, search domains and options in addition to dnsPolicy.
                            Members must still resolve the names of Services.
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
                                  description: >-
                                    kubectl explain
                                    pod.spec.containers.securityContext.capabilities.add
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
                            Environment variables, like HTTPS_PROXY for the bucket. Members are
                            reached directly.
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
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.configMapKeyRef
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
                                    description: >-
                                      kubectl explain
                                      pod.spec.containers.env.valueFrom.resourceFieldRef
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
                    identitySecretRef:
                      type: object
                      description: >-
                        Secret whose entries are age private keys. Only containers that restore
                        mount it.
                      properties:
                        name:
                          type: string
                          description: Name.
                          maxLength: 253
                          pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                      required:
                        - name
                service:
                  type: object
                  description: Service for clients. status.endpoints has one URL per voter.
                  properties:
                    type:
                      type: string
                      description: Type of the Service.
                      enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                      default: ClusterIP
                    labels:
                      type: object
                      description: Labels of the Service; those of the operator take precedence.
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
                      description: Annotations of the Service.
                      additionalProperties:
                        type: string
                        maxLength: 4096
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            key.matches('^([A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: 'keys are names, like example.com/team: letters, digits, "-", "_" and "."'
                    nodePort:
                      type: integer
                      description: >-
                        Node port, with type NodePort or LoadBalancer (default: chosen by
                        Kubernetes).
                      minimum: 1
                      maximum: 65535
                    loadBalancerClass:
                      type: string
                      description: >-
                        Load balancer class, like service.k8s.aws/nlb. Immutable while type is
                        LoadBalancer.
                      maxLength: 253
                    loadBalancerSourceRanges:
                      type: array
                      description: >-
                        Client addresses that the load balancer accepts, like 10.0.0.0/8 (default:
                        all).
                      items:
                        type: string
                        description: A range.
                        pattern: ^[0-9a-fA-F.:]+/[0-9]{1,3}$
                        maxLength: 64
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                    externalTrafficPolicy:
                      type: string
                      description: >-
                        Local preserves client addresses and only uses nodes with a member (default:
                        Cluster).
                      enum:
                        - Cluster
                        - Local
                    trafficDistribution:
                      type: string
                      description: Prefers members near the client. Needs Kubernetes 1.31.
                      enum:
                        - PreferClose
                        - PreferSameZone
                        - PreferSameNode
                    ports:
                      type: array
                      description: >-
                        Additional ports, like those of sidecars. The port client (2379) always
                        exists.
                      items:
                        type: object
                        description: A port.
                        properties:
                          name:
                            type: string
                            description: Name.
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            maxLength: 63
                          port:
                            type: integer
                            description: Port of the Service.
                            minimum: 1
                            maximum: 65535
                          targetPort:
                            description: 'Number or name of the port of the Pods (default: port).'
                            x-kubernetes-int-or-string: true
                          protocol:
                            type: string
                            description: 'Protocol (default: TCP).'
                            enum:
                              - TCP
                              - UDP
                              - SCTP
                          nodePort:
                            type: integer
                            description: >-
                              Node port, with type NodePort or LoadBalancer (default: chosen by
                              Kubernetes).
                            minimum: 1
                            maximum: 65535
                        required:
                          - name
                          - port
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                    aliases:
                      type: array
                      description: >-
                        Further Services in this namespace that lead to the voters, such as those
                        that a takeover has switched. A missing one is created; one that leads
                        elsewhere is left alone and reported. Before Kubernetes 1.36, a name must
                        begin with a letter.
                      items:
                        type: string
                        description: Name.
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        maxLength: 63
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                    ipFamilyPolicy:
                      type: string
                      description: 'IP family policy of all Services of the cluster (default: SingleStack).'
                      enum:
                        - SingleStack
                        - PreferDualStack
                        - RequireDualStack
                    ipFamilies:
                      type: array
                      description: >-
                        IP families of all Services of the cluster, the primary one first. The
                        primary one is immutable.
                      items:
                        type: string
                        description: An IP family.
                        enum:
                          - IPv4
                          - IPv6
                      maxItems: 2
                      x-kubernetes-list-type: atomic
                memberServices:
                  type: object
                  description: >-
                    Creates a Service for each member, with its name, for clients outside
                    Kubernetes.
                  properties:
                    type:
                      type: string
                      description: Type of the Services.
                      enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                      default: LoadBalancer
                    labels:
                      type: object
                      description: Labels of the Services; those of the operator take precedence.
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
                      description: >-
                        Annotations of the Services. "{member}" is replaced by the name of the
                        member.
                      additionalProperties:
                        type: string
                        maxLength: 4096
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: >-
                            self.all(key,
                            key.matches('^([A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                          message: 'keys are names, like example.com/team: letters, digits, "-", "_" and "."'
                    loadBalancerClass:
                      type: string
                      description: >-
                        Load balancer class, like service.k8s.aws/nlb. Immutable while type is
                        LoadBalancer.
                      maxLength: 253
                    loadBalancerSourceRanges:
                      type: array
                      description: >-
                        Client addresses that the load balancer accepts, like 10.0.0.0/8 (default:
                        all).
                      items:
                        type: string
                        description: A range.
                        pattern: ^[0-9a-fA-F.:]+/[0-9]{1,3}$
                        maxLength: 64
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                    externalTrafficPolicy:
                      type: string
                      description: >-
                        Local preserves client addresses and only uses nodes with a member (default:
                        Cluster).
                      enum:
                        - Cluster
                        - Local
                    advertisedHost:
                      type: string
                      description: >-
                        External host name of each member, like {member}.etcd.example.com, which
                        members advertise to clients in addition to the internal one.
                      maxLength: 253
                      pattern: ^[-a-z0-9.]*[{]member[}][-a-z0-9.]*$
                    advertisedPort:
                      type: integer
                      description: 'Port of advertisedHost (default: 2379).'
                      minimum: 1
                      maximum: 65535
                disruption:
                  type: object
                  description: Protection from drains.
                  properties:
                    podDisruptionBudget:
                      type: string
                      description: Whether the operator creates a PodDisruptionBudget for the voters.
                      enum:
                        - Enabled
                        - Disabled
                      default: Enabled
                    singleMember:
                      type: string
                      description: >-
                        With one replica: Evictable allows drains, with downtime; Protected blocks
                        them.
                      enum:
                        - Evictable
                        - Protected
                      default: Evictable
                replacement:
                  type: object
                  description: Replacement of unhealthy members.
                  properties:
                    unhealthyAfter:
                      type: string
                      description: >-
                        Time after which an unhealthy member is replaced, unless it waits for a node
                        under maintenance. Only while replacement is absent from the spec does a
                        failed node get 15m if no other is free.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 16
                      default: 5m
                    rolloutAfter:
                      type: string
                      description: >-
                        Time like 2026-01-31T12:00:00Z: all members that were created before are
                        replaced one at a time, with new volumes, once it has passed. For moving to
                        other nodes, zones or disks.
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                      maxLength: 32
                    maxPerHour:
                      type: integer
                      description: Maximum number of replacements per hour; 0 disables replacement.
                      minimum: 0
                      maximum: 60
                      default: 3
                leadership:
                  type: object
                  description: Where the leader should run. A change restarts no member.
                  properties:
                    preferredZones:
                      type: array
                      description: >-
                        Zones for the leader, the best first. Members in other zones come last, but
                        can still be elected.
                      items:
                        type: string
                        description: A value of the label topology.kubernetes.io/zone.
                        minLength: 1
                        maxLength: 63
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                    moveAfter:
                      type: string
                      description: >-
                        Time for which a member in a better zone must be healthy under the same
                        leader before leadership moves to it.
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 16
                      default: 2m
                maintenance:
                  type: object
                  description: Maintenance of the database and the members.
                  properties:
                    window:
                      type: object
                      description: >-
                        When healthy members may be restarted or replaced for a changed spec
                        (default: any time). Repairs and scaling never wait for it.
                      properties:
                        days:
                          type: array
                          description: 'Days on which the window opens (default: every day).'
                          items:
                            type: string
                            description: A day.
                            enum:
                              - Mon
                              - Tue
                              - Wed
                              - Thu
                              - Fri
                              - Sat
                              - Sun
                          maxItems: 7
                          x-kubernetes-list-type: atomic
                        from:
                          type: string
                          description: Time of day at which it opens, like 22:00.
                          pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                          maxLength: 5
                        until:
                          type: string
                          description: >-
                            Time of day at which it closes; on the next day unless it is later than
                            from.
                          pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                          maxLength: 5
                        timeZone:
                          type: string
                          description: 'Time zone, like Europe/Berlin (default: UTC).'
                          maxLength: 64
                      required:
                        - from
                        - until
                    noSpaceRemedy:
                      type: boolean
                      description: >-
                        When the database is full (NOSPACE): compact the whole history, defragment
                        the members one at a time, and disarm the alarm once less than 80 % of the
                        quota is used.
                      default: false
                    defrag:
                      type: object
                      description: >-
                        Defragmentation of the members, one at a time and the leader last, when it
                        frees enough space. A Go etcd does not answer meanwhile.
                      properties:
                        minFree:
                          type: string
                          description: Space that a defragmentation of a member has to free, like 200Mi.
                          pattern: ^[0-9]+(\.[0-9]+)?(k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                          maxLength: 32
                          default: 200Mi
                        from:
                          type: string
                          description: >-
                            Time of day in UTC from which it may start, like 02:00 (default: any
                            time).
                          pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                          maxLength: 5
                        until:
                          type: string
                          description: Time of day in UTC until which it may start.
                          pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                          maxLength: 5
                bootstrap:
                  type: object
                  description: >-
                    Initial data, in place of the volumes that a deleted EtcdCluster of this name
                    has left. Except for takeover, it is read only when the cluster is created.
                  properties:
                    restore:
                      type: object
                      description: 'What to start from: backupName, or s3, azure or volume with file or toTime.'
                      properties:
                        backupName:
                          type: string
                          description: Name of an EtcdBackup in the same namespace.
                          maxLength: 253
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
                                Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (default:
                                those of the ServiceAccount or the node).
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
                              description: >-
                                Secret with ca.crt: additional CA certificates that verify the
                                server.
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
                              description: >-
                                Secret with ca.crt: additional CA certificates that verify the
                                server.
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
                        file:
                          type: string
                          description: Name of the file in s3, azure or volume.
                          pattern: ^[A-Za-z0-9_-][-A-Za-z0-9_.]*(/[A-Za-z0-9_-][-A-Za-z0-9_.]*)*$
                          maxLength: 1024
                        toTime:
                          type: string
                          description: >-
                            Moment to restore from the archive in s3, azure or volume (spec.archive
                            of the old cluster), like 2026-12-24T14:00:00Z, or latest.
                          pattern: ^(latest|[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]+)?Z)$
                          maxLength: 32
                        bumpRevision:
                          type: integer
                          description: >-
                            0 keeps the revision of the backup. Any other value raises it to one
                            from the clock, above all that clients have seen, and compacts the older
                            ones.
                          minimum: 0
                          maximum: 1000000000000
                          default: 1000000000
                          format: int64
                    takeover:
                      type: object
                      description: >-
                        A running etcd, the source, that the members join and then replace. Its
                        fields may be changed later.
                      properties:
                        endpoints:
                          type: array
                          description: >-
                            Client URLs of the source, one for each member, as the operator and the
                            Pods reach them.
                          items:
                            type: string
                            description: A URL with its port.
                            pattern: ^https?://([-A-Za-z0-9_.]+|\[[0-9a-fA-F:.]+\]):[0-9]{1,5}/?$
                            maxLength: 300
                          maxItems: 9
                          x-kubernetes-list-type: atomic
                        rootSecretRef:
                          type: object
                          description: >-
                            A Secret with the password of the source's root, under password
                            (default: auth.rootSecretRef).
                          properties:
                            name:
                              type: string
                              description: Name.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                          required:
                            - name
                        tlsSecretRef:
                          type: object
                          description: >-
                            A Secret with tls.crt, tls.key and ca.crt for calls to the source
                            (default: the certificate of tls.client).
                          properties:
                            name:
                              type: string
                              description: Name.
                              maxLength: 253
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                          required:
                            - name
                        stage:
                          type: string
                          description: >-
                            How far to go. Check changes nothing. Join adds members while the source
                            keeps its majority. HandOver removes the source's members. Abort removes
                            the new ones.
                          enum:
                            - Check
                            - Join
                            - HandOver
                            - Abort
                          default: Check
                        services:
                          type: array
                          description: >-
                            Services in this namespace that clients use. The handover points them at
                            the new members, and the operator keeps them so.
                          items:
                            type: string
                            description: Name.
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            maxLength: 63
                          maxItems: 32
                          x-kubernetes-list-type: atomic
                        notCarried:
                          type: array
                          description: >-
                            Restrictions of the source that this spec lacks, as the draft found
                            them. Each is an obstacle until accept names it.
                          items:
                            type: string
                            description: Name of a setting.
                            maxLength: 300
                          maxItems: 32
                          x-kubernetes-list-type: atomic
                        accept:
                          type: array
                          description: >-
                            Differences from the source and costs that you accept, by the names that
                            obstacles give them.
                          items:
                            type: string
                            description: Name.
                            maxLength: 300
                          maxItems: 32
                          x-kubernetes-list-type: atomic
                        removeWhenStopped:
                          type: boolean
                          description: >-
                            Remove each member of the source only after you have stopped it. For
                            members that add themselves again, like Bitnami's.
                        pinVersion:
                          type: boolean
                          description: >-
                            Keep the source's cluster version, so that its etcd can run on the data
                            again. false takes effect after the handover, and is final.
                          default: true
                      required:
                        - endpoints
                paused:
                  type: boolean
                  description: 'Pauses the operator for this cluster: it only updates the status.'
                  default: false
              x-kubernetes-validations:
                - rule: >-
                    int(self.version.split('.')[0]) > 3 || (int(self.version.split('.')[0]) == 3 &&
                    (int(self.version.split('.')[1]) > 5 || (int(self.version.split('.')[1]) == 5 &&
                    int(self.version.split('-')[0].split('.')[2]) >= 11)))
                  message: version is at least 3.5.11, the first with the health endpoints that probes use
                - rule: '!(self.replicas == 0 && self.storage.medium != ''Disk'')'
                  message: replicas 0 keeps the volumes, and mediums EmptyDir and Memory have none to keep
                - rule: >-
                    !has(self.options) || !has(self.options.quotaBackendBytes) ||
                    quantity(self.options.quotaBackendBytes).compareTo(quantity(self.storage.size))
                    <= 0 || self.storage.medium == 'Memory'
                  message: 'quotaBackendBytes is at most storage.size: the database has to fit its volume'
                - rule: >-
                    !has(self.options) || !has(self.options.autoCompactionMode) ||
                    has(self.options.autoCompactionRetention)
                  message: autoCompactionMode needs autoCompactionRetention
                - rule: >-
                    !has(self.options) || (duration(has(self.options.electionTimeout) ?
                    self.options.electionTimeout : '1s') >=
                    duration(has(self.options.heartbeatInterval) ? self.options.heartbeatInterval :
                    '100ms') + duration(has(self.options.heartbeatInterval) ?
                    self.options.heartbeatInterval : '100ms') +
                    duration(has(self.options.heartbeatInterval) ? self.options.heartbeatInterval :
                    '100ms') + duration(has(self.options.heartbeatInterval) ?
                    self.options.heartbeatInterval : '100ms') +
                    duration(has(self.options.heartbeatInterval) ? self.options.heartbeatInterval :
                    '100ms') && duration(has(self.options.electionTimeout) ?
                    self.options.electionTimeout : '1s') <= duration('50s'))
                  message: electionTimeout is at least 5 heartbeatIntervals and at most 50s
                - rule: >-
                    !has(self.replacement) || !has(self.replacement.unhealthyAfter) ||
                    duration(self.replacement.unhealthyAfter) >= duration('1m')
                  message: >-
                    unhealthyAfter is at least 1m: a Pod that only moves to another node needs as
                    long
                - rule: >-
                    !has(self.options) || !has(self.options.extraArgs) ||
                    self.options.extraArgs.all(arg, arg.matches('^--[a-z][a-z0-9-]*(=.*)?$') &&
                    !(arg.split('=')[0] in ['--name', '--data-dir', '--wal-dir', '--config-file',
                    '--force-new-cluster', '--unsafe-no-fsync', '--strict-reconfig-check',
                    '--listen-client-urls', '--listen-client-http-urls', '--listen-peer-urls',
                    '--listen-metrics-urls', '--advertise-client-urls',
                    '--initial-advertise-peer-urls', '--initial-cluster', '--initial-cluster-state',
                    '--initial-cluster-token', '--version']) &&
                    !arg.matches('-(file|auto-tls|client-cert-auth|cert-auth)(=|$)|^--(discovery|proxy)'))
                  message: >-
                    extraArgs are flags in the form --name=value, and none that the operator sets or
                    whose effect it must be sure of (names, URLs, initial cluster, discovery, proxy,
                    data directory, certificates, force-new-cluster, unsafe-no-fsync,
                    strict-reconfig-check)
                - rule: >-
                    !has(self.options) || !has(self.options.extraArgs) ||
                    self.options.extraArgs.all(arg,
                    !arg.matches('^--(quota-backend-bytes|auto-compaction-mode|auto-compaction-retention|snapshot-count|heartbeat-interval|election-timeout|max-request-bytes|log-level)(=|$)'))
                  message: >-
                    extraArgs do not repeat what has a field of its own in options: use
                    quotaBackendBytes (--quota-backend-bytes), autoCompactionMode
                    (--auto-compaction-mode), autoCompactionRetention (--auto-compaction-retention),
                    snapshotCount (--snapshot-count), heartbeatInterval (--heartbeat-interval),
                    electionTimeout (--election-timeout), maxRequestBytes (--max-request-bytes),
                    logLevel (--log-level)
                - rule: >-
                    !has(self.options) || !has(self.options.extraArgs) ||
                    self.options.extraArgs.all(arg, !arg.matches('^--[a-z][a-z0-9-]*(=.*)?$') ||
                    arg.split('=')[0] in ['--name', '--data-dir', '--wal-dir', '--config-file',
                    '--force-new-cluster', '--unsafe-no-fsync', '--strict-reconfig-check',
                    '--listen-client-urls', '--listen-client-http-urls', '--listen-peer-urls',
                    '--listen-metrics-urls', '--advertise-client-urls',
                    '--initial-advertise-peer-urls', '--initial-cluster', '--initial-cluster-state',
                    '--initial-cluster-token', '--version'] ||
                    arg.matches('-(file|auto-tls|client-cert-auth|cert-auth)(=|$)|^--(discovery|proxy)')
                    ||
                    arg.matches('^--(quota-backend-bytes|auto-compaction-mode|auto-compaction-retention|snapshot-count|heartbeat-interval|election-timeout|max-request-bytes|log-level)(=|$)')
                    ||
                    arg.matches('^--((archive-compress|archive-s3-path-style|archive-verify|corrupt-auto-recover|enable-distributed-tracing|enable-grpc-gateway|enable-log-rotation|enable-pprof|enable-v2|fast-failover|grpc-gateway-old-errors|initial-election-tick-advance|learner-serve-reads|memory-mlock|peer-skip-client-san-verification|pre-vote|redirect-when-cut-off|socket-reuse-address|socket-reuse-port|archive-require-encryption|auth-end-revoked-streams|redirect-watches-when-cut-off)(=([01tTfF]|true|false|TRUE|FALSE|True|False))?|(auth-token-ttl|backend-batch-limit|bcrypt-cost|bootstrap-defrag-threshold-megabytes|compaction-batch-limit|distributed-tracing-sampling-rate|leader-priority|learner-lag-entries|max-concurrent-streams|max-learners|max-pending-response-bytes|max-snapshots|max-txn-ops|max-wals|memory-limit-bytes|self-signed-cert-validity|snapshot-catchup-entries)=[-+]?[0-9][0-9a-zA-Z_]*|(archive-interval|archive-retention|backend-batch-interval|compact-hash-check-time|compaction-sleep-interval|corrupt-check-time|disk-stall-timeout|downgrade-check-time|grpc-keepalive-interval|grpc-keepalive-min-time|grpc-keepalive-timeout|learner-auto-promote-after|learner-standby-after|raft-read-timeout|raft-write-timeout|scrub-interval|warning-apply-duration|warning-unary-request-duration|watch-progress-notify-interval)=[-+]?(0|([0-9]+([.][0-9]*)?(ns|us|ms|s|m|h))+)|(archive-age-recipient|archive-azure-account|archive-azure-endpoint|archive-azure-keys-dir|archive-s3-encryption|archive-s3-endpoint|archive-s3-keys-dir|archive-s3-kms-key-id|archive-s3-region|archive-url|audit-log-path|audit-log-rotation-config-json|audit-policy|auth-token|backend-bbolt-freelist-type|cipher-suites|client-cert-allowed-hostname|cluster-version-max|cors|disk-repair|distributed-tracing-address|distributed-tracing-instance-id|distributed-tracing-service-name|feature-gates|host-whitelist|listen-console-urls|log-format|log-outputs|log-rotation-config-json|logger|metrics|peer-cert-allowed-cn|peer-cert-allowed-hostname|quota-mode|store-compression|tls-max-version|tls-min-version|v2-deprecation)=.*|experimental-.*)$'))
                  message: >-
                    extraArgs has a flag that etcd does not have, or a value that it cannot read:
                    see etcd --help
                - rule: >-
                    !has(self.options) || !has(self.options.extraArgs) ||
                    self.options.extraArgs.all(arg, !arg.startsWith('--experimental-') ||
                    (((has(self.image) && (has(self.image.tag) || has(self.image.digest))) ||
                    (self.version.startsWith('3.') && int(self.version.split('.')[1]) < 7)) &&
                    arg.split('=')[0] in ['--experimental-bootstrap-defrag-threshold-megabytes',
                    '--experimental-compact-hash-check-enabled',
                    '--experimental-compact-hash-check-time',
                    '--experimental-compaction-batch-limit',
                    '--experimental-compaction-sleep-interval', '--experimental-corrupt-check-time',
                    '--experimental-distributed-tracing-address',
                    '--experimental-distributed-tracing-instance-id',
                    '--experimental-distributed-tracing-sampling-rate',
                    '--experimental-distributed-tracing-service-name',
                    '--experimental-downgrade-check-time',
                    '--experimental-enable-distributed-tracing',
                    '--experimental-enable-lease-checkpoint',
                    '--experimental-enable-lease-checkpoint-persist',
                    '--experimental-initial-corrupt-check', '--experimental-memory-mlock',
                    '--experimental-peer-skip-client-san-verification',
                    '--experimental-snapshot-catchup-entries',
                    '--experimental-stop-grpc-service-on-defrag',
                    '--experimental-txn-mode-write-with-shared-buffer',
                    '--experimental-warning-apply-duration',
                    '--experimental-warning-unary-request-duration',
                    '--experimental-watch-progress-notify-interval']))
                  message: >-
                    extraArgs has an experimental flag that this version of etcd does not have: 3.6
                    has most of them without "experimental-", and 3.7 has no other
                - rule: >-
                    !has(self.options) || !has(self.options.extraArgs) ||
                    self.options.extraArgs.all(arg, ((has(self.image) && (has(self.image.tag) ||
                    has(self.image.digest))) || !self.version.startsWith('3.') ||
                    int(self.version.split('.')[1]) >= 6) ||
                    !arg.matches('^--(bootstrap-defrag-threshold-megabytes|compact-hash-check-time|compaction-batch-limit|compaction-sleep-interval|corrupt-check-time|distributed-tracing-address|distributed-tracing-instance-id|distributed-tracing-sampling-rate|distributed-tracing-service-name|downgrade-check-time|enable-distributed-tracing|feature-gates|log-format|max-learners|memory-mlock|peer-skip-client-san-verification|snapshot-catchup-entries|warning-apply-duration|warning-unary-request-duration|watch-progress-notify-interval)(=|$)'))
                  message: extraArgs has a flag that came with etcd 3.6, and version is older
                - rule: >-
                    !has(self.pod) || !has(self.pod.env) || self.pod.env.all(item,
                    !item.name.startsWith('ETCD_'))
                  message: >-
                    env has a name that begins with ETCD_, which etcd takes for a flag: use options,
                    or extraArgs
                - rule: >-
                    !has(self.pod) || !has(self.pod.volumes) || self.pod.volumes.all(item, item.name
                    != 'data')
                  message: volumes has one named data, which is the name of the member's own
                - rule: >-
                    !has(self.pod) || !has(self.pod.volumeMounts) || self.pod.volumeMounts.all(item,
                    has(self.pod.volumes) && self.pod.volumes.exists(volume, volume.name ==
                    item.name))
                  message: volumeMounts names a volume that is not in pod.volumes
                - rule: >-
                    !has(self.pod) || !has(self.pod.volumeMounts) || self.pod.volumeMounts.all(item,
                    item.mountPath != '/var/lib/etcd' &&
                    !item.mountPath.startsWith('/var/lib/etcd/'))
                  message: volumeMounts has a path in /var/lib/etcd, where the data is
                - rule: >-
                    !has(self.pod) || !has(self.pod.sidecars) || self.pod.sidecars.all(item,
                    item.name != 'etcd')
                  message: sidecars has a container named etcd, which is the name of the member's own
                - rule: >-
                    !has(self.pod) || !has(self.pod.sidecars) || self.pod.sidecars.all(item,
                    !has(item.ports) || item.ports.all(port, !(port.containerPort in [2379, 2380,
                    2381])))
                  message: >-
                    sidecars has a container with a port of etcd (2379, 2380, 2381): containers of a
                    Pod share its address
                - rule: >-
                    !has(self.pod) || !has(self.pod.initContainers) ||
                    self.pod.initContainers.all(item, item.name != 'etcd')
                  message: initContainers has a container named etcd, which is the name of the member's own
                - rule: >-
                    !has(self.pod) || !has(self.pod.initContainers) ||
                    self.pod.initContainers.all(item, !has(item.ports) || item.ports.all(port,
                    !(port.containerPort in [2379, 2380, 2381])))
                  message: >-
                    initContainers has a container with a port of etcd (2379, 2380, 2381):
                    containers of a Pod share its address
                - rule: >-
                    !has(self.service) || !has(self.service.nodePort) || self.service.type !=
                    'ClusterIP'
                  message: service.nodePort needs type NodePort or LoadBalancer
                - rule: >-
                    !has(self.service) || !has(self.service.externalTrafficPolicy) ||
                    self.service.type != 'ClusterIP'
                  message: service.externalTrafficPolicy needs type NodePort or LoadBalancer
                - rule: >-
                    !has(self.service) || !has(self.service.loadBalancerClass) || self.service.type
                    == 'LoadBalancer'
                  message: service.loadBalancerClass needs type LoadBalancer
                - rule: >-
                    !has(self.service) || !has(self.service.loadBalancerSourceRanges) ||
                    self.service.type == 'LoadBalancer'
                  message: service.loadBalancerSourceRanges needs type LoadBalancer
                - rule: >-
                    !has(self.memberServices) || !has(self.memberServices.externalTrafficPolicy) ||
                    self.memberServices.type != 'ClusterIP'
                  message: memberServices.externalTrafficPolicy needs type NodePort or LoadBalancer
                - rule: >-
                    !has(self.memberServices) || !has(self.memberServices.loadBalancerClass) ||
                    self.memberServices.type == 'LoadBalancer'
                  message: memberServices.loadBalancerClass needs type LoadBalancer
                - rule: >-
                    !has(self.memberServices) || !has(self.memberServices.loadBalancerSourceRanges)
                    || self.memberServices.type == 'LoadBalancer'
                  message: memberServices.loadBalancerSourceRanges needs type LoadBalancer
                - rule: >-
                    !has(self.service) || !has(self.service.ports) || self.service.ports.all(port,
                    port.name != 'client' && port.port != 2379)
                  message: service.ports are beside the port client (2379), which is there always
                - rule: >-
                    !has(self.service) || !has(self.service.ipFamilies) ||
                    self.service.ipFamilies.size() < 2 || (self.service.ipFamilies[0] !=
                    self.service.ipFamilies[1] && (!has(self.service.ipFamilyPolicy) ||
                    self.service.ipFamilyPolicy != 'SingleStack'))
                  message: >-
                    service.ipFamilies has two different families only with ipFamilyPolicy
                    PreferDualStack or RequireDualStack
                - rule: >-
                    !has(self.tls) || !has(self.tls.client) || (has(self.tls.client.secretRef) ?
                    !has(self.tls.client.certManager) : has(self.tls.client.certManager) ||
                    !has(self.tls.client.auto) || self.tls.client.auto)
                  message: >-
                    tls.client has one source of certificates: auto: true, secretRef or certManager.
                    For plain text, set enabled: false
                - rule: >-
                    !has(self.tls) || !has(self.tls.peer) || (has(self.tls.peer.secretRef) ?
                    !has(self.tls.peer.certManager) : has(self.tls.peer.certManager) ||
                    !has(self.tls.peer.auto) || self.tls.peer.auto)
                  message: >-
                    tls.peer has one source of certificates: auto: true, secretRef or certManager.
                    For plain text, set enabled: false
                - rule: >-
                    !has(self.auth) || !has(self.auth.enabled) || !self.auth.enabled ||
                    has(self.auth.rootSecretRef) || !has(self.tls) || (has(self.tls.client) ?
                    !has(self.tls.client.clientCertAuth) || self.tls.client.clientCertAuth :
                    !has(self.tls.default) || self.tls.default == "Auto")
                  message: >-
                    auth.enabled needs auth.rootSecretRef, or tls.client with clientCertAuth:
                    otherwise root cannot authenticate. Only auth.enabled: false turns
                    authentication off
                - rule: >-
                    !has(self.auth) || !has(self.auth.enabled) || !self.auth.enabled ||
                    has(self.auth.rootSecretRef) || !has(self.tls) || !has(self.tls.client) ||
                    !has(self.tls.client.ignoreCommonName) || !self.tls.client.ignoreCommonName
                  message: >-
                    auth.enabled with tls.client.ignoreCommonName needs auth.rootSecretRef: no
                    certificate is root. Only auth.enabled: false turns authentication off
                - rule: '!has(self.archive) || has(self.archive.s3) != has(self.archive.azure)'
                  message: archive needs either s3 or azure
                - rule: >-
                    !has(self.archive) || has(self.archive.encryption) || !has(oldSelf.archive) ||
                    !has(oldSelf.archive.encryption) || !((has(self.archive.s3) &&
                    has(oldSelf.archive.s3) && self.archive.s3.bucket == oldSelf.archive.s3.bucket
                    && (has(self.archive.s3.prefix) ? self.archive.s3.prefix : '') ==
                    (has(oldSelf.archive.s3.prefix) ? oldSelf.archive.s3.prefix : '')) ||
                    (has(self.archive.azure) && has(oldSelf.archive.azure) &&
                    self.archive.azure.container == oldSelf.archive.azure.container &&
                    (has(self.archive.azure.prefix) ? self.archive.azure.prefix : '') ==
                    (has(oldSelf.archive.azure.prefix) ? oldSelf.archive.azure.prefix : '')))
                  message: >-
                    an encrypted archive stays encrypted: to remove encryption, also change the
                    prefix
                - rule: >-
                    !has(self.archive) || !has(self.archive.interval) ||
                    (duration(self.archive.interval) >= duration('1s') &&
                    duration(self.archive.interval) <= duration('3600s'))
                  message: archive.interval is at least 1s and at most 1h
                - rule: >-
                    !has(self.archive) || !has(self.options) || !has(self.options.extraArgs) ||
                    !self.options.extraArgs.exists(arg, arg.startsWith('--archive-'))
                  message: >-
                    archive and --archive flags in options.extraArgs are mutually exclusive: use
                    archive
                - rule: >-
                    !has(self.bootstrap) || !has(self.bootstrap.restore) ||
                    ((has(self.bootstrap.restore.backupName) ? 1 : 0) +
                    (has(self.bootstrap.restore.s3) ? 1 : 0) + (has(self.bootstrap.restore.azure) ?
                    1 : 0) + (has(self.bootstrap.restore.volume) ? 1 : 0) == 1 &&
                    (has(self.bootstrap.restore.backupName) ? 1 : 0) +
                    (has(self.bootstrap.restore.file) ? 1 : 0) + (has(self.bootstrap.restore.toTime)
                    ? 1 : 0) == 1)
                  message: restore needs backupName, or one of s3, azure and volume with file or toTime
                - rule: >-
                    !(has(self.bootstrap) && has(self.bootstrap.takeover)) ||
                    (size(self.bootstrap.takeover.endpoints) > 0 && !has(self.bootstrap.restore))
                  message: takeover needs at least one endpoint, and excludes restore
                - rule: '!has(self.storage.autoGrow) || self.storage.medium == ''Disk'''
                  message: 'autoGrow needs medium Disk: no other can grow while a member runs'
                - rule: >-
                    !has(self.storage.autoGrow) ||
                    quantity(self.storage.autoGrow.limit).compareTo(quantity(self.storage.size)) >=
                    0
                  message: 'autoGrow.limit is at least storage.size: volumes only grow'
                - rule: >-
                    !has(self.maintenance) || !has(self.maintenance.defrag) ||
                    has(self.maintenance.defrag.from) == has(self.maintenance.defrag.until)
                  message: maintenance.defrag.from and until are set together
                - rule: self.storage.medium == oldSelf.storage.medium
                  message: 'storage.medium cannot be changed: create a new cluster and restore into it'
            status:
              type: object
              description: Last observed state of the cluster.
              properties:
                observedGeneration:
                  type: integer
                  description: Generation of spec that was observed.
                  format: int64
                replicas:
                  type: integer
                  description: Number of members, including learners.
                readyReplicas:
                  type: integer
                  description: Number of healthy voters.
                selector:
                  type: string
                  description: Selector of the Pods, for the scale subresource.
                  maxLength: 1024
                encrypted:
                  type: array
                  description: 'Ports that use TLS: client, peer.'
                  items:
                    type: string
                    description: A port.
                    enum:
                      - client
                      - peer
                  maxItems: 2
                  x-kubernetes-list-type: atomic
                opened:
                  type: object
                  description: >-
                    Ports that accept both TLS and plain text while TLS is being enabled or
                    disabled.
                  properties:
                    ports:
                      type: array
                      description: 'Ports that accept both TLS and plain text: client, peer.'
                      items:
                        type: string
                        description: A port.
                        enum:
                          - client
                          - peer
                      maxItems: 2
                      x-kubernetes-list-type: atomic
                    since:
                      type: string
                      description: Time from which all members use the new URL scheme.
                      maxLength: 32
                  required:
                    - ports
                    - since
                certificates:
                  type: array
                  description: Certificates of the cluster.
                  items:
                    type: object
                    description: A Secret with a certificate.
                    properties:
                      secret:
                        type: string
                        description: Name of the Secret.
                        maxLength: 253
                      expires:
                        type: string
                        description: Time until which its certificate is valid.
                        maxLength: 32
                    required:
                      - secret
                      - expires
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - secret
                authEnabled:
                  type: boolean
                  description: Whether the operator is enabling authentication, or has enabled it.
                closedByDefault:
                  type: array
                  description: >-
                    What has been on without a field in the spec. It is turned on again when an
                    enabled: false is removed; auth also needs a login for root.
                  items:
                    type: string
                    description: A port, or authentication.
                    enum:
                      - client
                      - peer
                      - auth
                  maxItems: 3
                  x-kubernetes-list-type: atomic
                caRotation:
                  type: object
                  description: CA rotation in progress.
                  properties:
                    phase:
                      type: string
                      description: Step.
                      enum:
                        - Overlap
                        - Reissue
                        - Retire
                    since:
                      type: string
                      description: Start time.
                      maxLength: 32
                  required:
                    - phase
                    - since
                clusterID:
                  type: string
                  description: Cluster ID, hexadecimal.
                  maxLength: 16
                defaultQuota:
                  type: string
                  description: >-
                    Default of spec.options.quotaBackendBytes for a cluster that was created empty
                    on volumes below 3Gi. It rises when the database needs it and the volumes have
                    grown.
                  maxLength: 32
                defaultQuotaMode:
                  type: string
                  description: >-
                    Default of spec.options.quotaMode: in-use, unless the cluster or its adopted
                    volumes had another default, or it was taken over.
                  maxLength: 16
                defaultCompaction:
                  type: string
                  description: >-
                    Default of spec.options.autoCompactionRetention for a cluster that was created
                    empty with auto certificates.
                  maxLength: 16
                clusterToken:
                  type: string
                  description: The --initial-cluster-token of adopted members.
                  maxLength: 256
                lastValidSpec:
                  type: object
                  description: The spec that the operator heals from while the current one is invalid.
                  x-kubernetes-preserve-unknown-fields: true
                waiting:
                  type: object
                  description: Present while the operator waits for something, or retries it.
                  properties:
                    since:
                      type: string
                      description: Start time.
                      maxLength: 32
                    reportedAt:
                      type: string
                      description: Time of the last Event about it.
                      maxLength: 32
                    digest:
                      type: string
                      description: Fingerprint of the last Waiting Event.
                      maxLength: 32
                  required:
                    - since
                plannedStop:
                  type: object
                  description: Present while the quorum is away for a planned restart.
                  properties:
                    since:
                      type: string
                      description: Start time.
                      maxLength: 32
                  required:
                    - since
                leader:
                  type: string
                  description: Name of the leader.
                  maxLength: 253
                leadership:
                  type: object
                  description: State of spec.leadership.
                  properties:
                    message:
                      type: string
                      description: Why the leader is not in the first of the preferred zones.
                      maxLength: 253
                    successor:
                      type: string
                      description: Name of the member in a better zone that leadership will move to.
                      maxLength: 253
                    since:
                      type: string
                      description: Time since which it has been healthy under the current leader.
                      maxLength: 32
                    recentMoves:
                      type: integer
                      description: Number of recent transfers. Each doubles the wait before the next.
                    lastMove:
                      type: string
                      description: Time of the last transfer.
                      maxLength: 32
                version:
                  type: string
                  description: Lowest running version.
                  maxLength: 64
                operatorVersion:
                  type: string
                  description: Version of etcd-ts that manages the cluster.
                  maxLength: 64
                targetVersion:
                  type: string
                  description: Version being rolled out.
                  maxLength: 64
                endpoints:
                  type: array
                  description: Client URLs, one for each voter.
                  items:
                    type: string
                    description: A URL.
                    maxLength: 512
                  maxItems: 32
                  x-kubernetes-list-type: atomic
                members:
                  type: array
                  description: All members.
                  items:
                    type: object
                    description: One member.
                    properties:
                      name:
                        type: string
                        description: Name of its EtcdMember and its Pod.
                        maxLength: 253
                      id:
                        type: string
                        description: Member ID, hexadecimal.
                        maxLength: 253
                      role:
                        type: string
                        description: Role in the member list.
                        enum:
                          - Leader
                          - Voter
                          - Learner
                          - None
                      phase:
                        type: string
                        description: Phase of its EtcdMember.
                        enum:
                          - Pending
                          - Joining
                          - Syncing
                          - Voter
                          - Leaving
                          - Replacing
                          - Dormant
                      healthy:
                        type: boolean
                        description: Whether it answers, has a leader and belongs to this cluster.
                      fitness:
                        type: string
                        description: 'Problem of a serving member: slow, short (of disk space) or damaged.'
                        maxLength: 253
                      version:
                        type: string
                        description: Running version.
                        maxLength: 253
                      image:
                        type: string
                        description: Image that its Pod was created with.
                        maxLength: 1024
                      dbSizeBytes:
                        type: integer
                        description: Size of its database, updated in steps.
                        format: int64
                      raftIndexLag:
                        type: integer
                        description: Number of entries behind the leader, updated in steps.
                        format: int64
                      alarms:
                        type: array
                        description: Active alarms.
                        items:
                          type: string
                          description: NOSPACE or CORRUPT.
                          maxLength: 16
                        maxItems: 4
                        x-kubernetes-list-type: atomic
                    required:
                      - name
                      - role
                      - phase
                      - healthy
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                conditions:
                  type: array
                  description: >-
                    Ready, Available, Progressing, Applied, Degraded, Protected, Secured,
                    Authenticated, Archived, RotatingAuthorities, DisksHealthy, MemberStranded,
                    NeverCompacted.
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
                recentReplacements:
                  type: array
                  description: Times of recent replacements, for maxPerHour.
                  items:
                    type: string
                    description: A time.
                    maxLength: 32
                  maxItems: 64
                  x-kubernetes-list-type: atomic
                joinFailures:
                  type: integer
                  description: Consecutive learners that failed to become voters.
                lastJoinFailure:
                  type: string
                  description: Time of the last such failure.
                  maxLength: 32
                restoring:
                  type: object
                  description: Restore in place that is in progress.
                  properties:
                    request:
                      type: string
                      description: Value of the annotation etcd-ts.io/restore.
                      maxLength: 2048
                    phase:
                      type: string
                      description: Phase. Members serve during Fetching.
                      enum:
                        - Fetching
                        - Stopping
                        - Clearing
                        - Starting
                        - Returning
                    message:
                      type: string
                      description: What the restore is doing, or waiting for.
                      maxLength: 2048
                    backupName:
                      type: string
                      description: Name of the EtcdBackup.
                      maxLength: 253
                    source:
                      type: object
                      description: Where the data comes from.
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
                                Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (default:
                                those of the ServiceAccount or the node).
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
                              description: >-
                                Secret with ca.crt: additional CA certificates that verify the
                                server.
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
                              description: >-
                                Secret with ca.crt: additional CA certificates that verify the
                                server.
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
                        file:
                          type: string
                          description: Name of the file.
                          maxLength: 1024
                        sha256:
                          type: string
                          description: SHA-256 of the file.
                          maxLength: 64
                        toTime:
                          type: string
                          description: Moment of the archive.
                          maxLength: 32
                        serviceAccountName:
                          type: string
                          description: ServiceAccount with access to the bucket.
                          maxLength: 253
                    member:
                      type: string
                      description: Name of the first member of the restored cluster.
                      maxLength: 253
                    peerURL:
                      type: string
                      description: Its peer URL, which is part of the restored data.
                      maxLength: 512
                    volumeUID:
                      type: string
                      description: UID of its volume, once the data in it is verified.
                      maxLength: 64
                    archived:
                      type: object
                      description: What the archive had of the replaced cluster.
                      properties:
                        location:
                          type: string
                          description: Fingerprint of the endpoint, bucket and prefix.
                          maxLength: 253
                        keys:
                          type: array
                          description: Keys that these times need.
                          items:
                            type: object
                            description: One set of recipients.
                            properties:
                              recipients:
                                type: array
                                description: >-
                                  The private key of any one is enough. Empty: files without
                                  encryption.
                                items:
                                  type: string
                                  description: A public key, or the start of a long one.
                                  maxLength: 64
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                              until:
                                type: string
                                description: >-
                                  Last restorable time that needs this key. Absent while the key is
                                  in use.
                                maxLength: 32
                            required:
                              - recipients
                          maxItems: 64
                          x-kubernetes-list-type: atomic
                        restorable:
                          type: array
                          description: Time ranges, oldest first.
                          items:
                            type: object
                            description: A time range.
                            properties:
                              from:
                                type: string
                                description: First time.
                                maxLength: 32
                              until:
                                type: string
                                description: Last time.
                                maxLength: 32
                            required:
                              - from
                              - until
                          maxItems: 16
                          x-kubernetes-list-type: atomic
                      required:
                        - location
                        - restorable
                    aborted:
                      type: boolean
                      description: Whether the old members are to return.
                    previous:
                      type: object
                      description: The cluster that an abort returns to, once its members are removed.
                      properties:
                        clusterID:
                          type: string
                          description: Cluster ID, hexadecimal.
                          maxLength: 16
                        members:
                          type: array
                          description: Its voters.
                          items:
                            type: string
                            description: A name.
                            maxLength: 253
                          maxItems: 32
                          x-kubernetes-list-type: atomic
                        encrypted:
                          type: array
                          description: Its ports with TLS.
                          items:
                            type: string
                            description: A port.
                            enum:
                              - client
                              - peer
                          maxItems: 2
                          x-kubernetes-list-type: atomic
                      required:
                        - members
                restoreRequest:
                  type: object
                  description: Answer to the last request for a restore in place.
                  properties:
                    value:
                      type: string
                      description: Value of the annotation etcd-ts.io/restore.
                      maxLength: 2048
                    refusal:
                      type: string
                      description: Why it was refused; absent if it was accepted.
                      maxLength: 2048
                    pending:
                      type: boolean
                      description: Whether its annotation has yet to be removed.
                  required:
                    - value
                lastRestore:
                  type: object
                  description: Outcome of the last restore in place.
                  properties:
                    request:
                      type: string
                      description: Value of the annotation etcd-ts.io/restore.
                      maxLength: 2048
                    result:
                      type: string
                      description: Outcome.
                      enum:
                        - Restored
                        - Failed
                        - Aborted
                    message:
                      type: string
                      description: Details.
                      maxLength: 2048
                    time:
                      type: string
                      description: Time when it ended.
                      maxLength: 32
                  required:
                    - request
                    - result
                    - message
                    - time
                earlierClusters:
                  type: array
                  description: >-
                    IDs that the cluster had before restores in place, oldest first. The archive has
                    a folder for each.
                  items:
                    type: object
                    description: An earlier ID.
                    properties:
                      clusterID:
                        type: string
                        description: Cluster ID, hexadecimal.
                        maxLength: 16
                      until:
                        type: string
                        description: Time when it was replaced.
                        maxLength: 32
                      archived:
                        type: object
                        description: What the archive had of the replaced cluster.
                        properties:
                          location:
                            type: string
                            description: Fingerprint of the endpoint, bucket and prefix.
                            maxLength: 253
                          keys:
                            type: array
                            description: Keys that these times need.
                            items:
                              type: object
                              description: One set of recipients.
                              properties:
                                recipients:
                                  type: array
                                  description: >-
                                    The private key of any one is enough. Empty: files without
                                    encryption.
                                  items:
                                    type: string
                                    description: A public key, or the start of a long one.
                                    maxLength: 64
                                  maxItems: 16
                                  x-kubernetes-list-type: atomic
                                until:
                                  type: string
                                  description: >-
                                    Last restorable time that needs this key. Absent while the key
                                    is in use.
                                  maxLength: 32
                              required:
                                - recipients
                            maxItems: 64
                            x-kubernetes-list-type: atomic
                          restorable:
                            type: array
                            description: Time ranges, oldest first.
                            items:
                              type: object
                              description: A time range.
                              properties:
                                from:
                                  type: string
                                  description: First time.
                                  maxLength: 32
                                until:
                                  type: string
                                  description: Last time.
                                  maxLength: 32
                              required:
                                - from
                                - until
                            maxItems: 16
                            x-kubernetes-list-type: atomic
                        required:
                          - location
                          - restorable
                    required:
                      - clusterID
                      - until
                  maxItems: 16
                  x-kubernetes-list-type: atomic
                restoreProgress:
                  type: object
                  description: Progress of a running restore.
                  properties:
                    phase:
                      type: string
                      description: Current phase, like "fetching backup".
                      maxLength: 64
                    bytes:
                      type: integer
                      description: Bytes processed in this phase.
                      format: int64
                    totalBytes:
                      type: integer
                      description: Bytes to process in this phase; 0 if unknown.
                      format: int64
                    bytesPerSecond:
                      type: integer
                      description: Average rate of this phase.
                      format: int64
                    time:
                      type: string
                      description: Time of this report.
                      maxLength: 32
                  required:
                    - phase
                    - bytes
                    - totalBytes
                    - bytesPerSecond
                    - time
                archive:
                  type: object
                  description: What the archive of the log can restore, and its bases (snapshots).
                  properties:
                    restorable:
                      type: array
                      description: >-
                        Time ranges that can be restored, oldest first. Between two of them is a
                        gap.
                      items:
                        type: object
                        description: A time range, both ends included.
                        properties:
                          from:
                            type: string
                            description: First time.
                            maxLength: 32
                          until:
                            type: string
                            description: Last time; absent while the range grows with every write.
                            maxLength: 32
                        required:
                          - from
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                    keys:
                      type: array
                      description: Keys that the restorable times need; absent if nothing is encrypted.
                      items:
                        type: object
                        description: One set of recipients.
                        properties:
                          recipients:
                            type: array
                            description: 'The private key of any one is enough. Empty: files without encryption.'
                            items:
                              type: string
                              description: A public key, or the start of a long one.
                              maxLength: 64
                            maxItems: 16
                            x-kubernetes-list-type: atomic
                          until:
                            type: string
                            description: >-
                              Last restorable time that needs this key. Absent while the key is in
                              use.
                            maxLength: 32
                        required:
                          - recipients
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                    lastVerifiedLogTime:
                      type: string
                      description: When the newest base and the log after it were last restored as a test.
                      maxLength: 32
                    unreportedSince:
                      type: string
                      description: Since when no leader has reported on the archive.
                      maxLength: 32
                    lastBaseTime:
                      type: string
                      description: Time of the newest base.
                      maxLength: 32
                    lastVerifiedBaseTime:
                      type: string
                      description: Time of the newest base that was restored with the right HashKV.
                      maxLength: 32
                restored:
                  type: object
                  description: Backup that the cluster started from.
                  properties:
                    file:
                      type: string
                      description: Name of the file, or the moment of the archive.
                      maxLength: 1024
                    revision:
                      type: integer
                      description: Revision it started at.
                      format: int64
                    hash:
                      type: integer
                      description: HashKV of the restored data at that revision.
                      format: int64
                seedsLost:
                  type: integer
                  description: Number of first members lost before the cluster ID was known.
                recovery:
                  type: object
                  description: Last recovery from a lost quorum.
                  properties:
                    survivor:
                      type: string
                      description: Name of the member whose data was kept.
                      maxLength: 253
                    phase:
                      type: string
                      description: Phase of the recovery.
                      enum:
                        - Fencing
                        - Forcing
                        - Restarting
                        - Done
                        - Failed
                    keepsRevision:
                      type: boolean
                      description: Whether the revision is left as it is, as was requested.
                    started:
                      type: string
                      description: Start time.
                      maxLength: 32
                    phaseSince:
                      type: string
                      description: Time of the last change of phase.
                      maxLength: 32
                  required:
                    - survivor
                    - phase
                    - started
                    - phaseSince
                takeover:
                  type: object
                  description: Progress of bootstrap.takeover.
                  properties:
                    phase:
                      type: string
                      description: Phase.
                      enum:
                        - Checking
                        - Joining
                        - Joined
                        - HandingOver
                        - Done
                        - Aborting
                        - Aborted
                    next:
                      type: string
                      description: What happens next, or what you have to do.
                      maxLength: 1024
                    checked:
                      type: boolean
                      description: >-
                        In the phase Checking: whether the check is complete and has found no
                        obstacle.
                    obstacles:
                      type: array
                      description: What the check has found, or the comparison of access before the handover.
                      items:
                        type: object
                        description: An obstacle.
                        properties:
                          check:
                            type: string
                            description: What was checked, like Version or Quota.
                            maxLength: 253
                          message:
                            type: string
                            description: The problem and its remedy.
                            maxLength: 1024
                          fromPod:
                            type: boolean
                            description: Whether it was found from the position of a member.
                        required:
                          - check
                          - message
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                    source:
                      type: array
                      description: Recorded members of the source. The handover removes no others.
                      items:
                        type: object
                        description: A member.
                        properties:
                          id:
                            type: string
                            description: Member ID, hexadecimal.
                            maxLength: 16
                          name:
                            type: string
                            description: Name in the member list.
                            maxLength: 253
                          peerURL:
                            type: string
                            description: First peer URL.
                            maxLength: 512
                          state:
                            type: string
                            description: Last observed state.
                            enum:
                              - Leader
                              - Healthy
                              - Silent
                              - Removed
                          returned:
                            type: string
                            description: Time at which it added itself again during the handover.
                            maxLength: 32
                        required:
                          - id
                          - name
                          - peerURL
                          - state
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                    removedIDs:
                      type: array
                      description: IDs that members of the source had before their removal.
                      items:
                        type: string
                        description: Member ID, hexadecimal.
                        maxLength: 16
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                    replicas:
                      type: integer
                      description: Last spec.replicas above 0, which applies while hibernation waits.
                    lastEviction:
                      type: string
                      description: Time at which something else last removed a new member.
                      maxLength: 32
                    keepsTokens:
                      type: boolean
                      description: >-
                        Whether the operator logs in as root and has not added its own user, which
                        would end every client's JWT.
                    pinnedVersion:
                      type: string
                      description: Highest cluster version that the members allow, like 3.5.
                      maxLength: 16
                  required:
                    - phase
                space:
                  type: object
                  description: State of database maintenance.
                  properties:
                    fullSince:
                      type: string
                      description: Time since which a member has the alarm NOSPACE.
                      maxLength: 32
                    compacted:
                      type: string
                      description: Time of the last compaction for it.
                      maxLength: 32
                    compactedRevision:
                      type: integer
                      description: Revision of that compaction.
                      format: int64
                    defragmenting:
                      type: string
                      description: Name of the member whose defragmentation has not shown an effect yet.
                      maxLength: 253
                    defragmentingBytes:
                      type: integer
                      description: Database size of the member before its defragmentation.
                      format: int64
                    defragmentedAt:
                      type: string
                      description: Start of the last defragmentation.
                      maxLength: 32
                grown:
                  type: object
                  description: Sizes that storage.autoGrow has raised above spec.
                  properties:
                    size:
                      type: string
                      description: Size of each volume.
                      maxLength: 32
                    quotaBackendBytes:
                      type: string
                      description: Maximum size of the database.
                      maxLength: 32
                    since:
                      type: string
                      description: Time of the last growth.
                      maxLength: 32
                  required:
                    - since
                volumeSize:
                  type: string
                  description: Largest size that volumes were requested with, while one still has it.
                  maxLength: 32
                growthSize:
                  type: string
                  description: Last requested size of volumes, while one is smaller.
                  maxLength: 32
                lastGrowth:
                  type: string
                  description: Time of the last request to expand the volumes.
                  maxLength: 32
              default:
                observedGeneration: -1
          x-kubernetes-validations:
            - rule: >-
                self.metadata.name.size() <= 50 &&
                self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: >-
                the name has at most 50 characters and starts with a letter: names of Services are
                derived from it
            - rule: >-
                (has(self.spec.bootstrap) && has(self.spec.bootstrap.takeover)) ==
                (has(oldSelf.spec.bootstrap) && has(oldSelf.spec.bootstrap.takeover)) ||
                (has(self.status) && has(self.status.takeover) && self.status.takeover.phase ==
                'Done')
              message: >-
                takeover is set when the EtcdCluster is created, and stays until it is Done: to stop
                it, set its stage to Abort
            - rule: >-
                self.spec.version == oldSelf.spec.version || !has(self.status) ||
                !has(self.status.version) || (int(self.spec.version.split('.')[0]) ==
                int(self.status.version.split('.')[0]) && (int(self.spec.version.split('.')[1]) -
                int(self.status.version.split('.')[1]) in [0, 1] ||
                (int(self.spec.version.split('.')[1]) == int(self.status.version.split('.')[1]) - 1
                && int(self.status.version.split('.')[1]) >= 6)))
              message: >-
                version changes by at most one minor from the version that runs, and down only from
                3.6 on
