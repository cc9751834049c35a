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

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
private_repository "$work/repository"

pom_property() { sed -n "s|.*<$1>\(.*\)</$1>.*|\1|p" "$GQ_ROOT/integrations/spring-boot/pom.xml"; }

page=$GQ_ROOT/docs/tutorials/jobs-spring.md boot4=$(pom_property spring-boot4.version) boot3=$(pom_property spring-boot.version)
grep -qF "<version>$boot4</version>" "$page" || fail "the tutorial does not use Spring Boot $boot4, as the starter's POM does"
for version in "$boot4" "$boot3"; do
  sed "s|<version>$boot4</version>|<version>$version</version>|" "$page" |
    cat - "$GQ_ROOT/integrations/spring-boot/src/test/health.md" > "$work/spring-boot-$version.md"
  "$GQ_ROOT/tests/manual/run-tutorial.sh" "$work/spring-boot-$version.md"
done
