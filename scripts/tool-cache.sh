# shellcheck shell=bash
# Installs third-party programs for tests and benchmarks into a cache folder; to be sourced after lib.sh.

TOOL_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/gq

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

from_conda() {
  require micromamba
  micromamba create --yes --override-channels --channel conda-forge --prefix "$1" --file "$2"
}

from_maven() {
  require mvn
  mvn -q -B -f "$2" "${@:3}" dependency:copy-dependencies -DincludeScope=runtime "-DoutputDirectory=$1"
}

kafka_version() { sed -n 's/.*<kafka.version>\(.*\)<\/kafka.version>.*/\1/p' "$GQ_ROOT/pom.xml"; }

# Kafka's server, command-line tools and Java client.
kafka_jars() { cached kafka "$GQ_ROOT/bench/compare/kafka-server.xml" from_maven "-Dkafka.version=$(kafka_version)"; }

# Python with the Kafka clients, Ruff, mypy, and the dependencies of integrations/python.
python_environment() { cached python "$GQ_ROOT/scripts/python-packages.txt" from_conda; }

# Helm, kubectl, yq and a Kubernetes control plane.
kubernetes_tools() { cached kubernetes "$GQ_ROOT/scripts/kubernetes-packages.txt" from_conda; }
