# An etcd for the HostedCluster "example", and its client Secret: see docs/operator/hypershift.md.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdCluster
metadata:
  name: example-etcd
spec:
  replicas: 3
  storage:
    size: 16Gi
  options:
    quotaBackendBytes: 8Gi
    # Only root may compact, so the API servers cannot.
    autoCompactionMode: periodic
    autoCompactionRetention: 5m
  tls:
    client:
      auto: true
      # In a CA rotation, the time for you to update the ConfigMap etcd-ca.
      reloadWithin: 24h
    peer:
      auto: true
  auth:
    enabled: true
---
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdUser
metadata:
  name: example
spec:
  clusterName: example-etcd
  permissions:
    - prefix: ""
  secretKeys:
    - { name: etcd-client.crt, from: tls.crt }
    - { name: etcd-client.key, from: tls.key }
    - { name: etcd-client-ca.crt, from: ca.crt }
