{{- with include "gq.settings" . -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "gq.metadata" (list $ "-config") | nindent 2 }}
data:
  broker.yaml: | {{- nindent 4 . }}
{{- end }}
