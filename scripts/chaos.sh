#!/usr/bin/env bash
# Hurts a cluster of its own by a seeded schedule and judges what its clients were told. See docs/internals/testing.md.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/../tools/s3-server.sh"

usage() {
  cat <<'U'
usage: chaos.sh [--duration S] [--faults KIND,...] [--with OPTION,...] [--once] [--seed N] [--dir DIR] [--rate R]
                [--partitions P] [--port-offset P] [--loopback] [--s3 PORT] [--no-fsync] [--keep] [-o text|json]
       chaos.sh --matrix short|long --out DIR [--only CELL,...] [--cell-seconds S] [...]
       chaos.sh --list

Starts three brokers and injects faults while clients produce and consume. It then removes the faults and checks every replica against
the responses that the clients received. As root, each broker gets its own network namespace and a small file system; otherwise the
brokers run on loopback.

  --with       Add workloads or change the cluster, for example with secure,five-brokers,routes. --list describes the options.
  --s3 PORT    Keep the objects of --with tiered in a MinIO server on this loopback port, instead of a directory. Needs micromamba.
  --matrix     Run each cell of a fault matrix and print a table. Cells that already have a result in the --out directory are skipped.
  --dir DIR    Working directory (default: target/chaos in the project).
  -o json      Print a final line {seed, faults, ok, failed, unknown, lost, duplicated, reordered, divergent, longest_gap_ms, ...}.
  --help-all   Describe all options.

Exit codes: 0 passed; 1 records were lost, duplicated, reordered or divergent; 2 usage error; 3 inconclusive run; 4 the tool failed.
U
}

arguments=() dir=$GQ_ROOT/target/chaos s3_port=
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --help-all) arguments+=(--help); shift ;;
    --dir) [ $# -ge 2 ] || usage_error "$1 needs a value"; dir=$2; shift 2 ;;
    --s3) [ $# -ge 2 ] || usage_error "$1 needs a value"; s3_port=$2; shift 2 ;;
    *) arguments+=("$1"); shift ;;
  esac
done

built=$GQ_ROOT/tests/chaos/target
newest() { find "$GQ_ROOT"/*/src/main "$GQ_ROOT"/tests/chaos/src/main "$GQ_ROOT"/tests/cluster/src/main -type f -newer "$1" 2> /dev/null | head -n 1; }
mark=$built/built
if [ ! -d "$built/lib" ] || [ ! -e "$mark" ] || [ -n "$(newest "$mark")" ]; then
  command -v mvn > /dev/null || fail "Maven is needed to build tests/chaos, but mvn is not on the PATH"
  say "building tests/chaos ..."
  # shellcheck disable=SC2086  # meant to be split
  (cd "$GQ_ROOT" && mvn -q -B -DskipTests -Djacoco.skip ${GQ_MVN_OPTS:-} -pl tests/chaos -am package) >&2 || { say "the build failed"; exit 4; }
  touch "$mark"
fi
unset GQ_MVN_OPTS # brokers take GQ_… for settings of theirs
home=$GQ_ROOT main=io.gq.chaos.ChaosCommand
set -- --dir "$dir" ${arguments[@]+"${arguments[@]}"}
if [ -n "$s3_port" ]; then
  s3_dir=$(mktemp -d)
  trap 'kill $(jobs -p) 2> /dev/null || true; wait; rm -rf "$s3_dir"' EXIT
  start_s3 "$s3_dir" "$s3_port"
  set -- "$@" --bucket s3://backups/tiered
  (. "$GQ_ROOT/bin/launch.sh")
  exit
fi
. "$GQ_ROOT/bin/launch.sh"
