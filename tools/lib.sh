# shellcheck shell=bash
# What checks, benchmarks and tools need beyond scripts/lib.sh: free ports, third-party programs and builds of released versions. To be sourced.
. "$(dirname "${BASH_SOURCE[0]}")/../scripts/lib.sh"

# The last release: what a running cluster is upgraded from.
# shellcheck disable=SC2034  # used by tests/upgrade/check.sh
GQ_RELEASED=3e45dd69c34010b4439225c65bd16162c6811d43
TOOL_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/gq

# Prints the TCP ports on which a process listens. Only Linux reports them.
listening_ports() {
  local port
  { cat /proc/net/tcp{,6} 2> /dev/null || true; } | awk '$4 == "0A" { sub(/.*:/, "", $2); print $2 }' | while read -r port; do echo $((16#$port)); done
}

# Sets OFFSET, and reserves the ports from 8000 to 9499 and from 19000 to 19499, each plus OFFSET. The lock on descriptor 9 lasts until this
# script and its children have exited, and does not depend on the user or the clone. All of these ports are above those of
# io.gq.testing.Ports and below those of outgoing connections, and none is a default of the users' scripts.
claim_offset() {
  local lock
  for OFFSET in 2700 4200 5700 7200 8700; do
    lock=/tmp/gq-port-offset-$OFFSET
    mkdir -m 755 "$lock" 2> /dev/null || true
    exec 9< "$lock"
    if command -v flock > /dev/null && ! flock --nonblock 9; then continue; fi # macOS has no flock
    if listening_ports | awk -v offset="$OFFSET" '
      { port = $1 - offset }
      (port >= 8000 && port < 9500) || (port >= 19000 && port < 19500) { taken = 1 }
      END { exit taken }'; then
      export ARCHIVING_OFFSET=$((OFFSET + 300))
      return
    fi
  done
  fail "other checks or servers use all five ranges of ports between 10700 and 28199; wait for a check to finish, or stop a server"
}

# cached <name> <specification file> <installer> [argument ...]: prints the folder of an installation. If it is missing, or the file or
# the arguments have changed, first calls the installer with the folder, the file and the arguments.
cached() {
  local name=$1 file=$2 installer=$3 folder
  shift 3
  folder=$TOOL_CACHE/$name-$({ cat "$file"; echo "$*"; } | cksum | cut -d ' ' -f 1)
  if [ ! -e "$folder/.complete" ]; then
    say "installing $name into $folder ..."
    rm -rf "$folder"
    mkdir -p "$TOOL_CACHE"
    "$installer" "$folder" "$file" "$@" >&2 || fail "$name could not be installed"
    touch "$folder/.complete"
  fi
  echo "$folder"
}

require() { command -v "$1" > /dev/null || fail "$1 is not on the PATH; install it and try again"; }

# remove_unless_failed <exit code> <folder>: the last step of a check. failure-report.sh collects the logs of the folder that it names.
remove_unless_failed() { if [ "$1" -eq 0 ]; then rm -rf "$2"; else say "FAILED; the logs are kept in $2"; fi; }

from_conda() {
  require micromamba
  micromamba create --yes --override-channels --channel conda-forge --prefix "$1" --file "$2"
}

from_maven() {
  require mvn
  mvn -q -B -f "$2" "${@:3}" dependency:copy-dependencies -DincludeScope=runtime "-DoutputDirectory=$1"
}

# Prints the version of this clone, such as 1.2.0 or 1.2.0-SNAPSHOT.
project_version() { sed -n -E 's#^ *<(revision|changelist)>(.*)</.*#\2#p' "$GQ_ROOT/pom.xml" | tr -d '\n'; }

GQ_PLATFORMS=(linux-x86_64 linux-aarch_64 osx-x86_64 osx-aarch_64)

own_platform() {
  local system=linux processor=x86_64
  [ "$(uname -s)" != Darwin ] || system=osx
  case $(uname -m) in aarch64 | arm64) processor=aarch_64 ;; esac
  echo "$system-$processor"
}

require_platform() { [[ " ${GQ_PLATFORMS[*]} " == *" $1 "* ]] || usage_error "--platform: ${1:-''} (expected: one of ${GQ_PLATFORMS[*]})"; }

kafka_version() { sed -n 's/.*<kafka.version>\(.*\)<\/kafka.version>.*/\1/p' "$GQ_ROOT/pom.xml"; }

# The repository that Maven uses, after its settings and the environment.
local_repository() { (cd / || exit; mvn -X -B -o validate || true) | sed -n 's/.*Using local repository at //p'; }

# link_all_but <name> <from> <to>
link_all_but() {
  local entry
  mkdir "$3"
  for entry in "$2"/*; do
    if [ -e "$entry" ] && [ "${entry##*/}" != "$1" ]; then ln -s "$entry" "$3"; fi
  done
}

# private_repository <new folder>: makes Maven use it from now on. It shares every library but gq's own with the user's repository.
private_repository() {
  local own
  own=$(local_repository)
  [ -d "$own" ] || fail "cannot find the local Maven repository"
  # Whole folders are linked, so that downloads are kept for the next run.
  link_all_but io "$own" "$1"
  link_all_but gq "$own/io" "$1/io"
  # The libraries have other paths in this repository, for which Maven would compile every module again.
  export MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.repo.local=$1 -Dmaven.compiler.useIncrementalCompilation=false"
  [ "$(local_repository)" = "$1" ] || fail "Maven ignores the repository in MAVEN_OPTS; check ~/.mavenrc and MAVEN_ARGS"
}

# Kafka's server, command-line tools and Java client.
kafka_jars() { cached kafka "$GQ_ROOT/bench/compare/kafka-server.xml" from_maven "-Dkafka.version=$(kafka_version)"; }

# Python with the Kafka clients, Ruff, mypy, and the dependencies of integrations/python.
python_environment() { cached python "$GQ_ROOT/tools/python-packages.txt" from_conda; }

# Helm, kubectl, yq and a Kubernetes control plane.
kubernetes_tools() { cached kubernetes "$GQ_ROOT/tools/kubernetes-packages.txt" from_conda; }

# Helm, and Python with the wheel's build backend.
release_tools() { cached release "$GQ_ROOT/tools/release-packages.txt" from_conda; }

# load_image <folder of a release> <temporary folder>: stores the release's image in Buildah, and prints its id. Buildah 1.28 cannot read it compressed.
load_image() {
  gzip --decompress --stdout "$1"/gq-*-image-*.tar.gz > "$2/image.tar"
  buildah pull --quiet "docker-archive:$2/image.tar"
}

# install_node_modules [folder]: installs the tools of its package.json, by default the project's, unless they are current.
# shellcheck disable=SC2120  # the folder is optional
install_node_modules() {
  local folder=${1:-$GQ_ROOT}
  command -v npm > /dev/null || fail "npm is not on the PATH; install Node.js 20 or newer"
  cmp -s "$folder/package-lock.json" "$folder/node_modules/.installed" ||
    (cd "$folder" && npm ci --ignore-scripts --no-audit --no-fund && cp package-lock.json node_modules/.installed)
}

# Makes node:test print its results, and write them to the file that the next option, --test-reporter-destination, names.
# shellcheck disable=SC2034  # used by the checks of the console and the Node.js package
NODE_REPORTERS=(--test-reporter=spec --test-reporter-destination=stdout --test-reporter=tap)

# require_passed_test <file of results>...: node:test also succeeds if it skips every test.
require_passed_test() { grep -qs '^# pass [1-9]' "$@" || fail "the selection matches no test"; }

# build_of <commit> <folder>: prints a subfolder with the broker and the tools of that commit, and builds them if they are missing.
# Fetches the commit if the clone lacks it.
build_of() {
  local commit project
  commit=$(git -C "$GQ_ROOT" rev-parse -q --verify "$1^{commit}") || {
    git -C "$GQ_ROOT" fetch -q --depth 1 origin "$1" ||
      fail "commit $1 is not in this clone and could not be fetched from origin; use a clone with the full history"
    commit=$(git -C "$GQ_ROOT" rev-parse FETCH_HEAD)
  }
  project=$(absolute "$2")/$commit
  if [ ! -e "$project/built" ]; then
    say "building $commit ..."
    rm -rf "$project"
    mkdir -p "$project"
    # With maven.test.skip, the modules would not find each other's test jars. Without sources, those are built empty.
    git -C "$GQ_ROOT" archive "$commit" | tar -x -C "$project" --exclude '*/src/test' || fail "commit $commit could not be unpacked"
    (cd "$project" && mvn -q -B -DskipTests -Dquick -Djacoco.skip -Denforcer.skip -pl broker,cli,bench/load -am package >&2) ||
      fail "the build of $commit failed"
    touch "$project/built"
  fi
  (cd "$project" && pwd -P) # the launchers resolve links, and would not find a class archive that was created under another path
}
