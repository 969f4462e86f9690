# shellcheck shell=bash disable=SC2154
# ./cluster test: what each tier installs and builds before the runner starts. ./cluster sources this file, and defines
# the need functions, build, digest, once, ship, guests, servers, workers and $configuration. See docs/internals/testing.md.

readonly last_release=7e1263d2 parts_table=tests/tools/Runner/parts.tsv packages=$PWD/artifacts/packages
runner_wrapper=() runner_options=()

list_parts() {
  grep -v '^#' "$parts_table" | cut -f1 | uniq
}

refuse_test() {
  echo "cluster: test $1. Use: ./cluster test [quick|ci|default|shipped|full [--part NAME]] [FILTER]," \
    "./cluster test ci --prepare|--shipped, or ./cluster test changed [--all] [COMMIT]" >&2
  exit 2
}

# phase NAME COMMAND...: times a step before the tests. If it fails, the last line stays the one that CI reads.
phase() {
  local name=$1 began=$SECONDS
  shift
  trap 'echo "0 passed, 1 failed"' EXIT
  "$@"
  trap - EXIT
  runner_options+=(--phase "$name=$((SECONDS - began))")
}

# install_for TIER
install_for() {
  need openipmi ipmitool fence-agents cluster-glue redfishtool prometheus prometheus-alertmanager procps postgresql-15 \
    iproute2 nftables curl chromium python3-kubernetes shellcheck iputils-ping openssh-server openssh-client python3 mypy \
    pcs pacemaker-cli-utils resource-agents psmisc e2fsprogs btrfs-progs systemd
  need_conda node nodejs=26
  need_conda helm kubernetes-helm=4
  need_conda actionlint actionlint
  need_conda ruff ruff
  [ "$1" != default ] || return 0
  need gcc libc6-dev jq lintian man-db python3-grpcio python3-protobuf protobuf-compiler protobuf-compiler-grpc \
    python3-setuptools python3-wheel python3-venv python3-gevent python3-eventlet rpm
  need_conda grpcurl grpcurl
  [ "$1" != shipped ] || return 0
  need systemd-container pgbouncer corosync serf strace keepalived kmod redis-server python3-redis etcd-client ctdb valgrind
  need_control_plane
}

# images_for [PART]: prepares what the part boots; without a part, what any does.
images_for() {
  local boots
  boots=$(awk -F'\t' -v part="$1" '!/^#/ && (part == "" || $1 == part) { print $2 }' "$parts_table")
  if [[ $boots == *guests* ]]; then guests 6.1 6.12 7.3 || echo "cluster: the tests in guests are skipped" >&2; fi
  if [[ $boots == *servers* ]]; then guests 6.1 && servers 12 || echo "cluster: the tests on servers are skipped" >&2; fi
  if [[ $boots == *debian13* ]]; then guests 6.12 && servers 13 || echo "cluster: the test on Debian 13 is skipped" >&2; fi
  if [[ $boots == *workers* ]]; then workers || echo "cluster: the tests under kubelets are skipped" >&2; fi
}

# install_and_build TIER SOLUTION: installing mostly waits for the network and the disk, so the build runs beside it.
install_and_build() {
  build "$2" &
  [ "$1" = quick ] || install_for "$1"
  wait $!
}

# The upgrade test would build the release by itself. This uses the core that the chain of the checkout's projects leaves idle.
begin_release_build() {
  tests/Integration/Release/build.sh "$last_release" >/dev/null 2>&1 &
}

build_packages() {
  local package
  echo "cluster: building the packages in artifacts/packages" >&2
  rm -rf "$packages"
  ship
  packaging/build.sh --out "$packages" >/dev/null
  for package in "$packages"/*.deb; do dpkg-deb --extract "$package" "$packages/unpacked"; done
}

# Has the tests use the packages and the programs in them.
use_packages() {
  once "$packages" "$(digest . :!tests :!.ci :!.github :!cluster)${CLUSTER_PROGRAMS:+-$RANDOM$RANDOM}" build_packages
  export CLUSTER_PACKAGES=$packages CLUSTER_PROGRAMS=$packages/unpacked/usr/lib/clusterd
}

build_arm64_packages() {
  echo "cluster: building the arm64 packages in artifacts/packages/arm64" >&2
  packaging/build.sh --arch arm64 --only debian,rpm,kubernetes --out "$packages/arm64" >/dev/null
  tests/Integration/Arm64/unpack.sh "$packages/arm64"
}

# They take as long again, so only a run that may include their tests builds them.
use_arm64_packages() {
  need_arm64_tools
  once "$packages/arm64" "$(cat "$packages/.digest")" build_arm64_packages
  export CLUSTER_PACKAGES_ARM64=$packages/arm64
}

# choose_changes COMMIT: committed or not, and also new files.
choose_changes() {
  local list=artifacts/tests/changed-files
  git rev-parse --quiet --verify --end-of-options "$1^{commit}" >/dev/null || refuse_test "changed finds no commit '$1'"
  { git diff -z --name-only --no-renames "$1" -- && git ls-files -z --others --exclude-standard; } | tr '\0' '\n' >"$list"
  if [ ! -s "$list" ]; then
    echo "cluster: nothing has changed since $1; name an earlier commit" >&2
    echo "0 passed, 0 failed"
    exit 0
  fi
  echo "files changed since $1: $(wc -l <"$list")"
  echo "left out, as always: the analyzers, the style checks, and the tiers shipped and full"
  runner_options+=(--changed "$list")
}

# run_tests [TIER [--part NAME] [FILTER]] | ci --prepare|--shipped | changed [--all] [COMMIT]
run_tests() {
  local tier=${1:-quick} part='' passed='' prepares='' with_shipped='' limit=15 solution=Cluster.sln project programs=()
  local projects=(tests/*/*.Tests.csproj tests/*/*/*.Tests.csproj)
  [[ $tier =~ ^(changed|quick|ci|default|shipped|full)$ ]] || refuse_test "has no tier '$tier'"
  [ $# -eq 0 ] || shift
  if [ "$tier $*" = "full --parts" ]; then
    list_parts
    return
  elif [ "$tier ${1:-}" = "full --part" ]; then
    part=${2:-}
    grep -qxF -- "$part" <(list_parts) || refuse_test "full has no part '$part'; its parts are $(list_parts | xargs)"
    runner_options+=(--part "$part")
    shift 2
  elif [ "$tier ${1:-}" = "changed --all" ]; then
    limit=''
    shift
  elif [ "$tier $*" = "ci --prepare" ]; then
    prepares=true with_shipped=true
    shift
  elif [ "$tier $*" = "ci --shipped" ]; then
    with_shipped=true
    shift
  fi
  [[ $# -le 1 && ${1:-} != -* ]] || refuse_test "$tier can't use '$*'"

  # shellcheck source=tests/tools/sweep.sh
  source tests/tools/sweep.sh
  mkdir -p artifacts/tests
  case $tier in
    changed)
      limit=${limit:+5}
      choose_changes "${1:-HEAD}"
      set -- ;;
    quick)
      limit=8 solution=tests/Quick.slnf analyzers=${CLUSTER_ANALYZERS:-false}
      mapfile -t projects < <(grep -o 'tests/[^"]*\.Tests\.csproj' "$solution") ;;
    ci | default)
      # shellcheck disable=SC2034
      analyzers=true
      limit=25
      [ "$tier" = default ] || limit=20 runner_options+=(--without-quick)
      [ -z "$with_shipped" ] || limit=35 runner_options+=(--with-shipped)
      [ $# -gt 0 ] || runner_options+=(--check .ci/lint) ;;
    full)
      limit=${part:+45}
      if [ $# -eq 0 ] && [ -z "${CLUSTER_PROGRAMS:-}" ]; then
        passed=artifacts/tests/passed/$(digest . :!tests :!.ci :!.github :!cluster ':!*.md')
        mkdir -p "$passed"
        runner_options+=(--passed "$passed")
      fi ;;
  esac
  [ -z "$limit" ] || runner_options+=(--limit "$limit")

  # Most processes live for less than a minute. Profile-guided compilation, and optimizing a method before its 1024th call,
  # cost them more than they gain.
  export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=0x400
  # Mapping compiled code twice, once to write and once to run it, takes a quarter of a short program's start.
  export DOTNET_EnableWriteXorExecute=0
  # With several suites at once, an idle thread that spins takes the CPU from one that has work.
  export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
  # The runner knows changed and ci as selections from the default tier.
  local tests=$tier
  [[ $tier != changed && $tier != ci ]] || tests=default
  [[ $tier != ci && $tier != default || $# -gt 0 ]] || begin_release_build
  local needs=$tests
  [ -z "$with_shipped" ] || needs=shipped
  phase "install and build" install_and_build "$needs" "$solution"
  if [ -n "$prepares" ]; then
    wait
    return
  fi
  [ "$tier" != full ] || phase images images_for "$part"
  [[ $needs != shipped && $needs != full ]] || phase packages use_packages
  [[ $tier != full || ${part:-${1:-arm64}} != *[Aa]rm64* ]] || phase arm64-packages use_arm64_packages
  for project in "${projects[@]}"; do
    programs+=("$(dirname "$project")/bin/$configuration/net11.0/$(basename "$project" .csproj)")
  done
  exec "${runner_wrapper[@]}" "tests/tools/Runner/bin/$configuration/net11.0/cluster-test" "${runner_options[@]}" \
    --results "artifacts/tests/$tier${part:+-$part}.tsv" "$tests" "${1:-}" "${programs[@]}"
}

# run_coverage [FILTER]
run_coverage() {
  need libxml2
  runner_wrapper=(tests/tools/coverage.sh)
  run_tests quick "$@"
}
