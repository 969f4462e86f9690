#!/usr/bin/env bash
# Builds the Debian, Python and NuGet packages, the image and the chart: ./cluster package [--out DIR] [--only KIND]. Callers read
# each line that it prints as a package.
# Exit codes: 0 done, 1 failed, 2 wrong usage, 3 the compiler, runtime, SBOM tool or image's libraries could not be fetched.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

usage() {
  cat <<'TEXT'
usage: ./cluster package [--out DIR] [--only debian|kubernetes|nuget|python]

  Builds clusterd_VERSION_amd64.deb with clusterd, lockd, cluster-dlmd and clusterctl, and clusterd-plugins_VERSION_amd64.deb,
  which only nodes with third-party fencing plug-ins need; then the Python client's wheel, which the first package also holds,
  and the NuGet packages of the libraries, for which DIR is a local feed. Prints their paths. DIR defaults to artifacts/.

  For Kubernetes it builds the OCI image clusterd_VERSION_amd64.oci.tar and the Helm chart cluster-VERSION.tgz.

  Beside the Debian packages goes clusterd_VERSION.cdx.json, the SBOM of their programs. SHA256SUMS covers it and all
  packages of this version in DIR.
TEXT
}

out=artifacts only=
while [ $# -gt 0 ]; do
  case "$1" in
    --out)
      [ $# -ge 2 ] && [ -n "$2" ] || { echo "cluster: --out needs a folder" >&2; exit 2; }
      out=$2
      shift 2 ;;
    --only)
      [[ ${2:-} =~ ^(debian|kubernetes|nuget|python)$ ]] ||
        { echo "cluster: --only needs debian, kubernetes, nuget or python" >&2; exit 2; }
      only=$2
      shift 2 ;;
    -h | --help | '-?') usage; exit 0 ;;
    *) echo "cluster: package has no option '$1'" >&2; usage >&2; exit 2 ;;
  esac
done
version=$(dotnet msbuild api/Server/Cluster.Api.Server.csproj -getProperty:Version)

# The date in the changelog, the man pages, the wheel and the SBOM.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH

# Also of what an earlier run with another --only has left.
write_checksums() (
  cd "$out"
  LC_ALL=C
  shopt -s nullglob
  sha256sum Cluster.*."$version".{nupkg,snupkg} clusterd*_"$version"{.cdx.json,_amd64.deb,_amd64.oci.tar} \
    clusterd_client-"$version"-*.whl cluster*-"$version".tgz >SHA256SUMS
)

if [[ $only == nuget || $only == python ]]; then
  if [ "$only" = nuget ]; then packaging/nuget/pack.sh "$out"; else packaging/python.sh "$version" "$out"; fi
  write_checksums
  exit 0
fi
command -v dpkg-deb >/dev/null || { echo "cluster: dpkg-deb is needed to build a Debian package; install dpkg" >&2; exit 1; }
command -v jq >/dev/null || { echo "cluster: jq is needed to write the packages' SBOM; install jq" >&2; exit 1; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# package_for_kubernetes PROGRAMS_DIR
package_for_kubernetes() {
  packaging/image.sh "$1" "$out/clusterd_${version}_amd64.oci.tar"
  packaging/chart.sh "$out/cluster-$version.tgz"
  printf '%s\n' "$out/clusterd_${version}_amd64.oci.tar" "$out/cluster-$version.tgz"
}

if [ "$only" = kubernetes ]; then
  packaging/programs.sh "$work" lockd clusterctl clusterd clusterd-plugins
  package_for_kubernetes "$work"
  write_checksums
  exit 0
fi
tree=$work/clusterd
plugins=$work/clusterd-plugins
docs=$tree/usr/share/doc/clusterd

wheel=$(packaging/python.sh "$version" "$work" "$tree")
packaging/programs.sh "$tree/usr/lib/clusterd" lockd cluster-dlmd clusterctl clusterd
packaging/programs.sh "$plugins/usr/lib/clusterd" clusterd-plugins
packaging/sbom.sh "$version" {"$tree","$plugins"}/usr/lib/clusterd/* "$wheel" >"$work/sbom"

mkdir -p "$tree"/{usr/bin,usr/sbin,etc/cluster,usr/lib/{systemd/system,sysusers.d,tmpfiles.d}} "$docs/examples"
ln -s ../lib/clusterd/clusterctl "$tree/usr/bin/clusterctl"
ln -s ../lib/clusterd/clusterd "$tree/usr/sbin/clusterd"
ln -s ../lib/clusterd/lockd "$tree/usr/sbin/lockd"
ln -s ../lib/clusterd/cluster-dlmd "$tree/usr/sbin/cluster-dlmd"
install -t "$tree/usr/lib/clusterd" packaging/kernel/dlm-helper packaging/systemd/restart-after-crash
install -D -m 644 -t "$tree/usr/lib/udev/rules.d" packaging/kernel/*.rules
packaging/kernel/libcmap.sh "$tree/usr/lib/clusterd/cmap"
find "$tree/usr/lib/clusterd/cmap" -type f -exec chmod a-x {} +
cp packaging/systemd/*.service "$tree/usr/lib/systemd/system/"
install -D -m 644 packaging/systemd/clusterd.preset "$tree/usr/lib/systemd/system-preset/80-clusterd.preset"
install -D -m 644 packaging/systemd/clusterd.system.conf "$tree/usr/lib/systemd/system.conf.d/clusterd.conf"
install -D -m 644 packaging/systemd/clusterd.slice.conf "$tree/usr/lib/systemd/system/system.slice.d/10-clusterd.conf"
cp packaging/systemd/clusterd.sysusers.conf "$tree/usr/lib/sysusers.d/clusterd.conf"
cp packaging/systemd/clusterd.tmpfiles.conf "$tree/usr/lib/tmpfiles.d/clusterd.conf"
cp packaging/lockd.env "$tree/etc/cluster/"
packaging/docs.sh "$docs"
packaging/protos.sh "$tree/usr/share/clusterd/proto"
cp helm/cluster/files/{alerts.yaml,dashboard.json} "$docs/examples/"
cp api/Server/clusterd.example.yaml "$docs/examples/clusterd.yaml"
packaging/man.sh "$tree/usr/lib/clusterd" "$tree/usr/share" "$version"

# describe NAME TREE: adds what Debian's policy asks of every package.
describe() {
  local doc=$2/usr/share/doc/$1
  install -D -t "$doc" -m 644 packaging/debian/copyright packaging/THIRD-PARTY-NOTICES
  install -D -m 644 "packaging/debian/$1.lintian-overrides" "$2/usr/share/lintian/overrides/$1"
  gzip -9n >"$doc/changelog.gz" <<TEXT
clusterd ($version) unstable; urgency=medium

  * The changes are listed in /usr/share/doc/clusterd/changelog.md.

 -- $(sed -n 's/^Maintainer: //p' "packaging/debian/$1/control")  $(date -u -R -d "@$SOURCE_DATE_EPOCH")
TEXT
}

# package NAME TREE: makes a package of a folder.
package() {
  describe "$1" "$2"
  # The builder's umask says nothing about the machines on which it is installed.
  chmod -R u=rwX,go=rX "$2"
  [ -d "$2/etc/cluster" ] && chmod 750 "$2/etc/cluster"
  mkdir "$2/DEBIAN"
  cp "packaging/debian/$1"/* "$2/DEBIAN/"
  sed -i -e "s/@VERSION@/$version/" -e "s/@SIZE@/$(du -sk "$2" | cut -f1)/" "$2/DEBIAN/control"
  chmod 755 "$2/DEBIAN" "$2/DEBIAN"/*
  chmod 644 "$2/DEBIAN/control"
  [ -e "$2/DEBIAN/conffiles" ] && chmod 644 "$2/DEBIAN/conffiles"
  (cd "$2" && find usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum) >"$2/DEBIAN/md5sums"
  chmod 644 "$2/DEBIAN/md5sums"
  # Debian's archive tools reject zstd. A higher level takes minutes and saves little.
  dpkg-deb -Zxz -z2 --root-owner-group --build "$2" "$out/$1_${version}_amd64.deb" >/dev/null
  echo "$out/$1_${version}_amd64.deb"
}

mkdir -p "$out"
package clusterd "$tree"
package clusterd-plugins "$plugins"
cp "$work/sbom" "$out/clusterd_$version.cdx.json"
cp "$wheel" "$out/"
echo "$out/${wheel##*/}"
if [ "$only" != debian ]; then
  packaging/nuget/pack.sh "$out"
  mkdir "$work/programs"
  ln -s {"$tree","$plugins"}/usr/lib/clusterd/* "$work/programs/"
  package_for_kubernetes "$work/programs"
fi
write_checksums
