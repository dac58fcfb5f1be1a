# Alerting rules for Prometheus. The thresholds are etcd's where etcd has them; adapt them to your disks and network.
# docs/operations/metrics.md lists the metrics.
groups:
  - name: huck
    rules:
      # With shards, a node may serve its clients without the default group's leader.
      - alert: HuckNoLeader
        expr: huck_has_leader == 0 unless huck_ready == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
          description: "Clients of this node can't write. If all nodes report this, a majority is down or unreachable: start the missing nodes."

      # Every node reports every group, and min() ignores a node that is cut off. The second part is for earlier releases.
      - alert: HuckGroupNoLeader
        expr: min without (instance) (huck_group_unavailable) == 1 or max without (instance) (huck_group_has_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "the group {{ $labels.group }} has no leader"
          description: "Clients of this group can't write. RAFT HEALTH shows its voters: start those that are down, and read /readyz on the others."

      - alert: HuckGroupUnderReplicated
        expr: min without (instance) (huck_group_under_replicated) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the group {{ $labels.group }} has too few healthy voters"
          description: "RAFT HEALTH shows which voters are missing. Start their nodes, or replace them."

      - alert: HuckGroupNotSpread
        expr: min without (instance) (huck_group_not_spread) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the group {{ $labels.group }} would not survive the loss of one zone"
          description: "Run nodes in three zones, and then RAFT GROUP REBALANCE. A group that was placed by hand needs RAFT GROUP PLACE."

      # Every node reports the problems of all nodes, and max() also hears a node that is the only one to know.
      - alert: HuckLinkBroken
        expr: max without (instance, kind) (huck_problems{kind=~"link|large_packets"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "running nodes can't reach each other, or lose large packets"
          description: "RAFT HEALTH names the nodes. Check the firewalls, the routes and the MTU between them."

      # A cluster with fewer than three voters always needs each, so huck_can_stop alone is no reason for an alert.
      - alert: HuckNodeMustNotStop
        expr: huck_can_stop == 0 and on (job, instance) huck_problems{kind=~"link|large_packets"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "a group would have no connected majority without {{ $labels.instance }}"
          description: "RAFT CANSTOP at that node names the groups and the links. Do not restart it until they are mended."

      - alert: HuckDiskRefusesWrites
        expr: max without (instance) (huck_problems{kind="disk_full"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "a disk is so full that writes get OOM"
          description: "RAFT HEALTH names the node. Delete data, free some space, or move to a larger disk."

      - alert: HuckHeapRefusesWrites
        expr: max without (instance) (huck_problems{kind="heap_full"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "a heap is so full that writes get OOM"
          description: "RAFT HEALTH names the node, and MEMORY STATS what fills its heap. Delete data, or start all nodes with a larger heap."

      - alert: HuckHeapLow
        expr: max without (instance) (huck_problems{kind="heap_low"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a heap will soon be too full for more data"
          description: "RAFT HEALTH names the node, and MEMORY STATS what fills its heap. Delete data, or start all nodes with a larger heap."

      - alert: HuckRestoreWaits
        expr: max without (instance) (huck_problems{kind="restored"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the restored cluster runs no leader task and writes no backup"
          description: "If this cluster replaces the old one, stop the old one, and send RAFT RELEASE."

      # The excluded kinds have alerts of their own.
      - alert: HuckProblem
        expr: max without (instance) (huck_problems{kind!~"down|link|large_packets|disk_full|heap_full|heap_low|snapshots|backups|restored"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the cluster has a problem of the kind {{ $labels.kind }}"
          description: "RAFT HEALTH and the status page name the node, and say what to do."

      - alert: HuckReplicaUnhealthy
        expr: huck_group_healthy == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "the replica of the group {{ $labels.group }} on {{ $labels.instance }} is not healthy"
          description: "The group may tolerate one failure fewer. http://{{ $labels.instance }}/readyz shows the reason."

      - alert: HuckNodeDown
        expr: up{job="huck"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "The cluster stays available while a majority of the nodes is up. The node's log says why it stopped."

      - alert: HuckMemberSilent
        expr: huck_peer_up == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "the leader does not hear from {{ $labels.to }}"
          description: "The member, or the network between it and the leader, is down. Until it is back, the cluster tolerates one failure fewer."

      - alert: HuckNotReady
        expr: huck_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can't serve clients"
          description: "http://{{ $labels.instance }}/readyz shows the reason."

      - alert: HuckLeaderChanges
        expr: increase(huck_leader_changes_seen_total[15m]) >= 4
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value | humanize }} new leaders in 15 minutes"
          description: "Nodes are missing heartbeats: check for network problems, slow disks and process pauses."

      - alert: HuckWritesFail
        expr: rate(huck_proposals_failed_total[15m]) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} writes a second fail on {{ $labels.instance }}"
          description: "The cluster had no leader to accept the writes, or the leader was lost before it answered."

      - alert: HuckSlowDisk
        expr: histogram_quantile(0.99, rate(huck_log_sync_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to sync"
          description: "Every write waits for the disks of a majority. Give the log a faster or a dedicated disk."

      - alert: HuckSlowCommits
        expr: histogram_quantile(0.99, rate(huck_commit_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "writes take {{ $value | humanizeDuration }} to reach a majority"
          description: "Look at the disks (HuckSlowDisk) and the network (HuckSlowNetwork) of the slowest nodes."

      - alert: HuckSlowNetwork
        expr: histogram_quantile(0.99, rate(huck_peer_round_trip_seconds_bucket[5m])) > 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the round trip from the leader to {{ $labels.to }} takes {{ $value | humanizeDuration }}"
          description: "Writes wait for this member if it belongs to the fastest majority. Longer election timeouts keep it from starting elections."

      - alert: HuckMemberLags
        expr: huck_peer_lag_entries > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.to }} is {{ $value | humanize }} entries behind"
          description: "This member can't become the leader until it has caught up, and its local reads are stale."

      - alert: HuckSlowMachine
        expr: huck_commit_index - huck_applied_index > 5000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize }} committed entries to apply"
          description: "The state machine is slower than the writes: look for expensive commands."

      - alert: HuckDiskFull
        expr: huck_disk_free_bytes < 1e9 or predict_linear(huck_disk_free_bytes[6h], 86400) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} is full, or will be within a day"
          description: "A node that can't write stops. Snapshots shorten the log: RAFT SNAPSHOT NOW."

      - alert: HuckSnapshotsFail
        expr: huck_snapshots_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can't take snapshots"
          description: "The log grows until the disk is full. http://{{ $labels.instance }}/readyz shows the reason; SAVE tries again."

      - alert: HuckBackupsFail
        expr: huck_backups_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can't write backups or archive the log"
          description: "Recent writes may not be restorable. http://{{ $labels.instance }}/readyz shows the reason."

      - alert: HuckBackupIsOld
        expr: huck_backup_age_seconds > 1.5 * huck_backup_interval_seconds
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The newest backup of {{ $labels.instance }} is overdue"
          description: "Check the folder that --backup-dir names, and that the node knows a leader."

      - alert: HuckStandbyIsBehind
        expr: huck_standby_lag_seconds > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The standby {{ $labels.instance }} lacks the latest writes of its source"
          description: "Check that bin/clone follow runs and reaches the source. Its output says whether it is taking a new copy, or needs you."

      - alert: HuckStandbyIsLoading
        expr: huck_standby_loading == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The standby {{ $labels.instance }} has no whole copy, so it serves no reads and can't be promoted"
          description: "Check that bin/clone follow runs. With a heap of five times the data, a standby keeps its old copy meanwhile."

      # Lower the threshold if your certificates are renewed less than 14 days before they expire.
      - alert: HuckCertificateExpiresSoon
        expr: huck_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the TLS certificate of {{ $labels.instance }} expires within 14 days, or has expired"
          description: "Clients and nodes can't connect after that. The node's log names the certificate, which may be an issuer's, and says why new files were refused."

      - alert: HuckStatesDiffer
        expr: increase(huck_divergences_total[1h]) > 0 or increase(huck_group_divergences_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found nodes with different states"
          description: "A program has changed, the state machine is not deterministic, or a computer is defective. RAFT HEALTH and the node's log name the nodes."

      - alert: HuckMachineFailed
        expr: increase(huck_machine_failures_total[1h]) > 0 or increase(huck_group_machine_failures_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "the state machine of {{ $labels.instance }} failed and was rebuilt"
          description: "The node's log has the exception."
