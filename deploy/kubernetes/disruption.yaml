# Drains evict one broker at a time, so that a majority stays available.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gq
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app.kubernetes.io/name: gq}}
