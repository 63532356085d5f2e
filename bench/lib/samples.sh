# What bench/compare and bench/gossip share: the samples of their rounds, which go to $results, and the report of them.

# build_report: before the measurements, because a report that does not build must not cost a whole run.
build_report() {
  "$(dotnet_root)/dotnet" publish "$repository/bench/Report" -c Release -o "$results/program" --artifacts-path "$artifacts/build" -v q --nologo \
    -nodeReuse:false -p:UseSharedCompilation=false -p:RunAnalyzers=false >&2 </dev/null
  rm -f "$results/samples"
}

# print_report [DOCS]: the exit code is 1 if a target is missed.
print_report() { "$(dotnet_root)/dotnet" "$results/program/MeshNet.Report.dll" "$command_name" "$results" "$@"; }

# sample ROW COLUMN VALUE: one measured value of this round. What could not be measured is missing there, and sets $has_gaps.
sample() {
  if [[ $3 =~ ^[0-9] ]]; then
    printf '%s\t%s\t%s\t%s\n' "$round" "$@" >>"$results/samples"
  else
    say "round $round: '$2' of $1 could not be measured"
    has_gaps=yes
  fi
}

quotient() { awk -v a="$1" -v b="$2" 'BEGIN { print a / b }'; }

# How busy the machine is while nothing is measured: it may have other work.
measure_rest() {
  local before
  before=$(busy)
  sleep 1
  sample machine busy $((($(busy) - before) / $(nproc)))
}

# Hundredths of a second that the processors have worked.
busy() { awk '/^cpu / { print $2 + $3 + $4 + $7 + $8 }' /proc/stat; }

# The kernel shares the processors out between sessions. With a low number this one and the lab's get most of them, and other work disturbs less.
weigh() {
  local process
  for process in $$ "$@"; do echo "$niceness" >"/proc/$process/autogroup"; done 2>/dev/null || true
}
