#!/bin/sh
# Fails, and names them, if this process could change kernel settings of the whole machine. It changes none.
set -eu
open=$(find /proc/sys -path /proc/sys/net -prune -o -type f -writable -exec stat -f -c '%T %n' {} + | sed -n 's/^proc //p')
[ -z "$open" ] && exit 0
printf 'settings of the whole machine are writable:\n%s\n' "$open" >&2
exit 1
