security: {certManager: {issuerRef: {name: gq}}}
zones: {enabled: true, source: node}
external:
  mode: gateway
  grpc: {host: "grpc-{node_id}.gq.test", bootstrapHost: grpc.gq.test}
  kafka: {host: "kafka-{node_id}.gq.test", bootstrapHost: kafka.gq.test}
  gateway: {parentRefs: [{name: edge}], port: 8443}
monitoring: {podMonitor: true, rules: true, dashboards: true, labels: {release: prometheus}}
networkPolicy: {clients: [{namespaceSelector: {matchLabels: {team: shop}}}]}
# A setting can refer to a file from an extra volume.
settings:
  max_message_size: 2000000
  listeners: {kafka: {tls: {client_auth: optional, ca_file: /etc/gq/extra/ca.crt}}}
volumes: [{name: extra, configMap: {name: kube-root-ca.crt}}]
volumeMounts: [{name: extra, mountPath: /etc/gq/extra, readOnly: true}]
