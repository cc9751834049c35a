#!/usr/bin/env bash
# Checks the format, lint rules and types of all JavaScript and TypeScript, that the console's library bundle is current, and that the
# Node.js package keeps its released API.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
case ${1:-} in
  '' | --fix) ;;
  -h | --help) printf 'usage: lint-js.sh [--fix]\n\nRuns Biome and tsc on all JavaScript and TypeScript. --fix formats it first. Needs Node.js 20.\n'; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
cd "$GQ_ROOT"
install_node_modules
[ $# -eq 0 ] || npm run --silent format
npm run --silent lint
tools/lint-released.sh node
