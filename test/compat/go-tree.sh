# shellcheck shell=sh disable=SC2154 # the caller sets cache and work
# Sourced by the scripts that build etcd's tests: sets up Debian's Go with a GOPATH in $work.

etcd=$work/gopath/src/go.etcd.io/etcd
tests=$etcd/tests
export GOROOT="$cache/root/usr/lib/go-1.24" GO111MODULE=off GOFLAGS=-buildvcs=false CGO_ENABLED=0
# Everything but go.etcd.io/etcd is taken from Debian's tree as it is, through the second entry.
export GOPATH="$work/gopath:$cache/root/usr/share/gocode" GOCACHE="$cache/gocache"

# Replaces $work by a copy of etcd's source, with the modules linked as .../v3, and without the lines by which
# Debian switched tests off.
copy_etcd_source() {
  rm -rf "$work"
  mkdir -p "$etcd"
  for module in api etcdctl etcdutl pkg raft server client tests; do
    cp -R "$cache/root/usr/share/gocode/src/go.etcd.io/etcd/$module" "$etcd/$module"
  done
  for module in api etcdctl etcdutl pkg raft server client/pkg tests; do
    ln -s . "$etcd/$module/v3"
  done
  grep -rl 'Debian-disabled' "$tests" | xargs sed -i '/Debian-disabled/d'
}
