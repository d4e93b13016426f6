# Cases for `promtool test rules`, run by RunbooksTest. Time starts at the Unix epoch.
rule_files:
  - ../../../../deploy/prometheus/alerts.yml
tests:
  # A member stops being a target. While it is a target that is down, only one alert fires.
  - interval: 1m
    input_series:
      - {series: 'up{job="keelson",instance="m1"}', values: 1x30}
      - {series: 'up{job="keelson",instance="m2"}', values: 1x30}
      - {series: 'up{job="keelson",instance="m3"}', values: 1x9 0x9 stale}
      - {series: 'etcd_network_known_peers{job="keelson",instance="m1",Remote="2"}', values: 1x30}
      - {series: 'etcd_network_known_peers{job="keelson",instance="m1",Remote="3"}', values: 1x30}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="KeelsonMemberDown",instance="m3"}', value: 1}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="KeelsonMemberMissing"}', value: 1}
  # No member is a target.
  - interval: 1m
    input_series:
      - {series: 'up{job="keelson",instance="m1"}', values: 1 stale}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="KeelsonClusterAbsent"}', value: 1}
  # The leader m1 writes elsewhere, so only m2 sees the shared location fall behind.
  - interval: 1m
    input_series:
      - {series: 'up{job="keelson",instance="m1"}', values: 1x200}
      - {series: 'keelson_backup_last_timestamp_seconds{instance="m1"}', values: 0+60x200}
      - {series: 'keelson_backup_last_timestamp_seconds{instance="m2"}', values: 1x200}
      - {series: 'keelson_backup_last_saved_change_age_seconds{instance="m1"}', values: 0x200}
      - {series: 'keelson_backup_last_saved_change_age_seconds{instance="m2"}', values: 0+60x200}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 200m
        exp_samples:
          - {labels: '{alertname="KeelsonBackupLags",instance="m2"}', value: 1}
          - {labels: '{alertname="KeelsonBackupOld",instance="m2"}', value: 1}
  # One flag differs. m3 is an older build that reports none.
  - interval: 1m
    input_series:
      - {series: 'up{job="keelson",instance="m3"}', values: 1x20}
      - {series: 'keelson_protection_setting{job="keelson",instance="m1",flag="backup-dir",value="set"}', values: 1x20}
      - {series: 'keelson_protection_setting{job="keelson",instance="m2",flag="backup-dir",value="set"}', values: 1x20}
      - {series: 'keelson_protection_setting{job="keelson",instance="m1",flag="backup-keep",value="24"}', values: 1x20}
      - {series: 'keelson_protection_setting{job="keelson",instance="m2",flag="backup-keep",value="3"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, flag) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname, flag) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KeelsonSettingsDiffer",flag="backup-keep"}', value: 1}
  # m1 is an older build. m2 lost lines before its first scrape, and m3 lost none.
  - interval: 1m
    input_series:
      - {series: 'up{job="keelson",instance="m1"}', values: 1x200}
      - {series: 'keelson_audit_lost_lines_total{instance="m1"}', values: 0x70 5x129}
      - {series: 'keelson_audit_lost_lines_total{instance="m2"}', values: _x70 5x129}
      - {series: 'keelson_audit_last_loss_timestamp_seconds{instance="m2"}', values: _x70 4200x129}
      - {series: 'keelson_audit_last_loss_timestamp_seconds{instance="m3"}', values: 0x200}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="KeelsonAuditLinesLost",instance="m1"}', value: 1}
          - {labels: '{alertname="KeelsonAuditLinesLost",instance="m2"}', value: 1}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 140m
        exp_samples: []
  # Only m2 is slow. Later all members are, and none is blamed.
  - interval: 1m
    input_series:
      - {series: 'keelson_wal_recent_latency_seconds{job="keelson",instance="m1"}', values: 0.002x9 0.15x10}
      - {series: 'keelson_wal_recent_latency_seconds{job="keelson",instance="m2"}', values: 0.2x20}
      - {series: 'keelson_wal_recent_latency_seconds{job="keelson",instance="m3"}', values: 0.003x9 0x10}
    alert_rule_test:
      - alertname: KeelsonSlowLogDisk
        eval_time: 9m
        exp_alerts:
          - exp_labels: {job: keelson, instance: m2, severity: warning}
            exp_annotations:
              summary: WAL writes are slow on m2
              description: >-
                WAL latency on m2 is above 500 ms at the 99th percentile, or its median is far above
                that of another member. Recent medians: m1 has 2ms. m2 has 200ms. m3 has 3ms.
              runbook: docs/operate/runbooks.md#keelsonslowlogdisk
      - {alertname: KeelsonSlowLogDisk, eval_time: 20m, exp_alerts: []}
  # m2 sheds its clients, with short breaks. Later m3 lags, with shedding turned off.
  - interval: 30s
    input_series:
      - {series: 'up{job="keelson",instance="m1"}', values: 1x40}
      - {series: 'keelson_member_shedding{job="keelson",instance="m2"}', values: 1x4 0 1x4 0 1x4 0x23}
      - {series: 'keelson_member_lag_seconds{job="keelson",instance="m1"}', values: 0x40}
      - {series: 'keelson_member_lag_seconds{job="keelson",instance="m2"}', values: 2x16 0x23}
      - {series: 'keelson_member_lag_seconds{job="keelson",instance="m3"}', values: 0x19 30x20}
    alert_rule_test:
      - alertname: KeelsonMemberLags
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: keelson, instance: m2, severity: warning}
            exp_annotations:
              summary: Member m2 is lagging
              description: >-
                For 5 minutes, m2 has been shedding its clients, or has been more than 3 seconds or
                10,000 entries behind. Current lag: m1 has 0s. m2 has 2s. m3 has 0s.
              runbook: docs/operate/runbooks.md#keelsonmemberlags
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KeelsonMemberLags",instance="m3"}', value: 1}
  # What doctor reports after a restore or a cut-over. m2 is healthy.
  - interval: 1m
    input_series:
      - {series: 'up{job="keelson",instance="m1"}', values: 1x20}
      - {series: 'keelson_backup_incomplete{instance="m1"}', values: 1x20}
      - {series: 'keelson_backup_rollback{instance="m1"}', values: 1x20}
      - {series: 'keelson_quota_rejecting{instance="m1",kind="block"}', values: 1x20}
      - {series: 'keelson_client_address{instance="m1",state="failed"}', values: 1x20}
      - {series: 'keelson_client_address{instance="m2",state="pending"}', values: 1x20}
      - {series: 'keelson_migration_standby_age_seconds{instance="m1"}', values: 0+60x20}
      - {series: 'keelson_migration_standby_age_seconds{instance="m2"}', values: 5x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="KeelsonBackupIncomplete"}', value: 1}
          - {labels: '{alertname="KeelsonDiskRolledBack"}', value: 1}
          - {labels: '{alertname="KeelsonQuotaRejectsCalls"}', value: 1}
          - {labels: '{alertname="KeelsonAddressNotServed"}', value: 1}
          - {labels: '{alertname="KeelsonStandbyStale"}', value: 1}
  # A repair in place ends too soon for a scrape to see the corrupt store.
  - interval: 1m
    input_series:
      - {series: 'up{job="keelson",instance="m1"}', values: 1x90}
      - {series: 'keelson_disk_repairs_total{instance="m1",part="store"}', values: 0x5 1x84}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="KeelsonCorruptData"}', value: 1}
      - expr: ALERTS
        eval_time: 80m
        exp_samples: []
