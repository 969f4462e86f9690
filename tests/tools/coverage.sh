#!/usr/bin/env bash
# Runs tests, and reports the product's lines that they and their child processes reached: tests/tools/coverage.sh COMMAND...
# The report goes to artifacts/coverage, also if tests fail. Exits as COMMAND does, or with 1 if there is no report.
set -euo pipefail
[ $# -gt 0 ] || { echo "usage: tests/tools/coverage.sh COMMAND..." >&2; exit 2; }
caller=$PWD
# The tools' manifest is in this folder.
cd "$(dirname "${BASH_SOURCE[0]}")"
root=$(realpath ../..)
out=$root/artifacts/coverage
export DOTNET_COVERAGE_TELEMETRY_OPTOUT=1 DOTNET_COVERAGE_NOLOGO=1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# quietly WHAT_FAILS COMMAND...
quietly() {
  "${@:2}" >"$work/log" 2>&1 && return 0
  cat "$work/log" >&2
  echo "cluster: $1" >&2
  exit 1
}

quietly "could not fetch dotnet-coverage and ReportGenerator from NuGet" dotnet tool restore
rm -rf "$out"
status=0
dotnet tool run dotnet-coverage -- collect --settings coverage.xml --output-format cobertura --output "$work/raw.xml" -- \
  env --chdir "$caller" "$@" || status=$?
if ! grep -qs '<class ' "$work/raw.xml"; then
  echo "cluster: no coverage was recorded. Either no test ran product code, or libxml2 is not installed." >&2
  exit $((status ? status : 1))
fi

quietly "could not write the coverage report" dotnet tool run reportgenerator -- "-reports:$work/raw.xml" "-targetdir:$out" \
  '-reporttypes:TextSummary;Html;Cobertura' -title:cluster
# Without the line for each class.
awk '/^$/ { body = 1 } body ? /^[^ ]/ : /(Line|Branch) coverage:/' "$out/Summary.txt"
echo "cluster: the report is artifacts/coverage/index.html; Summary.txt and Cobertura.xml are beside it"
exit "$status"
