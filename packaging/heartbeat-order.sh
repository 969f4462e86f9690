#!/usr/bin/env bash
# Prints the methods that running daemons use for heartbeats, for api/Server/heartbeat.order: packaging/heartbeat-order.sh PID,PID,... (an idle leader and its followers).
# They must be as shipped, with clusterd.dbg from artifacts/programs beside the program. Needs perf, and takes a minute.
# A list that is out of date costs some processor time and breaks nothing: the compiler passes over names that it does not know.
set -euo pipefail
[ $# -eq 1 ] || { echo "usage: packaging/heartbeat-order.sh PID,PID,..." >&2; exit 2; }
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
perf record --quiet -g -F 50000 -e cpu-clock -p "$1" -o "$folder/samples" sleep 50
perf script -i "$folder/samples" --comms 'cluster pulse' -F ip,sym,dso --no-demangle | awk '/clusterd\)$/ && $2 ~ /^[A-Za-z].*__/ { print $2 }' | LC_ALL=C sort -u
