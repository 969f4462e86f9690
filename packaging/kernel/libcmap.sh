#!/bin/sh
# Builds libcmap.c into a folder: packaging/kernel/libcmap.sh DIR [ROOT]. For tests, ROOT stands for / in the paths that it reads.
# CC names the compiler, and with it the architecture.
#
# Corosync's library may be installed or removed at any time, and a library that is needed but missing fails the load.
# So this one needs "libcmap-next.so", and the loader takes the first that exists: a link to corosync's, or an empty library.
set -eu
[ $# -eq 1 ] || [ $# -eq 2 ] || { echo "usage: packaging/kernel/libcmap.sh DIR [ROOT]" >&2; exit 2; }
out=$1 root=${2:-} compiler=${CC:-cc}

library() {
  $compiler -shared -fPIC -O2 -s -Wall -Wextra -Werror -D_FORTIFY_SOURCE=2 -fstack-protector-strong \
    -Wl,-z,relro,-z,now,--no-as-needed "$@"
}

mkdir -p "$out/corosync" "$out/none"
ln -sf "$root/usr/lib/$($compiler -dumpmachine | cut -d - -f 1)-linux-gnu/libcmap.so.4" "$out/corosync/libcmap-next.so"
library -o "$out/none/libcmap-next.so" -Wl,-soname,libcmap-next.so -x c /dev/null
# shellcheck disable=SC2016 # the loader expands $ORIGIN
echo 'COROSYNC_CMAP_1.0 { global: cmap_*; local: *; };' |
  library -o "$out/libcmap.so.4" -Wl,-soname,libcmap.so.4,--version-script=/dev/stdin "-DROOT=\"$root\"" \
    '-Wl,--enable-new-dtags,-rpath,$ORIGIN/corosync:$ORIGIN/none' "$(dirname "$0")/libcmap.c" "$out/none/libcmap-next.so"
