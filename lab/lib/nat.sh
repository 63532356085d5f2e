# shellcheck shell=bash
# The last act of lab/demo, on a lab whose hosts 2 and 3 are in different sites.
# shellcheck disable=SC2154 # `on` sets $output and $took

talks_across_nat() {
  local number
  step "Containers behind different NATs talk by name, with no forwarded port"
  for number in 2 3; do
    on "$number" ip -4 -brief address show eth0
    expect "docker-node$number has the address 192.168.1.10" printed 192.168.1.10/24
  done
  on 2 docker network create -d meshnet --ipam-driver meshnet wide
  expect "docker network create succeeds behind NAT ($took)" succeeded
  wait_until 5 engine_has_network 3 wide || true
  on 2 docker run -d --name home --network wide lab sh -c "echo hello from home >/var/www/index.html; exec httpd -f -p 80 -h /var/www"
  on 3 docker run -d --name office --network wide lab sleep 1000
  wait_until 20 docker_on 3 exec office curl -sf -m 1 -o /dev/null http://home || true
  on 3 docker exec office curl -s -m 5 http://home
  expect "office fetches http://home ($took)" equals "$output" "hello from home"
  wait_until 20 has_punched || true
  on 3 meshnet node ls
  expect "the two hosts have punched a hole through both NATs" printed_line "docker-node2 .* punched"
}

# shellcheck disable=SC2154 # common.sh sets $lab and $repository
a_laptop_joins() {
  step "A laptop at home reaches a container in the office, with nothing but wg-quick"
  echo 'docker-node1# meshnet client add laptop --network wide >laptop.conf'
  meshnet_on 1 client add laptop --network wide >"$lab/laptop.conf" || true
  echo 'laptop# wg-quick up ./laptop.conf && ping office.wide.meshnet.internal'
  expect "wg-quick takes the configuration" on_laptop up "$lab/laptop.conf"
  expect "the laptop reaches the container by name" wait_until 10 laptop_pings office.wide.meshnet.internal
  on 3 meshnet client rm laptop
  expect "another host removes the client ($took)" succeeded
}

on_laptop() { "$repository/lab/device" --prefix "$prefix" 2 laptop "$@"; }
laptop_pings() { on_laptop run ping -c 1 -W 1 "$1" >/dev/null 2>&1; }

has_punched() { [ "$(meshnet_on 3 node ls --json | jq -r '.[] | select(.Name == "docker-node2").Path')" = punched ]; }
