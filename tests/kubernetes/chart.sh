# shellcheck shell=bash
# Every mode of the chart against the API server. The brokers are simulated, and with --short so are the guard and the hook.

check_values() {
  quietly helm lint --strict "$CHART"
  rejected "'replica' not allowed" render --set replica=5
  rejected "'enable' not allowed" render --set zones.enable=true
  rejected "/replicas" render --set replicas=2
  rejected "Use the value zones" render --set settings.rack=a
  rejected "above the setting balance.delay" render --set settings.balance.delay=1m
  rejected "needs security.enabled" render -f "$VALUES/insecure.yaml" --set external.mode=nodePort
  rejected "a name with {node_id}" render --set external.mode=loadBalancer
  rejected "need different hosts" render -f "$VALUES/gateway.yaml" --set external.kafka.bootstrapHost=grpc.gq.test
  rejected "overlap" render -f "$VALUES/nodePort.yaml" --set external.kafka.nodePortBase=30103
  rejected "backup.to" render --set backup.enabled=true,backup.to=/var/backups
  rejected "up to 40 characters" render --set name=1st
  prints "gq gq-http" yq -N eval-all '[select(.kind == "Service") | .metadata.name] | sort | join(" ")' \
    <(render -f "$VALUES/gateway.yaml" --set external.createServices=false)
  passed "the chart rejects unknown and contradictory values"
}

brokers_account() {
  render "$@" | yq -N eval-all '[(select(.kind == "ServiceAccount" and .metadata.name == "gq") | .metadata.annotations.role // "plain"),
    (select(.kind == "StatefulSet") | .spec.template.spec.serviceAccountName // "default")] | join(" ")'
}

check_accounts() {
  prints "default" brokers_account
  prints "plain gq" brokers_account --set settings.tiering.location=s3://history
  prints "history gq" brokers_account --set serviceAccountAnnotations.role=history,zones.enabled=true,zones.source=node
  passed "the brokers have their own service account if they need one"
}

founders_zones() {
  kubectl get pods gq-1 gq-2 gq-3 -o json | jq -r '[.items[].metadata.labels["topology.kubernetes.io/zone"]] | sort | join(" ")'
}

# check_mode <name of a values file>
check_mode() {
  if $SHORT; then enter "dry-${1,,}"; else enter "chart-${1,,}"; fi
  quietly helm install gq "$CHART" -f "$VALUES/$1.yaml" -f "$VALUES/quick.yaml" --set backup.enabled=true,backup.to=s3://backups/gq
  await "three brokers" settled 3
  if grep -q zones "$VALUES/$1.yaml"; then prints "zone-a zone-b zone-c" founders_zones; fi

  quietly change --set replicas=5
  await "five brokers" settled 5
  prints "" stops
  if ! $SHORT; then
    quietly change --set settings.logging.level=debug
    await "the restart for a new setting" settled 5
    prints "gq-5:4 gq-4:4 gq-3:4 gq-2:4 gq-1:4" stops
    rejected "did not report which of them are drained" change --set replicas=3
  fi
  rejected "is not drained" change --set replicas=3,scaling.hook=false
  quietly kubectl annotate pods gq-4 gq-5 gq/force-removal=true
  quietly change --set replicas=3,scaling.hook=false
  await "three brokers" settled 3

  quietly helm uninstall gq
  prints 5 jq '.items | length' <(kubectl get persistentvolumeclaims -o json)
  passed "$1: installs, upgrades, scales, and keeps its claims"
}

check_chart() {
  local mode
  check_values
  check_accounts
  for mode in default insecure loadBalancer nodePort gateway; do check_mode "$mode"; done
}
