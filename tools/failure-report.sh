# shellcheck shell=bash
# Collects the evidence of a failed check for run-checks.sh; to be sourced. The report is bounded, because CI shows only the end of its output.

# log_folders <the check's folder> <another folder>: prints where a check may have left brokers' logs. Java tests copy them to
# target/failed in their module, and a script names the folder that it keeps.
log_folders() {
  local path temporary=${TMPDIR:-/tmp}
  printf '%s\n' "$GQ_ROOT/$1" ${2:+"$GQ_ROOT/$2"} "$GQ_ROOT"/{*,*/*}/target/failed
  tail -n 200 "$1/output.log" | grep -aoE '/[[:alnum:]_./+@-]*[[:alnum:]]' | while read -r path; do
    case $path in
      "$GQ_ROOT"/target/?*) echo "$path" ;;
      "$GQ_ROOT" | "$GQ_ROOT"/*) ;;
      "${temporary%/}"/?*) echo "$path" ;;
    esac
  done
}

# keep_logs <the check's folder> <another folder>: copies the logs that were written since the check started to its folder "logs".
keep_logs() {
  local folder log
  log_folders "$@" | sort -u | while read -r folder; do
    # The segments of a partition's log have numbers as names.
    find "$folder" -type f -name '*.log' ! -name '[0-9]*' ! -path "$GQ_ROOT/$1/output.log" -newer "$1/started" 2> /dev/null || true
  done | sort -u > "$1/logs.txt"
  while read -r log; do
    install -D -m 644 "$log" "$1/logs/${log#"$GQ_ROOT"/}"
  done < "$1/logs.txt"
}

# report_failure <the check's folder> <another folder>: prints the brokers' warnings, the failed tests and the end of the output.
report_failure() {
  local log report lines shown=0
  keep_logs "$@"
  while read -r log && [ "$shown" -lt 6 ]; do
    lines=$(grep -IwE 'WARN|ERROR' "$log" | tail -n 8 | cut -c 1-240) || continue
    printf -- '-- %s\n%s\n' "${log#"$GQ_ROOT"/}" "$lines"
    shown=$((shown + 1))
  done < "$1/logs.txt"
  [ ! -s "$1/logs.txt" ] || echo "-- $(wc -l < "$1/logs.txt") logs are kept in $1/logs"
  if grep -qa '^\[ERROR\]' "$1/output.log"; then
    for report in {*,*/*}/target/{,seeds/}surefire-reports/*.txt; do
      if [ "$report" -nt "$1/started" ]; then grep -a -A 6 -E ' -- Time elapsed.*<<< (FAILURE|ERROR)!' "$report" || true; fi
    done | sed -n '1,40p' | cut -c 1-240
    echo "-- errors"
    grep -aE '^\[(ERROR\] +[^ ]|WARNING\] .*\.java:)' "$1/output.log" | sed -n '1,30p' | cut -c 1-240
  fi
  echo "-- the end of the output"
  tail -n 20 "$1/output.log" | cut -c 1-240
}
