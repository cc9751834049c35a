#!/usr/bin/env bash
# Runs the checks of list-of-checks.sh, for CI and by hand. See docs/internals/testing.md.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/failure-report.sh"
cd "$GQ_ROOT"

usage() {
  cat << 'U'
usage: tools/run-checks.sh [--short] [--again] [--no-build] [--list] [-o text|json] [NAME...]
       tools/run-checks.sh --ci [--list] [-o text|json] [NAME...]

Builds the project, and runs the named checks or all that CI does not run in full. It continues after a failure, and reports each check
as passed, failed or not run. A NAME can be a pattern, such as 'long-*'. Needs Linux.

Results and logs are kept in target/check-results. A check that has passed or failed is not repeated for the same commit and form,
provided that the working tree was clean and still is. To resume an interrupted run, repeat its command.

  --short      Run the short form of each check that has one. The longest checks have none, and are reported as not run.
  --again      Ignore the stored results.
  --no-build   Use the jars as they are.
  --list       Print the selected checks and their commands without running them.
  --ci         Run CI's list, as .ci/run does. It ignores stored results, and keeps its logs in target/ci.
  -o json      Print one line {commit, clean, checks: [{name, form, result, seconds, stored, reason, log}]} instead of the table.

Exit codes: 0 all checks passed; 1 one failed; 2 usage error; 3 none failed, but one was not run.
U
}

ci=false form=full resume=true build=true list=false output=text patterns=()
while [ $# -gt 0 ]; do
  case $1 in
    --ci) ci=true resume=false ;;
    --short) form=short ;;
    --again) resume=false ;;
    --no-build) build=false ;;
    --list) list=true ;;
    -o) [ $# -ge 2 ] || usage_error "$1 needs a value"; output=$2; shift ;;
    -h | --help) usage; exit 0 ;;
    -*) usage_error "$1: unknown option" ;;
    *) patterns+=("$1") ;;
  esac
  shift
done
case $output in text | json) ;; *) usage_error "-o: $output (expected: text or json)" ;; esac
if $ci && [ "$form" = short ]; then usage_error "--short cannot be combined with --ci, whose list sets each check's form"; fi

STOP_SECONDS=120
names=()
declare -A property=() result=() seconds=() reason=() stored=()

check() {
  local name=$1 pair
  [ -z "${property[$name.command]:-}" ] || fail "the check $name is listed twice"
  names+=("$name")
  property[$name.command]=$2
  for pair in "${@:3}"; do
    case $pair in
      ci=full | ci=short | short=* | limit=* | needs=* | unable=* | fails=* | shows=* | logs=* | beside=next | role=build) ;;
      *) fail "the check $name has the unknown property $pair" ;;
    esac
    property[$name.${pair%%=*}]=${pair#*=}
  done
}
. "$GQ_ROOT/tools/list-of-checks.sh"

# shellcheck disable=SC2053  # a pattern
matches() { [[ $1 == $2 ]]; }

is_selected() {
  local pattern
  if $ci; then
    [ -n "${property[$1.ci]:-}" ] || return 1
  elif [ "${property[$1.role]:-}" = build ]; then
    $build
    return
  elif [ ${#patterns[@]} -eq 0 ]; then
    [ "${property[$1.ci]:-}" != full ] || return 1
  fi
  for pattern in "${patterns[@]:-*}"; do
    if matches "$1" "$pattern"; then return 0; fi
  done
  return 1
}

# Only CI's whole list says which check is the next.
overlaps() { $ci && [ ${#patterns[@]} -eq 0 ] && [ -n "${property[$1.beside]:-}" ]; }

form_of() { if $ci; then echo "${property[$1.ci]}"; else echo "$form"; fi; }

folder_of() { if $ci; then echo "target/ci/$1"; else echo "target/check-results/$form/$1"; fi; }

command_of() {
  local short=
  [ "$(form_of "$1")" = full ] || short=${property[$1.short]:-}
  if [ "$short" = none ]; then echo "(no short form)"; else echo "${property[$1.command]}${short:+ $short}"; fi
}

# Prints the commit, or nothing if the working tree differs from it.
clean_commit() { [ -n "$(git status --porcelain)" ] || git rev-parse HEAD; }

# Prints why a check cannot start, if there is a reason.
obstacle_of() {
  local program needs=${property[$1.needs]:-}
  if [ "$(form_of "$1")" = short ] && [ "${property[$1.short]:-}" = none ]; then
    echo "it has no short form"
  elif $build_failed; then
    echo "the build failed"
  else
    for program in ${needs//,/ }; do
      command -v "$program" > /dev/null || { echo "$program is not on the PATH"; return; }
    done
  fi
}

# Whether a process group has a member that is not a zombie.
group_runs() { grep -qsE "\) [^Z] [0-9]+ $1 " /proc/[0-9]*/stat; }

# A check's shell can end before its children do, and the next check must not meet their cluster.
await_group() {
  local deadline=$((SECONDS + STOP_SECONDS))
  while group_runs "$1"; do
    [ "$SECONDS" -lt "$deadline" ] || kill -KILL -- "-$1" 2> /dev/null || true
    sleep 0.1
  done
}

# execute <name> <folder>: runs a check, and writes its result, seconds and reason to a file. It runs in a subshell.
execute() {
  local name=$1 folder=$2 limit=${property[$1.limit]:-3600} begin=$SECONDS code=0 verdict=failed why='' pid niceness=0
  if overlaps "$name"; then niceness=19; fi
  # CI must reach its table within its own limit.
  if $ci && [ "$(form_of "$name")" = short ] && [ "$limit" -gt 900 ]; then limit=900; fi
  set -m # without job control, a background command ignores SIGINT, which some checks send
  CHECK_DIR=$GQ_ROOT/$folder timeout --kill-after "$STOP_SECONDS" "$limit" nice -n "$niceness" bash -c "$(command_of "$name")" < /dev/null > "$folder/output.log" 2>&1 &
  pid=$!
  set +m
  trap 'kill "$pid" 2> /dev/null; wait; await_group "$pid"; exit 1' TERM HUP
  if $ci && ! overlaps "$name"; then tail -n +1 -s 0.1 -F --pid "$pid" "$folder/output.log" >&2 2> /dev/null & fi
  wait "$pid" || code=$?
  # At the limit, the group has had its signal, and a second one would interrupt its cleanup.
  [ "$code" -eq 124 ] || kill -- "-$pid" 2> /dev/null || true
  await_group "$pid"
  wait
  if [ "$code" = "${property[$name.unable]:-}" ]; then
    verdict='not run' why=$(tail -n 1 "$folder/output.log")
  elif [ "$code" -ne 0 ] && [ $((SECONDS - begin)) -ge "$limit" ]; then
    why="stopped at its limit of $limit s"
  elif [ "$code" -ne 0 ]; then
    why="exit code $code"
  elif [ -n "${property[$name.fails]:-}" ] && grep -qE "${property[$name.fails]}" "$folder/output.log"; then
    why="its output reports a failure"
  else
    verdict=passed
  fi
  [ "$verdict" != failed ] || report_failure "$folder" "${property[$name.logs]:-}" > "$folder/failure.txt" || true
  # A result says nothing about a commit if the files changed while the check ran.
  [ "$(clean_commit)" = "$(cat "$folder/commit")" ] || : > "$folder/commit"
  printf '%s\n' "$verdict" $((SECONDS - begin)) "$why" > "$folder/result"
}

load_result() {
  local file lines=(failed 0 "the runner lost the result")
  file=$(folder_of "$1")/result
  [ ! -s "$file" ] || mapfile -t lines < "$file"
  result[$1]=${lines[0]} seconds[$1]=${lines[1]} reason[$1]=${lines[2]}
}

start() {
  local name=$1 folder commit obstacle
  folder=$(folder_of "$name") commit=$(clean_commit)
  if $resume && [ -z "${property[$name.role]:-}" ] && [ -n "$commit" ] && [ "$(cat "$folder/commit" 2> /dev/null)" = "$commit" ]; then
    if grep -qsxE 'passed|failed' "$folder/result"; then
      load_result "$name"
      stored[$name]=true
      return
    fi
  else
    rm -rf "$folder"
  fi
  obstacle=$(obstacle_of "$name")
  if [ -n "$obstacle" ]; then
    result[$name]='not run' seconds[$name]=0 reason[$name]=$obstacle
    return
  fi
  mkdir -p "$folder"
  rm -f "$folder/result"
  echo "$commit" > "$folder/commit"
  touch "$folder/started"
  say "== $name: $(command_of "$name")"
  execute "$name" "$folder" &
  running+=("$name")
}

finish_running() {
  local name
  wait
  for name in "${running[@]}"; do
    load_result "$name"
    say "== $name: ${result[$name]} after ${seconds[$name]} s"
    if [ "${property[$name.role]:-}" = build ] && [ "${result[$name]}" != passed ]; then build_failed=true; fi
  done
  running=()
}

# shellcheck disable=SC2317  # called by the trap
interrupt() {
  say "interrupted; stopping ${running[*]} ..."
  # shellcheck disable=SC2046  # a list of process ids
  kill $(jobs -p) 2> /dev/null || true
  wait
  for name in "${running[@]}"; do
    [ ! -s "$(folder_of "$name")/result" ] || load_result "$name"
  done
  for name in "${selected[@]}"; do
    [ -n "${result[$name]:-}" ] || result[$name]='not run' seconds[$name]=0 reason[$name]='the run was interrupted'
  done
  report
  exit 130
}

print_details() {
  local name folder
  for name in "${selected[@]}"; do
    folder=$(folder_of "$name")
    if [ "${result[$name]}" = failed ]; then
      printf '\n== %s failed; see %s\n' "$name" "$folder"
      cat "$folder/failure.txt" || true
    fi
    if [ -n "${property[$name.shows]:-}" ] && grep -qsE "${property[$name.shows]}" "$folder/output.log"; then
      printf '\n== %s reported\n' "$name"
      grep -E "${property[$name.shows]}" "$folder/output.log"
    fi
  done
}

print_table() {
  local name total=0
  echo
  row() { printf '%-32s %-6s %-8s %7s  %s\n' "$@" | sed 's/ *$//'; }
  row CHECK FORM RESULT SECONDS ''
  for name in "${selected[@]}"; do
    row "$name" "$(form_of "$name")" "${result[$name]}" "${seconds[$name]}" "${stored[$name]:+(stored) }${reason[$name]}"
    if [ "${result[$name]}" = passed ]; then total=$((total + 1)); fi
  done
  echo "$total of ${#selected[@]} checks passed. This run took $SECONDS s."
}

quoted() { if [ -n "$1" ]; then printf '"%s"' "$(printf '%s' "$1" | tr -d '[:cntrl:]' | sed 's/["\\]/\\&/g')"; else printf null; fi; }

print_json() {
  local name log separator='' clean=true
  [ -n "$(clean_commit)" ] || clean=false
  printf '{"commit":"%s","clean":%s,"checks":[' "$(git rev-parse HEAD)" "$clean"
  for name in "${selected[@]}"; do
    printf '%s{"name":"%s","form":"%s",' "$separator" "$name" "$(form_of "$name")"
    separator=,
    if $list; then
      printf '"command":%s}' "$(quoted "$(command_of "$name")")"
      continue
    fi
    log=$(folder_of "$name")/output.log
    [ -e "$log" ] || log=
    printf '"result":"%s","seconds":%s,"stored":%s,"reason":%s,"log":%s}' \
      "${result[$name]}" "${seconds[$name]}" "${stored[$name]:-false}" "$(quoted "${reason[$name]}")" "$(quoted "$log")"
  done
  echo ']}'
}

report() {
  if [ "$output" = json ]; then
    print_details >&2
    print_json
  else
    print_details
    print_table
  fi
}

selected=()
for name in "${names[@]}"; do
  if is_selected "$name"; then selected+=("$name"); fi
done
for pattern in "${patterns[@]}"; do
  for name in "${selected[@]}"; do
    if matches "$name" "$pattern"; then continue 2; fi
  done
  usage_error "$pattern: no such check$($ci && echo " in CI"); --list prints their names"
done

if $list; then
  if [ "$output" = json ]; then
    print_json
  else
    for name in "${selected[@]}"; do printf '%-32s %s\n' "$name" "$(command_of "$name")"; done
  fi
  exit 0
fi

running=() build_failed=false
trap interrupt INT TERM HUP
if $ci; then rm -rf target/ci; fi
for name in "${selected[@]}"; do
  start "$name"
  overlaps "$name" || finish_running
done
finish_running

report
case " ${result[*]} " in
  *' failed '*) exit 1 ;;
  *' not run '*) exit 3 ;;
esac
