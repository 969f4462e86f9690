#!/usr/bin/env bash
# Packs helm/cluster, without helm and reproducibly: packaging/chart.sh OUT_TGZ.
set -euo pipefail
[[ $# -eq 1 && -n $1 ]] || { echo "usage: packaging/chart.sh OUT_TGZ" >&2; exit 2; }
out=$(realpath -m "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/../helm"
epoch=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}

find cluster -type f ! -name '.*' | LC_ALL=C sort |
  tar -c --format=gnu --mtime="@$epoch" --numeric-owner --owner=0 --group=0 --mode=644 \
    --exclude-from=cluster/.helmignore --files-from=- | gzip -9n >"$out"
