# What is compared. A row is a way of packets between two hosts, a way to give containers a network, or both. Its network is bench-ROW, and it
# has a container on each of its hosts, ROW1, ROW2 and so on, in whose namespaces everything is measured. The tunnels and the driver that does nothing
# have no such containers.

describe_rows() {
  cat <<'TXT'
                  bridge      a bridge of Docker's on each host, and published ports
                  routes      a bridge on each host, and routes between them, as flannel's host-gw makes them
                  swarm       Swarm's attachable overlay, on three hosts of its own
                  etcd        Docker's overlay with etcd, on two hosts of its own: engines with a store have no swarm
                  bridged     MeshNet with all packets on the bridge, as with driver.fast-path = off
                  meshnet     MeshNet as it is
                  single      MeshNet with -o single-interface=true
                  singlein    from a host to a port that such a container publishes
                  singleout   from such a container to another host
                  bridgein    as singlein, with a container on Docker's bridge
                  bridgeout   as singleout, with a container on Docker's bridge
                  oldkernel   MeshNet with only what Linux 6.1 can use, on two hosts of its own
                  vxlan       its floor: a VXLAN device in each container, behind the same hosts' rules
                  direct      MeshNet with -o mode=direct
                  encrypted   MeshNet with -o encrypted=true
                  wireguard   the same WireGuard between the hosts themselves
                  nebula      Nebula between the hosts themselves
                  vip         new connections on MeshNet, to a virtual IP
                  policy      new connections on MeshNet with -o icc=false and meshnet.allow
                  gateway     MeshNet with egress.gateway = meshnet
                  noop        docker run with a driver that does nothing, and docker_gwbridge
                  noopgateway the same without docker_gwbridge, as with egress.gateway = meshnet
                The hosts themselves, and containers without a network, are always there to compare with.
TXT
}

# choose_rows LIST: leaves what is to be measured in $packet_rows, $connection_rows and $container_rows. What the others are compared with comes first.
choose_rows() {
  local row known
  known=$(describe_rows | sed -n 's/^ \{18\}\([a-z]*\) .*/\1/p')
  [[ $1 =~ ^([a-z]+(,[a-z]+)*)?$ ]] || die "--only '$1': put commas between some of" $known
  for row in ${1//,/ }; do grep -qx "$row" <<<"$known" || die "'$row' is not a row: use some of" $known; done
  packet_rows=(underlay) connection_rows=() container_rows=()
  for row in bridge routes swarm etcd bridged oldkernel vxlan meshnet single direct encrypted wireguard nebula \
    {bridge,single}{in,out}; do
    if is_wanted "$row" "$1"; then packet_rows+=("$row"); fi
  done
  for row in vip policy; do if is_wanted "$row" "$1"; then connection_rows+=("$row"); fi; done
  for row in bridge swarm etcd noop meshnet single noopgateway gateway; do if is_wanted "$row" "$1"; then container_rows+=("$row"); fi; done
  if [ ${#container_rows[@]} != 0 ]; then container_rows=(none "${container_rows[@]}"); fi
}

is_wanted() { [[ -z $2 || ",$2," = *",$1,"* ]]; }

# judged ROWS...: those that a target is about, one a line. The caller's $targets has their pattern.
judged() { printf '%s\n' "$@" | grep -xE "$targets"; }

# due ROWS...: those that this round measures.
due() { if ((round > whole_rounds)); then judged "$@"; else printf '%s\n' "$@"; fi; }

wants_old_kernel() { is_wanted oldkernel "$only" || is_wanted vxlan "$only"; }

count_hosts() {
  local count=3
  if is_wanted etcd "$only"; then count=$((count + 2)); fi
  if is_wanted swarm "$only"; then count=$((count + 3)); fi
  if wants_old_kernel; then count=$((count + 2)); fi
  echo "$count"
}

# The engine of each host, for lab/up. Only Docker 20.10 has the overlay with etcd.
list_engines() {
  local host engines=()
  for host in $(seq "$(count_hosts)"); do engines+=("${MESHNET_LAB_ENGINE:-newest}"); done
  if is_wanted etcd "$only"; then engines[3]=20.10 engines[4]=20.10; fi
  (IFS=, && echo "${engines[*]}")
}

docker_version() { docker_on "$1" version -f '{{.Server.Version}}' | cut -d . -f 1,2; }

note_versions() {
  local versions
  versions="Docker $(docker_version 1)"
  if is_wanted etcd "$only"; then versions+=" ($(docker_version 4) in the row with etcd)"; fi
  if is_wanted nebula "$only"; then versions+=" and Nebula $(nebula_version)"; fi
  printf '0\tmachine\tversions\t%s\n' "$versions" >>"$results/samples"
}

# choose_hosts ROW: leaves its hosts in $row_hosts. Packets go from $near to $far.
choose_hosts() {
  case $1 in
    etcd) row_hosts=(4 5) ;;
    swarm) if is_wanted etcd "$only"; then row_hosts=(6 7 8); else row_hosts=(4 5 6); fi ;;
    oldkernel | vxlan) row_hosts=($((hosts - 1)) "$hosts") ;;
    *) row_hosts=(1 2 3) ;;
  esac
  near=${row_hosts[0]} far=${row_hosts[1]}
}

# By row and host: the process in whose namespaces the row is. By row: the address at which the far host's is reached.
declare -A process address
# How a network is made that the hosts share.
declare -A creation=(
  [swarm]='-d overlay --attachable'
  [etcd]='-d overlay'
  [meshnet]='-d meshnet --ipam-driver meshnet'
)
for row in bridged oldkernel gateway; do creation[$row]=${creation[meshnet]}; done
for row in single{,in,out}; do creation[$row]="${creation[meshnet]} -o single-interface=true"; done
creation[direct]="${creation[meshnet]} -o mode=direct"
creation[encrypted]="${creation[meshnet]} -o encrypted=true"
creation[vip]="${creation[meshnet]} --subnet 192.168.223.0/24 --aux-address vip2=192.168.223.200"
creation[policy]="${creation[meshnet]} -o icc=false"

make_rows() {
  local row from=$EPOCHREALTIME
  # Its hosts leave the mesh before that has networks: an engine that starts with one waits for its driver.
  if is_wanted etcd "$only"; then share_store; fi
  if is_wanted swarm "$only"; then make_swarm; fi
  if wants_old_kernel; then imitate_old_kernel; fi
  for row in $(printf '%s\n' "${packet_rows[@]}" "${connection_rows[@]}" "${container_rows[@]}" | sort -u); do make_row "$row"; done
  report "made the networks" "$from"
}

make_row() {
  local host
  choose_hosts "$1"
  case $1 in
    none) ;;
    underlay) process[underlay1]=1 process[underlay2]=1 address[underlay]=$(host_address 2) ;;
    bridge)
      for host in 1 2 3; do docker_on $host network create bench-bridge >/dev/null; done
      populate bridge -p 5201:5201 -p 5201:5201/udp -p 5301:5301/udp -p 5401:5401
      address[bridge]=$(host_address 2)
      ;;
    bridgein | bridgeout)
      for host in 1 2; do docker_on $host network create "bench-$1" >/dev/null; done
      populate_one_end "$1"
      ;;
    routes)
      row_hosts=(1 2)
      make_routes
      populate routes
      ;;
    vxlan) make_bare_vxlan 192.168.226 ;;
    wireguard) make_tunnel wireguard 192.168.221 ;;
    nebula) make_tunnel nebula 192.168.222 ;;
    noop) make_noop_driver noop 192.168.224 5501 false ;;
    noopgateway) make_noop_driver noopgateway 192.168.225 5502 true ;;
    *)
      if ! share_network "$1"; then
        if [[ $1 != @(encrypted|etcd) ]]; then has_gaps=yes; fi
        mapfile -t packet_rows < <(printf '%s\n' "${packet_rows[@]}" | grep -vx "$1")
        mapfile -t connection_rows < <(printf '%s\n' "${connection_rows[@]}" | grep -vx -e "$1" -e '')
        mapfile -t container_rows < <(printf '%s\n' "${container_rows[@]}" | grep -vx -e "$1" -e '')
        return
      fi
      populate_shared "$1"
      ;;
  esac
}

populate_shared() {
  case $1 in
    gateway) with_own_gateway populate gateway ;;
    bridged) populate bridged; keep_on_bridge ;;
    oldkernel) populate oldkernel; check_old_kernel ;;
    singlein | singleout) populate_one_end "$1" ;;
    vip) populate vip; address[vip]=192.168.223.200 ;;
    policy) populate policy --label "meshnet.allow=from:policy1 tcp/$(web_port_of policy)" ;;
    *) populate "$1" ;;
  esac
}

# make_tunnel ROW NET
make_tunnel() {
  "make_$1" "$2"
  process[${1}1]=1 process[${1}2]=1 address[$1]=$2.2
  wait_until 20 enter 1 ping -c 1 -W 1 "$2.2" >/dev/null 2>&1 || die "the tunnel of $1 carries nothing: see $(daemon_log 1 "$1")"
}

# populate ROW [OPTIONS...]: its containers, with further options of docker run.
populate() {
  local row=$1 host
  shift
  for host in "${row_hosts[@]}"; do docker_on "$host" run -d --name "$row$host" --network "bench-$row" "$@" lab sleep 1000000 >/dev/null & done
  wait
  for host in $near $far; do process[$row$host]=$(docker_on $host inspect -f '{{.State.Pid}}' "$row$host"); done
  address[$row]=$(docker_on $far inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$row$far")
}

# populate_one_end ROW: the row's other end is a host itself.
populate_one_end() {
  local port web
  port=$(port_of "$1")
  web=$(web_port_of "$1")
  row_hosts=(1 2)
  if [[ $1 = *in ]]; then
    populate "$1" -p "$port:$port" -p "$port:$port/udp" -p "$((port + 100)):$((port + 100))/udp" -p "$web:$web"
    process[$1$near]=1
  else
    populate "$1"
    process[$1$far]=1
  fi
  address[$1]=$(host_address "$far")
}

# in_place ROW HOST COMMAND...: runs a program of the host's in the network namespace of its container.
in_place() { enter "$2" nsenter --target "${process[$1$2]}" --net "${@:3}"; }

make_routes() {
  local host other
  for host in 1 2; do
    other=$((3 - host))
    # From Docker 28 on, only this mode lets packets be routed to a container.
    docker_on $host network create --subnet 192.168.21$host.0/24 -o com.docker.network.bridge.enable_ip_masquerade=false \
      -o com.docker.network.bridge.gateway_mode_ipv4=nat-unprotected bench-routes >/dev/null
    enter $host ip route add 192.168.21$other.0/24 via "$(host_address $other)"
    # Docker drops what comes to a bridge from elsewhere.
    enter $host iptables -I DOCKER-USER -s 192.168.21$other.0/24 -d 192.168.21$host.0/24 -j ACCEPT
  done
}

# remove_meshnet HOST: without MeshNet's rules, a row shows what Docker's overlay costs by itself.
remove_meshnet() {
  meshnet_on "$1" leave >/dev/null
  stop_daemon "$1" meshnet TERM
  meshnet_on "$1" reset >/dev/null
}

share_store() {
  local host store
  choose_hosts etcd
  store=$(host_address $near):2379
  type -P etcd >/dev/null || install_without_services etcd-server
  enter $near setsid --fork etcd --enable-v2 --data-dir /tmp/etcd --listen-client-urls "http://$store" --advertise-client-urls "http://$store" \
    >"$(daemon_log $near etcd)" 2>&1 </dev/null
  wait_until 20 enter $near curl -sf -o /dev/null "http://$store/health" || die "etcd does not answer: see $(daemon_log $near etcd)"
  for host in $near $far; do
    remove_meshnet $host
    enter $host tee /etc/docker/daemon.json >/dev/null <<<"{\"cluster-store\": \"etcd://$store\", \"cluster-advertise\": \"$(host_address $host):2376\"}"
    stop_daemon $host dockerd TERM
    start_daemon dockerd $host >/dev/null
  done
}

# On Linux 6.1 the daemon has no flow cache, and delivers to a container through its veth. A tc filter on the host's
# interface, which matches nothing, has the first effect, and an old version from uname(2) the second. The hosts get a
# mesh of their own, so that they do not follow the other rows' containers.
imitate_old_kernel() {
  local host
  choose_hosts oldkernel
  for host in $near $far; do
    meshnet_on "$host" leave >/dev/null
    enter "$host" tc qdisc add dev eth0 clsact
    enter "$host" tc filter add dev eth0 ingress protocol 0x88b5 u32 match u32 0 0
    stop_daemon "$host" meshnet TERM
    setarch --uname-2.6 "$repository/lab/start" --prefix "$prefix" "$host" meshnet >/dev/null
  done
  meshnet_on "$near" init | enter "$far" sh >/dev/null
}

check_old_kernel() {
  local trace
  trace=$(meshnet_on "$near" trace "oldkernel$near" "oldkernel$far" 2>&1) || true
  [[ $trace = *'fast path'* && $trace != *'flow cache'* ]] || die "oldkernel's path is not that of Linux 6.1: $trace"
}

# make_bare_vxlan NET: no veth, bridge or eBPF. It uses MeshNet's port, so the rules that guard that port apply. The
# containers have a network of Docker's only to get its resolver, whose NAT rules turn connection tracking on.
make_bare_vxlan() {
  local host
  for host in $near $far; do docker_on "$host" network create bench-vxlan >/dev/null; done
  populate vxlan
  for host in $near $far; do
    enter "$host" ip link add bare mtu 1450 type vxlan id 1 dstport 7948 nolearning noudpcsum \
      remote "$(host_address $((near + far - host)))"
    enter "$host" ip link set bare netns "${process[vxlan$host]}" up
    in_place vxlan "$host" ip address add "$1.$host/24" dev bare
  done
  address[vxlan]=$1.$far
}

# All are managers: a worker knows a network only once it has a container on it.
make_swarm() {
  local host token
  choose_hosts swarm
  for host in "${row_hosts[@]}"; do remove_meshnet "$host"; done
  docker_on "$near" swarm init --advertise-addr "$(host_address "$near")" >/dev/null
  token=$(docker_on "$near" swarm join-token -q manager)
  for host in "${row_hosts[@]:1}"; do
    docker_on "$host" swarm join --token "$token" "$(host_address "$near")" >/dev/null
  done
}

# share_network ROW: makes it on the first host and waits until all have it. False if it is refused; the report says why.
share_network() {
  local refusal host
  # shellcheck disable=SC2086 # the options' words
  if ! refusal=$(docker_on $near network create ${creation[$1]} "bench-$1" 2>&1 >/dev/null); then
    printf '0\t%s\trefusal\t%s\n' "$1" "${refusal#*remote: }" >>"$results/samples"
    return 1
  fi
  for host in "${row_hosts[@]}"; do wait_until 20 has_network "$host" "bench-$1" || die "docker-node$host does not have the network of $1"; done
}

has_network() { curl -sf -o /dev/null --unix-socket "$(host_root "$1")/run/docker.sock" "http://docker/networks/$2"; }

# with_own_gateway COMMAND...: the setting is a whole host's, and its row is to have the same hosts as the others.
with_own_gateway() {
  use_gateway meshnet
  "$@"
  use_gateway docker
}

use_gateway() {
  local host
  for host in 1 2 3; do
    enter $host sh -c "echo meshnet.egress.gateway = $1 >>/etc/meshnet/meshnet.conf"
    restart_meshnet $host
  done
  for host in 1 2 3; do wait_until 30 meshnet_on $host status >/dev/null 2>&1 || die "docker-node$host has a problem: $(meshnet_on $host status)"; done
  favour_lab
}

# The setting driver.fast-path is for a whole host. MeshNet does the same for one network in whose namespace somebody else filters, and this
# chain is at a hook that no container's packet comes to.
keep_on_bridge() {
  local host namespace
  for host in 1 2; do
    namespace=/run/meshnet/netns/$(meshnet_on $host network inspect bench-bridged | jq -r '.[0].Id')
    enter $host nsenter --net="$namespace" nft 'table ip bench { chain output { type filter hook output priority 0; }; }'
    restart_meshnet $host
  done
  for host in 1 2; do wait_until 20 is_bridged $host || die "packets of bench-bridged do not take the bridge: $(meshnet_on $host status)"; done
}

is_bridged() { [[ $(meshnet_on "$1" status) =~ (off|not\ on\ bench-bridged),\ because\ the\ table ]]; }

restart_meshnet() {
  stop_daemon "$1" meshnet TERM
  start_daemon meshnet "$1" >/dev/null
}
