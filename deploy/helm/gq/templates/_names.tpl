{{- define "gq.name" -}}
{{ .Values.name | default .Release.Name }}
{{- end }}

{{/* Cluster-wide objects. A namespace has no dots, so two releases cannot share this name. */}}
{{- define "gq.clusterName" -}}
gq.{{ .Release.Namespace }}.{{ include "gq.name" . }}
{{- end }}

{{/* The domain of the brokers' pods. Always use full names: .gq is a public top-level domain. */}}
{{- define "gq.domain" -}}
{{ include "gq.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "gq.tlsSecret" -}}
{{ .Values.security.tlsSecret | default (print (include "gq.name" .) "-tls") }}
{{- end }}

{{/* The name and labels of an object. Takes the root context and a suffix. */}}
{{- define "gq.metadata" -}}
{{- $root := first . -}}
name: {{ include "gq.name" $root }}{{ last . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  app.kubernetes.io/name: {{ include "gq.name" $root }}{{ last . }}
  app.kubernetes.io/part-of: {{ include "gq.name" $root }}
{{- end }}

{{/* The gRPC addresses of the founders, which never follow the replica count. Takes the root context and whether to add ids. */}}
{{- define "gq.founders" -}}
{{- $root := first . }}
{{- $name := include "gq.name" $root }}
{{- range $node := eq (int $root.Values.replicas) 1 | ternary (list 1) (list 1 2 3) }}
{{- if gt $node 1 }},{{ end }}
{{- if last $ }}{{ $node }}@{{ end }}{{ $name }}-{{ $node }}.{{ $name }}.$(NAMESPACE).svc.{{ $root.Values.clusterDomain }}:9092
{{- end }}
{{- end }}

{{/* The host names of the HTTP Service, as a JSON array. */}}
{{- define "gq.httpHosts" -}}
{{- $service := print (include "gq.name" .) "-http" }}
{{- $local := print $service "." .Release.Namespace }}
{{- concat (list $service $local (print $local ".svc") (print $local ".svc." .Values.clusterDomain)) .Values.http.hosts | toJson }}
{{- end }}

{{/* The enabled external listeners, as a JSON array of their values with api and containerPort. */}}
{{- define "gq.externalListeners" -}}
{{- $listeners := list }}
{{- range $api, $port := dict "grpc" 9094 "kafka" 19094 }}
{{- $values := get $.Values.external $api }}
{{- if and (ne $.Values.external.mode "none") $values.enabled }}
{{- $listeners = append $listeners (merge (dict "api" $api "containerPort" $port) $values) }}
{{- end }}
{{- end }}
{{- toJson $listeners }}
{{- end }}

{{/* podLabel, node, or nothing if zones are disabled. */}}
{{- define "gq.zoneSource" -}}
{{- if not .Values.zones.enabled }}
{{- else if ne .Values.zones.source "auto" }}{{ .Values.zones.source }}
{{- else }}{{ semverCompare ">=1.35.0-0" .Capabilities.KubeVersion.Version | ternary "podLabel" "node" }}
{{- end }}
{{- end }}

{{/*
The brokers' current pods, as a JSON array with the labels, annotations and volumes of each.
It is empty if the chart is rendered without access to the cluster.
*/}}
{{- define "gq.currentPods" -}}
{{- $name := include "gq.name" . }}
{{- $pods := list }}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items }}
{{- $pod := dict "labels" .metadata.labels "annotations" (.metadata.annotations | default dict) "volumes" .spec.volumes }}
{{- range .metadata.ownerReferences }}
{{- if and (eq .kind "StatefulSet") (eq .name $name) }}{{ $pods = append $pods $pod }}{{ end }}
{{- end }}
{{- end }}
{{- toJson $pods }}
{{- end }}

{{/* Not empty if the hook adds gq/cluster to the pods that lack it. The image of 0.4.0 cannot. */}}
{{- define "gq.hookLabelsPods" -}}
{{- if and .Values.scaling.hook (ne (include "gq.name" .) "gq") (not (hasPrefix "0.4." .Values.image.tag)) }}true{{ end }}
{{- end }}

{{/*
The labels that select the brokers. Under any name but gq, an application's pods may have the same app.kubernetes.io/name.
Pods of the 0.4.0 chart lack gq/cluster, and would lose their DNS names if it were required before they have it.
*/}}
{{- define "gq.selector" -}}
{{- $name := include "gq.name" . }}
{{- $labelled := false }}
{{- if ne $name "gq" }}
{{- $pods := include "gq.currentPods" . | fromJsonArray }}
{{- $labelled = or $pods (include "gq.hookLabelsPods" .) }}
{{- range $pods }}{{ if not (hasKey .labels "gq/cluster") }}{{ $labelled = false }}{{ end }}{{ end }}
{{- end -}}
{app.kubernetes.io/name: {{ $name }}{{ if $labelled }}, gq/cluster: {{ $name }}{{ end }}}
{{- end }}

{{/* The trusted CAs, as a key selector in JSON such as {"secret": {"name": "gq-tls", "key": "ca.crt"}}. */}}
{{- define "gq.authorities" -}}
{{- $bundle := .Values.security.trustBundle | default dict }}
{{- $source := dict "secret" (dict "name" (include "gq.tlsSecret" .) "key" "ca.crt") }}
{{- range $kind := list "configMap" "secret" }}
{{- with get $bundle $kind }}{{ $source = dict $kind (dict "name" . "key" ($bundle.key | default "ca.crt")) }}{{ end }}
{{- end }}
{{- toJson $source }}
{{- end }}

{{/* Not empty if the trusted CAs have a volume of their own. */}}
{{- define "gq.hasTrustBundle" -}}
{{- with .Values.security.trustBundle }}{{ or .configMap .secret "" }}{{ end }}
{{- end }}

{{- define "gq.caFile" -}}
/etc/gq/{{ include "gq.hasTrustBundle" . | empty | ternary "tls" "trust" }}/ca.crt
{{- end }}
