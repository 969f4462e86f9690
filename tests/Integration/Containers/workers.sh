# shellcheck shell=bash
# Workers and their containers, for ContainerTests. Needs CLUSTERD, LOCKD, CLUSTERCTL, RUNTIME, WORKERS and the array ports.
# shellcheck disable=SC2016,SC2154

declare -A started
trap 'finish $?' EXIT
chmod 755 .
mkdir -m 777 volume
umask 022
install -m 666 /dev/null volume/alive

finish() {
  set +e
  [ "$1" = 0 ] || { echo "failed: $BASH_COMMAND"; tail -n 40 ./*.log; }
  for job in $(jobs -pr); do
    for process in $(pgrep -P "$job") "$job"; do kill -9 "$process"; done
  done
  wait
}

await() {
  local end=$((SECONDS + 90))
  until "$@"; do
    ((SECONDS < end)) || { echo "in vain: $*"; exit 99; }
    sleep 0.1
  done
}

configure() {
  mkdir -p "n$1/lockd"
  cat > "n$1/clusterd.yaml" <<END
cluster: workers
node: n$1
dataDirectory: ./data
peerTls: plain
timing: { profile: wan, tolerance: ${TOLERANCE:-120s} }
api: { listen: "127.0.0.1:${ports[$1 + 2]}", socket: ./api.sock }
members: { socket: ./members.sock }
nodes:
END
  for each in $(seq "$WORKERS"); do
    echo "  - { id: $each, name: n$each, address: \"127.0.0.1:${ports[each - 1]}\" }" >> "n$1/clusterd.yaml"
  done
}

# The checkout and the runtime may lie in folders that only root can enter.
mounts='mount -t tmpfs tmpfs /run; mkdir /run/lockd /run/bin /run/dotnet
  mount --bind -o "$1" "$2/lockd" /run/lockd; mount --bind "${CLUSTERCTL%/*}" /run/bin; mount --bind "$RUNTIME" /run/dotnet
  shift 2; export PATH=/run/bin:$PATH DOTNET_ROOT=/run/dotnet DOTNET_EnableDiagnostics=0
  exec setpriv --bounding-set=-all --inh-caps=-all --no-new-privs "$@"'

# daemon NAME NODE COMMAND: root without any capability, in the host's PID and network namespaces.
daemon() {
  unshare --mount sh -ec "$mounts" - rw "$2" "${@:3}" > "$1-$2.out" 2>> "$1-$2.log" &
  started[$1-$2]=$!
}

clusterd() { daemon clusterd "$1" "$CLUSTERD" --config "$1/clusterd.yaml" --hand-over --stop-socket /run/lockd/stop.sock; }

lockd() {
  daemon lockd "$1" "$LOCKD" --membership-socket "$PWD/$1/members.sock" --client-socket /run/lockd/lockd.sock \
    --grpc-socket /run/lockd/grpc.sock --stop-socket /run/lockd/stop.sock --socket-mode 666 --listen 127.0.0.1:0 \
    --replay-window 600 --stay
}

# up NODE...: starts both containers of each, and waits until they serve.
up() {
  for node; do
    rm -f ./*-"$node".out
    lockd "$node"
    clusterd "$node"
  done
  for node; do
    await grep -qs ready "lockd-$node.out"
    await grep -qs ready "clusterd-$node.out"
  done
}

# stop SIGNAL CONTAINER...: leaves their exit codes in $codes.
stop() {
  local code began=$SECONDS
  codes=
  for name in "${@:2}"; do kill "-$1" "${started[$name]}"; done
  for name in "${@:2}"; do
    await test ! -e "/proc/${started[$name]}"
    wait "${started[$name]}" && code=0 || code=$?
    codes+=$code
  done
  echo "$*: exit codes $codes after $((SECONDS - began)) s"
}

# pod NAME NODE COMMAND: an ordinary user in namespaces of its own, with lockd's folder read-only.
pod() {
  unshare --pid --mount --net --fork --mount-proc sh -ec "$mounts" - ro "$2" --reuid 4711 --regid 4711 --clear-groups \
    env NAME="$1" "${@:3}" &> "$1.log" &
  started[$1]=$!
}

init_of() { pgrep -P "${started[$1]}"; }

ctl() { USER=tester "$CLUSTERCTL" --endpoint "unix:$PWD/$1/api.sock" "${@:2}"; }

is_awaited() { ctl "$1" locks default --resources --json | grep -i '"waiting"[,}]' > /dev/null; }

# All processes of the work share one flock, so the next holder sees whether any is left.
cat > work <<'END'
exec 9< volume/alive
flock -n 9 || { echo overlap > "volume/$NAME"; exit 1; }
setsid sleep 600 &
echo alone > "volume/$NAME"
wait
END

works() { await test -s "volume/$1"; grep -q alone "volume/$1"; }

# The first pod still works, and the second waits on this node.
is_kept() { await is_awaited "$1"; test ! -e volume/second; if flock -n volume/alive true; then return 1; fi; }

for number in $(seq "$WORKERS"); do configure "$number"; done
