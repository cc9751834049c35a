#!/usr/bin/env bash
# Kafka's own performance tools and producer against gq and against Kafka; see kafka-tools.sh --help. Needs Maven, and the network
# the first time.
#   JAVA_HOME   the JDK of brokers and clients (else the newest one found)
set -euo pipefail

. "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/prepare.sh"
gather_kafka

exec "$JAVA" "${options[@]}" -cp "${jar[0]}:$target/lib/*" io.gq.bench.compare.CompareKafkaTools \
  --home "$home" --kafka-jars "$jars" --kafka-version "$kafka_version" ${dir[@]+"${dir[@]}"} "$@"
