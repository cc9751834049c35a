{{- if and (ne .Values.http.type "ClusterIP") (not .Values.security.enabled) }}
{{- fail "Exposing HTTP needs security.enabled." }}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "gq.metadata" (list . "-http") | nindent 2 }}
  annotations: {{ toJson .Values.http.annotations }}
spec:
  type: {{ .Values.http.type }}
  {{- if ne .Values.http.type "ClusterIP" }}
  externalTrafficPolicy: Local
  {{- end }}
  selector: {{ include "gq.selector" . }}
  sessionAffinity: {{ .Values.http.sessionAffinity | default "ClientIP" }}
  ports:
    - {name: http, port: 8081, targetPort: http}
