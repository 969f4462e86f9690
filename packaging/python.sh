#!/usr/bin/env bash
# Builds the Python client's wheel in DIR, and prints its path. With ROOT, also installs it there as the Debian package holds it.
# The same sources and SOURCE_DATE_EPOCH give the same bytes. Nothing is fetched.
set -euo pipefail
[[ $# -eq 2 || $# -eq 3 ]] || { echo "usage: packaging/python.sh VERSION DIR [ROOT]" >&2; exit 2; }
version=$1 out=$2 root=${3:-}
checkout=$(dirname "${BASH_SOURCE[0]}")/..
wheel=clusterd_client-$version-py3-none-any.whl
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

# Debian's Python modules are for Debian's Python.
PATH=/usr/bin:$PATH

# From a copy: setuptools writes into the folder that it builds.
install -D -m 644 -t "$work/clusterd" "$checkout"/api/Python/clusterd/{*.py,py.typed}
install -m 644 -t "$work" "$checkout/LICENSE" "$checkout/api/Python/pyproject.toml"
sed -i "s/^__version__ = .*/__version__ = \"$version\"/" "$work/clusterd/__init__.py"
if ! (cd "$work" && python3 -c 'from setuptools import build_meta; build_meta.build_wheel("dist")') >"$work/log" 2>&1 ||
  [ ! -f "$work/dist/$wheel" ]; then
  cat "$work/log" >&2
  echo "cluster: can't build $wheel; install python3-setuptools (61 or newer) and python3-wheel" >&2
  exit 1
fi
install -D -m 644 -t "$out" "$work/dist/$wheel"

if [ -n "$root" ]; then
  modules=$root/usr/lib/python3/dist-packages
  python3 -m zipfile --extract "$out/$wheel" "$modules"
  # Without RECORD, pip leaves the removal to dpkg. The package has its own copyright file.
  rm -rf "$modules/clusterd_client-$version.dist-info"/{RECORD,LICENSE,licenses}
  install -D -m 644 -t "$root/usr/share/clusterd/python" "$out/$wheel"
fi
echo "$out/$wheel"
