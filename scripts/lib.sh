# shellcheck shell=bash
# Shared by the cluster scripts; to be sourced. Needs bash and the usual tools, nothing else.
#
# Files below the cluster's directory ($DIR):
#   broker<n>/           data of node n
#   logs/broker<n>.log   its output
#   run/broker<n>.pid    "<pid> <start time>": only a process that still has both, and has its data here, is ours
#   run/cluster          "<nodes> <port offset>" of the last start

GQ_ROOT=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# What is unpacked from a package holds its programs in lib/ and is never built.
GQ_PACKAGED=false
if [ -d "$GQ_ROOT/lib" ]; then GQ_PACKAGED=true; fi
# Where a cluster keeps its files if no --dir says so: beside gq, or in the home directory if that place is read-only or belongs to dpkg.
GQ_DATA=$GQ_ROOT/data
if [ ! -w "$GQ_DATA" ] && { [ -e "$GQ_DATA" ] || [ ! -w "$GQ_ROOT" ] || [ "$GQ_ROOT" = /usr/share/gq ]; }; then
  GQ_DATA=${XDG_STATE_HOME:-${HOME:-/tmp}/.local/state}/gq
fi
# The scripts work with clusters on this machine, so a saved profile must not send their commands elsewhere.
export GQ_PROFILE='' GQ_PROFILES_FILE=/dev/null
GQ_LINES=40
# The port offset of the temporary broker that creates the class archive.
ARCHIVING_OFFSET=${ARCHIVING_OFFSET:-900}

say() { printf '%s\n' "$*" >&2; }

fail() {
  say "${0##*/}: $*"
  exit 1
}

# usage_error <text>: says it with the way to ask for help, exits with 2.
usage_error() {
  say "${0##*/}: $*"
  say "try: ${0##*/} --help"
  exit 2
}

# whole_number <name> <value> <min> <max>
whole_number() {
  case $2 in '' | *[!0-9]*) usage_error "$1: ${2:-''} (expected: a whole number from $3 to $4)" ;; esac
  if [ "$2" -lt "$3" ] || [ "$2" -gt "$4" ]; then
    usage_error "$1: $2 (expected: $3 to $4)"
  fi
}

# The time of day in ms; bash before 5 knows whole seconds.
now_ms() {
  local us=${EPOCHREALTIME:-}
  us=${us//[!0-9]/}
  if [ -n "$us" ]; then echo $((us / 1000)); else date +%s000; fi
}

# programs <module>: where the launchers find what was built of it.
programs() { if $GQ_PACKAGED; then echo "$GQ_ROOT/lib"; else echo "$GQ_ROOT/$1/target"; fi; }

absolute() {
  local dir=$1
  case $dir in /*) ;; *) dir=./$dir ;; esac # neither an option nor a name that CDPATH finds elsewhere
  mkdir -p "$dir" && (cd "$dir" && pwd)
}

grpc_port() { echo $((9091 + $1 + OFFSET)); }
# Prints 0, which means any free port, if the offset is too large for this one.
kafka_port() { echo $((19091 + $1 + OFFSET > 65535 ? 0 : 19091 + $1 + OFFSET)); }
amqp_port() { echo $((5671 + $1 + OFFSET)); }
raft_port() { echo $((8000 + $1 + OFFSET)); }
replicated_port() { echo $((8200 + $1 + OFFSET)); }
controller_port() { echo $((8100 + $1 + OFFSET)); }
http_port() { echo $((8080 + $1 + OFFSET)); }

port_free() { ! (exec 3<> "/dev/tcp/127.0.0.1/$1") 2> /dev/null; }

# What stays the same for a process as long as it lives, so that a pid given anew to another one is told apart.
start_time() {
  if [ -r "/proc/$1/stat" ]; then
    sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20
  else
    ps -o lstart= -p "$1" 2>/dev/null | tr -s ' ' '_'
  fi
}

# state_of <pid>: as ps has it, which bare containers lack: Z... for a process that ended; nothing without a process.
state_of() {
  if [ -r "/proc/$1/stat" ]; then
    sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -c 1
  else
    ps -o stat= -p "$1" 2>/dev/null
  fi
}

# names_data <pid> <data directory>: whether the process was started with it, by whatever name.
names_data() {
  local word before=""
  if [ -r "/proc/$1/cmdline" ]; then
    while IFS= read -r -d '' word; do
      if [ "$before" = --data-dir ] && { [ "$word" = "$2" ] || [ "$word" -ef "$2" ]; }; then return 0; fi
      before=$word
    done 2> /dev/null < "/proc/$1/cmdline"
    return 1
  fi
  case "$(ps -o command= -p "$1" 2> /dev/null) " in *" --data-dir $2 "*) ;; *) return 1 ;; esac
}

# pid_of <node>: prints the pid of the broker this cluster's scripts started, where it still runs. In a copy of a cluster's directory
# the files name brokers of the original.
pid_of() {
  local file="$DIR/run/broker$1.pid" pid="" started=""
  [ -r "$file" ] || return 1
  read -r pid started < "$file" || return 1
  [ -n "$pid" ] && [ -n "$started" ] && [ "$(start_time "$pid")" = "$started" ] || return 1
  # a process that ended and was not waited for still has its start time
  case $(state_of "$pid") in '' | Z*) return 1 ;; esac
  names_data "$pid" "$DIR/broker$1" || return 1
  echo "$pid"
}

# members: prints the nodes from 1 to $NODES on one line, without those whose data directory was removed from the cluster.
members() {
  local node incarnation list=""
  for node in $(seq 1 "$NODES"); do
    incarnation=$(sed -n 's/^incarnation=//p' "$DIR/broker$node/gq.meta" 2> /dev/null || true)
    grep -qsw "$node-${incarnation:-none}" "$DIR"/broker[1-9]/gq.roster || list="$list${list:+ }$node"
  done
  echo "$list"
}

# attach: to the cluster at $DIR; sets NODES and OFFSET, makes DIR absolute, exports GQ_BOOTSTRAP.
attach() {
  local node
  [ -r "$DIR/run/cluster" ] || fail "there is no cluster in $DIR; start one with start-cluster.sh --dir $DIR"
  DIR=$(absolute "$DIR")
  read -r NODES OFFSET < "$DIR/run/cluster"
  GQ_BOOTSTRAP=""
  for node in $(members); do
    GQ_BOOTSTRAP="$GQ_BOOTSTRAP${GQ_BOOTSTRAP:+,}127.0.0.1:$(grpc_port "$node")"
  done
  export GQ_BOOTSTRAP
}

# all_running: of the attached cluster, or it fails.
all_running() {
  local node
  for node in $(members); do
    pid_of "$node" > /dev/null || fail "broker$node is not running; start all $NODES brokers with start-cluster.sh"
  done
}

# Nodes that have a pid file, in order.
known_nodes() {
  local file
  for file in "$DIR"/run/broker*.pid; do
    [ -e "$file" ] || continue
    file=${file##*/broker}
    echo "${file%.pid}"
  done | sort -n
}

# http_get <port> <path>: prints the body; the status is the answer's: 0 for 200, 22 for another, 7 where nobody listens.
http_get() {
  local status line
  exec 3<> "/dev/tcp/127.0.0.1/$1" || return 7
  printf 'GET %s HTTP/1.0\r\nHost: localhost\r\n\r\n' "$2" >&3
  IFS=' ' read -r -t 5 _ status _ <&3 || { exec 3>&-; return 7; }
  while read -r -t 5 line <&3 && [ -n "${line%$'\r'}" ]; do :; done
  while read -r -t 5 line <&3 || [ -n "$line" ]; do
    printf '%s\n' "$line"
    line=""
  done
  exec 3>&-
  [ "$status" = 200 ] || return 22
}

# ready <node>: true where it is; else prints why not.
ready() {
  local body
  if body=$( { http_get "$(http_port "$1")" /health/ready; } 2>/dev/null); then
    return 0
  fi
  if [ -z "$body" ]; then
    echo "is not responding on port $(http_port "$1") yet"
  else
    printf '%s\n' "$body" | sed -e 's/.*"reasons":\[\(.*\)\].*/\1/' -e 's/","/ /g' -e 's/"//g' -e 's/^\(.\{200\}\).*/\1 .../'
  fi
  return 1
}

# degraded <node>: prints the problems that do not keep the broker from being ready, one per line.
degraded() {
  { http_get "$(http_port "$1")" /health/ready || true; } 2> /dev/null |
    sed -n 's/.*"degraded":\["\([^]]*\)"\].*/\1/p' | awk '{ gsub(/","/, "\n"); print }'
}

show_log() {
  local log="$DIR/logs/broker$1.log"
  if [ -s "$log" ]; then
    say "--- last lines of $log"
    tail -n "$GQ_LINES" "$log" >&2
    say "---"
  fi
}

# Builds what the launchers need, where it is missing.
build_missing() {
  if $GQ_PACKAGED; then return; fi
  local outputs=("$GQ_ROOT"/broker/target/gq-broker-*.jar "$GQ_ROOT"/broker/target/lib
    "$GQ_ROOT"/cli/target/gq-cli-*.jar "$GQ_ROOT"/cli/target/lib
    "$GQ_ROOT"/bench/load/target/gq-bench-load-*.jar "$GQ_ROOT"/bench/load/target/lib)
  local path newer
  for path in "${outputs[@]}"; do
    if [ ! -e "$path" ]; then
      command -v mvn > /dev/null || fail "Maven is needed to build ${path#"$GQ_ROOT"/}, but mvn is not on the PATH"
      say "building (${path#"$GQ_ROOT"/} is missing) ..."
      (cd "$GQ_ROOT" && mvn -q -B -DskipTests -pl broker,cli,bench/load -am package) || fail "the build failed"
      return
    fi
  done
  newer=$(find "$GQ_ROOT"/*/src/main -type f -newer "${outputs[0]}" -newer "$GQ_ROOT/broker/target/lib" 2>/dev/null | head -n 1 || true)
  if [ -n "$newer" ]; then
    say "note: ${newer#"$GQ_ROOT"/} is newer than the build; rebuild with mvn -q -DskipTests package"
  fi
}

# archive_classes: creates the CLI's class archive beside its jars, for all users, unless it exists. Its failure is no failure of the cluster.
archive_classes() {
  local target archive_name
  target=$(programs cli)
  . "$GQ_ROOT/bin/java-home.sh"
  . "$GQ_ROOT/bin/class-archive.sh"
  gq_find_java && [ -w "$target" ] || return 0
  gq_archive_name "$target"
  [ ! -s "$target/$archive_name" ] || return 0
  find "$target/." -maxdepth 1 -name "gq-cli-$JAVA_MAJOR-*" ! -name "$archive_name*" -exec rm -rf {} + || true
  gq_create_archive "$GQ_ROOT" "$target/$archive_name" || true
}

# archive_broker: lets a broker of its own, with a little load, leave its classes as the JVM wants them (JEP 350): brokers take two
# thirds of a second less to start. Once for each build, also where it fails; needless where train-broker.sh has learned more. Its
# failure is no failure of the cluster.
archive_broker() {
  local target archive
  target=$(programs broker)
  case ${JVM_RECORDING:-}${GQ_JAVA_OPTS:-} in
    *-XX:AOT* | *ArchiveFile* | *ArchiveClassesAtExit* | *-Xshare*) return 0 ;;
  esac
  . "$GQ_ROOT/bin/java-home.sh"
  gq_find_java && [ -w "$target" ] || return 0
  archive="$target/gq-broker-$JAVA_MAJOR.jsa"
  if gq_of_this_build "$archive" "$target" || gq_of_this_build "$archive.failed" "$target" ||
    { [ "$JAVA_MAJOR" -ge 25 ] && gq_of_this_build "$target/gq-broker.aot" "$target"; }; then
    return 0
  fi
  say "creating a class archive for faster starts (once per build) ..."
  (archive_to "$archive") || { say "note: the class archive could not be created; brokers will start without it"; touch "$archive.failed" 2> /dev/null || true; }
}

# In a shell of its own, whose end ends the broker too.
archive_to() {
  work=$(mktemp -d) || return 1
  new="$1.$$"
  rm -f "$1" "$1.failed" || return 1
  # shellcheck disable=SC2154  # set above
  trap '"$GQ_ROOT/scripts/stop-cluster.sh" --dir "$work/cluster" > /dev/null 2>&1; rm -rf "$work" "$new"' EXIT
  trap 'exit 1' INT TERM HUP
  JVM_RECORDING="-XX:ArchiveClassesAtExit=$new" \
    "$GQ_ROOT/scripts/start-cluster.sh" --nodes 1 --dir "$work/cluster" --port-offset "$ARCHIVING_OFFSET" --timeout 60 > /dev/null 2>&1 || return 1
  GQ_JAVA_OPTS='' "$GQ_ROOT/bin/gq" bench produce --bootstrap "127.0.0.1:$((9092 + ARCHIVING_OFFSET))" --partitions 3 --rate 500 --size 100B \
    --warm-up 0s --time 1s > /dev/null 2>&1 || true
  "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$work/cluster" > /dev/null 2> "$work/stopping" || return 1
  # one that was killed has not written all of it
  ! grep -q killed "$work/stopping" && [ -s "$new" ] && mv "$new" "$1"
}

# stop_nodes <seconds> <node> ...: SIGTERM to all, then SIGKILL to what is left. Only to processes that are ours.
stop_nodes() {
  local patience=$1 node pid waited=0 left
  shift
  for node in "$@"; do
    if pid=$(pid_of "$node"); then
      kill -TERM "$pid" 2>/dev/null || true
    fi
  done
  while :; do
    left=""
    for node in "$@"; do
      if pid_of "$node" > /dev/null; then left="$left $node"; fi
    done
    [ -n "$left" ] || break
    if [ "$waited" -ge $((patience * 5)) ]; then
      for node in $left; do
        if pid=$(pid_of "$node"); then
          say "broker$node (pid $pid) did not stop within $patience s and was killed"
          kill -KILL "$pid" 2>/dev/null || true
        fi
      done
      patience=$((patience + 10))
    fi
    sleep 0.2
    waited=$((waited + 1))
  done
  for node in "$@"; do rm -f "$DIR/run/broker$node.pid"; done
}
