#!/usr/bin/env bash
# Tests examples/python against a temporary broker. Needs a built gq and Python 3.9 or later.
#
# usage: scripts/test-python-worker.sh [PORT_OFFSET]
set -euo pipefail
cd "$(dirname "$0")/.."

offset=${1:-4400}
if ! [[ $offset =~ ^[0-9]+$ ]]; then
  echo "usage: scripts/test-python-worker.sh [PORT_OFFSET]" >&2
  exit 2
fi
output=$(mktemp)
bin/gq dev --ephemeral --port-offset "$offset" > "$output" 2>&1 &
broker=$!
trap 'kill "$broker" 2> /dev/null || true; wait "$broker" || true; rm -f "$output"' EXIT

until url=$(sed -n 's|^ *console *\(.*\)/console/$|\1|p' "$output") && [ -n "$url" ]; do
  if ! kill -0 "$broker" 2> /dev/null || [ "$SECONDS" -ge 120 ]; then
    cat "$output" >&2
    echo "The broker did not start." >&2
    exit 1
  fi
  sleep 0.2
done
GQ_HTTP_URL=$url python3 -B -m unittest discover --start-directory examples/python
