{{- /*
A copy of the settings for reading. Only pods of the 0.4.0 chart mount it, and it stays unchanged while one of them exists.
*/}}
{{- $name := print (include "gq.name" .) "-config" }}
{{- $settings := include "gq.settings" . }}
{{- range include "gq.currentPods" . | fromJsonArray }}
{{- range .volumes }}
{{- if eq (dig "configMap" "name" "" .) $name }}
{{- $settings = lookup "v1" "ConfigMap" $.Release.Namespace $name | dig "data" "broker.yaml" $settings | trimSuffix "\n" }}
{{- end }}
{{- end }}
{{- end }}
{{- with $settings -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "gq.metadata" (list $ "-config") | nindent 2 }}
data:
  broker.yaml: | {{- nindent 4 . }}
{{- end }}
