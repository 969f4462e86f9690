#!/usr/bin/env bash
# Builds what guests boot from: guest-image.sh DIR KERNEL... [worker] (6.1, 6.12, 7.3). What is up to date is kept.
# Debian's packages are downloaded and unpacked in DIR, never installed: no maintainer script runs, and no root is needed.
#   DIR/root, DIR/root.img   the tools, as a folder and as a disk
#   DIR/KERNEL               vmlinux, initrd and the modules
#   DIR/worker               containerd and what else a Kubernetes worker needs beside its kubelet
#   DIR/debs                 the downloads
set -euo pipefail
[[ $# -ge 2 && -n $1 ]] || { echo "usage: guest-image.sh DIR KERNEL..." >&2; exit 2; }
export PATH=$PATH:/usr/sbin:/sbin LC_ALL=C
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
packaged=$(realpath "$here/../../../../packaging/kernel")
mkdir -p "$1/debs"
cd "$1"
shift

tools=(bash dash coreutils util-linux mount procps grep sed findutils diffutils libc-bin base-passwd busybox-static perl-base
  python3 curl socat psmisc strace kmod iproute2 udev systemd libssl3 ipmitool stress-ng
  gfs2-utils ocfs2-tools lvm2 lvm2-lockd mdadm libdlm-dev corosync dlm-controld)
boot_modules=(virtio_pci virtio_blk virtio_net virtio_console 9pnet_virtio 9p crypto-crc32c ext4 overlay configfs dlm)
module_folders=(fs/{dlm,gfs2,ocfs2,configfs,quota,ext4,jbd2,'mbcache.*',overlayfs,9p,netfs,fscache} net/{9p,core}
  net/{sctp,'ipv4/udp_tunnel.*','ipv6/ip6_udp_tunnel.*'} fs/{nfs,nfsd,nfs_common,lockd} net/{sunrpc,dns_resolver}
  block drivers/block/drbd drivers/target drivers/scsi/{'scsi_*','sd_mod.*','sg.*','iscsi_tcp.*','libiscsi*',device_handler}
  drivers/{virtio,md,dax,watchdog,'block/virtio*','char/virtio*','net/virtio*','net/veth.*','net/net_failover*'} crypto lib)

fail() {
  echo "cluster: can't build the guests' image: $1" >&2
  exit 1
}

# download PACKAGE...: prints the paths of their files.
download() {
  local file missing=()
  apt-get download --print-uris "$@" | cut -d ' ' -f 2 >files || fail "apt has no $*; run 'apt-get update' on Debian 12"
  while read -r file; do [ -f "debs/$file" ] || missing+=("${file%%_*}"); done <files
  if [ ${#missing[@]} -gt 0 ]; then
    rm -rf partial && mkdir partial
    (cd partial && apt-get download -qq -o APT::Sandbox::User="$(id -un)" "${missing[@]}" >&2) ||
      fail "a download failed; run 'apt-get update' and try again"
    mv partial/*.deb debs/
  fi
  sed 's|^|debs/|' files
}

# kmod depmod|modprobe ARGUMENT...: the unpacked one, as this machine may lack it.
kmod() (
  LD_LIBRARY_PATH=$PWD/root/usr/lib/x86_64-linux-gnu exec -a "$1" root/bin/kmod "${@:2}"
)

build_root() {
  local packages debs deb tool
  rm -rf root root.img
  # With an empty status, apt lists every dependency, also those that this machine has.
  packages=$(apt-get install -s --no-install-recommends -o Dir::State::status=/dev/null -o Dir::Cache::pkgcache= \
    "${tools[@]}" | awk '$1 == "Inst" { print $2 }') || fail "apt can't resolve the tools; run 'apt-get update' on Debian 12"
  mapfile -t packages <<<"$packages"
  debs=$(download "${packages[@]}")
  for deb in $debs; do dpkg-deb -x "$deb" root; done
  # Without the rest of Samba, which ping_pong does not link.
  deb=$(download ctdb)
  dpkg-deb --fsys-tarfile "$deb" | tar -x -C root ./usr/bin/ping_pong
  rm -rf root/usr/share/{doc,man,locale,info}
  mkdir -p root/{dev,proc,sys,run,tmp,mnt,host,root,busybox,var/log,usr/local/bin,usr/lib/clusterd}
  cp root/usr/share/base-passwd/passwd.master root/etc/passwd
  cp root/usr/share/base-passwd/group.master root/etc/group
  for tool in $(root/bin/busybox --list); do ln -s /bin/busybox "root/busybox/$tool"; done
  # As the package clusterd installs them.
  "$packaged/libcmap.sh" "$PWD/root/usr/lib/clusterd/cmap"
  install "$packaged/dlm-helper" root/usr/lib/clusterd/
  echo /usr/lib/clusterd/cmap >root/etc/ld.so.conf.d/cluster-dlmd.conf
  ldconfig -r root
  # The files belong to the user who unpacked them, and a set-user-id program would run as that user.
  chmod -R ug-s root
  mke2fs -q -t ext4 -O ^has_journal,^metadata_csum -d root root.img 1G >/dev/null
}

# QEMU boots an uncompressed kernel directly, which saves each boot the seconds of decompressing it under emulation.
decompress_kernel() {
  local setup_sectors offset length
  setup_sectors=$(od -An -tu1 -j 497 -N 1 "$1")
  read -r offset length < <(od -An -tu4 -j 584 -N 8 "$1")
  # The header's fields are in the kernel's Documentation/arch/x86/boot.rst. The payload ends with its size, in 4 bytes.
  dd if="$1" of=payload iflag=skip_bytes,count_bytes skip=$(((setup_sectors + 1) * 512 + offset)) count=$((length - 4)) \
    bs=1M status=none
  if [ "$(od -An -tx1 -N 1 payload)" = ' fd' ]; then xz -dc payload; else zstd -dc payload; fi
}

# With lists of its own, so that this machine's apt never sees Debian 13.
use_backports() {
  mkdir -p backports/lists/partial
  "$here/debian-13.sh" | grep backports >backports/sources.list
  export APT_CONFIG=$PWD/backports/apt.conf
  cat >"$APT_CONFIG" <<END
Dir::Etc { SourceList "$PWD/backports/sources.list"; SourceParts "-"; };
Dir::State { Lists "$PWD/backports/lists"; status "/dev/null"; };
Dir::Cache "$PWD/backports";
END
  apt-get update -qq -o APT::Sandbox::User="$(id -un)" || fail "apt can't read Debian 13's backports"
}

build_kernel() (
  local kernel=$1 package release debs deb module
  [[ $kernel == 6.* ]] || use_backports
  package=$(apt-cache pkgnames "linux-image-$kernel." | grep -E '[0-9]-amd64$' | sort -V | tail -n 1) ||
    fail "apt offers no kernel $kernel; 6.x needs Debian 12's security suite, and later ones Debian 13's backports"
  release=${package#linux-image-}
  if [[ $kernel == 6.* ]]; then debs=$(download "$package"); else debs=$(download linux-{base,binary,modules}-"$release"); fi
  rm -rf "$kernel" && mkdir -p "$kernel"/initrd.d/{bin,dev,modules,lower,upper,root}
  for deb in $debs; do
    dpkg-deb --fsys-tarfile "$deb" | tar -x -C "$kernel" --wildcards --transform 's|^\./usr/|./|' '*/vmlinuz*' \
      "*/$release/modules.*" "${module_folders[@]/#/*/$release/kernel/}" 2>&1 | grep -v 'Not found in\|Exiting' >&2 || true
  done
  find "$kernel/lib" -name '*.ko.xz' -exec xz -d {} +
  kmod depmod -b "$kernel" "$release"
  decompress_kernel "$(find "$kernel" -type f -name 'vmlinuz*' -print -quit)" >"$kernel/vmlinux"

  cp root/bin/busybox "$kernel/initrd.d/bin/"
  kmod modprobe -C /dev/null -d "$PWD/$kernel" -S "$release" -a --show-depends "${boot_modules[@]}" |
    awk '$1 == "insmod" && !seen[$2]++ { print $2 }' >files
  while read -r module; do
    cp "$module" "$kernel/initrd.d/modules/"
    echo "/modules/${module##*/}"
  done <files >"$kernel/initrd.d/order"
  cat >"$kernel/initrd.d/init" <<'INIT'
#!/bin/busybox sh
set -e
/bin/busybox --install -s /bin
mount -t devtmpfs dev /dev
for module in $(cat /order); do insmod "$module"; done
mount -t ext4 -o ro /dev/vda /lower
mount -t tmpfs upper /upper
mkdir /upper/files /upper/work
mount -t overlay -o lowerdir=/lower,upperdir=/upper/files,workdir=/upper/work root /root
mount -t 9p -o trans=virtio,msize=262144 host /root/host
mount --move /dev /root/dev
exec switch_root /root /bin/bash /host/guest-init.sh
INIT
  chmod 755 "$kernel/initrd.d/init"
  (cd "$kernel/initrd.d" && find . | bin/busybox cpio -o -H newc -R 0:0 2>/dev/null) >"$kernel/initrd"
  rm -rf "${kernel:?}"/{initrd.d,boot}
)

build_worker() {
  local debs deb tool layer
  rm -rf worker && mkdir -p worker/{bin,lib,cni,images,all/layer/bin}
  debs=$(download containerd crun libyajl2 containernetworking-plugins python3-{grpcio,six} libabsl20220623 libc-ares2 libre2-9 \
    libstdc++6 dbus-daemon libdbus-1-3)
  for deb in $debs; do dpkg-deb -x "$deb" worker/all; done
  mv worker/all/usr/bin/{containerd,containerd-shim-runc-v2,ctr,crun,dbus-daemon} worker/bin/
  mv worker/all/{,usr/}lib/x86_64-linux-gnu/lib*.so* worker/lib/
  mv worker/all/usr/lib/python3/dist-packages worker/python
  mv worker/all/usr/lib/cni/{ptp,host-local,loopback} worker/cni/

  # The image of the tests' workloads, and of each pod's sandbox.
  cp root/bin/busybox worker/all/layer/bin/
  for tool in sh sleep; do ln -s busybox "worker/all/layer/bin/$tool"; done
  tar -c --owner 0 --group 0 -f worker/all/layer.tar -C worker/all/layer bin
  layer=$(sha256sum <worker/all/layer.tar)
  cat >worker/all/config.json <<END
{ "architecture": "amd64", "os": "linux", "config": { "Cmd": ["/bin/sleep", "365d"] },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:${layer%% *}"] } }
END
  echo '[{ "Config": "config.json", "RepoTags": ["busybox:test"], "Layers": ["layer.tar"] }]' >worker/all/manifest.json
  tar -c -f worker/images/busybox.tar -C worker/all manifest.json config.json layer.tar
  rm -rf worker/all
}

# update PART COMMAND...: the stamp is written last, so an interrupted build is repeated.
update() {
  local part=$1
  shift
  [ "$(cat "$part.stamp" 2>/dev/null)" = "$stamp" ] && return 0
  echo "cluster: unpacking the guests' $part in $PWD" >&2
  rm -f "$part.stamp"
  "$@"
  echo "$stamp" >"$part.stamp"
}

exec 9>lock
flock 9
trap 'rm -rf files partial payload' EXIT
stamp=$({ declare -p tools && declare -f build_root && cat "$packaged"/{libcmap.*,dlm-helper}; } | sha256sum)
update tools build_root
stamp=$({ declare -p boot_modules module_folders && declare -f build_kernel; } | sha256sum)
for kernel in "$@"; do [ "$kernel" = worker ] || update "kernel-$kernel" build_kernel "$kernel"; done
stamp=$(declare -f build_worker | sha256sum)
[[ " $* " != *" worker "* ]] || update worker build_worker
