#!/usr/bin/env bash
# Builds the cluster of docs/operate/deployment.md on loopback, and follows the manual's operating procedures on it.
# shellcheck disable=SC2317  # steps and conditions are called by name
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"

usage() {
  cat <<'U'
usage: tests/manual/check-runbook.sh

Follows docs/operate/deployment.md to an enforced cluster with TLS. While a producer runs, it replaces a disk, adds a broker, removes one,
renews the certificates and takes a backup. It then restores the backup into a new cluster, and looks for every acknowledged record.
Commands and configuration come from the manual, with 127.0.0.11 to 127.0.0.14 as the hosts. It stops at the first step that fails.

Needs Linux, and curl, jq and openssl on the PATH.
Exit codes: 0 all steps passed; 1 a step failed or could not run; 2 usage error.
U
}

case ${1:-} in
  '') ;;
  -h | --help) usage; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
claim_offset
for tool in curl jq openssl timeout; do
  command -v "$tool" > /dev/null || fail "$tool is not on the PATH; install it and try again"
done
build_missing

PATIENCE=120 # seconds, for each command and each condition
NAMES=([1]=one two three four)
DIR=$(mktemp -d "${TMPDIR:-/tmp}/gq-runbook.XXXXXX")
step=0 producer="" stored=0

clean_up() {
  local status=$?
  touch "$DIR/stop"
  if [ -n "$producer" ]; then kill "$producer" 2> /dev/null || true; fi
  stop_nodes 0 1 2 3 4 2> /dev/null
  if [ "$status" -eq 0 ]; then
    rm -rf "$DIR"
  else
    { echo FAILED; tail -n 20 "$DIR/logs/step$step.log"; echo "Logs and data are left in $DIR"; } >&4
    exit 1
  fi
}
exec 4>&2 # a step that fails still has its output redirected
trap clean_up EXIT
trap 'exit 1' INT TERM HUP
cd "$DIR"
mkdir logs run
unset GQ_BOOTSTRAP GQ_CONFIG GQ_USER GQ_PASSWORD_FILE GQ_TOKEN GQ_TLS_CA GQ_TLS_CERT GQ_TLS_KEY
export GQ_JIT=${GQ_JIT:-quick}

gq() { timeout --foreground "$PATIENCE" "$GQ_ROOT/bin/gq" "$@"; }
gq-admin() { timeout --foreground "$PATIENCE" "$GQ_ROOT/bin/gq-admin" "$@"; }
curl() { command curl --silent --show-error --noproxy '*' --max-time 10 "$@"; }
host() { echo "127.0.0.1$1"; }

# within <command>...: repeats it until it succeeds.
within() {
  local deadline=$((SECONDS + PATIENCE))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || fail "not true within $PATIENCE s: $*"
    sleep 0.5
  done
}

# --- Reading the manual ---

# block <page> <text>: prints the page's first code block that contains the text, without comments.
block() {
  awk -v wanted="$2" '
    /^ *```/ {
      if (inside && index(text, wanted)) { printf "%s", text; found = 1; exit }
      inside = !inside; indent = index($0, "`"); text = ""
      next
    }
    inside { line = substr($0, indent); sub(/ +#.*/, "", line); text = text line "\n" }
    END { exit !found }' "$GQ_ROOT/docs/$1" || fail "docs/$1 has no code block with: $2"
}

# localize <node>: adapts the manual's text, which is written for the machine one.example, to this node and this directory.
localize() {
  local node port edits=()
  for node in "${!NAMES[@]}"; do edits+=(-e "s/${NAMES[node]}\.example/$(host "$node")/g"); done
  for port in 9092 19092 8001 8081 8101 8201; do edits+=(-e "s/:$port\b/:=$((port + OFFSET))/g"); done
  sed -E -e "/advertised:|^sudo |^curl /s/one\.example/$(host "$1")/" -e "s/0\.0\.0\.0/$(host "$1")/" "${edits[@]}" -e 's/:=/:/g' \
    -e "s|/etc/gq|$DIR/etc$1|g; s|/var/lib/gq|$DIR/broker$1|; s|(s3:/)?/backups/gq|$DIR/backup|" \
    -e 's/^sudo (-u gq )?//; s/ -o gq / /; s/\borders\b/shop.orders/g; s/ logs\b/ shop.orders/' -e "s|^scripts/|\"\$GQ_ROOT\"/scripts/|"
}

# follow <page> <text> [node]: runs the code block that contains the text.
follow() {
  local commands
  commands=$(block "$1" "$2" | localize "${3:-1}")
  echo "+ $commands" >&2
  eval "$commands"
}

# follow_line <page> <command> [node]: runs a command that must be a line of one of the page's code blocks.
follow_line() {
  local line
  block "$1" "$2"$'\n' > /dev/null
  line=$(localize "${3:-1}" <<< "$2")
  echo "+ $line" >&2
  eval "$line"
}

# --- Machines ---

# configure <node>: sets the top-level keys on standard input in the node's file.
configure() {
  local file=etc$1/broker.yaml line
  while read -r line; do
    { grep -v "^${line%%:*}:" "$file"; echo "$line"; } > "$file.new"
    mv "$file.new" "$file"
  done
}

# set_up <node>: installs its keys and its configuration file.
set_up() {
  mkdir "etc$1"
  (cd keys && follow operate/deployment.md 'sudo install' "$1")
  block operate/deployment.md 'cluster_name:' | localize "$1" > "etc$1/broker.yaml"
  printf '%s\n' "node_id: $1" "rack: zone-$1" | configure "$1"
}

# Stands in for systemd.
start() {
  "$GQ_ROOT/bin/gq-broker" --config "etc$1/broker.yaml" --data-dir "$DIR/broker$1" >> "logs/broker$1.log" 2>&1 4>&- &
  echo "$! $(start_time $!)" > "run/broker$1.pid"
  disown $!
}

has_exited() { ! pid_of "$1" > /dev/null; }
health() { follow operate/deployment.md /health/ready "$1" 2> /dev/null; }
reports() { health "$1" | grep -q "$2"; }

is_healthy() {
  local report
  report=$(health "$1") && echo "broker $1: $report" && jq -e '.status == "ready" and .degraded == null' <<< "$report" > /dev/null
}

await_healthy() {
  local node
  for node in "$@"; do within is_healthy "$node"; done
}

# presents_renewed <node>: whether its listeners for clients and brokers present the certificate that was issued last.
presents_renewed() {
  local port own
  own=keys/$(host "$1")
  for port in 9092 19092 8001 8081 8101 8201; do
    [ "$({ timeout 10 openssl s_client -connect "$(host "$1"):$((port + OFFSET))" -alpn h2,http/1.1 -cert "$own.crt" -key "$own.key" || true; } \
      2> /dev/null | openssl x509 -noout -serial)" = "$(openssl x509 -noout -serial -in "$own.crt")" ] || return 1
  done
}

# --- The application ---

as_shop() { GQ_USER=shop GQ_PASSWORD_FILE=shop.password "$@"; }

# Prints numbered keys and values until the file "stop" appears, and leaves their count in "sent".
feed() {
  local count=0
  until [ -e stop ]; do
    count=$((count + 1))
    echo "$count:$count"
    sleep 0.05
  done
  echo "$count" > sent
}

count_stored() {
  stored=$(curl --fail --cacert keys/ca.crt --header @admin.header "https://$(host 1):$((8081 + OFFSET))/api/v1/topics/shop.orders" |
    jq -e .records)
}

stores_more_than() {
  kill -0 "$producer" || fail "the producer has exited: $(cat logs/producer.log)"
  count_stored && [ "$stored" -gt "$1" ]
}

await_progress() {
  within count_stored
  within stores_more_than "$stored"
}

# read_back <topic>: prints its numbers in ascending order.
read_back() { as_shop gq consume "$1" --from-beginning --exit-at-end | sort -n; }

expect_all_records() {
  read_back shop.orders > found
  seq "$(cat sent)" | diff - found || fail "the topic does not hold each of the $(cat sent) acknowledged records exactly once"
}

# --- Steps ---

step_deploy() {
  local node
  follow operate/deployment.md 'openssl rand'
  for node in 1 2 3; do
    set_up "$node"
    start "$node"
  done
  await_healthy 1 2 3
  ! grep 'WARN.*security settings' logs/broker?.log || fail "a healthy first start logged a warning"
}

step_log_in() {
  local node token
  follow operate/deployment.md 'gq-admin create-user'
  for node in 1 2 3; do follow operate/deployment.md 'sudo rm' "$node"; done
  (follow operate/deployment.md GQ_USER=shop) > greeting
  grep -x hello greeting || fail "the application's user did not read its record back"
  token=$(gq-admin create-token admin)
  echo "Authorization: Bearer $token" > admin.header
  as_shop gq-admin create-topic shop.orders --partitions 4
  GQ_USER=shop GQ_PASSWORD_FILE=shop.password "$GQ_ROOT/bin/gq" produce shop.orders --key-separator : \
    < <(feed) > logs/producer.log 2>&1 &
  producer=$!
  await_progress
}

step_replace_disk() {
  local status
  stop_nodes 0 2
  rm -r broker2
  start 2
  within reports 2 .
  status=$(curl --cacert keys/ca.crt --output /dev/null --write-out '%{http_code}' "https://$(host 2):$((8081 + OFFSET))/api/v1/topics")
  [[ $status == 401 || $status == 503 ]] || fail "the broker with the empty disk responded to an anonymous client with $status"
  await_healthy 2
  gq-admin verify
  await_progress
}

step_add_broker() {
  local node
  follow operate/scaling.md make-certificates.sh
  set_up 4
  follow operate/deployment.md 'sudo rm' 4
  block operate/scaling.md 'join:' | localize 4 | configure 4
  block operate/scaling.md 'peer_identities:' | localize 4 | configure 4
  # Started too early, the broker must name the step that is missing.
  start 4
  within reports 4 peer_identities
  within grep 'WARN.*peer_identities' logs/broker4.log
  for node in 1 2 3; do block operate/scaling.md 'peer_identities:' | localize "$node" | configure "$node"; done
  for node in 1 2 3; do within grep 'peer_identities reloaded' "logs/broker$node.log"; done
  await_healthy 4
  follow operate/scaling.md 'gq-admin rebalance'
  await_progress
}

step_remove_broker() {
  follow_line operate/scaling.md 'gq-admin drain 3'
  follow_line operate/scaling.md 'gq-admin remove-broker 3'
  within has_exited 3
  grep -q BROKER_REMOVED logs/broker3.log
  await_progress
}

step_renew() {
  local node refusal
  for node in 1 2 4; do echo 'peer_identities: [one.example, two.example, four.example]' | localize "$node" | configure "$node"; done
  follow security/tls.md 'keys one.example'
  follow operate/scaling.md make-certificates.sh
  for node in 1 2 4; do (cd keys && follow security/tls.md 'sudo install' "$node"); done
  for node in 1 2 4; do within presents_renewed "$node"; done
  refusal=$(env -u GQ_USER -u GQ_PASSWORD_FILE "$GQ_ROOT/bin/gq-admin" list-users \
    --tls-cert "keys/$(host 3).crt" --tls-key "keys/$(host 3).key" 2>&1) || true
  grep UNAUTHORIZED <<< "$refusal" || fail "the removed broker's certificate was not rejected: $refusal"
  await_progress
}

step_restart() {
  stop_nodes 45 1
  start 1
  await_healthy 1 2 4
  follow operate/troubleshooting.md 'gq-admin doctor'
}

step_back_up() {
  local before
  await_progress
  before=$stored
  follow_line operate/backups.md 'gq-admin backup --to /backups/gq --verify'
  follow_line operate/backups.md 'gq-admin restore --from /backups/gq --topics orders --rename orders=orders-old --no-offsets'
  [ "$(read_back shop.orders-old | uniq | wc -l)" -ge "$before" ] || fail "the restore point lacks records that preceded it"
  await_progress
  touch stop
  wait "$producer" || fail "the producer failed: $(cat logs/producer.log)"
  producer=""
  expect_all_records
  follow_line operate/backups.md 'gq-admin backup --to /backups/gq'
}

step_lose_quorum() {
  local report
  stop_nodes 0 1 2 4
  start 1
  within reports 1 'controller has no leader'
  report=$(follow operate/troubleshooting.md GQ_TLS_CERT && gq-admin doctor -o json) || true
  echo "$report"
  jq -e '.checks[] | select(.check == "quorum") | .status == "error"' <<< "$report" || fail "the doctor did not find the lost quorum"
  ! grep credentials <<< "$report" || fail "the broker did not accept the certificate"
}

step_restore() {
  stop_nodes 0 1
  mkdir lost
  mv broker? etc? keys logs/broker?.log lost
  step_deploy
  follow_line operate/backups.md 'gq-admin restore --from s3://backups/gq'
  expect_all_records
}

# run <step> <description>
run() {
  local begin=$SECONDS
  step=$((step + 1))
  printf '%2d. %s ... ' "$step" "$2"
  "step_$1" < /dev/null > "logs/step$step.log" 2>&1
  echo "ok ($((SECONDS - begin)) s)"
}

run deploy "Start three brokers as the guide says"
run log_in "Log in, delete the password files and connect an application"
run replace_disk "Replace a disk"
run add_broker "Add a broker without restarting the others"
run remove_broker "Drain and remove a broker"
run renew "Withdraw its identity, and renew the certificates"
run restart "Restart a broker"
run back_up "Back up, restore a topic and read every acknowledged record"
run lose_quorum "Diagnose a cluster without a quorum"
run restore "Restore into a new cluster and read every record again"
