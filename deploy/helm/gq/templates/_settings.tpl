{{/* broker.yaml, or nothing if it would be empty. */}}
{{- define "gq.settings" -}}
{{- $settings := include "gq.derivedSettings" . | fromYaml }}
{{- $settings = mergeOverwrite $settings (deepCopy .Values.settings) }}
{{- /* Helm reads an unquoted off as false. */}}
{{- if eq (get ($settings.http | default dict) "api" | toString) "false" }}{{ $_ := set $settings.http "api" "off" }}{{ end }}
{{- if eq (get $settings "http.api" | toString) "false" }}{{ $_ := set $settings "http.api" "off" }}{{ end }}
{{- with $settings }}{{ toYaml . }}{{ end }}
{{- end }}

{{/* The settings by their full names, as a JSON object. Takes a map of settings and the prefix of its keys. */}}
{{- define "gq.flatSettings" -}}
{{- $flat := dict }}
{{- range $key, $value := first . }}
{{- if kindIs "map" $value }}
{{- range $name, $leaf := include "gq.flatSettings" (list $value (print (last $) $key ".")) | fromJson }}
{{- $_ := set $flat $name $leaf }}
{{- end }}
{{- else }}
{{- $_ := set $flat (print (last $) $key) $value }}
{{- end }}
{{- end }}
{{- toJson $flat }}
{{- end }}

{{- define "gq.derivedSettings" -}}
{{- if or .Values.security.enabled .Values.settings .Values.http.hosts }}
http:
  allowed_hosts: {{ include "gq.httpHosts" . }}
{{- end }}
{{- if .Values.security.enabled }}
{{- $certificate := "cert_file: /etc/gq/tls/tls.crt, key_file: /etc/gq/tls/tls.key" }}
{{- $authority := print "ca_file: " (include "gq.caFile" .) }}
peer_identities: [{{ quote .Values.security.peerIdentity }}]
security:
  mode: enforced
  admin_password_file: /etc/gq/admin/password
listeners:
  grpc: {protocol: tls, tls: { {{ $certificate }}, {{ $authority }}, client_auth: optional}}
  {{- range compact (list "kafka" (and (.Values.amqp).enabled "amqp") "http") }}
  {{ . }}: {protocol: tls, tls: { {{ $certificate }}, client_auth: none}}
  {{- end }}
  {{- range list "raft" "raft_replicated" "controller" }}
  {{ . }}: {protocol: tls, tls: { {{ $certificate }}, {{ $authority }}}}
  {{- end }}
  {{- $external := .Values.external }}
  {{- if $external.tlsSecret }}{{ $certificate = replace "/tls/" "/external-tls/" $certificate }}{{ end }}
  {{- range include "gq.externalListeners" . | fromJsonArray }}
  external_{{ .api }}:
    api: {{ .api }}
    bind: 0.0.0.0:{{ .containerPort }}
    {{- if eq $external.mode "loadBalancer" }}
    advertised: "{{ .host }}:{{ .port }}"
    {{- else if eq $external.mode "gateway" }}
    advertised: "{{ .host }}:{{ $external.gateway.port }}"
    {{- else if .host }}
    advertised: "{{ .host }}:{node_id+{{ .nodePortBase }}}"
    {{- end }}
    protocol: tls
    tls: { {{ $certificate }}, {{ if eq .api "grpc" }}{{ $authority }}, client_auth: optional{{ else }}client_auth: none{{ end }}}
  {{- end }}
{{- end }}
{{- end }}
