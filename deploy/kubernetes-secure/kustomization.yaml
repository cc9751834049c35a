# Generated from deploy/helm/gq by tools/generate-manifests.sh.
# Three brokers in enforced mode, with TLS on every listener:   kubectl apply -k deploy/kubernetes-secure
# Create the secrets gq-tls and gq-admin first; see docs/operate/kubernetes.md#without-helm.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../kubernetes]
configMapGenerator:
  - {name: gq-config, files: [broker.yaml]}
patches:
  - path: brokers.yaml
  - path: guard.yaml
