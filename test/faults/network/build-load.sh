#!/bin/sh
# Builds load.go, or the named file of this folder, with Debian's Go and its clientv3, and prints the program's path.
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
cache=$("$here/../../compat/fetch-etcd.sh")
source=$here/${1:-load.go}
work=$cache/load-$(cksum <"$source" | cut -d' ' -f1)
# One run builds, others wait until it is done.
exec 9>"$cache/load.lock"
flock 9
if [ ! -f "$work/load" ]; then
  rm -rf "$work"
  etcd=$work/src/go.etcd.io/etcd
  mkdir -p "$etcd"
  for module in api client; do
    cp -R "$cache/root/usr/share/gocode/src/go.etcd.io/etcd/$module" "$etcd/$module"
  done
  # Examples are links into the tests, which are not copied.
  find "$etcd" -name '*_test.go' -delete
  # Without modules, the major version in an import path has to be a folder.
  for module in api client/pkg; do ln -s . "$etcd/$module/v3"; done
  export GOROOT="$cache/root/usr/lib/go-1.24" GO111MODULE=off GOFLAGS=-buildvcs=false CGO_ENABLED=0
  export GOPATH="$work:$cache/root/usr/share/gocode" GOCACHE="$cache/gocache"
  cd "$work"
  "$GOROOT/bin/go" build -trimpath -o load "$source" >&2
fi
echo "$work/load"
