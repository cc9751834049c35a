{{/* The fields that all pods share. */}}
{{- define "gq.pod" -}}
# Service links (GQ_PORT, GQ_SERVICE_HOST) would share the prefix of gq's own settings.
enableServiceLinks: false
automountServiceAccountToken: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - {name: {{ quote . }}}
  {{- end }}
{{- end }}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $field }}
{{ $field }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "gq.container" -}}
image: {{ print .Values.image.repository ":" (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
{{- end }}

{{/* What gq-admin needs to reach the brokers and log in with their certificate. */}}
{{- define "gq.clientEnv" -}}
- {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
- name: GQ_BOOTSTRAP
  value: {{ include "gq.founders" (list . false) }}
{{- if .Values.security.enabled }}
- {name: GQ_TLS_CA, value: {{ include "gq.caFile" . }}}
- {name: GQ_TLS_CERT, value: /etc/gq/tls/tls.crt}
- {name: GQ_TLS_KEY, value: /etc/gq/tls/tls.key}
{{- end }}
{{- end }}

{{/* The variables that the chart gives a broker. */}}
{{- define "gq.brokerEnv" -}}
{{- $zoneSource := include "gq.zoneSource" . -}}
- {name: GQ_NODE_ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
{{ include "gq.clientEnv" . }}
# These pods found the cluster, and further pods join through them.
# Use full names: .gq is a public top-level domain, so a short name could resolve outside the cluster.
- name: GQ_CONTROLLERS
  value: {{ include "gq.founders" (list . true) | quote }}
- {name: GQ_SCALING_REBALANCE_ON_JOIN, value: {{ quote .Values.scaling.rebalanceOnJoin }}}
- {name: GQ_SCALING_REREPLICATE_AFTER, value: {{ .Values.scaling.rereplicateAfter }}}
- {name: GQ_LISTENERS_KAFKA_API, value: kafka}
- {name: GQ_LISTENERS_KAFKA_BIND, value: "0.0.0.0:19092"}
{{- if (.Values.amqp).enabled }}
- {name: GQ_LISTENERS_AMQP_API, value: amqp}
- {name: GQ_LISTENERS_AMQP_BIND, value: "0.0.0.0:5672"}
{{- end }}
{{- if not .Values.security.enabled }}
- {name: GQ_INSECURE, value: "true"} # anyone on the cluster's network can read and write
{{- end }}
{{- if include "gq.settings" . }}
- {name: GQ_CONFIG, value: /etc/gq/config/broker.yaml}
{{- end }}
{{- if $zoneSource }}
- {name: GQ_RACK_REQUIRED, value: "true"}
{{- end }}
{{- if eq $zoneSource "podLabel" }}
- {name: GQ_RACK, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
{{- end }}
{{- if eq .Values.external.mode "nodePort" }}
- {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
{{- range include "gq.externalListeners" . | fromJsonArray }}
{{- if not .host }}
- {name: GQ_LISTENERS_EXTERNAL_{{ upper .api }}_ADVERTISED, value: "$(HOST_IP):{node_id+{{ .nodePortBase }}}"}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* A pod carries its settings in an annotation. A change of a ConfigMap would reach all running pods at once. */}}
{{- define "gq.settingsVolume" -}}
- {name: config, downwardAPI: {items: [{path: broker.yaml, fieldRef: {fieldPath: "metadata.annotations['gq/settings']"}}]}}
{{- end }}

{{- define "gq.clientMounts" -}}
- {name: tmp, mountPath: /tmp} # native libraries are unpacked there
{{- if .Values.security.enabled }}
- {name: tls, mountPath: /etc/gq/tls, readOnly: true} # without subPath, so that a renewal reaches the pod
{{- if include "gq.hasTrustBundle" . }}
- {name: gq-trust, mountPath: /etc/gq/trust, readOnly: true}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes the root context and whether the pod may start without the certificate. */}}
{{- define "gq.clientVolumes" -}}
- {name: tmp, emptyDir: {}}
{{- if (first .).Values.security.enabled }}
- {name: tls, secret: {secretName: {{ include "gq.tlsSecret" (first .) | quote }}, defaultMode: 288{{ if last . }}, optional: true{{ end }}}}
{{- if include "gq.hasTrustBundle" (first .) }}
{{- range $kind, $source := include "gq.authorities" (first .) | fromJson }}
- name: gq-trust
  {{ $kind }}:
    {{ eq $kind "secret" | ternary "secretName" "name" }}: {{ quote $source.name }}
    items: [{key: {{ quote $source.key }}, path: ca.crt}]
    optional: {{ last $ }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* A container that runs docker/kubernetes.sh. Takes the root context and the arguments. */}}
{{- define "gq.toolContainer" -}}
{{- $root := first . -}}
name: {{ index . 1 }}
{{ include "gq.container" $root }}
command: [/opt/gq/docker/kubernetes.sh]
args: {{ rest . | toJson }}
env:
  {{- include "gq.clientEnv" $root | nindent 2 }}
  - {name: KUBERNETES_CREDENTIALS, value: /etc/gq/kubernetes}
  - {name: GQ_JAVA_OPTS, value: -Xmx96m}
resources:
  requests: {cpu: 50m, memory: 256Mi}
  limits: {memory: 256Mi}
volumeMounts:
  {{- include "gq.clientMounts" $root | nindent 2 }}
  - {name: kubernetes, mountPath: /etc/gq/kubernetes, readOnly: true}
{{- end }}

{{/* Unlike the automatic mount, this gives the service account's token only to the containers that need it. */}}
{{- define "gq.credentialsVolume" -}}
- name: kubernetes
  projected:
    sources:
      - serviceAccountToken: {path: token}
      - configMap: {name: kube-root-ca.crt}
      - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
{{- end }}

{{/* A service account that may read the StatefulSet and label pods. Takes root, suffix, annotations and evicts. */}}
{{- define "gq.account" -}}
{{- $name := print (include "gq.name" .root) .suffix }}
{{- $metadata := include "gq.metadata" (list .root .suffix) }}
{{- with .annotations }}{{ $metadata = print $metadata "\nannotations: " (toJson .) }}{{ end -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata | nindent 2 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ include "gq.name" .root }}], verbs: [get]}
  - {apiGroups: [""], resources: [pods], verbs: [list, patch{{ if .evicts }}, delete{{ end }}]}
  {{- if .evicts }}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ $name }}}]
{{- end }}
