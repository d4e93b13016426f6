# Variant of prometheus.yml for docker-compose.tls.yml. It scrapes the metrics port, which has no TLS.
global:
  scrape_interval: 5s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: keelson
    static_configs:
      - targets: [m1:2381, m2:2381, m3:2381]
    relabel_configs:
      # Dashboards show m1 instead of m1:2381.
      - source_labels: [__address__]
        regex: ([^:]+):.*
        target_label: member
