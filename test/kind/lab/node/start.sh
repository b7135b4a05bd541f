#!/bin/sh
# A node is privileged: protect the machine's kernel settings before kind's entry point starts systemd and the kubelet.
set -eu
private-sysctls.sh /run/sysctls
# Node ports need forwarding, which the CNI plugin turns on only where a Pod starts. This setting is the node's own.
echo 1 >/proc/sys/net/ipv4/ip_forward
exec /usr/local/bin/entrypoint "$@"
