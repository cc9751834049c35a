security: {certManager: {issuerRef: {name: gq}}}
zones: {enabled: true, source: podLabel}
external:
  mode: loadBalancer
  annotations: {external-dns.alpha.kubernetes.io/hostname: "gq-{node_id}.gq.test"}
  bootstrapAnnotations: {external-dns.alpha.kubernetes.io/hostname: bootstrap.gq.test}
  grpc: {host: "gq-{node_id}.gq.test", bootstrapHost: bootstrap.gq.test}
  kafka: {host: "gq-{node_id}.gq.test", bootstrapHost: bootstrap.gq.test}
  loadBalancer: {sourceRanges: [192.0.2.0/24]}
