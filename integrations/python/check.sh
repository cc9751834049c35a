#!/usr/bin/env bash
# Tests the Python package as a user gets it: built as a wheel, installed outside the clone, and run against real brokers.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"

usage() {
  cat <<'U'
usage: integrations/python/check.sh [--short] [--python FILE] [-- PYTEST_OPTION...]

Builds the wheel of integrations/python, installs it in a temporary environment, and runs its tests and its tutorial against
temporary brokers. The first run installs Python and the package's dependencies with micromamba. Needs OpenSSL.
After a failure, it keeps the brokers' logs and names their folder.

  --short           Omit the tutorial, and the tests that are marked slow or timing. The output lists them.
  --python FILE     Run the tests with this interpreter, which must have the test packages of tools/python-packages.txt.
  PYTEST_OPTION     Passed to pytest, such as -k drain. The tutorial is then skipped.
U
}

short=false python=
while [ $# -gt 0 ]; do
  case $1 in
    --short) short=true; shift ;;
    --python) [ $# -ge 2 ] || usage_error "$1 needs a value"; python=$2; shift 2 ;;
    --) shift; break ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
require openssl
tools=$(python_environment)/bin
build_missing
claim_offset
work=$(mktemp -d "${TMPDIR:-/tmp}/gq-python.XXXXXX")
trap 'remove_unless_failed $? "$work"' EXIT
trap 'exit 1' INT TERM

# The dependencies come from conda-forge, so pip needs no index. It reads the last variable inverted: 0 turns isolation off.
export PIP_NO_INDEX=1 PIP_DISABLE_PIP_VERSION_CHECK=1 PIP_NO_BUILD_ISOLATION=0 PYTHONDONTWRITEBYTECODE=1
unset GQ_HTTP_URL GQ_TOKEN GQ_TOKEN_FILE GQ_TLS_CA GQ_TLS_CERT GQ_TLS_KEY GQ_USER GQ_PASSWORD_FILE
new_environment() { "$1" -m venv --system-site-packages --without-pip "$work/$2"; }

"$tools/python" -m pip wheel --quiet --no-deps --wheel-dir "$work" "$GQ_ROOT/integrations/python"
new_environment "${python:-$tools/python}" tests
"$work/tests/bin/python" -m pip install --quiet "$work"/*.whl
cd "$work"
tests=$GQ_ROOT/integrations/python/tests

# run_pytest <name of its folder> <option>...
run_pytest() {
  PATH=$work/tests/bin:$PATH TEST_CLONE=$GQ_ROOT TEST_PORT_OFFSET=$OFFSET TEST_MYPY=$tools/mypy \
    python -m pytest -p no:cacheprovider --basetemp "$work/$1" "${@:2}"
}

run_tutorial() {
  new_environment "$tools/python" tutorial
  PATH=$work/tutorial/bin:$PATH "$GQ_ROOT/tests/manual/run-tutorial.sh" "$GQ_ROOT/docs/tutorials/jobs-python.md" $((OFFSET + 30))
}

selection=()
if $short; then
  # With a broken package, each test waits for a minute.
  selection=(-m 'not slow and not timing' --maxfail 3)
  export GQ_JIT=${GQ_JIT:-quick}
fi
if [ $# -gt 0 ]; then
  run_pytest selected "$tests" "${selection[@]}" "$@"
  exit
fi
# A broker runs until its session ends, so the tests that need other brokers have a session of their own.
own=("$tests"/test_{cluster,security,tokens}.py)
status=0
run_pytest shared "$tests" "${own[@]/#/--ignore=}" "${selection[@]}" || status=1
run_pytest own "${own[@]}" "${selection[@]}" || status=1
if $short; then say "omitted: the tutorial"; else run_tutorial || status=1; fi
exit "$status"
