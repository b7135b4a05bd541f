# An etcd for APISIX, with a password: see docs/operator/apisix.md.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdCluster
metadata:
  name: apisix-etcd
spec:
  replicas: 3
  options:
    # As in APISIX's own chart.
    autoCompactionMode: periodic
    autoCompactionRetention: 1h
  tls:
    client:
      # APISIX's chart cannot add a CA to those of the system.
      enabled: false
    peer:
      auto: true
  auth:
    enabled: true
    rootSecretRef:
      name: apisix-etcd-root
---
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdUser
metadata:
  name: apisix
spec:
  clusterName: apisix-etcd
  permissions:
    - prefix: /apisix
