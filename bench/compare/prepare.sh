# shellcheck shell=bash disable=SC2034 # what it sets is for them
# To be sourced by the scripts in this folder: builds what is missing. Sets home, JAVA, target, options, jar, and dir, where the arguments
# name none. Unless train is false, it also makes the brokers' training run.
compare=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
home=$(cd "$compare/../.." && pwd)
. "$home/bin/java-home.sh"
gq_find_java

target="$compare/target"

missing=""
for path in "$home"/broker/target/lib "$home"/cli/target/lib "$home"/bench/load/target/lib "$target/lib"; do
  [ -d "$path" ] || missing="$missing ${path#"$home"/}"
done
for library in gq-cli jnats; do
  compgen -G "$target/lib/$library-*.jar" > /dev/null || missing="$missing bench/compare/target/lib/$library-*.jar"
done
if [ -n "$missing" ]; then
  echo "building (missing:$missing) ..." >&2
  (cd "$home" && mvn -q -B -DskipTests -pl broker,cli,bench/compare -am package) >&2
fi

broker_jars=("$home"/broker/target/gq-broker-*.jar)
newer=$(find "$home"/*/src/main "$home"/bench/*/src/main -type f -newer "${broker_jars[0]}" \
  -newer "$home/broker/target/lib" 2> /dev/null | head -n 1 || true)
if [ -n "$newer" ]; then
  echo "note: ${newer#"$home"/} is newer than the build that is measured; mvn -q -DskipTests package builds anew" >&2
fi

case " $* " in
  *" --help "* | *" -h "* | *" --version "* | *" -V "*) ;; # nothing is measured
  *)
    if ${train:-true} && [ "$JAVA_MAJOR" -ge 25 ] && [ ! "$home/broker/target/gq-broker.aot" -nt "${broker_jars[0]}" ]; then
      "$home/scripts/train-broker.sh" >&2
    fi
    ;;
esac

options=(-Xms1g -Xmx1g -XX:+UseG1GC -Dsun.misc.unsafe.memory.access=allow)
if [ "$JAVA_MAJOR" -ge 24 ]; then options+=(--enable-native-access=ALL-UNNAMED); fi
shopt -s nullglob
jar=("$target"/gq-bench-compare-*.jar)

dir=(--dir "$target/run")
for argument in "$@"; do
  case $argument in --dir | --dir=*) dir=() ;; esac
done

# Downloads Kafka's server and tools if they are missing. Sets kafka_version and jars.
gather_kafka() {
  . "$home/tools/lib.sh"
  kafka_version=$(kafka_version)
  jars=$(kafka_jars)
}
