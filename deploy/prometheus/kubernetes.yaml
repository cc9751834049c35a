# Scrapes the brokers on Kubernetes without the Prometheus operator; see docs/operate/kubernetes.md#monitoring.
# It is written for an installation named gq in the namespace default.
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: gq
    scrape_interval: 15s
    # Omit scheme and tls_config if the brokers do not use TLS.
    scheme: https
    tls_config:
      ca_file: ca.crt
      # Prometheus connects to pod addresses, which the brokers' shared certificate does not list.
      server_name: gq-1.gq.default.svc.cluster.local
    kubernetes_sd_configs:
      - role: pod
        namespaces: {names: [default]}
        selectors: [{role: pod, label: app.kubernetes.io/name=gq}]
    relabel_configs:
      - {action: keep, source_labels: [__meta_kubernetes_pod_container_port_name], regex: http}
      - {action: replace, source_labels: [__meta_kubernetes_pod_name], target_label: instance}
