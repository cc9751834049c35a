# shellcheck shell=dash disable=SC2154 # home and main are set by who sources this
# Starts the JVM. The launchers set "home" (the installation) and "main" (the class), then source this file. Environment variables:
#   JAVA_HOME      the JDK to use (default: the newest one found)
#   GQ_JAVA_OPTS   additional JVM options, separated by spaces; they override those set here
#   GQ_HEAP        the broker's heap, as a size (1g) or a range (default: 512m..1g, or half of a container's memory limit below 2 GB)
#   GQ_JIT         full or quick, which leaves out the broker's optimizing compiler (default: quick on a single processor)
#   CACHE_DIRECTORY  where scripts/train-broker.sh keeps its cache, as systemd sets it (default: next to the broker's jar)
#   XDG_CACHE_HOME   where gq and gq-admin of a package keep their class archive, in gq/ (default: ~/.cache)
#   JVM_RECORDING  a single JVM option that records a class archive; used by the scripts
#
# The command line grows from its end to its begin, in front of the arguments: each option stays whole, whatever the path in it holds.

# Only packages tell their commit; what a source folder was built from, nobody wrote down.
case ${1:-} in
  --version | -V)
    if [ -r "$home/lib/version" ]; then
      printf '%s %s\n' "${0##*/}" "$(cat "$home/lib/version")"
      exit 0
    fi
    ;;
esac

. "$home/bin/java-home.sh"
gq_find_java || exit 1

# Java reads names and arguments, and writes text, as the locale says; in one of ASCII (cron, bare containers) all else is garbage.
case $(locale charmap 2> /dev/null || echo "${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}") in
  ANSI_X3.4-1968 | US-ASCII | C | POSIX) export LC_ALL=C.UTF-8 ;;
esac

case $main in
  io.gq.cli.*) module=cli program=gq-cli ;;
  io.gq.broker.*) module=broker program=gq-broker ;;
  io.gq.chaos.*) module=tests/chaos program=gq-tests-chaos ;;
  *) module=bench/load program=gq-bench-load ;;
esac
built=$home/$module/target
if [ -d "$home/lib" ]; then built=$home/lib; fi # a package: one folder for all programs, and below it one for what they share
jar=
for found in "$built/$program"-*.jar; do
  case ${found##*/} in
    *-tests.jar | *-sources.jar | *-javadoc.jar | '*'*) ;;
    *) if [ -e "$found" ]; then jar=$found; fi ;;
  esac
done
if [ -z "$jar" ] || [ ! -d "$built/lib" ]; then
  echo "${0##*/}: $program was not found in $built. Build it with 'mvn -q -DskipTests package' in $home." >&2
  exit 1
fi
case $home in
  *:*)
    echo "${0##*/}: cannot run from $home, because ':' separates entries in Java's class path. Move gq to a path without it." >&2
    exit 1
    ;;
esac

case $main in
  io.gq.cli.Gq) set -- -jar "$jar" gq "$@" ;;
  io.gq.cli.GqAdmin) set -- -jar "$jar" gq-admin "$@" ;;
  io.gq.broker.Main) set -- -jar "$jar" "$@" ;;
  *)
    classes="$jar:$built/lib/*"
    if [ "$program" = gq-bench-load ] && [ -d "$home/lib" ]; then classes=$classes:$(echo "$built"/gq-cli-*.jar); fi
    set -- -cp "$classes" "$main" "$@"
    # what the manifest says to those above; as an option it costs the JVM its archive of modules
    if [ "$JAVA_MAJOR" -ge 24 ]; then set -- --enable-native-access=ALL-UNNAMED "$@"; fi
    ;;
esac

set -f # -Xlog:gc* is no file name
# shellcheck disable=SC2086 # meant to be split at blanks
set -- ${GQ_JAVA_OPTS:-} "$@"
set +f

# The JVM takes one class archive. The broker's comes from scripts/train-broker.sh, or else from start-cluster.sh.
archive=
case ${JVM_RECORDING:-}${GQ_JAVA_OPTS:-} in
  *-XX:AOT* | *ArchiveFile* | *ArchiveClassesAtExit* | *-Xshare*) ;;
  *)
    if [ "$module" = cli ]; then
      . "$home/bin/class-archive.sh"
      gq_find_archive "$home" "$built" || archive=
    elif [ "$main" = io.gq.broker.Main ]; then # the JVM rejects these, on standard output, for a program with other options
      cache=${CACHE_DIRECTORY:-$built}/gq-broker.aot
      if [ "$JAVA_MAJOR" -ge 25 ] && gq_of_this_build "$cache" "$built"; then
        archive=$cache
      elif gq_of_this_build "$built/gq-broker-$JAVA_MAJOR.jsa" "$built"; then
        archive=$built/gq-broker-$JAVA_MAJOR.jsa
      fi
    fi
    ;;
esac
case $archive in
  *.aot) set -- "-XX:AOTCache=$archive" "$@" ;;
  *.jsa) set -- "-XX:SharedArchiveFile=$archive" "$@" ;;
esac
if [ -n "${JVM_RECORDING:-}" ]; then set -- "$JVM_RECORDING" "$@"; fi

# An AOT cache would hold machine code for the CPU that recorded it, and the JVM crashes if it runs that code on a CPU with fewer features.
if [ "$JAVA_MAJOR" -ge 25 ]; then set -- -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching "$@"; fi

case $main in
  io.gq.broker.Main)
    jit=${GQ_JIT:-}
    if [ -z "$jit" ]; then
      . "$home/bin/processors.sh"
      jit=$(gq_jit 1)
    fi
    case $jit in
      # With the default inlining, the compiler needs about twice the CPU time for code that is no faster.
      full)
        set -- -XX:MaxInlineLevel=7 -XX:FreqInlineSize=150 -XX:InlineSmallCode=1000 -XX:LoopOptsCount=5 "$@"
        if [ -d /proc/$$/task ] && command -v renice > /dev/null; then
          . "$home/bin/compilers.sh"
          (gq_demote_optimizer $$ &) < /dev/null > /dev/null 2>&1
        else
          set -- -XX:CompilerThreadPriority=0 "$@"
        fi
        ;;
      # Compiling sooner saves a quarter of the CPU time in the first half minute.
      quick) set -- -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.2 "$@" ;;
      *)
        echo "${0##*/}: GQ_JIT: '$jit' (expected: full or quick)" >&2
        exit 2
        ;;
    esac
    # Priorities need a right that only root has for sure; without it the JVM warns at each start, and there is no other way to silence it.
    if [ "$(id -u)" != 0 ]; then set -- -XX:+UnlockDiagnosticVMOptions -XX:-PrintWarnings "$@"; fi
    if [ "$(uname -s)" = Linux ]; then
      # The kernel closes a killed process's connections only after freeing its memory, which is faster with huge pages.
      # The JVMs of other systems reject this option.
      set -- -XX:+UseTransparentHugePages "$@"
      if [ "$(nice -n -5 nice 2> /dev/null)" = "$(nice 2> /dev/null)" ]; then
        echo "note: the broker cannot raise thread priorities, so failover may take twice as long on a busy machine." \
          "To allow it, use ulimit -e 25 or CAP_SYS_NICE." >&2
      fi
    fi
    # The broker replaces final fields of Ratis (JEP 500).
    if [ "$JAVA_MAJOR" -ge 26 ]; then set -- --enable-final-field-mutation=ALL-UNNAMED "$@"; fi
    heap=${GQ_HEAP:-}
    if [ -z "$heap" ]; then
      . "$home/bin/memory.sh"
      memory=$(gq_memory /sys/fs/cgroup)
      heap=512m..1g
      if [ "${memory:-2048}" -lt 2048 ]; then heap=$((memory / 2))m; fi # the other half is for buffers, tables and the JVM itself
    fi
    for size in "${heap%%..*}" "${heap##*..}"; do
      case ${size%[kKmMgGtT]} in
        '' | *[!0-9]*)
          echo "${0##*/}: GQ_HEAP: '$heap' (expected: a size such as 2g, or a range such as 512m..2g)" >&2
          exit 2
          ;;
      esac
    done
    # ThreadPriorityPolicy: beacons, elections and the quick compiler run before other work.
    # G1HeapRegionSize: G1 starts a collection for arrays of half a region or more, and a fetch reads 1 MB per partition.
    # MaxGCPauseMillis: G1 overshoots its default of 200 ms, and other brokers take 250 ms of silence for a death.
    collector="-XX:+UseG1GC -XX:G1HeapRegionSize=4m -XX:MaxGCPauseMillis=50"
    if [ "${0##*/}" = gq ]; then collector=-XX:+UseSerialGC; fi # gq dev: quick to start
    # shellcheck disable=SC2086 # the collector's options are split at blanks
    set -- "-Xms${heap%%..*}" "-Xmx${heap##*..}" $collector -XX:+ExitOnOutOfMemoryError \
      -XX:ThreadPriorityPolicy=1 -Djava.net.preferIPv4Stack=false "$@"
    ;;
  io.gq.broker.VerifyMain) set -- -Dgq.log.level=OFF -Xmx1g -XX:+UseSerialGC "$@" ;; # the log would go into its report
  io.gq.broker.*) set -- -Xmx1g -XX:+UseSerialGC "$@" ;;
  io.gq.chaos.*) set -- -Dlogback.configurationFile=io/gq/chaos/logback.xml -Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "$@" ;;
  io.gq.cli.*)
    # Most commands are short, and most of their time is the JVM's start. So the JVM compiles little, leaves classes where the archive
    # has them, and Netty does without the flight recorder, pools of buffers and its native transport. Commands that copy a cluster's
    # data need the optimizing compiler, the pools and that transport.
    copies=false
    if [ "$main" = io.gq.cli.GqAdmin ]; then
      for argument; do
        case $argument in backup | restore | verify-backup | import-kafka | promote) copies=true ;; esac
      done
      $copies || set -- -Dio.grpc.netty.shaded.io.grpc.netty.useCustomAllocator=false -Dio.grpc.netty.shaded.io.netty.allocator.type=unpooled \
        -Dio.grpc.netty.shaded.io.netty.transport.noNative=true "$@"
    fi
    # Reflection through method handles generates classes, which costs more than the few calls of a command's parser save.
    $copies || set -- -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 -Djdk.reflect.useNativeAccessorOnly=true "$@"
    set -- -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 \
      -Xlog:disable -Dio.grpc.netty.shaded.io.netty.jfr.enabled=false "$@"
    ;;
  *) set -- -Xms1g -Xmx1g -XX:+UseG1GC "$@" ;; # measures: made for speed
esac
if [ "$main" != io.gq.broker.Main ]; then
  if [ -t 2 ]; then set -- -Dgq.stderr.tty=true "$@"; fi
  if [ -t 0 ]; then set -- -Dgq.stdin.tty=true "$@"; fi
fi

# A restarted container has a new address, and by default the JDK (first property) and gRPC (second) cache look-ups for 30 s.
set -- -Dsun.net.inetaddr.ttl=1 -Dnetworkaddress.cache.ttl=1 "$@"

# Netty, RocksDB's and Ratis' libraries use what JDKs from 24 on warn of. As a property, because a JDK that no longer knows the option would not start.
exec "$JAVA" -Dsun.misc.unsafe.memory.access=allow "$@"
