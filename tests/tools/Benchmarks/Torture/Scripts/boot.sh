#!/bin/bash
# boot.sh ADDRESS MACHINES UNIT...: boots a machine of the torture, in its folder and its own namespaces.
set -eu
scripts=${0%/*}
echo $$ >pgid.new && mv pgid.new pgid
! compgen -G 'unbootable-*' >/dev/null || exit 0
export PATH=/run/bin:$PATH:/usr/sbin:/sbin

mkdir /run/bin
ln -s "$scripts/systemctl.sh" /run/bin/systemctl
ln -s "$PWD" /run/machine
[ ! -e disk.img ] || "$scripts/disk.sh" attach "$PWD"

# Firmware takes its time, so commands can meet a machine that is on and silent.
[ ! -e clusterd.log ] || sleep 3
ip link set c0 up
echo "${PWD##*/} boot" >>../shared/journal
exec python3 -BS "$scripts/init.py" "$@"
