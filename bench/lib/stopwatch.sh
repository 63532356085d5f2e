# Prints the milliseconds that something takes. It runs inside a lab host, so that entering the host is not counted.
#   command PROGRAM ARGUMENTS...   until it has ended
#   start PROGRAM LOG              until the daemon has answered Docker's first question
#   adopt PROGRAM LOG NETWORKS     until it has also found that many networks in the kernel, with all their endpoints as they should be
set -euo pipefail
plugin=/run/docker/plugins/meshnet.sock

# A pipe that stays empty: to wait at it starts no process, as sleep does.
exec {empty}<> <(:)

# poll SECONDS CONDITION...
poll() {
  until "${@:2}"; do
    [ $SECONDS -lt 60 ] || { echo "gave up after a minute: ${*:2}" >&2 && exit 1; }
    read -rt "$1" -u "$empty" || true
  done
}

answers() { [ -S $plugin ] && curl -sf -o /dev/null -X POST --unix-socket $plugin http://meshnet/Plugin.Activate; }

has_programmed() { [[ $(curl -s --unix-socket /run/meshnet/meshnet.sock http://meshnet/meshnet/status) =~ \"networks-programmed\":\ ?$1[^0-9] ]]; }

# has_logged NETWORKS: reads on in the log. To ask the daemon again and again would take processor time from it.
has_logged() {
  local line
  while ((found < $1)) && read -r -u "$log" line; do
    if [[ $line = *"overlay is up on this host"* ]]; then found=$((found + 1)); fi
  done
  ((found == $1))
}

start() {
  MALLOC_ARENA_MAX=1 setsid "$1" node >>"$2" 2>&1 </dev/null {empty}>&- &
  echo $! >/run/lab/meshnet.pid
  poll 0.002 answers
}

adopt() {
  local log found=0
  : >"$2"
  start "$1" "$2"
  exec {log}<"$2"
  poll 0.01 has_logged "$3"
  poll 0.03 has_programmed "$3"
}

from=$EPOCHREALTIME
"$@" >/dev/null
us=$((${EPOCHREALTIME/[.,]/} - ${from/[.,]/}))
echo "$((us / 1000)).$((us / 100 % 10))"
