{{- $certManager := .Values.security.certManager }}
{{- if $certManager.issuerRef.name }}
{{- $domain := include "gq.domain" . }}
{{- $names := concat (list (print "*." $domain) $domain) (include "gq.httpHosts" . | fromJsonArray) $certManager.dnsNames }}
{{- if (.Values.amqp).enabled }}
{{- $service := print (include "gq.name" .) "-amqp" }}
{{- $local := print $service "." .Release.Namespace }}
{{- $names = concat $names (list $service $local (print $local ".svc") (print $local ".svc." .Values.clusterDomain)) (.Values.amqp.hosts | default list) }}
{{- end }}
{{- if not .Values.external.tlsSecret }}
{{- range $listener := include "gq.externalListeners" . | fromJsonArray }}
{{- $names = append $names $listener.bootstrapHost }}
{{- range until (int $.Values.replicas) }}
{{- $names = append $names (replace "{node_id}" (add1 . | toString) $listener.host) }}
{{- end }}
{{- end }}
{{- end -}}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "gq.metadata" (list . "") | nindent 2 }}
spec:
  secretName: {{ include "gq.tlsSecret" . | quote }}
  issuerRef: {{ toJson $certManager.issuerRef }}
  commonName: {{ quote .Values.security.peerIdentity }}
  dnsNames: {{- $names | compact | uniq | toYaml | nindent 4 }}
  {{- with $certManager.ipAddresses }}
  ipAddresses: {{ toJson . }}
  {{- end }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
{{- end }}
