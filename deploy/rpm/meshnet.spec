# deploy/package lays out the files in the directory meshnet_tree; nothing is compiled here.

# The program is stripped already, and the build machine's tools may not know its architecture.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _binary_payload w3.zstdio

Name: meshnet
Version: %{meshnet_version}
Release: 1
Summary: One overlay network for many Docker hosts
License: Apache-2.0 AND MIT AND BSD-3-Clause
# The program loads these libraries at run time, so rpmbuild does not find them. Their packages' names differ between distributions.
Requires: libnftables.so.1()(64bit), libsqlite3.so.0()(64bit), (libssl.so.3()(64bit) or libssl.so.4()(64bit))
Requires: iptables, procps, ca-certificates

%description
One daemon runs on every Docker host, and the daemons gossip with each other.
A network that is created on one host appears on all of them, and containers
reach each other by address and by name, without etcd, Consul or Swarm.

%install
mkdir -p %{buildroot}
cp -a %{meshnet_tree}/. %{buildroot}
# Only Debian's zsh reads vendor-completions.
mv %{buildroot}/usr/share/zsh/vendor-completions %{buildroot}/usr/share/zsh/site-functions

%pre
if [ -e /usr/lib/meshnet/uninstall.sh ]; then
  echo "meshnet was installed from its archive: run /usr/lib/meshnet/uninstall.sh first, which keeps settings and networks" >&2
  exit 1
fi
if grep -qs '^# Written by install.sh --prefix' /etc/systemd/system/meshnet.service; then
  echo "meshnet was installed from its archive with --prefix: run lib/meshnet/uninstall.sh in that directory first" >&2
  exit 1
fi
# Else an upgrade would replace a working daemon with one that cannot start. The loader writes "supported" after
# each level that the processor has.
if [ "$(uname -m)" = x86_64 ] && /lib64/ld-linux-x86-64.so.2 --help | grep -qx ' *x86-64-v2'; then
  echo "meshnet needs a processor with x86-64-v2: in a virtual machine, choose the CPU type 'host' or x86-64-v2" >&2
  exit 1
fi

%post
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  # After an upgrade the new daemon takes over. If it cannot, systemctl says why, and the upgrade is complete all the same.
  if [ "$1" -gt 1 ]; then systemctl try-restart meshnet.service || true; fi
fi
if [ "$1" = 1 ]; then
  echo "meshnet is installed. Start it with: systemctl enable --now meshnet"
  echo "Then run 'meshnet init' on the first host, and the command that it prints on the others."
fi

%preun
if [ "$1" = 0 ]; then
  if command -v systemctl >/dev/null; then systemctl disable --quiet meshnet.socket meshnet.service || true; fi
  if [ -d /run/systemd/system ]; then systemctl stop meshnet-drain.service meshnet.socket meshnet.service || true; fi
fi

%postun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then systemctl daemon-reload; fi

%files
%dir /etc/meshnet
%config(noreplace) /etc/meshnet/meshnet.conf
/usr/bin/meshnet
/usr/lib/meshnet
/usr/libexec/meshnet
/usr/lib/systemd/system/*
/usr/share/bash-completion/completions/meshnet
/usr/share/fish/vendor_completions.d/meshnet.fish
/usr/share/zsh/site-functions/_meshnet
%doc /usr/share/doc/meshnet
%doc /usr/share/man/man8/meshnet.8.gz
