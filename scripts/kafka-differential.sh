#!/usr/bin/env bash
# Sends the same requests to Kafka and to gq and compares the responses. The scenarios are in tests/kafka/differential.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/../tests/kafka/harness.sh"

usage() {
  cat <<U
usage: kafka-differential.sh [--seed N] [--only SCENARIO,...] [--port-offset P]

Starts one Kafka $(kafka_version) broker and one gq broker, sends both the same valid and invalid requests in every version that gq
advertises, and compares the responses. tests/kafka/differences.txt lists the accepted differences.

  --seed N              Selects the random records and operations, and how API versions are combined (default: 1).
  --only SCENARIO,...   Run only these scenarios, as named in the output, and skip the checks that need a full run.
  --port-offset P       Add P to every port (default: 3000). Kafka uses 9192 and 9292.

Needs micromamba and Maven on the PATH. Everything else is installed into $TOOL_CACHE on first use.
Exit codes: 0 exactly the accepted differences occurred; 1 a difference is new, gone or undocumented, or an advertised API version
was not tested; 2 usage error.
U
}

seed=1 only="" OFFSET=3000
while [ $# -gt 0 ]; do
  case $1 in --seed | --only | --port-offset) [ -n "${2:-}" ] || usage_error "$1 needs a value" ;; esac
  case $1 in
    --seed) seed=$2; shift 2 ;;
    --only) only=$2; shift 2 ;;
    --port-offset) OFFSET=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --seed "$seed" 0 2147483647
whole_number --port-offset "$OFFSET" 0 46000
broker_port=$((9192 + OFFSET)) quorum_port=$((9292 + OFFSET))
for port in "$broker_port" "$quorum_port"; do
  port_free "$port" || fail "port $port is in use by another process; choose other ports with --port-offset"
done

prepare
cat "$SOURCES/kafka.properties" - > "$WORK/kafka.properties" <<P
log.dirs=$WORK/kafka
listeners=PLAINTEXT://127.0.0.1:$broker_port,CONTROLLER://127.0.0.1:$quorum_port
controller.quorum.voters=1@127.0.0.1:$quorum_port
P
kafka=("$JAVA" -Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$KAFKA_JARS/*")
say "starting Kafka ..."
"${kafka[@]}" kafka.tools.StorageTool format --cluster-id Z3EtZGlmZmVyZW50aWFsIQ --config "$WORK/kafka.properties" > "$WORK/kafka.log" 2>&1
"${kafka[@]}" kafka.Kafka "$WORK/kafka.properties" >> "$WORK/kafka.log" 2>&1 &
kafka_pid=$!
start_gq 1
deadline=$((SECONDS + 90))
while port_free "$broker_port"; do
  if ! kill -0 "$kafka_pid" 2> /dev/null || [ "$SECONDS" -ge "$deadline" ]; then fail "Kafka did not start; see $WORK/kafka.log"; fi
  sleep 0.2
done
run_suite differential --kafka "127.0.0.1:$broker_port" --seed "$seed" --only "$only"
