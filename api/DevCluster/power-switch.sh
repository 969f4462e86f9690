#!/bin/bash
# The power switch behind one node's BMC. "power-switch get power" prints power:1 or power:0, "power-switch set power 0|1" switches.
# A node is a process group (its number is in the file pgid beside this script); zombies are dead. What it did stands in the file power.done:
# an order that comes twice, as a BMC is asked again when it is slow, is done once.
# A node that machine.sh boots also has every process with its mark, in whatever group.
# A reading of a running node starts no further process: a hundred BMCs may share the machine with their nodes.
case $0 in /*) here=${0%/*} ;; *) here=$(cd "$(dirname "$0")" && pwd) ;; esac

# Prints the node's marked processes.
marked() {
  local file line
  [ -n "$mark" ] || return 0
  while read -r file; do
    { read -r line <"${file%limits}stat"; } 2>/dev/null && [[ ${line##*) } != [ZX]* ]] && echo "${line%% *}"
  done < <(grep -lsE "^Max file locks +$mark " /proc/[0-9]*/limits)
}

# Looks again until it finds no new process, because one may have forked meanwhile.
signal_marked() {
  local process again=$mark seen=()
  while [ -n "$again" ]; do
    again=
    for process in $(marked); do
      [ -n "${seen[process]}" ] || { kill "-$1" "$process" 2>/dev/null; seen[process]=1 again=1; }
    done
  done
}

alive() {
  [ -f "$here/pgid" ] || return 1
  group=$(<"$here/pgid") mark=''
  [ ! -f "$here/mark" ] || mark=$(<"$here/mark")
  # After a power-off, another program may get the group's number.
  local limits=''
  { read -r -d '' limits <"/proc/$group/limits"; } 2>/dev/null
  [[ -z $mark || -z $limits || $limits == *" $mark "* ]] || group=none
  group_lives || [ -n "$(marked)" ]
}

group_lives() {
  local line member
  kill -0 -- "-$group" 2>/dev/null || return 1
  # The boot script leads the group. Mostly it lives when anything does, and a BMC that has to look at every process of a busy machine answers too late.
  member="[)] [^ZX] [0-9]+ $group "
  { read -r line <"/proc/$group/stat"; } 2>/dev/null && [[ $line =~ $member ]] && return 0
  grep -qsE "$member" /proc/[0-9]*/stat
}

case "$1 $2 $3" in
  "get power "*)
    if alive; then echo power:1; else echo power:0; fi ;;
  "set power 0"*)
    if alive; then
      echo off >>"$here/power.done"
      [ -z "$mark" ] || kill -STOP -- "-$group" 2>/dev/null
      # Removes what else the machine loses with its power, such as an address, before it can be reported as off.
      [ ! -x "$here/power-lost" ] || { signal_marked STOP; "$here/power-lost"; }
      signal_marked KILL
      kill -KILL -- "-$group" 2>/dev/null
    fi ;;
  "set power 1"*)
    # Killed processes take a moment to end, and must not pass for a machine that is on already.
    if [ "$(tail -n 1 "$here/power.done" 2>/dev/null)" = off ]; then
      for _ in {1..100}; do alive || break; sleep 0.05; done
    fi
    if ! alive; then
      echo on >>"$here/power.done"
      rm -f "$here/pgid"
      if [ -x "$here/machine" ]; then set -- ./machine boot; else set -- ./boot; fi
      # A machine of its own: new session, nothing inherited from the BMC, its own process group.
      (cd "$here" && exec setsid "$@" </dev/null >>"$here/console.log" 2>&1 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-) &
      for _ in $(seq 3000); do [ -s "$here/pgid" ] && break; sleep 0.01; done
    fi ;;
  *)
    echo "usage: power-switch get power | set power 0|1" >&2
    exit 1 ;;
esac
exit 0
