#!/bin/bash
# A guest's service manager: svc start|stop|restart|pid|wait NAME, or svc kill NAME [SIGNAL].
# /host/$NODE/services/NAME holds the command. It is started again unless it was stopped, exited with 0, or can never work.
set -u
name=${2:?usage: svc start|stop|restart|kill|pid|wait NAME}
state=/run/svc/$name

supervise() {
  local status
  # The receiving end of sd_notify(3).
  if [ ! -S "$state.socket" ]; then
    socat -u "UNIX-RECV:$state.socket" "OPEN:$state.notified,creat,append" 9>&- &
    until [ -S "$state.socket" ]; do sleep 0.02; done
  fi
  while [ -e "$state.wanted" ]; do
    : >"$state.notified"
    NOTIFY_SOCKET=$state.socket bash "/host/$NODE/services/$name" 9>&- &
    echo $! >"$state.pid"
    wait $!
    status=$?
    rm "$state.pid"
    : >"$state.notified"
    echo "svc: $name exited with $status"
    case $status in 0 | 2 | 126 | 127) rm -f "$state.wanted" ;; esac
    [ ! -e "$state.wanted" ] || sleep 0.3
  done
}

start() {
  [ -f "/host/$NODE/services/$name" ] || { echo "svc: there is no service $name" >&2; exit 2; }
  : >"$state.wanted"
  exec 9>"$state.lock"
  flock -n 9 || return 0
  set -m
  supervise </dev/null >>"/host/$NODE/$name.log" 2>&1 &
  set +m
  exec 9>&-
}

stop() {
  local signalled=
  rm -f "$state.wanted"
  until flock -w 0.05 "$state.lock" true; do
    [ -n "$signalled" ] || [ ! -s "$state.pid" ] || { kill "$(<"$state.pid")" && signalled=1; }
  done
}

wait_until_ready() {
  until [ -e "$state.notified" ] && [[ $(<"$state.notified") == *READY=1* ]]; do
    [ -e "$state.wanted" ] || { echo "svc: $name is not running; see $name.log" >&2; exit 1; }
    sleep 0.3
  done
}

case $1 in
  start) start ;;
  stop) stop ;;
  restart) stop && start ;;
  kill)
    case ${3:-KILL} in KILL | TERM | INT | 9 | 15) : >"$state.notified" ;; esac
    kill -s "${3:-KILL}" "$(<"$state.pid")" ;;
  pid) cat "$state.pid" ;;
  wait) wait_until_ready ;;
  *) echo "svc: unknown command $1" >&2; exit 2 ;;
esac
