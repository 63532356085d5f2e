# shellcheck shell=bash
# nginx with fixed answers: the server that new connections go to, and the network driver that does nothing.

# nginx_settings NAME SERVER: writes the settings of one process with that server block, and prints the file's name.
nginx_settings() {
  local file=${lab:?}/nginx-$1
  cat >"$file.conf" <<TXT
daemon off;
master_process off;
pid $file.pid;
error_log $file.log;
events {}
http { access_log off; server { $2 } }
TXT
  echo "$file.conf"
}

# make_noop_driver NAME NET PORT HAS_OWN_GATEWAY: a network and IPAM driver on the first host, and its network bench-NAME. Docker makes the same calls as to
# MeshNet, and gets the same kind of link. There is one address and one veth, which Docker gives back, so it serves one container at a time.
make_noop_driver() {
  local server=127.0.0.1:$3 settings
  # At a Unix socket Docker sends an empty Host header, which nginx refuses.
  settings=$(nginx_settings "$1" "
    listen $server;
    location / { return 200 '{}'; }
    location /Plugin.Activate { return 200 '{\"Implements\": [\"NetworkDriver\", \"IpamDriver\"]}'; }
    location /NetworkDriver.GetCapabilities { return 200 '{\"Scope\": \"local\", \"ConnectivityScope\": \"global\"}'; }
    location /IpamDriver.GetDefaultAddressSpaces { return 200 '{\"LocalDefaultAddressSpace\": \"$1\", \"GlobalDefaultAddressSpace\": \"$1\"}'; }
    location /IpamDriver.RequestPool { return 200 '{\"PoolID\": \"$1\", \"Pool\": \"$2.0/24\", \"Data\": {\"com.docker.network.gateway\": \"$2.1/24\"}}'; }
    location /IpamDriver.RequestAddress { return 200 '{\"Address\": \"$2.2/24\"}'; }
    location /NetworkDriver.CreateEndpoint { return 200 '{\"Interface\": {\"MacAddress\": \"02:00:00:00:00:02\"}}'; }
    location /NetworkDriver.Join { return 200 '{\"InterfaceName\": {\"SrcName\": \"$1\", \"DstPrefix\": \"eth\"}, \"DisableGatewayService\": $4}'; }")
  # The other end has a namespace of its own, as MeshNet's has.
  enter 1 ip netns add "$1"
  enter 1 ip link add "$1" type veth peer name port netns "$1"
  enter 1 ip -n "$1" link set port up
  enter 1 setsid --fork nginx -c "$settings" >"$(daemon_log 1 "$1")" 2>&1 </dev/null
  wait_until 20 enter 1 curl -sf -o /dev/null "http://$server/" || die "the driver of $1 does not start: see $(daemon_log 1 "$1")"
  enter 1 install -D -m 644 /dev/stdin "/etc/docker/plugins/$1.spec" <<<"tcp://$server"
  docker_on 1 network create -d "$1" --ipam-driver "$1" --subnet "$2.0/24" "bench-$1" >/dev/null
  # The first container may have to wait for docker_gwbridge.
  docker_on 1 run --rm --network "bench-$1" lab true
}
