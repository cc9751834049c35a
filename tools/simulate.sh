#!/usr/bin/env bash
# Runs a cluster of real brokers in one process, deterministically. See docs/internals/simulation.md.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

case ${1:---help} in
  -h | --help)
    cat <<'U'
usage: simulate.sh --seed N [--trace] [--only WORKLOAD,...] [--faults FAULT,...] [--clients fast|slow]
       simulate.sh --seeds A-B [--minutes M] [--fail-fast] [--states] [...]
       simulate.sh --raft --seeds A-B [...]

Runs three to five brokers in one process, on simulated clocks, disks and networks, under faults. The same seed and options give the same
history. The first run builds the project.

  --raft       Run only Raft servers, with more faults, elections and membership changes than brokers have.
  --help-all   Describe all options, and list the workloads and faults.

Exit codes: 0 every seed passed; 1 a seed failed; 2 usage error; 4 the build or the tool failed; 130 interrupted.
U
    exit 0
    ;;
esac

built=$GQ_ROOT/tests/simulation/target
mark=$built/built
changed() { find "$GQ_ROOT"/*/src/main "$GQ_ROOT"/tests/simulation/src/main -type f -newer "$mark" 2> /dev/null | head -n 1; }
if [ ! -d "$built/lib" ] || [ ! -e "$mark" ] || [ -n "$(changed)" ]; then
  command -v mvn > /dev/null || { say "Maven is needed to build tests/simulation, but mvn is not on the PATH"; exit 4; }
  say "building tests/simulation ..."
  # shellcheck disable=SC2086  # meant to be split
  (cd "$GQ_ROOT" && mvn -q -B -DskipTests -Djacoco.skip ${GQ_MVN_OPTS:-} -pl tests/simulation -am package) >&2 || { say "the build failed"; exit 4; }
  touch "$mark"
fi

# The optimizing compiler needs about a minute of processor time, which only a long search repays.
jit=(-XX:TieredStopAtLevel=1)
case " $*" in *" --minutes"*) jit=() ;; esac
[ "$(uname)" != Linux ] || jit+=(-XX:+UseTransparentHugePages)
# shellcheck disable=SC2206  # meant to be split
java=("${JAVA_HOME:+$JAVA_HOME/bin/}java" "@$GQ_ROOT/tests/simulation/jvm.options" ${jit[@]+"${jit[@]}"} ${GQ_JAVA_OPTS:-})
# Otherwise the JVM's exit code would read as a failed seed.
problem=$("${java[@]}" -version 2>&1) || { say "Java cannot start: $problem"; exit 4; }
# Last, so that a coverage agent sees the classes before they are rewritten.
exec "${java[@]}" "-javaagent:$built/simulation-agent.jar" -cp "$built/classes:$built/lib/*" io.gq.simulation.SimulateCommand "$@"
