#!/usr/bin/env bash
# Formats and checks the changed files.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$GQ_ROOT"

usage() {
  cat << 'U'
usage: tools/precommit.sh [COMMIT]

Formats and checks the files that are new or differ from COMMIT (default: HEAD). It stages nothing.

  Java                     Formats the files, and compiles them with Error Prone and all warnings.
  Shell                    Runs ShellCheck on the files.
  JavaScript, TypeScript   Runs tools/lint-js.sh --fix.
  Python                   Runs tools/lint-python.sh --fix.
  GitHub Actions           Runs tools/lint-workflows.sh.
  Markdown                 Runs the tests of the manual, except those of the generated references.

Exit codes: 0 all checks passed; 1 one failed; 2 usage error.
U
}

case ${1:-} in
  -h | --help) usage; exit 0 ;;
  -*) usage_error "$1: unknown option" ;;
esac
[ $# -le 1 ] || usage_error "$2: unexpected argument"
base=${1:-HEAD}
git rev-parse -q --verify "$base^{commit}" > /dev/null || usage_error "$base: no such commit"

files=() java=() modules=() js=false python=false workflows=false manual=false
while IFS= read -r -d '' file; do
  case $file in
    *.js | *.mjs | *.ts | *.css | *.json | */openapi.yaml) js=true ;;
    *.py | *pyproject.toml) python=true ;;
    .github/*) workflows=true ;;
    *.md) manual=true ;;
  esac
  [ -f "$file" ] || continue
  files+=("$file")
  if [[ $file == */src/*/java/*.java ]] && grep -qF "<module>${file%%/src/*}</module>" pom.xml; then
    java+=("$file")
    modules+=("${file%%/src/*}")
  fi
done < <(git diff -z --name-only --no-renames "$base" -- && git ls-files -z --others --exclude-standard)

commas() { printf '%s\n' "$@" | sort -u | paste -sd , -; }

# Maven compiles only the stale files, which is why this is quick, and touching a file makes it stale. It is touched again afterwards, so
# that the next ordinary build compiles the classes that depend on it.
stale_only=(-Djacoco.skip -Dmaven.compiler.useIncrementalCompilation=false)

check_java() {
  mvn -q -pl "$(commas "${modules[@]}")" "-DspotlessFiles=$(commas "${java[@]/#/.*/}")" spotless:apply || return
  touch "${java[@]}"
  # Maven's quiet mode would hide the warnings, which fail the build.
  mvn "${stale_only[@]}" -pl "$(commas "${modules[@]}")" -am -Pchecks -Dchecks.directory=target -Dspotless.check.skip test-compile |
    sed '/^\[INFO\]/d'
}

check_manual() { mvn -q "${stale_only[@]}" -pl tests/arch -am -Dsurefire.failIfNoSpecifiedTests=false '-Dtest=io/gq/docs/*Test' test; }

failed=()
step() {
  say "checking $1 ..."
  "${@:2}" || failed+=("$1")
}

if [ ${#java[@]} -gt 0 ]; then
  trap 'touch "${java[@]}"' EXIT
  step Java check_java
fi
if [ ${#files[@]} -gt 0 ]; then step shell tools/lint-shell.sh "${files[@]}"; fi
if $js; then step JavaScript tools/lint-js.sh --fix; fi
if $python; then step Python tools/lint-python.sh --fix; fi
if $workflows; then step workflows tools/lint-workflows.sh; fi
if $manual; then step "the manual" check_manual; fi
[ ${#failed[@]} -eq 0 ] || fail "these checks failed: ${failed[*]}"
say "The changed files passed in $SECONDS s."
