# Alert rules for Keelson. Each alert has an entry in docs/operate/runbooks.md.
# The severity is critical if requests fail or are about to, or if data may be corrupt.
groups:
  - name: keelson
    rules:
      - alert: KeelsonMemberDown
        expr: up{job="keelson"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Member {{ $labels.instance }} is down"
          description: >-
            Prometheus has been unable to scrape {{ $labels.instance }} for 1 minute.
          runbook: docs/operate/runbooks.md#keelsonmemberdown
      - alert: KeelsonMemberMissing
        expr: >-
          count(up{job="keelson"})
          < max(count by (instance) (etcd_network_known_peers{job="keelson"})) + 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A member is not a scrape target"
          description: >-
            Prometheus has only {{ $value }} of the members as targets. A pod may be unschedulable,
            or the scrape configuration may lack a member.
          runbook: docs/operate/runbooks.md#keelsonmembermissing
      - alert: KeelsonClusterAbsent
        expr: absent(up{job="keelson"} == 1)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No member is running"
          description: >-
            Prometheus has been unable to find or scrape any member for 5 minutes.
          runbook: docs/operate/runbooks.md#keelsonclusterabsent
      - alert: KeelsonNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Member {{ $labels.instance }} has no leader"
          description: >-
            Writes and linearizable reads on {{ $labels.instance }} have been unavailable for 1
            minute.
          runbook: docs/operate/runbooks.md#keelsonnoleader
      - alert: KeelsonManyLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total[15m]) > 3
        labels:
          severity: warning
        annotations:
          summary: "The leader changes frequently"
          description: >-
            {{ $labels.instance }} has seen more than 3 leader changes in 15 minutes. Disks, CPU or
            the network may be too slow for the election timeout.
          runbook: docs/operate/runbooks.md#keelsonmanyleaderchanges
      - alert: KeelsonProposalsFail
        expr: rate(etcd_server_proposals_failed_total[15m]) * 60 > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Proposals are failing on {{ $labels.instance }}"
          description: >-
            More than 5 proposals per minute fail on {{ $labels.instance }}. Clients receive errors
            such as timeouts.
          runbook: docs/operate/runbooks.md#keelsonproposalsfail
      - alert: KeelsonSlowLogDisk
        expr: >-
          histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.5
          or (keelson_wal_recent_latency_seconds > 0.05
          and keelson_wal_recent_latency_seconds > 4 * scalar(min(keelson_wal_recent_latency_seconds > 0)))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "WAL writes are slow on {{ $labels.instance }}"
          description: >-
            WAL latency on {{ $labels.instance }} is above 500 ms at the 99th percentile, or its
            median is far above that of another member. Recent medians:
            {{- range printf "keelson_wal_recent_latency_seconds{job=%q,keelson_cluster=%q}"
            $labels.job $labels.keelson_cluster | query | sortByLabel "instance" }}
            {{ .Labels.instance }} has {{ .Value | humanizeDuration }}.{{ end }}
          runbook: docs/operate/runbooks.md#keelsonslowlogdisk
      - alert: KeelsonSlowStore
        expr: >-
          histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket[5m])) > 0.25
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Store commits are slow on {{ $labels.instance }}"
          description: >-
            The 99th percentile of store commit latency on {{ $labels.instance }} is above 250 ms.
          runbook: docs/operate/runbooks.md#keelsonslowstore
      - alert: KeelsonSlowPeers
        expr: >-
          histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket[5m])) > 0.15
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Peer latency is high on {{ $labels.instance }}"
          description: >-
            The 99th percentile of round-trip time from {{ $labels.instance }} to member {{
            $labels.To }} is above 150 ms.
          runbook: docs/operate/runbooks.md#keelsonslowpeers
      - alert: KeelsonNearlyFull
        expr: >-
          etcd_mvcc_db_total_size_in_use_in_bytes > 0.95 * (etcd_server_quota_backend_bytes > 0)
        labels:
          severity: critical
        annotations:
          summary: "The store on {{ $labels.instance }} is nearly full"
          description: >-
            {{ $labels.instance }} uses more than 95% of its storage quota. Puts are rejected when
            the quota is exceeded.
          runbook: docs/operate/runbooks.md#keelsonnearlyfull
      - alert: KeelsonPrefixNearQuota
        expr: max without (instance) (keelson_quota_usage_ratio) >= 0.9
        labels:
          severity: warning
        annotations:
          summary: "A prefix of the quota {{ $labels.pattern }} is near its limit"
          description: >-
            A prefix that matches {{ $labels.pattern }} uses at least 90% of its limit of
            {{ $labels.resource }}. New keys in that prefix are rejected at the limit, unless the
            quota is warn-only.
          runbook: docs/operate/runbooks.md#keelsonprefixnearquota
      - alert: KeelsonAlarm
        expr: etcd_debugging_server_alarms > 0
        labels:
          severity: critical
        annotations:
          summary: "Alarm {{ $labels.alarm_type }} is active"
          description: >-
            The alarm {{ $labels.alarm_type }} is raised for member {{ $labels.server_id }}. The
            cluster rejects some or all writes.
          runbook: docs/operate/runbooks.md#keelsonalarm
      - alert: KeelsonApplyBacklog
        expr: delta(keelson_apply_backlog[10m]) > 0 and keelson_apply_backlog > 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Member {{ $labels.instance }} cannot keep up with committed entries"
          description: >-
            More than 10,000 committed entries are waiting to be applied on {{ $labels.instance }},
            and the backlog is growing.
          runbook: docs/operate/runbooks.md#keelsonapplybacklog
      - alert: KeelsonCertificateEnds
        expr: keelson_certificate_days_left < 14
        labels:
          severity: warning
        annotations:
          summary: "A certificate on {{ $labels.instance }} expires soon"
          description: >-
            The certificate in {{ $labels.file }} on {{ $labels.instance }} expires in {{ $value |
            printf "%.1f" }} days.
          runbook: docs/operate/runbooks.md#keelsoncertificateends
      - alert: KeelsonCertificateProblem
        expr: keelson_certificate_problem > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Member {{ $labels.instance }} has a certificate problem"
          description: >-
            A certificate for {{ $labels.for }} on {{ $labels.instance }} has expired, or one of its
            files is unusable. The server log names the file.
          runbook: docs/operate/runbooks.md#keelsoncertificateproblem
      - alert: KeelsonQuotaRejectsCalls
        expr: max without (instance) (keelson_quota_rejecting) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A quota is rejecting calls"
          description: >-
            The quota {{ $labels.rule }} ({{ $labels.kind }}) has been rejecting calls for 5 minutes.
          runbook: docs/operate/runbooks.md#keelsonquotarejectscalls
      - alert: KeelsonAddressNotServed
        expr: keelson_client_address{state=~"failed|unused"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not listen on a takeover URL"
          description: >-
            Clients of {{ $labels.url }} fail, or read outdated data from the old cluster.
          runbook: docs/operate/runbooks.md#keelsonaddressnotserved
      - alert: KeelsonStandbyStale
        expr: keelson_migration_standby_age_seconds > 60
        labels:
          severity: warning
        annotations:
          summary: "The standby {{ $labels.instance }} is not following its source"
          description: >-
            The migration has stopped, or lags by more than a minute.
          runbook: docs/operate/runbooks.md#keelsonstandbystale
      - alert: KeelsonBackupFails
        expr: >-
          increase(keelson_backup_failures_total[1h]) > 0
          or keelson_backup_failing_since_timestamp_seconds > 0
        labels:
          severity: warning
        annotations:
          summary: "Backups are failing on {{ $labels.instance }}"
          description: >-
            {{ $labels.instance }} cannot write backups, or a backup failed in the last hour. The
            server log has the cause.
          runbook: docs/operate/runbooks.md#keelsonbackupfails
      - alert: KeelsonBackupLags
        expr: keelson_backup_last_saved_change_age_seconds > 120
        labels:
          severity: warning
        annotations:
          summary: "Continuous backup is lagging on {{ $labels.instance }}"
          description: >-
            The backup location of {{ $labels.instance }} has lacked changes for more than 2
            minutes. The leader may be writing to another location.
          runbook: docs/operate/runbooks.md#keelsonbackuplags
      - alert: KeelsonBackupIncomplete
        expr: keelson_backup_incomplete > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The backups of {{ $labels.instance }} are incomplete"
          description: >-
            A file that a restore of the newest state needs is missing or corrupt.
          runbook: docs/operate/runbooks.md#keelsonbackupincomplete
      - alert: KeelsonDiskRolledBack
        expr: keelson_backup_rollback > 0
        labels:
          severity: critical
        annotations:
          summary: "The cluster of {{ $labels.instance }} lacks writes that its backups have"
          description: >-
            It lacks the revisions after {{ $labels.after_revision }} up to
            {{ $labels.last_revision }} of timeline {{ $labels.timeline }}.
          runbook: docs/operate/runbooks.md#keelsondiskrolledback
      - alert: KeelsonBackupUnreadable
        expr: increase(keelson_backup_trial_failures_total[2h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A trial restore failed on {{ $labels.instance }}"
          description: >-
            {{ $labels.instance }} could not restore the newest backup. The server log has the
            cause.
          runbook: docs/operate/runbooks.md#keelsonbackupunreadable
      - alert: KeelsonBackupOld
        expr: time() - keelson_backup_last_timestamp_seconds > 3 * 3600
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The newest backup of {{ $labels.instance }} is older than 3 hours"
          description: >-
            The backup location of {{ $labels.instance }} has no full backup from the last 3 hours.
          runbook: docs/operate/runbooks.md#keelsonbackupold
      - alert: KeelsonSettingsDiffer
        expr: count by (job, flag) (count by (job, flag, value) (keelson_protection_setting)) > 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Members differ in --{{ $labels.flag }}"
          description: >-
            Backups or the audit log depend on which member is the leader or serves a client.
            keelson doctor names the members.
          runbook: docs/operate/runbooks.md#keelsonsettingsdiffer
      - alert: KeelsonAuditLinesLost
        expr: >-
          increase(keelson_audit_lost_lines_total[1h]) > 0
          or time() - keelson_audit_last_loss_timestamp_seconds < 3600
        labels:
          severity: warning
        annotations:
          summary: "Member {{ $labels.instance }} has lost audit log lines"
          description: >-
            {{ $labels.instance }} dropped audit log lines in the last hour, because the output was
            full, failing or too slow.
          runbook: docs/operate/runbooks.md#keelsonauditlineslost
      - alert: KeelsonStalled
        expr: keelson_stalled_workers > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A thread on {{ $labels.instance }} is stalled"
          description: >-
            A {{ $labels.kind }} thread on {{ $labels.instance }} makes no progress. The server log
            names the thread.
          runbook: docs/operate/runbooks.md#keelsonstalled
      - alert: KeelsonStatesDiffer
        expr: increase(keelson_state_differences_total[1h]) > 0
        labels:
          severity: critical
        annotations:
          summary: "Members have different state hashes"
          description: >-
            {{ $labels.instance }} received a state hash that differs from its own in the last hour.
            A member may have corrupt data.
          runbook: docs/operate/runbooks.md#keelsonstatesdiffer
      - alert: KeelsonCorruptData
        expr: keelson_disk_corrupt_copies > 0 or increase(keelson_disk_repairs_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A disk of {{ $labels.instance }} has returned corrupt data"
          description: >-
            Check the disk of {{ or $labels.directory "its data directory" }}. The member repairs
            itself if another member is intact.
          runbook: docs/operate/runbooks.md#keelsoncorruptdata
      - alert: KeelsonMemberReplaced
        expr: increase(keelson_member_replacements_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A member lost its data and was replaced automatically"
          description: >-
            The server log of {{ $labels.instance }} names the member. Check that member's disk and
            mounts.
          runbook: docs/operate/runbooks.md#keelsonmemberreplaced
      - alert: KeelsonMemberLags
        expr: >-
          scalar(max(etcd_server_proposals_applied_total)) - etcd_server_proposals_applied_total > 10000
          or keelson_member_lag_seconds > 3
          or max_over_time(keelson_member_shedding[1m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Member {{ $labels.instance }} is lagging"
          description: >-
            For 5 minutes, {{ $labels.instance }} has been shedding its clients, or has been more
            than 3 seconds or 10,000 entries behind. Current lag:
            {{- range printf "keelson_member_lag_seconds{job=%q,keelson_cluster=%q}"
            $labels.job $labels.keelson_cluster | query | sortByLabel "instance" }}
            {{ .Labels.instance }} has {{ .Value | humanizeDuration }}.{{ end }}
          runbook: docs/operate/runbooks.md#keelsonmemberlags
      - alert: KeelsonFewFilesLeft
        expr: >-
          process_open_fds{job="keelson"} / process_max_fds{job="keelson"} > 0.8
          or sum without (port) (increase(keelson_connections_refused_total{job="keelson"}[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Member {{ $labels.instance }} is running out of file descriptors"
          description: >-
            {{ $labels.instance }} uses more than 80% of its file descriptor limit, or refuses connections.
          runbook: docs/operate/runbooks.md#keelsonfewfilesleft
