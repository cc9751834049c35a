# shellcheck shell=bash
# What the parts of tests/kubernetes/check.sh share. They work in one namespace at a time, $NAMESPACE.

CHART=$GQ_ROOT/deploy/helm/gq
# shellcheck disable=SC2034  # used by the parts
VALUES=$GQ_ROOT/tests/kubernetes/values
# shellcheck disable=SC2034  # used by the parts
MODES=(default insecure loadBalancer nodePort gateway)
# The value "name" of the installation.
NAME=gq

passed() { say "ok ($SECONDS s): $*"; }

# await <what> <command>...: repeats the command until it succeeds.
await() {
  local deadline=$((SECONDS + 600))
  until "${@:2}" > "$WORK/output" 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting for $1: $(< "$WORK/output")"
    sleep 0.5
  done
}

quietly() { "$@" > "$WORK/output" 2>&1 || fail "$* failed: $(< "$WORK/output")"; }

# rejected <text> <command>...: the command must fail, and print the text.
rejected() {
  if "${@:2}" > "$WORK/output" 2>&1; then fail "${*:2} succeeded (expected: an error with '$1')"; fi
  grep -qF -- "$1" "$WORK/output" || fail "${*:2} printed: $(< "$WORK/output") (expected: '$1')"
}

# prints <text> <command>...: whether that is the command's whole output.
prints() {
  local actual
  actual=$("${@:2}")
  [ "$actual" = "$1" ] || { say "${*:2}: '$actual' (expected: '$1')"; return 1; }
}

new_tls_secret() {
  "$GQ_ROOT/scripts/make-certificates.sh" "$WORK/keys" "$CERTIFICATE_NAMES" > /dev/null
  kubectl create secret generic gq-tls --from-file=tls.crt="$WORK/keys/gq-broker.crt" --from-file=tls.key="$WORK/keys/gq-broker.key" \
    --from-file="$WORK/keys/ca.crt" --dry-run=client -o yaml
}

# enter <namespace> [further names for the certificate]: creates it at the restricted pod security level, with the two secrets of the manual.
enter() {
  NAMESPACE=$1
  quietly kubectl create -f - <<< "{apiVersion: v1, kind: Namespace, metadata: {name: $1, labels: {pod-security.kubernetes.io/enforce: restricted}}}"
  quietly kubectl config set-context --current --namespace "$1"
  CERTIFICATE_NAMES="gq-broker,*.gq.$1.svc.cluster.local${2:+,$2}"
  new_tls_secret | quietly kubectl create -f -
  [ -e "$WORK/keys/admin.password" ] || openssl rand -hex 16 > "$WORK/keys/admin.password"
  quietly kubectl create secret generic gq-admin --from-file=password="$WORK/keys/admin.password"
}

render() { helm template gq "$CHART" --kube-version 1.34.0 "$@"; }
change() { helm upgrade gq "$CHART" --reuse-values "$@"; }
field() { kubectl get "$1" -o "jsonpath={$2}"; }

# unpack <commit> <folder>: extracts that commit's deploy folder.
unpack() {
  git -C "$GQ_ROOT" cat-file -e "$1" 2> /dev/null || quietly git -C "$GQ_ROOT" fetch --depth 1 origin "$1"
  mkdir -p "$2"
  git -C "$GQ_ROOT" archive "$1:deploy" | tar -x -C "$2"
}

# settled <count>: whether that many brokers exist, all of them up to date and ready.
settled() {
  kubectl get statefulset "$NAME" -o json | jq -e --argjson count "$1" '.metadata.generation == .status.observedGeneration and
    ([.status | .replicas, .updatedReplicas, .readyReplicas] | all(. == $count))'
}

# Prints the brokers that were stopped since the last forget_stops, each with the number of other brokers that were ready then.
stops() { sed -n "s/^$NAMESPACE \(.*\) /\1:/p" "$WORK/stops" | xargs; }
forget_stops() { : > "$WORK/stops"; }

# guard_says <text>: whether a guard has logged it.
guard_says() { grep -qF -- "$1" "$WORK/logs/$NAMESPACE.$NAME"-guard-*.log; }

# in_pod <gq or gq-admin> <argument>...: runs it with the environment of the pod gq-1.
# shellcheck source=/dev/null
in_pod() (. "$WORK/pods/$NAMESPACE.gq-1.env" && "$GQ_ROOT/bin/$1" "${@:2}")
