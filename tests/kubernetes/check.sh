#!/usr/bin/env bash
# Tests the Helm chart and the manifests against a Kubernetes control plane on loopback.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../tools/lib.sh"

usage() {
  cat <<'U'
usage: tests/kubernetes/check.sh [--short | --prepare | PART...]

Installs, upgrades and scales gq against a real etcd, API server, controller manager and scheduler, with a kubeconfig of its own.
No kubelet and no container runs: a stand-in starts the pods' commands as processes. Needs Linux, jq, curl, OpenSSL and Python 3.10.
The first run installs the other tools with micromamba.

Parts (default: all):
  rendering      Lint, the chart's values, current manifests, and the API server's validation of every mode.
  single         One real broker with TLS serves a record through a gateway.
  manifests      The faults of the 0.3.0 manifests, and the upgrade to today's.
  chart          Every mode of the chart, with simulated brokers.
  gateway        Real brokers behind a gateway: restart, scaling and rollback under load.
  loadBalancer   Real brokers behind load balancers: restart and scaling under load, with the chart's default waits.
  nodePort       Real brokers behind node ports: restart and scaling under load.
  operations     Real brokers: invalid settings and a rollback under load, a backup, a new certificate and a new CA.
  releasedChart  Real brokers upgrade from the chart of 0.4.0, beside an application of the same name.
  growth         A single real broker grows to three.
  overlay        Real brokers from deploy/kubernetes-secure, scaled with kubectl.
  upgrade        Real brokers of 0.3.0 upgrade and roll back under load. The first run builds that version with Maven.
  serviceAccount A service account logs in to a real broker with a token from the API server.
  health         The image's health check, with TLS.

  --short     Run only the first two parts, which restart, scale and upgrade nothing.
  --prepare   Only install the tools.
U
}

PARTS=(rendering single manifests chart gateway loadBalancer nodePort operations releasedChart growth overlay upgrade serviceAccount health)
SHORT=false PREPARE=false parts=()
while [ $# -gt 0 ]; do
  case $1 in
    --short) SHORT=true; shift ;;
    --prepare) PREPARE=true; shift ;;
    -h | --help) usage; exit 0 ;;
    *) [[ " ${PARTS[*]} " == *" $1 "* ]] || usage_error "$1: unknown option or part"; parts+=("$1"); shift ;;
  esac
done
if $SHORT; then
  [ ${#parts[@]} -eq 0 ] || usage_error "give either --short or parts"
  parts=("${PARTS[@]:0:2}")
fi
[ ${#parts[@]} -gt 0 ] || parts=("${PARTS[@]}")
tools=$(kubernetes_tools)
if $PREPARE; then exit 0; fi

# shellcheck source=../../bin/java-home.sh
. "$GQ_ROOT/bin/java-home.sh"
# shellcheck source=helpers.sh
. "$GQ_ROOT/tests/kubernetes/helpers.sh"
# shellcheck source=control-plane.sh
. "$GQ_ROOT/tests/kubernetes/control-plane.sh"
# shellcheck source=rendering.sh
. "$GQ_ROOT/tests/kubernetes/rendering.sh"
# shellcheck source=manifests.sh
. "$GQ_ROOT/tests/kubernetes/manifests.sh"
# shellcheck source=chart.sh
. "$GQ_ROOT/tests/kubernetes/chart.sh"
# shellcheck source=brokers.sh
. "$GQ_ROOT/tests/kubernetes/brokers.sh"
# shellcheck source=settings.sh
. "$GQ_ROOT/tests/kubernetes/settings.sh"
# shellcheck source=health.sh
. "$GQ_ROOT/tests/kubernetes/health.sh"

for tool in curl jq openssl python3; do require "$tool"; done
gq_find_java
build_missing
claim_offset
$SHORT || archive_broker # it does not pay off for one broker
PATH=$tools/bin:$PATH
export no_proxy='*' NO_PROXY='*'

WORK=$(mktemp -d)
mkdir "$WORK/unready" "$WORK/crash" "$WORK/pods"
logs=$(mktemp -d "$(absolute "$GQ_ROOT/target/kubernetes-check")/run.XXXX")
say "The logs are in $logs."
ln -s "$logs" "$WORK/logs"
# shellcheck disable=SC2317  # called by the trap
clean_up() {
  local status=$?
  touch "$WORK/stop"
  stop_control_plane
  rm -rf "$WORK"
  [ "$status" -eq 0 ] || say "FAILED; the logs are in $logs"
}
trap clean_up EXIT
trap 'exit 1' INT TERM HUP
forget_stops
start_control_plane

for part in "${parts[@]}"; do "check_$part"; done
if $SHORT; then say "The short form omits these parts: ${PARTS[*]:2}."; fi
say "All checks passed in $SECONDS s."
