#!/usr/bin/env bash
# Records how a broker runs under load, so that brokers started later know from their first second what is worth compiling.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
. "$GQ_ROOT/bin/java-home.sh"

usage() {
  cat <<'U'
usage: train-broker.sh [--seconds S] [--port-offset P] [--if-needed]

Creates an ahead-of-time cache of loaded classes and method profiles (JEP 514 and 515), which shortens a broker's warm-up. It runs a
temporary cluster through two workloads and a failover, and saves the cache as gq-broker.aot (about 110 MB) in $CACHE_DIRECTORY or
next to the broker's jar, where bin/gq-broker finds it. It needs JDK 25 or newer, 3 GB of memory and 60 * S MB of temporary files, and
takes about 2 * S + 140 seconds. Run it again after each build and each update of the JDK.

  --seconds S       Duration of each workload (default: 12).
  --port-offset P   Add P to every port of the temporary cluster (default: 700).
  --if-needed       Do nothing if the JDK is older, or accepts the existing cache.
U
}

SECONDS_EACH=12 OFFSET=700 IF_NEEDED=false
while [ $# -gt 0 ]; do
  case $1 in
    --seconds | --port-offset) [ $# -ge 2 ] || usage_error "$1 needs a value" ;;
  esac
  case $1 in
    --seconds) SECONDS_EACH=$2; shift 2 ;;
    --port-offset) OFFSET=$2; shift 2 ;;
    --if-needed) IF_NEEDED=true; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --seconds "$SECONDS_EACH" 1 3600
whole_number --port-offset "$OFFSET" 0 56000
gq_find_java
if [ "$JAVA_MAJOR" -lt 25 ]; then
  if $IF_NEEDED; then say "Java $JAVA_MAJOR has no ahead-of-time cache"; exit 0; fi
  fail "java: $JAVA, version $JAVA_MAJOR (expected: JDK 25 or newer; set JAVA_HOME)"
fi
build_missing

cache="${CACHE_DIRECTORY:-$(programs broker)}/gq-broker.aot"
[ -w "${cache%/*}" ] || fail "cannot write to ${cache%/*}; set CACHE_DIRECTORY here and for the broker"
if $IF_NEEDED && gq_of_this_build "$cache" "$(programs broker)" &&
  GQ_JAVA_OPTS='' JVM_RECORDING='' JAVA_TOOL_OPTIONS=-XX:AOTMode=on "$GQ_ROOT/bin/gq-broker" --help > /dev/null 2>&1; then
  say "$cache is up to date"
  exit 0
fi

work=$(mktemp -d)
DIR="$work/cluster"
# shellcheck disable=SC2317  # called by the trap
end() {
  "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$DIR" > /dev/null 2>&1 || true
  rm -rf "$work"
}
trap end EXIT

bootstrap=""
for node in 1 2 3; do bootstrap="$bootstrap${bootstrap:+,}127.0.0.1:$(grpc_port "$node")"; done
export GQ_BOOTSTRAP=$bootstrap GQ_JIT=full # only then are method profiles collected

rm -f "$cache"
say "starting three brokers (port offset $OFFSET) ..."
JVM_RECORDING="-XX:AOTCacheOutput=$work/%p.aot" \
  "$GQ_ROOT/scripts/start-cluster.sh" --dir "$DIR" --port-offset "$OFFSET" > /dev/null
say "producing small records for ${SECONDS_EACH} s ..."
"$GQ_ROOT/bin/gq" bench e2e --rate 1000 --warm-up 1s --time "${SECONDS_EACH}s" > /dev/null 2>&1
say "producing large batches for ${SECONDS_EACH} s ..."
"$GQ_ROOT/bin/gq" bench produce --rate 15000 --warm-up 1s --time "${SECONDS_EACH}s" > /dev/null 2>&1

# With few partitions, creating and electing them would be too rare to be compiled.
say "creating 1,000 partitions, and killing and restarting a broker ..."
first=()
for node in 1 2 3; do first[node]=$(pid_of "$node"); done
"$GQ_ROOT/scripts/failover-drill.sh" --dir "$DIR" --trials 1 --partitions 1000 --rate 200 --settle-seconds 5 > "$work/drill.log" 2>&1 ||
  { tail -n "$GQ_LINES" "$work/drill.log" >&2; fail "the drill failed; its output is above"; }

survivor=""
for node in 1 2 3; do [ "$(pid_of "$node" || true)" != "${first[$node]}" ] || survivor=$node; done
[ -n "$survivor" ] || fail "no broker survived the drill"
say "stopping broker $survivor and waiting for its cache ..."
kill -TERM "${first[$survivor]}"
made="$work/pid${first[$survivor]}.aot"
for _ in $(seq 1 120); do
  # written by a process that the broker started at its end: whole when its size no longer changes
  if [ -s "$made" ] && [ ! -e "$made.config" ] && [ -z "$(find "$made" -newermt '2 seconds ago')" ]; then
    mv "$made" "$cache.new" # a copy, if it crosses file systems
    mv "$cache.new" "$cache"
    say "created $cache ($(du -m "$cache" | cut -f1) MB)"
    exit 0
  fi
  sleep 1
done
fail "the JVM wrote no cache within 120 s; check GQ_JAVA_OPTS for conflicting options"
