#!/bin/sh
# Prints the path of Helm 4: the one on the PATH, else conda-forge's, which is installed into .cache once.
set -eu

version=4.2.0
case $(helm version --short 2>/dev/null) in v4.*) command -v helm && exit ;; esac
cache=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd -P)/.cache
folder=$cache/helm-$version
if [ ! -d "$folder" ]; then
  if ! command -v micromamba >/dev/null; then
    echo "the charts need Helm 4: put helm or micromamba on the PATH, or set HELM" >&2
    exit 1
  fi
  # The folder gets its name only when it is complete; another run may be installing it too.
  mkdir -p "$cache"
  part=$(mktemp -d "$cache/part.XXXXXX")
  trap 'rm -rf "$part"' EXIT
  micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$part/helm-$version" \
    "kubernetes-helm=$version" >&2
  mv "$part/helm-$version" "$cache/" 2>/dev/null || [ -d "$folder" ]
fi
echo "$folder/bin/helm"
