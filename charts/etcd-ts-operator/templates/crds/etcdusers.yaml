{{- /* Generated from operator/api by `npm run gen:charts`; edits are overwritten. */}}
{{- if .Values.crds.enabled }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdusers.etcd-ts.io
  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
spec:
  group: etcd-ts.io
  scope: Namespaced
  names:
    kind: EtcdUser
    listKind: EtcdUserList
    plural: etcdusers
    singular: etcduser
    shortNames:
      - etcdu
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
        - name: User
          type: string
          jsonPath: .status.username
          description: Name of the user in etcd.
        - name: Secret
          type: string
          jsonPath: .status.secretName
          description: Secret with its credentials.
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: Reason of the condition Ready.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Time since it was created.
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          type: object
          description: A user of an EtcdCluster, with its permissions and a Secret for its programs.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: etcd-ts.io/v1alpha1.
            kind:
              type: string
              description: EtcdUser.
            metadata:
              type: object
            spec:
              type: object
              description: Cluster and permissions of the user.
              properties:
                clusterName:
                  type: string
                  description: Name of the EtcdCluster, in the same namespace.
                  maxLength: 253
                  pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                username:
                  type: string
                  description: 'Name of the user in etcd, and of its role (default: that of the EtcdUser).'
                  pattern: ^[-A-Za-z0-9_.:@]+$
                  minLength: 1
                  maxLength: 64
                permissions:
                  type: array
                  description: Permissions of the user.
                  items:
                    type: object
                    description: 'Keys and the access granted to them: one of prefix and key.'
                    properties:
                      prefix:
                        type: string
                        description: All keys that begin with this; an empty one is all keys.
                        maxLength: 1024
                      key:
                        type: string
                        description: One key, or the first of a range.
                        maxLength: 1024
                        minLength: 1
                      rangeEnd:
                        type: string
                        description: First key after the range that begins with key.
                        maxLength: 1024
                        minLength: 1
                      access:
                        type: string
                        description: Access to grant.
                        enum:
                          - read
                          - write
                          - readwrite
                        default: readwrite
                    x-kubernetes-validations:
                      - rule: has(self.prefix) != has(self.key)
                        message: a permission has either prefix or key
                      - rule: '!has(self.rangeEnd) || has(self.key)'
                        message: rangeEnd needs key
                  maxItems: 64
                  x-kubernetes-list-type: atomic
                limits:
                  type: object
                  description: Limits on the load of the user. Members must run etcd-ts.
                  properties:
                    requestsPerSecond:
                      type: integer
                      description: Requests a second on each member.
                      format: int64
                      minimum: 1
                      maximum: 9007199254740991
                    bytesPerSecond:
                      type: string
                      description: Bytes of requests and responses a second on each member, like 10Mi.
                      pattern: ^[0-9]+(\.[0-9]+)?(k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                      maxLength: 32
                    watchers:
                      type: integer
                      description: Watchers on each member.
                      format: int64
                      minimum: 1
                      maximum: 9007199254740991
                    leases:
                      type: integer
                      description: Leases in the cluster.
                      format: int64
                      minimum: 1
                      maximum: 9007199254740991
                quotas:
                  type: array
                  description: >-
                    Quotas of prefixes that the user may write. If several EtcdUsers name one
                    prefix, the lowest values apply.
                  items:
                    type: object
                    description: What may be stored under a prefix.
                    properties:
                      prefix:
                        type: string
                        description: Prefix of the keys.
                        minLength: 1
                        maxLength: 256
                      maxBytes:
                        type: string
                        description: Bytes of keys and their current values, like 1Gi.
                        pattern: ^[0-9]+(\.[0-9]+)?(k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                        maxLength: 32
                      maxKeys:
                        type: integer
                        description: Number of keys.
                        format: int64
                        minimum: 1
                        maximum: 9007199254740991
                    required:
                      - prefix
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - prefix
                secretName:
                  type: string
                  description: >-
                    Secret that the operator creates for the programs of the user (default: the name
                    of the EtcdUser and "-etcd").
                  maxLength: 253
                  pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                secretTemplate:
                  type: object
                  description: Labels and annotations for that Secret.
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
                passwordSecret:
                  type: object
                  description: >-
                    Your own Secret in the same namespace, with the password under the key password
                    (default: a generated one). A new password takes effect within a minute.
                  properties:
                    name:
                      type: string
                      description: Name.
                      maxLength: 253
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                  required:
                    - name
                certificate:
                  type: object
                  description: The certificate in the Secret, if the client port has TLS.
                  properties:
                    duration:
                      type: string
                      description: 'Its lifetime (default: 2160h). It is renewed after two thirds of that.'
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1h') && duration(self) <= duration('87600h')
                          message: must be between 1h and 87600h
                    omitCommonName:
                      type: boolean
                      description: >-
                        The certificate names no user, and programs log in with the password.
                        Clients of the JSON gateway, such as Patroni, need this: etcd refuses their
                        certificates otherwise.
                secretKeys:
                  type: array
                  description: >-
                    Further keys of the Secret, for programs that expect other names. They follow
                    each renewal.
                  items:
                    type: object
                    description: A further key of the Secret, with the value of another.
                    properties:
                      name:
                        type: string
                        description: Name of the key.
                        maxLength: 253
                        pattern: ^\.?[-_A-Za-z0-9][-._A-Za-z0-9]*$
                      from:
                        type: string
                        description: Key whose value it has.
                        enum:
                          - endpoints
                          - host
                          - port
                          - username
                          - password
                          - ca.crt
                          - tls.crt
                          - tls.key
                    required:
                      - name
                      - from
                    x-kubernetes-validations:
                      - rule: >-
                          !(self.name in
                          ["endpoints","host","port","username","password","ca.crt","tls.crt","tls.key","former.crt"])
                        message: the operator writes a key of this name itself
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                whenDeleted:
                  type: string
                  description: >-
                    Keys of a deleted EtcdUser. Delete removes those that it may write and no other
                    EtcdUser may see.
                  enum:
                    - Retain
                    - Delete
                  default: Retain
              required:
                - clusterName
              x-kubernetes-validations:
                - rule: >-
                    has(self.clusterName) == has(oldSelf.clusterName) && (!has(self.clusterName) ||
                    self.clusterName == oldSelf.clusterName)
                  message: 'clusterName cannot be changed: create another EtcdUser'
                - rule: >-
                    has(self.username) == has(oldSelf.username) && (!has(self.username) ||
                    self.username == oldSelf.username)
                  message: 'username cannot be changed: create another EtcdUser'
                - rule: >-
                    has(self.secretName) == has(oldSelf.secretName) && (!has(self.secretName) ||
                    self.secretName == oldSelf.secretName)
                  message: 'secretName cannot be changed: create another EtcdUser'
            status:
              type: object
              description: Last observed state of the user.
              properties:
                observedGeneration:
                  type: integer
                  description: Generation of spec that was observed.
                  format: int64
                username:
                  type: string
                  description: >-
                    Name of the user in etcd. It has a suffix such as ~2 if a deleted EtcdUser had a
                    certificate for its name.
                  maxLength: 253
                secretName:
                  type: string
                  description: Secret with its credentials.
                  maxLength: 253
                expires:
                  type: string
                  description: Time until which its certificate is valid.
                  maxLength: 32
                usage:
                  type: object
                  description: Usage on the members that answered.
                  properties:
                    requests:
                      type: integer
                      description: Requests since each member started.
                      format: int64
                    refused:
                      type: integer
                      description: Those refused by a limit or a quota.
                      format: int64
                    watchers:
                      type: integer
                      description: Open watchers.
                      format: int64
                    leases:
                      type: integer
                      description: Leases.
                      format: int64
                    denied:
                      type: string
                      description: The last keys that the user was denied, while it lacks the permission.
                      maxLength: 4096
                quotas:
                  type: array
                  description: Prefixes whose quotas this EtcdUser manages.
                  items:
                    type: object
                    description: What is stored under a prefix.
                    properties:
                      prefix:
                        type: string
                        description: Prefix of the keys.
                        minLength: 1
                        maxLength: 256
                      usedBytes:
                        type: integer
                        description: Bytes of keys and their current values.
                        format: int64
                      usedKeys:
                        type: integer
                        description: Number of keys.
                        format: int64
                    required:
                      - prefix
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - prefix
                conditions:
                  type: array
                  description: Ready.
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
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
              default:
                observedGeneration: -1
{{- end }}
