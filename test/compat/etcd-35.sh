#!/bin/sh
# Starting our etcd as the end-to-end tests of etcd 3.5 expect it: with the errors of that release, and without its
# --v2-deprecation=not-yet. ETCD_TS_BIN names the launcher.
set -eu

launcher=$ETCD_TS_BIN
unset ETCD_TS_BIN

# The flags of the proxies are still spelled as they were.
case ${1:-} in gateway | grpc-proxy) exec "$launcher" "$@" ;; esac

# The value of 3.5 that keeps the v2 API is gone: the API is a matter of --enable-v2 alone.
case " $* " in *' --v2-deprecation not-yet '*) drop_v2_stage=yes ;; *) drop_v2_stage=no ;; esac

count=$#
while [ "$count" -gt 0 ]; do
  argument=$1
  shift
  count=$((count - 1))
  case $argument in
    --v2-deprecation | not-yet) [ $drop_v2_stage = yes ] || set -- "$@" "$argument" ;;
    *) set -- "$@" "$argument" ;;
  esac
done
# The tests know the errors of that release.
set -- "$@" --grpc-gateway-old-errors

exec "$launcher" "$@"
