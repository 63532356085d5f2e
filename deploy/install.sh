#!/bin/sh
# Installs MeshNet from the archive that contains this script, or upgrades it. It may be run again; settings that exist are kept.
set -eu
here=$(cd "$(dirname "$0")" && pwd -P)
units=/etc/systemd/system
# The first line of the units and of the profile that an installation with --prefix writes, before the directory.
mark='# Written by install.sh --prefix'

usage() {
  cat <<'TXT'
usage: install.sh [--prefix DIR]

Installs or upgrades MeshNet in /usr.

  --prefix DIR   keep the program, its settings and its state in DIR instead, for hosts whose /usr is read-only.
                 If the host forgets /etc, DIR/lib/meshnet/install.sh restores what MeshNet has there
TXT
}

die() {
  echo "install.sh: $*" >&2
  exit 1
}

check_other_installations() {
  # A program without uninstall.sh beside it came from an .rpm.
  if [ -e /var/lib/dpkg/info/meshnet.list ] || { [ -e /usr/lib/meshnet/meshnet ] && [ ! -e /usr/lib/meshnet/uninstall.sh ]; }; then
    die "meshnet is installed as a package: upgrade that, or remove it first"
  fi
  if [ -n "$installed" ] && [ "$installed" != "$prefix" ]; then
    die "meshnet is installed in $installed: leave out --prefix to upgrade that, or run $installed/lib/meshnet/uninstall.sh first"
  fi
}

check_prefix() {
  case $prefix in
    /) die "the prefix cannot be /: give a directory such as /opt/meshnet" ;;
    # The path becomes part of systemd's units and of shell commands.
    *[!A-Za-z0-9/._+@,=-]*) die "the prefix '$prefix' may contain only letters, digits and / . _ + @ , = -: choose another directory" ;;
  esac
  if [ -d "$prefix" ] && [ -n "$(find "$prefix" -maxdepth 0 \( ! -user 0 -o -perm /022 \))" ]; then
    die "other users could replace the program in $prefix, which runs as root: choose a new directory, or run 'chown root $prefix; chmod go-w $prefix'"
  fi
  if [ -z "$installed" ] && { [ -e $units/meshnet.service ] || [ -L $units/meshnet.service ]; }; then
    die "$units/meshnet.service would be overwritten: remove it, and keep your changes in a drop-in with 'systemctl edit meshnet'"
  fi
  for path in /etc/meshnet /var/lib/meshnet; do
    if { [ -e $path ] || [ -L $path ]; } && [ "$(readlink $path)" != "$prefix$path" ]; then
      die "$path is left from another installation: stop meshnet, and move that directory to $prefix$path, or remove it"
    fi
  done
}

copy_program() {
  chmod -R u=rwX,go=rX "$here/root/usr"
  program=$prefix/libexec/meshnet
  # A running daemon keeps the files that it has opened: they are replaced, not written over.
  # They are copied, not moved, so that they get the SELinux label of their new place.
  rm -rf "$program.new"
  cp -R "$here/root/usr/libexec/meshnet" "$program.new"
  if ! "$program.new/meshnet" --version >/dev/null; then
    rm -rf "$program.new"
    die "the program does not run here: it needs glibc 2.34, the archive for this machine's architecture," \
      "$(uname -m), a file system without noexec and, on x86-64, a processor with x86-64-v2"
  fi
  rm -rf "$program" "$prefix/lib/meshnet" "$prefix/bin/meshnet"
  mv "$program.new" "$program"
  mkdir -p "$prefix/bin" "$prefix/lib/systemd/system" "$prefix/share"
  cp -RP "$here/root/usr/lib/meshnet" "$prefix/lib/"
  cp -P "$here/root/usr/bin/meshnet" "$prefix/bin/"
  cp "$here/uninstall.sh" "$prefix/lib/meshnet/"
  cp -R "$here/root/usr/lib/systemd/system/." "$prefix/lib/systemd/system/"
  cp -R "$here/root/usr/share/." "$prefix/share/"
  mkdir -p "$settings"
  [ -e "$settings/meshnet.conf" ] || install -m 600 "$here/root/etc/meshnet/meshnet.conf" "$settings/"
}

# The daemon waits for the prefix's disk. The fallback does not, so that it can free dockerd if the disk stays away.
adapt_to_prefix() {
  cp "$here/install.sh" "$prefix/lib/meshnet/"
  sed -i "s|/usr/bin/meshnet|$prefix/bin/meshnet|" "$prefix"/lib/systemd/system/meshnet*.service
  sed -i "s|^\[Unit\]\$|&\nRequiresMountsFor=$prefix\nAssertFileIsExecutable=$prefix/bin/meshnet|" \
    "$prefix/lib/systemd/system/meshnet.service"
}

# Writes all that an installation with --prefix has outside its directory.
link_prefix() {
  mkdir -p $units /etc/profile.d /var/lib
  install -d -m 700 "$prefix/var/lib/meshnet"
  ln -sfT "$prefix/etc/meshnet" /etc/meshnet
  ln -sfT "$prefix/var/lib/meshnet" /var/lib/meshnet
  # Copies, because systemd reads its units before it mounts any disk.
  for unit in meshnet.service meshnet.socket meshnet-fallback.service meshnet-drain.service; do
    { echo "$mark $prefix" && cat "$prefix/lib/systemd/system/$unit"; } >$units/$unit
  done
  # shellcheck disable=SC2016 # each login expands it
  printf '%s\n' "$mark $prefix" 'PATH=$PATH:'"$prefix/bin" >/etc/profile.d/meshnet.sh
}

prefix=''
while [ $# -gt 0 ]; do
  case $1 in
    --help | -h) usage && exit 0 ;;
    --prefix=*) prefix=${1#*=} ;;
    --prefix)
      prefix=${2:-}
      if [ $# -gt 1 ]; then shift; fi
      ;;
    *) die "unknown argument $1 (see --help)" ;;
  esac
  [ -n "$prefix" ] || die "--prefix needs a directory, such as /opt/meshnet"
  shift
done
[ "$(id -u)" = 0 ] || die "it writes to /etc: run it as root"

installed=''
if [ -e /usr/lib/meshnet/uninstall.sh ]; then
  installed=/usr
elif [ -f $units/meshnet.service ]; then
  installed=$(sed -n "1s|^$mark ||p" $units/meshnet.service)
fi
# The script's copy in a prefix has no archive beside it, and only restores the files in /etc and /var/lib.
if [ -d "$here/root/usr/libexec/meshnet" ]; then
  has_archive=yes prefix=$(readlink -m -- "${prefix:-${installed:-/usr}}")
elif [ -x "$here/meshnet" ] && [ "$(readlink -m -- "${prefix:-$here/../..}")/lib/meshnet" = "$here" ]; then
  has_archive=no prefix=${here%/lib/meshnet}
else
  die "run it from the directory that the archive was unpacked to"
fi

check_other_installations
for library in libnftables.so.1 libsqlite3.so.0 'libssl.so.[34]'; do
  "${LDCONFIG:-/sbin/ldconfig}" -p | grep -q "$library " || die "$library is missing: install the package of your system that has it"
done
settings=/etc/meshnet
if [ "$prefix" != /usr ]; then
  check_prefix
  settings=$prefix/etc/meshnet
fi

# Whatever the umask is, and was when the archive was unpacked: every user may run the program.
umask 022
if [ $has_archive = yes ]; then
  if ! mkdir -p "$prefix/libexec" || [ ! -w "$prefix/libexec" ]; then
    die "$prefix cannot be written: give a directory on a writable disk, as in 'install.sh --prefix /opt/meshnet'"
  fi
  copy_program
  if [ "$prefix" != /usr ]; then adapt_to_prefix; fi
fi
if [ "$prefix" != /usr ]; then link_prefix; fi

version=$("$prefix/bin/meshnet" --version | cut -d + -f 1)
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  # An upgrade loses no packet: the kernel carries them.
  if [ $has_archive = yes ]; then systemctl try-restart meshnet.service; fi
  echo "meshnet $version is installed. Start it with: systemctl enable --now meshnet"
else
  echo "meshnet $version is installed. Have your system start 'meshnet node' before dockerd."
fi
if [ "$prefix" != /usr ]; then
  echo "The command is $prefix/bin/meshnet. To have it in this shell's PATH, run: . /etc/profile.d/meshnet.sh"
fi
