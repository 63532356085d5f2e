# shellcheck shell=bash
# The rows of bench/nat that show what slower gossip saves and costs. Host 1 is open, and host 2 is behind NAT.
# shellcheck disable=SC2154 # bench/nat and the lab's libraries set the variables

# Each has probe-interval, anti-entropy-interval and the hosts that get them. The first has the defaults.
paces=('500ms 1s 1,2' '2s 10s 2' '2s 10s 1,2')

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

# set_pace PROBE ANTI_ENTROPY HOSTS
set_pace() {
  local host
  for host in ${3//,/ }; do
    enter "$host" tee -a /etc/meshnet/meshnet.conf >/dev/null \
      <<<"meshnet { membership.probe-interval = $1, gossip.anti-entropy-interval = $2 }"
    stop_daemon "$host" meshnet TERM
    start_daemon meshnet "$host" >/dev/null
  done
}

# pause_up_to SECONDS: without it, every fault would come at the same point between two timers.
pause_up_to() { sleep "$(quotient $((RANDOM * $1)) 32768)"; }

# measure_lost_update PACE OLD NEW: a container is renamed while the router drops everything.
measure_lost_update() {
  local seconds
  # For its convergence metric, a host follows up one change in ten seconds, which repairs that one at once. A first
  # change takes that turn, so that the lost one has to wait for anti-entropy.
  sleep 10
  docker_on 2 rename "$2" between
  wait_until 5 host_says 1 endpoints '"between"' || die "docker-node1 did not get an update"
  in_router 1 nft 'table ip loss { chain lose { type filter hook forward priority 0; policy drop; }; }'
  docker_on 2 rename between "$3"
  wait_until 5 host_says 2 endpoints "\"$3\"" || die "docker-node2 did not notice the new name"
  if host_says 1 endpoints "\"$3\""; then die "the update was not lost"; fi
  in_router 1 nft delete table ip loss
  seconds=$(seconds_until host_says 1 endpoints "\"$3\"")
  record "$1" repair "$seconds"
}

measure_death() {
  local seconds
  enter 2 kill -KILL "$(daemon_pid 2 meshnet)"
  seconds=$(seconds_until host_says 1 nodes '"dead"')
  record "$1" death "$seconds"
  start_daemon meshnet 2 >/dev/null
  # A host probes more slowly after unanswered probes, until as many have been answered.
  sleep 20
  if host_says 1 nodes '"dead"'; then die "docker-node2 did not come back"; fi
}

measure_pace() {
  # shellcheck disable=SC2034 # start_lab and the functions of paths.sh read them
  local near=2 ends=(1 2) products=(meshnet) probe anti_entropy slowed bytes round name=end2
  read -r probe anti_entropy slowed <<<"$1"
  start_lab 2 --public --site home=2
  set_pace "$probe" "$anti_entropy" "$slowed"
  greet meshnet
  sleep "$idle_seconds"
  read -r bytes _ < <(idle_rates "$idle_seconds")
  record "$1" idle "$bytes"
  for ((round = 0; round < rounds; round++)); do
    pause_up_to "${anti_entropy%s}"
    measure_lost_update "$1" "$name" "round$round"
    name=round$round
  done
  for ((round = 0; round < rounds; round++)); do
    pause_up_to 5
    measure_death "$1"
  done
}

# median_and_highest FILE
median_and_highest() { printf '%.1f (%.1f)' "$(median <"$1")" "$(sort -n "$1" | tail -n 1)"; }

compare_paces() {
  local pace
  for pace in "${paces[@]}"; do measure_pace "$pace"; done
  say "median (highest) of $rounds"
  printf '%-28s%16s%16s%16s\n' 'probe, anti-entropy, hosts' 'idle, bytes/s' 'dead host, s' 'lost update, s'
  for pace in "${paces[@]}"; do
    printf '%-28s%16s%16s%16s\n' "$pace" "$(<"$figures/$pace idle")" \
      "$(median_and_highest "$figures/$pace death")" "$(median_and_highest "$figures/$pace repair")"
  done
}
