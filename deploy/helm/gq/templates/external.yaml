{{- $name := include "gq.name" . }}
{{- $external := .Values.external }}
{{- $listeners := include "gq.externalListeners" . | fromJsonArray }}
{{- if and $listeners $external.createServices }}
{{- $selector := include "gq.selector" . | fromYaml }}
{{- /* Node 0 stands for the bootstrap Service, which leads to any ready broker. */}}
{{- range $node := until (add1 .Values.replicas | int) }}
{{- $suffix := $node | empty | ternary "-bootstrap" (printf "-%d-external" $node) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "gq.metadata" (list $ $suffix) | nindent 2 }}
  annotations: {{ $node | empty | ternary $external.bootstrapAnnotations $external.annotations | toJson | replace "{node_id}" (toString $node) }}
spec:
  type: {{ get (dict "loadBalancer" "LoadBalancer" "nodePort" "NodePort" "gateway" "ClusterIP") $external.mode }}
  {{- if ne $external.mode "gateway" }}
  externalTrafficPolicy: Local # ACL hosts and the limit on pending logins need the client's address
  {{- end }}
  {{- if eq $external.mode "loadBalancer" }}
  {{- with $external.loadBalancer.className }}
  loadBalancerClass: {{ quote . }}
  {{- end }}
  {{- with $external.loadBalancer.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  {{- end }}
  selector:
    {{- toYaml $selector | nindent 4 }}
  {{- if $node }}
    apps.kubernetes.io/pod-index: "{{ $node }}"
  publishNotReadyAddresses: true # an unready broker may still lead healthy partitions
  {{- end }}
  ports:
    {{- range $listeners }}
    - name: {{ .api }}
      port: {{ .port }}
      targetPort: external-{{ .api }}
      {{- if eq $external.mode "nodePort" }}
      nodePort: {{ add .nodePortBase $node }}
      {{- end }}
    {{- end }}
{{- if eq $external.mode "gateway" }}
{{- range $listeners }}
---
apiVersion: {{ $external.gateway.apiVersion }}
kind: TLSRoute
metadata: {{- include "gq.metadata" (list $ (print $suffix "-" .api)) | nindent 2 }}
spec:
  parentRefs: {{ toJson $external.gateway.parentRefs }}
  hostnames: [{{ $node | empty | ternary .bootstrapHost .host | replace "{node_id}" (toString $node) | quote }}]
  rules:
    - backendRefs: [{name: {{ $name }}{{ $suffix }}, port: {{ .port }}}]
{{- end }}
{{- end }}
{{- end }}
{{- end }}
