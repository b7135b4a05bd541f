#!/bin/sh
# Brings Kubernetes (control plane, what a node runs, kubectl) and Helm from conda-forge into a cache folder and prints
# where the programs are. Repeated calls are free. Usage: fetch-kubernetes.sh [VERSION]
set -eu

kubernetes=${1:-1.34.3}
helm=4.2.0
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
cache=$here/../../.cache
mkdir -p "$cache"
cache=$(CDPATH='' cd -- "$cache" && pwd -P)
folder=$cache/kubernetes-$kubernetes-helm-$helm

# The folder has its name only when it is complete; two runs may bring it at the same time.
fetch() {
  part=$(mktemp -d "$cache/part.XXXXXX") || return
  micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$part/root" \
    "kubernetes-server=$kubernetes" "kubernetes-node=$kubernetes" "kubernetes-client=$kubernetes" \
    "kubernetes-helm=$helm" >&2 && mv -T "$part/root" "$folder" 2>/dev/null
  rm -rf "$part"
  [ -d "$folder" ]
}

if [ ! -d "$folder" ] && { ! command -v micromamba >/dev/null || ! fetch; }; then
  echo "cannot fetch Kubernetes $kubernetes: put micromamba on the PATH, or set KUBEBUILDER_ASSETS" >&2
  exit 1
fi
echo "$folder/bin"
