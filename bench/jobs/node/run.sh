#!/usr/bin/env bash
# Compares the package gq-jobs with BullMQ, both on servers that sync every write.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/../../../tools/lib.sh"

usage() {
  cat <<'U'
usage: run.sh [--brokers 1|3] [--jobs N] [--turns N] [--port-offset P]

Enqueues a backlog and works it off with handlers that do nothing, on gq and on BullMQ in alternating turns, and prints the medians.
A warm-up first finds each side's best worker setting. Redis runs with appendfsync always, and both sides keep completed jobs.
The servers store their data under this clone's target/. Needs Node.js 20 and micromamba, and builds gq if necessary.

  --brokers N       1 runs gq dev (default), and 3 a cluster with three replicas. Redis always runs alone.
  --jobs N          Jobs per turn (default: 30000).
  --turns N         Measured turns of each side (default: 5).
  --port-offset P   Add P to the servers' ports (default: 4400).
U
}

brokers=1 jobs=30000 turns=5 OFFSET=4400
while [ $# -gt 0 ]; do
  case $1 in
    --brokers) brokers=${2:-}; [[ $brokers == [13] ]] || usage_error "$1: $brokers (expected: 1 or 3)" ;;
    --jobs) jobs=${2:-}; whole_number "$1" "$jobs" 1000 1000000 ;;
    --turns) turns=${2:-}; whole_number "$1" "$turns" 1 100 ;;
    --port-offset) OFFSET=${2:-}; whole_number "$1" "$OFFSET" 0 45000 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
  shift 2
done

build_missing
"$GQ_ROOT/scripts/package-node.sh" > /dev/null
redis=$(cached redis "$here/redis-packages.txt" from_conda)/bin/redis-server
redis_port=$((8379 + OFFSET))
for port in "$redis_port" "$(http_port 1)"; do
  port_free "$port" || fail "port $port is in use; choose other ports with --port-offset"
done

mkdir -p "$GQ_ROOT/target"
work=$(mktemp -d "$GQ_ROOT/target/bench-node.XXXXXX") servers=() # /tmp may be in memory, where a sync costs nothing
trap 'kill "${servers[@]}" 2> /dev/null || true; wait
  [ ! -d "$work/cluster" ] || "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$work/cluster" > /dev/null 2>&1 || true
  rm -rf "$work"' EXIT

# Snapshots and rewrites of the log would only slow Redis down.
"$redis" --bind 127.0.0.1 --port "$redis_port" --dir "$work" --appendonly yes --appendfsync always --save '' \
  --auto-aof-rewrite-percentage 0 > "$work/redis.log" &
servers+=($!)
if [ "$brokers" = 1 ]; then
  "$GQ_ROOT/bin/gq" dev --dir "$work/gq" --port-offset "$OFFSET" > "$work/gq.log" 2>&1 &
  servers+=($!)
else
  "$GQ_ROOT/scripts/start-cluster.sh" --dir "$work/cluster" --port-offset "$OFFSET" --same-session > /dev/null
fi
deadline=$((SECONDS + 120))
until ready 1 > /dev/null && ! port_free "$redis_port"; do
  [ "$SECONDS" -lt "$deadline" ] || fail "the servers did not start: $(cat "$work"/*.log)"
  sleep 0.2
done

say "$brokers gq broker(s), $("$redis" --version | cut -d ' ' -f 1-3), Node.js $(node --version), $(getconf _NPROCESSORS_ONLN) processors"
node "$here/compare.js" "http://127.0.0.1:$(http_port 1)" "$redis_port" "$jobs" "$turns"
