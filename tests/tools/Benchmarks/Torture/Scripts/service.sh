#!/bin/bash
# The torture's service. Its daemon writes to the journal, and holds a file lock of the host that even a hung copy keeps.
set -eu
cd -P /run/machine

runs() {
  ! flock --shared --nonblock /run/service.alive true
}

case $1 in
  start)
    [ ! -e resource-broken ] || exit 1
    : >/run/service.wanted
    runs || { rm -f /run/service.ready && setsid --fork "$0" serve </dev/null >/dev/null 2>&1; }
    until [ -e /run/service.ready ]; do sleep 0.1; done ;;
  serve)
    exec 7>>../shared/journal 8>/run/service.alive 9>../shared/service.guard
    flock 8
    flock --wait 1 9 || echo "${PWD##*/} clash service" >&7
    copy=$SRANDOM
    while [ -e /run/service.wanted ]; do
      echo "${PWD##*/} use service $copy" >&7
      : >/run/service.ready
      sleep 0.3 8>&- 9>&-
    done ;;
  stop)
    # Long enough for a fault to strike meanwhile.
    ! runs || sleep 2
    rm -f /run/service.wanted
    flock --shared /run/service.alive true ;;
  check)
    runs || exit 1
    [ ! -e resource-broken ] || exit 2 ;;
  condition)
    [ ! -e condition-unmet ] ;;
  *)
    echo "usage: service.sh start|stop|check|condition" >&2
    exit 2 ;;
esac
