# Values for Milvus' chart: see docs/operator/milvus.md.
etcd:
  enabled: false
externalEtcd:
  enabled: true
  endpoints:
    - milvus-etcd-client:2379

extraConfigFiles:
  user.yaml: |
    etcd:
      ssl:
        enabled: true
        tlsCACert: /etcd-tls/ca.crt
        tlsCert: /etcd-tls/tls.crt
        tlsKey: /etcd-tls/tls.key
      auth:
        enabled: true
volumes:
  - name: etcd-tls
    secret:
      secretName: milvus-etcd
volumeMounts:
  - name: etcd-tls
    mountPath: /etcd-tls
    readOnly: true

# The chart takes variables only for each component.
standalone: &login
  extraEnv:
    - name: ETCD_AUTH_USERNAME
      valueFrom:
        secretKeyRef: { name: milvus-etcd, key: username }
    - name: ETCD_AUTH_PASSWORD
      valueFrom:
        secretKeyRef: { name: milvus-etcd, key: password }
proxy: *login
mixCoordinator: *login
queryNode: *login
dataNode: *login
streamingNode: *login
