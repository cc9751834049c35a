#!/usr/bin/env bash
# The latency of reading from a follower and from the leader; see follower-reads.sh --help. Needs Maven.
#   JAVA_HOME   the JDK of brokers and clients (else the newest one found)
set -euo pipefail

# shellcheck disable=SC2034 # read by prepare.sh
train=false # it would take longer than the measurement, and both reads have the same warm-up
. "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/prepare.sh"

exec "$JAVA" "${options[@]}" -cp "${jar[0]}:$target/lib/*" io.gq.bench.compare.CompareFollowerReads \
  --home "$home" ${dir[@]+"${dir[@]}"} "$@"
