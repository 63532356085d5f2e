# shellcheck shell=bash
# Removes what killed tests leave on the machine. Their own fixtures do it when they end in order.
# shellcheck disable=SC2154 # tests/run sets $prefix and $results

# The labs of this clone: one with its prefix, and those beside it with a letter before that.
remove_labs() {
  local lab
  for lab in /var/tmp/{,[a-z]}"${prefix}lab"; do
    if [ -d "$lab" ]; then "$repository/lab/down" --prefix "$(basename "$lab" lab)"; fi
  done
}

remove_machines() {
  if [ -d "/var/tmp/${prefix}machines" ]; then "$repository/tests/Deploy/machine" --prefix "$prefix" down; fi
}

# A test that loses packets reads this trace. Not every kernel has the tracepoint, and no result depends on it.
trace_drops() {
  if "$repository/tests/drops" start; then export MESHNET_TESTS_DROPS=$repository/tests/drops; else say "tests that lose packets will not say where"; fi
}

remove_drop_trace() {
  if [ -n "${MESHNET_TESTS_DROPS:-}" ]; then "$MESHNET_TESTS_DROPS" stop; fi
}

# Directories and namespaces that are at least an hour old: another clone's tests may be running.
remove_old_leftovers() {
  local left mounted
  find /run /tmp -maxdepth 1 -name 'mn-*' -mmin +60 | while read -r left; do
    cut -d ' ' -f 5 /proc/self/mountinfo | grep "^$left/" | while read -r mounted; do umount "$mounted"; done || true
    rm -rf "$left"
  done
  find /run/netns -maxdepth 1 -name 'mesht-*' -mmin +60 -printf '%f\n' 2>/dev/null | xargs -r -n 1 ip netns delete || true
}
