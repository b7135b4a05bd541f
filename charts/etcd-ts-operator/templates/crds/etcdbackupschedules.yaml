{{- /* Generated from operator/api by `npm run gen:charts`; edits are overwritten. */}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdbackupschedules.etcd-ts.io
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
spec:
  group: etcd-ts.io
  scope: Namespaced
  names:
    kind: EtcdBackupSchedule
    listKind: EtcdBackupScheduleList
    plural: etcdbackupschedules
    singular: etcdbackupschedule
    shortNames:
      - etcdbs
    categories:
      - etcd-ts
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: .spec.backup.clusterName
          description: Its EtcdCluster.
        - name: Schedule
          type: string
          jsonPath: .spec.schedule
          description: Cron expression.
        - name: Last success
          type: date
          jsonPath: .status.lastSuccessTime
          description: Last stored backup.
        - name: Next
          type: string
          jsonPath: .status.nextScheduleTime
          description: Time of the next backup.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Time since it was created.
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          type: object
          description: Creates EtcdBackups on a schedule and deletes old ones.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: etcd-ts.io/v1alpha1.
            kind:
              type: string
              description: EtcdBackupSchedule.
            metadata:
              type: object
            spec:
              type: object
              description: When to save, and what to keep.
              properties:
                schedule:
                  type: string
                  description: Cron expression with five fields, like "0 * * * *", or @daily.
                  minLength: 1
                  maxLength: 128
                timeZone:
                  type: string
                  description: Time zone, like Europe/Berlin.
                  maxLength: 64
                  default: UTC
                suspend:
                  type: boolean
                  description: Suspends the schedule.
                  default: false
                startingDeadline:
                  type: string
                  description: Time after which a missed backup is skipped.
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  maxLength: 16
                  default: 30m
                retention:
                  type: object
                  description: >-
                    Backups to keep: any that match at least one of these rules. Others are deleted,
                    with their files. Default: all.
                  properties:
                    latest:
                      type: integer
                      description: Number of latest backups.
                      minimum: 0
                      maximum: 366
                    hourly:
                      type: integer
                      description: Number of hours whose last backup is kept.
                      minimum: 0
                      maximum: 366
                    daily:
                      type: integer
                      description: Number of days whose last backup is kept.
                      minimum: 0
                      maximum: 366
                    weekly:
                      type: integer
                      description: Number of weeks whose last backup is kept.
                      minimum: 0
                      maximum: 366
                    monthly:
                      type: integer
                      description: Number of months whose last backup is kept.
                      minimum: 0
                      maximum: 366
                failedHistoryLimit:
                  type: integer
                  description: Number of failed backups to keep.
                  minimum: 0
                  maximum: 366
                  default: 3
                backup:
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
              required:
                - schedule
                - backup
            status:
              type: object
              description: Last observed state of the schedule.
              properties:
                lastScheduleTime:
                  type: string
                  description: Time of the last backup that was due and started, or skipped.
                  maxLength: 32
                lastSuccessTime:
                  type: string
                  description: Time when the last backup was stored.
                  maxLength: 32
                nextScheduleTime:
                  type: string
                  description: Time of the next backup.
                  maxLength: 32
                conditions:
                  type: array
                  description: Scheduled.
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
