#!/bin/sh
# Makes a mock of a machine with cluster storage: machine.sh ROOT. ROOT/bin has the tools, which log to ROOT/log.
# As on a real one, each layer can be released only after those above it. /srv/a b is in use while ROOT/busy exists.
set -eu
cd "$1"
mkdir -p bin proc/self dev/vg etc/ld.so.conf.d sys/block/md0/md/bitmap sys/block/md1/md/bitmap
for space in fs UUID lvm_global lvm_vg array; do mkdir -p "sys/kernel/dlm/$space"; done
echo clustered >sys/block/md0/md/bitmap/metadata
echo 9:0 >sys/block/md0/dev
echo internal >sys/block/md1/md/bitmap/metadata
echo 9:1 >sys/block/md1/dev
ln -s /dev/null dev/vg/lv # device 1:3

gfs2() {
  mkdir -p "sys/fs/gfs2/$1/lock_module"
  echo "$2" >"sys/fs/gfs2/$1/id"
  echo "$3" >"sys/fs/gfs2/$1/lock_module/proto_name"
}
gfs2 dev:fs 8:16 lock_dlm
gfs2 sdc 8:32 lock_nolock

cat >proc/self/mountinfo <<'TEXT'
20 1 9:1 / / rw - ext4 /dev/md1 rw
21 20 8:16 / /srv/a\040b rw shared:1 - gfs2 /dev/sdb rw
22 20 8:32 / /srv/local rw - gfs2 /dev/sdc rw
23 20 8:48 / /srv/ocfs2 rw - ocfs2 /dev/sdd rw,heartbeat=none,cluster_stack=pcmk,coherency=full
24 20 8:64 / /srv/o2cb rw - ocfs2 /dev/sde rw,heartbeat=local
25 20 1:3 / /srv/ext4 rw - ext4 /dev/mapper/vg-lv rw
TEXT

tool() {
  # shellcheck disable=SC2016 # the tool expands it
  printf '#!/bin/sh\ncd %s\n%s\necho "%s $*" >>log\n' "$PWD" "$2" "$1" >"bin/$1"
  chmod +x "bin/$1"
}
# shellcheck disable=SC2016
tool umount 'case $1 in
  "/srv/a b") [ ! -e busy ] || exit 32; id=21; rm -r sys/kernel/dlm/fs ;;
  /srv/ocfs2) id=23; rm -r sys/kernel/dlm/UUID ;;
  /srv/ext4) id=25 ;;
esac
sed -i "/^${id:-0} /d" proc/self/mountinfo'
tool fuser '[ ! -e io-errors ] || exit 1; ls proc | grep -vx self'
tool vgchange '! grep -q vg-lv proc/self/mountinfo && rm dev/vg/lv || exit 5'
tool lvmlockctl '[ -e dev/vg/lv ] || rm -r sys/kernel/dlm/lvm_*'
tool mdadm '[ ! -e sys/kernel/dlm/lvm_vg ] && rm -r sys/block/md0 sys/kernel/dlm/array || exit 1'
tool ldconfig '[ ! -e read-only ] || exit 1'
tool modprobe ''
tool sleep 'exit 0'
