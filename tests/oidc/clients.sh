# shellcheck shell=bash
# Builds and runs the programs in clients/ for tests/oidc/check.sh, which sources this file in its work folder.

CLIENT_SOURCES=$GQ_ROOT/tests/oidc/clients
RECORD_CLIENTS=(kafka-java confluent-kafka kafkajs sdk-records records-control)
JOB_CLIENTS=(sdk-jobs python-jobs node-jobs jobs-control)
# shellcheck disable=SC2034  # used by the script and counts.sh
CLIENTS=("${RECORD_CLIENTS[@]}" "${JOB_CLIENTS[@]}")
declare -A CLIENT_PIDS

build_clients() {
  local javac=("${JAVA}c" -J-XX:TieredStopAtLevel=1 -proc:none '-Xlint:all,-path,-classfile' -Werror -d classes)
  "${javac[@]}" -cp "$KAFKA_JARS/*" "$CLIENT_SOURCES/KafkaJava.java"
  "${javac[@]}" -cp "$(programs cli)/lib/*" "$CLIENT_SOURCES/Sdk.java"
  ln -s "$GQ_ROOT/node_modules" .
  node_modules/.bin/esbuild "$CLIENT_SOURCES/node-jobs.js" --bundle --platform=node --format=esm --external:undici --log-level=warning \
    --outfile=node-jobs.mjs
}

# create_resources <lease in ms>: three partitions give each client a connection to every broker.
create_resources() {
  local name
  for name in "${RECORD_CLIENTS[@]}" forbidden; do api PUT "/topics/$name" '{"partitions": 3}'; done
  for name in "${JOB_CLIENTS[@]}"; do
    api PUT "/queues/$name" "{\"jobs\": true, \"partitions\": 3, \"settings\": {\"lease_ms\": $1}}"
  done
} >> cluster.log

# start_client <name>: its report goes to NAME.out, and its log to NAME.log.
start_client() {
  local java=("$JAVA" -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC) command
  case $1 in
    kafka-java) command=("${java[@]}" -cp "classes:$KAFKA_JARS/*" KafkaJava) ;;
    sdk-*) command=("${java[@]}" "-Dlogback.configurationFile=$CLIENT_SOURCES/logback.xml" -cp "classes:$(programs cli)/lib/*" Sdk) ;;
    confluent-kafka | records-control) command=("$PYTHON" -u "$CLIENT_SOURCES/confluent_records.py") ;;
    python-jobs | jobs-control) command=("$PYTHON" -u -B "$CLIENT_SOURCES/python_jobs.py") ;;
    kafkajs) command=(node "$CLIENT_SOURCES/kafkajs-records.js") ;;
    node-jobs) command=(node node-jobs.mjs) ;;
  esac
  PYTHONPATH=$GQ_ROOT/integrations/python/src "${command[@]}" "$1" > "$1.out" 2> "$1.log" &
  CLIENT_PIDS[$1]=$!
}

# has_reported <name> <word>: fails the check if the client has exited, which none does by itself.
has_reported() {
  kill -0 "${CLIENT_PIDS[$1]}" 2> /dev/null || fail "$1 has exited: $(tail -n 5 "$1.log")"
  grep -q "^$2" "$1.out"
}

kill_clients() {
  kill -KILL "${CLIENT_PIDS[@]}"
  wait "${CLIENT_PIDS[@]}" || true
} 2> /dev/null
