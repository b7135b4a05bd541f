#!/bin/sh
# Downloads etcd from Debian's newest suite into the cache, where `npm run bench` finds it.
set -eu

root=$(CDPATH='' cd -- "$(dirname -- "$0")/.." && pwd -P)
export ETCD_DEBIAN_CACHE="$root/.cache/etcd-newest" ETCD_DEBIAN_SUITE=sid ETCD_DEBIAN_PACKAGES=etcd-server
exec "$root/test/compat/fetch-etcd.sh"
