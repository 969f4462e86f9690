#!/usr/bin/env bash
# Packs the libraries for NuGet, each with a symbol package, and prints the packages' paths: packaging/nuget/pack.sh DIR
# A package holds the assemblies of several projects, so that there are only a few.
# Exit codes: 0 done, 1 failed, 2 wrong usage.
set -euo pipefail
[[ $# -eq 1 && -n $1 ]] || { echo "usage: packaging/nuget/pack.sh DIR" >&2; exit 2; }
mkdir -p "$1"
out=$(realpath "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
built=$PWD/artifacts/programs
version=$(dotnet msbuild membership/Client/Cluster.Client.csproj -getProperty:Version)

quietly() {
  "$@" -nologo -v quiet -nodeReuse:false >"$work/log" 2>&1 && return 0
  cat "$work/log" >&2
  echo "cluster: packing the libraries failed" >&2
  exit 1
}

# dependencies FOLDER...: the packages of others that these projects need at run time.
dependencies() {
  local folder name
  for folder in "$@"; do
    sed -n '/PrivateAssets="all"/d; s/.*<PackageReference Include="\([^"]*\)".*/\1/p' "$folder"/*.csproj
  done | sort -u | while read -r name; do
    sed -n "s|.*<PackageVersion Include=\"$name\" Version=\(\"[^\"]*\"\).*|<dependency id=\"$name\" version=\1 />|p" \
      Directory.Packages.props
  done
}

# pack ID DESCRIPTION BASE FOLDER...: BASE is the package of ours that it needs, or empty.
# That one's version is exact, because the assemblies share internals.
pack() {
  local id=$1 description=$2 base=$3 tree=$work/$1 folder name
  shift 3
  mkdir -p "$tree/content/lib/net11.0"
  for folder in "$@"; do
    name=$(basename "$folder"/*.csproj .csproj)
    cp "$built/bin/$name/release/$name".{dll,xml,pdb} "$tree/content/lib/net11.0/"
  done
  cp LICENSE packaging/nuget/README.md "$tree/content/"
  cat >"$tree/package.nuspec" <<TEXT
<?xml version="1.0" encoding="utf-8"?>
<package xmlns="http://schemas.microsoft.com/packaging/2013/05/nuspec.xsd">
  <metadata>
    <id>$id</id>
    <version>$version</version>
    <authors>The cluster project</authors>
    <description>$description</description>
    <license type="expression">Apache-2.0</license>
    <readme>README.md</readme>
    <tags>cluster fencing quorum distributed lock linux</tags>
    <dependencies>
      <group targetFramework="net11.0">
        ${base:+<dependency id=\"$base\" version=\"[$version]\" />}
        $(dependencies "$@")
      </group>
    </dependencies>
  </metadata>
  <files>
    <file src="content/**" target="" />
  </files>
</package>
TEXT
  cat >"$tree/$id.csproj" <<'TEXT'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework>
    <NuspecFile>package.nuspec</NuspecFile>
    <NoBuild>true</NoBuild>
    <IncludeBuildOutput>false</IncludeBuildOutput>
    <IncludeSymbols>true</IncludeSymbols>
    <SymbolPackageFormat>snupkg</SymbolPackageFormat>
    <NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
</Project>
TEXT
  ids+=("$id")
}

# The same build as the programs', so most of it is there already.
quietly dotnet build packaging/nuget/Libraries.slnf -c Release --artifacts-path "$built" -p:WithoutMutants=true

ids=()
pack Cluster.Client "Membership, quorum and ordered events from this node's clusterd." "" \
  membership/{Client,Primitives}
pack Cluster.Client.Hosting "Dependency injection and a health check for Cluster.Client." Cluster.Client \
  membership/Client.Hosting
pack Cluster.Locks "Fenced locks, elections and semaphores: the lockd client and the in-process lock manager." Cluster.Client \
  dlm-adapter/{Contract,Core,InProcess,Inspection,UserSpace/Client} membership/Transport
pack Cluster.Locks.DistributedLock "The interfaces of DistributedLock.Core over fenced locks." Cluster.Locks \
  dlm-adapter/DistributedLock
pack Cluster.Locks.Hosting "Locks in a .NET host: dependency injection, a health check and a leader's service." Cluster.Locks \
  dlm-adapter/Hosting
pack Cluster.Fencing "The contract for fencing plug-ins of clusterd." "" \
  fencing-agents/Fencing

for id in "${ids[@]}"; do echo "<Project Path=\"$id/$id.csproj\" />"; done |
  sed -e '1i<Solution>' -e '$a</Solution>' >"$work/packages.slnx"
quietly dotnet pack "$work/packages.slnx" "-p:PackageOutputPath=$out"
for id in "${ids[@]}"; do echo "$out/$id.$version.nupkg"; done
