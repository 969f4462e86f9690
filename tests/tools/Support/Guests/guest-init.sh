#!/bin/bash
# Process 1 of a guest: completes the machine, then runs the host's commands. /host is the cluster's folder.
set -eu
export PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/busybox HOME=/root
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t configfs config /sys/kernel/config
mount -t debugfs debug /sys/kernel/debug
mount -t tmpfs -o mode=755 run /run
mkdir -p /dev/shm /run/{cluster,lockd,lock,jobs,svc} /var/lib/cluster /etc/cluster /lib/modules
mount -t tmpfs shm /dev/shm
mount -t ext4 /dev/vdb /var/lib/cluster
ln -s /proc/self/fd /dev/fd
ln -s fd/0 /dev/stdin && ln -s fd/1 /dev/stdout && ln -s fd/2 /dev/stderr
ln -s /run /var/run && ln -s /run/lock /var/lock && ln -sf /proc/mounts /etc/mtab
number=0
for disk in /dev/vd[c-z]; do
  [ ! -b "$disk" ] || ln -s "$disk" "/dev/shared$((number++))"
done

# NODE comes from the kernel's command line.
echo "$NODE" >/proc/sys/kernel/hostname
ip link set lo up
# shellcheck source=/dev/null
. "/host/$NODE/machine"
cp -r "/host/$NODE"/{clusterd.yaml,pki,secrets} /etc/cluster/
ln -s /var/lib/cluster /etc/cluster/data
ln -s /run/cluster /etc/cluster/run
install /host/guest-svc.sh /usr/local/bin/svc
# Not through the console, which holds up the kernel while it prints.
dmesg --follow >>"/host/$NODE/kernel.log" &

run_job() {
  local files=/host/$NODE/jobs/$1
  set -m
  bash -e -o pipefail "$files.sh" </dev/null >>"$files.out" 2>>"$files.err" 3>&- &
  echo $! >"/run/jobs/$1"
  set +m
  wait $! 2>/dev/null
  echo "ended $1 $?" >&3
}

signal_job() {
  until [ -s "/run/jobs/$1" ]; do sleep 0.01; done
  kill -s "$2" -- "-$(<"/run/jobs/$1")" 2>/dev/null
}

serve() {
  local verb job signal
  # With job control, what runs in the background does not ignore SIGINT.
  set -m
  exec 3<>"$(echo /dev/vport*)"
  echo booted >&3
  while read -r verb job signal <&3; do
    case $verb in
      run) run_job "$job" & ;;
      signal) signal_job "$job" "$signal" & ;;
      time) echo "time $job ${EPOCHREALTIME/./}" >&3 ;;
    esac
  done
  # The program that started this guest has ended.
  busybox poweroff -f
}

set +e -m
# A test of the package's units installs them, and then hands the machine over with 'kill -USR1 1'. Commands go on working.
trap 'systemd-machine-id-setup; exec /lib/systemd/systemd --unit=multi-user.target' USR1
serve &
wait $!
