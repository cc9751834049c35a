# shellcheck shell=bash
# The identity provider and the enforced TLS cluster of tests/oidc/check.sh, which sources this file in its work folder.

# start_provider <lifetime of its tokens in seconds> <client>...
start_provider() {
  local port=$((8500 + OFFSET))
  ISSUER=http://127.0.0.1:$port
  CLIENT_SECRET=$(openssl rand -hex 16)
  export TOKEN_URL=$ISSUER/token CLIENT_SECRET
  node "$GQ_ROOT/tests/oidc/provider.js" "$port" "$@" > provider.log 2>&1 &
  PROVIDER_PID=$!
  within 60 grep -q listening provider.log
}

rotate_key() { kill -HUP "$PROVIDER_PID"; }

stop_provider() {
  kill "$PROVIDER_PID"
  wait "$PROVIDER_PID" || true
}

# fetch_token <client>: writes CLIENT.jwt.
fetch_token() {
  curl --silent --show-error --fail --noproxy '*' --config - --data 'grant_type=client_credentials&scope=gq' "$TOKEN_URL" \
    <<< "user = $1:$CLIENT_SECRET" | jq -er .access_token > "$1.jwt"
}

# start-cluster.sh checks readiness without TLS, so the HTTP listeners stay on plain loopback.
start_brokers() (
  local listener
  for listener in GRPC KAFKA RAFT RAFT_REPLICATED CONTROLLER; do
    export "GQ_LISTENERS_${listener}_PROTOCOL=tls" "GQ_LISTENERS_${listener}_TLS_CA_FILE=$GQ_TLS_CA" \
      "GQ_LISTENERS_${listener}_TLS_CERT_FILE=$WORK/keys/broker.crt" "GQ_LISTENERS_${listener}_TLS_KEY_FILE=$WORK/keys/broker.key"
  done
  # kafkajs rejoins its group when a leader changes, which would count as a rebalance. So neither a short stall on a busy machine nor
  # leader balancing may move a leader.
  export GQ_MESH_SILENCE=2s GQ_MESH_SILENCE_MAX=2s GQ_BALANCE_ENABLED=false
  GQ_PEER_IDENTITIES=broker GQ_LISTENERS_GRPC_TLS_CLIENT_AUTH=optional GQ_LISTENERS_KAFKA_TLS_CLIENT_AUTH=none \
    GQ_SECURITY_MODE=enforced GQ_SECURITY_ADMIN_PASSWORD_FILE=$WORK/admin.password \
    "$GQ_ROOT/scripts/start-cluster.sh" --nodes 3 --dir "$DIR" --port-offset "$OFFSET" --timeout 180 >> cluster.log
)

stop_brokers() { "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$DIR" >> cluster.log; }

admin() { GQ_USER=admin GQ_PASSWORD_FILE=admin.password "$GQ_ROOT/bin/gq-admin" "$@" --timeout 60s; }

# rest <node> <token file> <method> <path> [body]
rest() {
  curl --silent --fail-with-body --noproxy '*' --config - --header 'Content-Type: application/json' --request "$3" --data "${5:-}" \
    "http://127.0.0.1:$(http_port "$1")/api/v1$4" <<< "oauth2-bearer = $(cat "$2")"
}

# api <method> <path> [body]: as the superuser.
api() { rest 1 admin.token "$@"; }

# The provider's clients get their permissions only through the role in their tokens.
create_cluster() {
  local node
  "$GQ_ROOT/scripts/make-certificates.sh" --days 1 keys broker,localhost,127.0.0.1 > /dev/null
  openssl rand -hex 12 > admin.password
  export GQ_TLS_CA=$WORK/keys/ca.crt KAFKA_BOOTSTRAP="" GQ_HTTP_URL=""
  start_brokers
  attach
  for node in $(members); do
    KAFKA_BOOTSTRAP+=${KAFKA_BOOTSTRAP:+,}127.0.0.1:$(kafka_port "$node")
    GQ_HTTP_URL+=${GQ_HTTP_URL:+,}http://127.0.0.1:$(http_port "$node")
  done
  admin create-token admin --token-out admin.token
  admin set-issuer corp --url "$ISSUER" --audience gq --roles-claim groups --clock-skew 0
  admin grant Role:corp:apps --operation read,write --topic '*' --group '*'
  admin grant Role:corp:apps --deny --operation write --topic forbidden
} >> cluster.log
