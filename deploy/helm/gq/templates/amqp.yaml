{{- if (.Values.amqp).enabled }}
{{- $type := .Values.amqp.type | default "ClusterIP" }}
{{- if and (ne $type "ClusterIP") (not .Values.security.enabled) }}
{{- fail "Exposing AMQP needs security.enabled." }}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "gq.metadata" (list . "-amqp") | nindent 2 }}
  annotations: {{ toJson .Values.amqp.annotations }}
spec:
  type: {{ $type }}
  {{- if ne $type "ClusterIP" }}
  externalTrafficPolicy: Local
  {{- end }}
  selector: {{ include "gq.selector" . }}
  ports:
    - {name: amqp, port: {{ ternary 5671 5672 .Values.security.enabled }}, targetPort: amqp}
{{- end }}
