#!/usr/bin/env bash
# Measures the copy rate of replica moves and their effect on produce latency.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"

usage() {
  cat <<'U'
usage: bench/moves.sh [--port-offset P] [--seconds S]

Starts four brokers in a temporary directory and fills a topic of two partitions at full speed. It then adds a fourth replica twice:
without a throttle, to compare the copy rate with the produce rate, and at the default throttle, to compare the p99 publish latency
of another topic at 1,000 records/s with its value before and after. Needs disk space for four copies of the topic.

  --port-offset P   Add P to every port (default: 0).
  --seconds S       Length of each measurement (default: 10). The whole run takes about 18 times as long.
U
}

OFFSET=0 TIME=10
while [ $# -gt 0 ]; do
  case $1 in
    --port-offset | --seconds) [ $# -ge 2 ] || usage_error "$1 needs a value" ;;
  esac
  case $1 in
    --port-offset) OFFSET=$2; shift 2 ;;
    --seconds) TIME=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --port-offset "$OFFSET" 0 56000
whole_number --seconds "$TIME" 1 3600

DIR=$(mktemp -d "${TMPDIR:-/tmp}/gq-move-bench.XXXXXX")
trap '"$GQ_ROOT/scripts/stop-cluster.sh" --dir "$DIR" > /dev/null; rm -rf "$DIR"' EXIT
BOOTSTRAP=127.0.0.1:$(grpc_port 1)

admin() { "$GQ_ROOT/bin/gq-admin" "$@" --bootstrap "$BOOTSTRAP" --timeout 30s; }
bench() { "$GQ_ROOT/bin/gq" bench "$@" --time "${TIME}s" --bootstrap "$BOOTSTRAP" -o json; }
# Prints the number that follows a pattern in JSON.
number() { tr -d ' \n' | sed -n "s/.*$1\([0-9.]*\).*/\1/p" | grep .; }
p99() { bench e2e --topic latency --rate 1000 --warm-up "${TIME}s" | number '"publish_ms":{[^}]*"p99":'; }

"$GQ_ROOT/scripts/start-cluster.sh" --nodes 4 --dir "$DIR" --port-offset "$OFFSET" >&2
admin create-topic bulk --partitions 2 --replicas 3 >&2
produced=$(bench produce --topic bulk --warm-up "$((3 * TIME))s" | number '"mb_per_s":')
bytes=$(admin list-topics --size -o json | number '"bytes":')

admin set-config moves.bytes_per_second=0 >&2
begin=$(now_ms)
admin set-replicas bulk 4
elapsed=$(($(now_ms) - begin))
awk -v produced="$produced" -v bytes="$bytes" -v ms="$elapsed" 'BEGIN {
  printf "Produce: %.1f MB/s. Unthrottled move of %.0f MB: %.1f MB/s, or %.2f times the produce rate.\n",
    produced, bytes / 1e6, bytes / ms / 1e3, bytes / ms / 1e3 / produced }'

admin set-config --reset moves.bytes_per_second >&2
admin set-replicas bulk 3 --yes
admin create-topic latency --partitions 4 --replicas 3 >&2
p99 > /dev/null # warms up the brokers for small batches
before=$(p99)
admin set-replicas bulk 4 --no-wait
during=$(p99)
[[ $(admin list-moves) == *copying* ]] || fail "the throttled move ended before the measurement did; the topic filled too slowly"
admin cancel-moves bulk
after=$(p99)
awk -v before="$before" -v during="$during" -v after="$after" 'BEGIN {
  printf "Publish p99: %.1f ms before, %.1f ms during and %.1f ms after a throttled move, or %.2f times the mean without.\n",
    before, during, after, 2 * during / (before + after) }'
