#!/usr/bin/env bash
# Makes the data directory that StoredByReleaseTest opens, by a broker of a release: make.sh [COMMIT] [FOLDER for its build]. The zip gets
# the commit's name. Beside the directory it holds what the release read from each topic, a line a record: partition, offset, key, value.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/../../../../../../tools/lib.sh"

COMMIT=${1:-$GQ_RELEASED}
OLD=$(build_of "$COMMIT" "${2:-$GQ_ROOT/target/released}")
WORK=$(mktemp -d) DIR="$WORK/cluster"
claim_offset
trap '"$OLD/scripts/stop-cluster.sh" --dir "$DIR" > /dev/null 2>&1; rm -rf "$WORK"' EXIT

# Files are small, and the Raft logs begin behind a checkpoint.
export GQ_STORAGE_PREALLOCATE_BYTES=64KB GQ_STORAGE_CLEANUP_INTERVAL=300ms
export GQ_RAFT_SNAPSHOT_ENTRIES=100 GQ_RAFT_LOG_ENTRIES_KEPT=100 GQ_RAFT_CONTROLLER_SNAPSHOT_ENTRIES=100
"$OLD/scripts/start-cluster.sh" --nodes 1 --port-offset "$OFFSET" --dir "$DIR" > /dev/null
attach
admin() { "$OLD/bin/gq-admin" "$@" > /dev/null; }
# topic <name> <option ...>: its records are kept for ever, so that the test finds them
topic() { admin create-topic "$@" --config retention_ms=-1; }
produce() { "$OLD/bin/gq" produce "$@" 2> /dev/null; }

# lines <number> <repetitions of a word in each>
lines() {
  awk -v n="$1" -v words="$2" 'BEGIN {
    for (i = 0; i < n; i++) {
      printf "key%d|line %d Zürich %d", i % 7, i, (i * 7919) % 10007
      for (w = 0; w < words; w++) printf " word%d", (w * i) % 13
      print ""
    }
  }'
}

for codec in none gzip snappy lz4 zstd; do
  topic "$codec" --partitions 2 --config "compression_type=$codec" --config segment_bytes=64KB
  lines 300 3 | produce "$codec" --key-separator '|' --batch-bytes 2KB
  lines 40 600 | produce "$codec" --key-separator '|' --batch-bytes 16KB
done
topic replicated --partitions 1 --config durability=replicated
lines 200 3 | produce replicated --key-separator '|' --batch-bytes 1KB
topic large --partitions 1 --config max_message_size=1MB --config timestamp_type=append
lines 3 60000 | produce large --key-separator '|' --batch-bytes 1MB
topic trimmed --partitions 1 --config segment_bytes=64KB --config retention_bytes=100KB
lines 100 600 | produce trimmed --key-separator '|' --batch-bytes 8KB
topic deleted --partitions 3
lines 10 1 | produce deleted --key-separator '|'
admin delete-topic deleted
topic empty --partitions 1

# log_start: of the trimmed topic
log_start() { "$OLD/bin/gq-admin" describe-topic trimmed -o json | sed 's/.*"log_start_offset":\([0-9]*\).*/\1/'; }
before=-1 now=$(log_start)
while [ "$now" -eq 0 ] || [ "$now" -ne "$before" ]; do
  sleep 1
  before=$now now=$(log_start)
done

mkdir "$WORK/read"
for topic in none gzip snappy lz4 zstd replicated large trimmed empty; do
  "$OLD/bin/gq" consume "$topic" --from-beginning --exit-at-end --format '%p %o %k %v\n' > "$WORK/read/$topic"
done
"$OLD/scripts/stop-cluster.sh" --dir "$DIR" > /dev/null
mv "$DIR/broker1" "$WORK/data"
rm -f "$WORK"/data/state/LOG*
. "$GQ_ROOT/bin/java-home.sh"
gq_find_java
rm -f "$here/${COMMIT:0:7}.zip"
"$(dirname "$JAVA")/jar" --create --no-manifest --file "$here/${COMMIT:0:7}.zip" -C "$WORK" data -C "$WORK" read
ls -l "$here/${COMMIT:0:7}.zip"
