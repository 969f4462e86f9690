#!/bin/bash
# One Pacemaker node, beside others on this machine. FOLDER is the node's, and is named like it.
#   boot FOLDER          runs it in the caller's network namespace, with corosync.conf, authkey and cib.xml of the parent folder
#   leader FOLDER COUNT  prints the DC, if it is idle, all nodes are online, and COUNT resources are started
#   add FOLDER XML       restores the default dc-deadtime, and merges XML into the configuration
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin
folder=$2

inside() {
  local pid
  pid=$(<"$folder/unshare.pid")
  timeout 10 nsenter --target "$pid" --mount --net --uts --ipc --pid="/proc/$pid/ns/pid_for_children" -- "$@"
}

# private PATH OWNER
private() {
  install -d -o "$2" -g haclient "$folder/root$1"
  mount --bind "$folder/root$1" "$1"
}

case "$1" in
  boot)
    echo $$ >"$folder/unshare.pid"
    exec unshare --mount --uts --ipc --pid --fork --mount-proc -- bash "$0" init "$folder" ;;
  init)
    # A Pacemaker that panics writes to sysrq-trigger and calls reboot(2). Neither may reach this machine.
    [ $$ -eq 1 ] || exit 1
    [ ! -e /proc/sysrq-trigger ] || mount --bind -o ro /proc/sysrq-trigger /proc/sysrq-trigger
    mount --bind -o ro /proc/sys /proc/sys
    hostname "${folder##*/}"
    mount -t tmpfs -o mode=755 tmpfs /run
    mount -t tmpfs tmpfs /dev/shm
    private /etc/corosync root
    private /var/lib/corosync root
    private /var/log/corosync root
    private /var/lib/pacemaker hacluster
    private /var/log/pacemaker hacluster
    install -d /run/resource-agents
    install -d -o hacluster -g haclient /var/lib/pacemaker/{blackbox,cib,cores,pengine}
    install -m 600 "$folder"/../{corosync.conf,authkey} /etc/corosync
    install -m 600 -o hacluster -g haclient "$folder/../cib.xml" /var/lib/pacemaker/cib
    setpriv --bounding-set -sys_boot corosync -f &

    # Pacemaker would fence a node that has not yet joined the ring.
    until [[ $(corosync-quorumtool -s 2>&1) =~ Nodes:\ +3 ]]; do sleep 0.2; done
    setpriv --bounding-set -sys_boot pacemakerd &
    wait ;;
  leader)
    status=$(inside crm_mon --one-shot 2>&1) || exit 0
    [[ $status == *'Online: [ n1 n2 n3 ]'* && $(grep -c 'Started n' <<<"$status") -eq $3 ]] || exit 0
    [[ $status =~ Current\ DC:\ (n[0-9]) ]] || exit 0
    [[ $(inside crmadmin --status "${BASH_REMATCH[1]}" 2>&1) != *S_IDLE* ]] || echo "${BASH_REMATCH[1]}" ;;
  add)
    inside crm_attribute --type crm_config --name dc-deadtime --delete
    inside cibadmin --modify --allow-create --scope configuration --xml-text "$3" ;;
esac
