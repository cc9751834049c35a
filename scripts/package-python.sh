#!/usr/bin/env bash
# Builds the wheel of integrations/python.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"

usage() {
  cat <<'U'
usage: package-python.sh

Builds the Python package gq-jobs and prints the path of its wheel. Needs Python 3.10 or newer. Unless that has Hatchling, the build
backend, micromamba installs it in gq's cache, or else pip does in a temporary environment.
U
}

case ${1:-} in
  '') ;;
  -h | --help) usage; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
cd "$GQ_ROOT/integrations/python"
rm -f target/*.whl
has_hatchling() { python3 -c 'import hatchling' 2> /dev/null; }
if ! has_hatchling && command -v micromamba > /dev/null; then PATH=$(release_tools)/bin:$PATH; fi
require python3
if has_hatchling; then
  python3 -m hatchling build --target wheel --directory target > /dev/null || fail "the build failed"
else
  python3 -m pip wheel --quiet --no-deps --wheel-dir target . >&2 || fail "the build failed"
fi
echo "$PWD"/target/*.whl
