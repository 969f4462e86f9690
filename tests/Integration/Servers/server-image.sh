#!/usr/bin/env bash
# Builds an installed Debian with systemd and sshd: server-image.sh DIR [12|13]. It needs root, and the kernel 6.1 or 6.12 that
# guest-image.sh has left in DIR. An image that is up to date is kept. Debian 13's goes to DIR/server-13.
#   DIR/server/disk.img   the root file system, with an apt repository of the packages that the manual installs
#   DIR/server/initrd     sets up the network, mounts the test's folder at /host, and starts systemd
set -euo pipefail
[[ $# == [12] && -n $1 && ${2:-12} == 1[23] ]] || { echo "usage: server-image.sh DIR [12|13]" >&2; exit 2; }
export PATH=$PATH:/usr/sbin:/sbin LC_ALL=C
umask 022

installed=systemd-sysv,udev,dbus,kmod,openssh-server,procps,lvm2,python3
# What the services of the tests are made of. An emulated CPU would need minutes to install it.
installed+=,resource-agents,postgresql-15,e2fsprogs,iproute2,psmisc,nfs-kernel-server
# For SCSI reservations. Their test starts the daemons.
installed+=,open-iscsi,multipath-tools,sg3-utils
# For DRBD. Its test loads the module.
installed+=,drbd-utils
offered=(psmisc gfs2-utils ocfs2-tools lvm2-lockd needrestart rpm libc6 resource-agents haproxy nginx)
suite=bookworm kernel=6.1 image=server
if [ "${2:-}" = 13 ]; then
  suite=trixie kernel=6.12 image=server-13 installed=systemd-sysv,udev,dbus,kmod,openssh-server,procps offered=(psmisc)
fi
guests=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../tools/Support/Guests")

fail() {
  echo "cluster: can't build the servers' image: $1" >&2
  exit 1
}

# From this machine's sources, through its proxy.
install_debian() {
  local postgres=etc/postgresql-common/createcluster.d
  # shellcheck disable=SC2016 # apt expands these
  apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' 'Origin: Debian' |
    sort -u | grep ' bookworm' >"$work/sources.list" || fail "apt has no lists of Debian 12; run 'apt-get update' on Debian 12"
  [ "$suite" = bookworm ] || "$guests/debian-13.sh" >"$work/sources.list"
  apt-config dump | grep -E '^Acquire::(Check-|https?::Proxy)' >"$work/apt.conf" || true
  mmdebstrap --mode=root --variant=apt --include="$installed" --aptopt="$work/apt.conf" \
    --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt='path-exclude=/usr/share/man/*' \
    --essential-hook="mkdir -p \"\$1/$postgres\" && echo 'create_main_cluster = false' >\"\$1/$postgres/tests.conf\"" \
    --customize-hook="mkdir -p \"\$1/srv/packages/partial\"" \
    --customize-hook="APT_CONFIG=\$MMDEBSTRAP_APT_CONFIG apt-get install -y --download-only --reinstall --install-recommends \
      -o Dir::Cache::Archives=\"\$1/srv/packages\" ${offered[*]}" \
    "$suite" "$root" "$work/sources.list" </dev/null >"$work/log" 2>&1 || fail "mmdebstrap failed: $(tail "$work/log")"
  rm -f "$root"/etc/apt/{apt.conf.d/*mmdebstrap,sources.list.d/*} "$root"/etc/dpkg/dpkg.cfg.d/*mmdebstrap
}

# Without compression, which would cost an emulated CPU more than the rest of an installation.
offer_packages() {
  local deb packages=$root/srv/packages
  for deb in "$packages"/*.deb; do
    dpkg-deb --raw-extract "$deb" "$work/package"
    dpkg-deb -Znone --build "$work/package" "$deb" >/dev/null
    rm -r "$work/package"
    dpkg-deb --field "$deb"
    printf 'Filename: %s\nSize: %s\nSHA256: %.64s\n\n' "${deb##*/}" "$(stat -c %s "$deb")" "$(sha256sum <"$deb")"
  done >"$packages/Packages"
  echo 'deb [trusted=yes] file:/srv/packages ./' >"$root/etc/apt/sources.list"
  echo 'APT::Get::Assume-Yes "true";' >"$root/etc/apt/apt.conf.d/assume-yes"
  chroot "$root" apt-get update -qq
}

configure() {
  local unit
  cp -r "$kernel/lib/modules" "$root/usr/lib/"
  mkdir "$root/host"
  : >"$root/etc/resolv.conf"
  : >"$root/etc/machine-id"
  rm -f "$root/etc/hostname" "$root/var/lib/dbus/machine-id"
  printf 'AuthorizedKeysFile /host/key.pub\nStrictModes no\n' >"$root/etc/ssh/sshd_config.d/tests.conf"
  # What only takes CPU time from a boot, or from a test.
  for unit in getty.target timers.target e2scrub_reap.service ldconfig.service logd.service postgresql.service; do
    ln -s /dev/null "$root/etc/systemd/system/$unit"
  done
  rm -f "$root"/etc/systemd/system/*.wants/{logd,postgresql}.service
  rm -f "$root"/{etc/systemd/system/*.wants,usr/lib/modules-load.d}/{*iscsi*,multipath*,nfs-*,rpcbind*,drbd*}
  rm -f "$root/usr/lib/systemd/system-generators/postgresql-generator"
}

# The kernel unpacks one archive after the other, so this init replaces that of the other guests.
write_initrd() {
  cat >"$work/init" <<'INIT'
#!/bin/busybox sh
set -e
/bin/busybox --install -s /bin
mount -t devtmpfs dev /dev
for module in $(grep -vE 'dlm|configfs|overlay' /order); do insmod "$module"; done
ip address add "10.0.0.$NODE/24" dev eth0
ip address add "10.0.1.10$NODE/24" dev eth0
ip link set eth0 up
mount -t ext4 /dev/vda /root
mount -t 9p -o ro,trans=virtio,msize=262144 host /root/host
mount --move /dev /root/dev
exec switch_root /root /sbin/init
INIT
  chmod 755 "$work/init"
  cp "$kernel/initrd" "$image/initrd"
  truncate -s %512 "$image/initrd"
  (cd "$work" && echo init | ../../root/bin/busybox cpio -o -H newc 2>/dev/null) >>"$image/initrd"
}

script=$(sha256sum <"${BASH_SOURCE[0]}")
[ -e "$1/kernel-$kernel.stamp" ] || fail "$1 lacks the kernel $kernel; './cluster guests' builds both"
cd "$1"
exec 9>lock
flock 9
stamp=$({ echo "$script" && cat "kernel-$kernel.stamp" && ls "$kernel/lib/modules"; } | sha256sum)
[ "$(cat "$image.stamp" 2>/dev/null)" != "$stamp" ] || exit 0
[ "$(id -u)" -eq 0 ] || fail "only root can"
command -v mmdebstrap >/dev/null || fail "mmdebstrap is not installed"

echo "cluster: installing the servers' Debian in $PWD/$image" >&2
work=$PWD/$image/work root=$PWD/$image/work/root
# An interrupted mmdebstrap may have left mounts.
rm -rf --one-file-system "$image.stamp" "$image"
mkdir -p "$work"
trap 'rm -rf --one-file-system "$work"' EXIT
install_debian
offer_packages
configure
write_initrd
mke2fs -q -t ext4 -E lazy_itable_init=0 -d "$root" "$image/disk.img" 2G >/dev/null
echo "$stamp" >"$image.stamp"
