# shellcheck shell=bash
# Sites: hosts on a LAN of their own, behind a router that reaches the switch through one routed hop.
# $sites lists them as NAME:KIND=HOST,HOST with slashes between them. A site's number is its place in that list.
# shellcheck disable=SC2154 # common.sh sets $prefix, $lab and $switch, and the lab's options $hosts and $mtu

provider_ipv4=198.51.100.1
# Every site behind NAT has this subnet, as homes do.
private_subnet=192.168.1
addresses_per_site=20

# add_site NAME[:KIND]=HOSTS: appends it to $sites.
add_site() {
  [[ $1 =~ ^([a-z][a-z0-9]*)(:([a-z]+))?=([0-9]+(,[0-9]+)*)$ ]] || die "'$1' is not a site: use NAME=HOSTS or NAME:KIND=HOSTS, for example home=2,3"
  local name=${BASH_REMATCH[1]} kind=${BASH_REMATCH[3]:-cone} members=${BASH_REMATCH[4]}
  [[ $kind = @(cone|symmetric|open|firewall) ]] || die "'$kind' is not a kind of site: use cone, symmetric, open or firewall"
  if [[ $name = @(outside|switch) ]] || site_named "$name" >/dev/null; then die "the name '$name' is taken: give the site another"; fi
  sites+=${sites:+/}$name:$kind=$members
}

check_sites() {
  local site number seen=' '
  [ "$(site_numbers | wc -l)" -le 9 ] || die "a lab has 9 sites at most"
  for site in $(site_numbers); do
    for number in $(site_hosts "$site"); do
      need_host "$number"
      [ "$number" != 1 ] || die "docker-node1 cannot be in a site: it creates the mesh, so the others must reach it"
      [[ $seen != *" $number "* ]] || die "docker-node$number is named twice: a host is in one site at most"
      seen+="$number "
    done
  done
}

site_numbers() { if [ -n "${sites:-}" ]; then tr / '\n' <<<"$sites" | sed -n =; fi; }

# site_field SITE FIELD: 0 is its name, 1 its kind and 2 its hosts.
site_field() {
  local all fields
  IFS=/ read -ra all <<<"$sites"
  IFS=:= read -ra fields <<<"${all[$1 - 1]}"
  echo "${fields[$2]}"
}

site_name() { site_field "$1" 0; }
site_kind() { site_field "$1" 1; }
site_hosts() { site_field "$1" 2 | tr , '\n'; }
translates() { has_ipv4 && [ "$(site_kind "$1")" != firewall ]; }

# The number of the site called $1; false if there is none.
site_named() {
  local site
  for site in $(site_numbers); do
    if [ "$(site_name "$site")" = "$1" ]; then echo "$site" && return; fi
  done
  return 1
}

# The number of host $1's site; false if the host is on the switch.
site_of() {
  local site
  [ -n "${sites:-}" ] || return 1
  for site in $(site_numbers); do
    if [[ ,$(site_field "$site" 2), = *,$1,* ]]; then echo "$site" && return; fi
  done
  return 1
}

# The first three bytes, and the first 64 bits, of the addresses on a site's LAN.
site_subnet_ipv4() { if translates "$1"; then echo "$private_subnet"; else echo "198.18.$1"; fi; }
site_subnet_ipv6() { echo "2001:db8:$1:"; }

# place_in_site SITE HOST: the last part of the host's addresses, from 10.
place_in_site() { echo $((9 + $(site_hosts "$1" | sed -n "/^$2\$/="))); }

# Also the name of the router's port at the switch.
router_namespace() { echo "${prefix}r$1"; }
in_router() { ip netns exec "$(router_namespace "$1")" "${@:2}"; }
public_address() { cat "$lab/site$1/address"; }

make_sites() {
  local site
  [ -n "${sites:-}" ] || return 0
  # The Internet does not say that an address leads nowhere: the sender has to time out.
  ip -n "$switch" route add blackhole "$private_subnet.0/24"
  ip -n "$switch" route add blackhole "${provider_ipv4%.*}.0/24"
  for site in $(site_numbers); do
    mkdir "$lab/site$site"
    make_router "$site"
    if has_ipv4; then route_site_ipv4 "$site"; fi
    if has_ipv6; then route_site_ipv6 "$site"; fi
    filter_site "$site"
  done
}

# `wan` is a bridge so that a delay line can be put between it and `uplink`, while its address and the NAT's mappings stay.
make_router() {
  local router
  router=$(router_namespace "$1")
  ip netns add "$router"
  in_router "$1" sysctl -q -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
  # With br_netfilter loaded, the firewall would also see what the bridges pass on.
  in_router "$1" sysctl -q --ignore -w net.bridge.bridge-nf-call-iptables=0 net.bridge.bridge-nf-call-ip6tables=0
  ip -n "$switch" link add "$router" up mtu "$mtu" type veth peer name uplink mtu "$mtu" netns "$router"
  ip -n "$router" -batch - <<TXT
link set lo up
link add lan address 02:00:c0:a8:01:0$1 up mtu $mtu type bridge mcast_snooping 0
link add wan address 02:00:c6:33:64:0$1 up mtu $mtu type bridge mcast_snooping 0
link set uplink master wan up
TXT
}

route_site_ipv4() {
  ip -n "$switch" address add "$provider_ipv4/32" dev "$(router_namespace "$1")"
  in_router "$1" ip address add "$(site_subnet_ipv4 "$1").1/24" dev lan
  give_public_address "$1" 0
  if ! translates "$1"; then
    ip -n "$switch" route add "$(site_subnet_ipv4 "$1").0/24" via "$(public_address "$1")" dev "$(router_namespace "$1")"
  fi
}

route_site_ipv6() {
  local router
  router=$(router_namespace "$1")
  ip -n "$switch" address add fe80::1/64 dev "$router" nodad
  ip -n "$switch" route add "$(site_subnet_ipv6 "$1"):/64" via fe80::2 dev "$router"
  ip -n "$router" address add fe80::2/64 dev wan nodad
  ip -n "$router" address add "$(site_subnet_ipv6 "$1"):1/64" dev lan nodad
  ip -n "$router" -6 route add default via fe80::1 dev wan
}

# give_public_address SITE TURN: each site has a range of its own, which it goes through in turn.
give_public_address() {
  local address=${provider_ipv4%.*}.$(($1 * addresses_per_site + $2 % addresses_per_site))
  ip -n "$switch" route add "$address" dev "$(router_namespace "$1")"
  in_router "$1" ip address add "$address" peer "$provider_ipv4" dev wan
  in_router "$1" ip route replace default via "$provider_ipv4"
  echo "$address" >"$lab/site$1/address"
}

# A packet that is dropped leaves no conntrack entry. One that an `open` router accepts does, and the entry then takes the port that a host inside would get.
filter_site() {
  local input=drop translation=''
  if [ "$(site_kind "$1")" = open ]; then input=accept; fi
  if translates "$1"; then translation='oifname wan masquerade'; fi
  if translates "$1" && [ "$(site_kind "$1")" = symmetric ]; then translation+=' fully-random'; fi
  in_router "$1" nft -f - <<TXT
table inet firewall {
  chain input {
    type filter hook input priority filter; policy $input;
    iifname != wan accept
    ct state established,related accept
    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
  }
  chain forwarded { }
  chain forward {
    type filter hook forward priority filter; policy drop;
    ct state established,related accept
    iifname lan ct state new accept
    jump forwarded
  }
}
table ip translation {
  chain forwarded { type nat hook prerouting priority dstnat; }
  chain leaving { type nat hook postrouting priority srcnat; $translation; }
}
TXT
}
