#!/usr/bin/env bash
# Tests the Python package as a user gets it: built as a wheel, installed outside the clone, and run against real brokers.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
. "$(dirname "${BASH_SOURCE[0]}")/tool-cache.sh"

usage() {
  cat <<'U'
usage: test-python.sh [--port-offset P] [--python FILE] [-- PYTEST_OPTION...]

Builds the wheel of integrations/python, installs it in a temporary environment, and runs its tests and its tutorial against
temporary brokers. The first run installs Python and the package's dependencies with micromamba. Needs OpenSSL.

  --port-offset P   Add P to P + 300 to the brokers' ports (default: 5000).
  --python FILE     Run the tests with this interpreter, which must have aiohttp, pip and pytest.
  PYTEST_OPTION     Passed to pytest, such as -k drain. The tutorial is then skipped.
U
}

offset=5000 python=
while [ $# -gt 0 ]; do
  case $1 in
    --port-offset) [ $# -ge 2 ] || usage_error "$1 needs a value"; offset=$2; shift 2 ;;
    --python) [ $# -ge 2 ] || usage_error "$1 needs a value"; python=$2; shift 2 ;;
    --) shift; break ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
whole_number --port-offset "$offset" 0 44000
require openssl
tools=$(python_environment)/bin
build_missing
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The dependencies come from conda-forge, so pip needs no index. It reads the last variable inverted: 0 turns isolation off.
export PIP_NO_INDEX=1 PIP_DISABLE_PIP_VERSION_CHECK=1 PIP_NO_BUILD_ISOLATION=0 PYTHONDONTWRITEBYTECODE=1
unset GQ_HTTP_URL GQ_TOKEN GQ_TLS_CA GQ_TLS_CERT GQ_TLS_KEY GQ_USER GQ_PASSWORD_FILE
new_environment() { "$1" -m venv --system-site-packages --without-pip "$work/$2"; }

"$tools/python" -m pip wheel --quiet --no-deps --wheel-dir "$work" "$GQ_ROOT/integrations/python"
new_environment "${python:-$tools/python}" tests
"$work/tests/bin/python" -m pip install --quiet "$work"/*.whl
(
  cd "$work"
  PATH=$work/tests/bin:$PATH GQ_HOME=$GQ_ROOT TEST_PORT_OFFSET=$offset TEST_MYPY=$tools/mypy \
    python -m pytest -p no:cacheprovider --basetemp "$work/files" "$GQ_ROOT/integrations/python/tests" "$@"
)

if [ $# -eq 0 ]; then
  new_environment "$tools/python" tutorial
  PATH=$work/tutorial/bin:$PATH "$GQ_ROOT/scripts/run-tutorial.sh" "$GQ_ROOT/docs/tutorials/jobs-python.md" $((offset + 300))
fi
