#!/usr/bin/env bash
# Counts what a record costs the brokers. Unlike a rate, a count does not depend on the speed of the machine.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../scripts/lib.sh"

usage() {
  cat <<'U'
usage: cost.sh [--load NAME] [--baseline DIR] [--rate N] [--producers N] [--partitions N] [--size SIZE] [--sync-delay MS]
               [--brokers N] [--warm-up S] [--time S] [--port-offset P]

Starts brokers in a temporary directory and runs a load. Prints the thread wake-ups, write calls, syncs, bytes written to files,
allocated bytes and CPU time per unit of that load, for all brokers together and minus their idle rates. Write calls include socket sends.
On a saturated machine, records share Raft entries, which lowers every count; the output shows how far.

  --load NAME       produce             The SDK produces without linger (default). Counts are per record.
                    tail                The same, and the SDK consumes each record as it arrives. Per record.
                    consume             The SDK reads 256 MB repeatedly, at full speed. Per MB (1,000,000 bytes).
                    kafka-consume       The same with Kafka's client.
                    kafka-produce       Kafka's client produces batches of 64 KB at full speed. Per MB.
                    kafka-tail          Records go to the first 30 partitions, and one Kafka consumer reads all partitions. Per record.
                    kafka-transactions  Kafka's client commits one record to each of three partitions. Per transaction.
                    rest-produce        curl sends one small record after another. Per record.
                    rest-enqueue        The same with jobs.
  --baseline DIR    Run the build in DIR at the same time, under the same load, so that both see the same machine.
  --rate N          Records or transactions per second (default: 200). With 0, each producer of the SDK keeps one record in flight.
  --producers N     Number of producers in the load "produce" (default: 1).
  --partitions N    Number of partitions (default: 6).
  --size SIZE       Size of a record (default: 1KB).
  --sync-delay MS   Add this to every sync, to simulate a slow disk (default: 0).
  --brokers N       Number of brokers, each with a replica of every partition: 1 to 3 (default: 3).
  --warm-up S       Seconds of load before the measurement (default: 60).
  --time S          Seconds of measurement (default: 20). The idle rates are then measured for half as long.
  --port-offset P   Add P to every port, and P + 500 to those of the baseline (default: 3000).

Needs Linux and a C compiler. The brokers run with the optimizing compiler unless GQ_JIT is quick, which warms up much sooner.
U
}

load=produce baseline="" rate=200 producers=1 partitions=6 size=1KB delay=0 brokers=3 warm_up=60 time=20 first_offset=3000
while [ $# -gt 0 ]; do
  case $1 in -h | --help) usage; exit 0 ;; esac
  case $1 in
    --load) load=${2:-} ;;
    --baseline) baseline=${2:-} ;;
    --rate) rate=${2:-} ;;
    --producers) producers=${2:-} ;;
    --partitions) partitions=${2:-} ;;
    --size) size=${2:-} ;;
    --sync-delay) delay=${2:-} ;;
    --brokers) brokers=${2:-} ;;
    --warm-up) warm_up=${2:-} ;;
    --time) time=${2:-} ;;
    --port-offset) first_offset=${2:-} ;;
    *) usage_error "$1: unknown option" ;;
  esac
  [ -n "${2:-}" ] || usage_error "$1 needs a value"
  shift 2
done
whole_number --brokers "$brokers" 1 3
# The load's unit, and the metric that counts it: its pattern, and how much of it makes one unit.
case $load in
  produce | tail | kafka-tail | rest-produce | rest-enqueue) unit=record metric='^gq_partition_committed_records_total' per_unit=$brokers ;;
  consume | kafka-consume) unit=MB metric='^gq_fetch_bytes_total' per_unit=1000000 ;;
  kafka-produce) unit=MB metric='^gq_produce_bytes_total' per_unit=1000000 ;;
  kafka-transactions) unit=transaction metric='^gq_kafka_request_seconds_count.*"EndTxn"' per_unit=1 ;;
  *) usage_error "--load: $load (expected: one of the loads in --help)" ;;
esac
whole_number --rate "$rate" 0 10000000
whole_number --producers "$producers" 1 1000
whole_number --partitions "$partitions" 1 1000
whole_number --sync-delay "$delay" 0 500
whole_number --warm-up "$warm_up" 5 3600
whole_number --time "$time" 2 3600
whole_number --port-offset "$first_offset" 0 45000
[ -z "$baseline" ] || [ -x "$baseline/scripts/start-cluster.sh" ] || usage_error "--baseline: $baseline (expected: a build of gq)"
[ -r /proc/self/io ] || fail "/proc/self/io is missing; this benchmark needs Linux with task accounting"
command -v cc > /dev/null || fail "cc is not on the PATH; install a C compiler"
[[ $load != rest-* ]] || command -v curl > /dev/null || fail "curl is not on the PATH; install it"

builds=("$GQ_ROOT" ${baseline:+"$baseline"})
loads=()
work=$(mktemp -d "${TMPDIR:-/tmp}/gq-cost.XXXXXX")

# select_build <number>: sets DIR and OFFSET, which the functions of lib.sh use.
select_build() { DIR=$work/$1 OFFSET=$((first_offset + 500 * $1)); }

stop_loads() {
  [ ${#loads[@]} -eq 0 ] || { kill -KILL "${loads[@]}" && wait "${loads[@]}"; } 2> /dev/null || true
  loads=()
}

clean_up() {
  stop_loads
  for build in "${!builds[@]}"; do "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$work/$build" > /dev/null 2>&1 || true; done
  rm -rf "$work"
}
trap clean_up EXIT

# for_brokers <function>: calls it with the build, node and process id of every broker.
for_brokers() {
  local build node pid
  for build in "${!builds[@]}"; do
    select_build "$build"
    for node in $(seq "$brokers"); do
      pid=$(pid_of "$node") || { show_log "$node"; fail "broker$node of ${builds[build]} has exited"; }
      "$1" "$build" "$node" "$pid"
    done
  done
}

# Each line of a sample is: build, counter, source, value, time in ms.
sample_metrics() {
  local attempts=1
  until http_get "$(http_port "$2")" /metrics > "$work/metrics"; do # a saturated broker is slow to respond
    [ $((attempts += 1)) -le 10 ] || fail "broker$2 of ${builds[$1]} does not serve its metrics"
  done
  # The JVM adds to its total when it collects; what is in Eden has been allocated since.
  awk -v build="$1" -v node="$2" -v ms="$(now_ms)" -v metric="$metric" '
    /^jvm_gc_memory_allocated_bytes_total|^jvm_memory_used_bytes.*Eden/ { sum["allocated"] += $NF }
    $0 ~ metric { sum["units"] += $NF }
    /^gq_partition_proposed_entries_total/ { sum["entries"] += $NF }
    END { for (counter in sum) printf "%s %s %s %.0f %s\n", build, counter, node, sum[counter], ms }' "$work/metrics"
}

sample_process() {
  { cat "/proc/$3"/task/*/status 2> /dev/null || true; cat "/proc/$3/io"; echo "stat $(sed 's/.*) //' "/proc/$3/stat")"
    echo "shim $(od -An -td8 "$work/counts/$3")"; } |
    awk -v build="$1" -v node="$2" -v ms="$(now_ms)" -v tick="$(getconf CLK_TCK)" '
      function emit(counter, source, value) { printf "%s %s %s %.0f %s\n", build, counter, source, value, ms }
      $1 == "Pid:" { thread = $2 }
      $1 == "voluntary_ctxt_switches:" { emit("wakeups", node "/" thread, $2) }
      $1 == "write_bytes:" { emit("written", node, $2) }
      $1 == "syscw:" { writes = $2 }
      $1 == "stat" { emit("cpu", node, ($13 + $14) * 1e6 / tick) }
      $1 == "shim" { emit("syncs", node, $2); emit("writes", node, writes + $3) }'
}

# measure <phase> <seconds>: the scrapes stay outside the interval in which the processes are observed.
measure() {
  { for_brokers sample_metrics; for_brokers sample_process; } | sed "s/^/$1 before /" >> "$work/samples"
  sleep "$2"
  { for_brokers sample_process; for_brokers sample_metrics; } | sed "s/^/$1 after /" >> "$work/samples"
}

# post_repeatedly <path> <body>: curl expands the range in the fragment, and sends all requests on one connection.
post_repeatedly() {
  exec setsid curl --silent --show-error --fail --fail-early --json "$2" "http://127.0.0.1:$(http_port 1)/api/v1/$1#[1-1000000000]" > /dev/null
}

# start_load <build's directory>: Linux shares the processors between sessions first, and each broker has its own.
start_load() {
  local seconds=$((warm_up + time + 300)) pace=(--rate "$rate")
  local common=(--size "$size" --warm-up 0s --time "${seconds}s" --bootstrap "127.0.0.1:$(grpc_port 1)")
  [ "$rate" -gt 0 ] || pace+=(--in-flight 1)
  case $load in
    produce) exec setsid "$1/bin/gq" bench produce --topic cost --producers "$producers" --linger 0ms "${pace[@]}" "${common[@]}" ;;
    tail) exec setsid "$1/bin/gq" bench e2e --topic cost --linger 0ms --rate "$rate" "${common[@]}" ;;
    consume) exec setsid "$1/bin/gq" bench consume --partitions "$partitions" "${common[@]}" ;;
    rest-produce) post_repeatedly topics/cost/records '{"value":"hello"}' ;;
    rest-enqueue) post_repeatedly queues/jobs/jobs '{"type":"welcome","payload":{"user":4711}}' ;;
    *)
      exec setsid "$JAVA" "${options[@]}" -cp "${jar[0]}:$target/lib/*" io.gq.bench.compare.KafkaCostLoad \
        "$load" "127.0.0.1:$(kafka_port 1)" cost "$partitions" "$size" "$rate" "$seconds"
      ;;
  esac
}

mkdir "$work/counts"
cc -O2 -shared -fPIC -o "$work/syscalls.so" "$GQ_ROOT/bench/syscalls.c"
build_missing
if [[ $load == kafka-* ]]; then
  # shellcheck disable=SC2034 # read by prepare.sh
  train=false
  . "$GQ_ROOT/bench/compare/prepare.sh"
fi
retention=()
[ "$load" != kafka-produce ] || retention=(--config "retention_bytes=$((2048 / partitions))MB")
for build in "${!builds[@]}"; do
  select_build "$build"
  say "starting ${builds[build]} ..."
  LD_PRELOAD=$work/syscalls.so COST_COUNTS=$work/counts COST_SYNC_DELAY_MS=$delay GQ_JIT=${GQ_JIT:-full} \
    "${builds[build]}/scripts/start-cluster.sh" --nodes "$brokers" --dir "$DIR" --port-offset "$OFFSET" > "$work/start.log" 2>&1 ||
    { cat "$work/start.log" >&2; fail "the cluster did not start"; }
  "${builds[build]}/bin/gq-admin" create-topic cost --partitions "$partitions" --replicas "$brokers" ${retention[@]+"${retention[@]}"} \
    --bootstrap "127.0.0.1:$(grpc_port 1)" --timeout 10m > /dev/null
  [ "$load" != rest-enqueue ] ||
    "${builds[build]}/bin/gq-admin" create-queue jobs --jobs --partitions "$partitions" --bootstrap "127.0.0.1:$(grpc_port 1)" > /dev/null
done

say "warming up for $warm_up s, then measuring for $time s ..."
for build in "${!builds[@]}"; do
  select_build "$build"
  start_load "${builds[build]}" > "$work/load$build.log" 2>&1 &
  loads+=($!)
done
sleep "$warm_up"
measure load "$time"
for build in "${!builds[@]}"; do
  kill -0 "${loads[build]}" 2> /dev/null || { cat "$work/load$build.log" >&2; fail "the load on ${builds[build]} has failed"; }
done
stop_loads
sleep 3 # until the groups are suspended
measure idle $((time / 2))

awk -v builds=${#builds[@]} -v unit="$unit" -v per_unit="$per_unit" '
  { counter = $1 " " $3 " " $4; source = counter " " $5; broker = counter " " substr($5, 1, 1) }
  $2 == "before" { start[source] = $6; since[broker] = $7 }
  $2 == "after" { rate[counter] += ($6 - start[source]) * 1000 / ($7 - since[broker]) }
  function units(build) { return rate["load " build " units"] / per_unit }
  function value(counter, build) {
    if (counter == "units") return units(build)
    return units(build) == 0 ? 0 : (rate["load " build " " counter] - rate["idle " build " " counter]) / units(build)
  }
  function row(title, counter, digits) {
    printf "%-36s%12." digits "f", title, value(counter, 0)
    if (builds > 1) printf "%12." digits "f%8.2f", value(counter, 1), value(counter, 1) == 0 ? 0 : value(counter, 0) / value(counter, 1)
    print ""
  }
  END {
    printf "%-36s%12s%s\n", "", "This build", (builds > 1 ? "    Baseline   Ratio" : "")
    row(unit == "MB" ? "MB per second" : toupper(substr(unit, 1, 1)) substr(unit, 2) "s per second", "units", 0)
    row("Raft entries per " unit, "entries", 2)
    row("Wake-ups per " unit, "wakeups", 1)
    row("Write calls per " unit, "writes", 1)
    row("Syncs per " unit, "syncs", 2)
    row("Bytes written per " unit, "written", 0)
    row("Allocated bytes per " unit, "allocated", 0)
    row("CPU microseconds per " unit, "cpu", 0)
  }' "$work/samples"
