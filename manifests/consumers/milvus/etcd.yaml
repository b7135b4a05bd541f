# An etcd for Milvus, with TLS and a password: see docs/operator/milvus.md.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdCluster
metadata:
  name: milvus-etcd
spec:
  replicas: 3
  storage:
    size: 10Gi
  options:
    # As in Milvus' own chart.
    quotaBackendBytes: 4Gi
    autoCompactionMode: revision
    autoCompactionRetention: "1000"
  tls:
    client:
      auto: true
      # Milvus reads its certificate only at startup, so a password identifies it.
      clientCertAuth: false
      # In a CA rotation, the time for you to restart Milvus.
      reloadWithin: 24h
    peer:
      auto: true
  auth:
    enabled: true
    rootSecretRef:
      name: milvus-etcd-root
---
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdUser
metadata:
  name: milvus
spec:
  clusterName: milvus-etcd
  # Milvus has this cluster to itself.
  permissions:
    - prefix: ""
