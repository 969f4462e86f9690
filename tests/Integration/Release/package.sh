#!/usr/bin/env bash
# package.sh COMMIT: builds the Debian packages of a release with its own scripts, from git history, into
# artifacts/releases/COMMIT.packages, unless they are there. Prints the path of the package clusterd.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
if [ $# -ne 1 ] || ! git cat-file -e "$1^{commit}" 2>/dev/null; then
  echo "usage: package.sh COMMIT, a release in this checkout's git history; use a full clone" >&2
  exit 2
fi
readonly cache=$PWD/artifacts/releases/$1.packages

mkdir -p artifacts/releases
exec 9>"$cache.lock"
flock 9
if [ ! -d "$cache" ]; then
  # Outside the checkout, whose build settings would apply otherwise.
  work=$(mktemp -d)
  trap 'rm -rf "$work" "$cache.new"' EXIT
  git archive "$1" | tar -x -C "$work"
  # It keeps its framework and its language, but has this checkout's SDK, whose new warnings can't be fixed in it.
  cp global.json "$work/"
  sed -i 's|<LangVersion>latest<|<LangVersion>14<|; s|<TreatWarningsAsErrors>true<|<TreatWarningsAsErrors>false<|' \
    "$work/Directory.Build.props"
  # Its runtime must not follow the SDK either.
  sed -i 's|^</Project>|<ItemGroup>\
    <KnownILCompilerPack Update="@(KnownILCompilerPack)" ILCompilerPackVersion="10.0.12" />\
    <KnownRuntimePack Update="@(KnownRuntimePack)" LatestRuntimeFrameworkVersion="10.0.12" />\
    <KnownFrameworkReference Update="@(KnownFrameworkReference)" LatestRuntimeFrameworkVersion="10.0.12" />\
    </ItemGroup>&|' "$work/Directory.Build.targets"
  env -u CLUSTER_PROGRAMS -u CLUSTER_LOCKED_RESTORE "$work/packaging/build.sh" --only debian --out "$cache.new" >&2 9>&-
  mv "$cache.new" "$cache"
fi
echo "$cache"/clusterd_*_amd64.deb
