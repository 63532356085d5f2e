#!/bin/sh
# Removes what install.sh installed. With --purge also the settings, this host's mesh membership, and all that MeshNet made in the
# kernel and in Docker. It may be run again.
set -eu
here=$(cd "$(dirname "$0")" && pwd -P)
units=/etc/systemd/system
# As in install.sh.
mark='# Written by install.sh --prefix'

die() {
  echo "uninstall.sh: $*" >&2
  exit 1
}

# The prefix that the units in /etc belong to; nothing if there is none.
prefix_of_units() { if [ -f $units/meshnet.service ]; then sed -n "1s|^$mark ||p" $units/meshnet.service; fi; }

# After a removal without --purge, only the links to the settings and the state still name the prefix.
prefix_of_links() {
  directory=$(readlink /etc/meshnet | sed -n 's|/etc/meshnet$||p')
  if [ "$(readlink /var/lib/meshnet)" = "$directory/var/lib/meshnet" ]; then echo "$directory"; fi
}

purge() {
  # After a removal without --purge only the archive has the program.
  program=$prefix/bin/meshnet settings=/etc/meshnet/meshnet.conf
  if [ ! -x "$program" ]; then program=$here/root/usr/bin/meshnet; fi
  # Neither unusable settings nor a library that was removed first may keep meshnet on the host.
  if [ ! -e $settings ] || ! "$program" config check $settings >/dev/null 2>&1; then settings=/dev/null; fi
  "$program" reset --leave --config $settings ||
    echo "uninstall.sh: the purge goes on. A reboot clears what is left in the kernel, and 'docker network rm' what is left in Docker" >&2
  rm -rf /etc/meshnet /var/lib/meshnet
  if [ "$prefix" != /usr ]; then rm -rf "$prefix/etc/meshnet" "$prefix/var/lib/meshnet"; fi
}

remove_files() (
  cd "$prefix"
  rm -rf lib/meshnet libexec/meshnet bin/meshnet lib/systemd/system/meshnet.service lib/systemd/system/meshnet.socket \
    lib/systemd/system/meshnet-fallback.service lib/systemd/system/meshnet-drain.service \
    share/doc/meshnet share/man/man8/meshnet.8.gz \
    share/bash-completion/completions/meshnet share/zsh/vendor-completions/_meshnet share/fish/vendor_completions.d/meshnet.fish
  # The empty directories of /usr and /usr/local are the system's.
  case $prefix in /usr | /usr/local) return ;; esac
  for directory in bin libexec lib/systemd/system etc var/lib share/doc share/man/man8 share/bash-completion/completions \
    share/zsh/vendor-completions share/fish/vendor_completions.d; do
    if [ -d $directory ]; then rmdir -p --ignore-fail-on-non-empty $directory; fi
  done
)

case $* in
  '' | --purge) ;;
  *) die "unknown argument $*: use --purge or nothing" ;;
esac
[ "$(id -u)" = 0 ] || die "it writes to /etc: run it as root"
if [ -e /var/lib/dpkg/info/meshnet.list ]; then die "meshnet is installed as a package: use 'apt remove meshnet' or 'apt purge meshnet'"; fi
if [ -e /usr/lib/meshnet/meshnet ] && [ ! -e /usr/lib/meshnet/uninstall.sh ]; then die "meshnet is installed as a package: use 'dnf remove meshnet'"; fi

if [ -e /usr/lib/meshnet/uninstall.sh ]; then prefix=/usr; else prefix=$(prefix_of_units); fi
prefix=${prefix:-$(prefix_of_links)}
# The script's copy in a prefix must not remove another installation, nor purge without knowing the state.
if [ -e "$here/install.sh" ] && [ -x "$here/meshnet" ] && [ "$prefix/lib/meshnet" != "$here" ]; then
  [ -z "$prefix" ] || die "this host uses the installation in $prefix: run $prefix/lib/meshnet/uninstall.sh, or just delete this one"
  die "the files of this installation in /etc are gone: run $here/install.sh first, which restores them"
fi
prefix=${prefix:-/usr}
[ -d "$prefix" ] || [ "${1:-}" != --purge ] || die "$prefix is missing: mount its disk, or leave out --purge"

if [ -d /run/systemd/system ] && { [ -e /usr/lib/systemd/system/meshnet.service ] || [ -n "$(prefix_of_units)" ]; }; then
  systemctl disable --quiet --now meshnet.socket meshnet.service
  systemctl stop meshnet-drain.service
fi
if [ "${1:-}" = --purge ]; then purge; fi
if [ -d "$prefix" ]; then remove_files; fi
if [ -n "$(prefix_of_units)" ]; then
  rm -f /etc/profile.d/meshnet.sh $units/meshnet.socket $units/meshnet-fallback.service $units/meshnet-drain.service $units/meshnet.service
fi
if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi
echo "meshnet is removed"
