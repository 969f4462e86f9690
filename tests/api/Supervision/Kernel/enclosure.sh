#!/bin/bash
# enclosure.sh COMMANDS: runs them with these functions, inside the namespaces that Enclosure has made.
set -eu
: "${CLUSTER_TEST_ENCLOSED:?}"

enclose() {
  [ $$ = 1 ]
  mount -t tmpfs run /run
  mount -t sysfs sys /sys
  cd /run
  mkdir /run/{bin,data,volume,pins,resource-agents}
  mount --make-rshared /
  mount -t tmpfs --make-private pins /run/pins
  ln -s /bin/false /run/bin/modprobe
  ip link set lo up
  trap clean_up EXIT
  PATH=/run/bin:/usr/sbin:/usr/bin:/sbin:/bin "$@"
}

clean_up() {
  [ ! -e /run/log ] || cat /run/log
  [ ! -e /run/disk ] || losetup --detach "$(readlink /run/disk)"
  [ ! -e /run/spare ] || losetup --detach "$(readlink /run/spare)"
  if [ -e /run/group ]; then
    echo 1 >/run/group/cgroup.kill
    await find "$(readlink /run/group)" -depth -type d -exec rmdir {} +
  fi
}

await() {
  for _ in $(seq 400); do
    if "$@"; then return; fi
    sleep 0.05
  done
  false
}

not() { ! "$@"; }

# An ext4 disk, /run/disk, mounted at /run/data.
disk() {
  if [ ! -e disk ]; then
    truncate -s 8M image
    mkfs.ext4 -q -L "test$SRANDOM" image
    ln -s "$(losetup --find --show image)" disk
  fi
  mount disk data
}

# Another one, /run/spare, which is not mounted.
spare() {
  truncate -s 32M spare-image
  mkfs.ext4 -q spare-image
  ln -s "$(losetup --find --show spare-image)" spare
}

# idle NAME COMMANDS [WRAPPER...]: a process of that name, which sleeps after the commands.
idle() {
  cp --remove-destination /bin/sleep "bin/$1"
  "${@:3}" sh -ec "$2; exec $1 300" >>errors 2>&1 </dev/null &
  await runs "$1" || { cat errors >&2 && false; }
}

runs() { pgrep --exact --runstates R,S,D "$1" >/dev/null; }

root_of() { echo "/proc/$(pgrep --exact "$1")/root"; }

# container NAME COMMANDS: it has its own root and process ids, and /run/data as /volume.
container() {
  idle "$1" "mount -t tmpfs root volume; cd volume; mkdir -p usr run/bin volume proc host; ln -s usr/lib usr/lib64 .
    mount --bind /usr usr; mount --bind ../bin run/bin; mount --bind ../data volume; mount -t proc proc proc
    pivot_root . host; umount --lazy /host; $2" unshare --mount --pid --fork
}

# follower NAME: its open file keeps the host's mount busy, from under a path that the host lacks.
follower() {
  idle "$1" 'mount --rbind /run volume; exec 3>volume/data/followed' unshare --mount --propagation slave
}

# starter WRAPPER...: a process of that name, which does not use the disk but keeps starting others that do.
starter() {
  cp /bin/sh bin/starter
  "$@" starter -c 'while :; do env -C data/lost+found sh -c "exec sleep 2 >/run/started" & sleep 0.05; done' \
    >>errors 2>&1 </dev/null &
  await test -e started
}

# A copy of the mounts without a process. The kernel pins only a namespace with a greater id, and each CPU has its own range.
pin() {
  for cpu in $(seq 0 "$(nproc --all)"); do
    if taskset --cpu-list "$cpu" unshare --mount="$(mktemp -p /run/pins)" true; then return; fi
  done
  false
}

# release_gfs2 HELPER: the disk stands for GFS2, whose lock space lasts until the kernel has let go of the device.
release_gfs2() {
  mkdir -p root/bin root/sys/kernel/dlm/data root/sys/fs/gfs2/data/lock_module
  ln -s /proc root/proc
  echo lock_dlm >root/sys/fs/gfs2/data/lock_module/proto_name
  mountpoint --fs-devno data >root/sys/fs/gfs2/data/id
  printf '#!/bin/sh\n/bin/sleep 0.05; [ -e /sys/fs/ext4/%s ] || rmdir /run/root/sys/kernel/dlm/data\n' \
    "$(basename "$(readlink disk)")" | install /dev/stdin root/bin/sleep
  CLUSTER_ROOT=/run/root PATH=/run/root/bin:$PATH "$1" release 2>>log
}

# unit NAME LINE...
unit() {
  mkdir -p units
  printf '%s\n' '[Unit]' DefaultDependencies=no "${@:2}" >"units/$1"
}

# A real systemd, as a user's manager that knows only those units.
manager() {
  unit default.target
  unit basic.target
  mkdir -p cgroups systemd/system user/0
  mount -t cgroup2 none cgroups
  ln -s "$(mktemp -d "/run/cgroups$(sed -n 's/^0:://p' /proc/self/cgroup)/cluster-test-XXXXXX")" group
  printf '#!/bin/sh\nXDG_RUNTIME_DIR=/run/user/0 exec /bin/systemctl --user "$@"\n' | install /dev/stdin bin/systemctl
  (
    echo 0 >group/cgroup.procs
    export HOME=/run/user/0 XDG_RUNTIME_DIR=/run/user/0 SYSTEMD_UNIT_PATH=/run/user/0/.config/systemd/user:/run/units
    exec unshare --cgroup --mount --propagation slave \
      sh -c 'mount -t cgroup2 none /sys/fs/cgroup && exec /lib/systemd/systemd --user'
  ) >>errors 2>&1 </dev/null &
  await systemctl --quiet is-active default.target
}

cd /run
eval "$1"
