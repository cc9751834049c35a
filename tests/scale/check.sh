#!/usr/bin/env bash
# Takes three brokers with ten thousand partitions through a failover, a rolling restart and a kill of all three.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"

usage() {
  cat <<U
usage: tests/scale/check.sh [--partitions N] [--short]

Starts three brokers with 2 GB of heap and 20,000 open files each, and runs the failover drill on one topic with three replicas. Then
restarts the brokers one at a time under load, kills all three, starts them again, and checks that every acknowledged record is there
once. It prints how long each step took. The brokers need about 7 GB of memory. Their data goes to TMPDIR.

  --partitions N    The number of partitions (default: 10000).
  --short           Use 300 partitions.

Exit codes: 0 passed; 1 failed; 2 usage error.
U
}

partitions=10000
while [ $# -gt 0 ]; do
  case $1 in
    --partitions) [ $# -ge 2 ] || usage_error "$1 needs a value"; partitions=$2; shift 2 ;;
    --short) partitions=300; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --partitions "$partitions" 3 16000
ulimit -n 20000 || fail "the limit of open files cannot be set to 20,000"
claim_offset

WORK=$(mktemp -d "${TMPDIR:-/tmp}/gq-scale.XXXXXX")
DIR=$WORK/cluster
# shellcheck disable=SC2317  # called by the trap
clean_up() {
  local code=$?
  rm -f "$WORK/producing"
  "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$DIR" --timeout 0 > /dev/null 2>&1 || true
  remove_unless_failed "$code" "$WORK"
}
trap clean_up EXIT
trap 'exit 130' INT TERM HUP

PATH=$GQ_ROOT/bin:$PATH
unset GQ_USER GQ_PASSWORD_FILE GQ_TOKEN GQ_TLS_CA GQ_TLS_CERT GQ_TLS_KEY
export GQ_HEAP=2g GQ_TOPICS_PARTITIONS_MAX=$((partitions > 1000 ? partitions : 1000))

# step <name> <command>...: its progress goes to a file, because that names thousands of partitions.
step() {
  local begin=$SECONDS
  "${@:2}" 2> "$WORK/progress" || fail "$1 failed: $(tail -n 3 "$WORK/progress" | cut -c 1-300)"
  echo "$1: $((SECONDS - begin)) s"
}

start() { "$GQ_ROOT/scripts/start-cluster.sh" --dir "$DIR" --port-offset "$OFFSET" --timeout 600 > /dev/null; }

# Prints up to 500 lines per second, whose keys spread them over all partitions.
numbers() {
  local next=0
  while [ -e "$WORK/producing" ]; do
    seq -f 'record-%.0f' $next $((next + 49)) | sed 's/.*/&:&/'
    next=$((next + 50))
    sleep 0.1
  done
}

restart_under_load() {
  local producer
  touch "$WORK/producing"
  numbers | tee "$WORK/sent" | gq produce "$topic" --key-separator : --timeout 2m >&2 &
  producer=$!
  "$GQ_ROOT/scripts/rolling-restart.sh" --dir "$DIR" --timeout 600 || return
  rm "$WORK/producing"
  wait $producer
}

restart_after_kill() {
  local node
  for node in $(members); do kill -KILL "$(pid_of "$node")"; done
  stop_nodes 10 1 2 3
  start
}

read_back() {
  gq consume "$topic" --from-beginning --exit-at-end --timeout 5m --format '%k:%v\n' | grep '^record-' | sort > "$WORK/read" || return
  sort "$WORK/sent" | cmp - "$WORK/read" >&2 || return
  echo "all $(wc -l < "$WORK/sent") records were read once"
}

step start start
attach
step drill "$GQ_ROOT/scripts/failover-drill.sh" --dir "$DIR" --partitions "$partitions" --rate 500 --trials 1 --keep -o json
topic=$(sed -n 's/^kept topic //p' "$WORK/progress")
grep -o 'cluster healthy again.*' "$WORK/progress"
step "rolling restart under load" restart_under_load
step "start after a kill of all brokers" restart_after_kill
step "reading back" read_back
