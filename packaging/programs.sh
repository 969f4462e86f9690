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
log=$(mktemp)
trap 'rm -f "$log"' EXIT

# What is built here lies apart from the usual bin/ and obj/, which are for no particular platform. Stack traces name no folder of the builder's machine (PathMap).
ship() {
  local name=$1 project=$2
  shift 2
  if ! dotnet publish "$project" -c Release -r linux-x64 "$@" --artifacts-path "$PWD/artifacts/programs" -nologo -v quiet \
      -p:RunAnalyzers=false -p:EnableSourceLink=false "-p:PathMap=$PWD=/clusterd" >"$log" 2>&1; then
    cat "$log" >&2
    echo "cluster: building $name failed" >&2
    if grep -qE 'error NU1(101|102|301)' "$log"; then exit 3; fi
    exit 1
  fi
  # Under another name first: a program that runs can't be written to.
  cp "artifacts/programs/publish/$(basename "$project" .csproj)/release_linux-x64/$name" "$out/$name.new"
  mv "$out/$name.new" "$out/$name"
}

for name in "$@"; do
  if [ -n "${CLUSTER_PROGRAMS:-}" ] && [ -x "$CLUSTER_PROGRAMS/$name" ]; then
    cp "$CLUSTER_PROGRAMS/$name" "$out/"
    continue
  fi
  case "$name" in
    clusterd) ship clusterd api/Server/Cluster.Api.Server.csproj -p:PublishAot=true ;;
    clusterctl) ship clusterctl api/Cli/Cluster.Api.Cli.csproj -p:PublishAot=true ;;
    lockd) ship lockd dlm-adapter/UserSpace/Server/Cluster.Locks.UserSpace.Server.csproj -p:PublishAot=true ;;
    cluster-dlmd) ship cluster-dlmd dlm-adapter/LinuxKernel/Cluster.Locks.LinuxKernel.csproj -p:PublishAot=true ;;
    clusterd-plugins) ship clusterd-plugins fencing-agents/PlugInHost/Cluster.Fencing.PlugInHost.csproj --self-contained -p:PublishSingleFile=true ;;
    *) echo "cluster: unknown program '$name'; choose from clusterd, lockd, clusterctl, cluster-dlmd, clusterd-plugins" >&2; exit 2 ;;
  esac
done
