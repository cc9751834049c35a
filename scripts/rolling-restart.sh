#!/usr/bin/env bash
# Restarts the brokers of a running cluster one by one; the cluster serves all the time.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

usage() {
  cat <<'U'
usage: rolling-restart.sh [--dir DIR] [--timeout S]

Restarts the brokers one at a time while the cluster stays available. Each broker transfers its leaderships before it stops. The next
restart waits until the cluster is healthy and leaders are balanced. The script aborts if a broker fails to rejoin.
It needs a cluster of at least three brokers from start-cluster.sh, all of them running.

  --dir DIR     The directory passed to start-cluster.sh (default: data/ next to bin/, or ~/.local/state/gq if that is read-only).
  --timeout S   Seconds to wait for each shutdown, start and health check (default: 90).
U
}

DIR=$GQ_DATA TIMEOUT=90
while [ $# -gt 0 ]; do
  case $1 in
    --dir | --timeout) [ $# -ge 2 ] || usage_error "$1 needs a value" ;;
  esac
  case $1 in
    --dir) DIR=$2; shift 2 ;;
    --timeout) TIMEOUT=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --timeout "$TIMEOUT" 1 86400
attach
[ "$NODES" -ge 3 ] || fail "a rolling restart needs at least 3 brokers to keep a majority, but this cluster has $NODES"

all_running

# await_ok <what> <command ...>: repeats the command until it succeeds.
await_ok() {
  local what=$1 begin=$SECONDS output
  shift
  until output=$("$@" 2>&1); do
    [ $((SECONDS - begin)) -lt "$TIMEOUT" ] || { say "$output"; fail "timed out after $TIMEOUT s waiting for: $what"; }
    sleep 0.5
  done
}

# A broker can be ready while a partition has no leader, so catch-up is checked after every partition has one.
caught_up() {
  local node
  for node in $(members); do
    if degraded "$node" | grep .; then return 1; fi
    ready "$node" || return 1
  done
}

await_ok "cluster healthy before the first restart" "$GQ_ROOT/bin/gq-admin" describe-cluster
await_ok "replicas caught up before the first restart" caught_up
for node in $(members); do
  begin=$SECONDS
  stop_nodes "$TIMEOUT" "$node"
  stopped=$((SECONDS - begin))
  "$GQ_ROOT/scripts/start-cluster.sh" --nodes "$NODES" --port-offset "$OFFSET" --dir "$DIR" --timeout "$TIMEOUT" > /dev/null 2>&1 ||
    fail "broker$node was not ready within $TIMEOUT s of its restart; see $DIR/logs/broker$node.log"
  await_ok "cluster healthy after broker$node" "$GQ_ROOT/bin/gq-admin" describe-cluster
  await_ok "replicas caught up after broker$node" caught_up
  await_ok "leaders balanced after broker$node" "$GQ_ROOT/bin/gq-admin" balance-leaders
  echo "broker$node restarted: stopped after $stopped s, leaders balanced after $((SECONDS - begin)) s"
done
