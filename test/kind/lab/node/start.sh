#!/bin/sh
# A node is privileged: protect the machine's kernel settings before kind's entry point starts systemd and the kubelet.
set -eu
private-sysctls.sh /run/sysctls
exec /usr/local/bin/entrypoint "$@"
