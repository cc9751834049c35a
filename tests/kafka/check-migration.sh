#!/usr/bin/env bash
# Imports and mirrors topics from a real Kafka broker and between gq clusters. The scenarios are in tests/kafka/migration.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/harness.sh"

usage() {
  cat <<U
usage: tests/kafka/check-migration.sh [--short | --rate | --only SCENARIO,...] [--megabytes N]

Starts Kafka $(kafka_version) with TLS and SASL and a gq cluster, and tests gq-admin import-kafka and promote: compacted, transactional
and tiered topics, consumer groups, kill -9 of the command and of brokers on both sides, diverging sources, and failover to a second gq cluster.

  --short               One gq broker, and no scenario that restarts a broker.
  --only SCENARIO,...   Run only these scenarios, as named in the output.
  --rate                Instead of testing, measure the import rate as a ratio to gq bench produce.
  --megabytes N         How much data --rate imports (default: 2000).

Needs micromamba, Maven and OpenSSL on the PATH. Everything else is installed into $TOOL_CACHE on first use.
Exit codes: 0 all scenarios passed; 1 one failed; 2 usage error.
U
}

selection=all nodes=3 megabytes=2000
while [ $# -gt 0 ]; do
  case $1 in --only | --megabytes) [ -n "${2:-}" ] || usage_error "$1 needs a value" ;; esac
  case $1 in
    --short) selection=short nodes=1; shift ;;
    --rate) selection=rate; shift ;;
    --only) selection=$2; shift 2 ;;
    --megabytes) megabytes=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --megabytes "$megabytes" 1 100000
claim_offset

prepare
if [[ ,$selection, == *,all,* || ,$selection, == *,tiered,* ]]; then
  plugin=$(cached kafka-remote-storage "$SOURCES/java/remote-storage.xml" from_maven "-Dkafka.version=$(kafka_version)")
  ln -s "$plugin" "$WORK/remote-storage"
fi
"$GQ_ROOT/scripts/make-certificates.sh" "$WORK/keys" kafka,127.0.0.1 > /dev/null
PYTHONPATH=$SOURCES "$PYTHON" -u -m migration --root "$GQ_ROOT" --work "$WORK" --java "$JAVA" --kafka-jars "$KAFKA_JARS" \
  --port-offset "$OFFSET" --nodes "$nodes" --megabytes "$megabytes" "$selection"
