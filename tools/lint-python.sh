#!/usr/bin/env bash
# Runs Ruff and mypy on every Python file of the clone, including files that are not committed yet.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

usage() {
  cat <<'U'
usage: lint-python.sh [--fix]

Checks the format, lint rules and types of all Python files, and that the package keeps its released API. The first run installs Ruff and mypy with micromamba.

  --fix   Format the files and apply Ruff's safe fixes first.
U
}

case ${1:-} in
  '' | --fix) ;;
  -h | --help) usage; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
tools=$(python_environment)/bin
cd "$GQ_ROOT"
on_all() { git ls-files -z --cached --others --exclude-standard '*.py' | xargs -0 "$@"; }

if [ "${1:-}" = --fix ]; then
  on_all "$tools/ruff" check --fix-only
  on_all "$tools/ruff" format
fi
status=0
on_all "$tools/ruff" format --check || status=1
on_all "$tools/ruff" check || status=1
on_all "$tools/mypy" || status=1
tools/lint-released.sh python || status=1
exit "$status"
