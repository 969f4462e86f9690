#!/bin/sh
# Runs a command as a user who has only the package: stranger.sh HOME HIDDEN_FOLDER... -- COMMAND...
# It runs as nobody with an empty environment, with a loopback and processes of its own; HOME is its TMPDIR too.
# Fails if the command leaves a process behind.
set -eu
if [ $$ -ne 1 ]; then
  exec unshare --mount --net --pid --fork --kill-child --mount-proc sh "$0" "$@"
fi

home=$1
shift
while [ "$1" != -- ]; do
  mount -t tmpfs tmpfs "$1"
  shift
done
shift
ip link set lo up
chown 65534 "$home"
cd "$home"
setpriv --reuid=65534 --regid=65534 --clear-groups env -i PATH=/usr/bin:/bin HOME="$home" TMPDIR="$home" "$@"

if pgrep --list-full --uid 65534 --runstates D,R,S,T >&2; then
  echo "these processes were left behind" >&2
  exit 1
fi
