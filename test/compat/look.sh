#!/bin/sh
# A look into a data directory: starts the server on it, with the flags that follow, prints its members, its keys and
# the hash of its history, and ends it.
set -eu

directory=$1
shift
etcd --data-dir "$directory" --listen-client-urls "$SPARE_URL" --advertise-client-urls "$SPARE_URL" \
  --listen-peer-urls "$SPARE_PEER_URL" "$@" >server.log 2>&1 &
server=$!
trap 'kill $server; wait $server 2>/dev/null || true' EXIT
export ETCDCTL_ENDPOINTS="$SPARE_URL"
until etcdctl endpoint health --command-timeout=2s >/dev/null 2>&1; do
  kill -0 $server 2>/dev/null || { tail -n 3 server.log; exit 1; }
done
etcdctl member list
etcdctl get '' --prefix -w json
etcdctl endpoint hashkv | cut -d, -f2
