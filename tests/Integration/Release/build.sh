#!/usr/bin/env bash
# build.sh COMMIT: builds the programs of a release from git history into artifacts/releases/COMMIT, unless they are there.
# Exits with 3 if the history lacks the commit. Of several calls at once, one builds and the others wait for it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
if [ $# -ne 1 ] || [[ ! $1 =~ ^[0-9a-f]{8}$ ]]; then
  echo "usage: build.sh COMMIT, the name of a folder in tests/Integration/Release/Recorded" >&2
  exit 2
fi
readonly commit=$1 cache=$PWD/artifacts/releases/$1
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_TieredPGO=0

# Each program's folder in the cache, and its project. A release is built with those that it has.
declare -A projects=(
  [clusterd]=api/Server/Cluster.Api.Server.csproj
  [clusterctl]=api/Cli/Cluster.Api.Cli.csproj
  [lockd]=dlm-adapter/UserSpace/Server/Cluster.Locks.UserSpace.Server.csproj
  [cluster-dlmd]=dlm-adapter/LinuxKernel/Cluster.Locks.LinuxKernel.csproj
  [cluster-workload]=tests/Workload/Cluster.Tests.Workload.csproj
  [acme]=docs/samples/acme-fencing/acme.csproj
)

mkdir -p artifacts/releases
exec 9>"$cache.lock"
flock 9
[ -d "$cache" ] && exit 0
if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
  echo "the release $commit is not in this checkout's git history: use a full clone" >&2
  exit 3
fi

# Outside the checkout, whose build settings would apply otherwise.
work=$(mktemp -d)
trap 'rm -rf "$work" "$cache.new"' EXIT
mkdir "$work/source"
git archive "$commit" | tar -x -C "$work/source"
{
  echo '<Solution>'
  for name in "${!projects[@]}"; do
    if [ -f "$work/source/${projects[$name]}" ]; then
      echo "<Project Path=\"source/${projects[$name]}\" />"
    else
      unset "projects[$name]"
    fi
  done
  echo '</Solution>'
} >"$work/release.slnx"

# A release keeps its framework and its language, and runs on this checkout's runtime. A warning that a newer SDK adds can't be
# fixed in it.
rm "$work/source/global.json"
dotnet build "$work/release.slnx" -c Release -nologo -v quiet -clp:NoSummary -nodeReuse:false \
  -p:ShouldUnsetParentConfigurationAndPlatform=false -p:RunAnalyzers=false -p:GenerateDocumentationFile=false \
  -p:LangVersion=14 -p:RollForward=Major \
  -p:DebugType=none -p:TreatWarningsAsErrors=false -p:EnableSourceControlManagerQueries=false -p:RestoreLockedMode=false 9>&-

# Renamed into place, so that an interrupted run leaves no half-filled cache.
rm -rf "$cache.new"
mkdir "$cache.new"
for name in "${!projects[@]}"; do
  cp -R "$work/source/$(dirname "${projects[$name]}")/bin/Release/net10.0" "$cache.new/$name"
done
mv "$cache.new" "$cache"
