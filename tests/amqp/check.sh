#!/usr/bin/env bash
# Runs applications of Celery, Spring AMQP and NestJS against a temporary cluster, and kills the broker to which they are connected.
#
# An application gets the brokers' addresses and runs in a folder of its own. It tests its features, starts a load, and creates the file
# "loaded". This script then kills the first of those brokers, and creates the file "killed". The application verifies the results of the
# load, tests its features again, and reports success with its exit code.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/../../bin/java-home.sh"

usage() {
  cat <<U
usage: tests/amqp/check.sh [--only NAME]...

Runs applications of Celery, Spring AMQP and NestJS against a temporary cluster of three brokers. All of them connect to the controller's
leader, which is killed under load. Each application verifies its results before, during and after the failover.
After a failure, the script keeps the logs of the brokers and applications, and names their folder.

  --only NAME       Run only this application: celery, spring or nest. May be repeated.

Needs micromamba, Maven and Node.js 20. The first run installs the frameworks into $TOOL_CACHE, Maven's repository and node_modules.
Exit codes: 0 all checks passed; 1 a check failed or could not run; 2 usage error.
U
}

applications=()
while [ $# -gt 0 ]; do
  case $1 in
    --only)
      case ${2:-} in celery | spring | nest) ;; *) usage_error "--only: ${2:-''} (expected: celery, spring or nest)" ;; esac
      [[ " ${applications[*]:-} " == *" $2 "* ]] || applications+=("$2")
      shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
[ ${#applications[@]} -gt 0 ] || applications=(celery spring nest)
sources=$GQ_ROOT/tests/amqp

step() { printf '%3d s  %s\n' "$SECONDS" "$*"; }

install_celery() { celery=$(cached celery "$sources/celery/packages.txt" from_conda); }

install_spring() {
  require mvn
  gq_find_java || exit 1
  mvn -q -B -f "$sources/spring" compile dependency:copy-dependencies -DincludeScope=runtime "-DoutputDirectory=$work/spring/lib" >&2
}

install_nest() {
  install_node_modules >&2
  "$GQ_ROOT/node_modules/.bin/tsc" --project "$sources/nest"
}

# Each run_ function takes the brokers' addresses. The frameworks try them in that order.
run_celery() {
  local urls=("${@/#/amqp://}") IFS=';'
  CELERY_BROKER_URL="${urls[*]}" PYTHONPATH=$sources/celery PYTHONDONTWRITEBYTECODE=1 exec "$celery/bin/python" -u -m celery_scenario
}

run_spring() {
  local IFS=,
  SPRING_RABBITMQ_ADDRESSES="$*" exec "$JAVA" -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
    -cp "$sources/spring/target/classes:lib/*" io.gq.tests.amqp.Shop
}

run_nest() { exec node --enable-source-maps "$sources/nest/target/scenario.js" "${@/#/amqp://}"; }

# metric <node> <name>
metric() {
  http_get "$(http_port "$1")" /metrics | awk -v name="$2" 'index($1, name "{") == 1 { print int($NF); found = 1 } END { exit !found }' ||
    fail "broker$1 does not report $2"
}

# Sets victim, and addresses with the victim's first. A broker whose usual port is taken listens on another.
start_cluster() {
  local node address leads
  "$GQ_ROOT/scripts/start-cluster.sh" --dir "$DIR" --port-offset "$OFFSET" > "$work/cluster.txt"
  attach
  victim='' addresses=()
  for node in $(members); do
    address=$(sed -n "s/^broker$node .* AMQP \(127[^ ]*\) .*/\1/p" "$work/cluster.txt")
    [ -n "$address" ] || fail "broker$node has no AMQP listener"
    leads=$(metric "$node" gq_controller_leader)
    if [ "$leads" = 1 ]; then
      victim=$node addresses=("$address" ${addresses[@]+"${addresses[@]}"})
    else
      addresses+=("$address")
    fi
  done
  [ -n "$victim" ] || fail "no broker leads the controller"
}

start_applications() {
  local name
  set -m # gives each application a process group, so that Celery's processes cannot outlive the check
  for name in "${applications[@]}"; do
    (cd "$work/$name" && "run_$name" "${addresses[@]}") > "$work/$name/output.log" 2>&1 < /dev/null &
    pids+=($!)
  done
  set +m
}

has_exited() { case $(state_of "$1") in '' | Z*) ;; *) return 1 ;; esac; }
is_loaded() { [ -e "$work/${applications[$1]}/loaded" ] || has_exited "${pids[$1]}"; }

# eventually <deadline> <command>...
eventually() {
  until "${@:2}"; do
    [ "$SECONDS" -lt "$1" ] || return 1
    sleep 0.2
  done
}

# report_failure <application> <what happened>
report_failure() {
  say "--- last lines of $work/$1/output.log"
  tail -n "$GQ_LINES" "$work/$1/output.log" >&2
  say "--- $1 $2"
}

await_load() {
  local i deadline=$((SECONDS + 180))
  for i in "${!applications[@]}"; do
    if ! eventually "$deadline" is_loaded "$i" || has_exited "${pids[i]}"; then
      report_failure "${applications[i]}" "did not get as far as its load"
      exit 1
    fi
  done
}

kill_victim() {
  local node connections pid name
  for node in $(members); do
    connections=$(metric "$node" gq_amqp_connections)
    if [ "$node" = "$victim" ]; then
      step "killing broker$victim, which has all $connections connections"
    elif [ "$connections" -ne 0 ]; then
      fail "broker$node has $connections connections, which the kill of broker$victim would not affect"
    fi
  done
  pid=$(pid_of "$victim") || fail "broker$victim has already exited"
  kill -KILL "$pid"
  eventually $((SECONDS + 30)) has_exited "$pid" || fail "broker$victim did not exit"
  for name in "${applications[@]}"; do touch "$work/$name/killed"; done
}

await_results() {
  local i name status=0 deadline=$((SECONDS + 240))
  for i in "${!applications[@]}"; do
    name=${applications[i]}
    if ! eventually "$deadline" has_exited "${pids[i]}"; then
      report_failure "$name" "did not finish"
      status=1
    elif wait "${pids[i]}"; then
      grep '^passed ' "$work/$name/output.log" | sed "s/^/       $name /"
    else
      report_failure "$name" failed
      status=1
    fi
  done
  return "$status"
}

# shellcheck disable=SC2317  # called by the trap
cleanup() {
  local status=$? pid
  for pid in ${pids[@]+"${pids[@]}"}; do
    { kill -KILL -- "-$pid" && wait "$pid"; } 2> /dev/null || true
  done
  "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$DIR" --timeout 0 > /dev/null 2>&1 || true
  remove_unless_failed "$status" "$work"
}

build_missing
claim_offset
work=$(mktemp -d "${TMPDIR:-/tmp}/gq-amqp.XXXXXX")
DIR=$work/cluster pids=()
trap cleanup EXIT
trap 'exit 1' INT TERM HUP

step "building the applications: ${applications[*]}"
for name in "${applications[@]}"; do
  mkdir "$work/$name"
  "install_$name"
done
step "starting the cluster in $work"
start_cluster
step "running the applications"
start_applications
await_load
kill_victim
await_results
for node in $(members); do
  [ "$node" = "$victim" ] || pid_of "$node" > /dev/null || fail "broker$node has exited"
done
step "passed"
