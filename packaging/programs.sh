#!/usr/bin/env bash
# Builds programs as they are shipped: packaging/programs.sh DIR NAME... (clusterd, lockd, clusterctl, cluster-dlmd, clusterd-plugins). The first four are compiled to machine code: they
# need no runtime, start at once and take little memory. clusterd-plugins loads plug-ins of others, which only the .NET runtime can; it has that in itself.
# Programs that CLUSTER_PROGRAMS already holds are taken from there. Exit codes: 0 done, 1 failed, 2 wrong usage, 3 the compiler or the runtime could not be fetched.
set -euo pipefail
[ $# -ge 2 ] && [ -n "$1" ] || { echo "usage: packaging/programs.sh DIR NAME..." >&2; exit 2; }
mkdir -p "$1"
out=$(cd "$1" && pwd)
shift
cd "$(dirname "${BASH_SOURCE[0]}")/.."
logs=$(mktemp -d)
trap 'rm -rf "$logs"' EXIT

declare -A projects=(
  [clusterd]=api/Server/Cluster.Api.Server.csproj
  [clusterctl]=api/Cli/Cluster.Api.Cli.csproj
  [lockd]=dlm-adapter/UserSpace/Server/Cluster.Locks.UserSpace.Server.csproj
  [cluster-dlmd]=dlm-adapter/LinuxKernel/Cluster.Locks.LinuxKernel.csproj
  [clusterd-plugins]=fencing-agents/PlugInHost/Cluster.Fencing.PlugInHost.csproj
)

# What is built here lies apart from the usual bin/ and obj/, which are for no particular platform. Stack traces name no folder of the builder's machine (PathMap).
run() {
  local verb=$1 name=$2
  shift 2
  dotnet "$verb" "${projects[$name]}" -c Release -r linux-x64 "$@" --artifacts-path "$PWD/artifacts/programs" -nologo -v quiet \
    -p:WithoutMutants=true -p:RunAnalyzers=false -p:EnableSourceLink=false "-p:PathMap=$PWD=/clusterd" \
    >"$logs/$name" 2>&1 && return 0
  cat "$logs/$name" >&2
  echo "cluster: building $name failed" >&2
  if grep -qE 'error NU1(101|102|301)' "$logs/$name"; then exit 3; fi
  exit 1
}

ship() {
  local name=$1
  run publish "$@"
  # Under another name first: a program that runs can't be written to.
  cp "artifacts/programs/publish/$(basename "${projects[$name]}" .csproj)/release_linux-x64/$name" "$out/$name.new"
  mv "$out/$name.new" "$out/$name"
  printf '%5d s  %s\n' "$SECONDS" "$name" >&2
}

native=()
for name in "$@"; do
  if [ -n "${CLUSTER_PROGRAMS:-}" ] && [ -x "$CLUSTER_PROGRAMS/$name" ]; then
    cp "$CLUSTER_PROGRAMS/$name" "$out/"
  elif [ -z "${projects[$name]:-}" ]; then
    echo "cluster: unknown program '$name'; choose from clusterd, lockd, clusterctl, cluster-dlmd, clusterd-plugins" >&2
    exit 2
  elif [ "$name" = clusterd-plugins ]; then
    ship "$name" --self-contained -p:PublishSingleFile=true
  else
    native+=("$name")
  fi
done

# The programs share libraries, so their C# is compiled in turn. The native compiler uses one core for much of its time, and
# writes only to its own program's folders, so those runs overlap.
for name in "${native[@]}"; do run build "$name" -p:PublishAot=true; done
compilers=() status=0
for name in "${native[@]}"; do
  ship "$name" -p:PublishAot=true --no-build &
  compilers+=($!)
done
for compiler in "${compilers[@]}"; do wait "$compiler" || status=$?; done
exit "$status"
