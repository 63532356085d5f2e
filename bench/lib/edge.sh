# shellcheck shell=bash
# The rows of bench/nat that compare an edge with a member. Both publish one container of a host behind NAT.
# shellcheck disable=SC2154 # bench/nat and the lab's libraries set the variables

declare -A entries=([member]=192.0.2.10 [edge]=192.0.2.201)

# Each entry has its own port in the container too, or a new connection would meet the other's in TIME_WAIT.
declare -A web_ports=([member]=6001 [edge]=6002)

visitor() { ip netns exec "$outside" "$@"; }

start_edge_lab() {
  local settings entry
  remove_lab
  "$repository/lab/up" 2 --prefix "$prefix" --public --site home=2 >&2
  load_lab
  meshnet_on 2 edge add cloud "${entries[edge]}" | "$repository/lab/device" --prefix "$prefix" 1 cloud up /dev/stdin
  docker_on 2 network create -d meshnet --ipam-driver meshnet bench >/dev/null
  docker_on 2 run -d --name web --network bench \
    --label "meshnet.ingress=5201@docker-node1+cloud,${web_ports[member]}@docker-node1,${web_ports[edge]}@cloud" \
    lab iperf3 -s >/dev/null
  settings=$(nginx_settings web "$(printf 'listen %s; ' "${web_ports[@]}") return 204;")
  enter 2 setsid --fork nsenter --target "$(docker_on 2 inspect -f '{{.State.Pid}}' web)" --net \
    nginx -c "$settings" >/dev/null 2>&1 </dev/null
  for entry in member edge; do
    wait_until 45 visitor curl -sf -m 1 "${entries[$entry]}:${web_ports[$entry]}" || die "the $entry does not answer"
  done
}

measure_entry() {
  local rate
  rate=$(visitor iperf3 -c "${entries[$1]}" -R -t 2 -J | jq -e '.end.sum_received.bits_per_second / 1e6 | floor')
  record "$1" download "$rate"
  rate=$(visitor ab -q -n 1200 -c 8 "http://${entries[$1]}:${web_ports[$1]}/" | awk '/^Requests per s/ { print $4 }')
  record "$1" connections "$rate"
}

# The home's router counts whole IP packets in both directions.
measure_idle_entries() {
  local entry bytes
  sleep "$settle_seconds"
  for entry in member edge; do
    in_router 1 nft "table ip $entry { chain idle { type filter hook forward priority 0;
      ct original ip daddr ${entries[$entry]} counter; }; }"
  done
  sleep "$idle_seconds"
  for entry in member edge; do
    bytes=$(in_router 1 nft list table ip "$entry" | awk '/bytes/ { print $NF }')
    record "$entry" idle $((bytes / idle_seconds))
  done
}

# print_edge_row TITLE FIGURE: prints both medians, and leaves the median of the rounds' ratios in $ratio.
print_edge_row() {
  ratio=$(paste "$figures/edge $2" "$figures/member $2" | awk '{ print $1 / $2 }' | median)
  printf '%-32s%10.0f%10.0f%10.2f' "$1" "$(median <"$figures/edge $2")" "$(median <"$figures/member $2")" "$ratio"
}

compare_edge_with_member() {
  local round entry ratio
  ensure_packages nginx ab:apache2-utils
  start_edge_lab
  for ((round = 0; round < rounds; round++)); do
    for entry in member edge edge member; do measure_entry "$entry"; done
  done
  measure_idle_entries
  printf '%-32s%10s%10s%10s\n' "median of $((2 * rounds))" edge member ratio
  print_edge_row 'one download, Mbit/s' download
  judge "$ratio" '>= 0.9'
  print_edge_row 'connections a second' connections
  judge "$ratio" '>= 0.9'
  print_edge_row 'idle host, bytes/s' idle
  judge "$(<"$figures/edge idle")" '<= 300'
}
