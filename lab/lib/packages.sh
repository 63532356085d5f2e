# Installs what the lab needs and the machine does not have.

# One "command package" a line.
lab_requirements() {
  # Elsewhere, these packages could replace the machine's own Docker.
  if is_debian; then
    if is_debian_12; then echo docker docker.io; else echo docker docker-cli; fi
    printf '%s\n' 'dockerd docker.io' 'docker-compose docker-compose'
  fi
  cat <<'TXT'
ip iproute2
iptables iptables
conntrack conntrack
nft nftables
curl curl
jq jq
dig bind9-dnsutils
tcpdump tcpdump
ethtool ethtool
iperf3 iperf3
redis-server redis-server
redis-cli redis-tools
busybox busybox-static
dnsmasq dnsmasq-base
ping iputils-ping
nsenter util-linux
wireguard-go wireguard-go
wg wireguard-tools
sysctl procps
gcc gcc
TXT
}

# missing_packages [COMMAND[:PACKAGE]...]: those of the lab, and of further commands; without a package, it has the command's name.
missing_packages() {
  local command package
  for command; do type -P "${command%:*}" >/dev/null || echo "${command#*:}"; done
  lab_requirements | while read -r command package; do
    type -P "$command" >/dev/null || echo "$package"
  done
  # Libraries have no command to look for. meshnet calls them.
  has_library libnftables.so.1 || echo libnftables1
  has_library libsqlite3.so.0 || echo libsqlite3-0
  # The native program is linked with it; gcc only recommends it.
  [ -e /usr/include/stdio.h ] || echo libc6-dev
  # Long tests install packages on a fresh Debian.
  [ -z "${MESHNET_TESTS_LONG:-}" ] || type -P debootstrap >/dev/null || echo debootstrap
  # They also sign repositories, read them with dnf, and run the Ansible role over ssh.
  for command in gpg:gnupg apt-ftparchive:apt-utils createrepo_c:createrepo-c dnf ansible-playbook:ansible-core ssh:openssh-client git; do
    [ -z "${MESHNET_TESTS_LONG:-}" ] || type -P "${command%:*}" >/dev/null || echo "${command#*:}"
  done
  # A long test moves a network away from it.
  [ -z "${MESHNET_TESTS_LONG:-}" ] || type -P etcd >/dev/null || echo etcd-server
  # A long test follows its guide.
  [ -z "${MESHNET_TESTS_LONG:-}" ] || type -P caddy >/dev/null || echo caddy
  # A long test gets a certificate from this ACME server.
  for command in pebble openssl; do
    [ -z "${MESHNET_TESTS_LONG:-}" ] || type -P "$command" >/dev/null || echo "$command"
  done
  # A long test shifts the clock of a daemon with it.
  [ -z "${MESHNET_TESTS_LONG:-}" ] || compgen -G '/usr/lib/*/faketime/libfaketimeMT.so.1' >/dev/null || echo libfaketime
}

has_library() { [[ $(ldconfig -p) == *"$1 "* ]]; }

# Without Debian's packages, the lab's hosts run the machine's own Docker. Docker Desktop and the snap offer no dockerd.
need_own_docker() {
  local program
  for program in docker dockerd containerd runc; do
    type -P "$program" >/dev/null ||
      die "this machine is not Debian and has no $program: install Docker Engine 20.10 or later. $without_debian"
  done
  [[ $(dockerd --version) = *' version '[2-9][0-9].* ]] ||
    die "this machine has $(dockerd --version): install Docker Engine 20.10 or later. $without_debian"
}

need_apt() {
  type -P apt-get >/dev/null ||
    die "this machine has no apt-get: install what Debian has in the packages $*. $without_debian"
}

ensure_packages() {
  local missing from=$EPOCHREALTIME
  is_debian || need_own_docker
  missing=$(missing_packages "$@" | sort -u | tr '\n' ' ')
  [ -n "$missing" ] || return 0
  need_apt "${missing% }"
  say "installing $missing"
  # shellcheck disable=SC2086 # one word a package
  install_without_services $missing
  report "installed $missing" "$from"
}

# Debian's docker.io and redis-server would start a service of their own; the lab wants the programs only.
install_without_services() {
  local policy=/usr/sbin/policy-rc.d ours=no log
  need_apt "$@"
  # Labs that start at once take turns: a second apt-get would fail, and each removes the policy.
  flock 7
  log=$(mktemp)
  if [ ! -e "$policy" ]; then
    ours=yes
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
  fi
  local result=0
  { apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends "$@"; } >"$log" 2>&1 </dev/null 7>&- || result=$?
  if [ $ours = yes ]; then rm -f "$policy"; fi
  if [ $result != 0 ]; then
    tail -n 20 "$log" >&2
    die "apt-get could not install $*; the whole log is in $log. $without_debian"
  fi
  rm -f "$log"
} 7>/run/lock/meshnet-lab-apt

# Modules that a fresh machine may not have loaded yet. Built-in ones are no modules: the kernel decides later. It would load most of these by
# itself, but one by one while the first container starts, and on an emulated processor that takes longer than Docker is kept waiting.
load_modules() {
  local modules=(overlay bridge br_netfilter veth vxlan wireguard sch_ingress cls_bpf nf_tables nft_ct nft_limit nft_numgen nft_fib_inet
    nft_chain_nat nft_meta_bridge nft_reject_bridge nf_conntrack_bridge)
  if type -P modprobe >/dev/null; then modprobe --quiet --all "${modules[@]}" || true; fi
}
