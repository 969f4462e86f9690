#!/bin/sh
# Boots this machine's systemd in a container: container.sh ROOT SHARED. ROOT is an empty folder, and stays so; SHARED is its /mnt.
# All of it ends when standard input does, so also with a test that is killed. Its mounts are in a namespace of its own, its files in memory.
set -eu
root=$1
shared=$2

if [ $# -eq 2 ]; then
  tree=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || { echo "no cgroup2 file system is mounted" >&2; exit 1; }
  group=$tree$(sed -n 's/^0:://p' /proc/self/cgroup)/$(basename "$root")
  mkdir "$group"
  end() {
    echo 1 >"$group/cgroup.kill" || true
    for _ in $(seq 200); do
      grep -q 'populated 1' "$group/cgroup.events" || break
      sleep 0.1
    done
    find "$group" -depth -type d -delete
  }
  trap end EXIT
  trap exit HUP INT TERM PIPE
  [ -e "$group/cgroup.kill" ] || { echo "this kernel can't end a cgroup: Linux 5.14 is needed" >&2; exit 1; }
  # The first line tells where the container's processes are found; the second that it has ended by itself.
  echo "$group"
  {
    sh -c 'echo $$ >"$0/cgroup.procs" && exec "$@"' "$group" unshare --mount --cgroup --pid --fork --mount-proc sh "$0" "$root" "$shared" inside >&2 || true
    echo ended
  } &
  read -r _ || true
  exit 0
fi

# systemd-nspawn is to see no cgroup but the one made for it, in whichever way the machine has them, and to leave nothing in the machine's /run.
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t tmpfs tmpfs /run
mount -t tmpfs -o mode=755 tmpfs "$root"

# The programs are the machine's. Nothing else is: neither /etc and /var, nor what its packages have systemd do.
cd "$root"
mkdir -p usr etc var/lib/dpkg/info var/lib/dpkg/updates var/log var/tmp root /run/changes /run/work
mount -t overlay -o lowerdir=/usr,upperdir=/run/changes,workdir=/run/work overlay usr
for hidden in local lib/systemd/system lib/systemd/system-generators lib/sysusers.d lib/tmpfiles.d; do
  mount -t tmpfs -o mode=755 tmpfs "usr/$hidden"
done
ln -s usr/bin usr/sbin usr/lib usr/lib64 .
units=/usr/lib/systemd/system
cp -P "$units"/*.target "$units"/systemd-journald.service "$units"/systemd-journald.socket ".$units/"
mkdir ".$units/sysinit.target.wants"
ln -s ../systemd-journald.service ".$units/sysinit.target.wants/"
cp /usr/lib/os-release etc/
echo 'root:x:0:0::/root:/bin/sh' >etc/passwd
echo 'root:x:0:' >etc/group
systemd-id128 new >etc/machine-id
: >var/lib/dpkg/status

exec systemd-nspawn --quiet --directory="$root" --bind-ro="$shared:/mnt" --private-network --register=no --keep-unit --settings=no --link-journal=no \
  --resolv-conf=off --timezone=off --console=passive --boot systemd.unit=basic.target
