#!/usr/bin/env bash
# Installs the manual as the Debian package holds it: packaging/docs.sh DIR
set -euo pipefail
[ $# -eq 1 ] || { echo "usage: packaging/docs.sh DIR" >&2; exit 2; }
mkdir -p "$1"
out=$(realpath "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# Only the manual's kinds of file: nothing that a build or an editor left, and no project file that needs the checkout.
(cd docs && find . \( -name bin -o -name obj -o -name packages.lock.json -o -name '.?*' \) -prune -o -type f \
  -regextype posix-extended -regex '.*\.(md|png|svg|json|yaml|cs|py)' -exec cp --parents -t "$out" {} +)

# project SAMPLE ASSEMBLY KIND PACKAGE [ATTRIBUTES]: a sample's project file for a user, who has the NuGet packages.
version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props)
project() {
  cat >"$out/samples/$1/$2.csproj" <<TEXT
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework>
    <OutputType>$3</OutputType>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="$4" Version="$version" ${5:+$5 }/>
  </ItemGroup>
</Project>
TEXT
}

# The daemon brings Cluster.Fencing itself, so no copy of it may lie beside a plug-in.
project acme-fencing acme Library Cluster.Fencing 'ExcludeAssets="runtime"'
project locks locks Library Cluster.Locks
project store store Exe Cluster.Client
project turns turns Exe Cluster.Locks
project web web Exe Cluster.Locks.Hosting
sed -i 's/Microsoft.NET.Sdk"/Microsoft.NET.Sdk.Web"/' "$out/samples/web/web.csproj"

# The contributors' pages are no part of the manual. The decisions stay, because the guarantees and the chart's values cite them.
rm -r "$out/internals"

# Neither they nor the source tree are installed, so a link to them keeps only its text.
sed -i -E 's|\[([^]]*)\]\(\.\./[^)]*\)|\1|g' "$out"/*.md
sed -i -E 's|\[([^]]*)\]\(\.\./\.\./[^)]*\)|\1|g' "$out"/*/*.md
sed 's|](docs/|](|g' CHANGELOG.md >"$out/changelog.md"
sed -i -E 's|\[([^]]*)\]\((\.\./)?internals/[^)]*\)|\1|g' "$out"/*.md "$out"/*/*.md

grep -v '^#' packaging/moved-pages | while read -r old new; do
  mkdir -p "$(dirname "$out/$old")"
  echo "This page has moved to [$new]($(realpath --relative-to="$(dirname "$out/$old")" "$out/$new"))." >"$out/$old"
done
