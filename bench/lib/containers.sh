# What a network costs those who start containers: docker run, the names, and how soon the other host knows.

# The own gateway is a setting of the hosts, so its rows cannot take turns with the others.
measure_containers() {
  local rows targets='none|bridge|noop|meshnet|single'
  mapfile -t rows < <(due "${container_rows[@]}" | grep -v gateway)
  measure_runs "${rows[@]}"
  measure_bursts "${rows[@]}"
  measure_in_turns "${rows[@]}"
  mapfile -t rows < <(printf '%s\n' "${container_rows[@]}" | grep gateway)
  if [ ${#rows[@]} != 0 ]; then with_own_gateway measure_own_gateway "${rows[@]}"; fi
}

measure_own_gateway() {
  measure_runs none "$@"
  measure_in_turns "$@"
}

# measure_runs ROWS...: a ratio of two differences needs many samples, so its rows get more. In a fixed order one row would always wait for the cleanup of
# the same other.
measure_runs() {
  local row turn rows=("$@")
  for turn in {1..11}; do
    for row in $(shuf -e "${rows[@]}"); do choose_hosts "$row" && timed "$row" run1 run_at_once "$row" 1; done
    if ((turn <= 5)); then
      for row in $(shuf -e "${rows[@]}"); do
        choose_hosts "$row" && timed "$row" port run_at_once "$row" 1 -p 8080:80
      done
    fi
    if [ "$turn" = 5 ]; then mapfile -t rows < <(targets='none|bridge|single|noop.*|meshnet|gateway' judged "$@"); fi
  done
}

# measure_bursts ROWS...: one burst varies by a fifth, so MeshNet takes several turns with the driver that does nothing, beside the sample that every row gets.
measure_bursts() {
  local row count
  is_wanted noop "$only" || return 0
  for count in 8 8 8 8 8 8 8 8 32 32; do
    for row in $(targets='none|noop|meshnet' judged "$@" | shuf); do choose_hosts "$row" && timed "$row" "run$count" run_at_once "$row" "$count"; done
  done
}

measure_in_turns() {
  local row
  # In a fixed order one row would always meet the same timer of a daemon.
  # shellcheck disable=SC2046 # one word a row
  for row in $(shuf -e "$@" $(targets='bridge|meshnet' judged "$@" "$@")); do if [[ $row != @(none|noop*) ]]; then measure_name "$row"; fi; done
  # Backwards, so that the bridge is measured shortly before the own gateway, which is compared with it.
  for row in $(printf '%s\n' "$@" | tac); do measure_long "$row"; done
}

# What takes long.
measure_long() {
  local row=$1
  choose_hosts "$row"
  if [[ $row = @(bridge|gateway) ]]; then timed "$row" run32 run_at_once "$row" 32; fi
  if ((round > whole_rounds)); then return; fi
  # etcd's has one host less than the others, and a quick run no time for it.
  if [[ $row != @(bridge|gateway) ]] && [[ $row != etcd || $whole_rounds != 1 ]]; then timed "$row" run32 run_at_once "$row" 32; fi
  if [[ $row != @(none|noop*) ]]; then sample "$row" names "$(ask_names "$row" | awk '/Queries per second/ { print $NF / 1000 }')"; fi
  timed "$row" run8 run_at_once "$row" 8
  if [[ $row = @(none|bridge|noop*) ]]; then return; fi
  timed "$row" answer start_answering "$row"
  docker_on $near rm -f answering >/dev/null
  if [ "$row" = gateway ]; then return; fi
  timed "$row" appear appear_elsewhere "$row"
  timed "$row" vanish vanish_elsewhere
}

# timed ROW COLUMN COMMAND...: how many milliseconds it takes.
timed() {
  local from=$EPOCHREALTIME took=''
  if "${@:3}"; then took=$(quotient "$(elapsed_us "$from")" 1000); fi
  sample "$1" "$2" "$took"
}

# run_at_once ROW COUNT [OPTIONS...]: so many containers that end at once, dealt out to the row's hosts.
run_at_once() {
  local network=bench-$1 job jobs=()
  if [ "$1" = none ]; then network=none; fi
  for ((job = 0; job < $2; job++)); do
    docker_on "${row_hosts[job % ${#row_hosts[@]}]}" run --rm --network "$network" "${@:3}" lab true &
    jobs+=($!)
  done
  for job in "${jobs[@]}"; do wait "$job" || return 1; done
}

# start_answering ROW: until a container of the other host has an answer from a new one, which it knows by name only.
start_answering() {
  local question
  enter $far timeout 30 nsenter --target "${process[$1$far]}" --net --mount sh -c 'until curl -s -m 1 -o /dev/null http://answering; do sleep 0.01; done' &
  question=$!
  docker_on $near run -d --name answering --network "bench-$1" lab httpd -f -p 80 -h /var/www >/dev/null
  wait $question
}

# So few questions that none waits for another.
measure_name() {
  choose_hosts "$1"
  sample "$1" name "$(ask_names "$@" -Q 1000 -v | awk '$1 == ">" { print $NF * 1000000 }' | sort -n |
    awk '{ took[NR] = $1 } END { print took[int(NR * 0.99)] }')"
}

# ask_names ROW OPTIONS...: one container asks for those of both hosts; on a bridge, for itself.
ask_names() {
  echo "$1$near A" >"$lab/questions"
  if [ "$1" != bridge ]; then echo "$1$far A" >>"$lab/questions"; fi
  in_place "$1" $near dnsperf -s 127.0.0.11 -d "$lab/questions" -l "$seconds" "${@:2}"
}

appear_elsewhere() {
  # shellcheck disable=SC2086 # the options' words
  docker_on $near network create ${creation[$1]} bench-passing >/dev/null
  until has_network $far bench-passing; do :; done
}

vanish_elsewhere() {
  docker_on $near network rm bench-passing >/dev/null
  while has_network $far bench-passing; do :; done
}
