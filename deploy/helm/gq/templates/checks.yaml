{{- /* Rejects the combinations of values that the schema cannot explain well. Renders nothing. */}}
{{- $name := include "gq.name" . }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$" $name) }}
{{- fail (printf "name: %s (expected: up to 40 characters of [a-z0-9-], starting with a letter; the default is the release's name)" $name) }}
{{- end }}

{{- range $setting, $value := dict "node_id" "replicas" "controllers" "replicas" "join" "replicas" "rack" "zones" "rack_required" "zones" "data_dir" "storage" "insecure" "security.enabled" "scaling" "scaling" }}
{{- range keys $.Values.settings }}
{{- if eq (splitList "." . | first) $setting }}
{{- fail (printf "The chart sets settings.%s itself. Use the value %s instead." . $value) }}
{{- end }}
{{- end }}
{{- end }}

{{- $delay := get .Values.settings "balance.delay" | default (dig "balance" "delay" "10s" .Values.settings) | toString }}
{{- $unitMs := get (dict "ms" 1 "s" 1000 "m" 60000 "h" 3600000 "d" 86400000) (regexFind "[a-z]+$" $delay) }}
{{- if le (mul .Values.minReadySeconds 1000) (mul (regexFind "^[0-9]+" $delay) $unitMs) }}
{{- fail (printf "minReadySeconds: %v (expected: above the setting balance.delay, %s)" .Values.minReadySeconds $delay) }}
{{- end }}

{{- range list "app.kubernetes.io/name" "gq/state" }}
{{- if hasKey $.Values.podLabels . }}{{ fail (printf "The label %s is reserved. Remove it from podLabels." .) }}{{ end }}
{{- end }}

{{- if and .Values.security.certManager.issuerRef.name (not .Values.security.enabled) }}
{{- fail "security.certManager has no effect without security.enabled. Enable it, or remove the issuer." }}
{{- end }}

{{- $external := .Values.external }}
{{- $listeners := include "gq.externalListeners" . | fromJsonArray }}
{{- if ne $external.mode "none" }}
{{- if not .Values.security.enabled }}{{ fail "External access needs security.enabled, or anyone could read and delete data." }}{{ end }}
{{- if not $listeners }}{{ fail "External access needs external.grpc.enabled or external.kafka.enabled." }}{{ end }}
{{- end }}
{{- $hosts := list }}
{{- range $listeners }}
{{- if and (ne $external.mode "nodePort") (not (contains "{node_id}" .host)) }}
{{- fail (printf "external.%s.host: '%s' (expected: a name with {node_id}, such as gq-{node_id}.example.com)" .api .host) }}
{{- end }}
{{- if and (eq $external.mode "gateway") $external.createServices (not .bootstrapHost) }}
{{- fail (printf "external.%s.bootstrapHost: '' (expected: a DNS name of the gateway)" .api) }}
{{- end }}
{{- $hosts = concat $hosts (list .host .bootstrapHost) | compact }}
{{- end }}
{{- if eq $external.mode "gateway" }}
{{- if ne (len $hosts) (len (uniq $hosts)) }}{{ fail "A gateway routes by name, so external.grpc and external.kafka need different hosts." }}{{ end }}
{{- if and $external.createServices (not $external.gateway.parentRefs) }}{{ fail "external.gateway.parentRefs: [] (expected: a Gateway)" }}{{ end }}
{{- end }}
{{- if and (eq $external.mode "nodePort") (eq (len $listeners) 2) }}
{{- $distance := sub $external.grpc.nodePortBase $external.kafka.nodePortBase }}
{{- if le (max $distance (sub 0 $distance)) (int64 .Values.replicas) }}
{{- fail "The node ports of external.grpc and external.kafka overlap. Move their nodePortBase further apart than replicas." }}
{{- end }}
{{- end }}

{{- with .Values.backup }}
{{- if and .enabled (not (hasPrefix "s3://" .to)) (not (and .claim (regexMatch "^/backup(/|$)" .to))) }}
{{- fail (printf "backup.to: '%s' (expected: s3://BUCKET/PREFIX, or a directory below /backup together with backup.claim)" .to) }}
{{- end }}
{{- end }}
