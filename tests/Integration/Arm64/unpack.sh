#!/usr/bin/env bash
# Prepares the arm64 packages of a folder for qemu-user: unpack.sh DIR. It changes nothing else on this machine.
#   DIR/unpacked    the files of the Debian packages
#   DIR/libraries   what they depend on, from this machine's apt sources
#   DIR/emulated    a script for each program, which runs it in the emulator
set -euo pipefail
[[ $# -eq 1 && -d $1 ]] || { echo "usage: unpack.sh DIR" >&2; exit 2; }
out=$(realpath "$1") work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

mkdir -p lists/partial
options=(-qq -o "APT::Sandbox::User=$(id -un)" -o APT::Architecture=arm64 -o APT::Architectures=arm64
  -o "Dir::State::lists=$work/lists" -o Dir::State::status=/dev/null -o "Dir::Cache=$work")
apt-get update "${options[@]}"
apt-get download "${options[@]}" libc6 libssl3 libgcc-s1 libstdc++6
for package in ./*.deb; do dpkg-deb --extract "$package" "$out/libraries"; done
for package in "$out"/*_arm64.deb; do dpkg-deb --extract "$package" "$out/unpacked"; done

for name in clusterd lockd cluster-dlmd clusterctl; do
  # packaging/build.sh has the reason for the limit.
  install -D /dev/stdin "$out/emulated/$name" <<TEXT
#!/bin/sh
DOTNET_GCHeapHardLimit=40000000 exec qemu-aarch64 -L '$out/libraries' '$out/unpacked/usr/lib/clusterd/$name' "\$@"
TEXT
done
