{{- /*
Loads the settings with the new image. The volumes and secrets of the release may not exist yet, so it needs none of them.
*/}}
{{- $settings := include "gq.settings" . }}
{{- $enabled := ne (toString .Values.settingsHook) "false" }}
{{- $variables := list }}
{{- range deepCopy .Values.env }}
{{- if eq .name "GQ_CONFIG" }}
{{- $enabled = false }}{{/* the settings are in a file of the user's */}}
{{- else if regexMatch "^GQ_LISTENERS_.*_FILE$" .name }}
{{- $variables = append $variables (dict "name" .name "value" "/dev/null") }}
{{- else if not (has .name (list "GQ_JAVA_OPTS" "JAVA_TOOL_OPTIONS" "JDK_JAVA_OPTIONS" "_JAVA_OPTIONS")) }}
{{- range pick (.valueFrom | default dict) "configMapKeyRef" "secretKeyRef" }}{{ $_ := set . "optional" true }}{{ end }}
{{- $variables = append $variables . }}
{{- end }}
{{- end }}
{{- $sources := deepCopy .Values.envFrom }}
{{- range $sources }}{{ range pick . "configMapRef" "secretRef" }}{{ $_ := set . "optional" true }}{{ end }}{{ end }}
{{- if $enabled -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "gq.metadata" (list . "-check-settings") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-weight: "-2" # before the scale hook, which labels pods
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ include "gq.name" . }}-check-settings}
      annotations: {gq/settings: {{ quote $settings }}}
    spec:
      {{- include "gq.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: broker # a variable's resourceFieldRef may name this container
          {{- include "gq.container" . | nindent 10 }}
          args:
            - --print-config
            - --node-id={{ .Values.replicas }}
            - --set=rack=any
            {{- range $key, $file := include "gq.flatSettings" (list (fromYaml $settings) "") | fromJson }}
            {{- if and $file (regexMatch "^listeners[.].*[.]tls[.](cert|key|ca)_file$" $key) }}
            - {{ printf "--set=%s=/dev/null" $key | quote }}
            {{- end }}
            {{- end }}
          env:
            {{- include "gq.brokerEnv" . | nindent 12 }}
            - {name: GQ_JAVA_OPTS, value: -Xms32m -Xmx96m}
            {{- with $variables }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with $sources }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          resources:
            requests: {cpu: 50m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/gq/config, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- include "gq.settingsVolume" . | nindent 8 }}
{{- end }}
