global:
  scrape_interval: 5s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: keelson
    static_configs:
      - targets: [m1:2379, m2:2379, m3:2379]
    relabel_configs:
      # Dashboards show m1 instead of m1:2379.
      - source_labels: [__address__]
        regex: ([^:]+):.*
        target_label: member
