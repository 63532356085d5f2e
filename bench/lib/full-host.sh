# shellcheck shell=bash
# bench/daemon --full-host: what a host costs as it fills. Each column is a host in a mesh of its own, and the hosts
# take turns. Host 1 stays empty: connections are compared with it, so that the two sizes can be compared too.
# shellcheck disable=SC2154 # bench/daemon and the lab's libraries set $lab, $native, $other, $prefix and $settling_s

small_size=10 timed_starts=9 connection_rounds=15 boot_seconds_max=900
web_port=81 outside_port=6001
declare -A port_of=([published]=30001 [ingress]=30002 [bridged]=30003)
shape_of=() program_of=() headings=()
declare -A figures probes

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

# fill FROM TO
fill() {
  local number host
  for ((number = $1; number < $2; number++)); do
    for host in $(filled_hosts); do
      if ((number % 5 == 0)); then make_network "$host" $((number / 5)); fi
      start_server "$host" $number
    done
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

measure_idle() {
  local host daemon=() engine=()
  sleep "$settling_s"
  for host in $(filled_hosts); do
    daemon[host]=$(processor "$host")
    engine[host]=$(engine_processor "$host")
  done
  sleep 60
  for host in $(filled_hosts); do
    figures[idle $1 $host]=$(difference "$(processor "$host")" "${daemon[host]}")
    figures[engine $1 $host]=$(difference "$(engine_processor "$host")" "${engine[host]}")
  done
}

# measure_starts SIZE: the same container starts again and again, so the host keeps its size.
measure_starts() {
  local round host from before=() last=c$(($1 - 1))
  for host in $(filled_hosts); do before[host]=$(processor "$host"); done
  for ((round = 0; round < timed_starts; round++)); do
    for host in $(filled_hosts); do docker_on "$host" rm -f "$last" >/dev/null; done
    for host in $(filled_hosts | shuf); do
      from=$EPOCHREALTIME
      start_server "$host" $(($1 - 1))
      echo $(($(elapsed_us "$from") / 1000)) >>"$lab/start-$1-$host"
    done
  done
  for host in $(filled_hosts); do
    figures[start $1 $host]=$(median <"$lab/start-$1-$host")
    figures[work $1 $host]=$(awk "BEGIN { print ($(processor "$host") - ${before[host]}) * 1000 / $timed_starts }")
  done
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

measure_connections() {
  local round host path control
  for host in $(filled_hosts); do start_probes "$host"; done
  for host in 1 $(filled_hosts); do
    for path in $(paths_of "$host"); do
      wait_until 30 connect "$host" "$path" curl -sf -m 1 || die "docker-node$host: no answer by the path '$path'"
    done
  done
  for ((round = 0; round < connection_rounds; round++)); do
    for host in $(filled_hosts); do
      control=$(rate 1 published)
      for path in $(paths_of "$host"); do
        awk "BEGIN { print $(rate "$host" "$path") / $control }" >>"$lab/$path-$1-$host"
      done
    done
  done
  for host in $(filled_hosts); do
    for path in $(paths_of "$host"); do figures[$path $1 $host]=$(median <"$lab/$path-$1-$host"); done
    docker_on "$host" rm -f probe bridged >/dev/null
  done
}

# all_answer HOST COUNT
all_answer() {
  local answers
  answers=$(outside curl -s -Z -m 2 -o /dev/null -w '%{http_code}\n' \
    "http://$(host_address "$1"):[9000-$((8999 + $2))]/" 2>/dev/null | grep -c '^[24]') || true
  ((answers == $2)) || { sleep 1 && false; }
}

# measure_boots SIZE: each host boots while all the others are off.
measure_boots() {
  local host from
  for host in $(filled_hosts); do "$repository/lab/crash" --prefix "$prefix" "$host" >/dev/null; done
  for host in $(filled_hosts); do
    from=$SECONDS
    "$repository/lab/boot" --prefix "$prefix" --bare "$host" >/dev/null
    ln -sf "${program_of[host]}" "$(host_root "$host")/run/lab/bin/meshnet"
    start_daemon meshnet "$host" >/dev/null
    launch "$host" dockerd
    wait_until $boot_seconds_max all_answer "$host" "$1" || die "after a boot, docker-node$host lacks containers"
    figures[boot $1 $host]=$((SECONDS - from))
    "$repository/lab/crash" --prefix "$prefix" "$host" >/dev/null
  done
}

# figure_row TITLE DECIMALS FIGURE SIZE
figure_row() {
  local host value
  printf '%-44s' "$1, $4"
  for host in $(filled_hosts); do
    value=${figures[$3 $4 $host]:-}
    if [ -n "$value" ]; then printf " %11.$2f" "$value"; else printf ' %11s' -; fi
  done
  echo
}

# aim TITLE FIGURE BASE TARGET
aim() {
  local ratio
  ratio=$(awk "BEGIN { print ${figures[$2]} / ${figures[$3]} }")
  printf '%-56s %5.2f' "$1" "$ratio"
  judge "$ratio" "$4"
}

print_full_host() {
  local row size host figure decimals title
  printf '\n%-44s' 'figure, containers'
  printf ' %11s' "${headings[@]:2}"
  echo
  for row in 'idle 2 daemon in an idle minute, s' 'engine 2 dockerd in that minute, s' 'start 0 docker run, ms' \
    'work 0 daemon in a stop and a start, ms' 'published 2 connections by -p' 'ingress 2 connections by ingress' \
    'outbound 2 outbound connections' "bridged 2 connections to Docker's bridge"; do
    read -r figure decimals title <<<"$row"
    for size in $small_size "$1"; do figure_row "$title" "$decimals" "$figure" "$size"; done
  done
  figure_row 'boot until all ports answer, s' 0 boot "$1"
  say $'\n'"Connections are ratios to -p on an empty host with Docker's bridge."$'\n'
  for host in $(filled_hosts); do
    if [[ ${shape_of[host]} = bridge || ${program_of[host]} != "$native" ]]; then continue; fi
    aim "${headings[host]}: idle daemon against dockerd" "idle $1 $host" "engine $1 $host" '<= 2'
    aim "${headings[host]}: a start among $1 against $small_size" "start $1 $host" "start $small_size $host" '<= 1.2'
    aim "${headings[host]}: a boot against the bridge's" "boot $1 $host" "boot $1 2" '<= 1.3'
  done
}

measure_size() {
  measure_idle "$1"
  measure_starts "$1"
  measure_connections "$1"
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
  make_network 1 0
  start_probes 1
  fill 0 $small_size
  for host in $(filled_hosts); do start_crash_loop "$host"; done
  measure_size $small_size
  fill $small_size "$1"
  measure_size "$1"
  measure_boots "$1"
  print_full_host "$1"
}
