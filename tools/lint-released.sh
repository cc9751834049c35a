#!/usr/bin/env bash
# Does for the job libraries what ReleasedTest does for the interfaces that need only Java.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

usage() {
  cat <<'U'
usage: tools/lint-released.sh python|node [--add]

Fails if a recorded name, parameter or option of a job library is missing, or if a new one is not recorded. lint-python.sh and
lint-js.sh run it.

  --add   Record the new ones.
U
}

case $* in
  python | node | 'python --add' | 'node --add') ;;
  -h | --help) usage; exit 0 ;;
  *) usage_error "arguments: '$*' (expected: python or node, and optionally --add)" ;;
esac
library=$1
list=$GQ_ROOT/tests/arch/src/test/resources/released/$library.txt
export LC_ALL=C
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

# surface <folder of the sources>
surface() {
  case $library in
    python) PYTHONPATH=$1 PYTHONDONTWRITEBYTECODE=1 "$(python_environment)/bin/python" "$GQ_ROOT/integrations/python/tests/surface.py" ;;
    node) install_node_modules >&2 && node "$GQ_ROOT/integrations/node/surface.mjs" "$1" ;;
  esac | sort -u
}

# removed <surface>: prints the recorded lines that it lacks.
removed() { comm -23 "$list" "$1"; }

surface "$GQ_ROOT/integrations/$library/src" > "$WORK/present"
if removed "$WORK/present" | grep . >&2; then
  fail "these parts of the $library library are released, but were removed, which breaks users' programs"
fi
if [ $# -eq 2 ]; then
  cp "$WORK/present" "$list"
elif comm -13 "$list" "$WORK/present" | grep . >&2; then
  fail "these parts of the $library library are new; record them with tools/lint-released.sh $library --add"
fi

# The check must notice that a class, a method and an option are renamed in a copy of the sources.
case $library in
  python) renamed=(JobFailedError enqueue_many request_timeout) ;;
  node) renamed=(JobFailedError enqueueMany tokenFile) ;;
esac
cp -R "$GQ_ROOT/integrations/$library/src" "$WORK/src"
for name in "${renamed[@]}"; do
  find "$WORK/src" \( -name '*.py' -o -name '*.ts' \) -exec sed -i "s/\b$name\b/${name}2/g" {} +
done
surface "$WORK/src" > "$WORK/changed"
removed "$WORK/changed" > "$WORK/missing"
for name in "${renamed[@]}"; do
  grep -qw "$name" "$WORK/missing" || fail "the check did not notice that $name was renamed"
done
