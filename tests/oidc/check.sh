#!/usr/bin/env bash
# Checks OpenID Connect with a real provider and real clients, against a temporary cluster on loopback. Its parts are in tests/oidc.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/../kafka/harness.sh"
. "$(dirname "${BASH_SOURCE[0]}")/servers.sh"
. "$(dirname "${BASH_SOURCE[0]}")/clients.sh"
. "$(dirname "${BASH_SOURCE[0]}")/counts.sh"

usage() {
  cat <<U
usage: tests/oidc/check.sh [--short]

Runs Kafka clients, the Java SDK and job workers on an enforced TLS cluster of three brokers, across ten expiries of 30-second tokens
from oidc-provider and a rotation of its key. Counts duplicates, missing records, rebalances and repeated attempts. Then stops the
provider, restarts every broker, and logs in with a token that is still valid.

  --short           Use three expiries of 10-second tokens.

Needs curl, jq, openssl, micromamba, npm and Maven on the PATH. The clients are installed into $TOOL_CACHE and node_modules on first use.
Exit codes: 0 all checks passed; 1 a check failed or could not run; 2 usage error.
U
}

lifetime=30 expiries=10
while [ $# -gt 0 ]; do
  case $1 in
    --short) lifetime=10 expiries=3; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
claim_offset
for tool in curl jq openssl; do require "$tool"; done
unset GQ_USER GQ_PASSWORD_FILE GQ_TOKEN GQ_TOKEN_FILE GQ_TLS_CERT GQ_TLS_KEY
export no_proxy=127.0.0.1 HOLD_MS=$((lifetime * 1200))

# eventually <seconds> <command>...
eventually() {
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.3
  done
}
within() { eventually "$@" || fail "not true within $1 s: ${*:2}"; }
step() { printf '%3d s  %s\n' "$SECONDS" "$*"; }

run_clients() {
  local name
  for name in "${CLIENTS[@]}"; do start_client "$name"; done
  for name in "${CLIENTS[@]}"; do within 120 has_reported "$name" received; done
  record_epochs
  fetch_token witness
  rest 1 witness.jwt GET /topics > /dev/null || fail "a new token is rejected"

  step "running ${#CLIENTS[@]} clients across $expiries expiries of $lifetime-second tokens"
  sleep $((lifetime * expiries / 2))
  step "rotating the provider's key"
  rotate_key
  touch rotated
  sleep $((lifetime * expiries / 2))

  touch stop
  for name in "${CLIENTS[@]}"; do
    # The counts explain a client that does not finish.
    eventually 30 has_reported "$name" stopped && eventually 30 is_drained "$name" || echo "failed to finish" >> "$name.out"
  done
}

# If the brokers accepted expired tokens, the counts would prove nothing.
check_expiry_is_real() {
  local node
  for node in $(members); do
    [ "$(rest "$node" witness.jwt GET /topics | jq -r .name)" = LOGIN_EXPIRED ] || fail "broker$node does not reject an expired token"
  done
}

# sees_topics <where> <command>...: only a user with the role may see any.
sees_topics() { [[ $("${@:2}") == *kafkajs* ]] || fail "the token does not log in to $1"; }

check_restart_without_provider() {
  local node
  fetch_token survivor
  stop_provider
  stop_brokers
  start_brokers
  for node in $(members); do
    sees_topics "broker$node on REST" rest "$node" survivor.jwt GET /topics
    GQ_TOKEN_FILE=survivor.jwt sees_topics "broker$node on gRPC" \
      "$GQ_ROOT/bin/gq-admin" list-topics --bootstrap "127.0.0.1:$(grpc_port "$node")" --timeout 30s
    sees_topics "broker$node on Kafka" "$PYTHON" "$GQ_ROOT/tests/oidc/kafka_login.py" "127.0.0.1:$(kafka_port "$node")" survivor.jwt
  done
}

# Every JWT starts with eyJ in its header and in its claims.
check_no_secret_is_logged() {
  ! grep -lE "$CLIENT_SECRET|eyJ[[:alnum:]_-]+\.eyJ" ./*.log ./*.out "$DIR"/logs/* "$DIR"/broker*/audit.log >&2 ||
    fail "these logs contain a token or the client secret"
}

prepare
install_node_modules >&2
build_missing
cd "$WORK"
DIR=$WORK/gq

step "starting the provider and the cluster in $WORK"
start_provider "$lifetime" "${CLIENTS[@]}" witness
build_clients
create_cluster
create_resources 10000
run_clients
check_counts "$expiries"
kill_clients
check_expiry_is_real
step "stopping the provider, and restarting every broker"
check_restart_without_provider
check_no_secret_is_logged
step "passed: a token from before the restart logs in to every broker on REST, gRPC and Kafka"
