#!/usr/bin/env bash
# Provides gq's client libraries with the same commands in a package, which includes them, and in a clone, which builds them.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

usage() {
  cat <<'U'
usage: library.sh python | node | java | maven

  python   Print the path of the job library's wheel:     python -m pip install "$(library.sh python)"
  node     Print the path of the job library's tarball:   npm install "$(library.sh node)"
  java     Print a class path with the SDK:               export CLASSPATH="$(library.sh java)"
  maven    Install the SDK, its BOM, the Spring Boot starter and the OpenTelemetry module in your local Maven repository.
           A clone also installs gq-junit.

A package has these files in its folder libraries. A clone builds them first.
U
}

# included <pattern>: prints the package's file with that name.
included() {
  compgen -G "$(printf %q "$GQ_ROOT")/libraries/$1" ||
    fail "this package has no libraries/$1, which could not be built with it; build the library in a clone of gq"
}

class_path() {
  local sdk jars
  if $GQ_PACKAGED; then
    sdk=$(included 'gq-client-*.pom')
  else
    . "$GQ_ROOT/tools/lib.sh"
    build_missing
    sdk=$GQ_ROOT/sdk/target/gq-client-$(project_version).pom
    [ -e "$sdk" ] || build -pl sdk -am package
  fi
  jars=("${sdk%.pom}.jar" "$(programs cli)"/lib/{slf4j-api,lz4-java,snappy-java,zstd-jni}-*.jar)
  (IFS=: && echo "${jars[*]}")
}

build() {
  say "building in $GQ_ROOT ..."
  (cd "$GQ_ROOT" && mvn -q -B -DskipTests -Djacoco.skip "$@" >&2) || fail "the build failed"
}

install_artifacts() {
  local pom file sources
  command -v mvn > /dev/null || fail "mvn is not on the PATH; install Maven 3.8 or newer"
  if ! $GQ_PACKAGED; then
    build -pl sdk,bom,junit,integrations/opentelemetry,integrations/spring-boot -am install
    say "installed gq's artifacts"
    return
  fi
  cd "$GQ_ROOT/libraries" # away from the user's project, which may not resolve yet
  for pom in *.pom; do
    file=${pom%.pom}.jar sources=${pom%.pom}-sources.jar
    [ -e "$file" ] || file=$pom
    [ -e "$sources" ] || sources=
    mvn -q -B install:install-file "-DpomFile=$pom" "-Dfile=$file" ${sources:+"-Dsources=$sources"} >&2 || fail "$file could not be installed"
    say "installed ${pom%.pom}"
  done
}

[ $# -eq 1 ] || usage_error "specify one of python, node, java and maven"
case $1 in
  python) if $GQ_PACKAGED; then included '*.whl'; else "$GQ_ROOT/scripts/package-python.sh"; fi ;;
  node) if $GQ_PACKAGED; then included '*.tgz'; else "$GQ_ROOT/scripts/package-node.sh"; fi ;;
  java) class_path ;;
  maven) install_artifacts ;;
  -h | --help) usage ;;
  *) usage_error "$1 (expected: python, node, java or maven)" ;;
esac
