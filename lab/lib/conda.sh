# shellcheck shell=bash
# Programs for the lab's tests that Debian 12 has no package of. They come from conda-forge where micromamba is installed.

# Never fails: without a program its tests are skipped, and say what to install.
ensure_conda_programs() {
  ensure_from_conda traefik 3
  ensure_from_conda docker-compose 5
}

# Podman needs its environment's libraries and helpers, and an environment cannot be moved.
ensure_podman_5() {
  local cache=/var/cache/meshnet-lab/podman-5
  if [ -e "$cache/complete" ]; then return; fi
  type -P micromamba >/dev/null || die "Podman 5 comes from conda-forge: install micromamba"
  rm -rf "$cache"
  mkdir -p "${cache%/*}"
  micromamba create -q -y -p "$cache" --override-channels -c conda-forge podman=5 >"$cache.log" 2>&1 </dev/null ||
    die "micromamba could not install Podman 5: see $cache.log"
  touch "$cache/complete"
}

# ensure_from_conda PROGRAM LEAST_VERSION
ensure_from_conda() {
  local cache=/var/cache/meshnet-lab/$1
  local work=$cache.$$
  if [ -x "$cache/$1" ] || ! type -P micromamba >/dev/null; then return 0; fi
  mkdir -p "$cache"
  # The program is linked statically, so nothing else of the environment is needed.
  if micromamba create -q -y -p "$work" --override-channels -c conda-forge "$1>=$2" >"$cache/log" 2>&1 </dev/null; then
    mv "$work/bin/$1" "$cache/$1"
  else
    say "micromamba could not install $1: see $cache/log"
  fi
  rm -rf "$work"
}
