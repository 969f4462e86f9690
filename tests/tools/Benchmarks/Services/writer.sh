#!/bin/bash
# The OCF agent of both systems in the table of disturbances. Its daemon writes to a shared disk, and then adds a byte to the file
# "served". Each node has a copy that names the node's folder, where a file with the name of a disturbance switches that on.
# The benchmark calls two more actions, each in a private mount namespace:
#   install        in a node's folder: mounts the disk, and puts the copy in the place of the agent Dummy
#   stall SECONDS  freezes the disk, so that its writers can't even be killed
set -eu
export PATH=$PATH:/usr/sbin:/sbin
node=

# All mounts share one loop device, which goes with the last of them.
mount_disk() {
  mkdir -p "$1/disk"
  flock "$1/disk.lock" mount -n -o loop "$1/disk.img" "$1/disk"
}

delay() {
  local seconds
  seconds=$(cat "$1" 2>/dev/null) || return 0
  sleep "${seconds:-0}"
}

case $1 in
  meta-data)
    echo '<resource-agent name="Dummy"><version>1.0</version><parameters/><actions/></resource-agent>'
    exit ;;
  install)
    mount_disk "${0%/*}"
    ln -s "${0%/*}" shared
    sed "s|^node=\$|node='$PWD'|" "$0" >agent
    chmod 755 agent
    exec mount -n --bind agent /usr/lib/ocf/resource.d/heartbeat/Dummy ;;
  stall)
    mount_disk "${0%/*}"
    trap 'fsfreeze --unfreeze "${0%/*}/disk"' EXIT
    fsfreeze --freeze "${0%/*}/disk"
    sleep "$2"
    exit ;;
esac

cd "$node"
case $1 in
  start)
    delay overload
    [ ! -e failing-start ] || exit 1
    echo >shared/disk/data
    echo $$ >running
    setsid "$0" serve $$ </dev/null >/dev/null 2>&1 & ;;
  serve)
    while read -r owner <running && [ "$owner" = "$2" ]; do
      echo >shared/disk/data
      echo >>shared/served
      sleep 0.1
    done ;;
  stop)
    delay overload
    [ ! -e failing-stop ] || exit 1
    rm -f running
    echo >shared/disk/data ;;
  monitor)
    delay overload
    delay slow-checks
    [ -e running ] || exit 7
    echo >shared/disk/data ;;
  *)
    exit 3 ;;
esac
