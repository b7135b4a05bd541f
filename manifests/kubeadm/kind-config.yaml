# A kind cluster whose own etcd is etcd-ts. Paths are relative to the checkout. See docs/kubeadm.md.
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes:
  - role: control-plane
    extraMounts:
      - hostPath: manifests/kubeadm/patches
        containerPath: /etcd-ts/patches
        readOnly: true
      - hostPath: dist/etcd-ts.tar
        containerPath: /etcd-ts/image.tar
        readOnly: true
      - hostPath: manifests/kubeadm/load-image.conf
        containerPath: /etc/systemd/system/kubelet.service.d/20-load-image.conf
        readOnly: true
    kubeadmConfigPatches:
      - |
        kind: InitConfiguration
        patches:
          directory: /etcd-ts/patches
