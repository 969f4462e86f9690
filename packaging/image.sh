#!/usr/bin/env bash
# Builds the chart's image as an OCI archive, without Docker, a registry or root: packaging/image.sh PROGRAMS_DIR OUT_TAR [ARCH].
# The libraries come from this machine's apt sources, so they fit programs that were linked here. Their packages are kept in
# artifacts/image. The same programs, packages and commit give the same archive, byte for byte.
# Exit codes: 0 done, 1 failed, 2 wrong usage, 3 the packages could not be fetched.
set -euo pipefail
[[ $# == [23] && -d $1 && -n $2 ]] || { echo "usage: packaging/image.sh PROGRAMS_DIR OUT_TAR [ARCH]" >&2; exit 2; }
# shellcheck source=architecture.sh
source "$(dirname "${BASH_SOURCE[0]}")/architecture.sh"
use_architecture "${3:-amd64}"
[ -z "$cross" ] || require "qemu-$machine" qemu-user
for tool in apt-get dpkg-deb jq; do
  command -v "$tool" >/dev/null || { echo "cluster: $tool is needed to build the image" >&2; exit 1; }
done
for name in clusterd lockd clusterctl; do
  [ -x "$1/$name" ] || { echo "cluster: $1 has no $name; build it with packaging/programs.sh" >&2; exit 2; }
done
export LC_ALL=C
umask 022
programs=$(realpath "$1") out=$(realpath -m "$2") source=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
cache=$source/artifacts/image$suffix
version=$(sed -n 's/^appVersion: "\(.*\)"$/\1/p' "$source/helm/cluster/Chart.yaml")
epoch=${SOURCE_DATE_EPOCH:-$(git -C "$source" log -1 --format=%ct 2>/dev/null || date +%s)}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p "$cache" "$(dirname "$out")" debs image/blobs/sha256

apt_options=(-qq -o "APT::Sandbox::User=$(id -un)")
if [ -n "$cross" ]; then
  apt_options+=(-o "APT::Architecture=$arch" -o "APT::Architectures=$arch" -o Dir::State::status=/dev/null -o "Dir::Cache=$work")
fi
packages=(base-files libc6 libssl3 ca-certificates busybox util-linux)
if [ -d /usr/share/doc/libssl3t64 ]; then packages[2]=libssl3t64; fi
if [ -x "$programs/clusterd-plugins" ]; then
  # The third has the licenses of the other two.
  packages+=(libgcc-s1 libstdc++6 "$(dpkg-query -W -f '${source:Package}' "libgcc-s1:$(dpkg --print-architecture)")-base")
fi

download() {
  local files file missing=()
  files=$(apt-get download "${apt_options[@]}" --print-uris "${packages[@]}" | cut -d ' ' -f 2) || return
  [ "$(wc -w <<<"$files")" -eq ${#packages[@]} ] || return
  for file in $files; do [ -f "$cache/$file" ] || missing+=("${file%%_*}"); done
  if [ ${#missing[@]} -gt 0 ]; then
    (cd "$(mktemp -d -p "$work")" && apt-get download "${apt_options[@]}" "${missing[@]}" && mv ./*.deb "$cache/") || return
  fi
  for file in $files; do ln -s "$cache/$file" "debs/${file%%_*}"; done
}

# This machine's package lists may be missing or outdated, and only root can update those.
download_with_own_lists() {
  mkdir -p "$cache/lists/partial"
  apt_options+=(-o "Dir::State::lists=$cache/lists" -o "Dir::Cache=$work")
  apt-get update "${apt_options[@]}" && download
}

# Unpacks the packages, and records them where scanners look in an image without dpkg.
unpack_packages() {
  local package only
  mkdir -p base/usr/{bin,sbin,lib,lib64} base/var/lib/dpkg/status.d
  ln -s usr/{bin,sbin,lib,lib64} base/
  for package in "${packages[@]}"; do
    case $package in
      base-files) only=('*/os-release' '*/debian_version' '*/common-licenses/*' '*/copyright') ;;
      # The programs use options that BusyBox's versions lack.
      util-linux) only=('*/bin/setsid' '*/bin/unshare' '*/copyright') ;;
      *) only=() ;;
    esac
    dpkg-deb --fsys-tarfile "debs/$package" | tar -x -C base --no-same-owner --keep-directory-symlink --wildcards "${only[@]}"
    dpkg-deb --field "debs/$package" >"base/var/lib/dpkg/status.d/$package"
  done
}

build_base() {
  local applet applets
  unpack_packages
  mkdir -p base/{dev,proc,sys,tmp,run,root,etc/ssl/certs,usr/lib/ssl}
  # Not this machine's bundle, which may hold private authorities.
  awk 1 base/usr/share/ca-certificates/mozilla/*.crt >base/etc/ssl/certs/ca-certificates.crt
  ln -s ../../../etc/ssl/certs base/usr/lib/ssl/certs
  ln -s certs/ca-certificates.crt base/usr/lib/ssl/cert.pem
  rm -rf base/usr/share/{man,lintian,gcc,gdb,ca-certificates,initramfs-tools} base/usr/lib/*/gconv base/usr/sbin/update-ca-*
  find base/usr/share/doc -mindepth 2 -maxdepth 2 ! -name copyright -exec rm -r {} +
  applets=$(${cross:+"qemu-$machine" -L "$PWD/base"} base/usr/bin/busybox --list)
  for applet in $applets; do [ -e "base/usr/bin/$applet" ] || ln -s busybox "base/usr/bin/$applet"; done
  ln -s ../run base/var/run
  printf '%s\n' root:x:0:0::/root:/bin/sh cluster:x:10001:10001::/var/lib/cluster:/bin/sh >base/etc/passwd
  printf '%s\n' root:x:0: cluster:x:10001: >base/etc/group
  echo 'hosts: files dns' >base/etc/nsswitch.conf
  chmod 1777 base/tmp
}

# pack OWNER TAR_ARGUMENT...
pack() {
  tar --format=gnu --sort=name --mtime="@$epoch" --numeric-owner --owner="$1" --group="$1" "${@:2}"
}

# blob FILE TYPE: moves the file into the image, and prints its descriptor.
blob() {
  local digest
  digest=$(sha256sum "$1" | cut -d ' ' -f 1)
  printf '{"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%d}\n' "$2" "$digest" "$(stat -c %s "$1")"
  mv "$1" "image/blobs/sha256/$digest"
}

# layer NAME: makes a layer of NAME.tar. Its descriptor goes to NAME.json, and its digest before compression to NAME.id.
layer() {
  sha256sum "$1.tar" | jq -R '"sha256:" + .[:64]' >"$1.id"
  gzip -2n "$1.tar"
  blob "$1.tar.gz" layer.v1.tar+gzip >"$1.json"
}

download >/dev/null 2>&1 || download_with_own_lists >&2 ||
  { echo "cluster: apt can't download the image's packages: ${packages[*]}" >&2; exit 3; }
build_base
pack 0 -cf base.tar -C base .
# The chart mounts over these; without it the daemon finds them ready.
install -d -m 750 owned/{var/lib,run}/cluster
pack 10001 -rf base.tar -C owned ./run/cluster ./var/lib/cluster

install -D -t programs/usr/local/bin "$programs"/{clusterd,lockd,clusterctl}
[ ! -x "$programs/clusterctl-lock" ] || install -t programs/usr/local/bin "$programs/clusterctl-lock"
install -D -m 644 -t programs/usr/share/doc/clusterd "$source"/packaging/{debian/copyright,THIRD-PARTY-NOTICES}
pack 0 -cf programs.tar -C programs .
layers=(base programs)
if [ -x "$programs/clusterd-plugins" ]; then
  install -D -t plugins/usr/local/bin "$programs/clusterd-plugins"
  pack 0 -cf plugins.tar -C plugins .
  layers+=(plugins)
fi
compressors=()
for name in "${layers[@]}"; do
  layer "$name" &
  compressors+=($!)
done
for compressor in "${compressors[@]}"; do wait "$compressor"; done

# The user is a number, so that Kubernetes can see that it is not root.
jq -cs --arg version "$version" --arg arch "$arch" --argjson epoch "$epoch" '{
  created: ($epoch | todate), architecture: $arch, os: "linux", rootfs: { type: "layers", diff_ids: . },
  history: map({ created: ($epoch | todate), created_by: "packaging/image.sh" }),
  config: {
    User: "10001:10001", Env: ["PATH=/usr/local/bin:/usr/sbin:/usr/bin"], WorkingDir: "/",
    Entrypoint: ["clusterd"], Cmd: ["--config", "/etc/cluster/clusterd.yaml"],
    ExposedPorts: { "7100/tcp": {}, "7100/udp": {}, "7200/tcp": {} },
    Labels: { "org.opencontainers.image.title": "clusterd", "org.opencontainers.image.version": $version }
  }
}' "${layers[@]/%/.id}" >config
blob config config.v1+json >config.json
jq -cs '{ schemaVersion: 2, mediaType: "application/vnd.oci.image.manifest.v1+json", config: .[0], layers: .[1:] }' \
  config.json "${layers[@]/%/.json}" >manifest
# Docker before version 25 reads only this file.
jq -c --arg name "cluster:$version" 'def file: "blobs/sha256/" + .digest[7:];
  [{ Config: (.config | file), RepoTags: [$name], Layers: (.layers | map(file)) }]' manifest >image/manifest.json
# containerd expands a pod's "cluster:VERSION" to this name.
blob manifest manifest.v1+json | jq -c --arg name "docker.io/library/cluster:$version" '{
  schemaVersion: 2, mediaType: "application/vnd.oci.image.index.v1+json",
  manifests: [. + { annotations: { "io.containerd.image.name": $name, "org.opencontainers.image.ref.name": $name } }]
}' >image/index.json
echo '{"imageLayoutVersion":"1.0.0"}' >image/oci-layout
pack 0 -cf "$out.new" -C image oci-layout index.json manifest.json blobs
mv "$out.new" "$out"
