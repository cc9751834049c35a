#!/usr/bin/env bash
# Compares the Python package with Celery on a Redis that syncs every write.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../../tools/lib.sh"

usage() {
  cat <<'U'
usage: run.sh [--brokers 1|3] [--jobs N] [--turns N] [--celery-workers N] [--celery-options TEXT] [--port-offset P]

Measures jobs that do nothing, with gq and Celery in alternating turns after a warm-up, and prints the medians. Both sync every
write, acknowledge a job after it has run, and store its result. gq has one worker process with the default settings.
In each turn, one producer enqueues 500 jobs one at a time and the backlog in bulk, and the paused workers then work it off.

  --brokers 1|3           One gq dev broker, or a cluster with three replicas (default: 1). Redis is never replicated.
  --jobs N                Size of the backlog (default: 10000).
  --turns N               Measured turns for each system (default: 3).
  --celery-workers N      Number of Celery's worker processes (default: 8).
  --celery-options TEXT   Options of each of them (default: --pool solo --prefetch-multiplier 4).
  --port-offset P         Add P to every port, including Redis's 6379 (default: 5500).

The first run installs Python, Celery and Redis with micromamba.
U
}

brokers=1 jobs=10000 turns=3 celery_workers=8 celery_options='--pool solo --prefetch-multiplier 4' OFFSET=5500
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --brokers) brokers=${2:-} ;;
    --jobs) jobs=${2:-} ;;
    --turns) turns=${2:-} ;;
    --celery-workers) celery_workers=${2:-} ;;
    --celery-options) celery_options=${2:-} ;;
    --port-offset) OFFSET=${2:-} ;;
    *) usage_error "$1: unknown option" ;;
  esac
  [ $# -ge 2 ] || usage_error "$1 needs a value"
  shift 2
done
case $brokers in 1 | 3) ;; *) usage_error "--brokers: $brokers (expected: 1 or 3)" ;; esac
whole_number --jobs "$jobs" 2000 200000
whole_number --turns "$turns" 1 100
whole_number --celery-workers "$celery_workers" 1 64
whole_number --port-offset "$OFFSET" 0 45000
read -r -a celery_arguments <<< "$celery_options"

here=$GQ_ROOT/bench/jobs/python redis_port=$((6379 + OFFSET))
gq_python=$(python_environment)/bin/python
celery_tools=$(cached celery "$here/celery-packages.txt" from_conda)/bin
build_missing
for port in "$redis_port" "$(http_port 1)"; do
  port_free "$port" || fail "port $port is in use; choose other ports with --port-offset"
done

mkdir -p "$GQ_ROOT/target"
work=$(mktemp -d "$GQ_ROOT/target/bench-python.XXXXXX") workers=() servers=() # /tmp may be in memory, where a sync costs nothing
clean_up() {
  local status=$?
  [ "$status" -eq 0 ] || tail -v -n 20 "$work"/*.log >&2 || true
  if kill "${workers[@]}" 2> /dev/null; then wait "${workers[@]}" || true; fi
  kill "${servers[@]}" 2> /dev/null || true
  [ "$brokers" -eq 1 ] || "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$work/cluster" --timeout 0 > /dev/null 2>&1 || true
  wait || true
  rm -rf "$work"
}
trap clean_up EXIT
cd "$work"

unset GQ_TOKEN GQ_TLS_CA
export PYTHONPATH=$here:$GQ_ROOT/integrations/python/src PYTHONDONTWRITEBYTECODE=1
export BENCH_REDIS_URL=redis://127.0.0.1:$redis_port BENCH_CELERY_WORKERS=$celery_workers
GQ_HTTP_URL=$(for node in $(seq "$brokers"); do echo "http://127.0.0.1:$(http_port "$node")"; done | paste -s -d ,)
export GQ_HTTP_URL

"$celery_tools/redis-server" --bind 127.0.0.1 --port "$redis_port" --dir "$work" --save '' --appendonly yes --appendfsync always > redis.log &
servers+=($!)
if [ "$brokers" -eq 1 ]; then
  "$GQ_ROOT/bin/gq" dev --dir "$work/broker" --port-offset "$OFFSET" > broker.log 2>&1 &
  servers+=($!)
else
  "$GQ_ROOT/scripts/start-cluster.sh" --dir "$work/cluster" --port-offset "$OFFSET" --same-session > cluster.log 2>&1
fi
"$gq_python" -m gq worker gq_side > gq-worker.log 2>&1 &
workers+=($!)
for worker in $(seq "$celery_workers"); do
  "$celery_tools/celery" -A celery_side worker --hostname "worker$worker" --loglevel warning \
    --without-gossip --without-mingle --without-heartbeat "${celery_arguments[@]}" > "celery$worker.log" 2>&1 &
  workers+=($!)
done
deadline=$((SECONDS + 120))
until grep -q 'ready queue=' gq-worker.log; do
  if ! kill -0 "${workers[0]}" 2> /dev/null || [ "$SECONDS" -ge "$deadline" ]; then fail "gq's worker did not start"; fi
  sleep 0.2
done

say "warming up ..."
for _ in 1 2 3; do "$gq_python" -m gq_side "$jobs" > /dev/null; done # the broker's JIT compiler needs longer than Python
"$celery_tools/python" -m celery_side 2000 > /dev/null
for turn in $(seq "$turns"); do
  say "turn $turn of $turns ..."
  "$gq_python" -m gq_side "$jobs" >> gq.json
  "$celery_tools/python" -m celery_side "$jobs" >> celery.json
done
"$gq_python" -m report gq.json celery.json
