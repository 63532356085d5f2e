# shellcheck shell=bash
# What tests/release remembers between runs, in artifacts/release:
#   STAGE.passed               "COMMIT DETAIL" of the last attempt, if it passed
#   STAGE.seed                 the seed of a random stage, until it has passed
#   STAGE.COMMIT/failure-N/    the summary and the logs of each failed attempt at this commit
#   STAGE.COMMIT/remaining/    the tests that have yet to pass; see remaining.sh
# shellcheck disable=SC2154 # lab/lib/common.sh sets $repository

records=$repository/artifacts/release
summary_lines_max=20

in_git() { git -c safe.directory="$repository" -C "$repository" --no-optional-locks "$@"; }

last_line() { awk 'NF { line = $0 } END { print substr(line, 1, 120) }' "$1"; }

open_records() {
  mkdir -p "$records"
  commit=$(in_git rev-parse HEAD)
}

is_checkout_unchanged() { [[ $(in_git rev-parse HEAD) = "$commit" && -z $(in_git status --porcelain) ]]; }

version_at() { in_git grep -h '<Version>' "$1" -- Directory.Build.props; }

passed_at() { cut -d ' ' -f 1 "$records/$1.passed"; }
pass_detail() { cut -d ' ' -f 2- "$records/$1.passed"; }

# A pass outlasts the fixes that follow it. It says nothing of another branch or of the next version.
has_passed() {
  [ -e "$records/$1.passed" ] || return 1
  in_git merge-base --is-ancestor "$(passed_at "$1")" "$commit" 2>/dev/null || return 1
  [ "$(version_at "$(passed_at "$1")")" = "$(version_at "$commit")" ]
}

# stage_seed STAGE: a new seed is drawn only once the last has passed, so that luck cannot clear a failure.
stage_seed() {
  [ -s "$records/$1.seed" ] || echo $((SRANDOM % 1000000000)) >"$records/$1.seed"
  cat "$records/$1.seed"
}

# attempts_directory STAGE [COMMIT]
attempts_directory() { printf '%s/%s.%.8s\n' "$records" "$1" "${2:-$commit}"; }

attempt_number() {
  local number=1
  while [ -d "$(attempts_directory "$1")/failure-$number" ]; do number=$((number + 1)); done
  echo "$number"
}

# What the table says of the next attempt; nothing if it is the first.
describe_repetition() {
  if compgen -G "$(attempts_directory "$1")/remaining/*" >/dev/null; then
    echo "attempt $(attempt_number "$1"), of the failed tests only: "
  elif [ "$(attempt_number "$1")" -gt 1 ]; then
    echo "attempt $(attempt_number "$1"), of the whole stage: "
  fi
}

# An attempt works on a copy of the remaining tests, because its results do not count if the files change meanwhile.
begin_attempt() {
  rm -rf "${records:?}/$1" "$records/$1.remaining" "$records/$1.passed"
  mkdir -p "$records/$1" "$(attempts_directory "$1")/remaining"
  cp -r "$(attempts_directory "$1")/remaining" "$records/$1.remaining"
}

# record_failure STAGE DETAIL
record_failure() {
  local kept
  kept=$(attempts_directory "$1")/failure-$(attempt_number "$1")
  cp -r "$records/$1" "$kept"
  cp "$records/$1.log" "$kept/output.log"
  say "$2; logs in ${kept#"$repository/"}" >"$kept/summary"
  if [ -e "$kept/failures" ]; then head -n "$summary_lines_max" "$kept/failures" >>"$kept/summary"; fi
  cp -rT "$records/$1.remaining" "$(attempts_directory "$1")/remaining"
}

# record_pass STAGE DETAIL
record_pass() {
  say "$commit $2" >"$records/$1.new"
  mv "$records/$1.new" "$records/$1.passed"
  rm -r "$(attempts_directory "$1")/remaining"
  # The empty file replaces the failed seed in the hosted workflow's cache.
  if [ -e "$records/$1.seed" ]; then : >"$records/$1.seed"; fi
}

# show_first_failure STAGE COMMIT
show_first_failure() {
  local summary
  summary=$(attempts_directory "$1" "$2")/failure-1/summary
  if [ -e "$summary" ]; then sed '1s/^/  first failure: /; 1!s/^/    /' "$summary"; fi
}
