#!/usr/bin/env bash
# Checks logins, ACLs, quotas and certificate renewal with real clients, against temporary clusters on loopback.
# shellcheck disable=SC2317  # the checks are called by name
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"
. "$GQ_ROOT/bin/java-home.sh"

usage() {
  cat <<U
usage: tests/security/check.sh [--short]

Starts an open cluster and then one with TLS, switches that one to enforced mode, and runs ten checks with gq, gq-admin, kcat,
Kafka's command-line tools, curl and OpenSSL. It stops at the first check that fails.

  --short           Use one broker instead of three, and gq-admin instead of Kafka's tools.

Needs kcat, curl, jq and openssl on the PATH. Without --short, Maven installs Kafka's tools into $TOOL_CACHE on first use.
Exit codes: 0 all checks passed; 1 a check failed or could not run; 2 usage error.
U
}

short=false NODES=3
while [ $# -gt 0 ]; do
  case $1 in
    --short) short=true NODES=1; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
claim_offset
for tool in kcat curl jq openssl; do require "$tool"; done
gq_find_java || exit 1
$short || KAFKA_JARS=$(kafka_jars)

WORK=$(mktemp -d "${TMPDIR:-/tmp}/gq-security.XXXXXX")
clean_up() {
  local status=$? job cluster
  touch "$WORK/stop"
  for job in $(jobs -p); do kill "$job" 2> /dev/null || true; done
  for cluster in open secure; do
    "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$WORK/$cluster" --timeout 0 > /dev/null 2>&1 || true
  done
  if [ "$status" -eq 0 ]; then
    rm -rf "$WORK"
  else
    { echo FAILED; tail -n 20 "$WORK/check-$number.log"; echo "Logs and data are left in $WORK"; } >&4
  fi
}
number=0
exec 4>&2 # a check that fails still has its output redirected
trap clean_up EXIT
trap 'exit 130' INT TERM HUP
cd "$WORK"

PATH=$GQ_ROOT/bin:$PATH
unset GQ_USER GQ_PASSWORD_FILE GQ_TOKEN GQ_TLS_CA GQ_TLS_CERT GQ_TLS_KEY
export GQ_BOOTSTRAP=127.0.0.1:$((9092 + OFFSET))
KAFKA=localhost:$(kafka_port 1)
HTTP=http://127.0.0.1:$(http_port 1)
ADMIN_PASSWORD=$(openssl rand -hex 12) ALICE_PASSWORD=$(openssl rand -hex 12) WRONG_PASSWORD=$(openssl rand -hex 12)
echo "$ADMIN_PASSWORD" > admin.password
echo "$ALICE_PASSWORD" > alice.password

as() { GQ_USER=$1 GQ_PASSWORD_FILE=$WORK/$1.password "${@:2}"; }
as_broker() { GQ_TLS_CERT=$WORK/keys/broker.crt GQ_TLS_KEY=$WORK/keys/broker.key "$@"; }

# api <method> <path> [body]: as the superuser. Unlike a JVM, curl starts within the second that some checks allow.
api() {
  curl --silent --show-error --fail-with-body --noproxy '*' --header @admin.header --header 'Content-Type: application/json' \
    --request "$1" --data "${3:-}" "$HTTP/api/v1$2"
}
record_count() { api GET "/topics/$1" | jq -e .records; }

# kcat_as <user> <password> <option>...
kcat_as() {
  printf '%s\n' security.protocol=SASL_SSL "ssl.ca.location=$GQ_TLS_CA" sasl.mechanism=SCRAM-SHA-256 "sasl.username=$1" \
    "sasl.password=$2" > kcat.conf
  kcat -F kcat.conf -b "$KAFKA" "${@:3}"
}

# kafka_tool <class> <option>...: as the superuser.
kafka_tool() {
  "$JAVA" -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$KAFKA_JARS/*" "$1" \
    --bootstrap-server "$KAFKA" --command-config admin.properties "${@:2}"
}

# refused <pattern> <command>...: the command must fail with a matching message.
refused() {
  local output
  if output=$("${@:2}" 2>&1); then fail "expected a refusal, but this succeeded: ${*:2}"; fi
  grep -qE -- "$1" <<< "$output" || fail "expected $1, but got: $output"
}

# within <seconds> <command>...
within() {
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    [ "$SECONDS" -lt "$deadline" ] || fail "not true within $1 s: ${*:2}"
    sleep 0.2
  done
}

# Prints numbered lines until the file "stop" appears, and leaves their count in "fed".
feed() {
  local count=0
  until [ -e stop ]; do
    echo "record $((++count))"
    sleep 0.02
  done
  echo "$count" > fed
}
has_more_than() { [ "$(record_count "$1")" -gt "$2" ]; }
has_exited() { ! kill -0 "$1" 2> /dev/null; }

check_demo() {
  "$GQ_ROOT/scripts/start-cluster.sh" --nodes "$NODES" --dir open --port-offset "$OFFSET"
  gq-admin create-topic logs
  "$GQ_ROOT/scripts/stop-cluster.sh" --dir open --timeout 0
}

check_first_superuser() {
  local listener
  "$GQ_ROOT/scripts/make-certificates.sh" --days 1 keys broker,localhost,127.0.0.1
  export GQ_TLS_CA=$WORK/keys/ca.crt
  (
    for listener in GRPC KAFKA RAFT RAFT_REPLICATED CONTROLLER; do
      export "GQ_LISTENERS_${listener}_PROTOCOL=tls" "GQ_LISTENERS_${listener}_TLS_CA_FILE=$GQ_TLS_CA" \
        "GQ_LISTENERS_${listener}_TLS_CERT_FILE=$WORK/keys/broker.crt" "GQ_LISTENERS_${listener}_TLS_KEY_FILE=$WORK/keys/broker.key"
    done
    GQ_PEER_IDENTITIES=broker GQ_LISTENERS_GRPC_TLS_CLIENT_AUTH=optional GQ_LISTENERS_KAFKA_TLS_CLIENT_AUTH=none \
      GQ_LOGGING_LOGGERS=io.gq=debug "$GQ_ROOT/scripts/start-cluster.sh" --nodes "$NODES" --dir secure --port-offset "$OFFSET"
  )
  refused 'GQ-150[01]' gq-admin create-user admin --superuser --password-file admin.password
  as_broker gq-admin create-user admin --superuser --password-file admin.password
  as admin gq-admin set-security-mode enforced --yes
  refused GQ-1500 gq-admin list-topics

  TOKEN=$(as admin gq-admin create-token admin)
  echo "Authorization: Bearer $TOKEN" > admin.header
  cat > admin.properties <<P
security.protocol=SASL_SSL
ssl.truststore.type=PEM
ssl.truststore.location=$GQ_TLS_CA
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="$ADMIN_PASSWORD";
P
}

check_filtered_metadata() {
  local topic listed
  for topic in acme.x acme.quota acme2.x; do api PUT "/topics/$topic" '{"partitions": 1}'; done
  as admin gq-admin create-user alice --password-file alice.password
  as admin gq-admin grant alice --operation read --topic acme. --prefix
  listed=$(kcat_as alice "$ALICE_PASSWORD" -L -J | jq -c '[.topics[].topic] | sort')
  [ "$listed" = '["acme.quota","acme.x"]' ] || fail "alice sees the topics $listed"
}

# failed_login <user>: prints the shortest time in ms that a rejection took, and its text.
# What kcat prints after its own error comes from a login that its exit has cut short.
failed_login() {
  { kcat_as "$1" "$WRONG_PASSWORD" -L -m 2 -X reconnect.backoff.max.ms=100 2>&1 || true; } |
    sed -n '/^% ERROR/,$d; s/.*SASL authentication error: \(.*\) (after \([0-9]*\)ms in state.*/\2 \1/p' | sort -n | sed -n 1p
}

check_uniform_failures() {
  local known_ms known_text unknown_ms unknown_text
  read -r known_ms known_text <<< "$(failed_login alice)"
  read -r unknown_ms unknown_text <<< "$(failed_login nobody)"
  [[ -n $known_text && $known_text == "$unknown_text" ]] || fail "the errors differ: '$known_text' and '$unknown_text'"
  NOTE="$known_ms ms and $unknown_ms ms"
  # Both must be dominated by the broker's fixed delay of 100 ms.
  ((known_ms >= 100 && unknown_ms >= 100 && known_ms < 2 * unknown_ms && unknown_ms < 2 * known_ms)) || fail "the times differ: $NOTE"
}

check_prefixed_acl() {
  refused GQ-1501 as alice gq produce acme.x <<< early
  if $short; then
    as admin gq-admin grant alice --operation write --topic acme. --prefix
  else
    kafka_tool org.apache.kafka.tools.AclCommand --add --allow-principal User:alice --operation Write --topic acme. \
      --resource-pattern-type prefixed
  fi
  as alice gq produce acme.x <<< allowed
  refused GQ-1501 as alice gq produce acme2.x <<< forbidden
  [ "$(record_count acme.x) $(record_count acme2.x)" = "1 0" ] || fail "the topics do not hold exactly the allowed record"
}

check_deny_reaches_producer() {
  local producer count
  feed | as alice gq produce acme.x > producer.out 2>&1 &
  producer=$!
  within 60 has_more_than acme.x 5
  if $short; then
    as admin gq-admin grant alice --deny --operation write --topic acme.x
  else
    kafka_tool org.apache.kafka.tools.AclCommand --add --deny-principal User:alice --operation Write --topic acme.x
  fi
  sleep 1
  count=$(record_count acme.x)
  sleep 0.5
  touch stop
  within 60 has_exited "$producer"
  if wait "$producer" || ! grep -q GQ-1501 producer.out; then fail "the producer was not refused: $(cat producer.out)"; fi
  [ "$(record_count acme.x)" = "$count" ] || fail "records were written more than 1 s after the ACL"
  rm stop
}

check_disable_ends_consumer() {
  local consumer
  as alice gq consume acme.x --from-beginning > consumer.out 2>&1 &
  consumer=$!
  within 60 grep -q allowed consumer.out
  as admin gq-admin disable-user alice
  sleep 1
  api POST /topics/acme.x/records '{"value": "too late"}'
  within 60 has_exited "$consumer"
  if wait "$consumer" || ! grep -q GQ-1500 consumer.out; then fail "the consumer was not refused: $(tail -n 3 consumer.out)"; fi
  ! grep -q 'too late' consumer.out || fail "the consumer received a record more than 1 s after its user was disabled"
  as admin gq-admin enable-user alice
}

check_quota() {
  local rate quota=1048576
  if $short; then
    as admin gq-admin set-quota --user alice --producer-byte-rate $quota
  else
    kafka_tool org.apache.kafka.tools.ConfigCommand --alter --entity-type users --entity-name alice --add-config producer_byte_rate=$quota
  fi
  # The benchmark exits with an error if any record fails.
  as alice gq bench produce --topic acme.quota --in-flight 128 --warm-up 3s --time 5s -o json > bench.json
  rate=$(jq -e '.mb_per_s * 1000000 | floor' bench.json)
  NOTE="$rate bytes/s"
  ((rate * 10 >= quota * 9 && rate * 10 <= quota * 11)) || fail "$NOTE is not within 10% of $quota"
}

# presents <port> <end date>
presents() {
  local found
  found=$({ openssl s_client -connect "127.0.0.1:$1" -alpn h2 -cert keys/broker.crt -key keys/broker.key < /dev/null || true; } 2> /dev/null |
    openssl x509 -noout -enddate) && [ "$found" = "$2" ]
}

check_renewal() {
  local producer begin end node port
  feed | as admin gq produce acme2.x &
  producer=$!
  within 60 has_more_than acme2.x 0
  "$GQ_ROOT/scripts/make-certificates.sh" --days 2 keys broker,localhost,127.0.0.1
  begin=$SECONDS end=$(openssl x509 -noout -enddate -in keys/broker.crt)
  for node in $(seq "$NODES"); do
    for port in grpc kafka raft replicated controller; do
      within $((begin + 30 - SECONDS)) presents "$("${port}_port" "$node")" "$end"
    done
  done
  NOTE="after $((SECONDS - begin)) s"
  within 60 has_more_than acme2.x "$(record_count acme2.x)"
  touch stop
  wait "$producer" || fail "the producer failed"
  [ "$(record_count acme2.x)" = "$(cat fed)" ] || fail "$(cat fed) records were sent, but $(record_count acme2.x) are stored"
}

check_secrets_and_host() {
  local status
  status=$(curl --silent --noproxy '*' --output /dev/null --write-out '%{http_code}' --header 'Host: evil.example' "$HTTP/")
  [ "$status" = 403 ] || fail "a foreign Host header got the status $status"
  "$GQ_ROOT/scripts/stop-cluster.sh" --dir secure
  cat secure/broker*/audit.log | jq -es 'any(.event == "denial" and .principal == "user:alice")' || fail "no denial was audited"
  printf '%s\n' "$ADMIN_PASSWORD" "$ALICE_PASSWORD" "$WRONG_PASSWORD" "${TOKEN##*_}" > secrets
  ! grep -rlF -f secrets secure >&2 || fail "these files contain a password or token"
}

# run <check> <description>
run() {
  local begin=$SECONDS
  NOTE="" number=$((number + 1))
  printf '%2d. %s ... ' "$number" "$2"
  "check_$1" > "check-$number.log" 2>&1
  echo "ok (${NOTE:+$NOTE; }$((SECONDS - begin)) s)"
}

run demo "The demo cluster needs no password"
run first_superuser "Only a broker's certificate creates the first superuser"
run filtered_metadata "kcat lists only the user's topics"
run uniform_failures "A wrong password and an unknown user look alike"
run prefixed_acl "A prefixed ACL covers acme.x but not acme2.x"
run deny_reaches_producer "A deny stops a running producer within 1 s"
run disable_ends_consumer "Disabling a user stops a running consumer within 1 s"
run quota "A quota holds within 10%, and no record fails"
run renewal "Renewed certificates are presented within 30 s, and no record fails"
run secrets_and_host "No file holds a secret, and a foreign Host header is refused"
