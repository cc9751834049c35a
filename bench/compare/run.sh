#!/usr/bin/env bash
# The same load on gq and on Kafka, side by side; run.sh --help says how. Needs Maven, and the network the first time: Kafka's server
# comes from Maven Central.
#   JAVA_HOME   the JDK of brokers and clients (else the newest one found)
set -euo pipefail

. "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/prepare.sh"
export GQ_JIT=${GQ_JIT:-full} # as on a deployed broker; the other systems also run with their optimizing compilers
gather_kafka

exec "$JAVA" "${options[@]}" -cp "${jar[0]}:$target/lib/*" io.gq.bench.compare.Compare \
  --home "$home" --kafka-jars "$jars" --kafka-version "$kafka_version" ${dir[@]+"${dir[@]}"} "$@"
