#!/usr/bin/env bash
# Measures what enforcing ACLs costs, and how closely quotas hold.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"

usage() {
  cat <<'U'
usage: bench/security.sh [--only acls|quotas] [--seconds S] [--rounds N] [--nodes N] [--port-offset P]

Starts a temporary cluster with TLS and prints two tables.

acls: the throughput of an anonymous producer in open mode, and of a user with 10,000 ACLs in enforced mode. The modes alternate
on the same cluster, with default batches and with one record per batch, which needs the most decisions per byte.

quotas: the rates that greedy clients reach on one broker, over gRPC and with kcat, as a fraction of their quota.

  --only PART       Run only one of the two.
  --seconds S       Length of each measurement (default: 15). The whole run takes about 30 times as long.
  --rounds N        Measurements of each mode (default: 3).
  --nodes N         Number of brokers (default: 3).
  --port-offset P   Add P to every port (default: 0).

Needs kcat, jq and openssl on the PATH.
U
}

ONLY="" TIME=15 ROUNDS=3 NODES=3 OFFSET=0
while [ $# -gt 0 ]; do
  case $1 in
    --only | --seconds | --rounds | --nodes | --port-offset) [ $# -ge 2 ] || usage_error "$1 needs a value" ;;
  esac
  case $1 in
    --only) ONLY=$2; shift 2 ;;
    --seconds) TIME=$2; shift 2 ;;
    --rounds) ROUNDS=$2; shift 2 ;;
    --nodes) NODES=$2; shift 2 ;;
    --port-offset) OFFSET=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
case $ONLY in '' | acls | quotas) ;; *) usage_error "--only: $ONLY (expected: acls or quotas)" ;; esac
whole_number --seconds "$TIME" 2 600
whole_number --rounds "$ROUNDS" 1 100
whole_number --nodes "$NODES" 1 9
whole_number --port-offset "$OFFSET" 0 46000
for tool in kcat jq openssl; do require "$tool"; done

DIR=$(mktemp -d "${TMPDIR:-/tmp}/gq-security-bench.XXXXXX")
trap '"$GQ_ROOT/scripts/stop-cluster.sh" --dir "$DIR" --timeout 0 > /dev/null 2>&1; rm -rf "$DIR"' EXIT
trap 'exit 130' INT TERM HUP
PATH=$GQ_ROOT/bin:$PATH
unset GQ_USER GQ_PASSWORD_FILE GQ_TOKEN GQ_TLS_CERT GQ_TLS_KEY
GQ_BOOTSTRAP=127.0.0.1:$(grpc_port 1)
export GQ_BOOTSTRAP GQ_TLS_CA=$DIR/keys/ca.crt
WARM_UP=$((TIME / 2))

as() { GQ_USER=$1 GQ_PASSWORD_FILE=$DIR/$1.password "${@:2}"; }
admin() { as admin gq-admin "$@" --timeout 60s > /dev/null; }
# bench <field of the report> <workload> <option>...
bench() { gq bench "${@:2}" --warm-up "${WARM_UP}s" --time "${TIME}s" -o json | jq -e ".$1"; }
median() { jq -s 'sort | (.[(length - 1) / 2 | floor] + .[length / 2 | floor]) / 2' "$1"; }
row() { awk -v name="$1" -v base="$2" -v value="$3" 'BEGIN { printf "%-36s %12.2f %12.2f %7.3f\n", name, base, value, value / base }'; }

start() {
  local listener
  "$GQ_ROOT/scripts/make-certificates.sh" --days 1 "$DIR/keys" broker,localhost,127.0.0.1
  for listener in GRPC KAFKA RAFT RAFT_REPLICATED CONTROLLER; do
    export "GQ_LISTENERS_${listener}_PROTOCOL=tls" "GQ_LISTENERS_${listener}_TLS_CA_FILE=$GQ_TLS_CA" \
      "GQ_LISTENERS_${listener}_TLS_CERT_FILE=$DIR/keys/broker.crt" "GQ_LISTENERS_${listener}_TLS_KEY_FILE=$DIR/keys/broker.key"
  done
  GQ_PEER_IDENTITIES=broker GQ_LISTENERS_GRPC_TLS_CLIENT_AUTH=optional GQ_LISTENERS_KAFKA_TLS_CLIENT_AUTH=none \
    "$GQ_ROOT/scripts/start-cluster.sh" --nodes "$NODES" --dir "$DIR" --port-offset "$OFFSET"
  openssl rand -hex 12 > "$DIR/admin.password"
  openssl rand -hex 12 > "$DIR/alice.password"
  GQ_TLS_CERT=$DIR/keys/broker.crt GQ_TLS_KEY=$DIR/keys/broker.key \
    gq-admin create-user admin --superuser --password-file "$DIR/admin.password"
  admin create-user alice --password-file "$DIR/alice.password"
  admin grant alice --operation all --topic gq-bench- --prefix
}

# All of them name the measured user, so none can be skipped by its principal.
add_acls() {
  local part topics
  for part in $(seq 10); do
    mapfile -t topics < <(seq -f "--topic=gq-bench-$part-%g" 500)
    case $((part % 3)) in
      0) topics+=(--prefix) ;;
      1) topics+=(--deny) ;;
    esac
    admin grant alice --operation read,write "${topics[@]}"
  done
  say "ACLs: $(as admin gq-admin list-acls -o json | jq length)"
}

compare_modes() {
  local round mode modes batches options
  add_acls
  bench records_per_s produce > /dev/null # lets the brokers compile their write path
  for round in $(seq "$ROUNDS"); do
    if [ $((round % 2)) -eq 1 ]; then modes="open enforced"; else modes="enforced open"; fi
    for mode in $modes; do
      admin set-security-mode "$mode" --yes
      for batches in default single; do
        options=()
        [ "$batches" = default ] || options=(--batch-bytes 1KB --in-flight 2000)
        if [ "$mode" = open ]; then
          bench records_per_s produce "${options[@]}"
        else
          as alice bench records_per_s produce "${options[@]}"
        fi >> "$DIR/$mode-$batches"
        say "round $round, $mode, $batches batches: $(tail -n 1 "$DIR/$mode-$batches") records/s"
      done
    done
  done
  printf '%-36s %12s %12s %7s\n' "Median records/s" open enforced ratio
  row "Default batches" "$(median "$DIR/open-default")" "$(median "$DIR/enforced-default")"
  row "One record per batch" "$(median "$DIR/open-single")" "$(median "$DIR/enforced-single")"
}

# kcat_rate <records of 1 KB> <option>...: prints records/s, including the time to connect.
kcat_rate() {
  local begin
  begin=$(now_ms)
  kcat -F "$DIR/kcat.conf" -b "localhost:$(kafka_port 1)" -q -t gq-bench-quota "${@:2}" > /dev/null
  jq -n "$1 * 1000 / ($(now_ms) - $begin)"
}

measure_quotas() {
  local count=$((TIME * 1024)) topic=(--topic gq-bench-quota)
  printf '%s\n' security.protocol=SASL_SSL "ssl.ca.location=$GQ_TLS_CA" sasl.mechanism=SCRAM-SHA-256 sasl.username=alice \
    "sasl.password=$(cat "$DIR/alice.password")" > "$DIR/kcat.conf"
  seq -f '%01024g' "$count" > "$DIR/records"
  admin set-security-mode enforced --yes
  admin create-topic gq-bench-quota --partitions 1 --replicas 1
  admin set-quota --user alice --producer-byte-rate 1MB --consumer-byte-rate 1MB

  # Assignments, because a failure in the arguments of a command would go unnoticed.
  local one four consumed kafka_produced kafka_consumed requests
  one=$(as alice bench records_per_s produce "${topic[@]}" --in-flight 2000)
  four=$(as alice bench records_per_s produce "${topic[@]}" --in-flight 500 --producers 4)
  consumed=$(as alice bench records_per_s consume "${topic[@]}")
  kafka_produced=$(kcat_rate "$count" -P -X batch.size=65536 -l "$DIR/records")
  kafka_consumed=$(kcat_rate "$count" -C -o beginning -c "$count")
  admin set-quota --user alice --request-rate 50
  requests=$(as alice bench records_per_s produce "${topic[@]}" --batch-bytes 1KB --in-flight 10)

  printf '%-36s %12s %12s %7s\n' "Client" quota measured ratio
  row "SDK producer, KB/s" 1024 "$one"
  row "Four SDK producers, KB/s" 1024 "$four"
  row "SDK consumer, KB/s" 1024 "$consumed"
  row "kcat producer, KB/s" 1024 "$kafka_produced"
  row "kcat consumer, KB/s" 1024 "$kafka_consumed"
  row "SDK producer, requests/s" 50 "$requests"
}

start >&2
[ "$ONLY" = quotas ] || compare_modes
[ "$ONLY" = acls ] || measure_quotas
