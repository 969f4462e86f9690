#!/usr/bin/env bash
# Installs every .proto file of the product under one import root, as the Debian package holds them: packaging/protos.sh DIR
set -euo pipefail
[ $# -eq 1 ] || { echo "usage: packaging/protos.sh DIR" >&2; exit 2; }
mkdir -p "$1"
out=$(realpath "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# Each file keeps the name by which others import it: lockd's stand alone, and the rest are named with their folder.
declare -A taken=()
while read -r file; do
  case "$file" in
    dlm-adapter/UserSpace/*) name=$(basename "$file") ;;
    *) name=$(basename "$(dirname "$file")")/$(basename "$file") ;;
  esac
  [ -z "${taken[$name]:-}" ] || { echo "cluster: $file and ${taken[$name]} would both be $name; rename one" >&2; exit 1; }
  taken[$name]=$file
  install -D -m 644 "$file" "$out/$name"
done < <(find api dlm-adapter fencing-agents membership \( -name bin -o -name obj \) -prune -o -name '*.proto' -print)
