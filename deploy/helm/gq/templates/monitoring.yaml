{{- $name := include "gq.name" . }}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- merge (dict "labels" (deepCopy .Values.monitoring.labels)) (include "gq.metadata" (list . "") | fromYaml) | toYaml | nindent 2 }}
spec:
  selector: {matchLabels: {{ include "gq.selector" . }}}
  podMetricsEndpoints:
    - port: http
      path: {{ get .Values.settings "http.metrics_path" | default (dig "http" "metrics_path" "/metrics" .Values.settings) | quote }}
      interval: 15s
      {{- if .Values.security.enabled }}
      scheme: https
      tlsConfig:
        ca: {{ include "gq.authorities" . }}
        # Prometheus connects to pod addresses, which the brokers' shared certificate does not list.
        serverName: {{ $name }}-1.{{ include "gq.domain" . }}
      {{- end }}
      relabelings:
        - {action: replace, targetLabel: job, replacement: gq} # the alert rules expect this name
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- merge (dict "labels" (deepCopy .Values.monitoring.labels)) (include "gq.metadata" (list . "") | fromYaml) | toYaml | nindent 2 }}
spec: {{- .Files.Get "files/alerts.yaml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboards }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- merge (dict "labels" (deepCopy .Values.monitoring.dashboardLabels)) (include "gq.metadata" (list . "-dashboards") | fromYaml) | toYaml | nindent 2 }}
data: {{- (.Files.Glob "files/*.json").AsConfig | nindent 2 }}
{{- end }}
