# shellcheck shell=bash
# The two faults of the 0.3.0 manifests, and their absence from today's. The brokers are simulated, and the guard is real.

FAULTY_RELEASE=2bf32aeab3e3760c5dfd559b7f681da87f19860d

# Unpacks the old manifests, and overlays today's with a short minReadySeconds.
prepare_manifests() {
  rm -rf "$WORK/old" "$WORK/new"
  mkdir "$WORK/new"
  unpack "$FAULTY_RELEASE" "$WORK/old"
  cp -R "$GQ_ROOT"/deploy/kubernetes* "$WORK/new"
  yq -i '.spec.minReadySeconds = 1' "$WORK/new/kubernetes/brokers.yaml"
}

set_count() { yq -i ".replicas[0].count = $1" "$WORK/new/kubernetes/kustomization.yaml"; }

make_unready() {
  touch "$WORK/unready/$NAMESPACE.$1"
  quietly kubectl wait "pod/$1" --for=condition=Ready=false
}

make_ready() { rm "$WORK/unready/$NAMESPACE.$1"; }

has_stopped() { stops | grep -qw -- "$1"; }

policy_is_active() { ! kubectl scale statefulset gq --replicas=1 --dry-run=server; }

show_old_faults() {
  quietly kubectl scale statefulset gq --replicas=5
  await "five brokers" settled 5
  quietly kubectl apply -k "$WORK/old/$1"
  await "the loss of two brokers" settled 3
  has_stopped gq-4 || fail "stopped brokers: $(stops) (expected: gq-4 and gq-5)"
  passed "0.3.0: kubectl apply stops two brokers that are not drained"

  make_unready gq-1
  forget_stops
  quietly kubectl rollout restart statefulset gq
  await "gq-3 to stop beside a single ready broker" has_stopped gq-3:1
  make_ready gq-1
  await "the old rolling update" settled 3
  passed "0.3.0: a rolling update stops gq-3 while gq-1 is unready"
}

# Follows docs/reference/versions.md on an installation that was scaled with kubectl.
upgrade_manifests() {
  quietly kubectl scale statefulset gq --replicas=5
  await "five brokers" settled 5
  forget_stops
  quietly kubectl apply -f "$WORK/new/kubernetes/scale-policy.yaml"
  await "the admission policy" policy_is_active
  set_count 3
  rejected "is not drained" kubectl apply -k "$WORK/new/$1"
  set_count 5
  quietly kubectl apply -k "$WORK/new/$1"
  await "the upgrade" settled 5
  prints "gq-5:4 gq-4:4 gq-3:4 gq-2:4 gq-1:4" stops
  passed "$1 applies over 0.3.0, and restarts one broker at a time"
}

check_scale_policy() {
  forget_stops
  set_count 3
  rejected "is not drained" kubectl apply -k "$WORK/new/$1"
  rejected "is not drained" kubectl scale statefulset gq --replicas=4
  quietly kubectl annotate pod gq-5 gq/force-removal=true
  rejected "gq-4 is not drained" kubectl apply -k "$WORK/new/$1"
  prints "" stops
  quietly kubectl annotate pod gq-4 gq/force-removal=true
  await "the forced scale-down" kubectl apply -k "$WORK/new/$1"
  await "three brokers" settled 3
  passed "neither kubectl apply nor kubectl scale stops a broker that is not drained"
}

check_rollout() {
  make_unready gq-1
  forget_stops
  quietly kubectl rollout restart statefulset gq
  await "the guard to wait" guard_says "gq-3 restarts when these pods are ready: gq-1."
  prints "gq-1:2" stops
  make_ready gq-1
  await "the rolling update" settled 3
  prints "gq-1:2 gq-3:2 gq-2:2" stops
  passed "a rolling update replaces the unready gq-1 first, and then waits for it"
}

# The stand-in cannot run the guard from the old image, as a real node could not.
check_image_rollback() {
  forget_stops
  yq -i '.images[0].newTag = "0.3.0"' "$WORK/new/kubernetes/kustomization.yaml"
  quietly kubectl apply -k "$WORK/new/$1"
  await "the rollback" settled 3
  prints "gq-3:2 gq-2:2 gq-1:2" stops
  cp "$GQ_ROOT/deploy/kubernetes/kustomization.yaml" "$WORK/new/kubernetes"
  quietly kubectl apply -k "$WORK/new/$1"
  await "the second upgrade" settled 3
  passed "the previous guard restarts the brokers on the 0.3.0 image"
}

# The first attempt forgets the fourth broker.
check_adoption() {
  local set adopt=(helm upgrade --install gq "$CHART" --take-ownership --server-side=false -f "$VALUES/quick.yaml")
  [ "$1" != kubernetes ] || adopt+=(-f "$VALUES/insecure.yaml")
  set=$(field statefulset/gq .metadata.uid)
  quietly kubectl scale statefulset gq --replicas=4
  await "four brokers" settled 4
  forget_stops
  rejected "gq-4 is not drained" "${adopt[@]}"
  quietly "${adopt[@]}" --set replicas=4
  await "the restart by the chart" settled 4
  prints "gq-4:3 gq-3:3 gq-2:3 gq-1:3" stops
  quietly change --set replicas=5
  await "five brokers" settled 5
  prints "$set" field statefulset/gq .metadata.uid
  passed "the chart takes over $1"
}

# Server-side apply cannot remove the default that the API server added to the old update strategy.
check_server_side() {
  prepare_manifests
  enter server-side
  quietly kubectl apply --server-side -k "$WORK/old/kubernetes-secure"
  await "three brokers" settled 3
  rejected "only allowed for updateStrategy 'RollingUpdate'" kubectl apply --server-side -k "$WORK/new/kubernetes-secure"
  quietly kubectl patch statefulset gq -p '{"spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": null}}}'
  quietly kubectl apply --server-side -k "$WORK/new/kubernetes-secure"
  await "the upgrade" settled 3
  prints "gq-3:2 gq-2:2 gq-1:2" stops
  quietly kubectl delete -k "$WORK/new/kubernetes-secure" --wait=false
  passed "after one patch, server-side apply upgrades 0.3.0"
}

check_manifests() {
  local folder
  prepare_manifests
  for folder in kubernetes-secure kubernetes; do
    enter "$folder"
    quietly kubectl apply -k "$WORK/old/$folder"
    await "three brokers" settled 3
    show_old_faults "$folder"
    upgrade_manifests "$folder"
    check_scale_policy "$folder"
    check_rollout
    check_image_rollback "$folder"
    check_adoption "$folder"
    quietly kubectl delete -k "$WORK/new/$folder" --wait=false
  done
  check_server_side
}
