#!/usr/bin/env bash
# Tests real Kafka clients and tools against a temporary cluster. The checks are in tests/kafka/clients.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/harness.sh"

ALL=java,java-2.1,spring,kcat,confluent-kafka,kafka-python,aiokafka,kafkajs,tools,examples,streams,connect,flink,mirrormaker
SHORT=kcat,confluent-kafka,kafka-python,aiokafka,kafkajs,examples

usage() {
  cat <<U
usage: tests/kafka/check-clients.sh [--short | --only NAME,...]

Runs Kafka clients, Kafka's command-line tools, Kafka Streams, Kafka Connect, Flink and MirrorMaker 2 against a temporary cluster of
three brokers, and prints a table of the results.

  --only NAME,...   Run only some of: ${ALL//,/, }.
  --short           Leave out the Java programs, which are slow to start; mvn verify -Pbrokers tests the current Java client.

Needs kcat, micromamba, npm and Maven on the PATH. Everything else is installed into $TOOL_CACHE and node_modules on first use.
Exit codes: 0 all checks passed; 1 a check failed or could not run; 2 usage error.
U
}

only=$ALL
while [ $# -gt 0 ]; do
  case $1 in --only) [ -n "${2:-}" ] || usage_error "$1 needs a value" ;; esac
  case $1 in --only | --short) [ "$only" = "$ALL" ] || usage_error "give only one --only or --short" ;; esac
  case $1 in
    --only) only=$2; shift 2 ;;
    --short) only=$SHORT; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
claim_offset
IFS=, read -r -a names <<< "$only"
for name in "${names[@]}"; do
  [[ ,$ALL, == *,"$name",* ]] || usage_error "--only: $name (expected: one of ${ALL//,/, })"
done

# install_java <name> <folder of jars> [source ...]: leaves the classes in $WORK/<name>, and the jars in its lib/.
install_java() {
  mkdir -p "$WORK/$1"
  [ $# -eq 2 ] || "${JAVA}c" -J-XX:TieredStopAtLevel=1 -proc:none -Xlint:all,-path,-classfile -Werror -cp "$2/*" -d "$WORK/$1" "${@:3}"
  ln -sfn "$2" "$WORK/$1/lib"
}

# compile_driver <name> <class> <folder of jars>
compile_driver() { install_java "$1" "$3" "$SOURCES/java/Driver.java" "$SOURCES/java/$2.java"; }

prepare
for name in "${names[@]}"; do
  case $name in
    java-2.1 | spring) jars=$(cached "$name" "$SOURCES/java/clients.xml" from_maven "-P$name") ;;
    streams | connect | flink | mirrormaker)
      jars=$(cached "$name" "$SOURCES/java/engines.xml" from_maven "-P$name" "-Dkafka.version=$(kafka_version)")
      ;;
    kcat | examples) require kcat ;;
  esac
  case $name in
    java) compile_driver java ClientDriver "$KAFKA_JARS" ;;
    java-2.1) compile_driver java-2.1 ClientDriver "$jars" ;;
    spring) compile_driver spring SpringDriver "$jars" ;;
    streams) install_java streams "$jars" "$GQ_ROOT/examples/kafka/WordCount.java" ;;
    connect) install_java connect "$jars" ;;
    flink) install_java flink "$jars" "$SOURCES/java/FlinkCounts.java" ;;
    mirrormaker)
      install_java mirrormaker "$jars"
      install_java kafka "$KAFKA_JARS"
      ;;
    aiokafka)
      environment=$(cached aiokafka "$SOURCES/python/aiokafka-packages.txt" from_conda)
      ln -sfn "$environment" "$WORK/aiokafka"
      ;;
    kafkajs | examples) install_node_modules >&2 ;;
  esac
done
mkdir "$WORK/store"
export GQ_TIERING_LOCATION=$WORK/store GQ_TIERING_EXTENT_BYTES=64KB
start_gq 3
run_suite clients --work "$WORK" --java "$JAVA" "${names[@]}"
