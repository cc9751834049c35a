#!/usr/bin/env bash
# Tests the web console in Chromium against three brokers from the release archive.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"

usage() {
  cat <<'U'
usage: tests/console/check.sh [--short] [--home DIR] [--only PATTERN] [--screenshots DIR]

Unpacks the release archive, starts a temporary cluster from it and runs the browser tests in tests/console.
Needs Linux namespaces, Node.js 20 and Chromium, either on the PATH or named by the environment variable CHROMIUM.
After a failure, it keeps the brokers' logs and pictures of the failed screens, and names their folder.

  --short             Open every screen and carry out the main actions, until the first failure. Omit the accessibility rules
                      and the other scenarios, which the output lists.
  --home DIR          Test this installation or built clone instead of the archive.
  --only PATTERN      Run only the tests whose names match this regular expression.
  --screenshots DIR   Save every screen in light and dark, wide and narrow.
U
}

home="" only=. screenshots="" short=false
while [ $# -gt 0 ]; do
  case $1 in
    --home | --only | --screenshots) [ $# -ge 2 ] || usage_error "$1 needs a value" ;;
  esac
  case $1 in
    --short) short=true; shift ;;
    --home) home=$(absolute "$2"); shift 2 ;;
    --only) only=$2; shift 2 ;;
    --screenshots) screenshots=$(absolute "$2"); shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
CHROMIUM=$(command -v "${CHROMIUM:-chromium}") || fail "Chromium was not found; install the package chromium, or set CHROMIUM"
export CHROMIUM
install_node_modules

claim_offset
work=$(mktemp -d "${TMPDIR:-/tmp}/gq-console.XXXXXX")
# shellcheck disable=SC2317  # called by the trap
cleanup() {
  local status=$?
  "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$work" --timeout 0 > /dev/null 2>&1 || true
  remove_unless_failed "$status" "$work"
}
trap cleanup EXIT
trap 'exit 1' INT TERM

if [ -z "$home" ]; then
  "$GQ_ROOT/scripts/package.sh" > /dev/null
  home=$(absolute "$work/unpacked gq")
  tar -xzf "$GQ_ROOT"/dist/target/gq-*.tar.gz -C "$home" --strip-components 1
fi
# Leaders stay where the tests move them. -Xshare skips the class archive, which does not pay off for one start.
export GQ_BALANCE_ENABLED=false GQ_GROUPS_SHARDS=2
mkdir "$work/objects"
GQ_TIERING_LOCATION=$work/objects GQ_STORAGE_CLEANUP_INTERVAL=2s GQ_JAVA_OPTS=-Xshare:auto \
  "$home/scripts/start-cluster.sh" --dir "$work" --port-offset "$OFFSET"

if $short; then
  say "omitted: the accessibility rules"
  export GQ_JIT=${GQ_JIT:-quick}
fi
CONSOLE_HOME=$home CONSOLE_DIR=$work CONSOLE_PORT_OFFSET=$OFFSET CONSOLE_SCREENSHOTS=$screenshots CONSOLE_SHORT=$short \
  node "${NODE_REPORTERS[@]}" --test-reporter-destination="$work/results.tap" --test-name-pattern="$only" "$GQ_ROOT/tests/console/all.js"
require_passed_test "$work/results.tap"
