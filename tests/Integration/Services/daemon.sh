#!/bin/bash
# daemon.sh CLUSTERCTL CLUSTERD ARGUMENT...: what a node's boot script runs in place of clusterd, in the node's folder.
# Once per boot it also starts the supervisor, which so is in the process group that hangs and is switched off.
clusterctl=$1
shift

# Stands in for the unit cluster-services. The folder volatile stands in for /run.
supervise() {
  export HA_RSCTMP=$PWD/volatile HA_VARRUN=$PWD/volatile
  while true; do
    if [ ! -e volatile/supervisor-held ]; then
      echo "$(date -u +%T.%3N) starting the supervisor"
      "$clusterctl" service supervise --endpoint "unix:$PWD/run/api.sock" --membership-socket "$PWD/run/members.sock" \
        --state-directory "$PWD/volatile/services" &
      echo $! >volatile/supervisor.pid
      wait $!
      code=$?
      echo "$(date -u +%T.%3N) the supervisor has exited with $code"
    fi
    sleep 0.2
  done
}

if mkdir volatile 2>/dev/null; then
  (supervise >>supervisor.log 2>&1 &)
fi
exec "$@"
