# shellcheck shell=bash
# Steps of ServiceTests, for a guest's shell. n1 and n2 share a logical volume, and mount a folder that n3 exports.

export_folder() {
  mkdir -p /srv/export/from-n3
  echo '/srv/export 10.0.0.0/24(ro,no_subtree_check)' >/etc/exports
  systemctl start nfs-server
}

prepare() {
  echo 'global { system_id_source = "uname" }' >/etc/lvm/lvmlocal.conf
  mkdir -p /srv/{files,view,remote}
}

create_volume() {
  vgcreate --setautoactivation n files /dev/disk/by-id/virtio-lvm
  lvcreate --yes --size 32M --name data files
  mkfs.ext4 -q /dev/files/data
  vgchange --activate n files
}

define() {
  local timeouts='startTimeout: 90s, stopTimeout: 90s, checkTimeout: 90s'
  cat >files.yaml <<END
services:
  files:
    nodes: [n1, n2]
    prefer: [n1]
    checkEvery: 5m
    resources:
      - { agent: LVM-activate, $timeouts, parameters: { vgname: files, vg_access_mode: system_id } }
      - { name: disk, agent: Filesystem, $timeouts, parameters: { device: /dev/files/data, directory: /srv/files, fstype: ext4 } }
      - { name: view, agent: Filesystem, $timeouts,
          parameters: { device: /srv/files, directory: /srv/view, fstype: none, options: bind } }
      - { name: remote, agent: Filesystem, $timeouts,
          parameters: { device: "10.0.0.3:/srv/export", directory: /srv/remote, fstype: nfs } }
END
  # An emulated CPU may take longer to describe the agents than the command waits.
  await command clusterctl service apply -f files.yaml
  clusterctl service apply -f files.yaml --wait --timeout 240
}

# The prober has a copy of the mounts, as any sandboxed unit does.
write_and_move_to() {
  test -d /srv/remote/from-n3
  hostname >>/srv/view/writers
  echo "written by $(xargs </srv/files/writers)"
  systemd-run --unit=prober --property=PrivateTmp=yes --property=RuntimeMaxSec=300 \
    sh -c 'while sleep 2; do udevadm trigger --action=change /dev/files/data; done'
  clusterctl service move files "$1" --wait --timeout 240
  systemctl is-active prober
  systemctl stop prober
  test ! -e /dev/files/data
  if shows 'files.*leftover' journalctl --boot --unit=cluster-services; then return 1; fi
}
