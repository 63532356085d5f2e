#!/bin/sh
# Installs MeshNet from the archive that contains this script, or upgrades it. It may be run again; settings that exist are kept.
set -eu
here=$(cd "$(dirname "$0")" && pwd)

die() {
  echo "install.sh: $*" >&2
  exit 1
}

[ -d "$here/root/usr/libexec/meshnet" ] || die "run it from the directory that the archive was unpacked to"
[ "$(id -u)" = 0 ] || die "it writes to /usr and /etc: run it as root"
# A program without uninstall.sh beside it came from an .rpm.
if [ -e /var/lib/dpkg/info/meshnet.list ] || { [ -e /usr/lib/meshnet/meshnet ] && [ ! -e /usr/lib/meshnet/uninstall.sh ]; }; then
  die "meshnet is installed as a package: upgrade that, or remove it first"
fi
for library in libnftables.so.1 libsqlite3.so.0 libssl.so.3; do
  "${LDCONFIG:-/sbin/ldconfig}" -p | grep -q "$library " || die "$library is missing: install the package of your system that has it"
done

# Whatever the umask is, and was when the archive was unpacked: every user may run the program.
umask 022
chmod -R u=rwX,go=rX "$here/root/usr"

# A running daemon keeps the files that it has opened: they are replaced, not written over.
# They are copied, not moved, so that they get the SELinux label of their new place.
mkdir -p /usr/libexec
rm -rf /usr/libexec/meshnet.new
cp -R "$here/root/usr/libexec/meshnet" /usr/libexec/meshnet.new
if ! /usr/libexec/meshnet.new/meshnet --version >/dev/null; then
  rm -rf /usr/libexec/meshnet.new
  die "the program does not run here: it needs glibc 2.34, and the archive for this machine's architecture, $(uname -m)"
fi
rm -rf /usr/libexec/meshnet /usr/lib/meshnet /usr/bin/meshnet
mv /usr/libexec/meshnet.new /usr/libexec/meshnet
cp -RP "$here/root/usr/lib/meshnet" /usr/lib/
cp -P "$here/root/usr/bin/meshnet" /usr/bin/
cp "$here/uninstall.sh" /usr/lib/meshnet/
mkdir -p /usr/lib/systemd/system
cp -R "$here/root/usr/lib/systemd/system/." /usr/lib/systemd/system/
cp -R "$here/root/usr/share/." /usr/share/
mkdir -p /etc/meshnet
[ -e /etc/meshnet/meshnet.conf ] || install -m 600 "$here/root/etc/meshnet/meshnet.conf" /etc/meshnet/

if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  # An upgrade loses no packet: the kernel carries them.
  systemctl try-restart meshnet.service
  echo "meshnet $(meshnet --version | cut -d + -f 1) is installed. Start it with: systemctl enable --now meshnet"
else
  echo "meshnet $(meshnet --version | cut -d + -f 1) is installed. Have your system start 'meshnet node' before dockerd."
fi
