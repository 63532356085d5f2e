# What packets between two hosts cost: iperf3 and sockperf from the near host's place of a row to the far one's.

# The hosts' own programs listen beside the ports that the bridge publishes.
port_of() { if [ "$1" = underlay ]; then echo 5200; else echo 5201; fi; }

# Each end has a processor of its own, as on real hosts. Left to the scheduler they share one now and then, and a row has two speeds.
at_near() { choose_hosts "$1" && in_place "$1" "$near" taskset --cpu-list 0 "${@:2}"; }
at_far() { choose_hosts "$1" && in_place "$1" "$far" taskset --cpu-list $(($(nproc) - 1)) "${@:2}"; }

start_servers() {
  local port
  port=$(port_of "$1")
  at_far "$1" iperf3 --server --port "$port" >/dev/null 2>&1 </dev/null &
  at_far "$1" sockperf server --port $((port + 100)) >/dev/null 2>&1 </dev/null &
}

# flow ROW OPTIONS...: iperf3's report.
flow() { at_near "$1" iperf3 --client "${address[$1]}" --port "$(port_of "$1")" --time "$seconds" --json "${@:2}"; }

# Column by column, so that what is compared is seconds apart.
measure_packets() {
  local row
  for row in "${packet_rows[@]}"; do measure_flow "$row"; done
  for row in "${packet_rows[@]}"; do measure_answers "$row"; done
  if ((round > whole_rounds)); then return; fi
  for row in "${packet_rows[@]}"; do sample "$row" flows "$(flow "$row" --parallel 8 | jq '.end.sum_received.bits_per_second * 1e-9')"; done
  for row in "${packet_rows[@]}"; do
    sample "$row" small "$(flow "$row" --udp --bitrate 0 --length 64 | jq '.end.sum | (.packets - .lost_packets) / .seconds / 1000')"
  done
}

measure_answers() {
  local answers
  answers=$(at_near "$1" sockperf ping-pong --ip "${address[$1]}" --port $(($(port_of "$1") + 100)) --time "$seconds" --full-rtt) || true
  sample "$1" typical "$(percentile 50 <<<"$answers")"
  sample "$1" slow "$(percentile 99 <<<"$answers")"
}

# One flow, and the processor time that the kernel spends for each gigabit. Programs' own time is left out: others may be busy.
measure_flow() {
  local before gigabits
  before=$(kernel_time)
  gigabits=$(flow "$1" | jq '.end.sum_received.bytes * 8e-9') || return 0
  sample "$1" cpu "$(quotient $((($(kernel_time) - before) * 10)) "$gigabits")"
  sample "$1" flow "$(quotient "$gigabits" "$seconds")"
}

# Hundredths of a second.
kernel_time() { awk '/^cpu / { print $4 + $7 + $8 }' /proc/stat; }

percentile() { awk -v wanted="$1.000" '$3 == "percentile" && $4 == wanted { print $NF }'; }
