#!/usr/bin/env bash
# Makes a Debian package of a folder, and prints its path: packaging/deb.sh NAME VERSION ARCH TREE DIR. TREE stays as it is.
set -euo pipefail
[ $# -eq 5 ] || { echo "usage: packaging/deb.sh NAME VERSION ARCH TREE DIR" >&2; exit 2; }
name=$1 version=$2 arch=$3 file=$5/$1_$2_$3.deb
here=$(dirname "${BASH_SOURCE[0]}")
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
umask 022
cp -a "$4/." "$tree"

# What Debian's policy asks of every package.
install -D -m 644 -t "$tree/usr/share/doc/$name" "$here/debian/copyright"
install -D -m 644 "$here/debian/$name.lintian-overrides" "$tree/usr/share/lintian/overrides/$name"
gzip -9n >"$tree/usr/share/doc/$name/changelog.gz" <<TEXT
clusterd ($version) unstable; urgency=medium

  * The changes are listed in /usr/share/doc/clusterd/changelog.md.

 -- $(sed -n 's/^Maintainer: //p' "$here/$name.control")  $(date -u -R -d "@${SOURCE_DATE_EPOCH:-$(date +%s)}")
TEXT

mkdir "$tree/DEBIAN"
sed -e '/^#/d; /^Rpm-/d' -e "s/@VERSION@/$version/; s/@ARCH@/$arch/; s/@SIZE@/$(du -sk "$tree" | cut -f1)/" \
  "$here/$name.control" >"$tree/DEBIAN/control"
[ "$name" != clusterd ] || install -t "$tree/DEBIAN" "$here"/scripts/{prerm,postinst,postrm}
[ ! -d "$tree/etc" ] || find "$tree/etc" -type f -printf '/etc/%P\n' | LC_ALL=C sort >"$tree/DEBIAN/conffiles"
(cd "$tree" && find usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum) >"$tree/DEBIAN/md5sums"
# Debian's archive tools reject zstd. A higher level takes minutes and saves little.
dpkg-deb -Zxz -z2 --root-owner-group --build "$tree" "$file" >/dev/null
echo "$file"
