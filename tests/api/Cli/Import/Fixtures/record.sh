#!/bin/sh
# Writes cib.xml and stonith.txt into a folder with the real pcs and cibadmin. Both work on a file: no cluster is involved.
set -eu
cd "$1"
export CIB_file="$PWD/work.xml"
cibadmin --empty >"$CIB_file"
for id in 1 2 3; do
  cibadmin --create --scope nodes --xml-text "<node id=\"$id\" uname=\"n$id\"/>"
done
on_file() { pcs -f "$CIB_file" "$@"; }
on_file stonith create bmc-n1 fence_ipmilan ip=127.0.1.1 lanplus=1 username=fencer "password=it's \"a\" <secret> \$1" \
  pcmk_host_list=n1 pcmk_delay_base=5s op monitor interval=2min
on_file stonith create bmc-n2 fence_ipmilan ipaddr=127.0.1.2 login=fencer passwd=old-secret power_wait=4 pcmk_host_list=n2 \
  pcmk_reboot_timeout=90s
on_file stonith create pdu-a fence_apc_snmp ip=127.0.2.1 community=pdu-secret 'pcmk_host_map=n1:1;n2:2;n3:3,4'
on_file stonith create pdu-b fence_apc_snmp ip=127.0.2.2 community=pdu-secret 'pcmk_host_map=n1=1 n2=2'
on_file stonith create host fence_virsh ip=127.0.3.1 username=root identity_file=/root/.ssh/id_fence \
  'pcmk_host_map=n3:web\ 3' --disabled
on_file stonith create disks fence_scsi devices=/dev/disk/by-id/none 'pcmk_host_list=n1 n2' meta provides=unfencing
on_file node attribute n2 rack=7
on_file stonith level add 1 n1 bmc-n1
on_file stonith level add 2 n1 pdu-a,pdu-b
on_file stonith level add 1 attrib%rack=7 bmc-n2
on_file stonith level add 3 attrib%rack=7 disks
on_file property set stonith-timeout=2min no-quorum-policy=freeze --force
on_file resource create web ocf:pacemaker:Dummy
on_file constraint location bmc-n1 avoids n1
cibadmin -Q >cib.xml
on_file stonith config --output-format=cmd >stonith.txt
rm "$CIB_file"
