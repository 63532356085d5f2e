# shellcheck shell=bash
# The paths of bench/nat, for both products: from host 3 to host 4 (punched) and to host 5 (relayed by host 1 or 2), with a ping running on each.
# shellcheck disable=SC2154 # common.sh sets $lab and $hosts, and bench/nat $heal_seconds_max

# The hosts below $near are public, and containers run on $ends.
near=3 ends=(3 4 5)
declare -A far=([punched]=4 [relayed]=5) tunnel_port=([meshnet]=7949 [nebula]=4242) subnet=([meshnet]=10.71.0 [nebula]=10.72.0)

# Each product's end on host N has the address .1N of its subnet.
end_address() { echo "${subnet[$1]}.1$2"; }

# at_end PRODUCT HOST COMMAND...
at_end() {
  if [ "$1" = nebula ]; then enter "${@:2}"; else enter "$2" nsenter --net --target "$(docker_on "$2" inspect -f '{{.State.Pid}}' "end$2")" "${@:3}"; fi
}

set_up_meshnet() {
  local host
  docker_on 1 network create -d meshnet --ipam-driver meshnet --subnet "${subnet[meshnet]}.0/24" wide >/dev/null
  for host in "${ends[@]}"; do
    wait_until 30 docker_on "$host" network inspect wide >/dev/null 2>&1 || die "docker-node$host did not get the network"
    docker_on "$host" run -d --name "end$host" --network wide --ip "$(end_address meshnet "$host")" lab sleep 100000 >/dev/null
  done
}

set_up_nebula() {
  local host
  make_nebula_authority "$lab/nebula"
  for host in $(seq "$hosts"); do
    sign_for_nebula "$lab/nebula" "$host" "$(end_address nebula "$host")"
    nebula_settings "$host" >"$lab/nebula/$host.yml"
    start_nebula "$host"
  done
}

# The public hosts are lighthouses and relays. The timers are Nebula's defaults.
nebula_settings() {
  local host map='' public=''
  for ((host = 1; host < near; host++)); do
    public+="${public:+, }\"$(end_address nebula "$host")\""
    map+="${map:+, }\"$(end_address nebula "$host")\": [\"$(host_ipv4 "$host"):${tunnel_port[nebula]}\"]"
  done
  cat <<TXT
pki: { ca: $lab/nebula/ca.crt, cert: $lab/nebula/$1.crt, key: $lab/nebula/$1.key }
listen: { host: 0.0.0.0, port: ${tunnel_port[nebula]} }
tun: { dev: nebula1 }
punchy: { punch: true, respond: true }
firewall:
  outbound: [{ port: any, proto: any, host: any }]
  inbound: [{ port: any, proto: any, host: any }]
TXT
  if [ "$1" -lt "$near" ]; then
    printf '%s\n' 'lighthouse: { am_lighthouse: true }' 'relay: { am_relay: true }'
    return
  fi
  # Without the allow list, Nebula would also try to reach its peers through MeshNet's and Docker's links.
  cat <<TXT
static_host_map: { $map }
lighthouse: { hosts: [$public], local_allow_list: { interfaces: { eth0: true } } }
relay: { relays: [$public] }
TXT
}

start_nebula() {
  # shellcheck disable=SC2016 # expanded by the shell inside the host
  enter "$1" setsid --fork sh -c 'echo $$ >/run/lab/nebula.pid && exec "$@"' - "${nebula:?}" \
    -config "$lab/nebula/$1.yml" >>"$(daemon_log "$1" nebula)" 2>&1 </dev/null
  wait_until 10 enter "$1" test -e /sys/class/net/nebula1 || die "Nebula did not start on docker-node$1: $(tail -n 3 "$(daemon_log "$1" nebula)")"
}

# The pings and servers end with the lab.
start_traffic() {
  local path
  for path in "${!far[@]}"; do
    at_end "$1" "${far[$path]}" iperf3 --server --daemon
    at_end "$1" "$near" setsid --fork ping -D -n -i 0.02 "$(end_address "$1" "${far[$path]}")" >"$lab/ping-$1-$path" 2>&1 </dev/null
  done
}

# next_hop PRODUCT PATH: where the far host sends most of its tunnel's packets, which are its answers to the ping; nothing if it sends few.
next_hop() {
  { enter "${far[$2]}" timeout 2 tcpdump -n -l --immediate-mode -c 20 -Q out -i eth0 udp src port "${tunnel_port[$1]}" 2>/dev/null || true; } |
    awk '{ sub(/\.[0-9]+:$/, "", $5); if (++seen[$5] == 11) print $5 }'
}

# relay_in_use PRODUCT: the host's number.
relay_in_use() {
  local hop host
  hop=$(next_hop "$1" relayed)
  for host in 1 2; do
    if [ "$hop" = "$(host_ipv4 "$host")" ]; then echo "$host" && return; fi
  done
  return 1
}

is_settled() {
  local from=$EPOCHREALTIME
  [ "$(next_hop "$1" punched)" = "$(public_address "$(site_of "$near")")" ] && relay_in_use "$1" >/dev/null &&
    has_answers "$1" punched "$from" && has_answers "$1" relayed "$from"
}

# settle PRODUCT...: waits until the paths are what they are called. Nebula can stay on a relay, or without a path, until it is restarted.
settle() {
  local product host
  for product; do
    if [ "$product" = nebula ] && ! wait_until 5 is_settled nebula; then
      for host in "${far[@]}" "$near"; do
        stop_daemon "$host" nebula TERM
        start_nebula "$host"
      done
    fi
    wait_until 60 is_settled "$product" || die "$product has no punched path to docker-node4, or no relayed one to docker-node5"
  done
}

# answer_times PRODUCT PATH FROM: when each answer has come since then.
answer_times() { awk -F '[][]' -v from="${3/,/.}" '/bytes from/ && $2 > from + 0 { print $2 }' "$lab/ping-$1-$2"; }

has_answers() { [ -n "$(answer_times "$@")" ]; }

# A second of answers without a pause: a few may still get through after the event began.
has_healed() {
  answer_times "$@" | awk '$1 - last > 0.5 { first = $1 } { last = $1 } END { exit !(last - first >= 1) }' ||
    [ "$(elapsed_us "$3")" -gt $((heal_seconds_max * 1000000)) ]
}

# outage PRODUCT PATH FROM: the longest time without an answer since then, in seconds.
outage() {
  until has_healed "$@"; do sleep 0.5; done
  { answer_times "$@" && echo "${EPOCHREALTIME/,/.}"; } | awk -v last="${3/,/.}" -v most="$heal_seconds_max" '
    $1 - last > longest { longest = $1 - last }
    { last = $1 }
    END { printf "%.2f\n", longest < most ? longest : most }'
}

# megabits PRODUCT PATH SECONDS: Mbit/s of one TCP flow.
megabits() {
  at_end "$1" "$near" timeout 60 iperf3 --client "$(end_address "$1" "${far[$2]}")" --time "$3" --json |
    jq -e '.end.sum_received.bits_per_second / 1e4 | round / 100'
}

# greet PRODUCT: the near host exchanges a ping with every other, so that each pair has a tunnel.
greet() {
  local host
  for host in "${ends[@]}"; do
    wait_until 60 at_end "$1" "$near" ping -c 1 -W 1 "$(end_address "$1" "$host")" >/dev/null || die "$1 has no path to docker-node$host"
  done
}

# idle_rates SECONDS: the near host's bytes a second, in and out, with Ethernet headers: first MeshNet's, which are all but Nebula's, then Nebula's.
idle_rates() {
  { enter "$near" timeout "$1" tcpdump -n -e -q -l -i eth0 2>/dev/null || true; } | awk -v seconds="$1" -v port="[.]${tunnel_port[nebula]}[ :]" '
    match($0, /length [0-9]+/) { bytes[$0 ~ port] += substr($0, RSTART + 7, RLENGTH - 7) }
    END { printf "%d %d\n", bytes[0] / seconds, bytes[1] / seconds }'
}
