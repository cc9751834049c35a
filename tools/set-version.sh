#!/usr/bin/env bash
# Sets the version in the parent POM, which is its source, and copies it to the files that cannot read it from there.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

usage() {
  cat <<'U'
usage: set-version.sh VERSION | --check

Sets the version, such as 1.2.0 or 1.2.0-SNAPSHOT, in pom.xml. Copies it to the Python and Node.js packages, the chart, the manifests and
the examples of the manual. Only the Maven artifacts and the archives carry the suffix. Run mvn clean afterwards.

  --check   Change nothing, and fail if one of those files differs from pom.xml.
U
}

[ $# -eq 1 ] || usage_error "specify a version or --check"
case $1 in
  -h | --help) usage; exit 0 ;;
  --check) check=true version=$(project_version) ;;
  *) check=false version=$1 ;;
esac
[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-SNAPSHOT)?$ ]] || usage_error "VERSION: $version (expected: such as 1.2.0 or 1.2.0-SNAPSHOT)"
number=${version%-SNAPSHOT}
cd "$GQ_ROOT"
stale=()

# replace <file> <lines, as a sed address> <expression for what precedes the version> <expression for the version> <replacement>
replace() {
  local text
  [ -n "$(sed -E -n "$2{s#($3)$4#found#p;}" "$1")" ] || fail "$1 no longer has the version where ${0##*/} expects it"
  text=$(sed -E "$2{s#($3)$4#\\1$5#g;}" "$1")
  if [ "$text" = "$(cat "$1")" ]; then return; fi
  if $check; then stale+=("$1"); else printf '%s\n' "$text" > "$1"; fi
}

any='[0-9]+\.[0-9]+\.[0-9]+'
replace pom.xml '' '<revision>' "$any" "$number"
replace pom.xml '' '<changelist>' '[^<]*' "${version#"$number"}"
replace integrations/python/src/gq/__init__.py '' '^__version__ = "' "$any" "$number"
replace integrations/node/package.json '' '^  "version": "' "$any" "$number"
replace package-lock.json '/^    "integrations\/node": /,/"version"/' '"version": "' "$any" "$number"
replace deploy/helm/gq/Chart.yaml '' '^version: |^appVersion: ' "$any" "$number"
replace deploy/kubernetes/kustomization.yaml '' 'newTag: ' "$any" "$number"
for page in docs/operate/{containers,kubernetes}.md; do replace "$page" '' ' gq:' "$any" "$number"; done
replace docs/operate/kubernetes.md '' ' gq-' "$any" "$number"
replace docs/start/install.md '' ' gq-' "$any(-SNAPSHOT)?" "$version"
for file in docs/start/install.md docs/tutorials/jobs-spring.md examples/own-project/pom.xml; do
  replace "$file" '/<artifactId>gq-(bom|spring-boot-starter)</,/<\/dependency>/' '<version>' "$any(-SNAPSHOT)?" "$version"
done
[ ${#stale[@]} -eq 0 ] || fail "these files do not have the version of pom.xml: ${stale[*]}; run tools/set-version.sh $version"
