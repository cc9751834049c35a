#!/usr/bin/env bash
# Runs ShellCheck on the shell scripts of the clone, including scripts that are not committed yet.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
case ${1:-} in
  -h | --help) printf 'usage: lint-shell.sh [FILE...]\n\nRuns ShellCheck on all shell scripts, or on those among the files, which are relative to the project. Exits with 0 if it reports nothing.\n'; exit 0 ;;
  -*) usage_error "$1: unknown option" ;;
esac
cd "$GQ_ROOT"
scripts=()
while read -r script; do
  if [ -f "$script" ]; then scripts+=("$script"); fi
done < <(
  git ls-files --cached --others --exclude-standard -- "$@" | grep '\.sh$' || true
  git grep --untracked -l -E '^#!.*[/ ](ba)?sh( |$)' -- "$@" ':!*.sh' ':!*.md'
)
if [ ${#scripts[@]} -eq 0 ]; then
  [ $# -gt 0 ] || fail "no shell scripts were found; run it in a Git clone"
  exit 0
fi
command -v shellcheck > /dev/null || fail "ShellCheck is not on the PATH; install the package shellcheck"
shellcheck --external-sources --source-path=SCRIPTDIR "${scripts[@]}"
