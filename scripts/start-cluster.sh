#!/usr/bin/env bash
# Starts a cluster on this machine and returns when all of it is ready.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# Beside gRPC with TLS, a plaintext Kafka or AMQP listener would bypass the client certificates.
serves_kafka() { [ "${GQ_LISTENERS_GRPC_PROTOCOL:-}" != tls ] || [ -n "${GQ_LISTENERS_KAFKA_PROTOCOL:-}" ]; }
serves_amqp() { [ "${GQ_LISTENERS_GRPC_PROTOCOL:-}" != tls ] || [ -n "${GQ_LISTENERS_AMQP_PROTOCOL:-}" ]; }

usage() {
  cat <<'U'
usage: start-cluster.sh [--nodes N] [--dir DIR] [--clean] [--racks NAME,...] [--port-offset P] [--timeout S] [--same-session]

Starts a cluster on this machine and waits until every broker is ready. Brokers that are already running are left alone.
A higher --nodes adds brokers to an existing cluster, and restarts its broker if it had only one. Removed brokers are skipped.

  --nodes N         Number of brokers, 1 to 9 (default: 3).
  --dir DIR         Directory for data, logs and PID files (default: data/ next to bin/, or ~/.local/state/gq if that is read-only).
  --clean           Delete the data and logs of a previous cluster in DIR.
  --racks NAME,...  Assign these racks to the brokers in turn. Repeat the option whenever you start this cluster.
  --port-offset P   Add P to every port. Broker n listens on 9091+n (gRPC), 19091+n (Kafka), 5671+n (AMQP; any
                    free port if that is taken), 8080+n (HTTP), and 8000+n, 8100+n and 8200+n (Raft).
  --timeout S       Seconds to wait for the brokers (default: 90).
  --same-session    Keep the brokers in the caller's session instead of detaching them. Linux shares the processors between
                    sessions first, so use this to compare gq with servers that run in that session.

DIR/run/broker<n>.pid has two fields: the process id and its start time. Pass only the first to kill.
In a clone, gq is built if necessary. The first start after a build takes a few seconds longer to create a class archive.
Environment: GQ_* variables change broker settings (see configs/broker.yaml), GQ_HEAP sets the heap, JAVA_HOME selects the JDK.
Unless there are more processors than brokers, GQ_JIT defaults to quick; set it to full for the highest throughput after warm-up.
U
}

NODES=3 DIR=$GQ_DATA CLEAN=false SAME_SESSION=false OFFSET=0 TIMEOUT=90 RACKS=()
while [ $# -gt 0 ]; do
  case $1 in
    --nodes | --dir | --racks | --port-offset | --timeout) [ $# -ge 2 ] || usage_error "$1 needs a value" ;;
  esac
  case $1 in
    --nodes) NODES=$2; shift 2 ;;
    --dir) DIR=$2; shift 2 ;;
    --clean) CLEAN=true; shift ;;
    --same-session) SAME_SESSION=true; shift ;;
    --racks)
      case ,$2, in *,,*) usage_error "--racks: ${2:-''} (expected: names separated by commas)" ;; esac
      IFS=, read -r -a RACKS <<< "$2"
      shift 2
      ;;
    --port-offset) OFFSET=$2; shift 2 ;;
    --timeout) TIMEOUT=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --nodes "$NODES" 1 9
whole_number --port-offset "$OFFSET" 0 56000
whole_number --timeout "$TIMEOUT" 1 86400
DIR=$(absolute "$DIR")
mkdir -p "$DIR/run" "$DIR/logs"

running=""
for node in $(known_nodes); do
  if pid_of "$node" > /dev/null; then running="$running $node"; fi
done
had_nodes=$NODES had_offset=$OFFSET
if [ -r "$DIR/run/cluster" ]; then read -r had_nodes had_offset < "$DIR/run/cluster"; fi
if [ -n "$running" ] && { [ "$NODES" -lt "${running##* }" ] || [ "$OFFSET" -ne "$had_offset" ]; }; then
  fail "brokers$running are running in $DIR with a different node count or port offset ($(cat "$DIR/run/cluster"), not $NODES $OFFSET); run stop-cluster.sh first"
fi

if $CLEAN; then
  [ -z "$running" ] || fail "--clean: brokers$running are running in $DIR; run stop-cluster.sh first"
  for path in "$DIR"/broker[1-9] "$DIR"/logs/broker[1-9].log "$DIR"/run/broker[1-9].pid; do
    [ -e "$path" ] || continue
    if [ -d "$path" ] && [ ! -e "$path/gq.meta" ] && [ -n "$(ls -A "$path")" ]; then
      fail "--clean: not deleting $path, which has no gq.meta and so is not a gq data directory"
    fi
    rm -rf "$path"
  done
fi

build_missing
[ -n "$running" ] || archive_broker

# Only a cluster at feature level 3 has a roster. Its brokers are started with join, so that none of them can found another one.
join="" nodes=$(members)
[ -n "$nodes" ] || fail "brokers 1 to $NODES were removed from the cluster in $DIR; raise --nodes"
rosters=("$DIR"/broker[1-9]/gq.roster)
if [ "$NODES" -gt 1 ] && [ -e "${rosters[0]}" ]; then
  for node in $nodes; do join="$join${join:+,}127.0.0.1:$(grpc_port "$node")"; done
elif [ -n "$running" ] && [ "$NODES" -gt "$had_nodes" ]; then
  fail "adding brokers to a running cluster needs feature level 3; run gq-admin finalize-upgrade first"
fi

pids=()
controllers="" voters=$((NODES < 3 ? NODES : 3))
for node in $(seq 1 "$voters"); do
  controllers="$controllers${controllers:+,}$node@127.0.0.1:$(grpc_port "$node")"
done

. "$GQ_ROOT/bin/processors.sh"
export GQ_JIT=${GQ_JIT:-$(gq_jit "$NODES")}

configs=$GQ_ROOT/configs
if $GQ_PACKAGED; then configs=$GQ_ROOT/conf; fi

start_node() {
  local node=$1 flags=(--node-id "$1" --data-dir "$DIR/broker$1")
  if [ "$NODES" -eq 3 ] && [ "$OFFSET" -eq 0 ]; then
    flags+=(--config "$configs/broker$node.yaml")
  else
    flags+=(
      --set "controllers=$controllers"
      --set "listeners.grpc.bind=127.0.0.1:$(grpc_port "$node")"
      --set "listeners.raft.bind=127.0.0.1:$(raft_port "$node")"
      --set "listeners.raft_replicated.bind=127.0.0.1:$(replicated_port "$node")"
      --set "listeners.controller.bind=127.0.0.1:$(controller_port "$node")"
      --set "listeners.http.bind=127.0.0.1:$(http_port "$node")"
    )
  fi
  if serves_kafka; then
    flags+=(--set listeners.kafka.api=kafka --set "listeners.kafka.bind=127.0.0.1:$(kafka_port "$node")")
  fi
  if serves_amqp; then
    local amqp
    amqp=$(amqp_port "$node")
    port_free "$amqp" || amqp=0 # RabbitMQ often runs on the same machine
    flags+=(--set listeners.amqp.api=amqp --set "listeners.amqp.bind=127.0.0.1:$amqp")
  fi
  if [ ${#RACKS[@]} -gt 0 ]; then flags+=(--set "rack=${RACKS[(node - 1) % ${#RACKS[@]}]}"); fi
  if [ -n "$join" ]; then flags+=(--set "join=$join"); fi
  # its own session where that is possible: a Ctrl-C meant for this script does not reach the broker
  local detach=()
  if ! $SAME_SESSION && command -v setsid > /dev/null; then detach=(setsid); fi
  nohup ${detach[@]+"${detach[@]}"} "$GQ_ROOT/bin/gq-broker" "${flags[@]}" >> "$DIR/logs/broker$node.log" 2>&1 < /dev/null &
  local pid=$! started
  started=$(start_time "$pid")
  echo "$pid ${started:-gone}" > "$DIR/run/broker$node.pid"
  pids[node]=$pid
}

for node in $nodes; do
  if pid_of "$node" > /dev/null; then continue; fi
  for port in "$(grpc_port "$node")" "$(kafka_port "$node")" "$(raft_port "$node")" "$(replicated_port "$node")" "$(controller_port "$node")" "$(http_port "$node")"; do
    port_free "$port" || fail "port $port of broker$node is in use by another process; choose other ports with --port-offset"
  done
done

if [ -n "$join" ] && [ "$had_nodes" -eq 1 ] && [ -n "$running" ]; then
  say "restarting broker1 with join; afterwards, gq-admin rebalance --min-replicas $voters replicates the existing topics"
  stop_nodes 45 1
fi

begin=$SECONDS
echo "$NODES $OFFSET" > "$DIR/run/cluster"
mine=""
for node in $nodes; do
  if pid=$(pid_of "$node"); then
    say "broker$node is already running (pid $pid)"
    pids[node]=$pid
    continue
  fi
  start_node "$node"
  # A broker that was only restarted keeps running if a new one fails to start.
  case "$running " in *" $node "*) ;; *) mine="$mine $node" ;; esac
done

tell_waiting() {
  local node reason
  for node in $waiting; do
    reason=$(ready "$node") || say "  broker$node: $reason"
  done
}

give_up() {
  # shellcheck disable=SC2086  # a list of numbers
  [ -z "$mine" ] || stop_nodes 10 $mine
  fail "$1"
}

# Brokers share the machine with this script: it asks little, and forks less.
unready=$nodes told=$SECONDS
while :; do
  waiting=""
  for node in $unready; do
    if ! kill -0 "${pids[$node]}" 2> /dev/null; then
      show_log "$node"
      give_up "broker$node exited during startup; its log is above"
    fi
    http_get "$(http_port "$node")" /health/ready > /dev/null 2>&1 || waiting="$waiting $node"
  done
  if [ -z "$waiting" ]; then
    # one that was ready early may no longer be
    [ "$unready" != "$nodes" ] || break
    unready=$nodes
    continue
  fi
  unready=$waiting
  if [ $((SECONDS - begin)) -ge "$TIMEOUT" ]; then
    for node in $waiting; do show_log "$node"; done
    say "not ready:"
    tell_waiting
    give_up "brokers$waiting were not ready within $TIMEOUT s"
  fi
  if [ $((SECONDS - told)) -ge 10 ]; then
    told=$SECONDS
    say "still waiting after $((SECONDS - begin)) s:"
    tell_waiting
  fi
  # A slow start is one with many partitions, and each health check looks at all of them.
  if [ $((SECONDS - begin)) -lt 20 ]; then sleep 0.25; else sleep 1; fi
done

kafka_address() {
  serves_kafka || { echo off; return; }
  if [ "$(kafka_port "$1")" -eq 0 ]; then echo "(see the log)"; else echo "127.0.0.1:$(kafka_port "$1")"; fi
}

amqp_address() {
  local address
  address=$(sed -n 's/.*listening listener=amqp address=\([^ ]*\).*/\1/p' "$DIR/logs/broker$1.log" 2> /dev/null | tail -n 1)
  if serves_amqp; then echo "${address:-(see the log)}"; else echo off; fi
}

bootstrap=""
for node in $nodes; do
  bootstrap="$bootstrap${bootstrap:+,}127.0.0.1:$(grpc_port "$node")"
  printf 'broker%s  gRPC 127.0.0.1:%s  Kafka %s  AMQP %s  HTTP http://127.0.0.1:%s/health/ready  log %s\n' \
    "$node" "$(grpc_port "$node")" "$(kafka_address "$node")" "$(amqp_address "$node")" "$(http_port "$node")" "$DIR/logs/broker$node.log"
done
printf 'console  http://127.0.0.1:%s/console/\n' "$(http_port "${nodes%% *}")"
archive_classes
printf 'ready after %s s; bootstrap %s\n' "$((SECONDS - begin))" "$bootstrap"
if [ "$OFFSET" -ne 0 ]; then echo "export GQ_BOOTSTRAP=$bootstrap # for gq and gq-admin"; fi
problems=$(for node in $nodes; do degraded "$node"; done | sort -u)
if [ -n "$problems" ]; then
  say "The cluster is degraded: some partitions are unavailable."
  say "$problems"
fi
