#!/bin/bash
# Stands in for systemctl on a test machine. It runs the installed unit with its environment file, user, directories and
# read-only file system, and waits as Type=notify does. It restarts nothing, and only verifies timers.
set -eu
name=${*: -1}
unit=/etc/systemd/system/$name.service
setting() { grep -hs "^$1=" "$unit" "$unit.d"/*.conf | cut -d= -f2- | sed 's/%%/%/g'; }
is_running() { [[ -f /run/etcd.pid ]] && grep -qs '^State:.[^Z]' "/proc/$(</run/etcd.pid)/status"; }
load_environment() {
  unset "${!ETCD@}"
  set -a
  # shellcheck disable=SC1090
  . "$(setting EnvironmentFile)"
}
# systemd changes the owner of the content only if that of the directory is wrong.
provide() {
  mkdir -p "$1"
  [[ $(stat -c %U "$1") == "$user" ]] || chown -R "$user:" "$1"
  mount --bind "$1" "$1"
}

case $* in
  daemon-reload) ;;
  'enable --now etcd' | 'start etcd')
    is_running && exit
    : >/run/etcd.log
    unshare --mount "$0" execute etcd >>/run/etcd.log 2>&1 </dev/null &
    echo $! >/run/etcd.pid
    until grep -q 'ready to serve client requests' /run/etcd.log; do
      is_running || { tail -n 5 /run/etcd.log >&2 && exit 1; }
      sleep 0.1
    done
    ;;
  'execute etcd')
    user=$(setting User)
    for folder in $(setting StateDirectory); do provide "/var/lib/$folder"; done
    for folder in $(setting LogsDirectory); do provide "/var/log/$folder"; done
    for folder in $(setting ReadWritePaths); do mount --bind "$folder" "$folder"; done
    if [[ $(setting ProtectSystem) == strict ]]; then
      for folder in /etc /opt /var /mnt; do mount -o remount,bind,ro "$folder"; done
    fi
    load_environment
    cd /
    exec setpriv --reuid "$user" --regid "$(setting Group)" --clear-groups "$(setting ExecStart)"
    ;;
  'stop etcd' | 'kill etcd')
    if is_running; then kill -s "$([[ $1 == stop ]] && echo TERM || echo KILL)" "$(</run/etcd.pid)"; fi
    while is_running; do sleep 0.1; done
    ;;
  'restart etcd') "$0" stop etcd && "$0" start etcd ;;
  'is-active etcd') is_running ;;
  'start etcd-backup')
    load_environment
    eval "$(setting ExecStartPre)"
    eval "$(setting ExecStart)"
    eval "$(setting ExecStartPost)"
    ;;
  'enable --now '*.timer) systemd-analyze verify --recursive-errors=no "/etc/systemd/system/$name" "/etc/systemd/system/${name%.timer}.service" ;;
  *) echo "unexpected: systemctl $*" >&2 && exit 2 ;;
esac
