#!/bin/bash
# Inside the lab: builds stand-ins for the two images that come from a registry, node:26-trixie and kind's node image.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd -P)
guard=$here/../../kubernetes/nodes/private-sysctls.sh
cd "$KIND_LAB"
version=$(kubeadm version -o short)
search_path='ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
preloaded=()

# image NAME INPUT...: runs build_NAME, unless neither this script nor its input files have changed.
image() {
  local name=$1 began=$SECONDS key stamp=/var/lib/docker/built-$1
  shift
  key=$(cat "$here/images.sh" - "$@" <<<"$version" | sha256sum)
  [[ -f $stamp && $(<"$stamp") == "$key" ]] && return
  echo "lab: building the $name image"
  "build_$name" >/dev/null
  echo "$key" >"$stamp"
  echo "lab: built the $name image in $((SECONDS - began)) s"
}

build_builder() {
  echo 'Acquire::Languages "none";' >builder/etc/apt/apt.conf.d/no-languages
  tar -c --transform 's,^nodejs,usr/local,S;s,^npm/cache,root/.npm,S;s,^debian/,,S' nodejs npm/cache debian/mirror \
    -C builder --exclude ./usr/local . |
    docker import -c "$search_path" -c 'ENV DEBIAN_MIRROR=copy:/mirror/debian' \
      -c "ENV npm_config_offline=true npm_config_audit=false npm_config_registry=$(<npm/registry)" - node:26-trixie
}

kubeadm_image() { kubeadm config images list --kubernetes-version "$version" 2>/dev/null | grep "/$1:"; }

# pod_image NAME ENTRYPOINT FILE...: a small Debian with the files in /usr/local/bin.
pod_image() {
  local name=$1 entrypoint=$2 container file
  shift 2
  container=$(docker create localhost/pod true)
  for file; do docker cp --quiet --follow-link "$file" "$container:/usr/local/bin/${file##*/}"; done
  docker commit -c "ENTRYPOINT $entrypoint" -c 'CMD []' "$container" "$name"
  docker rm "$container"
  preloaded+=("$name")
}

build_pod_images() {
  local name
  tar -C pod -c . | docker import -c "$search_path" - localhost/pod
  for name in kube-{apiserver,controller-manager,scheduler,proxy}; do
    pod_image "$(kubeadm_image "$name")" '[]' "kubernetes/$name"
  done
  pod_image "$(kubeadm_image coredns)" '["coredns.sh"]' coredns/root/bin/coredns "$here/node/coredns.sh"
  ln -sf etcd debian/files/usr/bin/etcd-3.5
  pod_image "$(kubeadm_image etcd)" '[]' debian/files/usr/bin/{etcd-3.5,etcdctl} "$here/node/etcd"
  pod_image localhost/agent:1 '["node","/usr/local/bin/agent.mjs"]' nodejs/bin/node "$here/node/agent.mjs"
  name=$(kubeadm_image pause)
  tar -C debian/files/usr/bin -c catatonit | docker import -c 'ENTRYPOINT ["/catatonit","-P"]' -c 'USER 65535:65535' - "$name"
  preloaded+=("$name")
}

fill_node_root() {
  cp -r debian/kind/images/base/files/{etc,kind,usr} node/
  cp debian/files/usr/bin/{containerd,containerd-shim-runc-v2,ctr} "$guard" "$here/node/start.sh" node/usr/local/bin/
  chmod 755 node/kind/bin/* node/usr/local/bin/*
  cp kubernetes/{kubeadm,kubelet,kubectl} node/usr/bin/
  mkdir -p node/{opt/cni/bin,kind/manifests,etc/kubernetes/manifests,etc/containerd/certs.d/_default}
  cp node/usr/lib/cni/{host-local,loopback,ptp,portmap} node/opt/cni/bin/
  cp "$here"/node/default-*.yaml node/kind/manifests/
  printf %s "$version" >node/kind/version

  # The lab may lack CAP_SYS_RESOURCE, so nothing asks for a lower OOM score or higher limits.
  sed -i -e '/restrict_oom_score_adj/s/false/true/' -e "s#\(sandbox_image = \).*#\1\"$(kubeadm_image pause)\"#" \
    node/etc/containerd/config.toml
  sed -i -E '/^(OOMScoreAdjust|Limit[A-Z]+)=/d' node/etc/systemd/system/containerd.service
  # A scenario asks for a missing image. Every registry is a closed port of the node's loopback.
  printf '\n[plugins."io.containerd.grpc.v1.cri".registry]\n  config_path = "/etc/containerd/certs.d"\n' >>node/etc/containerd/config.toml
  echo 'server = "http://127.0.0.1:5999"' >node/etc/containerd/certs.d/_default/hosts.toml

  # Units that would touch hardware or the shared kernel.
  rm -f node/lib/systemd/system/{multi-user,local-fs,basic}.target.wants/* node/etc/systemd/system/*.wants/* \
    node/lib/systemd/system/{sysinit.target.wants/systemd-tmpfiles-setup.service,sockets.target.wants/*{udev,initctl}*}
  chroot node systemctl --quiet mask systemd-binfmt systemd-pstore systemd-modules-load
  chroot node systemctl --quiet enable kubelet containerd undo-mount-hacks
  printf '[Journal]\nReadKMsg=no\n' >node/etc/systemd/journald.conf
  ln -sf /lib/systemd/systemd node/sbin/init
}

build_node() {
  local container
  build_pod_images
  fill_node_root
  tar -C node -c . | docker import -c "$search_path" -c 'ENV container=docker' - localhost/kind-base
  container=$(docker run --detach --security-opt seccomp=unconfined --network none localhost/kind-base containerd)
  docker exec "$container" timeout 60 sh -c 'until ctr version 2>&1; do sleep 0.5; done'
  docker exec "$container" sh -c "ctr oci spec | jq 'del(.process.rlimits)' >/etc/containerd/cri-base.json"
  docker save "${preloaded[@]}" | docker exec -i "$container" ctr -n k8s.io images import --no-unpack --all-platforms --digests -
  docker stop "$container"
  docker commit -c 'ENTRYPOINT ["start.sh","/sbin/init"]' -c 'CMD []' -c 'STOPSIGNAL SIGRTMIN+3' "$container" "$KIND_NODE_IMAGE"
  docker rm "$container"
}

image builder done/{builder,nodejs,npm,debian}
image node done/{node,pod,nodejs,coredns,debian} "$here"/node/* "$guard"
