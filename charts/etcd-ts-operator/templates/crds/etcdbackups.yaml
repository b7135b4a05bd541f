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
                    - rule: has(self.s3) != has(self.volume)
                      message: either s3 or volume is required
                serviceAccountName:
                  type: string
                  description: >-
                    ServiceAccount of the Pod that stores the backup, for access to S3 without a
                    Secret.
                  maxLength: 253
                  pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                attempts:
                  type: integer
                  description: Number of attempts.
                  minimum: 1
                  maximum: 10
                  default: 3
                timeout:
                  type: string
                  description: Timeout of each attempt.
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
                  description: Complete.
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
                        description: Whether it holds.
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
{{- end }}
