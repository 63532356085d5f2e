# Packages from any of Debian's suites: downloaded with an apt configuration beside the machine's own, and never installed.

# Where this machine gets Debian's packages from.
debian_mirror() {
  local codename
  codename=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
  # Others than Debian may serve packages for it, but sign with another key.
  # shellcheck disable=SC2016 # apt's fields
  apt-get indextargets --format '$(RELEASE) $(COMPONENT) $(ORIGIN) $(REPO_URI)' 'Created-By: Packages' |
    awk -v release="$codename" '$1 == release && $2 == "main" { print ($3 == "Debian" ? 0 : 1), $NF }' | sort -s -n -k 1,1 | head -n 1 | cut -d ' ' -f 2
}

# read_suite SUITE DIRECTORY: gets the lists of a suite into a new directory, for apt_beside.
read_suite() {
  local signed='' mirror
  mirror=$(debian_mirror)
  [ -n "$mirror" ] || die "apt has no source of Debian's own packages: none can be downloaded from its suite $1"
  rm -rf "$2"
  mkdir -p "$2"/{lists/partial,archives/partial}
  if [ -e /usr/share/keyrings/debian-archive-keyring.gpg ]; then signed=" signed-by=/usr/share/keyrings/debian-archive-keyring.gpg"; fi
  echo "deb [target=Packages$signed] $mirror $1 main" >"$2/sources.list"
  apt_beside "$2" apt-get -q update >"$2/log" 2>&1 </dev/null || die "apt-get could not read Debian's suite $1: $(tail -n 3 "$2/log")"
}

# apt_beside DIRECTORY COMMAND...: apt with the machine's settings, but with sources, lists and archives of its own. On descriptor 8 the caller
# may have a lock, which nothing that outlives apt must hold. The packages are for this machine, or for $foreign_architecture if the caller sets it.
apt_beside() {
  local directory=$1 command=$2 foreign=()
  shift 2
  if [ -n "${foreign_architecture:-}" ]; then foreign=(-o APT::Architecture="$foreign_architecture" -o APT::Architectures="$foreign_architecture"); fi
  "$command" -o Dir::Etc::SourceList="$directory/sources.list" -o Dir::Etc::SourceParts=- -o Dir::State::Lists="$directory/lists" \
    -o Dir::State::Status=/dev/null -o Dir::Cache::Archives="$directory/archives" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= \
    -o APT::Sandbox::User=root "${foreign[@]}" "$@" 8>&-
}

# unpack_packages DIRECTORY PACKAGE...: downloads packages of the suite that was read into the directory, and unpacks them into its root/.
unpack_packages() {
  local directory=$1 package
  shift
  (cd "$directory/archives" && apt_beside "$directory" apt-get -q download "$@" >>"$directory/log" 2>&1 </dev/null) || return 1
  for package in "$directory"/archives/*.deb; do dpkg -x "$package" "$directory/root" 2>>"$directory/log" || return 1; done
}

# fresh_debian RELEASE PACKAGES: prints the directory of a minimal Debian 12 or 13 with these packages, which have
# commas between them. It is downloaded once.
fresh_debian() (
  local from=$EPOCHREALTIME suites=([12]=bookworm [13]=trixie) base mirror
  base=/var/cache/meshnet-lab/debian$1-$(cksum <<<"$2" | cut -d ' ' -f 1)
  echo "$base"
  if [ -e "$base" ]; then return; fi
  # Another checkout may be downloading into the same directory.
  mkdir -p "${base%/*}"
  exec 8>"$base.lock"
  flock 8
  if [ -e "$base" ]; then return; fi
  type -P debootstrap >/dev/null || die "debootstrap is missing: apt install debootstrap"
  mirror=$(debian_mirror)
  [ -n "$mirror" ] || die "apt has no source of Debian's own packages: a fresh Debian cannot be downloaded"
  rm -rf "$base.new"
  debootstrap --variant=minbase --include="$2" "${suites[$1]}" "$base.new" "$mirror" >"$base.log" 2>&1 </dev/null 8>&- ||
    die "a fresh Debian could not be downloaded: see $base.log"
  rm -rf "$base.new"/var/cache/apt/archives/*.deb
  mv "$base.new" "$base" && report "downloaded a fresh Debian into $base" "$from" >&2
)
