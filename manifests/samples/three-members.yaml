# Three members: survives the loss of one. Both ports require certificates; see docs/operator/connect.md.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdCluster
metadata:
  name: main
spec:
  replicas: 3
