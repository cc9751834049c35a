# Node drains and the guard evict one broker at a time, so that a majority stays available.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "gq.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ include "gq.selector" . }}}
