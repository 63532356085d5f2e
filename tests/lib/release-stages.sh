# shellcheck shell=bash
# The stages of tests/run --release.
# shellcheck disable=SC2034,SC2154 # tests/release reads the lists, and lab/lib/common.sh sets $repository

stages=(quick manual long lab demo compose-lab hosts full-host chaos docker-20.10 docker-26 docker-29 guest arm64
  simulator simulator-nat coincidences coincidences-nat)
declare -A described=(
  [quick]='format, linters and the tests that need no root, including those of the docs'
  [manual]="the manual's code blocks on real engines, and the manual in the packages"
  [long]='format, linters and all tests without a lab, also the long ones and those under systemd'
  [lab]='all tests on the newest Docker that Debian serves, also the long ones, except those of the manual'
  [demo]='lab/demo on the native program'
  [compose-lab]='the lab of docker-compose.lab.yml'
  [hosts]='100 seeds of drawn containers and events on whole hosts'
  [full-host]="hosts with 100 and 300 containers, beside Docker's bridge and the last release"
  [chaos]='ten minutes of random faults on five engines'
  [docker-20.10]='one test of each feature, and what differs between engines, on Docker 20.10'
  [docker-26]='the same on Docker 26'
  [docker-29]="the same on Docker 29, if its programs are in the lab's cache"
  [guest]="Linux 6.1 and its WireGuard in a virtual machine, also through NAT and with rp_filter"
  [arm64]='the arm64 package in a mesh with an x86-64 host'
  [simulator]='1,000 simulated histories'
  [simulator-nat]='1,000 more, with hosts behind NAT'
  [coincidences]='every simulated operator command with every one and two other events'
  [coincidences-nat]='the same, with hosts behind NAT'
)

# Says why a stage is left out; nothing if it is to run.
reason_not_to_run() {
  if [ "$1" = docker-29 ] && ! has_engine 29; then echo "put the programs of Docker 29 into $engines_cache/29/bin"; fi
}

# Gets what a stage needs. If that fails, the stage could not run, which says nothing about MeshNet.
prepare_stage() {
  case $1 in simulator* | coincidences*) return ;; esac
  MESHNET_TESTS_LONG=1 ensure_packages
  case $1 in
    compose-lab) ensure_engines newest ;;
    docker-*) ensure_engines "${1#docker-}" ;;
    guest) "$repository/tests/Guest/run" --minutes 10 true ;;
    arm64) "$repository/tests/Guest/arm64" --prepare --prefix "ma$(cksum <<<"$repository" | cut -c 1-4)-" ;;
  esac
}

test_stage() {
  local run=$repository/tests/run
  export MESHNET_STRICT_AUDIT=yes
  case $1 in
    quick) "$run" --quick ;;
    manual) "$run" --long --filter '.Documents.|.AlertRulesTests.|.PackageTests.' ;;
    long) "$run" --long --no-lab --without ComposeLabTests ;;
    lab) "$run" --long --only Lab --without Documents ;;
    demo) "$repository/lab/demo" --native ;;
    compose-lab) "$run" --long --only Deploy --filter FullyQualifiedName~.ComposeLabTests. ;;
    hosts) with_seed "$1" tests/run --hosts 100 --seed ;;
    full-host) measure_full_hosts ;;
    chaos) with_seed "$1" tests/run --chaos 10m --seed ;;
    docker-*) "$run" --only Lab --engine "${1#docker-}" --filter "$(listed_tests selection)|$(listed_tests engines)" ;;
    guest) "$run" --guest ;;
    arm64) "$run" --arm64 ;;
    simulator) with_seed "$1" tests/simulate --seeds 1000 --nodes 3 5 9 --base-seed ;;
    simulator-nat) with_seed "$1" tests/simulate --seeds 1000 --nodes 3 4 --nat --base-seed ;;
    coincidences) "$repository/tests/simulate" --coincidences ' flat:' ;;
    coincidences-nat) "$repository/tests/simulate" --coincidences ' nat:' ;;
  esac
}

measure_full_hosts() {
  local commit last
  commit=$(sed -n 's/^| [0-9.]* | \([0-9a-f]\{8\}\) .*/\1/p' "$repository/docs/internals/releases.md" | head -n 1)
  last=$("$repository/tests/Compatibility/release" "$commit" --native) || return
  "$repository/bench/daemon" --full-host 100 --beside "$last/artifacts/meshnet" || return
  "$repository/bench/daemon" --full-host 300 --shapes labels
}

# with_seed STAGE SCRIPT OPTION...: adds the stage's seed. The last line, which the table shows, repeats the run.
with_seed() {
  local seed result=0
  seed=$(stage_seed "$1")
  "$repository/$2" "${@:3}" "$seed" || result=$?
  say "${*:2} $seed"
  return "$result"
}
