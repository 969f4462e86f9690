#!/bin/bash
# Boots a server's disk in a container, for tests that need systemd but no kernel, watchdog or shared disk of their own.
#   server-container.sh boot NUMBER MACHINE_ID NETWORK   in the server's folder and in the network namespace NETWORK
#   server-container.sh remove                           in the room's folder: ends all its containers
set -euo pipefail
groups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)

case $1 in
  boot)
    group=$groups/$(basename "$(dirname "$PWD")")/$CLUSTER_BOOT_ID
    mkdir -p "$group"
    echo $$ >"$group/cgroup.procs"
    # The kernel removes the cable of the last boot only after a while.
    ip link delete "n$2" 2>/dev/null || true
    exec unshare --mount --cgroup --pid --kill-child --mount-proc unshare --net "$0" inside "${@:2}" ;;
  inside)
    ip link add eth0 address "52:54:00:00:00:0$2" type veth peer name "n$2" netns "${4##*/}"
    nsenter --net="$4" ip link set "n$2" master switch up
    ip address add "10.0.0.$2/24" dev eth0
    ip address add "10.0.1.10$2/24" dev eth0
    ip link set eth0 up
    ip link set lo up
    # systemd-nspawn is to see no cgroup but its own, and to leave nothing in the machine's /run.
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    mount -t tmpfs tmpfs /run
    mkdir -p root
    mount -o loop,nobarrier disk.img root
    touch ../record
    # The limit is the mark by which the power switch finds the processes.
    exec systemd-nspawn --quiet --directory=root --machine="n$2" --uuid="$3" --rlimit="RLIMIT_LOCKS=$(<mark)" \
      --bind-ro="$PWD/../host:/host" --bind="$PWD/../record:/dev/virtio-ports/record" --capability=CAP_NET_ADMIN,CAP_IPC_LOCK \
      --register=no --keep-unit --settings=no --link-journal=no --resolv-conf=off --timezone=off --console=pipe --boot ;;
  remove)
    group=$groups/$(basename "$PWD")
    echo 1 >"$group/cgroup.kill"
    for _ in $(seq 200); do
      grep -q 'populated 1' "$group/cgroup.events" || break
      sleep 0.1
    done
    find "$group" -depth -type d -delete ;;
esac
