# shellcheck shell=bash
# shellcheck disable=SC2016  # the commands are expanded when they run
# Every check of the project, in the order in which run-checks.sh runs them: check NAME COMMAND [PROPERTY=VALUE]...
# A command runs in the project's root, and can keep files in $CHECK_DIR, which survives an interruption.
#
#   ci=full|short   CI runs this form. Without --ci, the runner selects every check that CI does not run in full.
#   short=OPTIONS   What the short form appends to the command, or "none" if the check is too long for --short.
#   limit=SECONDS   The check is stopped and fails after this time (default: 3600, and at most 900 for a short form in CI).
#   needs=A,B       Without these programs, the check is not run.
#   unable=CODE     This exit code means that the machine cannot run the check.
#   fails=REGEX     A matching line of output fails the check, whatever its exit code.
#   shows=REGEX     Matching lines of output appear in the summary, even if the check passes.
#   logs=FOLDER     Brokers' logs are kept here, although the output does not name it.
#   beside=next     In CI, it runs beside the next check, at the lowest priority. Only for checks without a cluster or timers.
#   role=build      It builds what the others use, so it precedes any selection outside CI, and is never resumed.

# Maven skips the dependants of a module that fails, so failed tests are ignored and found in the output instead. After the first build,
# only stale files are compiled.
again='-Dmaven.test.failure.ignore -Dmaven.compiler.useIncrementalCompilation=false'
failed_tests='^\[ERROR\] (Tests run:|.*individual test results)'
chaos='. tools/lib.sh && claim_offset && scripts/chaos.sh --port-offset "$OFFSET" --seed 1 --out "$CHECK_DIR/cells"'
omitted_faults='^- [^ ]+, not run: |running it again'
skipped_tests='Skipped: [1-9].* -- in '

check build 'mvn -B -q -DskipTests package' role=build
check tools .ci/install-tools.sh ci=full
check verify 'mvn -B verify -Dmaven.test.failure.ignore' ci=full limit=1500 fails="$failed_tests" shows="$skipped_tests"
check slow "mvn -B verify -Pslow $again" ci=full limit=1500 fails="$failed_tests" shows="$skipped_tests"

# The tests with brokers leave the processors idle most of the time.
check static tools/lint.sh ci=full beside=next
check seeds 'mvn -B test -Pseeds -pl tests/simulation -am -Dmaven.test.failure.ignore' ci=full fails="$failed_tests" beside=next
check alerts 'tests/monitoring/check.sh --install' ci=full needs=jq beside=next
check prepare 'tests/kubernetes/check.sh --prepare && tests/upgrade/check.sh --prepare' ci=full needs=micromamba beside=next
# The mark tells chaos.sh that it need not build again.
check brokers "mvn -B -T1 verify -Pbrokers $again && touch tests/chaos/target/built" ci=full fails="$failed_tests" shows="$skipped_tests"

check tour tests/manual/check-tour.sh ci=short short=--short limit=900
check faults "$chaos --matrix short" ci=full limit=1500 logs=target/chaos shows="$omitted_faults" fails=', not run: kill(-all)?:'
check python integrations/python/check.sh ci=short short=--short limit=900 needs=micromamba,openssl
check node integrations/node/check.sh ci=short short=--short limit=900 needs=npm,openssl
check amqp tests/amqp/check.sh ci=full limit=900 needs=micromamba,npm
check console tests/console/check.sh ci=short short=--short limit=1800 needs="npm,curl,openssl,${CHROMIUM:-chromium}"
check site site/check.sh ci=full limit=900 needs="npm,${CHROMIUM:-chromium}"
check packages 'scripts/package.sh --check' ci=short short=--short unable=3
check kubernetes tests/kubernetes/check.sh ci=short short=--short limit=7200 needs=micromamba,curl,jq,openssl,python3
check upgrade 'tests/upgrade/check.sh --kill' ci=short short=--short

check simulation 'tools/simulate.sh --seeds 3-12' limit=7200
check simulation-raft 'tools/simulate.sh --raft --seeds 1-300' limit=7200
check scale tests/scale/check.sh short=--short
check tutorials tests/manual/check-tutorials.sh limit=900 needs=micromamba,curl,jq,kcat,openssl
check runbook tests/manual/check-runbook.sh limit=900
check spring integrations/spring-boot/check.sh limit=1800
check release dist/check-release.sh short=--short needs=micromamba,npm,buildah,jq
check security tests/security/check.sh short=--short needs=curl,jq,kcat,openssl
check oidc tests/oidc/check.sh short=--short needs=micromamba,npm,curl,jq,openssl
check backup tests/backup/check.sh short=--short needs=micromamba,jq
check backup-memory tests/backup/check-memory.sh short=none needs=jq
check kafka-clients tests/kafka/check-clients.sh short=--short needs=micromamba,npm,kcat
check kafka-zones tests/kafka/check-zones.sh short=--short needs=micromamba,npm
check kafka-migration tests/kafka/check-migration.sh short=--short needs=micromamba
check kafka-differential tests/kafka/check-differential.sh needs=micromamba

long_classes=$(tests/it/check-long.sh --list)
part=0
for class in $long_classes; do
  part=$((part + 1))
  short=
  [ "$class" != JobScaleTest ] || short=none
  check "long-$class" "tests/it/check-long.sh --part $part" short="$short"
done

# The soak test is one of these cells.
check faults-long "$chaos --matrix long" short=none limit=43200 logs=target/chaos shows="$omitted_faults"
