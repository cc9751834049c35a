#!/usr/bin/env bash
# The throughput of brokers that lack CPU; see overload.sh --help. Needs Maven, and the right to create control groups.
#   JAVA_HOME   the JDK of brokers and clients (else the newest one found)
set -euo pipefail

# shellcheck disable=SC2034 # read by prepare.sh
train=false # every figure is a ratio between warm brokers
. "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/prepare.sh"

exec "$JAVA" "${options[@]}" -cp "${jar[0]}:$target/lib/*" io.gq.bench.compare.CompareOverload \
  --home "$home" ${dir[@]+"${dir[@]}"} "$@"
