#!/bin/bash
# A machine's data folder on a file system of its own, disk.img. It is mounted only in private mount namespaces, so the mounts and
# the loop device go with the last process.
#   disk.sh make FOLDER     creates it
#   disk.sh attach FOLDER   mounts it, while the machine boots
#   disk.sh hang FOLDER     freezes it whenever the machine is on, until the end of standard input
set -eu
export PATH=$PATH:/usr/sbin:/sbin
cd "$2"

# All mounts share one loop device.
mount_disk() {
  flock disk.lock mount -n -o loop,noatime disk.img data
}

case $1 in
  make)
    mkdir data
    truncate -s 8G disk.img
    mkfs.ext4 -q -N 2048 -J size=8 -O ^resize_inode disk.img ;;
  attach)
    mount_disk
    rm -df data/lost+found
    chmod 700 data
    : >disk-attached ;;
  hang)
    # Detached, because nothing else could thaw the disk if this were killed along with its caller.
    exec setsid --fork unshare --mount -- "$0" hold "$2" ;;
  hold)
    trap '' INT TERM HUP PIPE
    mount_disk
    # On a mere folder, fsfreeze would freeze the host's file system.
    mountpoint -q data
    frozen=''
    trap '[ -z "$frozen" ] || fsfreeze --unfreeze data' EXIT
    echo ready
    while read -rt 0.1 || [ $? -gt 128 ]; do
      if [ -e disk-attached ] && [ -z "$frozen" ]; then
        fsfreeze --freeze data
        frozen=1
      elif [ ! -e disk-attached ] && [ -n "$frozen" ]; then
        # The writers of a frozen disk can't be killed, so a power-off would never end.
        fsfreeze --unfreeze data
        frozen=''
      fi
    done ;;
  *)
    echo "usage: disk.sh make|attach|hang FOLDER" >&2
    exit 2 ;;
esac
