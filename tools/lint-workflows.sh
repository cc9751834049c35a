#!/usr/bin/env bash
# Runs actionlint on the GitHub Actions workflows.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
case ${1:-} in
  '') ;;
  -h | --help) printf 'usage: lint-workflows.sh\n\nRuns actionlint on .github/workflows. The first run installs it with micromamba.\n'; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
cd "$GQ_ROOT"
tools=$(cached workflows tools/workflow-packages.txt from_conda)
"$tools/bin/actionlint" .github/workflows/*.yml
