# shellcheck shell=bash
# Every mode of the chart against the API server. The brokers are simulated.

# lacks_pods <selector>
lacks_pods() {
  local found
  found=$(kubectl get pods --selector "$1" -o name) && [ -z "$found" ]
}

# The annotations are those that cert-manager puts on its secret.
check_reissue() {
  enter dry-reissue
  quietly kubectl annotate secret gq-tls cert-manager.io/issuer-name=old cert-manager.io/common-name=gq-broker
  quietly helm install gq "$CHART" -f "$VALUES/quick.yaml" --set security.certManager.issuerRef.name=old
  await "three brokers" settled 3
  rejected "both CAs in security.trustBundle" change --set security.certManager.issuerRef.name=new
  rejected "settings.peer_identities: [gq-broker, renamed]" change --set security.peerIdentity=renamed
  quietly change --set 'security.trustBundle.secret=authorities,settings.peer_identities={gq-broker,renamed}'
  # kubectl's own wait can miss the deletion of a pod that is immediately created again.
  quietly kubectl label pods gq-{1..3} replaced=soon
  quietly kubectl delete pods gq-{1..3} --wait=false
  await "the old pods to stop" lacks_pods replaced=soon
  await "the restart" settled 3
  quietly change --set security.certManager.issuerRef.name=new,security.peerIdentity=renamed
  quietly helm uninstall gq
  passed "cert-manager gets another issuer or name only once the running brokers accept it"
}

founders_zones() {
  kubectl get pods gq-1 gq-2 gq-3 -o json | jq -r '[.items[].metadata.labels["topology.kubernetes.io/zone"]] | sort | join(" ")'
}

# check_mode <name of a values file>
check_mode() {
  enter "chart-${1,,}"
  quietly helm install gq "$CHART" -f "$VALUES/$1.yaml" -f "$VALUES/quick.yaml" --set backup.enabled=true,backup.to=s3://backups/gq
  await "three brokers" settled 3
  if grep -q zones "$VALUES/$1.yaml"; then prints "zone-a zone-b zone-c" founders_zones; fi

  quietly change --set replicas=5
  await "five brokers" settled 5
  prints "" stops
  quietly change --set settings.logging.level=debug
  await "the restart for a new setting" settled 5
  prints "gq-5:4 gq-4:4 gq-3:4 gq-2:4 gq-1:4" stops
  rejected "did not report which of them are drained" change --set replicas=3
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
  check_reissue
  for mode in "${MODES[@]}"; do check_mode "$mode"; done
}
