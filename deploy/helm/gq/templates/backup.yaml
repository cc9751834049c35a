{{- $name := print (include "gq.name" .) "-backup" }}
{{- $backup := .Values.backup }}
{{- if $backup.enabled -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "gq.metadata" (list . "-backup") | nindent 2 }}
  annotations: {{ toJson $backup.serviceAccountAnnotations }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "gq.metadata" (list . "-backup") | nindent 2 }}
spec:
  replicas: 1
  strategy: {type: Recreate} # only one process can write to a backup
  selector: {matchLabels: {app.kubernetes.io/name: {{ $name }}}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ $name }}}
    spec:
      {{- include "gq.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      containers:
        - name: backup
          {{- include "gq.container" . | nindent 10 }}
          {{- if .Values.security.enabled }}
          # gq-admin reads its certificate once, and would keep retrying with an expired one, so a renewal restarts it.
          command: [sh, -c, 'cat /etc/gq/tls/tls.crt > /tmp/tls.crt && exec "$0" "$@"', /opt/gq/bin/gq-admin, backup, --follow]
          livenessProbe: {exec: {command: [cmp, /etc/gq/tls/tls.crt, /tmp/tls.crt]}, timeoutSeconds: 5}
          {{- else }}
          command: [/opt/gq/bin/gq-admin, backup, --follow]
          {{- end }}
          args:
            - {{ print "--to=" $backup.to | quote }}
            - --interval={{ $backup.interval }}
            {{- with $backup.keepFor }}
            - --keep-for={{ . }}
            {{- end }}
            {{- with $backup.args }}{{ toYaml . | nindent 12 }}{{ end }}
          env:
            {{- include "gq.clientEnv" . | nindent 12 }}
            - {name: GQ_JAVA_OPTS, value: "-XX:MaxRAMPercentage=50"}
            {{- with $backup.env }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with $backup.envFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          resources: {{- toYaml $backup.resources | nindent 12 }}
          volumeMounts:
            {{- include "gq.clientMounts" . | nindent 12 }}
            {{- if $backup.claim }}
            - {name: backup, mountPath: /backup}
            {{- end }}
            {{- with $backup.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        {{- include "gq.clientVolumes" (list . false) | nindent 8 }}
        {{- with $backup.claim }}
        - {name: backup, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
        {{- with $backup.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
{{- end }}
