rule_files: [alerts.yml]
scrape_configs:
  - job_name: holdfast
    scrape_interval: 15s
    metrics_path: /api/v1/metrics
    authorization:
      credentials_file: holdfast.token
    static_configs:
      # Every gateway answers for the whole cluster.
      - targets: ["192.168.1.10:8080", "192.168.1.11:8080"]
