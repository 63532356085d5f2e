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

# Column by column, so that what is compared is seconds apart. Rows that are judged get more samples.
measure_packets() {
  local row rows targets='underlay|swarm|meshnet|direct'
  mapfile -t rows < <(due "${packet_rows[@]}")
  for row in "${rows[@]}" $(judged "${rows[@]}" "${rows[@]}"); do measure_flow "$row"; done
  measure_answers "${rows[@]}"
  if ((round > whole_rounds)); then return; fi
  for row in "${packet_rows[@]}"; do sample "$row" flows "$(flow "$row" --parallel 8 | jq '.end.sum_received.bits_per_second * 1e-9')"; done
  for row in "${packet_rows[@]}"; do
    sample "$row" small "$(flow "$row" --udp --bitrate 0 --length 64 | jq '.end.sum | (.packets - .lost_packets) / .seconds / 1000')"
  done
}

# measure_answers ROWS...: a virtual machine's speed changes by a third from one second to the next, far more than the rows differ. So their clients
# take turns. That delays one answer in hundreds, which neither percentile sees.
measure_answers() {
  local row clients=()
  for row; do
    choose_hosts "$row"
    nsenter --net="$(host_root "$near")/proc/${process[$row$near]}/ns/net" taskset --cpu-list 0 \
      sockperf ping-pong --ip "${address[$row]}" --port $(($(port_of "$row") + 100)) --time $((($# + 1) * seconds / 2 + 1)) --full-rtt >"$lab/answers-$row" &
    clients+=($!)
  done
  # sockperf measures its clock first, and then sleeps for two seconds.
  sleep 1
  take_turns "${clients[@]}"
  for row; do
    sample "$row" typical "$(percentile 50 <"$lab/answers-$row")"
    sample "$row" slow "$(percentile 99 <"$lab/answers-$row")"
  done
}

# take_turns PROCESSES...: lets one at a time run, for 50 ms, until all have ended.
take_turns() {
  local one empty running=yes
  # A pipe that stays empty: to wait at it starts no process, as sleep does.
  exec {empty}<> <(:)
  kill -STOP "$@" || true
  while [ -n "$running" ]; do
    running=''
    for one; do
      kill -CONT "$one" || continue
      read -rt 0.05 -u "$empty" || true
      if kill -STOP "$one"; then running=yes; fi
    done
  done
  exec {empty}>&-
} 2>/dev/null

# One flow, and the processor time that the kernel spends for each gigabit. Programs' own time is left out: others may be busy.
measure_flow() {
  local before gigabits
  before=$(kernel_time)
  gigabits=$(flow "$1" | jq '.end.sum_received.bytes * 8e-9') || { sample "$1" flow '' && return; }
  sample "$1" cpu "$(quotient $((($(kernel_time) - before) * 10)) "$gigabits")"
  sample "$1" flow "$(quotient "$gigabits" "$seconds")"
}

# Hundredths of a second.
kernel_time() { awk '/^cpu / { print $4 + $7 + $8 }' /proc/stat; }

percentile() { awk -v wanted="$1.000" '$3 == "percentile" && $4 == wanted { print $NF }'; }
