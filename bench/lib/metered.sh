# shellcheck shell=bash
# The rows of bench/nat that show what a quiet pair sends, and how soon it notices faults.
# Host 1 is open, and host 2 is behind NAT.
# shellcheck disable=SC2154 # bench/nat and the lab's libraries set the variables

# host_says HOST ROUTE TEXT
host_says() { [[ $(enter "$1" curl -sf "127.0.0.1:8558/meshnet/$2") = *"$3"* ]]; }

# seconds_until CONDITION...: polls less often than wait_until, because these waits are long.
seconds_until() {
  local from=$EPOCHREALTIME deadline=$((SECONDS + 120))
  until "$@"; do
    ((SECONDS < deadline)) || die "not true within two minutes: $*"
    sleep 0.2
  done
  quotient "$(elapsed_us "$from")" 1000000
}

# pause_up_to SECONDS: without it, every fault would come at the same point between two timers.
pause_up_to() { sleep "$(quotient $((RANDOM * $1)) 32768)"; }

# measure_lost_update OLD NEW: a container is renamed while the router drops everything.
measure_lost_update() {
  local seconds
  # For its convergence metric, a host follows up one change in ten seconds, which repairs that one at once. A first
  # change takes that turn, so that the lost one has to wait for anti-entropy.
  sleep 10
  docker_on 2 rename "$1" between
  wait_until 5 host_says 1 endpoints '"between"' || die "docker-node1 did not get an update"
  in_router 1 nft 'table ip loss { chain lose { type filter hook forward priority 0; policy drop; }; }'
  docker_on 2 rename between "$2"
  wait_until 5 host_says 2 endpoints "\"$2\"" || die "docker-node2 did not notice the new name"
  if host_says 1 endpoints "\"$2\""; then die "the update was not lost"; fi
  in_router 1 nft delete table ip loss
  seconds=$(seconds_until host_says 1 endpoints "\"$2\"")
  record meshnet repair "$seconds"
}

measure_death() {
  local seconds
  enter 2 kill -KILL "$(daemon_pid 2 meshnet)"
  seconds=$(seconds_until host_says 1 nodes '"dead"')
  record meshnet death "$seconds"
  start_daemon meshnet 2 >/dev/null
  # A host probes more slowly after unanswered probes, until as many have been answered.
  sleep 20
  if host_says 1 nodes '"dead"'; then die "docker-node2 did not come back"; fi
}

# median_and_highest FIGURE
median_and_highest() {
  printf '%.1f s (%.1f)' "$(median <"$figures/meshnet $1")" "$(sort -n "$figures/meshnet $1" | tail -n 1)"
}

measure_quiet_pair() {
  # shellcheck disable=SC2034 # start_lab and the functions of paths.sh read them
  local near=2 ends=(1 2) products=(meshnet) bytes round name=end2
  start_lab 2 --public --site home=2
  greet meshnet
  sleep "$settle_seconds"
  read -r bytes _ < <(idle_rates "$idle_seconds")
  for ((round = 0; round < rounds; round++)); do
    pause_up_to 1
    measure_lost_update "$name" "round$round"
    name=round$round
  done
  for ((round = 0; round < rounds; round++)); do
    pause_up_to 5
    measure_death
  done
  say "idle: $bytes bytes/s"
  say "median (highest) of $rounds: dead host $(median_and_highest death), lost update $(median_and_highest repair)"
}
