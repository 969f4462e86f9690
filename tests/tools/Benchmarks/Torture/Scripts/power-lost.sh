#!/bin/bash
# The power switch calls this through a link in the machine's folder, when the processes are stopped and not yet killed.
set -u
here=${0%/*}
export PATH=$PATH:/usr/sbin:/sbin

# A machine without power closes no connection.
nsenter --net="$(<"$here/namespace")" -- ip link set c0 down
rm -f "$here/disk-attached"
[ -n "${SWITCHED_BY_HAND:-}" ] || [ ! -L "$here/run/machine" ] || echo "${here##*/} fenced" >>"$here/../shared/journal"
