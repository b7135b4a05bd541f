#!/bin/sh
# One HTTP request of a transcript: a path and curl's arguments. Prints the status, the headers
# that have a meaning, and the body. ASK_URL names the server.
set -eu

path=$1
shift
curl --silent --include --globoff --max-time 10 "$ASK_URL$path" "$@" | awk '
  BEGIN { sorter = "sort" }
  inBody { print; next }
  { sub(/\r$/, "") }
  NR == 1 { print; next }
  $0 == "" { close(sorter); inBody = 1; next }
  { name = tolower($1) }
  # The log is each server'"'"'s own affair, and so is how a body is cut and a connection kept.
  name ~ /^(date|connection|keep-alive|content-length|transfer-encoding|x-raft-index|x-raft-term):$/ { next }
  { $1 = name; print | sorter }
'
