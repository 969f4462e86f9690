#!/usr/bin/env bash
# Makes an RPM of the folder that deb.sh takes, and prints its path: packaging/rpm.sh NAME VERSION ARCH TREE DIR.
# TREE stays as it is.
set -euo pipefail
[ $# -eq 5 ] || { echo "usage: packaging/rpm.sh NAME VERSION ARCH TREE DIR" >&2; exit 2; }
# A version of RPM has no hyphen, and a tilde marks a prerelease.
name=$1 version=${2//-/\~} out=$5
here=$(dirname "${BASH_SOURCE[0]}")
# shellcheck source=architecture.sh
source "$here/architecture.sh"
use_architecture "$3"
require rpmbuild rpm
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/tree
umask 022
cp -a "$4/." "$tree"

adapt_paths() {
  local program
  install -D -m 644 -t "$tree/usr/share/licenses/$name" "$here"/{../LICENSE,THIRD-PARTY-NOTICES}
  # SELinux labels a file in /usr/lib as a library, and a service that is started from one stays in systemd's own domain.
  mkdir -p "$tree/usr/libexec/clusterd"
  for program in "$tree"/usr/lib/clusterd/*; do
    [ -f "$program" ] || continue
    mv "$program" "$tree/usr/libexec/clusterd/"
    ln -s "../../libexec/clusterd/${program##*/}" "$program"
  done
  [ "$name" = clusterd ] || return 0
  ln -sf /usr/lib64/libcmap.so.4 "$tree/usr/lib/clusterd/cmap/corosync/libcmap-next.so"
  mv "$tree"/usr/share/zsh/{vendor-completions,site-functions}
  # No folder is read by every version of Python there. The wheel stays.
  rm -r "$tree/usr/lib/python3"
}

field() { sed -n "s/@VERSION@/$version/; s/^$1: //p" "$here/$name.control"; }

# scriptlet SECTION SCRIPT...: each maintainer script becomes a function, which standard input calls with dpkg's words.
scriptlet() {
  local script
  printf '\n%%%s\npackage_manager=rpm DPKG_ROOT=\n' "$1"
  for script in "${@:2}"; do printf '%s() (\n%s\n)\n' "$script" "$(sed '1d; s/%/%%/g' "$here/scripts/$script")"; done
  cat
}

# Their argument is the number of versions that are installed afterwards; during an upgrade %pre and %post count both.
# No script is called as a condition, which would turn its 'set -e' off.
scriptlets() {
  # The old version's %preun comes only after the files were replaced, too late to refuse.
  scriptlet pre prerm postinst <<'SH'
[ "$1" -gt 1 ] || exit 0
prerm upgrade %{version}
[ $? -eq 0 ] || { postinst abort-upgrade; exit 1; }
SH
  # In a downgrade only a trigger of this package runs early enough, and it is not given the incoming version. Later releases
  # check the feature level in their own %pre. The first with an RPM was 0.8.0.
  scriptlet 'triggerprein -- clusterd < 0.9.0' prerm <<<'prerm admit 0.8.0'
  scriptlet post postinst <<'SH'
[ "$1" -gt 1 ] || postinst configure
SH
  # An upgrade restarts the daemons only here, when the old files are gone and clusterd-plugins is new too.
  scriptlet posttrans postinst <<<'postinst configure'
  scriptlet preun prerm postinst <<'SH'
[ "$1" -eq 0 ] || exit 0
prerm remove
[ $? -eq 0 ] || { postinst abort-remove; exit 1; }
SH
  scriptlet postun postrm <<'SH'
[ "$1" -eq 0 ] || exit 0
# The rest of the node's configuration stays in place too, for the next installation.
[ ! -e /etc/cluster/lockd.env.rpmsave ] || mv /etc/cluster/lockd.env.rpmsave /etc/cluster/lockd.env
postrm remove
SH
}

# Of the folders only ours: one that another package owns with other permissions would be a conflict.
files() {
  local kind path
  find "$tree" -mindepth 1 -printf '%y /%P\n' | LC_ALL=C sort -k 2 | while read -r kind path; do
    case $kind$path in
      d*/cluster*) echo "%dir \"$path\"" ;;
      d*) ;;
      f/etc/*) echo "%config(noreplace) \"$path\"" ;;
      f/usr/share/licenses/*) echo "%license \"$path\"" ;;
      *) echo "\"$path\"" ;;
    esac
  done
}

spec() {
  cat <<TEXT
# The programs stay as the SBOM has them. Stripping would also cut the bundle off clusterd-plugins.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _binary_payload w6.zstdio
%global _buildhost cluster.invalid
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
Name: $name
Version: $version
Release: 1
Summary: $(field Description)
License: Apache-2.0
Packager: $(field Maintainer)
# A scan would miss OpenSSL, which is loaded at run time, and could offer our libcmap in place of corosync's.
AutoReqProv: no
$(sed -n "s/@VERSION@/$version/; s/^Rpm-//p" "$here/$name.control")

%description
$(sed -n 's/^ //p' "$here/$name.control")

%install
mkdir -p "%{buildroot}"
mv "$tree"/* "%{buildroot}"

%files
%defattr(-,root,root,-)
TEXT
  files
  [ "$name" != clusterd ] || scriptlets
}

adapt_paths
spec >"$work/$name.spec"
rpmbuild -bb --nodeps --target "$machine-linux" --define "_topdir $work" --define "_tmppath $work" --dbpath "$work/database" \
  "$work/$name.spec" >"$work/log" 2>&1 || { cat "$work/log" >&2; echo "cluster: building the RPM of $name failed" >&2; exit 1; }
mv "$work/RPMS/$machine/$name-$version-1.$machine.rpm" "$out/"
echo "$out/$name-$version-1.$machine.rpm"
