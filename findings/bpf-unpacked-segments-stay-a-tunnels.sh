#!/usr/bin/env bash
# Linux 7.3: TCP segments whose VXLAN header bpf_skb_adjust_room has taken off are still a tunnel's to the kernel.
#
# Expected: the helper marks a large packet as a tunnel's when it makes room for the header, so it takes the mark off with the room.
# Seen: the mark stays. The bytes are right and a socket notices nothing, but a link that offloads plain TCP and no tunnels gets each segment
# by itself. Only the flag BPF_F_ADJ_ROOM_DECAP_L4_UDP takes the mark off.
# It needs root, x86-64, a kernel with that flag, iproute2, ethtool, iperf3 and python3, and works in namespaces that it makes.
set -euo pipefail
n=fb$$
remove() { for space in a b c; do ip netns del "$n$space" 2>/dev/null || true; done; }
trap remove EXIT
at() { ip netns exec "$n$1" sh -ec "$2"; }

# unpack FLAGS: at the ingress of b's underlay, takes 50 bytes off each large packet.
unpack() {
  ip netns exec "${n}b" python3 - "$1" <<'PY'
import ctypes, socket, struct, sys
def bpf(command, attributes):
    answer = ctypes.CDLL(None).syscall(321, command, attributes, len(attributes))
    assert answer >= 0, "the kernel refused"
    return answer
# if (skb->gso_size) bpf_skb_adjust_room(skb, -50, BPF_ADJ_ROOM_MAC, flags); return TC_ACT_OK;
steps = [(0x61, 0x10, 176, 0), (0x15, 0, 4, 0), (0xb7, 2, 0, -50), (0xb7, 3, 0, 1), (0xb7, 4, 0, int(sys.argv[1])), (0x85, 0, 0, 50), (0xb7, 0, 0, 0), (0x95, 0, 0, 0)]
code, licence = (ctypes.create_string_buffer(text) for text in (b"".join(struct.pack("BBhi", *step) for step in steps), b""))
program = bpf(5, struct.pack("IIQQ", 3, len(steps), ctypes.addressof(code), ctypes.addressof(licence)))
bpf(8, struct.pack("III", socket.if_nametoindex("under"), program, 46))
PY
}

# try FLAGS: the mean size of what b forwards from a's tunnel to c.
try() {
  remove
  for space in a b c; do ip netns add "$n$space"; done
  at b "sysctl -q net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0
    ip link add under type veth peer name under netns ${n}a; ip link add out up type veth peer name eth0 netns ${n}c
    ip address add 10.97.0.1/24 dev out; ethtool -K out tx-udp_tnl-segmentation off"
  for end in a1 b2; do
    at "${end:0:1}" "ip link set under up; ip address add 10.99.0.${end:1}/24 dev under
      ip link add vx0 up mtu 1450 type vxlan id 42 dstport 7999 noudpcsum remote 10.99.0.$((3 - ${end:1})); ip address add 10.98.0.${end:1}/24 dev vx0"
  done
  at c 'ip link set eth0 up; ip address add 10.97.0.2/24 dev eth0; ip route add default via 10.97.0.1; timeout 30 iperf3 -s -1 >/dev/null &'
  unpack "$1"
  at a 'ip route add default via 10.98.0.2; sleep 2; iperf3 -c 10.97.0.2 -n 50M >/dev/null'
  at b 'cd /sys/class/net/out/statistics; echo $(($(cat tx_bytes) / $(cat tx_packets)))'
}

plain=$(try 1) flagged=$(try 1025)
echo "bytes a forwarded packet: $plain with FIXED_GSO alone, $flagged with DECAP_L4_UDP as well"
((plain > 1000 && plain < 1500 && flagged > 10000)) || { echo 'CHANGED: it no longer behaves as described above'; exit 1; }
echo 'as described'
