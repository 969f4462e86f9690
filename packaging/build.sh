#!/usr/bin/env bash
# Builds the Debian, RPM, Python and NuGet packages, the image and the chart: ./cluster package. Callers read each line that it
# prints as a package.
# Exit codes: 0 done, 1 failed, 2 wrong usage, 3 the compiler, runtime, SBOM tool or image's libraries could not be fetched.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=architecture.sh
source packaging/architecture.sh

usage() {
  cat <<'TEXT'
usage: ./cluster package [--out DIR] [--only KIND,...] [--arch ARCH,...]

  Builds packages in DIR (artifacts/), and prints their paths. Without --only, it builds every KIND:

  debian      clusterd_VERSION_ARCH.deb with clusterd, lockd, cluster-dlmd and clusterctl, and clusterd-plugins_VERSION_ARCH.deb,
              which only nodes with third-party fencing plug-ins need
  rpm         the same two as NAME-VERSION-1.x86_64.rpm or NAME-VERSION-1.aarch64.rpm
  python      the Python client's wheel, which the package clusterd also holds
  nuget       the libraries, for which DIR is a local feed
  kubernetes  the OCI image clusterd_VERSION_ARCH.oci.tar and the Helm chart cluster-VERSION.tgz

  ARCH is amd64 (the default) or arm64. Programs in the folders $CLUSTER_PROGRAMS and $CLUSTER_PROGRAMS_ARM64 are not compiled
  again. Beside the packages goes the SBOM of their programs, clusterd_VERSION.cdx.json or clusterd_VERSION_arm64.cdx.json.
  SHA256SUMS covers the SBOMs and all packages of this version in DIR.
TEXT
}

refuse() {
  echo "cluster: $1" >&2
  exit 2
}

out=artifacts only='' architectures=amd64
while [ $# -gt 0 ]; do
  case "$1" in
    --out)
      [ -n "${2:-}" ] || refuse "--out needs a folder"
      out=$2 ;;
    --only)
      [[ ${2:-}, =~ ^((debian|rpm|kubernetes|nuget|python),)+$ ]] ||
        refuse "--only needs debian, rpm, kubernetes, nuget or python, or several with commas between them"
      only=$2 ;;
    --arch)
      [[ ${2:-} =~ ^(amd64|arm64|amd64,arm64|arm64,amd64)$ ]] || refuse "--arch needs amd64, arm64 or amd64,arm64"
      architectures=$2 ;;
    -h | --help | '-?') usage; exit 0 ;;
    *) echo "cluster: package has no option '$1'" >&2; usage >&2; exit 2 ;;
  esac
  shift 2
done
if [ -z "$only" ]; then
  only=debian,python,nuget,kubernetes
  if command -v rpmbuild >/dev/null; then only+=,rpm; else echo "cluster: no RPM is built without rpmbuild; install rpm" >&2; fi
fi

# wants PATTERN: whether one of these kinds is to be built.
wants() { [[ $only =~ $1 ]]; }

# Before the compiler has spent minutes.
check_tools() {
  if wants 'debian|kubernetes'; then require dpkg-deb dpkg; fi
  if wants rpm; then require rpmbuild rpm; fi
  if wants 'debian|rpm|kubernetes'; then require jq jq; fi
  for each in ${architectures/,/ }; do
    use_architecture "$each"
    if wants 'debian|rpm|kubernetes' && [ -n "$cross" ]; then require_cross_compiler && require "qemu-$machine" qemu-user; fi
  done
}

# add_files TREE: all of the package clusterd that is not made from its programs.
add_files() {
  local tree=$1 docs=$1/usr/share/doc/clusterd unit
  mkdir -p "$tree"/{usr/bin,usr/sbin,etc/cluster,usr/lib/{systemd/system,sysusers.d,tmpfiles.d}} "$docs/examples"
  ln -s ../lib/clusterd/clusterctl "$tree/usr/bin/clusterctl"
  ln -s ../lib/clusterd/clusterd "$tree/usr/sbin/clusterd"
  ln -s ../lib/clusterd/lockd "$tree/usr/sbin/lockd"
  ln -s ../lib/clusterd/cluster-dlmd "$tree/usr/sbin/cluster-dlmd"
  install -t "$tree/usr/lib/clusterd" packaging/kernel/dlm-helper packaging/systemd/restart-{after-crash,in-place}
  install -t "$tree/usr/lib/clusterd" packaging/ctdb/ctdb-mutex-helper
  install -t "$tree/usr/lib/clusterd" packaging/drbd/drbd-fence-peer
  install -D -t "$tree/usr/lib/ocf/resource.d/clusterd" packaging/drbd/drbd
  install -D -m 644 packaging/drbd/before-services.conf "$tree/usr/lib/systemd/system/drbd@.service.d/clusterd.conf"
  install -D -m 644 -t "$tree/usr/lib/udev/rules.d" packaging/kernel/*.rules
  CC=${cross:+${cross}gcc} packaging/kernel/libcmap.sh "$tree/usr/lib/clusterd/cmap"
  find "$tree/usr/lib/clusterd/cmap" -type f -exec chmod a-x {} +
  cp packaging/systemd/*.service "$tree/usr/lib/systemd/system/"
  install -D -m 644 packaging/systemd/clusterd.preset "$tree/usr/lib/systemd/system-preset/80-clusterd.preset"
  install -D -m 644 packaging/systemd/clusterd.system.conf "$tree/usr/lib/systemd/system.conf.d/clusterd.conf"
  install -D -m 644 packaging/systemd/clusterd.slice.conf "$tree/usr/lib/systemd/system/system.slice.d/10-clusterd.conf"
  install -D -m 644 packaging/systemd/clusterd.sleep.conf "$tree/usr/lib/systemd/system/sleep.target.d/10-clusterd.conf"
  cp packaging/systemd/clusterd.sysusers.conf "$tree/usr/lib/sysusers.d/clusterd.conf"
  cp packaging/systemd/clusterd.tmpfiles.conf "$tree/usr/lib/tmpfiles.d/clusterd.conf"
  install -D -m 644 -t "$tree/usr/lib/firewalld/services" packaging/firewalld/*.xml
  cp packaging/lockd.env "$tree/etc/cluster/"
  install -D -m 644 -t "$tree/etc/needrestart/conf.d" packaging/needrestart/clusterd.conf
  for unit in clusterd lockd cluster-dlmd cluster-services; do
    install -D packaging/needrestart/restart "$tree/etc/needrestart/restart.d/$unit.service"
  done
  packaging/docs.sh "$docs"
  packaging/protos.sh "$tree/usr/share/clusterd/proto"
  cp helm/cluster/files/{alerts.yaml,alertmanager.yaml,dashboard.json} "$docs/examples/"
  cp api/Server/clusterd.example.yaml "$docs/examples/clusterd.yaml"
}

# add_man_pages TREE: they are the programs' own help, so those of another architecture run in an emulator.
add_man_pages() {
  local programs=$1/usr/lib/clusterd name
  if [ -n "$cross" ]; then
    for name in clusterd lockd cluster-dlmd clusterctl; do
      # Without a limit the runtime reserves hundreds of gigabytes of addresses, and the emulator records each page of them.
      install -D /dev/stdin "$work/emulated/$name" <<TEXT
#!/bin/sh
DOTNET_GCHeapHardLimit=10000000 exec qemu-$machine -L /usr/$machine-linux-gnu '$programs/$name' "\$@"
TEXT
    done
    programs=$work/emulated
  fi
  packaging/man.sh "$programs" "$1/usr/share" "$version"
}

# Makes one folder for each package, from which both formats are packed.
package_for_servers() {
  local tree=$work/$arch/clusterd plugins=$work/$arch/clusterd-plugins wheel name programs
  wheel=$(packaging/python.sh "$version" "$work" "$tree")
  packaging/programs.sh --arch "$arch" "$tree/usr/lib/clusterd" lockd cluster-dlmd clusterctl clusterctl-lock clusterd
  packaging/programs.sh --arch "$arch" "$plugins/usr/lib/clusterd" clusterd-plugins
  programs=({"$tree","$plugins"}/usr/lib/clusterd/*)
  packaging/sbom.sh --arch "$arch" "$version" "${programs[@]}" "$wheel" >"$work/sbom" &
  add_files "$tree"
  add_man_pages "$tree"
  for name in clusterd clusterd-plugins; do
    install -D -m 644 -t "$work/$arch/$name/usr/share/doc/$name" packaging/THIRD-PARTY-NOTICES
  done
  # The builder's umask says nothing about the machines on which it is installed.
  chmod -R u=rwX,go=rX "$tree" "$plugins"
  chmod 750 "$tree/etc/cluster"
  if wants debian; then pack_with packaging/deb.sh; fi
  if wants rpm; then pack_with packaging/rpm.sh; fi
  wait $!
  cp "$work/sbom" "$out/clusterd_$version$suffix.cdx.json"
}

pack_with() {
  local name
  for name in clusterd clusterd-plugins; do "$1" "$name" "$version" "$arch" "$work/$arch/$name" "$out"; done
}

package_for_kubernetes() {
  local programs
  for each in ${architectures/,/ }; do
    programs=$work/programs-$each
    mkdir "$programs"
    if [ -d "$work/$each" ]; then
      ln -s "$work/$each"/*/usr/lib/clusterd/* "$programs/"
    else
      packaging/programs.sh --arch "$each" "$programs" lockd clusterctl clusterctl-lock clusterd clusterd-plugins
    fi
    packaging/image.sh "$programs" "$out/clusterd_${version}_$each.oci.tar" "$each"
    echo "$out/clusterd_${version}_$each.oci.tar"
  done
  packaging/chart.sh "$out/cluster-$version.tgz"
  echo "$out/cluster-$version.tgz"
}

# Also of what an earlier run with another --only or --arch has left.
write_checksums() (
  cd "$out"
  LC_ALL=C
  shopt -s nullglob
  sha256sum Cluster.*."$version".{nupkg,snupkg} clusterd*_"$version"{.cdx.json,_*.cdx.json,_*.deb,_*.oci.tar} \
    clusterd*-"${version//-/\~}"-1.*.rpm clusterd_client-"$version"-*.whl cluster*-"$version".tgz >SHA256SUMS
)

check_tools
version=$(dotnet msbuild api/Server/Cluster.Api.Server.csproj -getProperty:Version)
# The date in the changelog, the man pages, the wheel and the SBOM.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$out"

if wants 'debian|rpm'; then
  for each in ${architectures/,/ }; do
    use_architecture "$each"
    package_for_servers
  done
fi
if wants 'debian|rpm|python'; then packaging/python.sh "$version" "$out"; fi
if wants nuget; then packaging/nuget/pack.sh "$out"; fi
if wants kubernetes; then package_for_kubernetes; fi
write_checksums
