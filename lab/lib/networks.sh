# The second act of lab/demo: what other networks give. Each step makes one and removes it.

carries_both_families() {
  step "A network with IPv4 and IPv6"
  on 1 docker network create -d meshnet --ipam-driver meshnet --ipv6 both
  expect "docker network create --ipv6 succeeds ($took)" succeeded
  wait_until 5 engine_has_network 2 both || true
  on 1 docker run -d --name six1 --network both busybox sleep 1000
  on 2 docker run -d --name six2 --network both busybox sleep 1000
  on 2 docker exec six2 ping -6 -c 2 -i 0.2 -W 2 six1
  expect "six2 pings six1 on the other host by IPv6" printed "(fd"
  expect "without losing a packet" printed " 0% packet loss"
  remove_network both 1:six1 2:six2
}

a_service_loses_a_container() {
  local job number
  step "A service keeps its address and loses no request when a container is stopped"
  on 1 docker network create -d meshnet --ipam-driver meshnet --subnet 10.0.8.0/24 --aux-address shop=10.0.8.200 market
  for number in 2 3; do
    wait_until 5 engine_has_network $number market || true
    on $number docker run -d --name shop$number --network market --network-alias shop lab sh -c "hostname >/var/www/index.html; exec httpd -f -p 80 -h /var/www"
  done
  on 1 docker run -d --name buyer --network market lab sleep 1000
  wait_until 5 has_service_address || true
  on 1 docker exec buyer dig +short shop
  expect "the name has one address, 10.0.8.200" equals "$output" 10.0.8.200
  say "docker-node1# docker exec buyer sh -c 'for request in \$(seq 300); do curl -sf -m 2 -o /dev/null http://shop && echo ok; done | wc -l' &"
  docker_on 1 exec buyer sh -c 'for request in $(seq 300); do curl -sf -m 2 -o /dev/null http://shop && echo ok; done | wc -l' \
    >"$lab/requests.txt" 2>&1 </dev/null &
  job=$!
  on 2 docker stop -t 1 shop2
  expect "shop2 is stopped meanwhile ($took)" succeeded
  wait $job || true
  output=$(<"$lab/requests.txt")
  show_output
  expect "all 300 requests are answered" equals "$output" 300
  remove_network market 1:buyer 2:shop2 3:shop3
}

has_service_address() { [ "$(docker_on 1 exec buyer dig +short shop 2>/dev/null)" = 10.0.8.200 ]; }

goes_without_vxlan() {
  step "Hosts on one segment need no VXLAN"
  on 1 docker network create -d meshnet --ipam-driver meshnet -o mode=direct fast
  wait_until 5 engine_has_network 2 fast || true
  on 1 docker run -d --name fast1 --network fast busybox sleep 1000
  on 2 docker run -d --name fast2 --network fast busybox sleep 1000
  on 1 docker exec fast1 cat /sys/class/net/eth0/mtu
  expect "containers have the whole MTU of the hosts' network" equals "$output" 1500
  on 1 docker exec fast1 ping -c 2 -i 0.2 -W 2 fast2
  expect "fast1 pings fast2" succeeded
  on 1 meshnet trace fast1 fast2
  expect "and meshnet trace finds no VXLAN on the way" passes_directly
  remove_network fast 1:fast1 2:fast2
}

passes_directly() { [ "$status" = 0 ] && [[ $output == *"without VXLAN"* ]]; }

hides_what_containers_say() {
  local capture=$lab/encrypted.pcap job
  step "On an encrypted network the hosts' network shows nothing of what containers say"
  on 1 docker network create -d meshnet --ipam-driver meshnet -o encrypted secret
  expect "docker network create -o encrypted succeeds ($took)" succeeded
  wait_until 5 engine_has_network 2 secret || true
  on 2 docker run -d --name bank --network secret lab sh -c "echo my-secret-number >/var/www/index.html; exec httpd -f -p 80 -h /var/www"
  on 1 docker run -d --name client --network secret lab sleep 1000
  wait_until 20 docker_on 1 exec client curl -sf -m 1 -o /dev/null http://bank || true
  enter 1 timeout 3 tcpdump -n -i eth0 -U -w - host "$(host_ipv4 2)" >"$capture" 2>"$capture.err" </dev/null &
  job=$!
  wait_until 5 grep -qs listening "$capture.err" || true
  on 1 docker exec client curl -s -m 5 http://bank
  expect "client gets an answer from bank on the other host" equals "$output" my-secret-number
  wait $job || true
  expect "tcpdump between the hosts has seen WireGuard" sees_port 7949 "$capture"
  expect "and no byte of the answer" hides my-secret-number "$capture"
  remove_network secret 1:client 2:bank
}

sees_port() { [ -n "$(tcpdump -n -r "$2" udp port "$1" 2>/dev/null)" ]; }

hides() { ! grep -q "$1" "$2"; }

# remove_network NETWORK HOST:CONTAINER...: shows nothing, because the first act has shown it.
remove_network() {
  local network=$1 place
  shift
  for place; do docker_on "${place%%:*}" rm -f "${place#*:}" >/dev/null 2>&1 || true; done
  wait_until 5 docker_on 1 network rm "$network" >/dev/null 2>&1 || true
}
