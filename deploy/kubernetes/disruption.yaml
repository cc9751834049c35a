# Generated from deploy/helm/gq by tools/generate-manifests.sh.
# Node drains and the guard evict one broker at a time, so that a majority stays available.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gq
  labels:
    app.kubernetes.io/name: gq
    app.kubernetes.io/part-of: gq
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app.kubernetes.io/name: gq}}
