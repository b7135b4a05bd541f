#!/bin/sh
# Building etcd's own end-to-end tests from Debian's source tree: a GOPATH with the modules linked as .../v3 and a
# copy of tests/ without the lines by which Debian switched some off. Prints the folder that holds the programs, which are to
# be run from its tests/e2e: e2e.test as it is, e2e-ours.test, which believes to test a server of our version, and
# e2e-proxy.test, whose clients reach each member through a proxy.
# Repeated calls are free.
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
cache=$("$here/fetch-etcd.sh")
# One run builds, others wait until it is done.
exec 9>"$cache/e2e.lock"
flock 9
version=$(sed -n "s/^export const SERVER_VERSION = '\(.*\)';$/\1/p" "$here/../../lib/base/version.ts")
# What is built otherwise is another folder.
work=$cache/e2e-$(cat "$here/build-e2e.sh" "$here/go-tree.sh" "$here/damage/our_store.go" | cksum | cut -d' ' -f1)-$version
# shellcheck source=go-tree.sh
. "$here/go-tree.sh"

build() { # name, flags
  program=$1
  shift
  (cd "$tests/v3/e2e" && "$GOROOT/bin/go" test -c "$@" -o "$work/$program.test" . >&2)
}

if [ ! -f "$work/complete" ]; then
  copy_etcd_source
  # Tests that damage the database of a member find one with ours, too.
  cp "$here/damage/our_store.go" "$etcd/server/storage/mvcc/testutil/"
  sed -i '/^func CorruptBBolt/a if err := asBBolt(fpath); err != nil {\nreturn err\n}' \
    "$etcd/server/storage/mvcc/testutil/hash.go"

  build e2e
  build e2e-proxy -tags cluster_proxy
  # From 3.6 on an alarm names the member whose data differs, and so do the tests of that release.
  sed -i -e 's/_, found, err := getMemberIdByName/memberID, found, err := getMemberIdByName/' \
    -e 's/_, err = cc.MemberList()/memberID, _, err := getMemberIdByName(context.Background(), cc, epc.Procs[0].Config().Name)/' \
    -e 's/MemberID: 0}/MemberID: memberID}/' "$tests/e2e/corrupt_test.go"
  build e2e-ours -ldflags "-X go.etcd.io/etcd/api/v3/version.Version=$version"
  touch "$work/complete"
fi
echo "$work"
