#!/usr/bin/env bash
# Builds the manual's site, and tests it in Chromium.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"

usage() {
  cat <<'U'
usage: site/check.sh [--screenshots DIR]

Type-checks the site's source, builds it, follows every link, and tries the navigation, the search and the tabs on a desktop and a phone.
Needs Node.js 20 and Chromium, either on the PATH or named by the environment variable CHROMIUM.

  --screenshots DIR   Save pictures of some pages.
U
}

screenshots=""
while [ $# -gt 0 ]; do
  case $1 in
    --screenshots) [ $# -ge 2 ] || usage_error "$1 needs a value"; screenshots=$(absolute "$2"); shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
done
CHROMIUM=$(command -v "${CHROMIUM:-chromium}") || fail "Chromium was not found; install the package chromium, or set CHROMIUM"

cd "$GQ_ROOT/site"
install_node_modules "$GQ_ROOT"
./build.sh --base /manual
"$GQ_ROOT/node_modules/.bin/tsc"
CHROMIUM=$CHROMIUM SITE_SCREENSHOTS=$screenshots node --test --test-reporter=spec ./*.test.js
