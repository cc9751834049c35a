#!/usr/bin/env bash
# Times Kafka's admin requests for many topics. The requests are in tests/kafka/admin_times.py.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/../tests/kafka/harness.sh"

usage() {
  cat <<U
usage: topic-admin.sh [--rounds N] [--port-offset P]

Starts a temporary cluster of three brokers. Compares one CreateTopics, CreatePartitions and DeleteTopics request for 50 topics with
the same request for one topic that has as many partitions, and prints the median times and their ratio.

  --rounds N        The number of rounds after the warm-up (default: 5).
  --port-offset P   Add P to every port (default: 3000).

Needs micromamba and Maven on the PATH. Everything else is installed into $TOOL_CACHE on first use.
U
}

rounds=5 OFFSET=3000
while [ $# -gt 0 ]; do
  case $1 in --rounds | --port-offset) [ -n "${2:-}" ] || usage_error "$1 needs a value" ;; esac
  case $1 in
    --rounds) rounds=$2; shift 2 ;;
    --port-offset) OFFSET=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --rounds "$rounds" 1 1000
whole_number --port-offset "$OFFSET" 0 46000

prepare
start_gq 3
run_suite admin_times --work "$WORK" --rounds "$rounds"
