#!/usr/bin/env bash
# Runs ShellCheck on every shell script of the clone, including scripts that are not committed yet.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
case ${1:-} in
  '') ;;
  -h | --help) printf 'usage: lint-shell.sh\n\nRuns ShellCheck on all shell scripts. Exits with 0 if it reports nothing.\n'; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
command -v shellcheck > /dev/null || fail "ShellCheck is not on the PATH; install the package shellcheck"
cd "$GQ_ROOT"
{
  git ls-files -z --cached --others --exclude-standard '*.sh'
  git grep -z --untracked -l -E '^#!.*[/ ](ba)?sh( |$)' -- ':!*.sh' ':!*.md'
} | xargs -0 shellcheck --external-sources --source-path=SCRIPTDIR
