#!/usr/bin/env bash
# Writes man pages and shell completions: packaging/man.sh PROGRAMS SHARE VERSION
# PROGRAMS holds clusterctl, clusterd, lockd and cluster-dlmd, whose own help is the source. SHARE stands for /usr/share.
set -euo pipefail
[ $# -eq 3 ] || { echo "usage: packaging/man.sh PROGRAMS SHARE VERSION" >&2; exit 2; }
programs=$1 share=$2
here=$(dirname "${BASH_SOURCE[0]}")
date=$(date -u -d "@${SOURCE_DATE_EPOCH:-$(date +%s)}" +%F)
# Help may list node names, which clusterctl asks a daemon for. It must find none.
export CLUSTER_ENDPOINT=unix:/dev/null LC_ALL=C version=$3 date

# render NAME SECTION AWK_FILE: makes a page of standard input.
render() {
  local file=$share/man/man$2/$1.$2.gz
  [ ! -e "$file" ] || { echo "cluster: two man pages are named $1($2)" >&2; exit 1; }
  mkdir -p "$(dirname "$file")"
  awk -v name="$1" -v section="$2" -f "$here/man/roff.awk" -f "$here/man/$3" | gzip -9n >"$file"
}

# pages SECTION PROGRAM [COMMAND...]: the page of a command, and those of all commands below it.
pages() {
  local section=$1 help below
  shift
  help=$("$programs/$1" "${@:2}" --help)
  [ $# -gt 1 ] || export program_help=$help
  words=$* render "$(IFS=- && echo "$*")" "$section" help.awk <<<"$help"
  while read -r below; do
    pages "$section" "$@" "$below" </dev/null
  done < <(sed -n '/^Commands.*:$/,/^$/s/^  \([a-z][a-z0-9-]*\).*/\1/p' <<<"$help")
}

# completion SHELL PROGRAM FILE: a script asks its program what may follow, so that of clusterctl fits all three.
completion() {
  mkdir -p "$(dirname "$share/$3")"
  "$programs/clusterctl" completion "$1" | sed -e 's/ Load it .*//' -e "s/clusterctl/$2/g" >"$share/$3"
}

pages 1 clusterctl
pages 8 clusterd
pages 8 lockd
pages 8 cluster-dlmd
render clusterd.yaml 5 configuration.awk <"$here/../docs/reference/configuration.md"

for program in clusterctl clusterd lockd; do
  completion bash "$program" "bash-completion/completions/$program"
  completion zsh "$program" "zsh/vendor-completions/_$program"
  completion fish "$program" "fish/vendor_completions.d/$program.fish"
done
