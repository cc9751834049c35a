#!/usr/bin/env bash
# Regenerates the CLI, configuration and metrics references in docs/reference from the code.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
case ${1:-} in
  '') ;;
  -h | --help) printf '%s\n' "usage: generate-reference.sh" "" "Regenerate the pages in docs/reference from the code."; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
cd "$GQ_ROOT"
mvn -B -q -Djacoco.skip -pl tests/arch -am -Dsurefire.failIfNoSpecifiedTests=false \
  -Dtest=ReferenceTest -Dgq.reference.write=true test
echo "Regenerated docs/reference."
