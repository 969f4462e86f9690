#!/usr/bin/env bash
# Prints the bill of materials of shipped programs as CycloneDX JSON: packaging/sbom.sh [--arch ARCH] VERSION PROGRAM_FILE...
# The programs must have been built from this checkout with this SDK: their packages and runtime are read from a restore.
# The Python client's wheel may be among them.
# The same programs and SOURCE_DATE_EPOCH give the same bytes.
# Exit codes: 0 done, 1 failed, 2 wrong usage, 3 the CycloneDX tool or a package could not be fetched.
set -euo pipefail
# shellcheck source=architecture.sh
source "$(dirname "${BASH_SOURCE[0]}")/architecture.sh"
if [ "${1:-}" = --arch ]; then use_architecture "${2:-}" && shift 2; else use_architecture amd64; fi
[ $# -ge 2 ] || { echo "usage: packaging/sbom.sh [--arch ARCH] VERSION PROGRAM_FILE..." >&2; exit 2; }
version=$1
shift
files=()
for file in "$@"; do files+=("$(realpath -e "$file")"); done
# The tool's manifest is in this folder.
cd "$(dirname "${BASH_SOURCE[0]}")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

quietly() {
  "$@" >"$work/log" 2>&1 && return 0
  cat "$work/log" >&2
  echo "cluster: can't write the SBOM: '${*:1:3}' failed" >&2
  if [ "${*:2:2}" = "tool restore" ] || grep -qE 'error NU1(101|102|301)' "$work/log"; then exit 3; fi
  exit 1
}

# describe FILE: prints what sbom.jq needs to know of a program.
describe() {
  local name kind=native options=(-p:PublishAot=true) project
  name=$(basename "$1")
  case "$name" in
    clusterd_client-*.whl)
      jq -n --arg hash "$(sha256sum <"$1" | cut -c -64)" '{name: "clusterd-client", kind: "wheel", $hash}'
      return ;;
    clusterd) project=api/Server/Cluster.Api.Server ;;
    clusterctl) project=api/Cli/Cluster.Api.Cli ;;
    clusterctl-lock) project=api/Lock/Cluster.Api.Lock ;;
    lockd) project=dlm-adapter/UserSpace/Server/Cluster.Locks.UserSpace.Server ;;
    cluster-dlmd) project=dlm-adapter/LinuxKernel/Cluster.Locks.LinuxKernel ;;
    clusterd-plugins)
      project=fencing-agents/PlugInHost/Cluster.Fencing.PlugInHost
      kind=bundled options=(-p:SelfContained=true -p:PublishSingleFile=true) ;;
    *) echo "cluster: can't write the SBOM: '$name' is not a program of packaging/programs.sh" >&2; exit 2 ;;
  esac
  # With the options of programs.sh, but not in its folder: it may have taken the programs from CLUSTER_PROGRAMS.
  quietly dotnet restore "../$project.csproj" -p:RuntimeIdentifier="$runtime" "${options[@]}" --artifacts-path "$work" \
    --no-dependencies -nodeReuse:false
  quietly dotnet tool run dotnet-CycloneDX "../$project.csproj" --disable-package-restore --framework net11.0 \
    --runtime "$runtime" --base-intermediate-output-path "$work" --spec-version 1.6 --output "$work" --filename bom.json
  jq -n --arg name "$name" --arg kind "$kind" --arg hash "$(sha256sum <"$1" | cut -c -64)" --slurpfile bom "$work/bom.json" \
    --slurpfile assets "$work/obj/$(basename "$project")/project.assets.json" \
    '{$name, $kind, $hash, bom: $bom[0], assets: $assets[0]}'
}

quietly dotnet tool restore
for file in "${files[@]}"; do describe "$file"; done >"$work/programs"
jq --slurp --arg runtime "$runtime" --arg version "$version" --argjson time "${SOURCE_DATE_EPOCH:-$(date +%s)}" \
  --arg digest "$(jq -r .hash "$work/programs" | sort | sha256sum)" --from-file sbom.jq "$work/programs"
