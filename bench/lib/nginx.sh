# shellcheck shell=bash
# nginx with fixed answers: the server that new connections go to, and the network driver that does nothing.
# shellcheck disable=SC2154 # rows.sh sets $row_hosts

# nginx_settings NAME SERVER [MORE]: writes the settings of one process with that server block and more blocks, and prints the file's name.
nginx_settings() {
  local file=${lab:?}/nginx-$1
  cat >"$file.conf" <<TXT
daemon off;
master_process off;
pid $file.pid;
error_log $file.log;
events {}
http { access_log off; server { $2 } ${3:-} }
TXT
  echo "$file.conf"
}

# make_noop_driver NAME NET PORT HAS_OWN_GATEWAY: a network and IPAM driver on each host, and its network bench-NAME. Docker makes the same calls as to
# MeshNet, and gets the same kind of link. The veths are made beforehand, and Docker gives them back. nginx hands out addresses and veths in turn, as it
# would choose among servers: there is a server for each, and more than a host has containers at once.
make_noop_driver() {
  local host slot slots=({10..21}) servers='' turns=''
  for slot in "${slots[@]}"; do
    turns+="server 127.0.0.$slot:$3; "
    servers+="server {
      listen 127.0.0.$slot:$3;
      location /IpamDriver.RequestAddress { return 200 '{\"Address\": \"$2.$slot/24\"}'; }
      location /NetworkDriver.Join { return 200 '{\"InterfaceName\": {\"SrcName\": \"$1$slot\", \"DstPrefix\": \"eth\"}, \"DisableGatewayService\": $4}'; }
    }"
  done
  for host in "${row_hosts[@]}"; do
    # The other ends have a namespace of their own, as MeshNet's have.
    enter "$host" ip netns add "$1"
    for slot in "${slots[@]}"; do
      enter "$host" ip link add "$1$slot" type veth peer name "port$slot" netns "$1"
      enter "$host" ip -n "$1" link set "port$slot" up
    done
    start_noop_driver "$1" "$2" "127.0.0.1:$3" "$host" "$servers upstream addresses { $turns } upstream links { $turns }"
  done
}

# start_noop_driver NAME NET SERVER HOST BLOCKS
start_noop_driver() {
  local settings
  # At a Unix socket Docker sends an empty Host header, which nginx refuses.
  settings=$(nginx_settings "$1$4" "
    listen $3;
    location / { return 200 '{}'; }
    location /Plugin.Activate { return 200 '{\"Implements\": [\"NetworkDriver\", \"IpamDriver\"]}'; }
    location /NetworkDriver.GetCapabilities { return 200 '{\"Scope\": \"local\", \"ConnectivityScope\": \"global\"}'; }
    location /IpamDriver.GetDefaultAddressSpaces { return 200 '{\"LocalDefaultAddressSpace\": \"$1\", \"GlobalDefaultAddressSpace\": \"$1\"}'; }
    location /IpamDriver.RequestPool { return 200 '{\"PoolID\": \"$1\", \"Pool\": \"$2.0/24\", \"Data\": {\"com.docker.network.gateway\": \"$2.1/24\"}}'; }
    location /IpamDriver.RequestAddress { proxy_pass http://addresses; }
    location /NetworkDriver.CreateEndpoint { return 200 '{\"Interface\": {\"MacAddress\": \"02:00:00:00:00:02\"}}'; }
    location /NetworkDriver.Join { proxy_pass http://links; }" "$5")
  enter "$4" setsid --fork nginx -c "$settings" >"$(daemon_log "$4" "$1")" 2>&1 </dev/null
  wait_until 20 enter "$4" curl -sf -o /dev/null "http://$3/" || die "the driver of $1 does not start: see $(daemon_log "$4" "$1")"
  enter "$4" install -D -m 644 /dev/stdin "/etc/docker/plugins/$1.spec" <<<"tcp://$3"
  docker_on "$4" network create -d "$1" --ipam-driver "$1" --subnet "$2.0/24" "bench-$1" >/dev/null
  # The first container may have to wait for docker_gwbridge.
  docker_on "$4" run --rm --network "bench-$1" lab true
}
