#!/usr/bin/env bash
# Tests Kafka consumers that read from a follower in their rack. The checks are in tests/kafka/zones.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/harness.sh"

CLIENTS=java,java-kip848,librdkafka,librdkafka-no-rack,kafkajs
FAULTS=isolated,cut-from-leader,not-replicating,leader-isolated,killed,stopped,rebuilt,drained

usage() {
  cat <<U
usage: tests/kafka/check-zones.sh [--short] [--clients NAME,...] [--faults NAME,...]

Starts four brokers in three racks, and consumers that read from the follower in their rack. While that follower fails, they must move
to the leader and back without waiting for their metadata to expire, and read every record once. They must also leave a leader
that is isolated. kafkajs runs without faults.

  --clients NAME,...  Some of: ${CLIENTS//,/, }.
  --faults NAME,...   Any sequence of: ${FAULTS//,/, }.
  --short             Only java and librdkafka, and without cut-from-leader and stopped.

Needs Linux, for more loopback addresses, and micromamba, npm and Maven on the PATH. Everything else is installed into $TOOL_CACHE
and node_modules on first use.
Exit codes: 0 all checks passed; 1 a check failed or could not run; 2 usage error.
U
}

# some_of <option> <given names> <known names>
some_of() {
  local name names
  IFS=, read -r -a names <<< "$2"
  for name in "${names[@]}"; do
    [[ ,$3, == *,"$name",* ]] || usage_error "$1: $name (expected: one of ${3//,/, })"
  done
}

clients=$CLIENTS faults=$FAULTS
while [ $# -gt 0 ]; do
  case $1 in --clients | --faults) [ -n "${2:-}" ] || usage_error "$1 needs a value" ;; esac
  case $1 in
    --clients) clients=$2; shift 2 ;;
    --faults) faults=$2; shift 2 ;;
    --short) clients=java,librdkafka faults=isolated,not-replicating,leader-isolated,killed,rebuilt,drained; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
claim_offset
some_of --clients "$clients" "$CLIENTS"
some_of --faults "$faults" "$FAULTS"
[[ $faults != *drained,* ]] || usage_error "--faults: $faults (expected: drained only at the end)"

build_missing
prepare
if [[ ,$clients, == *,kafkajs,* ]]; then install_node_modules >&2; fi
"${JAVA}c" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$KAFKA_JARS/*" -d "$WORK/java" "$SOURCES"/java/{Driver,ClientDriver}.java
run_suite zones --work "$WORK" --java "$JAVA" --port-offset "$OFFSET" --clients "$clients" --faults "$faults"
