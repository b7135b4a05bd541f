#!/bin/sh
# Builds etcd's integration tests from Debian's source tree, with the adapter in integration/. Prints the folder that
# holds the programs: one NAME.test for each package. Repeated calls are free.
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
cache=$("$here/fetch-etcd.sh")
# One run builds, others wait until it is done.
exec 9>"$cache/integration.lock"
flock 9
work=$cache/integration-$(cd "$here" && cat build-integration.sh go-tree.sh integration/*.go damage/*.go | cksum | cut -d' ' -f1)
# shellcheck source=go-tree.sh
. "$here/go-tree.sh"

# Removes the functions that the adapter replaces, and the imports that only they used.
adapt_harness() {
  cp "$here"/integration/*.go .
  sed -E -i \
    -e '/^func \(m \*member\) (Launch|Close|Pause|Resume|InjectPartition|RecoverPartition)\(/,/^}/d' \
    -e '/^func \(c \*cluster\) waitVersion\(/,/^}/d' \
    -e '/^func checkLeaderTransition\(/,/^}/d' \
    -e '/^import \(/,/^\)/{/["/](tls|log|httptest|tlsutil|etcdhttp|v2http|v3client|v3election|v3lock|v3rpc|verify|cmux)"$/d}' \
    -e '/^type member struct/a options memberConfig' \
    -e '/^\tm.Name = mcfg.name/a m.options = mcfg' cluster.go
  sed -i -e 's/\*etcdserver.EtcdServer$/*serverProcess/' -e 's/Cluster().ID()/ClusterID()/' cluster.go hashkv_test.go
  sed -i -e 's/string{m.grpcURL}/string{clientEndpoint(m.grpcURL)}/' -e 's/endpoints, m.grpcURL/endpoints, clientEndpoint(m.grpcURL)/' cluster.go
  sed -i 's/b.dialer.Dial()/b.dialWhenListening()/' bridge.go
  # All packages run in the same kind of folder.
  sed -i 's|MustAbsPath("../../|MustAbsPath("|' clientv3/connectivity/dial_test.go
  # A URL in a flag needs a numeric port, also for a Unix socket.
  sed -i 's/port = m.Name$/port = strings.TrimPrefix(m.Name, "m")/' cluster.go
  # Debian skips a test that timed out on its machines.
  sed -i '/t.Skip("Debian-local/d' clientv3/cluster_test.go
  # A second call of BeforeTest makes these tests skip themselves.
  sed -E -i '/^func test(WatchCancelRunning|MutexTryLock)\(/,/^}/{/BeforeTest/d}' \
    clientv3/watch_test.go clientv3/experimental/recipes/v3_lock_test.go
  # This test ends by counting the streams of Go's client at the member, where a proxy has opened them.
  sed -i '/^func TestWatchWithRequireLeader(/,/^}/s/^\tcnt, err :=/\tif integration.Proxy != "" { return }\n&/' clientv3/watch_test.go
  # Processes do not share their metrics, so ask the member that received the snapshot.
  sed -i 's/Members\[(lead+1)%3\]/Members[0]/' v3_watch_restore_test.go
  # Some tests stop a member to edit its bbolt file.
  sed 's/^package testutil/package integration/' "$here/damage/our_store.go" >our_store.go
  sed -z -E -i 's/Stop(\(t\)\n[^\n]*"snap", "db")/StopForEditing\1/g' v3_alarm_test.go clientv3/maintenance_test.go
  # These leases must outlast the restart of processes. A renewal, due after a third of the TTL, still meets the outage.
  sed -i '/^func TestLeaseRenewLostQuorum(/,/^}/{s/TODO(), 4)/TODO(), 15)/;s/r.TTL-2/r.TTL\/2/}' clientv3/lease/lease_test.go
  sed -i '/^func TestV3LeasePromote(/,/^}/s/TTL: 3}/TTL: 8}/' v3_lease_test.go
  # Processes on a busy machine would miss an election timeout of 100 ms. With 500 ms, the shortest TTL is still 1 s.
  sed -E -i 's/(tickDuration +:?= )10 /\150 /' cluster.go clientv3/kv_test.go clientv3/watch_test.go
}

if [ ! -f "$work/complete" ]; then
  copy_etcd_source
  cd "$tests/v3/integration"
  adapt_harness
  # integration/exceptions.txt says why the other packages are left out.
  "$GOROOT/bin/go" test -c -trimpath -vet=off -ldflags '-s -w' -o "$work/" . ./client ./clientv3 ./clientv3/concurrency \
    ./clientv3/connectivity ./clientv3/experimental/recipes ./clientv3/lease ./clientv3/naming ./proxy/grpcproxy >&2
  touch "$work/complete"
fi
echo "$work"
