#!/usr/bin/env bash
# The image's health check: exits with 0 if the broker is ready, whether its HTTP listener uses TLS or not.
#
# usage: healthcheck.sh [PORT]
# If the listener requires a client certificate, name one in GQ_TLS_CERT and GQ_TLS_KEY.
set -u
# shellcheck source=../scripts/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../scripts/lib.sh"
port=${1:-8081}

http_get "$port" /health/ready 2> /dev/null
case $? in
  0) exit 0 ;;
  22) exit 1 ;;
esac

# The certificate is not verified: it does not name loopback, and the check sends no secret.
response=$(printf 'GET /health/ready HTTP/1.0\r\nHost: localhost\r\n\r\n' |
  timeout 4 openssl s_client -quiet -connect "127.0.0.1:$port" ${GQ_TLS_CERT:+-cert "$GQ_TLS_CERT" -key "${GQ_TLS_KEY:-}"} 2> /dev/null)
[ -n "$response" ] || fail "no response on port $port, with or without TLS"
echo "${response#*$'\r\n\r\n'}"
[[ $response == HTTP/1.?\ 200* ]]
