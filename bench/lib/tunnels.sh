# shellcheck shell=bash
# What an encrypted network is compared with: tunnels between the first two hosts themselves, with their default settings and no container.

# make_wireguard NET: the hosts get the addresses NET.1 and NET.2. The implementation is the one that hocon/lab.conf gives MeshNet.
make_wireguard() {
  local host other keys
  keys=('' "$(wg genkey)" "$(wg genkey)")
  for host in 1 2; do
    other=$((3 - host))
    if [ "${MESHNET_LAB_WIREGUARD:-go}" = kernel ]; then
      enter $host ip link add bare type wireguard
    else
      enter $host setsid --wait wireguard-go bare >"$(daemon_log $host wireguard)" 2>&1 </dev/null
    fi
    enter $host wg setconf bare /dev/stdin <<TXT
[Interface]
PrivateKey = ${keys[host]}
ListenPort = 51820
[Peer]
PublicKey = $(wg pubkey <<<"${keys[other]}")
Endpoint = $(host_address $other):51820
AllowedIPs = $1.$other/32
TXT
    enter $host ip address add "$1.$host/24" dev bare
    enter $host ip link set bare up
  done
}

# make_nebula NET: the hosts get the addresses NET.1 and NET.2. They know each other, so there is no lighthouse.
make_nebula() {
  local host other files=${lab:?}/nebula
  make_nebula_authority "$files"
  for host in 1 2; do
    sign_for_nebula "$files" $host "$1.$host"
    other=$((3 - host))
    cat >"$files/$host.yml" <<TXT
pki: { ca: $files/ca.crt, cert: $files/$host.crt, key: $files/$host.key }
static_host_map: { "$1.$other": ["$(host_address $other):4242"] }
listen: { host: 0.0.0.0, port: 4242 }
firewall:
  outbound: [{ port: any, proto: any, host: any }]
  inbound: [{ port: any, proto: any, host: any }]
TXT
    enter $host setsid --fork "${nebula:?}" -config "$files/$host.yml" >"$(daemon_log $host nebula)" 2>&1 </dev/null
  done
}
