#!/usr/bin/env bash
# Backs up to a real S3 server and restores from it, while commands and brokers are killed. Everything runs on loopback.
# shellcheck disable=SC2317  # conditions are called by name
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/s3-server.sh"

usage() {
  cat <<U
usage: tests/backup/check.sh [--short]

Starts MinIO and three brokers. Kills gq-admin backup halfway, and a broker during the next attempt. Then does the same to
gq-admin restore on a new cluster, and compares every record, a group's offsets and a queue's state with the original.
Both commands get a heap that is smaller than the data. Finally, checks pruning and the rejection of a corrupt object.

  --short           Use less data, and skip the restore into one broker and the Java tests of the S3 store.

Needs curl, jq and micromamba, which installs MinIO from conda-forge into $TOOL_CACHE on first use.
Exit codes: 0 all checks passed; 1 a check failed or could not run; 2 usage error.
U
}

short=false megabytes=400 heap=200m parallel=4
while [ $# -gt 0 ]; do
  case $1 in
    --short) short=true megabytes=100 heap=80m parallel=1; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
claim_offset
require jq

WORK=$(mktemp -d "${TMPDIR:-/tmp}/gq-backup.XXXXXX")
DIR=$WORK/cluster
stop_cluster() { "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$DIR" --timeout 0 > /dev/null 2>&1 || true; }
clean_up() {
  local status=$? job
  for job in $(jobs -p); do
    kill -KILL "$job" 2> /dev/null || true
    wait "$job" 2> /dev/null || true
  done
  stop_cluster
  if [ "$status" -eq 0 ]; then rm -rf "$WORK"; else say "$(tail -n 5 "$WORK/messages" 2> /dev/null)"$'\n'"FAILED; logs and data are left in $WORK"; fi
}
trap clean_up EXIT
trap 'exit 130' INT TERM HUP
cd "$WORK"

PATH=$GQ_ROOT/bin:$PATH
unset GQ_USER GQ_PASSWORD_FILE GQ_TOKEN GQ_TLS_CA GQ_TLS_CERT GQ_TLS_KEY
BACKUP=s3://backups/gq

step() { say "[$SECONDS s] $*"; }

new_cluster() {
  stop_cluster
  "$GQ_ROOT/scripts/start-cluster.sh" --nodes "$1" --dir "$DIR" --clean --port-offset "$OFFSET" > /dev/null
  attach
}

# What must be the same after a restore.
state() {
  gq consume bulk --from-beginning --exit-at-end --timeout 60s --format '%p %o %t %k %v\n' | LC_ALL=C sort -s -k 1,1 | cksum
  api /groups/readers | jq -ce '[.offsets[] | [.partition, .committed]] | sort'
}
api() { curl --silent --fail "http://127.0.0.1:$(http_port 1)/api/v1$1"; }

# pause_when <condition>... -- <argument>...: starts gq-admin, and stops it with SIGSTOP as soon as the condition holds. Sets "pid".
pause_when() {
  local condition=()
  while [ "$1" != -- ]; do condition+=("$1"); shift; done
  GQ_JAVA_OPTS=-Xmx$heap gq-admin "${@:2}" --parallel "$parallel" > command.out 2> command.err &
  pid=$!
  until "${condition[@]}"; do
    kill -0 "$pid" 2> /dev/null || fail "gq-admin $2 exited before it could be interrupted: $(cat command.err)"
    sleep 0.02
  done
  kill -STOP "$pid"
}

kill_command() {
  kill -KILL "$pid"
  wait "$pid" 2> /dev/null || true
}

# kill_broker_and_finish <node>: the paused command must succeed without that broker.
kill_broker_and_finish() {
  kill -KILL "$(pid_of "$1")"
  kill -CONT "$pid"
  wait "$pid" || fail "gq-admin failed after broker$1 was killed: $(cat command.err)"
}

objects() { s3 GET "backups?list-type=2&prefix=gq%2F$1" | { grep -o '<Key>[^<]*' || true; } | cut -c 6-; }
records_objects() { objects data | grep -c '\.records$' || true; }
stored_more_than() { [ "$(records_objects)" -gt "$1" ]; }
loaded() { api /topics/bulk | jq .records || echo 0; }
loaded_more_than() { [ "$(loaded)" -gt "$1" ]; }
is_loading() { gq-admin list-topics -o json | jq -e '.[] | select(.name == "bulk") | .state == "loading"' > /dev/null; }

# lines <count>: numbered records of about 1 KB, with keys.
lines() { head -c $(($1 * 750)) /dev/urandom | base64 -w 1000 | cat -n | tr -d ' '; }

check_restored() {
  state > actual
  cmp -s expected actual || fail "the restored topic or offsets differ: $(diff expected actual)"
  timeout 60 gq consume --queue tasks --max 60 2>> messages | sort -n > tasks.actual
  cmp -s tasks.expected tasks.actual || fail "the restored queue delivered other records: $(diff tasks.expected tasks.actual | head)"
}

step "starting MinIO and three brokers"
start_s3 "$WORK/s3" $((9000 + OFFSET))
new_cluster 3

step "writing $megabytes MB"
{
  gq-admin create-topic bulk --partitions 3
  gq-admin create-queue tasks --partitions 2
  lines $((megabytes * 1000)) | gq produce bulk --key-separator $'\t'
  seq 100 | gq produce tasks
} >> messages 2>&1

step "killing the backup, and then a broker during the next one"
pause_when stored_more_than 1 -- backup --to "$BACKUP"
kill_command
[ -z "$(objects points)" ] || fail "the backup finished before it was killed"
pause_when stored_more_than "$(records_objects)" -- backup --to "$BACKUP"
[ -z "$(objects points)" ] || fail "the backup finished before the broker was killed"
kill_broker_and_finish 2

step "taking an incremental backup"
lines 1000 | gq produce bulk --key-separator $'\t' --timeout 60s 2>> messages
gq consume bulk --group readers --from-beginning --max 500 > /dev/null 2>> messages
gq consume --queue tasks --max 40 2>> messages | sort -n > tasks.done
seq 100 | grep -vxF -f tasks.done > tasks.expected
before=$(records_objects)
gq-admin backup --to "$BACKUP" > /dev/null
[ "$(records_objects)" -le $((before + 5)) ] || fail "the second backup wrote $(($(records_objects) - before)) objects of records"
state > expected

step "pruning and verifying"
gq-admin prune-backups --from "$BACKUP" --keep 1 --yes
[ "$(objects points | wc -l)" -eq 1 ] || fail "pruning left these restore points: $(objects points)"
gq-admin verify-backup --from "$BACKUP" > /dev/null

step "killing the restore into a new cluster, and then a broker during the next one"
new_cluster 3
pause_when loaded_more_than 10000 -- restore --from "$BACKUP"
kill_command
is_loading || fail "the restore finished before it was killed"
pause_when loaded_more_than $(($(loaded) + 10000)) -- restore --from "$BACKUP"
[ "$(loaded)" -lt $((megabytes * 1000)) ] || fail "the restore finished before the broker was killed"
kill_broker_and_finish 3
grep -q 'bulk .*resumed' command.out || fail "the second run did not resume: $(cat command.out)"
check_restored

if ! $short; then
  step "restoring into one broker"
  new_cluster 1
  gq-admin restore --from "$BACKUP" 2>&1 | grep 'fewer replicas' > /dev/null || fail "the restore failed, or did not report its replication factor"
  check_restored

  step "running the store's tests against MinIO"
  (cd "$GQ_ROOT" && mvn -q -B -pl objects -am -Dsurefire.failIfNoSpecifiedTests=false -Dtest=S3StoreTest "-Dgq.s3.port=$((9000 + OFFSET))" test)
fi

step "corrupting an object"
victim=$(objects data | grep '\.records$' | tail -n 1)
s3 GET "backups/$victim" | LC_ALL=C tr a b > corrupt
s3 PUT "backups/$victim" --upload-file corrupt
for command in verify-backup "restore --rename bulk=bulk2 --rename tasks=tasks2 --skip-existing --replicas 1"; do
  # shellcheck disable=SC2086  # words
  if gq-admin $command --from "$BACKUP" > refusal 2>&1; then fail "gq-admin $command accepted a corrupt object"; fi
  grep -qF "${victim#gq/} does not match its checksum" refusal || fail "gq-admin $command did not name $victim: $(cat refusal)"
done
if gq-admin list-topics | grep bulk2; then fail "the rejected restore left a topic behind"; fi

step "all checks passed"
