# shellcheck shell=bash
# Which tests belong to which tier of tests/run.
# shellcheck disable=SC2154 # lab/lib/common.sh sets $repository

# The long tests of the main promises, which every CI run takes: classes, and single tests as CLASS.TEST.
long_always=(
  UpgradeTests.A_rolling_upgrade_and_a_downgrade_lose_no_packet_and_no_state
  NatHealingTests
  WholeHostTests
  MachineTests.At_boot_the_plugin_is_there_before_dockerd_and_containers_come_back
  MachineTests.An_upgrade_and_the_way_back_lose_no_packet
)

# CI has time for the long tests of one more class, so each class is a share. Three do not fit, and only --long and
# --release run them: ComposeLabTests and DaemonTests compile the program again, and LimitTests starts 1,900 containers.
long_in_release_only=(ComposeLabTests DaemonTests LimitTests)
long_classes_in() {
  grep -rlsE --include='*.cs' --exclude-dir={bin,obj} '^\s*\[(Long(Fact|Theory)|ComposeFact|\w+\(isLong: true)' "$@" |
    sed 's#.*/##; s/\.cs$//' | grep -vxFf <(printf '%s\n' "${long_always[@]}" "${long_in_release_only[@]}") |
    LC_ALL=C sort -u
}
mapfile -t long_classes < <(long_classes_in "$repository/tests")
# shellcheck disable=SC2034 # tests/run reads it
long_shares=${#long_classes[@]}

# listed_tests LIST: the filter for the tests in tests/Lab/LIST.txt.
listed_tests() {
  sed -n 's/^[^#].*: \([A-Za-z0-9_.]*\)$/FullyQualifiedName=MeshNet.Lab.Tests.\1/p' "$repository/tests/Lab/$1.txt" |
    paste -sd '|'
}

# The filter for the lab tests that touch every feature once, and for those of their project that need no lab.
lab_selection() { echo "Category!=Lab|$(listed_tests selection)"; }

# lab_half HALF: the filter for the selection, the classes with long tests in this run, and every second other class.
lab_half() {
  local others
  others=$(find "$repository/tests/Lab" -name '*Tests.cs' -printf '%f\n' | sed 's/\.cs$//' | LC_ALL=C sort -u |
    awk -v half="$1" -v long=",$MESHNET_TESTS_LONG," '
      NR % 2 != half % 2 && long !~ "," $0 "[,.]" { print "FullyQualifiedName!~." $0 "." }' | paste -sd '&')
  if [ -n "$others" ]; then echo "$(lab_selection)|($others)"; fi
}

# The filter for what can differ by kernel in tests/Linux. It leaves out parsers, plans and wireguard-go.
kernel_tests() {
  printf 'FullyQualifiedName!~.%sTests.&' NetlinkFuzz NetlinkReader NetlinkWriter OverlayDiff UserApi UserApiFuzz
  echo 'FullyQualifiedName~.Linux.&DisplayName!~ProgramWireGuard'
}

quiet_git() { git -c safe.directory="$repository" -C "$repository" "$@" 2>/dev/null; }

# The files that changed since $MESHNET_TESTS_BASE. A fresh clone cannot tell what was pushed, hence the default.
changed_files() {
  local commits=--max-count=20 base
  if base=$(quiet_git rev-parse --verify "${MESHNET_TESTS_BASE:-}^{commit}"); then commits=$base..HEAD; fi
  quiet_git log --format= --name-only "$commits" | sort -u
}

# test_folders FILE: the folders of tests/ whose long tests cover it. Most are named after the source's folder.
test_folders() {
  local project folder
  IFS=/ read -r _ project folder _ <<<"$1"
  case $1 in
    deploy/* | tests/Deploy/* | src/*/Reset/*) echo Deploy ;;
    docs/internals/*) ;;
    docs/* | README.md) echo Lab/Documents ;;
    tests/Lab/*/*) echo "Lab/$folder" ;;
    tests/Compatibility/* | src/*/Wire/* | src/*/Records/* | src/*/Storage/*) echo Lab/Compatibility ;;
    src/*/Paths/* | src/*/Transit/* | src/*/WireGuard/* | src/*/Clients/*) echo Lab/Nat ;;
    src/*/Ingress/*) echo Lab/Ingress Lab/Nat ;;
    src/*/Overlay*/* | src/*/FastPath/* | src/*/Plugin/*) echo Lab/Driver Lab/Comparison ;;
    src/*/Epochs/* | src/*/Lifecycle/* | src/*/Bootstrap/*) echo Lab/Membership ;;
    src/*/*) echo "Lab/$project Lab/$folder" ;;
  esac
}

changed_long_classes() {
  local file folders
  mapfile -t folders < <(changed_files | while read -r file; do test_folders "$file"; done | tr ' ' '\n' | sort -u)
  if [ ${#folders[@]} -gt 0 ]; then long_classes_in "${folders[@]/#/"$repository"/tests/}"; fi
}

# A number that grows with each commit, or with each day outside a clone.
current_turn() { quiet_git rev-list --count HEAD || echo $((EPOCHSECONDS / 86400)); }

# One share, however much has changed. Those of the changed folders take turns, or all if these have none.
current_share() {
  local turn classes
  mapfile -t classes < <(changed_long_classes)
  if [ ${#classes[@]} = 0 ]; then classes=("${long_classes[@]}"); fi
  turn=$(current_turn)
  printf '%s\n' "${long_classes[@]}" | grep -nxF "${classes[turn % ${#classes[@]}]}" | cut -d : -f 1
}
