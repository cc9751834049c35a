#!/usr/bin/env bash
# Follows the Spring Boot tutorial with both versions of Spring Boot, with gq's artifacts in a temporary Maven repository.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"

usage() {
  cat <<'U'
usage: integrations/spring-boot/check.sh

Runs docs/tutorials/jobs-spring.md in a project outside this clone, against a temporary broker. gq's artifacts are installed in a
temporary Maven repository, which shares all other libraries with yours. It runs once with Spring Boot 4 and once with 3.5, and
then checks the health indicator of each.
U
}

case ${1:-} in
  '') ;;
  -h | --help) usage; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
command -v mvn > /dev/null || fail "mvn is not on the PATH; install Maven"
build_missing

# The repository that Maven uses, after its settings and the environment.
local_repository() {
  mvn -X -o -f "$GQ_ROOT/bom" validate | sed -n 's/.*Using local repository at //p'
}

# link_all_but <name> <from> <to>
link_all_but() {
  local entry
  mkdir "$3"
  for entry in "$2"/*; do
    if [ -e "$entry" ] && [ "${entry##*/}" != "$1" ]; then ln -s "$entry" "$3"; fi
  done
}

own=$(local_repository)
[ -d "$own" ] || fail "cannot find the local Maven repository"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# Whole folders are linked, so that the libraries which the tutorial downloads are kept for the next run.
link_all_but io "$own" "$work/repository"
link_all_but gq "$own/io" "$work/repository/io"
# The libraries have other paths in this repository, for which Maven would compile every module again.
export MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.repo.local=$work/repository -Dmaven.compiler.useIncrementalCompilation=false"
[ "$(local_repository)" = "$work/repository" ] || fail "Maven ignores the repository in MAVEN_OPTS; check ~/.mavenrc and MAVEN_ARGS"

pom_property() { sed -n "s|.*<$1>\(.*\)</$1>.*|\1|p" "$GQ_ROOT/integrations/spring-boot/pom.xml"; }

page=$GQ_ROOT/docs/tutorials/jobs-spring.md boot4=$(pom_property spring-boot4.version) boot3=$(pom_property spring-boot.version)
grep -qF "<version>$boot4</version>" "$page" || fail "the tutorial does not use Spring Boot $boot4, as the starter's POM does"
for version in "$boot4" "$boot3"; do
  sed "s|<version>$boot4</version>|<version>$version</version>|" "$page" |
    cat - "$GQ_ROOT/integrations/spring-boot/src/test/health.md" > "$work/spring-boot-$version.md"
  "$GQ_ROOT/tests/manual/run-tutorial.sh" "$work/spring-boot-$version.md"
done
