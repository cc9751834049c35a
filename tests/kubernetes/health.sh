# shellcheck shell=bash
# The image's health check against a real broker, whose HTTP listener uses TLS and requires a certificate.

check_health() {
  local keys=$WORK/health check=("$GQ_ROOT/docker/healthcheck.sh" "$(http_port 1)") listener settings=() broker
  "$GQ_ROOT/scripts/make-certificates.sh" "$keys" broker > /dev/null
  for listener in "grpc $(grpc_port 1)" "raft $(raft_port 1)" "raft_replicated $(replicated_port 1)" "controller $(controller_port 1)" \
    "http $(http_port 1)"; do
    settings+=(--set "listeners.${listener% *}.bind=127.0.0.1:${listener#* }")
  done
  rejected "no response" "${check[@]}"
  GQ_JIT=quick background health "$GQ_ROOT/bin/gq-broker" --data-dir "$keys/data" "${settings[@]}" --set "controllers=1@127.0.0.1:$(grpc_port 1)" \
    --set listeners.http.protocol=tls --set "listeners.http.tls.cert_file=$keys/broker.crt" --set "listeners.http.tls.key_file=$keys/broker.key" \
    --set "listeners.http.tls.ca_file=$keys/ca.crt"
  broker=$!
  await "a healthy broker" env "GQ_TLS_CERT=$keys/broker.crt" "GQ_TLS_KEY=$keys/broker.key" "${check[@]}"
  rejected "no response" "${check[@]}"
  kill "$broker"
  wait "$broker" || true
  passed "the image's health check follows the listener's protocol"
}
