#!/bin/bash
# One simulated machine, whose folder holds this script. Each step is an exec, so a command keeps the process id.
#   machine boot            for the power switch: runs ./boot with a new boot id and an empty folder run
#   machine run COMMAND...  runs a command as a process of the present boot
# With a network namespace, whose path is in the file namespace, run is also its /run, and the kernel shows it that boot id.
#
# The processes of a boot have a random number, the mark, as their RLIMIT_LOCKS, which Linux does not enforce. Unlike a process
# group or a variable, it survives setsid and env -i. Unlike a PID namespace, it needs no root, and hides no client from lockd.
set -eu
here=${0%/*}

case $1 in
  boot)
    read -r id </proc/sys/kernel/random/uuid
    echo "$id" >boot-id
    echo $((16#1${id:24})) >mark.new && mv mark.new mark
    ulimit -S -x "$(<mark)" || { : >mark && echo "RLIMIT_LOCKS has a hard limit, so a power-off ends only the group" >&2; }
    mkdir -p run
    rm -rf run/* run/.[!.]*
    export CLUSTER_BOOT_ID=$id
    [ -f namespace ] || exec ./boot
    exec nsenter --net="$(<namespace)" -- unshare --mount -- "$0" mount ;;
  mount)
    resolver=$(readlink -e /etc/resolv.conf) || true
    [[ $resolver != /run/* ]] || install -D -m 644 "$resolver" ".$resolver"
    mount -n --bind boot-id /proc/sys/kernel/random/boot_id
    mount -n --bind run /run
    exec ./boot ;;
  run)
    shift
    leader=$(<"$here/pgid") mark=$(<"$here/mark") id=$(<"$here/boot-id")
    export CLUSTER_BOOT_ID=$id

    # The mark comes before the check, so a power-off either finds this process or is noticed by it.
    ulimit -S -x "$mark"
    while grep -qs '^State:.T' "/proc/$leader/status"; do sleep 0.1; done
    if ! grep -qsE "^Max file locks +$mark " "/proc/$leader/limits" || [ ! -e "/proc/$leader/cwd" ]; then
      echo "the machine in $here is off; switch it on first" >&2
      exit 255
    fi
    [ -f "$here/namespace" ] || exec "$@"
    exec nsenter --target "$leader" --net --mount -- env --chdir="$PWD" "$@" ;;
  *)
    echo "usage: machine boot | run COMMAND..." >&2
    exit 2 ;;
esac
