# shellcheck shell=bash disable=SC2034
# What the scripts of this folder know about an architecture. They source this file.

# use_architecture amd64|arm64: sets these variables.
#   arch, machine, runtime   its name in Debian, in RPM and the kernel, and in .NET
#   suffix                   for the names of files that have none for amd64
#   compiled                 a folder with programs that need not be compiled again, or nothing
#   cross                    the prefix of its compiler and binutils; nothing for this machine's own
use_architecture() {
  arch=$1
  case $arch in
    amd64) machine=x86_64 runtime=linux-x64 suffix='' compiled=${CLUSTER_PROGRAMS:-} ;;
    arm64) machine=aarch64 runtime=linux-arm64 suffix=_arm64 compiled=${CLUSTER_PROGRAMS_ARM64:-} ;;
    *) echo "cluster: can't build for '$arch'; choose amd64 or arm64" >&2; exit 2 ;;
  esac
  cross=$machine-linux-gnu-
  [ "$machine" != "$(uname -m)" ] || cross=
}

# require PROGRAM PACKAGES
require() {
  command -v "$1" >/dev/null || { echo "cluster: $1 is needed for this build; install $2" >&2; exit 1; }
}

require_cross_compiler() {
  require "${cross}gcc" "gcc-${machine/_/-}-linux-gnu and libc6-dev-$arch-cross"
}
