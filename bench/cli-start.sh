#!/usr/bin/env bash
# Compares the CPU time of short commands with that of the last release.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"

usage() {
  cat <<'U'
usage: bench/cli-start.sh [--pairs N] [--baseline DIR] [--port-offset P]

Runs gq-admin of this build and of a baseline in turns against one broker. It prints the medians of their user and system CPU
time, and the median of the pairs' ratios. Each build uses the class archive that its own scripts create.

  --pairs N         Pairs of runs for each command (default: 15).
  --baseline DIR    A built clone of gq (default: the last release, which is built in target/released).
  --port-offset P   Add P to the broker's ports (default: 5000).

Environment: JAVA_HOME selects the JDK of both builds.
U
}

pairs=15 baseline="" offset=5000
while [ $# -gt 0 ]; do
  case $1 in
    --pairs | --baseline | --port-offset) [ $# -ge 2 ] || usage_error "$1 needs a value" ;;
  esac
  case $1 in
    --pairs) pairs=$2; shift 2 ;;
    --baseline) baseline=$2; shift 2 ;;
    --port-offset) offset=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --pairs "$pairs" 1 1000
whole_number --port-offset "$offset" 0 46000
[ -n "$baseline" ] || baseline=$(build_of "$GQ_RELEASED" "$GQ_ROOT/target/released")

work=$(mktemp -d)
"$GQ_ROOT/bin/gq" dev --ephemeral --port-offset "$offset" > "$work/broker.log" 2>&1 &
broker=$!
trap 'kill "$broker" 2> /dev/null; wait "$broker" || true; rm -rf "$work"' EXIT
until http_get $((8081 + offset)) /health/ready > /dev/null 2>&1; do
  kill -0 "$broker" 2> /dev/null || fail "the broker exited: $(cat "$work/broker.log")"
  sleep 0.5
done
export GQ_BOOTSTRAP=127.0.0.1:$((9092 + offset))
bash -c '. "$0/scripts/lib.sh" && archive_classes "$GQ_BOOTSTRAP"' "$baseline"
archive_classes
for topic in logs orders payments; do "$GQ_ROOT/bin/gq-admin" create-topic "$topic" --partitions 3 > /dev/null; done

# cpu <home> <argument>...: prints the CPU seconds of one run.
cpu() {
  local TIMEFORMAT='%U %S' home=$1
  shift
  { time "$home/bin/gq-admin" "$@" > /dev/null 2> "$work/errors" < /dev/null; } 2> "$work/time" || fail "$(cat "$work/errors")"
  tr , . < "$work/time" | LC_ALL=C awk '{ print $1 + $2 }'
}

# median <expression>: of the columns in the file of pairs.
median() {
  LC_ALL=C awk "{ print $1 }" "$work/pairs" | LC_ALL=C sort -n |
    LC_ALL=C awk '{ v[NR] = $1 } END { printf "%.2f", (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2 }'
}

. "$GQ_ROOT/bin/java-home.sh"
gq_find_java
printf '%-24s %10s %10s %6s\n' "JDK $JAVA_MAJOR, $pairs pairs" "baseline s" "this s" ratio
for command in list-topics "describe-topic logs" "alter-topic logs --config retention_ms=86400000" list-brokers --help "create-topic --help"; do
  read -r -a words <<< "$command"
  for _ in $(seq "$pairs"); do
    before=$(cpu "$baseline" "${words[@]}")
    after=$(cpu "$GQ_ROOT" "${words[@]}")
    echo "$before $after"
  done > "$work/pairs"
  # shellcheck disable=SC2016  # expressions of awk
  printf '%-24s %10s %10s %6s\n' "${command%% logs*}" "$(median '$1')" "$(median '$2')" "$(median '$2 / $1')"
done
