#!/usr/bin/env bash
# Builds the npm package of integrations/node.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../tools/lib.sh"
case ${1:-} in
  '') ;;
  -h | --help) printf 'usage: package-node.sh\n\nBuilds the npm package gq-jobs and prints the path of its tarball. Needs Node.js 20.\n'; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
install_node_modules >&2
cd "$GQ_ROOT/integrations/node"
rm -rf dist
npm run --silent build >&2
cp "$GQ_ROOT/LICENSE" .
mkdir -p target
tarball=$(npm pack --silent --pack-destination target)
echo "$PWD/target/$tarball"
