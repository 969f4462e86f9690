#!/bin/sh
# Writes services.xml into a folder with the real pcs and cibadmin. Both work on a file: no cluster is involved.
set -eu
cd "$1"
export CIB_file="$PWD/work.xml"
cibadmin --empty >"$CIB_file"
for id in 1 2 3; do
  cibadmin --create --scope nodes --xml-text "<node id=\"$id\" uname=\"n$id\"/>"
done
on_file() { pcs -f "$CIB_file" "$@"; }
create() { on_file resource create "$@"; }
create disk ocf:heartbeat:Filesystem device=/dev/disk/by-id/none "directory=/srv/it's: #1" fstype=ext4 --group db
create pg ocf:heartbeat:pgsql monitor_user=check monitor_password=hunter2 op stop timeout=3min --group db
create address ocf:heartbeat:IPaddr2 ip=192.0.2.10 cidr_netmask=24 --group db
on_file resource meta db migration-threshold=3 resource-stickiness=INFINITY
on_file constraint location db prefers n2=100 n1=50
on_file constraint location db avoids n3
create site systemd:nginx op monitor interval=30s stop timeout=90s on-fail=block --force
on_file constraint location site prefers n3
create state ocf:heartbeat:Stateful promotable
create writer ocf:heartbeat:IPaddr2 ip=192.0.2.11
on_file constraint colocation add writer with Promoted state-clone
create first ocf:heartbeat:Dummy
create second ocf:heartbeat:Dummy
on_file constraint order set first second
create ruled ocf:heartbeat:Dummy
on_file constraint location ruled rule score=-INFINITY not_defined pingd
create off ocf:heartbeat:Dummy --disabled
cibadmin -Q >services.xml
rm "$CIB_file"
