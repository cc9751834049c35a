global: {scrape_interval: 5s}
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: gq
    static_configs:
      - targets: ["broker1:8081", "broker2:8081", "broker3:8081"]
