# Three members: survives the loss of one. Clients need a certificate and a user; see docs/operator/connect.md.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdCluster
metadata:
  name: main
spec:
  replicas: 3
  resources:
    requests: { cpu: 100m, memory: 256Mi }
