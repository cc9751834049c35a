{{- $name := include "gq.name" . }}
{{- $secure := .Values.security.enabled }}
{{- $settings := include "gq.settings" . }}
{{- $zoneSource := include "gq.zoneSource" . }}
{{- $external := include "gq.externalListeners" . | fromJsonArray }}
{{- $labels := include "gq.selector" . }}
{{- $selector := printf "{matchLabels: %s}" $labels }}
{{- $scheme := $secure | ternary "HTTPS" "HTTP" }}
{{- $annotations := deepCopy .Values.podAnnotations }}
{{- if $settings }}{{ $_ := set $annotations "gq/settings" $settings }}{{ end }}
{{- if .Values.monitoring.annotations }}
{{- $annotations = merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "8081" "prometheus.io/scheme" (lower $scheme)) }}
{{- end }}
{{- $account := or (eq $zoneSource "node") .Values.settings.tiering .Values.serviceAccountAnnotations }}
{{- if $account -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "gq.metadata" (list . "") | nindent 2 }}
  annotations: {{ toJson .Values.serviceAccountAnnotations }}
---
{{ end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "gq.metadata" (list . "") | nindent 2 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  ordinals: {start: 1} # {{ $name }}-1 is node 1
  podManagementPolicy: Parallel # no pod becomes ready until a majority is running
  # Kubernetes' own rolling update would stop a broker while another one is down, so the guard restarts them instead.
  updateStrategy:
    type: OnDelete
    rollingUpdate: null # removes the default from an existing StatefulSet, which would otherwise reject this type
  minReadySeconds: {{ .Values.minReadySeconds }}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector: {matchLabels: {app.kubernetes.io/name: {{ $name }}}}
  template:
    metadata:
      labels: {{- merge (dict "app.kubernetes.io/name" $name "gq/cluster" $name) .Values.podLabels | toYaml | nindent 8 }}
      {{- with $annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "gq.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- if eq .Values.hostSpread "required" }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {{ $selector }}}
      {{- end }}
      {{- if or $zoneSource (eq .Values.hostSpread "preferred") }}
      topologySpreadConstraints:
        {{- if eq .Values.hostSpread "preferred" }}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {{ $selector }}
        {{- end }}
        {{- if $zoneSource }}
        - maxSkew: 1
          minDomains: {{ .Values.zones.minimum }}
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector: {{ $selector }}
        # The founders are the controller's first voters. Requiring this too could leave the last one without a zone.
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ $labels }}
            matchExpressions: [{key: apps.kubernetes.io/pod-index, operator: In, values: ["1", "2", "3"]}]
        {{- end }}
      {{- end }}
      {{- if $account }}
      serviceAccountName: {{ $name }}
      {{- end }}
      {{- if eq $zoneSource "node" }}
      initContainers:
        - name: zone
          {{- include "gq.container" . | nindent 10 }}
          command: [/opt/gq/docker/kubernetes.sh, zone, $(NODE), /run/gq/zone]
          env:
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: KUBERNETES_CREDENTIALS, value: /etc/gq/kubernetes}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: zone, mountPath: /run/gq}
            - {name: kubernetes, mountPath: /etc/gq/kubernetes, readOnly: true}
      {{- end }}
      containers:
        - name: broker
          {{- include "gq.container" . | nindent 10 }}
          {{- if eq $zoneSource "node" }}
          command: [sh, -c, 'read -r GQ_RACK < /run/gq/zone && export GQ_RACK && exec /opt/gq/docker/entrypoint.sh']
          {{- end }}
          env:
            {{- include "gq.brokerEnv" . | nindent 12 }}
            {{- with .Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with .Values.envFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - {name: grpc, containerPort: 9092}
            - {name: kafka, containerPort: 19092}
            {{- if (.Values.amqp).enabled }}
            - {name: amqp, containerPort: 5672}
            {{- end }}
            - {name: http, containerPort: 8081}
            {{- range $external }}
            - {name: external-{{ .api }}, containerPort: {{ .containerPort }}}
            {{- end }}
          readinessProbe: {httpGet: {path: /health/ready, port: http, scheme: {{ $scheme }}}, periodSeconds: 5, timeoutSeconds: 5}
          # Allows five minutes for log recovery after a crash.
          startupProbe: {httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}, periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 60}
          livenessProbe: {httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/gq}
            {{- include "gq.clientMounts" . | nindent 12 }}
            {{- if $settings }}
            - {name: config, mountPath: /etc/gq/config, readOnly: true}
            {{- end }}
            {{- if $secure }}
            - {name: admin, mountPath: /etc/gq/admin, readOnly: true}
            {{- end }}
            {{- if and $external .Values.external.tlsSecret }}
            - {name: external-tls, mountPath: /etc/gq/external-tls, readOnly: true}
            {{- end }}
            {{- if eq $zoneSource "node" }}
            - {name: zone, mountPath: /run/gq, readOnly: true}
            {{- end }}
            {{- with .Values.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        {{- include "gq.clientVolumes" (list . false) | nindent 8 }}
        {{- if $settings }}
        {{- include "gq.settingsVolume" . | nindent 8 }}
        {{- end }}
        {{- if $secure }}
        - {name: admin, secret: {secretName: {{ .Values.security.adminSecret | default (print $name "-admin") | quote }}, defaultMode: 288, optional: true}}
        {{- end }}
        {{- if and $external .Values.external.tlsSecret }}
        - {name: external-tls, secret: {secretName: {{ quote .Values.external.tlsSecret }}, defaultMode: 288}}
        {{- end }}
        {{- if eq $zoneSource "node" }}
        - {name: zone, emptyDir: {}}
        {{- include "gq.credentialsVolume" . | nindent 8 }}
        {{- end }}
        {{- with .Values.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
