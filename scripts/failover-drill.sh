#!/usr/bin/env bash
# Kills, stops or pauses leaders of a running cluster under load, again and again, and judges by a full read what that cost.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

usage() {
  cat <<'U'
usage: failover-drill.sh [--mode kill|stop|pause] [--trials N] [--dir DIR] [--partitions P] [--rate R] [--replicas N]
                         [--pause-seconds S] [--settle-seconds S] [--keep] [-o table|json]

Measures failover under load on a cluster from start-cluster.sh. Each trial signals a broker that leads a partition, restarts or resumes
it, and waits until the cluster is healthy. Finally, all records are read back and checked for loss, duplication and reordering.

  --mode MODE         kill sends SIGKILL (default), stop sends SIGTERM, pause sends SIGSTOP and later SIGCONT.
  --trials N          Number of trials (default: 3).
  --dir DIR           The directory passed to start-cluster.sh (default: data/ next to bin/, or ~/.local/state/gq if that is read-only).
  --partitions P      Partitions of the test topic (default: 3).
  --rate R            Records per second across all partitions (default: 1000).
  --replicas N        Replicas per partition (default: 3, or the number of brokers if that is lower).
  --pause-seconds S   Duration of a pause (default: 10).
  --settle-seconds S  Duration of the load on a healthy cluster before each trial (default: 20).
  --keep              Keep the test topic.
  -o json             Print a final line {mode, trials, gap_ms_p50, gap_ms_max, acked, lost, duplicated, reordered,
                      pause_ms_p50, pause_ms_max}.

PAUSE is the time from the signal until a partition that the broker led acknowledges a record under a new leader. The drill writes to each of
them at that moment. GAP is the longest time between two of a partition's acknowledgements, so it includes the interval between its records.
With --settle-seconds 0, the first trial on a new cluster shows the pause on cold brokers.

Example: scripts/failover-drill.sh --mode pause --trials 5 --partitions 30

Exit codes: 0 passed; 1 records were lost, duplicated or reordered, or the drill failed; 2 usage error.
U
}

DIR=$GQ_DATA options=()
while [ $# -gt 0 ]; do
  case $1 in
    --mode | --pause-seconds | --settle-seconds | --trials | --dir | --partitions | --rate | --replicas | -o | --output) [ $# -ge 2 ] || usage_error "$1 needs a value" ;;
  esac
  case $1 in
    --dir) DIR=$2; shift 2 ;;
    --mode)
      case $2 in kill | stop | pause) ;; *) usage_error "--mode: $2 (expected: kill, stop or pause)" ;; esac
      options+=("$1" "$2")
      shift 2
      ;;
    --settle-seconds) whole_number "$1" "$2" 0 3600; options+=("$1" "$2"); shift 2 ;;
    --trials | --partitions | --rate | --replicas | --pause-seconds) whole_number "$1" "$2" 1 1000000; options+=("$1" "$2"); shift 2 ;;
    -o | --output) options+=(--output "$2"); shift 2 ;;
    --keep) options+=(--keep); shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done

attach

set -- --dir "$DIR" --bootstrap "$GQ_BOOTSTRAP" ${options[@]+"${options[@]}"} \
  -- "$GQ_ROOT/scripts/start-cluster.sh" --nodes "$NODES" --port-offset "$OFFSET" --dir "$DIR" --timeout 300
home=$GQ_ROOT main=io.gq.cli.drill.FailoverDrill
. "$GQ_ROOT/bin/launch.sh"
