#!/bin/bash
# power-lost.sh FOLDER NAMESPACE ADDRESS: what a machine loses with its power, although its namespace lives on.
# The processes die last, because the BMC reports the machine as off once they are gone.
folder=$1 namespace=$2 address=$3

# Actions have sessions of their own, so the node's process group lacks them.
signal_all() {
  local processes
  mapfile -t processes < <(ip netns pids "$namespace")
  kill "-$1" "${processes[@]}" 2>/dev/null
}

signal_all STOP
# Again, for what was forked meanwhile.
signal_all STOP
ip -n "$namespace" address del "$address" dev c0 2>/dev/null
rm -rf "$folder/volatile"
signal_all KILL
exit 0
