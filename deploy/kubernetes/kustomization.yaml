# Generated from deploy/helm/gq by tools/generate-manifests.sh.
# Three brokers, each with its own volume:   kubectl apply -k deploy/kubernetes
# Build the image from docker/Dockerfile. Load it into the cluster, or push it to a registry and set newName.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [brokers.yaml, service.yaml, disruption.yaml, guard.yaml, scale-policy.yaml]
images:
  - {name: gq, newName: gq, newTag: 0.5.0}
# Drain brokers before you lower the count; see docs/operate/kubernetes.md#scale.
replicas:
  - {name: gq, count: 3}
