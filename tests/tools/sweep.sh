#!/usr/bin/env bash
# Sourced by a script that runs tests: once that script has ended, even by SIGKILL, so do all processes that it started.
#
# They inherit a random number, the mark, as their RLIMIT_RSS, which Linux does not enforce. Unlike a process group or a
# variable, it survives setsid and env -i. A detached copy of this file waits for the end: sweep.sh PROCESS MARK.
if [ "${BASH_SOURCE[0]}" != "$0" ]; then
  # A run within a run keeps the mark of the outer one.
  if [ "${CLUSTER_TEST_MARK:-}" != "$(ulimit -S -m)" ]; then
    export CLUSTER_TEST_MARK=$((1 << 45 | RANDOM << 30 | RANDOM << 15 | RANDOM))
    setsid --fork "${BASH_SOURCE[0]}" $$ "$CLUSTER_TEST_MARK" </dev/null &>/dev/null
    ulimit -S -m "$CLUSTER_TEST_MARK" || echo "cluster: RLIMIT_RSS has a hard limit, so a killed run can leave processes" >&2
  fi
  # Another build must not take over a node of MSBuild that ends with this run.
  export MSBUILDDISABLENODEREUSE=1
  return
fi

set -u
readonly run=$1 mark=$2 state=3 start_time=22 ignored_signals=33

# field PROCESS NUMBER: of /proc/PID/stat, as proc(5) numbers them.
field() {
  local line fields
  { read -r line <"/proc/$1/stat"; } 2>/dev/null || return 1
  read -ra fields <<<"${line##*) }"
  echo "${fields[$2 - 3]}"
}

lives() {
  [[ $(field "$1" $state) == [^ZX] ]]
}

# marked [SIGNALS]: those that live, and ignore none of the signals in that mask.
marked() {
  local process
  grep -lsE "^Max resident set +$((mark * 1024)) " /proc/[0-9]*/limits | while IFS=/ read -r _ _ process _; do
    if lives "$process" && ! (($(field "$process" $ignored_signals || echo 0) & ${1:-0})); then echo "$process"; fi
  done
}

# await SECONDS: until none is left.
await() {
  local end=$((SECONDS + $1))
  while [ -n "$(marked)" ] && [ "$SECONDS" -lt "$end" ]; do sleep 0.2; done
}

# signal NAME [SIGNALS]
signal() {
  local process
  for process in $(marked "${2:-0}"); do kill "-$1" "$process" 2>/dev/null; done
}

started=$(field "$run" $start_time)
while lives "$run" && [ "$(field "$run" $start_time)" = "$started" ]; do sleep 1; done

# What a test has paused could not clean up.
signal TERM
signal CONT
await 5

# A process that ignores SIGTERM undoes something once the others have ended, such as the freezing of a disk.
signal KILL $((1 << (15 - 1)))
await 2

# Again and again, because one may have forked meanwhile.
for _ in {1..20}; do
  [ -n "$(marked)" ] || break
  signal KILL
  sleep 0.1
done
