#!/usr/bin/env bash
# Runs the integration tests that take minutes each, which mvn verify leaves out: brokers killed, wiped and restarted again and
# again, under load.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
case ${1:-} in
  '') ;;
  -h | --help) printf 'usage: long-tests.sh\n\nRuns the long integration tests, which mvn verify skips.\n'; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
cd "$GQ_ROOT"
exec mvn -B -Djacoco.skip -pl tests/it,tests/features -am -Dgroups=long -DexcludedGroups= -Dsurefire.failIfNoSpecifiedTests=false verify
