#!/bin/bash
# The guests' part of ScsiTests: scsi-guest.sh FUNCTION [ARGUMENT]. n1 serves one disk through LIO, on two portals. Each guest
# has it as /dev/shared: first on one path, later on both.
set -euo pipefail
iqn=iqn.2003-01.test.cluster
target=/sys/kernel/config/target/iscsi/$iqn:array
store=/sys/kernel/config/target/core/fileio_0/disk
portals=([1]=10.0.0.1 [2]=10.0.1.101)

await() {
  for _ in {1..100}; do
    "$@" &>/dev/null && return
    sleep 0.5
  done
  "$@"
}

start_array() {
  local group
  mkdir -p $store
  echo fd_dev_name=/run/lun,fd_dev_size=$((8 << 20)) >$store/control
  echo 0123456789abcdef >$store/wwn/vpd_unit_serial
  echo 1 >$store/enable
  for group in "$target"/tpgt_*; do
    mkdir "$group/lun/lun_0"
    ln -s $store "$group/lun/lun_0/disk"
    echo 1 >"$group/enable"
  done
}

serve() {
  local number setting
  modprobe -a target_core_file iscsi_target_mod
  await mountpoint /sys/kernel/config
  mkdir -p /var/target/pr
  truncate -s 8M /run/lun
  for number in "${!portals[@]}"; do
    mkdir -p "$target/tpgt_$number/np/${portals[number]}:3260"
    for setting in authentication=0 generate_node_acls=1 cache_dynamic_acls=1 demo_mode_write_protect=0; do
      echo "${setting#*=}" >"$target/tpgt_$number/attrib/${setting%=*}"
    done
  done
  start_array
}

# The sessions break, and the disk returns with its data, but without keys or a reservation.
restart_array() {
  local group
  for group in "$target"/tpgt_*; do echo 0 >"$group/enable"; done
  rm "$target"/tpgt_*/lun/lun_0/disk
  rmdir "$target"/tpgt_*/lun/lun_0 $store
  start_array
}

connect() {
  iscsiadm -m node -T $iqn:array -p "${portals[$1]}:3260,$1" -o new
  iscsiadm -m node -T $iqn:array -p "${portals[$1]}:3260,$1" --login
}

log_in() {
  modprobe -a iscsi_tcp sd_mod
  echo "InitiatorName=$iqn:$HOSTNAME" >/etc/iscsi/initiatorname.iscsi
  systemctl start iscsid
  connect 1
  await test -b /dev/sda
  ln -s sda /dev/shared
}

join_paths() {
  modprobe -a dm_multipath dm_service_time scsi_dh_alua
  connect 2
  await test -b /dev/sdb
  udevadm settle
  cat >/etc/multipath.conf <<END
defaults {
  user_friendly_names yes
  find_multipaths no
  polling_interval 1
  reservation_key 0xabc${HOSTNAME#n}
}
END
  systemctl start multipathd
  await test -b /dev/mapper/mpatha
  ln -sfn mapper/mpatha /dev/shared
}

# mpathpersist registers a key only on the paths that are up.
await_paths() { [ ! -e /dev/mapper/mpatha ] || await has_both_paths; }
has_both_paths() { [ "$(multipathd show paths raw format '%t %T' | grep -c 'active ready')" = 2 ]; }

# Prints "accepted" or "refused". Only a reservation conflict (EBADE) is a refusal.
try_write() {
  local error
  if error=$(LC_ALL=C dd if=/dev/zero of=/dev/shared bs=4096 count=1 oflag=direct conv=nocreat 2>&1); then
    echo accepted
  elif [[ $error == *"Invalid exchange"* ]]; then
    echo refused
  else
    echo "$error"
  fi
}

diagnose() {
  set +e
  grep -s . $store/pr/res_{holder,pr_registered_i_pts}
  iscsiadm -m session
  multipath -ll
  journalctl --lines=1000 --no-hostname | grep -iE 'kernel|iscsi|multipath' | tail -n 40
}

"$@"
