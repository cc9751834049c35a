{{- if .Values.scaling.hook }}
{{- $name := include "gq.name" . }}
{{- $arguments := list "check-scale" $name (toString .Values.replicas) }}
{{- if include "gq.hookLabelsPods" . }}{{ $arguments = append $arguments "--label-pods" }}{{ end }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade,pre-rollback" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
{{- /* Argo CD also runs this hook before the first installation, when neither the guard's account nor the certificate exists. */ -}}
{{ include "gq.account" (dict "root" . "suffix" "-check-scale" "annotations" (merge (dict "helm.sh/hook-weight" "-1") $hook)) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "gq.metadata" (list . "-check-scale") | nindent 2 }}
  annotations: {{ merge (dict "helm.sh/hook-output-log-policy" "hook-failed") $hook | toJson }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ $name }}-check-scale}
    spec:
      {{- include "gq.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}-check-scale
      restartPolicy: Never
      containers:
        - {{ include "gq.toolContainer" (prepend $arguments .) | indent 10 | trim }}
      volumes:
        {{- include "gq.clientVolumes" (list . true) | nindent 8 }}
        {{- include "gq.credentialsVolume" . | nindent 8 }}
{{- end }}
