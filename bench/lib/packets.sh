# What packets between two hosts cost: iperf3, sockperf and ab from the near host's place of a row to the far one's.

# The hosts' own programs listen beside the ports that the bridge publishes.
declare -A own_ports=(
  [underlay]=5200 [wireguard]=5202 [nebula]=5203 [bridgein]=5204 [bridgeout]=5205 [singlein]=5206 [singleout]=5207
)
port_of() { echo "${own_ports[$1]:-5201}"; }
web_port_of() { echo $(($(port_of "$1") + 200)); }

# Each end has a processor of its own, as on real hosts. Left to the scheduler they share one now and then, and a row has two speeds.
at_near() { choose_hosts "$1" && in_place "$1" "$near" taskset --cpu-list 0 "${@:2}"; }
at_far() { choose_hosts "$1" && in_place "$1" "$far" taskset --cpu-list $(($(nproc) - 1)) "${@:2}"; }

start_servers() {
  local port
  port=$(port_of "$1")
  at_far "$1" iperf3 --server --port "$port" >/dev/null 2>&1 </dev/null &
  at_far "$1" sockperf server --port $((port + 100)) >/dev/null 2>&1 </dev/null &
}

start_web_server() {
  local port
  port=$(web_port_of "$1")
  at_far "$1" nginx -c "$(nginx_settings "$1" "listen $port; return 204;")" >/dev/null 2>&1 </dev/null &
  choose_hosts "$1"
  wait_until 20 at_near "$1" curl -sf -m 1 "http://${address[$1]}:$port/" || say "the web server of $1 does not answer"
}

# flow ROW OPTIONS...: iperf3's report.
flow() { at_near "$1" iperf3 --client "${address[$1]}" --port "$(port_of "$1")" --time "$seconds" --json "${@:2}"; }

# Column by column, so that what is compared is seconds apart. Rows that are judged get more samples.
measure_packets() {
  local row rows targets='underlay|swarm|etcd|oldkernel|vxlan|meshnet|direct|encrypted|wireguard|single.*|bridge(in|out)'
  mapfile -t rows < <(due "${packet_rows[@]}")
  tunnels_alone measure_flow "${rows[@]}"
  # shellcheck disable=SC2046 # one word a row
  for _ in 1 2; do tunnels_alone measure_flow $(judged "${rows[@]}"); done
  # The two WireGuard rows cannot share a second, so their ratio needs more samples.
  for _ in {1..6}; do for row in $(targets='encrypted|wireguard' judged "${rows[@]}" | shuf); do measure_flow "$row"; done; done
  targets='underlay|meshnet|direct'
  # In a fixed order one row would always meet what the same other has left behind.
  for row in $({ due "${packet_rows[@]}" && judged "${rows[@]}" "${rows[@]}"; } | shuf); do measure_processor "$row"; done
  mapfile -t rows < <(targets='underlay|swarm|bridged|etcd|oldkernel|vxlan|meshnet|direct' due "${packet_rows[@]}")
  tunnels_alone measure_answers "${rows[@]}"
  mapfile -t rows < <(targets='underlay|meshnet' due "${packet_rows[@]}")
  tunnels_alone measure_small "${rows[@]}"
  if ((round > whole_rounds)); then return; fi
  for row in "${packet_rows[@]}"; do sample "$row" flows "$(flow "$row" --parallel 8 | jq '.end.sum_received.bits_per_second * 1e-9')"; done
}

# tunnels_alone MEASURE ROWS...: a tunnel cannot take turns. It would work off its queues in those of others, and has too few answers in one of its own.
tunnels_alone() {
  local row targets='encrypted|wireguard|nebula'
  # shellcheck disable=SC2046 # one word a row
  "$1" $(printf '%s\n' "${@:2}" | grep -vxE "$targets")
  for row in $(judged "${@:2}"); do "$1" "$row"; done
}

# start_client ROW COMMAND...: adds a process to the caller's $clients. Its output goes to $lab/client-ROW.
start_client() {
  choose_hosts "$1"
  nsenter --net="$(host_root "$near")/proc/${process[$1$near]}/ns/net" taskset --cpu-list 0 "${@:2}" >"$lab/client-$1" &
  clients+=($!)
}

# iperf_in_turns COLUMN TURN FIGURE OPTIONS ROWS...: FIGURE is a rate in iperf3's report, in jq's words. Each row has had only its share of the time.
iperf_in_turns() {
  local column=$1 turn=$2 figure=$3 options=$4 row clients=()
  shift 4
  # shellcheck disable=SC2086 # the options' words
  for row; do start_client "$row" iperf3 --client "${address[$row]}" --port "$(port_of "$row")" --time $(($# * seconds)) --json $options; done
  # iperf3 fails if it is stopped while it waits for the server's first datagram.
  sleep 0.3
  take_turns "$turn" "${clients[@]}"
  for row; do sample "$row" "$column" "$(jq "if .error then error(.error) else ($figure) * $# end" "$lab/client-$row")"; done
}

# Long turns, so that little of a flow is left in its socket for the next one's.
measure_flow() { iperf_in_turns flow 0.05 '.end.sum_received.bits_per_second * 1e-9' '' "$@"; }

measure_small() { iperf_in_turns small 0.02 '.end.sum | (.packets - .lost_packets) / .seconds / 1000' '--udp --bitrate 0 --length 64' "$@"; }

# Each connection has one request and an empty answer, and eight are open at a time. The rows take turns. One with a failed request has no figure.
measure_connections() {
  local row rows clients=() targets='underlay|swarm|etcd|oldkernel|vxlan|meshnet|vip|policy|single.*|bridge(in|out)'
  mapfile -t rows < <(due "${packet_rows[@]}" "${connection_rows[@]}")
  for row in "${rows[@]}"; do
    # Without -n after it, -t ends at 50,000 requests.
    start_client "$row" ab -q -c 8 -t $((${#rows[@]} * seconds)) -n 2000000 "http://${address[$row]}:$(web_port_of "$row")/"
  done
  take_turns 0.02 "${clients[@]}"
  for row in "${rows[@]}"; do
    sample "$row" connections "$(awk -v rows=${#rows[@]} '/^Failed requests/ && $3 > 0 { exit } /^Requests per second/ { print $4 * rows / 1000 }' "$lab/client-$row")"
  done
}

# measure_answers ROWS...: a virtual machine's speed changes by a third from one second to the next, far more than the rows differ. So their clients
# take turns. That delays one answer in hundreds, which neither percentile sees.
measure_answers() {
  local row clients=()
  for row; do
    start_client "$row" sockperf ping-pong --ip "${address[$row]}" --port $(($(port_of "$row") + 100)) --time $((($# + 1) * seconds / 2 + 1)) --full-rtt
  done
  # sockperf measures its clock first, and then sleeps for two seconds.
  sleep 1
  take_turns 0.05 "${clients[@]}"
  for row; do
    sample "$row" typical "$(percentile 50 <"$lab/client-$row")"
    sample "$row" slow "$(percentile 99 <"$lab/client-$row")"
  done
}

# take_turns SECONDS PROCESSES...: lets one at a time run, for so long, until all have ended.
take_turns() {
  local turn=$1 one empty running=yes
  shift
  # A pipe that stays empty: to wait at it starts no process, as sleep does.
  exec {empty}<> <(:)
  kill -STOP "$@" || true
  while [ -n "$running" ]; do
    running=''
    for one; do
      kill -CONT "$one" || continue
      read -rt "$turn" -u "$empty" || true
      if kill -STOP "$one"; then running=yes; fi
    done
  done
  exec {empty}>&-
} 2>/dev/null

# The processor time that the kernel spends for each gigabit of one flow. Programs' own time is left out: others may be busy.
measure_processor() {
  local before gigabits
  before=$(kernel_time)
  gigabits=$(flow "$1" | jq '.end.sum_received.bytes * 8e-9') || { sample "$1" cpu '' && return; }
  sample "$1" cpu "$(quotient $((($(kernel_time) - before) * 10)) "$gigabits")"
}

# Hundredths of a second.
kernel_time() { awk '/^cpu / { print $4 + $7 + $8 }' /proc/stat; }

percentile() { awk -v wanted="$1.000" '$3 == "percentile" && $4 == wanted { print $NF }'; }
