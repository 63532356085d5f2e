# shellcheck shell=bash
# What lab/site does to the router of a running site. The first argument of each function is the site's number.
# shellcheck disable=SC2154 # common.sh sets $lab and $switch, and the lab's options $mtu

readdress_site() {
  local old
  old=$(public_address "$1")
  ip -n "$switch" route delete "$old"
  in_router "$1" ip -4 address flush dev wan
  give_public_address "$1" $((${old##*.} + 1))
  forget_mappings "$1"
}

forget_mappings() {
  local said
  # It reports its success on stderr.
  said=$(in_router "$1" conntrack --flush 2>&1) || die "$said"
}

set_udp_timeout() { in_router "$1" sysctl -q -w "net.netfilter.nf_conntrack_udp_timeout=$2" "net.netfilter.nf_conntrack_udp_timeout_stream=$2"; }

# forward_port SITE HOST PORT
forward_port() {
  local address
  address=$(host_ipv4 "$2")
  in_router "$1" nft add rule inet firewall forwarded ip daddr "$address" udp dport "$3" accept
  if translates "$1"; then in_router "$1" nft insert rule ip translation forwarded iifname wan udp dport "$3" dnat to "$address"; fi
}

# Flows that came in through a forwarded port would go on for as long as they have a mapping.
forward_nothing() {
  in_router "$1" nft 'flush chain inet firewall forwarded; flush chain ip translation forwarded'
  forget_mappings "$1"
}

# Both routers on the uplink answer a packet that is too big with ICMP.
set_uplink_mtu() {
  ip -n "$switch" link set "$(router_namespace "$1")" mtu "$2"
  in_router "$1" ip link set wan mtu "$2"
}

# delay_uplink SITE RTT_MS JITTER_MS LOSS_PERCENT: not every kernel has netem, so VDE's wirefilter carries the frames between two TAP devices:
# wan - near - wirefilter - far - line - uplink.
delay_uplink() {
  local each_way
  each_way=$(awk -v rtt="$2" -v jitter="$3" 'BEGIN { print rtt / 2 "+" jitter / 2 }')
  in_router "$1" ip -batch - <<TXT
link add line up type bridge mcast_snooping 0
tuntap add near mode tap
tuntap add far mode tap
TXT
  in_router "$1" dpipe --daemon --pgrpfile "$lab/site$1/delay.group" \
    vde_plug tap://near = wirefilter --delay "$each_way" --loss "$4" = vde_plug tap://far >"$lab/site$1/delay.log" 2>&1 </dev/null
  in_router "$1" ip link set near up
  in_router "$1" ip link set far master line up
  wait_until 10 carries_frames "$1" || die "the delay line did not start: $(<"$lab/site$1/delay.log")"
  in_router "$1" ip -batch - <<TXT
link set near master wan
link set uplink master line
TXT
}

# A TAP device has a carrier while a process holds it open.
carries_frames() { [ "$(in_router "$1" cat /sys/class/net/{near,far}/carrier)" = $'1\n1' ]; }

remove_delay() {
  local group=$lab/site$1/delay.group
  in_router "$1" test -e /sys/class/net/line || return 0
  in_router "$1" ip link set uplink master wan
  if [ -e "$group" ]; then
    # dpipe writes the group's id with a minus, as kill wants it.
    kill -KILL -- "$(<"$group")"
    rm "$group"
  fi
  printf 'link delete %s\n' near far line | in_router "$1" ip -batch -
}
