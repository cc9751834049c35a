#!/usr/bin/env bash
# Sends the same requests to Kafka and to gq and compares the responses. The scenarios are in tests/kafka/differential.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/harness.sh"

usage() {
  cat <<U
usage: tests/kafka/check-differential.sh [--seed N] [--only SCENARIO,...]

Starts one Kafka $(kafka_version) broker and one gq broker, sends both the same valid and invalid requests in every version that gq
advertises, and compares the responses. The scenario follower_fetch has two more brokers of each, in two racks.
tests/kafka/differences.txt lists the accepted differences.

  --seed N              Selects the random records and operations, and how API versions are combined (default: 1).
  --only SCENARIO,...   Run only these scenarios, as named in the output, and skip the checks that need a full run.

Needs micromamba and Maven on the PATH. Everything else is installed into $TOOL_CACHE on first use.
Exit codes: 0 exactly the accepted differences occurred; 1 a difference is new, gone or undocumented, or an advertised API version
was not tested; 2 usage error.
U
}

seed=1 only=""
while [ $# -gt 0 ]; do
  case $1 in --seed | --only) [ -n "${2:-}" ] || usage_error "$1 needs a value" ;; esac
  case $1 in
    --seed) seed=$2; shift 2 ;;
    --only) only=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --seed "$seed" 0 2147483647
claim_offset
RACKS_OFFSET=$((OFFSET + 10))

# start_kafka <port offset> <node> [property ...]: node 1 is also the controller. Adds the broker to kafka_pids, by its port.
start_kafka() {
  local port=$((9191 + $1 + $2)) quorum=127.0.0.1:$((9292 + $1)) roles=broker listeners
  local home=$WORK/kafka-$port
  local kafka=("$JAVA" -Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$KAFKA_JARS/*")
  listeners=PLAINTEXT://127.0.0.1:$port
  if [ "$2" -eq 1 ]; then roles=broker,controller listeners=$listeners,CONTROLLER://$quorum; fi
  {
    cat "$SOURCES/kafka.properties"
    printf '%s\n' "node.id=$2" "process.roles=$roles" "log.dirs=$home" "listeners=$listeners" "controller.quorum.voters=1@$quorum" "${@:3}"
  } > "$home.properties"
  "${kafka[@]}" kafka.tools.StorageTool format --cluster-id Z3EtZGlmZmVyZW50aWFsIQ --config "$home.properties" > "$home.log" 2>&1
  "${kafka[@]}" kafka.Kafka "$home.properties" >> "$home.log" 2>&1 &
  kafka_pids[port]=$!
}

prepare
say "starting Kafka ..."
kafka_pids=()
start_kafka "$OFFSET" 1
if [[ ,${only:-follower_fetch}, == *,follower_fetch,* ]]; then
  selector=replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
  start_kafka "$RACKS_OFFSET" 1 broker.rack=a "$selector"
  start_kafka "$RACKS_OFFSET" 2 broker.rack=b "$selector"
  GQ_FETCH_FOLLOWER_WARMUP=0s "$GQ_ROOT/scripts/start-cluster.sh" --nodes 2 --racks a,b --dir "$WORK/gq-racks" --port-offset "$RACKS_OFFSET" > /dev/null
fi
start_gq 1
deadline=$((SECONDS + 90))
for port in "${!kafka_pids[@]}"; do
  while port_free "$port"; do
    if ! kill -0 "${kafka_pids[port]}" 2> /dev/null || [ "$SECONDS" -ge "$deadline" ]; then
      fail "Kafka did not start; see $WORK/kafka-$port.log"
    fi
    sleep 0.2
  done
done
run_suite differential --kafka "127.0.0.1:$((9192 + OFFSET))" --seed "$seed" --only "$only" \
  --kafka-in-racks "127.0.0.1:$((9192 + RACKS_OFFSET))" --gq-in-racks "127.0.0.1:$(OFFSET=$RACKS_OFFSET kafka_port 1)"
