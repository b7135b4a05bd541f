#!/bin/sh
# Starting our etcd as the end-to-end tests of etcd 3.5 expect it: with the errors of that release.
# ETCD_TS_BIN names the launcher.
set -eu

launcher=$ETCD_TS_BIN
unset ETCD_TS_BIN

# The flags of the proxies are still spelled as they were.
case ${1:-} in gateway | grpc-proxy) exec "$launcher" "$@" ;; esac

# The tests know the errors of that release.
set -- "$@" --grpc-gateway-old-errors

exec "$launcher" "$@"
