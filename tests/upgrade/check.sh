#!/usr/bin/env bash
# Upgrades a cluster of a released version to this one under load, one broker at a time, back again, and for good. Ends with 0 only where
# every record is there afterwards, once and in order, and where what has to be refused was.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"

usage() {
  cat <<'U'
usage: tests/upgrade/check.sh [--from REF] [--builds DIR] [--prepare] [--short] [--kill] [--keep]

Upgrades three brokers of a release under load, rolls them back, upgrades them again and finalizes. It then checks every record and job.
A broker of each version also loses its disk, and copies its replicas from the other version.

  --from REF     The release: a commit, tag or branch. It is fetched from origin if the clone lacks it (default: the last release).
  --builds DIR   Where releases are built and reused, in one folder per commit (default: target/released in the project).
  --prepare      Only build the release, which starts no broker.
  --short        Roll back only one broker, halfway through the upgrade. No broker of the release loses its disk.
  --kill         Stop each broker with SIGKILL, so that the other version recovers its logs.
  --keep         Keep the cluster's directory.
U
}

FROM=$GQ_RELEASED BUILDS="$GQ_ROOT/target/released" PREPARE=false KEEP=false SHORT=false KILL=false NODES=3
while [ $# -gt 0 ]; do
  case $1 in
    --from | --builds) [ $# -ge 2 ] || usage_error "$1: no value" ;;
  esac
  case $1 in
    --from) FROM=$2; shift 2 ;;
    --builds) BUILDS=$2; shift 2 ;;
    --prepare) PREPARE=true; shift ;;
    --short) SHORT=true; shift ;;
    --kill) KILL=true; shift ;;
    --keep) KEEP=true; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
OLD=$(build_of "$FROM" "$BUILDS")
if $PREPARE; then say "$FROM is built in $OLD"; exit 0; fi
build_missing
claim_offset

WORK=$(mktemp -d "${TMPDIR:-/tmp}/gq-upgrade-test.XXXXXX")
DIR="$WORK/cluster"
TOPICS=(synced replicated)
begin=$SECONDS

step() { say "[$((SECONDS - begin)) s] $*"; }

# shellcheck disable=SC2317  # called by the trap
cleanup() {
  local status=$?
  touch "$WORK/enough"
  if [ -d "$DIR/run" ]; then "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$DIR" > /dev/null 2>&1 || true; fi
  wait
  if [ "$status" -ne 0 ]; then
    say "FAILED; logs and data are left in $WORK"
  elif $KEEP; then
    say "left in $WORK"
  else
    rm -rf "$WORK"
  fi
  exit "$status"
}
trap cleanup EXIT

# until_ok <what> <command ...>
until_ok() {
  local what=$1 since=$SECONDS
  shift
  until "$@" > "$WORK/last" 2>&1; do
    [ $((SECONDS - since)) -lt 120 ] || { cat "$WORK/last" >&2; fail "$what: not within 120 s"; }
    sleep 0.5
  done
}

kill_node() {
  local pid
  if pid=$(pid_of "$1"); then kill -KILL "$pid"; fi
}

# start_as <project> <timeout>: starts the brokers that are not running. -Xshare skips the release's class archive, which does not pay off.
start_as() {
  local options=${GQ_JAVA_OPTS:-}
  [ "$1" != "$OLD" ] || options+=' -Xshare:auto'
  GQ_JAVA_OPTS=$options "$1/scripts/start-cluster.sh" --nodes "$NODES" --port-offset "$OFFSET" --dir "$DIR" --timeout "$2"
}

# run_as <project> <node> [wiped]: stops the broker and starts it with that version, which also means to have its data on an empty disk.
run_as() {
  local root=$1 node=$2
  if $KILL; then kill_node "$node"; fi
  stop_nodes 60 "$node"
  if [ "${3:-}" = wiped ]; then rm -rf "$DIR/broker$node"; fi
  start_as "$root" 120 > "$WORK/start" 2>&1 ||
    { cat "$WORK/start" >&2; fail "broker$node: did not come back as ${root##*/}"; }
  # every partition is led, by its preferred leader: each version leads some
  until_ok "leaders balanced after broker$node" "$GQ_ROOT/bin/gq-admin" balance-leaders
  step "broker$node runs ${root##*/} ${3:-}"
}

# load <project> <topic>: numbered lines, some 500 a second, until there is enough; fails where one was not acknowledged.
load() {
  local number=0
  while [ ! -e "$WORK/enough" ]; do
    for _ in {1..25}; do
      printf '%010d\n' "$number"
      number=$((number + 1))
    done
    sleep 0.05
  done | tee "$WORK/$2.sent" | "$1/bin/gq" produce "$2" 2> "$WORK/$2.errors"
}

# judge <topic>: every line is there, once, in the order of its partition.
judge() {
  "$GQ_ROOT/bin/gq" consume "$1" --from-beginning --exit-at-end --format '%p %v\n' > "$WORK/$1.read"
  awk -v topic="$1" '
    NR == FNR { sent++; next }
    { read++; if ($1 in last && $2 <= last[$1]) wrong++; last[$1] = $2 }
    END {
      printf "%s: sent %d, read %d, doubled or out of order %d\n", topic, sent, read, wrong
      exit (sent > 0 && sent == read && !wrong) ? 0 : 1
    }' "$WORK/$1.sent" "$WORK/$1.read" || fail "topic $1: records lost, doubled or out of order"
}

# job_file <prefix> <count> [more fields]
job_file() { seq "$2" | sed "s/.*/{\"id\":\"$1&\",\"payload\":\"$1&\"${3:-}}/"; }

# run_jobs <project> <option ...>: each job appends its payload to a file.
run_jobs() {
  local root=$1
  shift
  timeout 120 "$root/bin/gq" jobs run --workers 4 --exec "echo \"\$(cat)\" >> '$WORK/jobs.ran'; echo the-result" "$@" > "$WORK/last" 2>&1 ||
    { cat "$WORK/last" >&2; fail "the job worker failed"; }
}

# prints <pattern> <command ...>
prints() {
  local pattern=$1
  shift
  if ! "$@" > "$WORK/last" 2>&1 || ! grep -q "$pattern" "$WORK/last"; then
    cat "$WORK/last" >&2
    fail "$*: did not print '$pattern'"
  fi
}

# Leaves dead, completed, pending and delayed jobs and a schedule, all written by the released version.
store_jobs() {
  job_file dead 20 ',"max_retry":0' | "$OLD/bin/gq" jobs enqueue --partitions 3 > /dev/null
  timeout 60 "$OLD/bin/gq" jobs run --max 20 --exec false > /dev/null 2>&1 || true
  job_file finished 20 | "$OLD/bin/gq" jobs enqueue > /dev/null
  run_jobs "$OLD" --max 20
  { job_file open 600; job_file late 5 ',"delay_ms":86400000'; } | "$OLD/bin/gq" jobs enqueue > /dev/null
  "$OLD/bin/gq" schedule create synced yearly --every 365d > /dev/null
}

check_jobs() {
  local gq=$GQ_ROOT/bin/gq
  prints the-result "$gq" jobs status finished1
  prints scheduled "$gq" jobs status late1
  prints yearly "$gq" schedule list synced
  { job_file finished 20; job_file open 600; job_file late 5; } | prints '\b0 new' "$gq" jobs enqueue
  until_ok "redrive" "$gq" dead redrive jobs
  run_jobs "$GQ_ROOT" --until-empty
  diff <({ seq -f 'dead%g' 20; seq -f 'finished%g' 20; seq -f 'open%g' 600; } | sort) <(sort "$WORK/jobs.ran") >&2 ||
    fail "jobs were lost or ran twice"
  "$GQ_ROOT/bin/gq-admin" verify jobs >&2
}

refused() { # refused <what is said> <command ...>
  local expected=$1
  shift
  if "$@" > "$WORK/last" 2>&1; then fail "$*: done (expected: refused)"; fi
  grep -q "$expected" "$WORK/last" || { cat "$WORK/last" >&2; fail "$*: refused otherwise (expected: $expected)"; }
}

# small logs, so that who comes late needs a snapshot
export GQ_RAFT_SNAPSHOT_ENTRIES=200 GQ_RAFT_LOG_ENTRIES_KEPT=100 GQ_RAFT_CONTROLLER_SNAPSHOT_ENTRIES=100

step "starting $NODES brokers of $FROM"
start_as "$OLD" 120 > /dev/null
attach
"$OLD/bin/gq-admin" create-topic synced --partitions 3 --replicas 3 > /dev/null
"$OLD/bin/gq-admin" create-topic replicated --partitions 3 --replicas 3 --config durability=replicated > /dev/null
store_jobs
load "$OLD" synced & loads=($!)
load "$GQ_ROOT" replicated & loads+=($!)

run_as "$GQ_ROOT" 2 wiped
refused 'broker 1 runs .*supports feature levels up to' "$GQ_ROOT/bin/gq-admin" finalize-upgrade --bootstrap "127.0.0.1:$(grpc_port 2)"
run_jobs "$OLD" --max 100
"$GQ_ROOT/bin/gq-admin" create-topic between --partitions 3 --replicas 3 > /dev/null
run_as "$GQ_ROOT" 1
if $SHORT; then
  run_as "$OLD" 1
else
  run_as "$GQ_ROOT" 3
  run_as "$OLD" 3
  run_as "$OLD" 1 wiped
fi
run_jobs "$GQ_ROOT" --max 100
"$OLD/bin/gq-admin" delete-topic between > /dev/null
if ! $SHORT; then
  run_as "$OLD" 2
  step "back at $FROM"
  run_as "$GQ_ROOT" 2
fi
run_as "$GQ_ROOT" 1
run_as "$GQ_ROOT" 3
"$GQ_ROOT/bin/gq-admin" finalize-upgrade --dry-run >&2
"$GQ_ROOT/bin/gq-admin" finalize-upgrade --yes >&2
kill_node 3 # before it has checkpointed the migration
"$GQ_ROOT/bin/gq-admin" finalize-upgrade > /dev/null

stop_nodes 60 3
refused 'a newer gq wrote it' start_as "$OLD" 60
run_as "$GQ_ROOT" 3

touch "$WORK/enough"
for i in 0 1; do
  wait "${loads[$i]}" || { cat "$WORK/${TOPICS[$i]}.errors" >&2; fail "topic ${TOPICS[$i]}: not everything was acknowledged"; }
done
for topic in "${TOPICS[@]}"; do judge "$topic"; done
check_jobs
if $SHORT; then say "The short form omits the rollback of the whole cluster, and the loss of a disk under $FROM."; fi
step "passed: $FROM and this version side by side, there, back and finalized"
