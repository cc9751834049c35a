#!/usr/bin/env bash
# Follows the quickstart and the tutorials for streams, queues, security and workflows as they are written.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"

usage() {
  cat <<'U'
usage: tests/manual/check-tutorials.sh [quickstart | streams | queues | secure-local-cluster | workflows]...

Runs these pages of the manual with run-tutorial.sh, by default all five. Needs a JDK, curl, jq, kcat and openssl.
The first run of workflows installs Python with micromamba. To use a package instead of the clone, set GQ_INSTALLATION to its directory.

The pages use gq's default ports, so each runs in its own network namespace. If this machine provides none, they run directly, and
those ports must be free.

Exit codes: 0 every page works as written; 1 a page failed or could not run; 2 usage error.
U
}

[ $# -gt 0 ] || set -- quickstart streams queues secure-local-cluster workflows
pages=()
for name; do
  case $name in
    quickstart) pages+=("docs/start/$name.md") ;;
    streams | queues | secure-local-cluster | workflows) pages+=("docs/tutorials/$name.md") ;;
    -h | --help) usage; exit 0 ;;
    *) usage_error "$name: unknown page or option" ;;
  esac
done
for tool in java curl jq kcat openssl; do
  command -v "$tool" > /dev/null || fail "$tool is not on the PATH; install it and try again"
done

cd "$GQ_ROOT"
# This builds what is missing, which cannot be done in the namespace.
"${GQ_INSTALLATION:-.}/scripts/library.sh" java > /dev/null

isolated=(unshare --net)
[ "$(id -u)" = 0 ] || isolated+=(--user --map-root-user)
# shellcheck disable=SC2016  # expanded in the namespace
isolated+=(sh -c 'ip link set lo up && exec "$@"' isolated)
if ! "${isolated[@]}" true 2> /dev/null; then
  say "note: cannot create a network namespace, so the pages run on this machine's ports"
  # shellcheck disable=SC2034  # read by the port functions of scripts/lib.sh
  isolated=(env) OFFSET=0
  for node in 1 2 3; do
    for listener in grpc kafka http raft replicated controller; do
      port=$("${listener}_port" "$node")
      port_free "$port" || fail "port $port is in use; stop gq dev or the local cluster first"
    done
  done
fi

if [[ " $* " == *" workflows "* ]]; then
  environment=$(mktemp -d)
  trap 'rm -rf "$environment"' EXIT
  "$(python_environment)/bin/python" -m venv --system-site-packages --without-pip "$environment"
  # The dependencies come from conda-forge, so pip needs no index. It reads the last variable inverted: 0 turns isolation off.
  export PATH=$environment/bin:$PATH PIP_NO_INDEX=1 PIP_DISABLE_PIP_VERSION_CHECK=1 PIP_NO_BUILD_ISOLATION=0
fi

export GQ_JIT=${GQ_JIT:-quick} # these brokers exit before the optimizing compiler could pay off
for page in "${pages[@]}"; do
  offset=0 begin=$SECONDS
  # These pages start their own brokers on the default ports, so the one of run-tutorial.sh has to use others.
  case $page in *secure-local-cluster.md | *workflows.md) offset='' ;; esac
  "${isolated[@]}" tests/manual/run-tutorial.sh "$page" "$offset"
  say "  in $((SECONDS - begin)) s"
done
