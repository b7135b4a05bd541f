# An etcd for Kamaji's tenants, and its DataStore: see docs/operator/kamaji.md.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdCluster
metadata:
  name: kamaji-etcd
  namespace: kamaji-system
spec:
  replicas: 3
  storage:
    size: 16Gi
  options:
    quotaBackendBytes: 8Gi
    # Kamaji's API servers never compact.
    autoCompactionMode: periodic
    autoCompactionRetention: 5m
  tls:
    client:
      auto: true
      # In a CA rotation, the time for Kamaji to roll the API servers of all tenants.
      reloadWithin: 1h
    peer:
      auto: true
  auth:
    enabled: true
---
apiVersion: kamaji.clastix.io/v1alpha1
kind: DataStore
metadata:
  name: etcd-ts
spec:
  driver: etcd
  endpoints:
    - kamaji-etcd-client.kamaji-system.svc:2379
  tlsConfig:
    certificateAuthority:
      # Not tls.crt: during a rotation, ca.crt has the new CA and then the old one.
      certificate:
        secretReference: { namespace: kamaji-system, name: kamaji-etcd-client-ca, keyPath: ca.crt }
      privateKey:
        secretReference: { namespace: kamaji-system, name: kamaji-etcd-client-ca, keyPath: tls.key }
    clientCertificate:
      certificate:
        secretReference: { namespace: kamaji-system, name: kamaji-etcd-client-tls, keyPath: tls.crt }
      privateKey:
        secretReference: { namespace: kamaji-system, name: kamaji-etcd-client-tls, keyPath: tls.key }
