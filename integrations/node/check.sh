#!/usr/bin/env bash
# Tests the npm package as users install it, against real brokers.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"

usage() {
  cat <<'U'
usage: integrations/node/check.sh [--short] [--only NAME]...

Builds the npm package, installs it in a temporary folder, compiles the tests against its declarations and runs them. Then follows
the tutorial. Each test file starts its own brokers. Needs Node.js 20, OpenSSL and the npm registry, and builds gq if necessary.
After a failure, it keeps the brokers' logs and names their folder.

  --short           Omit the tutorial, and the tests that are marked as slow or as sensitive to timing. The output lists them.
  --only NAME       Run only this part: tutorial, or a file of integrations/node/test without .test.ts. May be repeated.
U
}

parts=() short=false
while [ $# -gt 0 ]; do
  case $1 in
    --short) short=true; shift ;;
    --only)
      [ "${2:-}" = tutorial ] || [ -f "$GQ_ROOT/integrations/node/test/${2:-}.test.ts" ] || usage_error "--only: ${2:-''} is not a part"
      parts+=("$2"); shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
if [ ${#parts[@]} -eq 0 ]; then
  for file in "$GQ_ROOT"/integrations/node/test/*.test.ts; do parts+=("$(basename "$file" .test.ts)"); done
  if $short; then say "omitted: the tutorial"; else parts+=(tutorial); fi
fi
if $short; then export GQ_JIT=${GQ_JIT:-quick}; fi

build_missing
tarball=$("$GQ_ROOT/scripts/package-node.sh")
claim_offset
work=$(mktemp -d "${TMPDIR:-/tmp}/gq-node.XXXXXX") tests=
# shellcheck disable=SC2317  # called by the trap
cleanup() {
  local status=$?
  [ -z "$tests" ] || kill -KILL -- "-$tests" 2> /dev/null || true
  [ ! -d "$work/cluster" ] || "$GQ_ROOT/scripts/stop-cluster.sh" --dir "$work/cluster" > /dev/null 2>&1 || true
  remove_unless_failed "$status" "$work"
}
trap cleanup EXIT
trap 'exit 1' INT TERM
unset GQ_HTTP_URL GQ_BOOTSTRAP GQ_TOKEN GQ_TOKEN_FILE GQ_TLS_CA
export npm_config_prefer_offline=true npm_config_audit=false npm_config_fund=false

cp -R "$GQ_ROOT/integrations/node/test/." "$work"
cd "$work"
npm install --silent "$tarball"
node -e 'require("gq-jobs")' # while its optional dependency is absent
ln -s "$GQ_ROOT"/node_modules/{@opentelemetry,@types,express,signal-exit} node_modules
"$GQ_ROOT/node_modules/.bin/tsc"

for part in "${parts[@]}"; do
  if [ "$part" = tutorial ]; then
    "$GQ_ROOT/tests/manual/run-tutorial.sh" "$GQ_ROOT/docs/tutorials/jobs-node.md" "$OFFSET"
    continue
  fi
  set -m # gives the tests a process group, so that no broker or worker outlives a test that hangs
  GQ_HOME=$GQ_ROOT PORT_OFFSET=$OFFSET SHORT=$short timeout --foreground 300 \
    node --enable-source-maps "${NODE_REPORTERS[@]}" --test-reporter-destination="$part.tap" "$part.test.js" < /dev/null &
  tests=$!
  set +m
  wait "$tests" || fail "$part.test.ts failed"
  tests=
done
[ "${parts[*]}" = tutorial ] || require_passed_test ./*.tap
