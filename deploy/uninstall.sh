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
if [ -e /usr/lib/meshnet/meshnet ] && [ ! -e /usr/lib/meshnet/uninstall.sh ]; then die "meshnet is installed as a package: use 'dnf remove meshnet'"; fi

if [ -d /run/systemd/system ] && [ -e /usr/lib/systemd/system/meshnet.service ]; then
  systemctl disable --quiet --now meshnet.socket meshnet.service
fi
if [ "${1:-}" = --purge ]; then
  # After a removal without --purge only the archive has the program.
  program=/usr/bin/meshnet settings=/etc/meshnet/meshnet.conf
  if [ ! -x $program ]; then program=$here/root/usr/bin/meshnet; fi
  # Neither unusable settings nor a library that was removed first may keep meshnet on the host.
  if [ ! -e $settings ] || ! "$program" config check $settings >/dev/null 2>&1; then settings=/dev/null; fi
  "$program" reset --leave --config $settings ||
    echo "uninstall.sh: the purge goes on. A reboot clears what is left in the kernel, and 'docker network rm' what is left in Docker" >&2
  rm -rf /etc/meshnet /var/lib/meshnet
fi
rm -rf /usr/lib/meshnet /usr/libexec/meshnet /usr/bin/meshnet /usr/lib/systemd/system/meshnet.service /usr/lib/systemd/system/meshnet.socket \
  /usr/lib/systemd/system/meshnet-fallback.service \
  /usr/share/doc/meshnet /usr/share/man/man8/meshnet.8.gz /usr/share/bash-completion/completions/meshnet \
  /usr/share/zsh/vendor-completions/_meshnet /usr/share/fish/vendor_completions.d/meshnet.fish
if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi
echo "meshnet is removed"
