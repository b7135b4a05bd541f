#!/bin/bash
# The first process of the lab's namespaces: mounts its machine, starts Docker, and runs the command.
# Usage: boot.sh CHECKOUT COMMAND...
set -euo pipefail
[[ $$ == 1 ]] || { echo "error: only lab.sh starts boot.sh" >&2; exit 1; }
checkout=$1
shift
root=$KIND_LAB/machine
address=198.18.200.1

mount --make-rprivate /
mount --bind "$root" "$root"
cd "$root"
mkdir -p old usr/lib/modules etc/docker
for folder in run tmp root; do mount -t tmpfs tmpfs "$folder"; done
for folder in "$checkout" "${KIND_LAB%/*}"; do mount --mkdir --bind "$folder" ".$folder"; done
mount --bind "$KIND_LAB/nodejs" usr/local
mount -t proc proc proc
mount -t sysfs -o ro sysfs sys

# Mounted inside the cgroup namespace, they show only the lab's subtree.
mount -t tmpfs -o mode=755 tmpfs sys/fs/cgroup
while IFS=: read -r _ controller _; do
  case $controller in
    '') mount --mkdir -t cgroup2 cgroup2 sys/fs/cgroup/unified ;;
    name=*) mount --mkdir -t cgroup -o "none,$controller" cgroup "sys/fs/cgroup/${controller#name=}" ;;
    *) mount --mkdir -t cgroup -o "$controller" cgroup "sys/fs/cgroup/$controller" ;;
  esac
done <proc/self/cgroup

# Privileged containers get every device that Docker sees, so it sees no disk and no console. Kubelets read kmsg.
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{null,zero,full,random,urandom,tty,kmsg} dev/
mount --mkdir -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
mount --mkdir -t tmpfs tmpfs dev/shm
ln -s pts/ptmx /proc/self/fd dev/
ln -s fd/0 dev/stdin && ln -s fd/1 dev/stdout && ln -s fd/2 dev/stderr

pivot_root . old
cd "$checkout"
hash -r
umount --lazy /old
test/kubernetes/nodes/private-sysctls.sh /run/sysctls
test/kubernetes/nodes/shared-sysctls.sh
mount --make-rshared /

mkdir -p /root/.docker/cli-plugins
ln -s "$(find "$KIND_LAB/compose" -type f -name docker-compose -print -quit)" /root/.docker/cli-plugins/

hostname lab
ip link set lo up
ip address add "$address/32" dev lo
echo "nameserver $address" >/etc/resolv.conf
printf '127.0.0.1 localhost lab\n::1 localhost\n' >/etc/hosts
# Outside names fail at once, not after a timeout.
dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --address=/#/ --listen-address="$address" --bind-interfaces \
  --log-queries >"$KIND_LAB/logs/dns.log" 2>&1 &
dockerd --bip 198.18.201.1/24 --default-address-pool base=198.18.208.0/20,size=24 >"$KIND_LAB/logs/dockerd.log" 2>&1 &
until docker version >/dev/null 2>&1; do
  kill -0 $! || { tail "$KIND_LAB/logs/dockerd.log" >&2; exit 1; }
  sleep 0.5
done

# Docker's data stays in the cache for its images. The rest is left over from earlier runs.
{
  docker ps --all --quiet | xargs -r docker rm --force --volumes
  docker volume prune --all --force
  docker image prune --force
  docker builder prune --force --keep-storage 3GB
} >/dev/null
test/kind/lab/images.sh
# No exec: the first process has to reap orphans.
"$@"
