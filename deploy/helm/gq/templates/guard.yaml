{{- $name := include "gq.name" . -}}
{{ include "gq.account" (dict "root" . "suffix" "-guard" "evicts" true) }}
---
# Restarts outdated brokers one at a time, and labels the drained ones for the admission policy.
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "gq.metadata" (list . "-guard") | nindent 2 }}
spec:
  replicas: 1
  minReadySeconds: 10 # the previous guard stays if a new image cannot run it
  selector: {matchLabels: {app.kubernetes.io/name: {{ $name }}-guard}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ $name }}-guard}
    spec:
      {{- include "gq.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}-guard
      containers:
        - {{ include "gq.toolContainer" (list . "guard" $name) | indent 10 | trim }}
      volumes:
        {{- include "gq.clientVolumes" (list . false) | nindent 8 }}
        {{- include "gq.credentialsVolume" . | nindent 8 }}
