#!/bin/bash
# Turns new network and mount namespaces into machine $2 of the site in folder $1, and keeps them alive.
set -euo pipefail
site=$1 number=$2 own=$1/machine$2
mkdir -p "$own/layer"
mount -t tmpfs none "$own/layer"
mkdir "$own/layer/upper" "$own/layer/work"
mount -t overlay none -o "lowerdir=/etc,upperdir=$own/layer/upper,workdir=$own/layer/work" /etc
for folder in /opt /usr/local/bin /var /run; do
  mkdir -p "$own$folder"
  mount --no-mtab --bind "$own$folder" "$folder"
done
mount --bind "$site/mnt" /mnt
mkdir -p /var/{lib,log,backups} /etc/{etcd,default,systemd/system}
sed -i '/^etcd:/d' /etc/{passwd,group,shadow,gshadow}
rm -f /etc/hosts /etc/resolv.conf
echo 'nameserver 10.0.0.254' >/etc/resolv.conf
printf '%s\n' '127.0.0.1 localhost' '10.0.0.254 minio' '10.0.0.3 infra0' >/etc/hosts
for n in 1 2 3; do echo "10.0.0.$n infra$n infra$n.example.com" >>/etc/hosts; done
cp "$site/checkout/test/docs/systemctl.sh" /usr/local/bin/systemctl

ip link add eth0 type veth peer name "port$number" netns "$PPID"
nsenter --target "$PPID" --net ip link set "port$number" master switch up
ip address add "10.0.0.$number/24" dev eth0
ip link set eth0 up
ip link set lo up
echo ready
exec sleep infinity
