# As Cozystack's tenants have it: a certificate, and all keys. The EtcdCluster has auth.enabled.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdUser
metadata:
  name: tenant-root
spec:
  clusterName: etcd
  permissions:
    - prefix: ""
