#!/usr/bin/env bash
# The same load on queues of gq, NATS JetStream and RabbitMQ, side by side; queues.sh --help says how. Needs Maven, and the servers of
# the other two on the PATH.
#   JAVA_HOME   the JDK of brokers and clients (else the newest one found)
set -euo pipefail

. "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/prepare.sh"
export GQ_JIT=${GQ_JIT:-full} # as on a deployed broker; the other systems also run with their optimizing compilers

# Debian's nats-server lies where only root looks for programs, and what its rabbitmq package puts on the PATH runs only for root.
PATH="$PATH:/usr/sbin"
nats=$(command -v nats-server || true) nats_version=""
rabbit=$(command -v rabbitmq-server || true)
if [ -x /usr/lib/rabbitmq/bin/rabbitmq-server ] && [ "$rabbit" = /usr/sbin/rabbitmq-server ]; then
  rabbit=/usr/lib/rabbitmq/bin/rabbitmq-server
fi

if [ -n "$nats" ]; then
  nats_version=$("$nats" --version | sed 's/.*v\([0-9]\)/\1/')
else
  echo "note: no nats-server on the PATH, so NATS is left out; Debian's package is nats-server" >&2
fi
if [ -n "$rabbit" ]; then
  rabbit=$(dirname "$rabbit")
else
  echo "note: no rabbitmq-server on the PATH, so RabbitMQ is left out; Debian's and conda-forge's package is rabbitmq-server" >&2
fi

exec "$JAVA" "${options[@]}" -cp "${jar[0]}:$target/lib/*" io.gq.bench.compare.CompareQueues \
  --home "$home" --nats-server "$nats" --nats-version "$nats_version" --rabbitmq-bin "$rabbit" \
  ${dir[@]+"${dir[@]}"} "$@"
