{{- if .Values.networkPolicy.enabled }}
{{- $name := include "gq.name" . }}
{{- $selector := include "gq.selector" . -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "gq.metadata" (list . "") | nindent 2 }}
spec:
  podSelector: {matchLabels: {{ $selector }}}
  policyTypes: [Ingress]
  ingress:
    - from: [{podSelector: {matchLabels: {{ $selector }}}}]
    - ports: [{port: 9092}]
      from:
        - podSelector:
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [{{ $name }}-guard, {{ $name }}-check-scale, {{ $name }}-backup]}
    - ports: [{port: 9092}, {port: 19092}, {port: 8081}{{ if (.Values.amqp).enabled }}, {port: 5672}{{ end }}]
      {{- with .Values.networkPolicy.clients }}
      from: {{ toJson . }}
      {{- end }}
    {{- range include "gq.externalListeners" . | fromJsonArray }}
    - ports: [{port: {{ .containerPort }}}]
    {{- end }}
{{- end }}
