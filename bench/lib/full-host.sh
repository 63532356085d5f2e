# shellcheck shell=bash
# bench/daemon --full-host: what a host costs as it fills. Each column is a host in a mesh of its own. The health checks
# of several full hosts would saturate the machine, so each is timed alone. It takes turns with host 1, which stays
# empty, and the ratios to that host make all columns and both sizes comparable.
# shellcheck disable=SC2154 # bench/daemon and the lab's libraries set $lab, $native, $other and $prefix

small_size=10 timed_starts=11 connection_rounds=15 pause_s=5 boot_seconds_max=900
web_port=81 outside_port=6001
declare -A port_of=([published]=30001 [ingress]=30002 [bridged]=30003)
shape_of=() program_of=() headings=()
declare -A probes

# add_column HEADING SHAPE PROGRAM
add_column() {
  local host=$((${#shape_of[@]} + 1))
  headings[host]=$1
  shape_of[host]=$2
  program_of[host]=$3
}

filled_hosts() { seq 2 ${#shape_of[@]}; }

outside() { "$repository/lab/exec" --prefix "$prefix" outside "$@"; }

# separate HOST: in one mesh, each daemon would also follow the containers of the others.
separate() {
  stop_daemon "$1" meshnet TERM
  meshnet_on "$1" reset --force >/dev/null
  start_daemon meshnet "$1" >/dev/null
  restart_as "$1" "${program_of[$1]}"
  meshnet_on "$1" init --advertise "$(host_address "$1")" >/dev/null
}

# make_network HOST NUMBER
make_network() {
  local options=(-d meshnet --ipam-driver meshnet)
  case ${shape_of[$1]} in
    bridge) options=(--subnet "10.99.$2.0/24") ;;
    one | labels) options+=(-o single-interface=true) ;;
  esac
  docker_on "$1" network create "${options[@]}" "n$2" >/dev/null
}

# options_of HOST NUMBER: sets $options to those of docker run for that container.
options_of() {
  options=(--network "n$(($2 / 5))" --stop-timeout 0)
  [ "${shape_of[$1]}" = labels ] || return 0
  options+=(-l "meshnet.service=s$2" -l meshnet.allow=tcp/80 -l "meshnet.egress=api.example.com tcp/443, $outside_ipv4")
  if (($2 % 5 == 0)); then options+=(-l "meshnet.ingress=$((12000 + $2)):80" -l meshnet.watch=true); fi
}

# start_server HOST NUMBER
start_server() {
  local options
  options_of "$1" "$2"
  docker_on "$1" run -d --restart always --name "c$2" -p $((9000 + $2)):80 "${options[@]}" \
    --health-cmd true --health-interval 60s lab httpd -f -h /var/www >/dev/null
}

# fill HOST FROM TO
fill() {
  local number
  for ((number = $2; number < $3; number++)); do
    if ((number % 5 == 0)); then make_network "$1" $((number / 5)); fi
    start_server "$1" $number
  done
}

start_crash_loop() {
  local options
  options_of "$1" 1
  docker_on "$1" run -d --restart always -p 8999:80 "${options[@]}" lab false >/dev/null
}

engine_processor() {
  awk '{ print ($14 + $15) / 100 }' "$(host_root "$1")/proc/$(daemon_pid "$1" dockerd)/stat"
}

# measure_idle HOST SIZE: it counts CPU time, so other hosts may work meanwhile. It leaves its figures in files.
measure_idle() {
  local daemon engine
  sleep "$pause_s"
  daemon=$(processor "$1")
  engine=$(engine_processor "$1")
  sleep 60
  difference "$(processor "$1")" "$daemon" >"$lab/idle-$2-$1"
  difference "$(engine_processor "$1")" "$engine" >"$lab/engine-$2-$1"
}

# time_start HOST NUMBER: prints the milliseconds. The container is replaced, so the host keeps its size.
time_start() {
  local from
  docker_on "$1" rm -f "c$2" >/dev/null
  from=$EPOCHREALTIME
  start_server "$1" "$2"
  echo $(($(elapsed_us "$from") / 1000))
}

# measure_starts HOST SIZE
measure_starts() {
  local round before control took
  before=$(processor "$1")
  for ((round = 0; round < timed_starts; round++)); do
    control=$(time_start 1 0)
    took=$(time_start "$1" $(($2 - 1)))
    awk "BEGIN { print $took / $control }" >>"$lab/start-$2-$1"
  done
  awk "BEGIN { print ($(processor "$1") - $before) * 1000 / $timed_starts }" >"$lab/work-$2-$1"
}

# start_probe HOST NAME OPTIONS...: a container with the host's nginx in its namespace.
start_probe() {
  local settings
  docker_on "$1" run -d --name "$2" --stop-timeout 0 "${@:3}" lab sleep 100000 >/dev/null
  probes[$1 $2]=$(docker_on "$1" inspect -f '{{.State.Pid}}' "$2")
  settings=$(nginx_settings "$2-$1" "listen $web_port; return 204;")
  enter "$1" nsenter --target "${probes[$1 $2]}" --net --pid setsid --fork nginx -c "$settings" &>/dev/null </dev/null
}

# start_probes HOST: they come last, and have the highest ports, so a list of rules would end with theirs.
start_probes() {
  local labels=()
  if [ "${shape_of[$1]}" = labels ]; then
    labels=(-l "meshnet.ingress=${port_of[ingress]}:$web_port" -l "meshnet.egress=$outside_ipv4")
  fi
  start_probe "$1" probe --network n0 -p "${port_of[published]}:$web_port" "${labels[@]}"
  start_probe "$1" bridged -p "${port_of[bridged]}:$web_port"
}

# connect HOST PATH COMMAND...: runs a client with the URL of that path as its last argument.
connect() {
  if [ "$2" = outbound ]; then
    enter "$1" nsenter --target "${probes[$1 probe]}" --net "${@:3}" "http://$outside_ipv4:$outside_port/"
  else
    outside "${@:3}" "http://$(host_address "$1"):${port_of[$2]}/"
  fi
}

rate() { connect "$1" "$2" ab -q -n 200 -c 8 | awk '/^Requests per second/ { print $4 }'; }

paths_of() { echo published outbound bridged "$([ "${shape_of[$1]}" != labels ] || echo ingress)"; }

# measure_connections HOST SIZE
measure_connections() {
  local round path control
  start_probes "$1"
  for path in $(paths_of "$1"); do
    wait_until 30 connect "$1" "$path" curl -sf -m 1 || die "docker-node$1: no answer by the path '$path'"
  done
  for ((round = 0; round < connection_rounds; round++)); do
    control=$(rate 1 published)
    for path in $(paths_of "$1"); do
      awk "BEGIN { print $(rate "$1" "$path") / $control }" >>"$lab/$path-$2-$1"
    done
  done
  docker_on "$1" rm -f probe bridged >/dev/null
}

# all_answer HOST COUNT
all_answer() {
  local answers
  answers=$(outside curl -s -Z -m 2 -o /dev/null -w '%{http_code}\n' \
    "http://$(host_address "$1"):[9000-$((8999 + $2))]/" 2>/dev/null | grep -c '^[24]') || true
  ((answers == $2)) || { sleep 1 && false; }
}

switch_off() { "$repository/lab/crash" --prefix "$prefix" "$1" >/dev/null; }

# measure_boots SIZE: each host boots while all the others are off.
measure_boots() {
  local host from
  for host in $(filled_hosts); do
    from=$SECONDS
    "$repository/lab/boot" --prefix "$prefix" --bare "$host" >/dev/null
    ln -sf "${program_of[host]}" "$(host_root "$host")/run/lab/bin/meshnet"
    start_daemon meshnet "$host" >/dev/null
    launch "$host" dockerd
    wait_until $boot_seconds_max all_answer "$host" "$1" || die "after a boot, docker-node$host lacks containers"
    echo $((SECONDS - from)) >"$lab/boot-$1-$host"
    switch_off "$host"
  done
}

# figure NAME SIZE HOST: the median of its samples; nothing if the host has none.
figure() { if [ -e "$lab/$1-$2-$3" ]; then median <"$lab/$1-$2-$3"; fi; }

# figure_row TITLE DECIMALS FIGURE SIZE
figure_row() {
  local host value
  printf '%-44s' "$1, $4"
  for host in $(filled_hosts); do
    value=$(figure "$3" "$4" "$host")
    if [ -n "$value" ]; then printf " %11.$2f" "$value"; else printf ' %11s' -; fi
  done
  echo
}

# aim TITLE FIGURE BASE TARGET: both figures are "NAME SIZE HOST".
aim() {
  local ratio
  # shellcheck disable=SC2086 # three words each
  ratio=$(awk "BEGIN { print $(figure $2) / $(figure $3) }")
  printf '%-56s %5.2f' "$1" "$ratio"
  judge "$ratio" "$4"
}

print_full_host() {
  local row size host figure decimals title
  printf '\n%-44s' 'figure, containers'
  printf ' %11s' "${headings[@]:2}"
  echo
  for row in 'idle 2 daemon in an idle minute, s' 'engine 2 dockerd in that minute, s' 'start 2 docker run' \
    'work 0 daemon in a stop and a start, ms' 'published 2 connections by -p' 'ingress 2 connections by ingress' \
    'outbound 2 outbound connections' "bridged 2 connections to Docker's bridge"; do
    read -r figure decimals title <<<"$row"
    for size in $small_size "$1"; do figure_row "$title" "$decimals" "$figure" "$size"; done
  done
  figure_row 'boot until all ports answer, s' 0 boot "$1"
  say $'\n'"Starts and connections are ratios to an empty host with Docker's bridge and -p."$'\n'
  for host in $(filled_hosts); do
    if [[ ${shape_of[host]} = bridge || ${program_of[host]} != "$native" ]]; then continue; fi
    aim "${headings[host]}: idle daemon against dockerd" "idle $1 $host" "engine $1 $host" '<= 1.5'
    aim "${headings[host]}: a start among $1 against $small_size" "start $1 $host" "start $small_size $host" '<= 1.2'
    aim "${headings[host]}: the daemon's CPU time in it" "work $1 $host" "work $small_size $host" '<= 1.2'
    aim "${headings[host]}: a boot against the bridge's" "boot $1 $host" "boot $1 2" '<= 1.3'
  done
}

measure_small_hosts() {
  local host job jobs=()
  for host in $(filled_hosts); do
    fill "$host" 0 $small_size
    start_crash_loop "$host"
  done
  for host in $(filled_hosts); do
    measure_starts "$host" $small_size
    measure_connections "$host" $small_size
  done
  for host in $(filled_hosts); do
    measure_idle "$host" $small_size &
    jobs+=($!)
  done
  for job in "${jobs[@]}"; do wait "$job"; done
  report "measured $small_size containers"
}

# measure_large_hosts SIZE: one host's idle minute passes while the next is filled.
measure_large_hosts() {
  local host idling=''
  for host in $(filled_hosts); do
    fill "$host" $small_size "$1"
    if [ -n "$idling" ]; then wait "$idling"; fi
    measure_starts "$host" "$1"
    measure_connections "$host" "$1"
    (measure_idle "$host" "$1" && switch_off "$host") &
    idling=$!
  done
  wait "$idling"
  report "measured $1 containers"
}

# measure_full_host SIZE SHAPES [OTHER_DIRECTORY]
measure_full_host() {
  local shape host settings
  name_things
  add_column empty bridge "$lab/product/meshnet"
  add_column bridge bridge "$lab/product/meshnet"
  for shape in ${2//,/ }; do
    add_column "$shape" "$shape" "$lab/product/meshnet"
    if [ -n "${3:-}" ]; then add_column "$shape, old" "$shape" "$lab/other/meshnet"; fi
  done
  ensure_packages nginx ab:apache2-utils
  open_lab ${#shape_of[@]} "${MESHNET_NATIVE:-yes}"
  if [ -n "${3:-}" ]; then cp -a "$3/." "$lab/other"; fi
  for host in 1 $(filled_hosts); do separate "$host"; done
  settings=$(nginx_settings outside "listen $outside_port; return 204;")
  outside setsid --fork nginx -c "$settings" &>/dev/null </dev/null
  fill 1 0 1
  start_probes 1
  wait_until 30 connect 1 published curl -sf -m 1 || die "docker-node1: no answer at its published port"
  measure_small_hosts
  measure_large_hosts "$1"
  measure_boots "$1"
  print_full_host "$1"
}
