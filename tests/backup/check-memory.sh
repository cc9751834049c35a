#!/usr/bin/env bash
# Runs the backup commands with a small heap on a backup that has as many objects as one of many terabytes.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"

usage() {
  cat <<U
usage: tests/backup/check-memory.sh [--objects N] [--heap SIZE]

Starts a broker, backs up a topic, and rewrites the backup with one small record in each object. A full object has 8 MB, so
125,000 objects stand for 1 TB. Then adds a restore point, verifies, restores and prunes, compares the restored records with the
originals, and prints each command's time and the most heap that it had in use after a full collection.

  --objects N       The number of objects (default: 125000). Each needs a file in TMPDIR.
  --heap SIZE       The commands' heap limit (default: 48m).

Needs jq, and the test classes that mvn -DskipTests package builds.
Exit codes: 0 all commands succeeded; 1 one failed; 2 usage error.
U
}

objects=125000 heap=48m
while [ $# -gt 0 ]; do
  case $1 in
    --objects | --heap) [ $# -ge 2 ] || usage_error "$1 needs a value" ;;
  esac
  case $1 in
    --objects) objects=$2; shift 2 ;;
    --heap) heap=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --objects "$objects" 1000 100000000
claim_offset
require jq
built=$GQ_ROOT/cli/target
[ -d "$built/test-classes" ] || fail "the test classes are missing; build them with mvn -q -DskipTests package"
. "$GQ_ROOT/bin/java-home.sh"
gq_find_java

WORK=$(mktemp -d "${TMPDIR:-/tmp}/gq-backup-memory.XXXXXX")
DIR=$WORK/cluster
BACKUP=$WORK/backup
# shellcheck disable=SC2317  # called by the trap
clean_up() {
  "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$DIR" --timeout 0 > /dev/null 2>&1 || true
  rm -rf "$WORK"
}
trap clean_up EXIT
trap 'exit 130' INT TERM HUP
cd "$WORK"

PATH=$GQ_ROOT/bin:$PATH
unset GQ_USER GQ_PASSWORD_FILE GQ_TOKEN GQ_TLS_CA GQ_TLS_CERT GQ_TLS_KEY
"$GQ_ROOT/scripts/start-cluster.sh" --nodes 1 --dir "$DIR" --port-offset "$OFFSET" > /dev/null
attach

# Each record fills a batch, so a full buffer takes longer to send than the default timeout allows.
produce() {
  seq -f '%0100.0f' "$1" | gq produce bulk --batch-bytes 128 --timeout 1h 2> messages || fail "producing failed: $(tail -n 5 messages)"
}
records() { gq consume bulk --from-beginning --exit-at-end --timeout 60s --format '%p %o %v\n' | LC_ALL=C sort -s -k 1,1 | cksum; }

# measure <name> <argument>...: runs gq-admin, whose JSON output goes to the file "result".
measure() {
  local start
  start=$(now_ms)
  GQ_JAVA_OPTS="-Xmx$heap -XX:+ExitOnOutOfMemoryError -Xlog:gc:file=gc.log::filecount=0" gq-admin "${@:2}" -o json > result ||
    fail "gq-admin $2 failed: $(head -c 500 result)"
  awk -v name="$1" -v ms=$(($(now_ms) - start)) '
    /Pause Full/ && match($0, /->[0-9]+M/) { used = substr($0, RSTART + 2, RLENGTH - 3) + 0; if (used > most) most = used }
    END { printf "%-26s %6.1f s  %s\n", name, ms / 1000, most ? most " MB" : "no full collection" }' gc.log
}

gq-admin create-topic bulk --partitions 2 > /dev/null
produce "$objects"
gq-admin backup --to "$BACKUP" > /dev/null
"$JAVA" -cp "$built/test-classes:$built/classes:$built/lib/*" io.gq.cli.backup.BackupInflater "$BACKUP"
stored=$(find "$BACKUP/data" -name '*.records' | wc -l)
[ "$stored" -ge "$objects" ] || fail "the backup has only $stored objects"
say "$stored objects, with a heap of $heap:"

produce 100
expected=$(records)
measure "backup --verify" backup --to "$BACKUP" --verify
jq -e '.written_bytes < .bytes / 2' result > /dev/null || fail "the backup was not incremental: $(cat result)"
measure "verify-backup --all" verify-backup --from "$BACKUP" --all
measure "prune-backups, few objects" prune-backups --from "$BACKUP" --keep 1 --yes
gq-admin delete-topic bulk --yes > /dev/null 2>&1
measure restore restore --from "$BACKUP"
[ "$(records)" = "$expected" ] || fail "the restored records differ"

# The restored topic is a new one, so the next point shares no object with the last.
gq-admin backup --to "$BACKUP" > /dev/null
measure "prune-backups, all objects" prune-backups --from "$BACKUP" --keep 1 --yes
[ "$(find "$BACKUP/data" -type f | wc -l)" -lt $((objects / 100)) ] || fail "pruning left objects behind: $(cat result)"
gq-admin verify-backup --from "$BACKUP" > /dev/null
