# One cluster over all hosts of the lab.

# The meshnet command line on host $1.
meshnet_on() { enter "$1" meshnet "${@:2}"; }

# Creates the mesh on the first host given and joins the others all at once, as an impatient operator would.
found_cluster() {
  local from=$EPOCHREALTIME first=$1 printed join token number jobs=() job
  printed=$(meshnet_on "$first" init --advertise "$(host_address "$first")") || die "meshnet init failed on docker-node$first"
  # The line that init prints for the other hosts, as an operator would paste it: echo TOKEN | meshnet join --token - ADDRESS.
  join=$(grep -o 'echo MNET1-[^|]* | meshnet join .*' <<<"$printed") || die "meshnet init printed no join line but: $printed"
  token=${join#echo } token=${token%% *}
  (umask 077 && echo "$join" >"$lab/join")
  shift
  for number; do
    # shellcheck disable=SC2086 # the line's words
    join_with "$token" "$number" ${join#* | meshnet } >>"$(daemon_log "$number" join)" 2>&1 &
    jobs+=("$!:$number")
  done
  for job in "${jobs[@]}"; do
    wait "${job%:*}" || die "docker-node${job#*:} did not join: $(tail -n 5 "$(daemon_log "${job#*:}" join)")"
  done
  for number in "$first" "$@"; do
    wait_until 30 sees_all "$number" || die "docker-node$number does not see all $hosts hosts: lab/meshnet $number node ls"
  done
  report "created the mesh on docker-node$first; $# more joined" "$from"
}

# join_with TOKEN HOST WORDS...: a join waits for five seconds however slow the machine is, so there it gets more tries.
join_with() {
  local try
  for ((try = 0; try < patience; try++)); do
    if meshnet_on "${@:2}" <<<"$1"; then return; fi
  done
  return 1
}

# True once host $1 knows every host of the lab.
sees_all() {
  local known number mark
  known=$(meshnet_on "$1" node ls 2>/dev/null) || return 1
  for ((number = 1; number <= hosts; number++)); do
    # Hosts of different sites have the same addresses.
    if site_of "$number" >/dev/null; then mark=docker-node$number; else mark=$(host_address "$number"); fi
    grep -qwF "$mark" <<<"$known" || return 1
  done
}
