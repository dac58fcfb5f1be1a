# promtool test rules alerts-test.yml
rule_files:
  - alerts.yml

evaluation_interval: 1m

tests:
  - name: a leader is lost, and two nodes of three are left without one
    interval: 1m
    input_series:
      - series: huck_has_leader{instance="a"}
        values: 1 1 0 0 0 0 1 1
      - series: huck_has_leader{instance="b"}
        values: 1 1 0 1 1 1 1 1
    alert_rule_test:
      - eval_time: 2m
        alertname: HuckNoLeader
        exp_alerts: []
      - eval_time: 4m
        alertname: HuckNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: a knows no leader
              description: "Clients of this node can't write. If all nodes report this, a majority is down or unreachable: start the missing nodes."
      - eval_time: 7m
        alertname: HuckNoLeader
        exp_alerts: []

  - name: problems that only some nodes report, and a node that is needed without any problem
    interval: 1m
    input_series:
      - series: huck_problems{instance="a", kind="link"}
        values: 1x9 0x5
      - series: huck_problems{instance="b", kind="link"}
        values: 0x15
      - series: huck_problems{instance="a", kind="disk_full"}
        values: 1x9 0x5
      - series: huck_problems{instance="a", kind="heap_full"}
        values: 1x9 0x5
      - series: huck_problems{instance="b", kind="heap_low"}
        values: 1x9 0x5
      - series: huck_problems{instance="b", kind="slow_disk"}
        values: 1x9 0x5
      - series: huck_problems{instance="b", kind="restored"}
        values: 1x9 0x5
      - series: huck_problems{instance="b", kind="down"}
        values: 1x15
      - series: huck_can_stop{instance="a"}
        values: 0x15
      - series: huck_has_leader{instance="b"}
        values: 0x15
      - series: huck_ready{instance="b"}
        values: 1x15
    promql_expr_test:
      - expr: count by (alertname, instance, kind) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="HuckLinkBroken"}'
            value: 1
          - labels: '{alertname="HuckNodeMustNotStop", instance="a"}'
            value: 1
          - labels: '{alertname="HuckDiskRefusesWrites", kind="disk_full"}'
            value: 1
          - labels: '{alertname="HuckHeapRefusesWrites", kind="heap_full"}'
            value: 1
          - labels: '{alertname="HuckHeapLow", kind="heap_low"}'
            value: 1
          - labels: '{alertname="HuckRestoreWaits", kind="restored"}'
            value: 1
          - labels: '{alertname="HuckProblem", kind="slow_disk"}'
            value: 1
      - expr: ALERTS
        eval_time: 12m
        exp_samples: []

  - name: leaders that come and go, and one planned hand-over
    interval: 1m
    input_series:
      - series: huck_leader_changes_seen_total{instance="a"}
        values: 1+1x20
      - series: huck_leader_changes_seen_total{instance="b"}
        values: 1x10 2x9
    promql_expr_test:
      - expr: count(ALERTS{alertname="HuckLeaderChanges"})
        eval_time: 18m
        exp_samples:
          - value: 1

  - name: a disk that takes a second, beside one that takes 2 ms
    interval: 1m
    input_series:
      - series: huck_log_sync_duration_seconds_bucket{instance="slow", le="0.512"}
        values: 0x30
      - series: huck_log_sync_duration_seconds_bucket{instance="slow", le="1.024"}
        values: 0+100x30
      - series: huck_log_sync_duration_seconds_bucket{instance="slow", le="+Inf"}
        values: 0+100x30
      - series: huck_log_sync_duration_seconds_bucket{instance="fast", le="0.002"}
        values: 0+100x30
      - series: huck_log_sync_duration_seconds_bucket{instance="fast", le="+Inf"}
        values: 0+100x30
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HuckSlowDisk", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{instance="slow"}'
            value: 1

  - name: a member that is gone and falls behind
    interval: 1m
    input_series:
      - series: huck_peer_up{instance="a", to="c"}
        values: 1 0x20
      - series: huck_peer_up{instance="a", to="b"}
        values: 1x21
      - series: huck_peer_lag_entries{instance="a", to="c"}
        values: 0+2000x20
      - series: huck_peer_lag_entries{instance="a", to="b"}
        values: 3x20
      - series: up{job="huck", instance="c"}
        values: 1 0x20
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - labels: '{alertname="HuckMemberSilent"}'
            value: 1
          - labels: '{alertname="HuckMemberLags"}'
            value: 1
          - labels: '{alertname="HuckNodeDown"}'
            value: 1

  - name: snapshots that keep failing, beside one failure that is soon over
    interval: 1m
    input_series:
      - series: huck_snapshots_failing{instance="a"}
        values: 0 1x10
      - series: huck_snapshots_failing{instance="b"}
        values: 0 1 0x9
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HuckSnapshotsFail", alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{instance="a"}'
            value: 1

  - name: backups that fail and grow old, beside backups that work
    interval: 1m
    input_series:
      - series: huck_backups_failing{instance="a"}
        values: 1x30
      - series: huck_backups_failing{instance="b"}
        values: 0x30
      - series: huck_backup_age_seconds{instance="a"}
        values: 5400+60x30
      - series: huck_backup_age_seconds{instance="b"}
        values: 2400+60x30
      - series: huck_backup_interval_seconds{instance="a"}
        values: 3600x30
      - series: huck_backup_interval_seconds{instance="b"}
        values: 3600x30
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname=~"HuckBackup.*", alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - labels: '{instance="a"}'
            value: 2

  - name: a standby that is cut off, beside one that keeps up
    interval: 1m
    input_series:
      - series: huck_standby_lag_seconds{instance="a"}
        values: 0+60x10
      - series: huck_standby_lag_seconds{instance="b"}
        values: 0.5x10
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HuckStandbyIsBehind", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{instance="a"}'
            value: 1

  - name: a standby without a whole copy, beside one that has one
    interval: 1m
    input_series:
      - series: huck_standby_loading{instance="a"}
        values: 1x10
      - series: huck_standby_loading{instance="b"}
        values: 0x10
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HuckStandbyIsLoading", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{instance="a"}'
            value: 1

  - name: a disk that fills up, beside one with room
    interval: 10m
    input_series:
      - series: huck_disk_free_bytes{instance="a"}
        values: 100e9-1e9x50
      - series: huck_disk_free_bytes{instance="b"}
        values: 100e9x50
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HuckDiskFull", alertstate="firing"})
        eval_time: 6h
        exp_samples:
          - labels: '{instance="a"}'
            value: 1

  - name: certificates that expire in 13 days and in 15 days, and one that is renewed
    interval: 1m
    input_series:
      - series: huck_tls_certificate_expiry_timestamp_seconds{instance="a"}
        values: 1123200x30
      - series: huck_tls_certificate_expiry_timestamp_seconds{instance="b"}
        values: 1296000x30
      - series: huck_tls_certificate_expiry_timestamp_seconds{instance="c"}
        values: 1123200x15 7776000x14
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="HuckCertificateExpiresSoon", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - labels: '{instance="a"}'
            value: 1

  - name: a group without a leader, and a group with one replica that is cut off
    interval: 1m
    input_series:
      - series: huck_group_has_leader{instance="a", group="lost"}
        values: 0x20
      - series: huck_group_has_leader{instance="b", group="lost"}
        values: 0x20
      - series: huck_group_has_leader{instance="a", group="serving"}
        values: 0x20
      - series: huck_group_has_leader{instance="b", group="serving"}
        values: 1x20
      - series: huck_group_healthy{instance="a", group="serving"}
        values: 0x20
      - series: huck_group_healthy{instance="b", group="serving"}
        values: 1x20
      - series: huck_group_divergences_total{instance="b", group="serving"}
        values: 0x9 1x10
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - labels: '{alertname="HuckGroupNoLeader", group="lost"}'
            value: 1
          - labels: '{alertname="HuckReplicaUnhealthy", group="serving"}'
            value: 1
          - labels: '{alertname="HuckStatesDiffer", group="serving"}'
            value: 1

  - name: a group without any running replica, endangered groups, and a node that is cut off
    interval: 1m
    input_series:
      - series: huck_group_unavailable{instance="a", group="dead"}
        values: 1x40
      - series: huck_group_unavailable{instance="a", group="serving"}
        values: 1x40
      - series: huck_group_unavailable{instance="b", group="serving"}
        values: 0x40
      - series: huck_group_under_replicated{instance="b", group="short"}
        values: 1x40
      - series: huck_group_under_replicated{instance="b", group="restarted"}
        values: 0x29 1x10
      - series: huck_group_not_spread{instance="b", group="one-zone"}
        values: 1x40
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - labels: '{alertname="HuckGroupNoLeader", group="dead"}'
            value: 1
          - labels: '{alertname="HuckGroupUnderReplicated", group="short"}'
            value: 1
          - labels: '{alertname="HuckGroupNotSpread", group="one-zone"}'
            value: 1
