#!/bin/bash
# Runs a command on a Debian machine with Docker and kind that is made of namespaces. It has no route out, and ends
# with the command or with this script. While it runs, further calls join it. Needs root. Usage: lab.sh COMMAND...
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd -P)
checkout=${here%/test/kind/lab}
[[ $EUID == 0 && $(uname -sm) == 'Linux x86_64' && -d /sys/fs/cgroup/memory ]] || {
  echo "error: start Docker; without it, the lab needs root on Linux x64 with cgroup v1" >&2
  exit 1
}
mkdir -p "$checkout/.cache/kind"
cache=$(cd "$checkout/.cache/kind" && pwd -P)
environment=(env -i HOME=/root LANG=C.UTF-8 "PATH=$cache/kubernetes:/usr/local/bin:/usr/sbin:/usr/bin" "KEEP=${KEEP:-}"
  KIND_NODE_IMAGE=localhost/kind-node "KIND_LAB=$cache" npm_config_update_notifier=false)

# Below the caller's, so that its limits hold.
create_cgroups() {
  local controller path group name
  while IFS=: read -r _ controller path; do
    controller=${controller#name=}
    group=/sys/fs/cgroup/${controller:-unified}${path%/}/etcd-ts-kind-$$
    [[ -d ${group%/*} ]] || continue
    echo "$group" >>"$cache/cgroups"
    mkdir "$group"
    [[ $controller != cpuset ]] || for name in cpus mems; do cat "$group/../cpuset.$name" >"$group/cpuset.$name"; done
  done </proc/self/cgroup
}

join_cgroups() {
  local group
  while read -r group; do echo "$BASHPID" >"$group/cgroup.procs"; done <"$cache/cgroups"
}

# A cgroup is busy until its last process has gone.
remove_cgroups() {
  local group deadline=$((SECONDS + 60))
  [[ -f $cache/cgroups ]] || return 0
  while read -r group; do
    while [[ -d $group ]] && ! find "$group" -depth -type d -exec rmdir {} + 2>/dev/null; do
      ((SECONDS < deadline)) || { echo "error: $group still has processes" >&2; return 1; }
      sleep 0.2
    done
  done <"$cache/cgroups"
  rm "$cache/cgroups"
}

exec 9>"$cache/lock"
if ! flock --nonblock 9; then
  [[ -f $cache/pid ]] || { echo "error: another lab is still starting" >&2; exit 1; }
  first=$(pgrep --parent "$(<"$cache/pid")")
  join_cgroups
  exec nsenter --target "$first" --net --mount --pid --uts --ipc --cgroup --wdns="$checkout" "${environment[@]}" "$@"
fi

rm -f "$cache/pid"
remove_cgroups
"$here/fetch.sh" "$cache"
create_cgroups
(
  join_cgroups
  exec setpriv --pdeathsig KILL unshare --net --mount --pid --uts --ipc --cgroup --kill-child \
    "${environment[@]}" "$here/boot.sh" "$checkout" "$@"
) &
echo $! >"$cache/pid"
trap 'jobs -pr | xargs -r kill -KILL; rm "$cache/pid"; remove_cgroups' EXIT
wait $!
