{{- /* Rejects the combinations of values that the schema cannot explain well. Renders nothing. */}}
{{- $name := include "gq.name" . }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$" $name) }}
{{- fail (printf "name: %s (expected: up to 40 characters of [a-z0-9-], starting with a letter; the default is the release's name)" $name) }}
{{- end }}
{{- if has $name (list "y" "n" "yes" "no" "on" "off" "true" "false" "null") }}
{{- fail (printf "name: %s (expected: a name that YAML does not read as a boolean or null)" $name) }}
{{- end }}

{{- if eq (toString .Values.enabled) "false" }}
{{- fail "enabled: false has no effect here. Name it as the condition of the dependency in the parent's Chart.yaml." }}
{{- end }}

{{- /* Helm has lost the original spelling of these. No setting takes a fraction, and a float holds 15 digits exactly. */}}
{{- $settings := include "gq.flatSettings" (list (include "gq.settings" . | fromYaml) "") | fromJson }}
{{- $text := "^(cluster_name|log_dir|peer_identities|http[.]allowed_hosts|security[.]oidc[.].*|tiering[.]s3[.]region|.*_file)$" }}
{{- range $key, $value := $settings }}
{{- range $item := kindIs "slice" $value | ternary $value (list $value) }}
{{- $number := or (kindIs "float64" $item) (kindIs "int64" $item) }}
{{- if or (and $number (not (regexMatch "^-?[0-9]{1,15}$" (toJson $item)))) (and (kindIs "bool" $item) (regexMatch $text $key)) }}
{{- fail (printf "Helm read settings.%s as %s. Put the value in quotes, or use --set-string." $key (toJson $item)) }}
{{- end }}
{{- end }}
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

{{- range list "app.kubernetes.io/name" "gq/cluster" "gq/state" }}
{{- if hasKey $.Values.podLabels . }}{{ fail (printf "The label %s is reserved. Remove it from podLabels." .) }}{{ end }}
{{- end }}
{{- if hasKey .Values.podAnnotations "gq/settings" }}{{ fail "The annotation gq/settings is reserved. Remove it from podAnnotations." }}{{ end }}

{{- with .Values.security.trustBundle }}
{{- if and .configMap .secret }}{{ fail "security.trustBundle takes a configMap or a secret, but not both." }}{{ end }}
{{- end }}
{{- if and (include "gq.hasTrustBundle" .) (not .Values.security.enabled) }}
{{- fail "security.trustBundle has no effect without security.enabled. Enable it, or remove the bundle." }}
{{- end }}

{{- /* cert-manager replaces the certificate in all running pods at once, so they must accept the new one beforehand. */}}
{{- with $issuer := .Values.security.certManager.issuerRef.name }}
{{- $identity := $.Values.security.peerIdentity }}
{{- $issued := lookup "v1" "Secret" $.Release.Namespace (include "gq.tlsSecret" $) | dig "metadata" "annotations" dict }}
{{- $issuedBy := get $issued "cert-manager.io/issuer-name" | default $issuer }}
{{- $issuedTo := get $issued "cert-manager.io/common-name" | default $identity }}
{{- range include "gq.currentPods" $ | fromJsonArray }}
{{- $bundle := false }}
{{- range .volumes }}{{ if eq .name "gq-trust" }}{{ $bundle = true }}{{ end }}{{ end }}
{{- if and (ne $issuedBy $issuer) (not $bundle) }}
{{- fail (printf "The running brokers trust only the CA of the issuer %s. First upgrade with both CAs in security.trustBundle, and wait for the restart." $issuedBy) }}
{{- end }}
{{- $accepted := get (get .annotations "gq/settings" | fromYaml) "peer_identities" | toStrings | join "," | nospace | splitList "," }}
{{- if and (ne $issuedTo $identity) (not (has $identity $accepted)) }}
{{- fail (printf "The running brokers do not accept the name %s. First upgrade with settings.peer_identities: [%s, %s], and wait for the restart." $identity $issuedTo $identity) }}
{{- end }}
{{- end }}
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
