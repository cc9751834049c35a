#!/usr/bin/env bash
# Runs every static check on the whole project, and continues after a failure.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
case ${1:-} in
  '') ;;
  -h | --help) printf 'usage: lint.sh\n\nChecks the format and lint rules of all Java, shell, JavaScript and Python files and the workflows, and the copies of the version. It takes minutes; precommit.sh checks only what changed.\n'; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
cd "$GQ_ROOT"

failed=()
mvn -B test-compile -Pchecks || failed+=(Java)
mvn -B -f tests/amqp/spring test-compile -Pchecks || failed+=("Java in tests/amqp")
tools/lint-js.sh || failed+=(JavaScript)
tools/lint-python.sh || failed+=(Python)
tools/lint-shell.sh || failed+=(shell)
tools/lint-workflows.sh || failed+=(workflows)
tools/set-version.sh --check || failed+=(version)
[ ${#failed[@]} -eq 0 ] || fail "these checks failed: ${failed[*]}"
