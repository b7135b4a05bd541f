#!/bin/sh
# Brings MinIO, a server that speaks S3, from conda-forge into a cache folder and prints where the program is. Repeated calls
# are free. Without micromamba on the PATH, or where it fails, it is s3rver from npm, which does less of S3.
# With the argument "azurite" it brings Microsoft's emulator of Azure Storage from npm instead.
set -eu

minio=2025.01.20.14.49.07
s3rver=3.7.1
azurite=3.38.0
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
mkdir -p "$here/../../.cache"
cache=$(CDPATH='' cd -- "$here/../../.cache" && pwd -P)

# fetch FOLDER COMMAND...: runs the command with a new folder behind it, which gets its name only when it is complete; two runs
# may bring it at the same time.
fetch() {
  folder=$1
  shift
  [ -d "$folder" ] && return
  part=$(mktemp -d "$cache/part.XXXXXX")
  "$@" "$part/root" >&2 && mv -T "$part/root" "$folder" 2>/dev/null || true
  rm -rf "$part"
  [ -d "$folder" ]
}

if [ "${1:-}" = azurite ]; then
  fetch "$cache/azurite-$azurite" npm install --silent --no-audit --no-fund --no-save --ignore-scripts "azurite@$azurite" --prefix
  echo "$cache/azurite-$azurite/node_modules/.bin/azurite-blob"
elif { [ -d "$cache/minio-$minio" ] || command -v micromamba >/dev/null; } &&
  fetch "$cache/minio-$minio" micromamba create --yes --quiet --override-channels --channel conda-forge "minio-server=$minio" --prefix; then
  echo "$cache/minio-$minio/bin/minio"
else
  fetch "$cache/s3rver-$s3rver" npm install --silent --no-audit --no-fund --no-save "s3rver@$s3rver" --prefix
  echo "$cache/s3rver-$s3rver/node_modules/.bin/s3rver"
fi
