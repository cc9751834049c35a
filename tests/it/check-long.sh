#!/usr/bin/env bash
# Runs the integration tests that take minutes each, which mvn verify leaves out: brokers killed, wiped and restarted again and
# again under load, and faults planted in the simulation.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"
cd "$GQ_ROOT"

usage() {
  cat << 'EOF'
usage: tests/it/check-long.sh [--part N] [--list]

Runs the long integration tests, which mvn verify skips.

  --part N        Run only the Nth test class, counted from 1.
  --list          Print the selected test classes without running them.
EOF
}

classes=()
while read -r file; do
  classes+=("$(basename "$file" .java)")
done < <(grep -rlF '@Tag("long")' tests/{it,simulation}/src/test/java | LC_ALL=C sort)

part=
list=false
while [ $# -gt 0 ]; do
  case $1 in
    --part)
      part=${2:-}
      whole_number --part "$part" 1 ${#classes[@]}
      shift
      ;;
    --list) list=true ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$1: unknown option" ;;
  esac
  shift
done

if [ -n "$part" ]; then
  say "part $part of ${#classes[@]}"
  classes=("${classes[10#$part - 1]}")
fi
if $list; then
  printf '%s\n' "${classes[@]}"
  exit 0
fi
# One module at a time: two clusters under load miss their deadlines on a small machine.
exec mvn -B -T1 -Djacoco.skip -pl tests/it,tests/simulation -am -Dtest="$(IFS=, && echo "${classes[*]}")" -Dgroups=long -DexcludedGroups= \
  -Dsurefire.failIfNoSpecifiedTests=false -Dsurefire.reportNameSuffix=long verify
