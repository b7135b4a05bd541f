#!/bin/sh
# Tries the operator on the cluster of kind:up, or on that of KUBE_CONTEXT, and removes what it created.
set -eu
cd "$(dirname -- "$0")/../.."
context=${KUBE_CONTEXT:-kind-${KIND_CLUSTER:-etcd-ts}}
usage='npm run kind:test               a tour of a few minutes
npm run kind:test -- scenarios  all fault scenarios that need no access to the nodes
npm run kind:test -- S4 S6b     these scenarios'

fail() { echo "kind:test $*" >&2; exit 1; }
cluster() { kubectl --context "$context" "$@"; }
kube() { cluster -n etcd-ts-tour "$@"; }
say() { printf '\n== %s\n' "$*"; }
# Inside a member that the tour leaves alone.
ctl() { kube exec "$survivor" -c etcd -- etcdctl --endpoints=https://main-client:2379 "$@"; }

remove_namespaces() {
  for namespace in $(cluster get namespaces -o name | sed 's,.*/,,' | grep -xE "$namespaces"); do
    cluster -n "$namespace" delete etcdclusters --all --timeout=120s
    cluster delete namespace "$namespace" --timeout=120s
  done
}

clean_up() {
  # Ctrl-C arrives twice: from the terminal and from npm.
  trap '' HUP INT TERM
  rm -rf "$folder"
  say 'Cleaning up'
  wait
  remove_namespaces
}

wait_for_members() {
  # kubectl ignores a condition of an earlier generation. The operator's own write to the spec adds one.
  for state in "jsonpath={.status.readyReplicas}=$1" condition=Ready; do
    kube wait --for="$state" --timeout=300s etcdcluster/main >/dev/null || {
      kube describe etcdcluster main >&2
      fail "did not get $1 ready members"
    }
  done
  kube get etcdmembers
}

keep_writing() {
  count=0
  while [ -e "$folder/writing" ] && kill -0 $$; do
    count=$((count + 1))
    if ctl put "tour/$count" "write $count"; then echo "write $count" >>"$folder/acknowledged"; fi
    sleep 1
  done >/dev/null 2>&1
}

tour() {
  say '1/4 Creating a cluster of three members'
  remove_namespaces
  cluster create namespace etcd-ts-tour
  kube apply -f manifests/samples/three-members.yaml
  wait_for_members 3
  members=$(kube get etcdmembers -o 'jsonpath={.items[*].metadata.name}')
  victim=${members%% *} survivor=${members##* }

  say '2/4 Scaling to five members while a client writes'
  : >"$folder/writing"
  keep_writing &
  kube scale etcdcluster/main --replicas=5
  wait_for_members 5

  say "3/4 Killing $victim and deleting its volume; the operator replaces it after a minute (default: five)"
  kube patch etcdcluster main --type=merge -p '{"spec":{"replacement":{"unhealthyAfter":"1m"}}}'
  claim=$(kube get pod "$victim" -o 'jsonpath={.spec.volumes[*].persistentVolumeClaim.claimName}')
  kube delete --wait=false --now "pvc/$claim" "pod/$victim"
  kube wait --for=delete --timeout=300s "etcdmember/$victim" >/dev/null
  wait_for_members 5

  say '4/4 Reading back every acknowledged write'
  rm "$folder/writing"
  wait
  [ -s "$folder/acknowledged" ] || fail 'could not write'
  ctl get --prefix tour/ --print-value-only >"$folder/stored"
  while read -r value; do
    grep -qxF "$value" "$folder/stored" || fail "lost $value"
  done <"$folder/acknowledged"
  echo "$(grep -c . "$folder/acknowledged") writes, none lost"
}

scenarios() {
  say 'Building the tests. Each scenario takes a minute or two, and prints a line when it ends.'
  # The suite follows the current context, so it gets a kubeconfig that has no other.
  cluster config view --minify --flatten --raw >"$folder/kubeconfig"
  KUBECONFIG=$folder/kubeconfig npm run --silent test:slow -- kubernetes scenarios "$@"
}

task=tour namespaces=etcd-ts-tour
for word; do
  case $word in
    --help | -h) echo "$usage"; exit ;;
    scenarios) ;;
    *) grep -qiF "  id: '$word'," test/kubernetes/scenarios/*.ts || fail "has no scenario \"$word\". Usage:
$usage" ;;
  esac
  [ -d node_modules ] || fail 'needs "npm ci" before it can run scenarios'
  task=scenarios namespaces='etcd-ts-test-s[0-9]+[a-z]?(-[0-9]+)?'
done
command -v kubectl >/dev/null || fail 'needs kubectl'
cluster get crd etcdclusters.etcd-ts.io >/dev/null || fail "finds no operator in the context $context: run \"npm run kind:up\""

folder=$(mktemp -d)
trap clean_up EXIT
# A shell that a signal ends skips its EXIT trap.
trap 'trap "" HUP INT TERM; exit 130' HUP INT TERM
"$task" "$@"
echo 'kind:test passed'
