#!/usr/bin/env bash
# Runs simulate.sh with the given options under JaCoCo, and prints the line coverage of the brokers' code. See docs/internals/simulation.md.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

case ${1:---help} in
  -h | --help)
    echo "usage: simulation-coverage.sh [--add] OPTION..."
    echo "Takes the options of simulate.sh, such as --seeds 1-100. The report is written to target/simulation-coverage."
    echo "With --add, the report also counts the earlier runs, so that it can cover seeds with and without --raft."
    exit 0
    ;;
esac

out=$GQ_ROOT/target/simulation-coverage
version=$(sed -n '/jacoco-maven-plugin/{n;s/.*<version>\(.*\)<\/version>.*/\1/p}' "$GQ_ROOT/pom.xml")
add=false
if [ "$1" = --add ]; then
  shift
  add=true
  [ -f "$out/jacoco.exec" ] || usage_error "--add needs an earlier run, but $out/jacoco.exec does not exist"
fi
rm -f "$out/run.exec"
for artifact in "org.jacoco.agent:$version:jar:runtime" "org.jacoco.cli:$version:jar:nodeps"; do
  (cd "$GQ_ROOT" && mvn -q -B -N dependency:copy -Dartifact="org.jacoco:$artifact" -DoutputDirectory="$out" -Dmdep.stripVersion) >&2
done

status=0
GQ_JAVA_OPTS="-javaagent:$out/org.jacoco.agent-runtime.jar=destfile=$out/run.exec,includes=io.gq.*:org.apache.ratis.server.* ${GQ_JAVA_OPTS:-}" \
  "$GQ_ROOT/tools/simulate.sh" "$@" || status=$?
[ "$status" -le 1 ] || exit "$status"
$add || rm -rf "$out/jacoco.exec" "$out/html"
cat "$out/run.exec" >> "$out/jacoco.exec"

inputs=()
for module in broker controller coordinator kafka partition raft; do
  inputs+=(--classfiles "$GQ_ROOT"/tests/simulation/target/lib/gq-"$module"-*.jar --sourcefiles "$GQ_ROOT/$module/src/main/java")
done
java -jar "$out/org.jacoco.cli-nodeps.jar" report "$out/jacoco.exec" "${inputs[@]}" --csv "$out/classes.csv" --html "$out/html" --quiet

# The simulation replaces these classes, or never starts them: the command lines, the real threads, disk and network.
replaced='^io.gq.(broker.verify|kafka.source),|,(Main|DevCommand|VerifyMain|BrokerRuns|EmbeddedBroker|LoneBroker|MovableTime|LoggingSetup|CountedRollingPolicy'
replaced+='|PartitionJsonEncoder|YamlSettings|RuntimeThreads|TcpNetwork|FreePorts|NettyConnector|NettyServers|TlsContexts|ReloadingSslContext'
replaced+='|LocalDisk|DirectoryDisk|DirectoryLock|StoppedDirectory|AuditFile)([.].*)?$'
awk -F, -v replaced="$replaced" '
  function count(name) { lines[name] += $8 + $9; covered[name] += $9 }
  NR > 1 {
    split($2, parts, ".")
    if (parts[3] == "raft" || parts[3] == "ratis") { count("raft, all classes"); next }
    count("total, all classes")
    if (($2 "," $3) !~ replaced) { count(parts[3]); count("total") }
  }
  END { for (name in lines) printf "%-30s %5.1f %% of %d lines\n", name, 100 * covered[name] / lines[name], lines[name] }
' "$out/classes.csv" | sort
echo 'The totals exclude raft. Only the lines with "all classes" count those that the simulation replaces or never starts.'
exit "$status"
