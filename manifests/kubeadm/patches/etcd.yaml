# A kubeadm patch that runs etcd-ts in the static Pod of etcd. See docs/kubeadm.md.
spec:
  # kubeadm's keys and data directory are readable by root only.
  securityContext:
    runAsUser: 0
    runAsGroup: 0
  containers:
    - name: etcd
      # kubeadm reads the tag as the version of etcd.
      image: ghcr.io/etcd-ts/etcd-ts:v3.7.1
