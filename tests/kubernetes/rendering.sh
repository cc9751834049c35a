# shellcheck shell=bash
# What the chart renders, and whether the API server accepts it. Nothing is installed.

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

# Prints the settings that a broker's pod gets from these values.
pod_settings() { render -f - --show-only templates/brokers.yaml <<< "$1" | yq '.spec.template.metadata.annotations["gq/settings"]'; }

# effective <setting> <settings>: prints the value that a broker reads.
effective() {
  pod_settings "{security: {enabled: false}, settings: $2}" > "$WORK/broker.yaml"
  "$GQ_ROOT/bin/gq-broker" --config "$WORK/broker.yaml" --print-config | awk -v key="$1" '$1 == key { print $2 }'
}

check_scalars() {
  local settings
  prints off effective http.api '{http: {api: off}}'
  prints off effective http.api '{http.api: off}'
  for settings in '{http: {metrics_path: /m}}' '{http.metrics_path: /m}'; do
    prints /m yq -N 'select(.kind == "PodMonitor") | .spec.podMetricsEndpoints[0].path' \
      <(render -f - <<< "{monitoring: {podMonitor: true}, settings: $settings}")
  done
  prints 107374182400 effective topics.retention_bytes '{topics: {retention_bytes: 107374182400}, kafka: {auto_create_topics: yes}}'
  prints 1.10 effective cluster_name '{cluster_name: "1.10"}'
  for settings in '{cluster_name: no}' '{cluster_name: 1.10}' '{peer_identities: [gq-broker, on]}' \
    '{security: {oidc: {console: {client_id: 123456789012345678901}}}}'; do
    rejected "Put the value in quotes" render -f - <<< "settings: $settings"
  done
  rejected "/env/0/value" render -f - <<< 'env: [{name: GQ_HTTP_API, value: off}]'
  rejected "does not read as a boolean" render --set-string name=no
  prints '!!str' yq -N eval-all '[.. | select(has("secretName")) | .secretName | tag] | unique | .[]' \
    <(render -f "$VALUES/gateway.yaml" --set-string security.tlsSecret=1,security.adminSecret=2,external.tlsSecret=3)
  passed "a value keeps its meaning although Helm changes its type, or is rejected"
}

check_amqp() {
  local service='select(.kind == "Service" and .metadata.name == "gq-amqp") | .spec.ports[0].port'
  local secure=(-f "$VALUES/gateway.yaml" --set "amqp.enabled=true,amqp.type=LoadBalancer")
  prints "" yq -N "$service" <(render)
  prints 5672 yq -N "$service" <(render --set amqp.enabled=true,security.enabled=false)
  prints 5671 yq -N "$service" <(render "${secure[@]}")
  prints true yq -N 'select(.kind == "Certificate") | .spec.dnsNames | contains(["gq-amqp"])' \
    <(render "${secure[@]}" --set security.certManager.issuerRef.name=ca)
  prints tls yq '.listeners.amqp.protocol' <(pod_settings '{amqp: {enabled: true}, security: {enabled: true}}')
  rejected "Exposing AMQP needs" render --set amqp.enabled=true,amqp.type=NodePort,security.enabled=false
  passed "AMQP has one Service, with TLS in a secure cluster"
}

# from_parent <option of helm>...: renders the chart as a dependency of the release shop.
from_parent() { helm template shop "$WORK/shop" --kube-version 1.34.0 "$@"; }

check_dependency() {
  mkdir -p "$WORK/shop/charts"
  cp -R "$CHART" "$WORK/shop/charts"
  echo '{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: gq, version: "*", condition: gq.enabled}]}' > "$WORK/shop/Chart.yaml"
  prints "" yq -N '.kind // ""' <(from_parent --set gq.enabled=false)
  rejected "no effect" render --set enabled=false
  # The selector of a StatefulSet cannot change.
  prints StatefulSet yq -N eval-all '[select([.spec | .. | select(tag == "!!map") |
    select(.["app.kubernetes.io/name"] == "shop" and .["gq/cluster"] != "shop")] | length > 0) | .kind] | join(" ")' \
    <(from_parent --set gq.enabled=true -f <(yq '{"gq": .}' "$VALUES/gateway.yaml"))
  passed "as a dependency, the chart accepts its condition and selects only brokers"
}

check_platforms() {
  prints None yq .spec.sessionAffinity <(render --set http.type=LoadBalancer,http.sessionAffinity=None --show-only templates/http.yaml)
  prints "fsGroupChangePolicy runAsNonRoot seccompProfile" \
    yq -N eval-all '[.spec.template.spec.securityContext | select(. != null) | keys | .[]] | unique | join(" ")' \
    <(render -f - <<< 'podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}')
  prints 'grpc-{node_id}.gq.test:443' yq -N '.. | select(has("advertised")) | .advertised | select(test("^grpc-"))' \
    <(pod_settings "$(yq 'del(.external.gateway.port)' "$VALUES/gateway.yaml")")
  passed "the values for AWS and OpenShift reach the objects"
}

# A pod template that violates the namespace's security level causes only a warning.
validate() { kubectl create --dry-run=server --validate=strict --warnings-as-errors "$@"; }

check_schemas() {
  local mode folder
  enter schemas
  quietly kubectl wait --for=condition=Established --timeout 600s customresourcedefinitions --all
  for mode in "${MODES[@]}"; do
    render --namespace "$NAMESPACE" -f "$VALUES/$mode.yaml" --set backup.enabled=true,backup.to=s3://backups/gq > "$WORK/$mode.yaml"
    quietly validate -f "$WORK/$mode.yaml"
  done
  for folder in kubernetes kubernetes-secure; do quietly validate -k "$GQ_ROOT/deploy/$folder"; done
  rejected "unknown field" validate -f <(yq 'select(.kind == "StatefulSet") | .spec.replica = 3' "$WORK/default.yaml")
  rejected "would violate PodSecurity" validate -f <(yq 'select(.kind == "StatefulSet") | .spec.template.spec.hostPID = true' "$WORK/default.yaml")
  passed "the API server accepts every mode of the chart, and the manifests"
}

check_rendering() {
  "$GQ_ROOT/tools/generate-manifests.sh" --check
  passed "the manifests are current"
  check_values
  check_accounts
  check_scalars
  check_amqp
  check_dependency
  check_platforms
  check_schemas
}
