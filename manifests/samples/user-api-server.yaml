# A Kubernetes API server with a prefix of its own, on a cluster with TLS: the Secret
# team-a-etcd has ca.crt, tls.crt and tls.key for --etcd-cafile, --etcd-certfile and --etcd-keyfile, beside
# --etcd-prefix=/team-a. Its keys go with the tenant. Only root may compact, so the cluster needs auto-compaction, as a new one has.
# Kamaji creates its users itself: see docs/operator/kamaji.md.
apiVersion: etcd-ts.io/v1alpha1
kind: EtcdUser
metadata:
  name: team-a
spec:
  clusterName: main
  permissions:
    - prefix: /team-a/
    # Since Kubernetes 1.34, the API server watches this key, which is outside its prefix.
    - key: compact_rev_key
      access: read
  whenDeleted: Delete
