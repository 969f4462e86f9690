#!/bin/bash
# The steps of ScsiTests, in the operator's shell: scsi-cluster.sh AGENT CLUSTERD CLUSTERCTL.
# n1 and n2 share the disk, and n3 is an arbiter. The daemons and the agents run here, because an emulated CPU would spend a
# probe's deadline on starting Python. Each SCSI command of a node runs in its guest, which can write whatever its daemon does.
set -euo pipefail
agent=$1 clusterd=$2 clusterctl=$3
mkdir "$agent"
cd "$agent"
declare -A pids
export CLUSTER_WHO=ada TMPDIR=$PWD

ctl() { timeout 30 "$clusterctl" --endpoint "unix:$PWD/n1/api.sock" "$@"; }
guest() { timeout 60 ssh -S "$PWD/$1/ssh" "$1" bash /host/scsi-guest.sh "$2"; }
step() { echo "== [$SECONDS s] $agent: $*"; }

# shows PATTERN COMMAND...
shows() {
  local output
  output=$("${@:2}" 2>&1) || true
  echo "$output"
  [[ $output =~ $1 ]]
}

# All waits end before the test's limit for a command, so that the logs are printed.
await() {
  while ((SECONDS < 240)); do
    shows "$@" >/dev/null && return
    sleep 1
  done
  echo "waited in vain for '$1' from: ${*:2}"
  shows "$@"
}

finish() {
  local code=$?
  set +e
  ctl fence history
  if ((code != 0)); then
    ctl status
    ctl readiness n1
    ctl readiness n2
    tail -n 40 n?/log commands
  fi
  kill -9 "${pids[@]}"
  wait 2>/dev/null
  exit "$code"
}
trap finish EXIT

# Each boot has its own /run, where the agents keep the node's key.
boot() {
  # shellcheck disable=SC2016 # the inner shell expands these
  CLUSTER_BOOT_ID=$1-$SECONDS unshare --mount sh -c 'mount -t tmpfs run /run && echo "$0" >/run/node && exec "$@"' \
    "$1" "$clusterd" --config "$PWD/$1/clusterd.yaml" >>"$1/log" 2>&1 &
  pids[$1]=$!
}

crash() {
  kill -9 "${pids[$1]}"
  wait "${pids[$1]}" 2>/dev/null || true
  unset "pids[$1]"
}

# The arbiter has no disk, so each node can be fenced from the other only.
await_members() {
  await 'level 1 works from n2.*level 1 works from n1' ctl readiness
  shows accepted guest n1 try_write
  shows accepted guest n2 try_write
}

lose_reservation() {
  guest n1 restart_array
  await accepted guest n1 try_write
  await accepted guest n2 try_write
  guest n1 await_paths
  guest n2 await_paths
}

# The agents only check that this is a block device. No driver has its number.
mknod lun b 0 0
for tool in sg_persist sg_turs mpathpersist; do
  cat >$tool <<END
#!/bin/bash
node=\$(</run/node)
[ "\$node" != n3 ] || exit 1
'$(command -v ssh)' -n -S "$PWD/\$node/ssh" "\$node" $tool "\${@/#*\\/lun//dev/shared}"
code=\$?
echo "\$(date +%T) \$node $tool \$*: \$code" >>'$PWD/commands'
exit \$code
END
  chmod 700 $tool
done
tools=(-p "sg_persist_path=$PWD/sg_persist" -p "sg_turs_path=$PWD/sg_turs")
[ "$agent" = fence_scsi ] || tools=(-p "mpathpersist_path=$PWD/mpathpersist")

for node in n1 n2 n3; do
  mkdir $node
  cat >$node/clusterd.yaml <<END
cluster: san
node: $node
nodes:
  - { id: 1, name: n1, address: "127.0.0.1:7101" }
  - { id: 2, name: n2, address: "127.0.0.1:7102" }
  - { id: 3, name: n3, address: "127.0.0.1:7103", arbiter: true }
dataDirectory: data
peerTls: plain
timing: { profile: wan, tolerance: 0s }
api: { listen: "127.0.0.1:720${node#n}", socket: api.sock }
members: { socket: members.sock }
END
  boot $node
done
for node in n1 n2; do
  ssh -n -M -N -S "$PWD/$node/ssh" $node &>/dev/null &
  pids[ssh-$node]=$!
done
lose_reservation
await ' up .* up .* up ' ctl nodes

step "adding the devices unfences the members"
for node in n1 n2; do
  # Probes are rare, so that each step decides what notices a loss.
  await Added ctl device add disk-$node --agent "exec:$agent" --targets $node -p "key=abc${node#n}" -p "devices=$PWD/lun" \
    "${tools[@]}" --probe-every 1h --off-timeout 60s --on-timeout 30s
done
await_members

step "a failed node is cut off, and unfenced after its reboot"
crash n2
await 'fabric-cut +fenced' ctl fence history n2 --limit 1
shows refused guest n2 try_write
shows accepted guest n1 try_write
boot n2
await unfenced ctl fence history n2 --limit 1
await_members

step "a probe finds that the array has forgotten, and the members are unfenced again"
lose_reservation
ctl device probe disk-n2 || true
await 'a disk of .* lost .*unfenced' ctl fence history n1 --limit 1
await 'a disk of .* lost .*unfenced' ctl fence history n2 --limit 1
await_members

step "a node fails before any probe: its cut counts only when the reservation is back"
lose_reservation
crash n2
await fabric-cut ctl fence history n2 --limit 1
shows refused guest n2 try_write
shows accepted guest n1 try_write
step passed
