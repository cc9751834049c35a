{{- if eq (include "gq.zoneSource" .) "node" -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "gq.clusterName" . }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "gq.clusterName" . }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ include "gq.clusterName" . }}}
subjects: [{kind: ServiceAccount, name: {{ include "gq.name" . }}, namespace: {{ quote .Release.Namespace }}}]
{{- end }}
