{{- /* Generated from operator/api by `npm run gen:charts`; edits are overwritten. */}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdmembers.etcd-ts.io
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
spec:
  group: etcd-ts.io
  scope: Namespaced
  names:
    kind: EtcdMember
    listKind: EtcdMemberList
    plural: etcdmembers
    singular: etcdmember
    shortNames:
      - etcdm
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
          description: Phase of its life cycle.
        - name: ID
          type: string
          jsonPath: .status.memberID
          description: Member ID.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Time since it was created.
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          type: object
          description: A member of an EtcdCluster. Created by the operator; do not edit.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: etcd-ts.io/v1alpha1.
            kind:
              type: string
              description: EtcdMember.
            metadata:
              type: object
            spec:
              type: object
              description: Identity of the member.
              properties:
                clusterName:
                  type: string
                  description: Name of its EtcdCluster.
                  maxLength: 253
                seed:
                  type: boolean
                  description: First member of a new cluster.
                  default: false
                adopted:
                  type: boolean
                  description: Recreated for an existing volume.
              required:
                - clusterName
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: spec is immutable
            status:
              type: object
              description: Last observed state of the member.
              properties:
                observedGeneration:
                  type: integer
                  description: -1 until the operator has seen the object.
                  format: int64
                phase:
                  type: string
                  description: Phase of its life cycle.
                  enum:
                    - Pending
                    - Joining
                    - Syncing
                    - Voter
                    - Leaving
                    - Replacing
                    - Dormant
                memberID:
                  type: string
                  description: Member ID, hexadecimal.
                  maxLength: 16
                volumeUID:
                  type: string
                  description: UID of the volume with its data.
                  maxLength: 64
                image:
                  type: string
                  description: Image that it restarts with while an upgrade waits for its backup.
                  maxLength: 1024
                booted:
                  type: boolean
                  description: Whether it has ever answered, so that its volume has data.
                verified:
                  type: boolean
                  description: Whether it has passed the checks of a takeover, and waits as a learner.
                answeredContainer:
                  type: string
                  description: >-
                    Pod UID and restart count of the last container that answered before it passed
                    its startup probe.
                  maxLength: 80
                phaseSince:
                  type: string
                  description: Time of the last change of phase.
                  maxLength: 32
                unhealthySince:
                  type: string
                  description: >-
                    Time since which it has been unhealthy, moved forward by each pause of the
                    timer.
                  maxLength: 32
                timerPausedAt:
                  type: string
                  description: Time since which its downtime does not count towards a replacement.
                  maxLength: 32
                nodeName:
                  type: string
                  description: Node on which it last answered.
                  maxLength: 253
                failingWith:
                  type: string
                  description: Configuration hash and image of the Pod with which it became unhealthy.
                  maxLength: 1100
                appliedIndex:
                  type: integer
                  description: Last entry it had applied at that time.
                  format: int64
                leaveReason:
                  type: string
                  description: Reason for its removal.
                  enum:
                    - ScaleIn
                    - Unhealthy
                    - Corrupt
                    - JoinFailed
                    - Removed
                removed:
                  type: boolean
                  description: Whether it was removed from the member list.
                forcedFor:
                  type: string
                  description: Time of the recovery in which it was started with --force-new-cluster.
                  maxLength: 32
              default:
                observedGeneration: -1
{{- end }}
