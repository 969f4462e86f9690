#!/usr/bin/env bash
# Builds programs as they are shipped: packaging/programs.sh [--arch ARCH] DIR NAME...
# clusterd, lockd, clusterctl, clusterctl-lock and cluster-dlmd are compiled to machine code: they need no runtime, start at once
# and take little memory. clusterd-plugins loads plug-ins of others, which only the .NET runtime can; it has that in itself.
# Programs that CLUSTER_PROGRAMS, or for arm64 CLUSTER_PROGRAMS_ARM64, already holds are taken from there.
# Exit codes: 0 done, 1 failed, 2 wrong usage, 3 the compiler or the runtime could not be fetched.
set -euo pipefail
# shellcheck source=architecture.sh
source "$(dirname "${BASH_SOURCE[0]}")/architecture.sh"
if [ "${1:-}" = --arch ]; then use_architecture "${2:-}" && shift 2; else use_architecture amd64; fi
[ $# -ge 2 ] && [ -n "$1" ] || { echo "usage: packaging/programs.sh [--arch ARCH] DIR NAME..." >&2; exit 2; }
mkdir -p "$1"
out=$(cd "$1" && pwd)
shift
cd "$(dirname "${BASH_SOURCE[0]}")/.."
logs=$(mktemp -d)
trap 'rm -rf "$logs"' EXIT

declare -A projects=(
  [clusterd]=api/Server/Cluster.Api.Server.csproj
  [clusterctl]=api/Cli/Cluster.Api.Cli.csproj
  [clusterctl-lock]=api/Lock/Cluster.Api.Lock.csproj
  [lockd]=dlm-adapter/UserSpace/Server/Cluster.Locks.UserSpace.Server.csproj
  [cluster-dlmd]=dlm-adapter/LinuxKernel/Cluster.Locks.LinuxKernel.csproj
  [clusterd-plugins]=fencing-agents/PlugInHost/Cluster.Fencing.PlugInHost.csproj
)

# What is built here lies apart from the usual bin/ and obj/, which are for no particular platform.
run() {
  local verb=$1 name=$2 kind=NativeProject
  shift 2
  [ "$name" != clusterd-plugins ] || kind=BundledProject
  dotnet "$verb" "${projects[$name]}" -c Release -r "$runtime" "$@" --artifacts-path "$PWD/artifacts/programs$suffix" -nologo -v quiet \
    -p:WithoutMutants=true "-p:$kind=$(basename "${projects[$name]}" .csproj)" >"$logs/$name" 2>&1 && return 0
  cat "$logs/$name" >&2
  echo "cluster: building $name failed" >&2
  if grep -qE 'error NU1(101|102|301)' "$logs/$name"; then exit 3; fi
  exit 1
}

ship() {
  local name=$1
  run publish "$@"
  # Under another name first: a program that runs can't be written to.
  cp "artifacts/programs$suffix/publish/$(basename "${projects[$name]}" .csproj)/release_$runtime/$name" "$out/$name.new"
  mv "$out/$name.new" "$out/$name"
  printf '%5d s  %s\n' "$SECONDS" "$name" >&2
}

take() {
  # The field e_machine of an ELF header.
  case $arch$(od -An -tx1 -j 18 -N 2 "$1" 2>/dev/null) in
    "amd64 b7 00" | "arm64 3e 00") echo "cluster: $1 is not a program for $arch; name a folder with those that are" >&2; exit 2 ;;
  esac
  cp "$1" "$out/"
}

native=()
for name in "$@"; do
  if [ -n "$compiled" ] && [ -x "$compiled/$name" ]; then
    take "$compiled/$name"
  elif [ -z "${projects[$name]:-}" ]; then
    echo "cluster: unknown program '$name'; choose from ${!projects[*]}" >&2
    exit 2
  elif [ "$name" = clusterd-plugins ]; then
    ship "$name" --self-contained
  else
    native+=("$name")
  fi
done

options=()
if [ -n "$cross" ]; then
  require_cross_compiler
  export CLUSTER_CROSS=$cross
  options+=("-p:CppCompilerAndLinker=$PWD/packaging/cross-gcc" "-p:ObjCopyName=${cross}objcopy")
fi

# The programs share libraries, so their C# is compiled in turn. The native compiler uses one core for much of its time, and
# writes only to its own program's folders, so those runs overlap.
for name in "${native[@]}"; do run build "$name" "${options[@]}"; done
# With several compilers for each core, their threads and those of the server collector would spin while they wait for each other.
if [ ${#native[@]} -gt $((2 * $(nproc))) ]; then
  options+=(-p:IlcSingleThreaded=true -p:IlcUseServerGc=false)
  export DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x10000000
fi
compilers=() status=0
for name in "${native[@]}"; do
  # clusterd takes as long as all others together, so it would end alone if they did not give way.
  (
    [ "$name" = clusterd ] || renice -n "$(($(nice) + 10))" -p $BASHPID >/dev/null || true
    ship "$name" "${options[@]}" --no-build
  ) &
  compilers+=($!)
done
for compiler in "${compilers[@]}"; do wait "$compiler" || status=$?; done
exit "$status"
