#!/bin/sh
# Removes what install.sh installed. With --purge also the settings, this host's mesh membership, and all that MeshNet made in the
# kernel and in Docker. It may be run again.
set -eu
here=$(cd "$(dirname "$0")" && pwd)

die() {
  echo "uninstall.sh: $*" >&2
  exit 1
}

case ${1:-} in
  '' | --purge) ;;
  *) die "unknown argument $1: use --purge or nothing" ;;
esac
[ "$(id -u)" = 0 ] || die "it writes to /usr and /etc: run it as root"
if [ -e /var/lib/dpkg/info/meshnet.list ]; then die "meshnet is installed as a package: use 'apt remove meshnet' or 'apt purge meshnet'"; fi

if [ -d /run/systemd/system ] && [ -e /usr/lib/systemd/system/meshnet.service ]; then
  systemctl disable --quiet --now meshnet.socket meshnet.service
fi
if [ "${1:-}" = --purge ]; then
  # After a removal without --purge only the archive has the program.
  if [ -x /usr/bin/meshnet ]; then meshnet reset --force; else "$here/root/usr/bin/meshnet" reset --force; fi
  rm -rf /etc/meshnet /var/lib/meshnet
fi
rm -rf /usr/lib/meshnet /usr/bin/meshnet /usr/lib/systemd/system/meshnet.service /usr/lib/systemd/system/meshnet.socket \
  /usr/lib/systemd/system/meshnet-fallback.service \
  /usr/share/doc/meshnet /usr/share/man/man8/meshnet.8.gz /usr/share/bash-completion/completions/meshnet \
  /usr/share/zsh/vendor-completions/_meshnet /usr/share/fish/vendor_completions.d/meshnet.fish
if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi
echo "meshnet is removed"
