# shellcheck shell=bash
# Traefik for the discovery tests. Debian has no package of it, so it comes from conda-forge where micromamba is installed.

traefik_cache=/var/cache/meshnet-lab/traefik

# Never fails: without Traefik its tests are skipped, and say what to install.
ensure_traefik() {
  local work=$traefik_cache.$$
  if [ -x "$traefik_cache/traefik" ] || ! type -P micromamba >/dev/null; then return 0; fi
  mkdir -p "$traefik_cache"
  # The program is linked statically, so nothing else of the environment is needed.
  if micromamba create -q -y -p "$work" --override-channels -c conda-forge 'traefik>=3' >"$traefik_cache/log" 2>&1 </dev/null; then
    mv "$work/bin/traefik" "$traefik_cache/traefik"
  else
    say "micromamba could not install Traefik: see $traefik_cache/log"
  fi
  rm -rf "$work"
}
