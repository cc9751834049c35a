# shellcheck shell=bash
# Shared by the scripts that test Kafka clients; to be sourced after tools/lib.sh.
. "$(dirname "${BASH_SOURCE[0]}")/../../bin/java-home.sh"

SOURCES=$GQ_ROOT/tests/kafka

# Sets WORK to a temporary folder, and JAVA, PYTHON and KAFKA_JARS to the installed tools.
prepare() {
  gq_find_java || exit 1
  PYTHON=$(python_environment)/bin/python
  KAFKA_JARS=$(kafka_jars)
  WORK=$(mktemp -d "${TMPDIR:-/tmp}/gq-kafka.XXXXXX")
  trap clean_up EXIT
  trap 'exit 130' INT TERM HUP
}

clean_up() {
  local status=$? job cluster
  for job in $(jobs -p); do
    { kill -KILL "$job" && wait "$job"; } 2> /dev/null || true
  done
  for cluster in "$WORK/gq" "$WORK/gq-racks"; do
    "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$cluster" --timeout 0 > /dev/null 2>&1 || true
  done
  if [ "$status" -eq 0 ]; then rm -rf "$WORK"; else say "FAILED; logs and data are left in $WORK"; fi
  exit "$status"
}

# start_gq <nodes>: on the ports of OFFSET. Exports GQ_BOOTSTRAP.
start_gq() {
  say "starting gq in $WORK ..."
  DIR=$WORK/gq
  "$GQ_ROOT/scripts/start-cluster.sh" --nodes "$1" --dir "$DIR" --port-offset "$OFFSET" > /dev/null
  attach
}

# run_suite <Python package> [argument ...]
run_suite() {
  PYTHONPATH=$SOURCES "$PYTHON" -u -m "$1" --root "$GQ_ROOT" --kafka-jars "$KAFKA_JARS" --gq "127.0.0.1:$(kafka_port 1)" "${@:2}"
}
