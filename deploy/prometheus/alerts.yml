# Rules for Prometheus. Limits are etcd's where etcd has them; change them to what your disks and networks do on good days.
# docs/operations/monitoring.md says what each metric means.
groups:
  - name: huck
    rules:
      - alert: HuckNoLeader
        expr: huck_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
          description: "Its clients can't write. If all nodes say so, a majority is down or can't reach each other: start the missing ones."

      - alert: HuckNodeDown
        expr: up{job="huck"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "The cluster works while a majority does. The node's log says why it stopped."

      - alert: HuckMemberSilent
        expr: huck_peer_up == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "the leader does not hear from {{ $labels.to }}"
          description: "The node or the network between the two is down. Until it is back, the cluster survives one failure fewer."

      - alert: HuckNotReady
        expr: huck_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} can't serve clients"
          description: "Ask http://{{ $labels.instance }}/readyz what is missing."

      - alert: HuckLeaderChanges
        expr: increase(huck_leader_changes_seen_total[15m]) >= 4
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value | humanize }} new leaders in 15 minutes"
          description: "Nodes lose touch: look at the network, at slow disks, and at pauses of the processes."

      - alert: HuckWritesFail
        expr: rate(huck_proposals_failed_total[15m]) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} writes a second fail on {{ $labels.instance }}"
          description: "There was no leader to take them, or it was lost before it had answered."

      - alert: HuckSlowDisk
        expr: histogram_quantile(0.99, rate(huck_log_sync_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} to sync"
          description: "Every write waits for the disks of a majority. Give the log a faster disk, or one of its own."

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
          summary: "{{ $labels.to }} is {{ $value | humanizeDuration }} away from the leader and back"
          description: "Writes wait for it if it belongs to the fastest majority. Long election timeouts keep it from standing for election."

      - alert: HuckMemberLags
        expr: huck_peer_lag_entries > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.to }} is {{ $value | humanize }} entries behind"
          description: "It can't replace the leader until it has caught up, and its own reads are old."

      - alert: HuckSlowMachine
        expr: huck_commit_index - huck_applied_index > 5000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize }} committed entries to execute"
          description: "The state machine is slower than the writes: look for expensive commands."

      - alert: HuckDiskFull
        expr: huck_disk_free_bytes < 1e9 or predict_linear(huck_disk_free_bytes[6h], 86400) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} is full, or will be tomorrow"
          description: "A node that can't write stops. Snapshots shorten the log: RAFT SNAPSHOT NOW."

      - alert: HuckStatesDiffer
        expr: increase(huck_divergences_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found nodes with different states"
          description: "The state machine is not deterministic, or a computer is defective. The node's log names the nodes."

      - alert: HuckMachineFailed
        expr: increase(huck_machine_failures_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "the state machine of {{ $labels.instance }} failed and was rebuilt"
          description: "The node's log has the exception."
