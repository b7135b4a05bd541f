#!/bin/bash
# Stands in for systemctl on the machine whose root is the folder $MACHINE. It starts the program of the installed unit with
# the unit's settings, and waits as Type=notify does. The unit's user and sandbox are not applied.
set -eu
setting() { sed -n "s/^$1=//p" "$MACHINE/etc/systemd/system/etcd.service"; }
is_running() { grep -qs '^State:.[^Z]' "/proc/$(<"$MACHINE/pid")/status"; }

case $* in
  daemon-reload) ;;
  'enable --now etcd' | 'start etcd')
    set -a
    # shellcheck disable=SC1090
    . "$MACHINE$(setting EnvironmentFile)"
    : >"$MACHINE/log"
    "${PROGRAM:-$MACHINE$(setting ExecStart)}" >>"$MACHINE/log" 2>&1 </dev/null &
    echo $! >"$MACHINE/pid"
    until grep -q 'ready to serve client requests' "$MACHINE/log"; do
      is_running || { tail -n 5 "$MACHINE/log" >&2 && exit 1; }
      sleep 0.1
    done
    ;;
  'stop etcd' | 'kill etcd')
    [[ -f $MACHINE/pid ]] || exit 0
    if is_running; then kill -s "$([[ $1 == stop ]] && echo TERM || echo KILL)" "$(<"$MACHINE/pid")"; fi
    while is_running; do sleep 0.1; done
    rm "$MACHINE/pid"
    ;;
  *) echo "unexpected: systemctl $*" >&2 && exit 2 ;;
esac
