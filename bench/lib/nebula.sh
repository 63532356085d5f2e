# shellcheck shell=bash
# The newest Nebula that Debian serves and that runs here. It is unpacked into a cache, and never installed.
# shellcheck disable=SC2154 # the lab's libraries set $moving_suites and $newest_days_max
use engine

nebula_cache=/var/cache/meshnet-lab/nebula
nebula=$nebula_cache/root/usr/bin/nebula

ensure_nebula() {
  local suite
  if [[ -e $nebula && -n $(find "$nebula_cache" -maxdepth 0 -mtime "-$newest_days_max") ]]; then return; fi
  for suite in "${moving_suites[@]}"; do
    read_suite "$suite" "$nebula_cache"
    if unpack_packages "$nebula_cache" nebula && "$nebula" -version &>/dev/null; then return; fi
  done
  rm -rf "$nebula_cache"
  die "Debian's suites ${moving_suites[*]} gave no Nebula that runs here"
}

nebula_version() { "$nebula" -version | sed 's/^Version: //'; }

# make_nebula_authority DIRECTORY
make_nebula_authority() { mkdir "$1" && (cd "$1" && "$nebula-cert" ca -name bench); }

# sign_for_nebula DIRECTORY HOST ADDRESS
sign_for_nebula() { (cd "$1" && "$nebula-cert" sign -name "$2" -networks "$3/24"); }
