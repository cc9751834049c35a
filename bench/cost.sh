#!/usr/bin/env bash
# Counts what a record costs the brokers. Unlike a rate, a count does not depend on the speed of the machine.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../scripts/lib.sh"

usage() {
  cat <<'U'
usage: cost.sh [--baseline DIR] [--rate N] [--producers N] [--partitions N] [--size SIZE] [--sync-delay MS] [--warm-up S] [--time S]
               [--port-offset P]

Starts three brokers in a temporary directory and produces records without linger. Prints the thread wake-ups, write calls, syncs,
allocated bytes and CPU time per record, for all brokers together and minus their idle rates. Write calls include socket sends.
On a saturated machine, records share Raft entries, which lowers every count; the output shows how far.

  --baseline DIR    Run the build in DIR at the same time, under the same load, so that both see the same machine.
  --rate N          Records per second (default: 200). With 0, each producer keeps one record in flight.
  --producers N     Number of producers (default: 1).
  --partitions N    Number of partitions (default: 6).
  --size SIZE       Size of a record (default: 1KB).
  --sync-delay MS   Add this to every sync, to simulate a slow disk (default: 0).
  --warm-up S       Seconds of load before the measurement (default: 60).
  --time S          Seconds of measurement (default: 20). The idle rates are then measured for half as long.
  --port-offset P   Add P to every port, and P + 500 to those of the baseline (default: 3000).

Needs Linux and a C compiler. The brokers run with the optimizing compiler unless GQ_JIT is quick, which warms up much sooner.
U
}

baseline="" rate=200 producers=1 partitions=6 size=1KB delay=0 warm_up=60 time=20 first_offset=3000
while [ $# -gt 0 ]; do
  case $1 in -h | --help) usage; exit 0 ;; esac
  case $1 in
    --baseline) baseline=${2:-} ;;
    --rate) rate=${2:-} ;;
    --producers) producers=${2:-} ;;
    --partitions) partitions=${2:-} ;;
    --size) size=${2:-} ;;
    --sync-delay) delay=${2:-} ;;
    --warm-up) warm_up=${2:-} ;;
    --time) time=${2:-} ;;
    --port-offset) first_offset=${2:-} ;;
    *) usage_error "$1: unknown option" ;;
  esac
  [ -n "${2:-}" ] || usage_error "$1 needs a value"
  shift 2
done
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

REPLICAS=3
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
    for node in 1 2 3; do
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
  awk -v build="$1" -v node="$2" -v ms="$(now_ms)" '
    /^jvm_gc_memory_allocated_bytes_total|^jvm_memory_used_bytes.*Eden/ { sum["allocated"] += $NF }
    /^gq_partition_committed_records_total/ { sum["records"] += $NF }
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

mkdir "$work/counts"
cc -O2 -shared -fPIC -o "$work/syscalls.so" "$GQ_ROOT/bench/syscalls.c"
build_missing
for build in "${!builds[@]}"; do
  select_build "$build"
  say "starting ${builds[build]} ..."
  LD_PRELOAD=$work/syscalls.so COST_COUNTS=$work/counts COST_SYNC_DELAY_MS=$delay GQ_JIT=${GQ_JIT:-full} \
    "${builds[build]}/scripts/start-cluster.sh" --dir "$DIR" --port-offset "$OFFSET" > "$work/start.log" 2>&1 ||
    { cat "$work/start.log" >&2; fail "the cluster did not start"; }
  "${builds[build]}/bin/gq-admin" create-topic cost --partitions "$partitions" --replicas "$REPLICAS" \
    --bootstrap "127.0.0.1:$(grpc_port 1)" --timeout 10m > /dev/null
done

say "warming up for $warm_up s, then measuring for $time s ..."
pace=(--rate "$rate")
[ "$rate" -gt 0 ] || pace+=(--in-flight 1)
for build in "${!builds[@]}"; do
  select_build "$build"
  # Linux shares the processors between sessions first, and each broker has its own.
  setsid "${builds[build]}/bin/gq" bench produce --topic cost --size "$size" --producers "$producers" --linger 0ms "${pace[@]}" --warm-up 0s \
    --time "$((warm_up + time + 300))s" --bootstrap "127.0.0.1:$(grpc_port 1)" > "$work/load$build.log" 2>&1 &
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

awk -v builds=${#builds[@]} -v replicas="$REPLICAS" '
  { counter = $1 " " $3 " " $4; source = counter " " $5; broker = counter " " substr($5, 1, 1) }
  $2 == "before" { start[source] = $6; since[broker] = $7 }
  $2 == "after" { rate[counter] += ($6 - start[source]) * 1000 / ($7 - since[broker]) }
  function records(build) { return rate["load " build " records"] / replicas }
  function value(counter, build) {
    if (counter == "records") return records(build)
    return records(build) == 0 ? 0 : (rate["load " build " " counter] - rate["idle " build " " counter]) / records(build)
  }
  function row(title, counter, digits) {
    printf "%-28s%12." digits "f", title, value(counter, 0)
    if (builds > 1) printf "%12." digits "f%8.2f", value(counter, 1), value(counter, 1) == 0 ? 0 : value(counter, 0) / value(counter, 1)
    print ""
  }
  END {
    printf "%-28s%12s%s\n", "", "This build", (builds > 1 ? "    Baseline   Ratio" : "")
    row("Records per second", "records", 0)
    row("Raft entries per record", "entries", 2)
    row("Wake-ups per record", "wakeups", 1)
    row("Write calls per record", "writes", 1)
    row("Syncs per record", "syncs", 2)
    row("Allocated bytes per record", "allocated", 0)
    row("CPU microseconds per record", "cpu", 0)
  }' "$work/samples"
