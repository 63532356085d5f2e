# Docker engines of other releases than the machine's own. Debian's other suites have them: their packages are unpacked
# into a cache and never installed. runc and docker-init stay the machine's. For a release that Debian lacks, put the
# programs into RELEASE/bin in the cache yourself. The link `newest` there leads to the default engine.
use debian

engines_cache=/var/cache/meshnet-lab/engines
engines_known='newest, own, 20.10, a later release such as 26, 28+containerd or 29+nftables'
# Newest first. These names stay when Debian makes a release.
moving_suites=(unstable testing stable)
newest_days_max=7

# The suites that may serve release $1, in the order in which they are asked.
engine_suites() {
  case $1 in
    20.10) echo bookworm ;;
    26) echo trixie ;;
    *) echo "${moving_suites[@]}" ;;
  esac
}

# Stops unless $1 is one engine, or several separated by commas, that this machine can get. It changes nothing.
check_engines() {
  local one
  [ -n "$1" ] && [ "$1" = "${1%,}" ] || die "'$1' names no engine: use $engines_known, or several of them with commas"
  for one in ${1//,/ }; do
    case $one in
      newest | newest+containerd | own) continue ;;
      20.10 | 2[3-9] | 2[89]+containerd | 29+nftables) ;;
      [3-9][0-9] | [3-9][0-9]+containerd | [3-9][0-9]+nftables) ;;
      *) die "'$one' is not an engine of the lab: use $engines_known" ;;
    esac
    is_debian || has_engine "${one%+*}" || die "Docker $one can be downloaded only on Debian. $without_debian"
  done
}

# The release of a version such as 1:28.5.2+dfsg4-1 or 20.10.24.
release_of() { sed -E 's/^[0-9]+://; s/^(20\.10|[0-9]+).*/\1/' <<<"$1"; }

own_release() { if type -P dockerd >/dev/null; then release_of "$(dockerd --version | cut -d ' ' -f 3)"; fi; }

# Engine $1 with a release in place of `newest` or `own`.
resolve_engine() {
  case $1 in
    newest*) echo "$(readlink "$engines_cache/newest" || own_release)${1#newest}" ;;
    own) own_release ;;
    *) echo "$1" ;;
  esac
}

# The engine of host $1 when the list $2 is dealt out: the first host gets the first, and so on in turn.
engine_dealt() {
  local dealt
  IFS=, read -ra dealt <<<"$2"
  echo "${dealt[$((($1 - 1) % ${#dealt[@]}))]}"
}

# The directory with the programs of engine $1; nothing if they are the machine's own.
engine_programs() {
  local release=${1%+*}
  if [ ! -e "$engines_cache/$release/bin/dockerd" ]; then return; fi
  echo "$engines_cache/$release/bin"
}

has_engine() { [[ -n $(engine_programs "$1") || $(own_release) = "$1" ]]; }

# Makes the programs of all engines in the list $1 available.
ensure_engines() {
  local release
  mkdir -p "$engines_cache"
  for release in $(tr ',' '\n' <<<"$1" | cut -d + -f 1 | sort -u); do
    # Two labs may want it at once. Whatever outlives this command must not hold the lock.
    flock 8
    case $release in
      own) ;;
      newest) if is_debian; then ensure_newest_engine; fi ;;
      *) has_engine "$release" || download_release "$release" ;;
    esac
  done 8>"$engines_cache/lock"
}

# Links `newest` to the engine of the first suite whose programs run here. Without a network, the last choice stays.
ensure_newest_engine() {
  local link=$engines_cache/newest work=$engines_cache/download suite version release
  if [[ -e $link && -n $(find "$link" -mtime "-$newest_days_max") ]]; then return; fi
  for suite in "${moving_suites[@]}"; do
    version=$(version_served "$suite" "$work") || continue
    [ -n "$version" ] || continue
    release=$(release_of "$version")
    if [ -n "$(engine_programs "$release")" ] || download_engine "$work" "$version"; then
      ln -sfn "$release" "$link"
      rm -rf "$work"
      return
    fi
  done
  [ -e "$link" ] || die "Debian's suites gave no Docker that runs here. --engine own uses this machine's"
  say "Debian's suites gave no Docker that runs here, so the lab stays with Docker $(readlink "$link")"
}

download_release() {
  local work=$engines_cache/download suite version served=''
  for suite in $(engine_suites "$1"); do
    version=$(version_served "$suite" "$work")
    if [ "$(release_of "$version")" = "$1" ] && download_engine "$work" "$version"; then return; fi
    served+="${served:+, }$suite has ${version:-none}"
  done
  die "Debian serves no Docker $1 that runs here ($served)." \
    "Put its programs into $engines_cache/$1/bin, or use another --engine"
}

# download_engine DIRECTORY VERSION: from the suite that was read into the directory. False if it does not run here.
download_engine() {
  local from=$EPOCHREALTIME target missing
  target=$engines_cache/$(release_of "$2")
  unpack_engine "$1" "$2" || die "the packages of Docker $2 could not be downloaded: see $1/log"
  missing=$(ldd "$1"/bin/* 2>&1 | grep -m 1 'not found' || true)
  if [ -n "$missing" ]; then
    say "Docker $2 needs newer libraries than this machine has: $missing"
    return 1
  fi
  mkdir -p "$target"
  mv -T "$1/bin" "$target/bin" || die "$target/bin has files, but no dockerd: remove it"
  rm -rf "$1"
  report "downloaded Docker $2 into $target" "$from"
}

# The version of docker.io in the suite $1, whose lists come into $2.
version_served() {
  read_suite "$1" "$2"
  apt_beside "$2" apt-cache madison docker.io | cut -d '|' -f 2 | tr -d ' ' | sort -V | tail -n 1
}

# Downloads the packages of docker.io's version $2 into $1 and leaves the programs in $1/bin.
unpack_engine() {
  local packages=("docker.io=$2" containerd docker-compose) program
  # Until 25 one package held the engine and the command line.
  if [ -n "$(apt_beside "$1" apt-cache madison docker-cli)" ]; then packages+=("docker-cli=$2"); fi
  unpack_packages "$1" "${packages[@]}" || return 1
  mkdir -p "$1/bin"
  for program in bin/{docker,containerd,containerd-shim-runc-v2} {bin,sbin,libexec/docker}/{dockerd,docker-proxy} \
    libexec/docker/cli-plugins/docker-compose; do
    if [ -e "$1/root/usr/$program" ]; then mv "$1/root/usr/$program" "$1/bin/"; fi
  done
  [ -x "$1/bin/dockerd" ] && [ -x "$1/bin/containerd" ] && [ -x "$1/bin/docker" ]
}
