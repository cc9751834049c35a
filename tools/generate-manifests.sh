#!/usr/bin/env bash
# Generates the Kubernetes manifests from the Helm chart, and the chart's copies of the alerts and dashboards.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

usage() {
  cat <<'U'
usage: generate-manifests.sh [--check]

Writes deploy/kubernetes, deploy/kubernetes-secure and deploy/helm/gq/files. The first run installs Helm and yq with micromamba.

  --check   Change nothing, and fail if a file is out of date.
U
}

case "$*" in
  '' | --check) ;;
  -h | --help) usage; exit 0 ;;
  *) usage_error "$1: unknown option" ;;
esac
PATH=$(kubernetes_tools)/bin:$PATH
cd "$GQ_ROOT/deploy"
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
folders=(kubernetes kubernetes-secure helm/gq/files)
for folder in "${folders[@]}"; do mkdir -p "$out/$folder"; done

# render <secure> <template>: prints the template's objects for any namespace. Kustomize sets the image's tag.
render() {
  helm template gq helm/gq --kube-version 1.30.0 --show-only "templates/$2.yaml" --set "security.enabled=$1" \
    --set hostSpread=preferred --set monitoring.annotations=true |
    sed -e '/^# Source: /d' -e '1{/^---$/d;}' -e 's/image: "gq:.*"/image: gq/' -e '/^  namespace: "default"$/d' \
      -e '/^  matchResources:$/,+1d' -e 's/gq\.default\.gq$/gq/' -e '/^$/d'
}

write() { { echo "# Generated from deploy/helm/gq by tools/generate-manifests.sh."; cat; } > "$out/$1"; }

# overlay <kind> <template>: prints what security adds to a workload. A patch keeps the changes that users make to the base.
overlay() {
  # shellcheck disable=SC2016  # variables of yq
  { render false "$2"; echo ---; render true "$2"; } | KIND=$1 yq eval-all '
    [select(.kind == strenv(KIND)) | ... comments = ""] | .[0].spec.template as $plain | .[1] as $object | $object.spec.template as $secure |
    $plain.spec.containers[0] as $from | $secure.spec.containers[0] as $to |
    ($from.env - $to.env | map({"name": .name, "$patch": "delete"} | . style = "flow")) as $removed |
    ($to | with_entries(select(.key == "*Probe") | .value |= ({"httpGet": {"scheme": .httpGet.scheme}} | . style = "flow"))) as $probes |
    {"apiVersion": $object.apiVersion, "kind": $object.kind, "metadata": {"name": $object.metadata.name}, "spec": {"template": {
      "metadata": $secure.metadata,
      "spec": {
        "containers": [{"name": $to.name, "env": $removed + ($to.env - $from.env), "volumeMounts": $to.volumeMounts - $from.volumeMounts} + $probes],
        "volumes": $secure.spec.volumes - $plain.spec.volumes}}}}'
}

for template in brokers service disruption guard scale-policy; do render false "$template" | write "kubernetes/$template.yaml"; done
write kubernetes/kustomization.yaml <<Y
# Three brokers, each with its own volume:   kubectl apply -k deploy/kubernetes
# Build the image from docker/Dockerfile. Load it into the cluster, or push it to a registry and set newName.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [brokers.yaml, service.yaml, disruption.yaml, guard.yaml, scale-policy.yaml]
images:
  - {name: gq, newName: gq, newTag: $(yq .appVersion helm/gq/Chart.yaml)}
# Drain brokers before you lower the count; see docs/operate/kubernetes.md#scale.
replicas:
  - {name: gq, count: 3}
Y

# Kustomize names the ConfigMap by its checksum, so running pods keep their settings here too.
overlay StatefulSet brokers | yq 'del(.spec.template.metadata.annotations["gq/settings"]) |
  (.spec.template.spec.volumes[] | select(.name == "config")) |= (del(.downwardAPI) | .configMap.name = "gq-config")' |
  write kubernetes-secure/brokers.yaml
overlay Deployment guard | write kubernetes-secure/guard.yaml
render true settings | yq '.data["broker.yaml"] | from_yaml | del(.http) | .listeners[].tls style = "flow"' | write kubernetes-secure/broker.yaml
write kubernetes-secure/kustomization.yaml <<Y
# Three brokers in enforced mode, with TLS on every listener:   kubectl apply -k deploy/kubernetes-secure
# Create the secrets gq-tls and gq-admin first; see docs/operate/kubernetes.md#without-helm.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../kubernetes]
configMapGenerator:
  - {name: gq-config, files: [broker.yaml]}
patches:
  - path: brokers.yaml
  - path: guard.yaml
Y

# Helm reads no file outside a chart.
cp prometheus/alerts.yaml grafana/*.json "$out/helm/gq/files"

for folder in "${folders[@]}"; do
  if [ "$*" = --check ]; then
    diff -ru "$folder" "$out/$folder" >&2 || fail "deploy/$folder is out of date; run tools/generate-manifests.sh"
  else
    rm -rf "$folder"
    cp -R "$out/$folder" "$folder"
  fi
done
