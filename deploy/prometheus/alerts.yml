# The alerts that docs/operate/monitor.md speaks of.
groups:
  - name: keelson
    rules:
      - alert: KeelsonMemberDown
        expr: up{job="keelson"} == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
      - alert: KeelsonNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} knows no leader: writes and linearizable reads wait"
      - alert: KeelsonManyLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total[15m]) > 3
        annotations:
          summary: "disks or the network are too slow for the election timeout"
      - alert: KeelsonProposalsFail
        expr: rate(etcd_server_proposals_failed_total[15m]) * 60 > 5
        for: 5m
        annotations:
          summary: "clients of {{ $labels.instance }} hear timeouts or too many requests"
      - alert: KeelsonSlowLogDisk
        expr: >-
          histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.5
        for: 5m
        annotations:
          summary: "every write waits for the disk of {{ $labels.instance }}"
      - alert: KeelsonSlowStore
        expr: >-
          histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket[5m])) > 0.25
        for: 5m
        annotations:
          summary: "the store of {{ $labels.instance }} is stalled"
      - alert: KeelsonSlowPeers
        expr: >-
          histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket[5m])) > 0.15
        for: 5m
        annotations:
          summary: "the network between {{ $labels.instance }} and a peer is slow"
      - alert: KeelsonNearlyFull
        expr: >-
          etcd_mvcc_db_total_size_in_use_in_bytes > 0.95 * (etcd_server_quota_backend_bytes > 0)
        annotations:
          summary: "{{ $labels.instance }} is nearly full: docs/operate/space.md"
      - alert: KeelsonAlarm
        expr: etcd_debugging_server_alarms > 0
        annotations:
          summary: "{{ $labels.alarm_type }} is raised for member {{ $labels.server_id }}"
      - alert: KeelsonApplyBacklog
        expr: delta(keelson_apply_backlog[10m]) > 0 and keelson_apply_backlog > 10000
        for: 10m
        annotations:
          summary: "{{ $labels.instance }} cannot keep up with what is committed"
      - alert: KeelsonCertificateEnds
        expr: keelson_certificate_days_left < 14
        annotations:
          summary: "{{ $labels.file }} of {{ $labels.instance }} ends in {{ $value }} days"
      - alert: KeelsonCertificateProblem
        expr: keelson_certificate_problem > 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} cannot use a certificate file: its log says which"
      - alert: KeelsonBackupFails
        expr: >-
          increase(keelson_backup_failures_total[1h]) > 0
          or keelson_backup_failing_since_timestamp_seconds > 0
        annotations:
          summary: "{{ $labels.instance }} cannot write backups: its log says why"
      - alert: KeelsonBackupLags
        expr: keelson_backup_last_saved_change_age_seconds > 120
        annotations:
          summary: "{{ $labels.instance }} has changes that have not reached the backup location"
      - alert: KeelsonBackupUnreadable
        expr: increase(keelson_backup_trial_failures_total[2h]) > 0
        annotations:
          summary: "{{ $labels.instance }} cannot restore the newest backup: its log says why"
      - alert: KeelsonBackupOld
        expr: >-
          time() - max(keelson_backup_last_timestamp_seconds) > 3 * 3600
        annotations:
          summary: "the last backup is older than three hours"
      - alert: KeelsonStalled
        expr: keelson_stalled_workers > 0
        for: 1m
        annotations:
          summary: "a part of {{ $labels.instance }} hangs: docs/operate/troubleshooting.md, Stalled member"
      - alert: KeelsonStatesDiffer
        expr: increase(keelson_state_differences_total[1h]) > 0
        annotations:
          summary: "a member's state differs: docs/operate/troubleshooting.md, Diverged member"
      - alert: KeelsonMemberReplaced
        expr: increase(keelson_member_replacements_total[1h]) > 0
        annotations:
          summary: >-
            A member lost its data and was replaced automatically. The server log of
            {{ $labels.instance }} names it. Check that member's disk and mounts.
      - alert: KeelsonMemberLags
        expr: >-
          scalar(max(etcd_server_proposals_applied_total)) - etcd_server_proposals_applied_total > 10000
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} is far behind the others"
      - alert: KeelsonFewFilesLeft
        expr: process_open_fds{job="keelson"} / process_max_fds{job="keelson"} > 0.8
        annotations:
          summary: "{{ $labels.instance }} will refuse connections"
