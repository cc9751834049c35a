# shellcheck shell=bash
# Changes that must not reach running brokers, with today's chart and during the upgrade from the chart of 0.4.0.

RELEASED_CHART=3e45dd69c34010b4439225c65bd16162c6811d43

crashes() { prints CrashLoopBackOff field "pod/$1" '.status.containerStatuses[0].state.waiting.reason'; }

has_restarted() { kubectl get "pod/$1" -o json | jq -e '.status.containerStatuses[0] | .restartCount > 0 and .ready'; }

# restart_container <pod>: kills its broker, which must become ready again in the same pod.
restart_container() {
  local uid
  uid=$(field "pod/$1" .metadata.uid)
  touch "$WORK/crash/$NAMESPACE.$1"
  await "the broker of $1 to stop" crashes "$1"
  sleep 3 # the guard acts every second
  prints "$uid" field "pod/$1" .metadata.uid
  await "the broker of $1 to restart" has_restarted "$1"
}

# The hook reads no files, so this setting passes it.
check_breaking_setting() {
  forget_stops
  quietly change --set settings.listeners.http.tls.ca_file=/missing.crt
  await "$NAME-3 to crash" crashes "$NAME-3"
  await "the guard to wait" guard_says "$NAME-2 restarts when these pods are ready: $NAME-3."
}

roll_back() {
  quietly helm rollback gq "$(helm history gq -o json | jq '[.[] | select(.status == "superseded")][-1].revision')"
  await "the rollback" settled 3
  prints "$NAME-3:2 $NAME-3:2" stops
}

check_invalid_setting() {
  local generation
  generation=$(field statefulset/gq .metadata.generation)
  rejected "the nearest is logging.level" change --set settings.logging.levle=debug
  prints "$generation" field statefulset/gq .metadata.generation
  passed "a mistyped setting fails the upgrade before anything changes"

  check_breaking_setting
  roll_back
  passed "a setting that breaks the brokers stops only one, and a rollback repairs it"
}

# The majority is down until gq-1 has restarted, so this runs without load.
check_kept_settings() {
  check_breaking_setting
  restart_container gq-1
  roll_back
  passed "a broker that crashes during a broken upgrade restarts with its old settings"
}

# Prints each distinct set of pods that the Services, the NetworkPolicy and the disruption budget select.
selected_pods() {
  local selector
  kubectl get services,networkpolicies,poddisruptionbudgets -o json |
    jq -r '[.items[].spec | .selector // .podSelector | .matchLabels // . | to_entries | map("\(.key)=\(.value)") | join(",")] | unique[]' |
    while read -r selector; do kubectl get pods -l "$selector" -o 'jsonpath={.items[*].metadata.name}{"\n"}'; done | sort -u
}

# A tool that only renders the chart cannot see the pods, and relies on the hook to label them.
check_labelling_hook() {
  render "$@" --namespace "$NAMESPACE" --show-only templates/scale-hook.yaml > "$WORK/hook.yaml"
  quietly kubectl create -f "$WORK/hook.yaml"
  await "the hook" prints 1 field job/shop-check-scale .status.succeeded
  prints "shop-1 shop-2 shop-3" kubectl get pods -l gq/cluster=shop -o 'jsonpath={.items[*].metadata.name}'
  quietly kubectl delete -f "$WORK/hook.yaml"
  quietly kubectl label pods shop-{1..3} gq/cluster-
  passed "the hook labels the pods of the 0.4.0 chart, and not the application's"
}

check_releasedChart() {
  local NAME=shop options=(-f "$VALUES/quick.yaml" -f "$VALUES/insecure.yaml" --set "name=shop,networkPolicy.enabled=true") settings
  unpack "$RELEASED_CHART" "$WORK/0.4.0"
  enter real-released
  quietly helm install gq "$WORK/0.4.0/helm/gq" "${options[@]}"
  quietly kubectl create -f - <<< '{apiVersion: v1, kind: Pod, metadata: {name: application, labels: {app.kubernetes.io/name: shop}},
    spec: {schedulerName: none, securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}},
      containers: [{name: shop, image: shop, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}}'
  await "three brokers" settled 3
  check_labelling_hook "${options[@]}"

  settings=$(field configmap/shop-config .data)
  check_breaking_setting
  restart_container shop-1
  prints "$settings" field configmap/shop-config .data
  prints "application shop-1 shop-2 shop-3" selected_pods
  passed "the pods of the 0.4.0 chart keep their settings and their Services during a broken upgrade"

  roll_back
  forget_stops
  quietly helm upgrade gq "$CHART" "${options[@]}"
  await "the upgrade" settled 3
  prints "shop-3:2 shop-2:2 shop-1:2" stops
  prints "shop-1 shop-2 shop-3" selected_pods
  quietly helm uninstall gq
  passed "the 0.4.0 chart upgrades one broker at a time, and then no longer selects the application's pods"
}
