# The default of a new cluster, written out: both ports are encrypted and require certificates, which the operator creates
# and renews. Applied to a running cluster in plain text, this closes it. See docs/operator/tls.md.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdCluster
metadata:
  name: main
spec:
  replicas: 3
  tls:
    client:
      auto: true
    peer:
      auto: true
