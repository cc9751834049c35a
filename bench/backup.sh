#!/usr/bin/env bash
# Measures backup and restore against the bulk produce rate of the same cluster, and the pause of queues during a backup.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/../tools/s3-server.sh"

usage() {
  cat <<U
usage: bench/backup.sh [--s3] [--seconds S] [--port-offset P]

Starts three brokers and produces 1 KB records at full speed. Then backs the topic up and restores it, and prints each rate as a
ratio to the produce rate. The times include the start of the command. Finally, takes ten restore points while workers consume a
queue with 100 partitions, and prints how long queues were paused.

  --s3              Back up to MinIO on loopback instead of a directory. micromamba installs it into $TOOL_CACHE.
  --seconds S       Time to warm up, and time to measure producing (default: 10). The data is stored four times in TMPDIR.
  --port-offset P   Add P to every port (default: 3700).

Needs jq on the PATH.
U
}

use_s3=false seconds=10 OFFSET=3700
while [ $# -gt 0 ]; do
  case $1 in
    --seconds | --port-offset) [ $# -ge 2 ] || usage_error "$1 needs a value" ;;
  esac
  case $1 in
    --s3) use_s3=true; shift ;;
    --seconds) seconds=$2; shift 2 ;;
    --port-offset) OFFSET=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --seconds "$seconds" 1 600
whole_number --port-offset "$OFFSET" 0 46000
require jq

WORK=$(mktemp -d "${TMPDIR:-/tmp}/gq-backup-bench.XXXXXX")
DIR=$WORK/cluster
# shellcheck disable=SC2317  # called by the trap
clean_up() {
  local job
  for job in $(jobs -p); do
    kill -KILL "$job" 2> /dev/null || true
    wait "$job" 2> /dev/null || true
  done
  "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$DIR" --timeout 0 > /dev/null 2>&1 || true
  rm -rf "$WORK"
}
trap clean_up EXIT
trap 'exit 130' INT TERM HUP

PATH=$GQ_ROOT/bin:$PATH
unset GQ_USER GQ_PASSWORD_FILE GQ_TOKEN GQ_TLS_CA GQ_TLS_CERT GQ_TLS_KEY
location=$WORK/backups
if $use_s3; then
  start_s3 "$WORK/s3" $((9000 + OFFSET))
  location=s3://backups
fi
"$GQ_ROOT/scripts/start-cluster.sh" --dir "$DIR" --port-offset "$OFFSET" > /dev/null
attach

# timed <argument>...: prints how many milliseconds gq-admin takes.
timed() {
  local start
  start=$(now_ms)
  gq-admin "$@" >&2 || fail "gq-admin $1 failed"
  echo $(($(now_ms) - start))
}

gq-admin create-topic bulk --partitions 6 >&2
produced=$(gq bench produce --topic bulk --size 1KB --warm-up "${seconds}s" --time "${seconds}s" -o json | jq -e .mb_per_s)
backup_ms=$(timed backup --to "$location/bulk")
gq-admin delete-topic bulk --yes
restore_ms=$(timed restore --from "$location/bulk")
gq-admin delete-topic bulk --yes
records=$(gq-admin list-backups --from "$location/bulk" --point 1 -o json | jq -e 'map(.end_offset - .start_offset) | add')

gq-admin create-queue tasks --partitions 100 --timeout 60s >&2
seq 1000000 | gq produce tasks --rate 500 2> /dev/null &
gq consume --queue tasks > "$WORK/consumed" 2> /dev/null &
touch "$WORK/points" # the loop below may read it before the background command creates it
gq-admin backup --to "$location/queues" --follow --interval 2s -o json > "$WORK/points" &
backup=$!
until [ "$(grep -c pause_ms "$WORK/points")" -ge 10 ]; do
  kill -0 "$backup" 2> /dev/null || fail "gq-admin backup --follow exited"
  sleep 0.5
done
[ -s "$WORK/consumed" ] || fail "the queue delivered nothing during the backups"

awk -v produced="$produced" -v records="$records" -v backup="$backup_ms" -v restore="$restore_ms" 'BEGIN {
  mb = records * 1024 / 1e6
  printf "produce  %6.1f MB/s (%d MB in the topic)\n", produced, mb
  printf "backup   %6.1f MB/s, %.2f x produce\n", mb * 1000 / backup, mb * 1000 / backup / produced
  printf "restore  %6.1f MB/s, %.2f x produce\n", mb * 1000 / restore, mb * 1000 / restore / produced
}'
grep pause_ms "$WORK/points" | jq -rs 'map(.pause_ms) | .[0] as $first | sort |
  "pause at 100 queue partitions: \(.[length / 2 | floor]) ms (median), \(.[-1]) ms (max), \($first) ms (first)"'
