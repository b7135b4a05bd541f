#!/bin/sh
# Keeps the programs of a node from changing the kernel of the whole machine. Run it in the node's mount namespace.
# Usage: private-sysctls.sh FOLDER_FOR_THE_COPIES
set -eu

# The settings under net/ belong to the node's network namespace.
for group in /proc/sys/*; do
  [ "$group" = /proc/sys/net ] || mount -o bind,ro "$group" "$group"
done

# A kubelet does not start unless it can set these (setupKernelTunables), so it gets ordinary files.
for name in vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops \
  kernel/keys/root_maxkeys kernel/keys/root_maxbytes; do
  [ -f "/proc/sys/$name" ] || continue
  mkdir -p "$1/${name%/*}"
  cat "/proc/sys/$name" >"$1/$name"
  mount --bind "$1/$name" "/proc/sys/$name"
done
