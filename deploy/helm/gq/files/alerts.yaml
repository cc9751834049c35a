# Alert rules for gq; see docs/operate/monitoring.md. Rules on generic metrics expect the scrape job to be named gq.
# Each runbook path is relative to the root of the gq distribution.
groups:
  - name: gq
    rules:
      - alert: GqBrokerDown
        expr: up{job="gq"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot scrape the broker at {{ $labels.instance }}."
          runbook: docs/operate/troubleshooting.md#a-broker-is-down

      # A pod that is gone has no up series, so GqBrokerDown stays silent when all of them are.
      - alert: GqNoBrokers
        expr: absent(up{job="gq"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no broker to scrape."
          runbook: docs/operate/troubleshooting.md#a-broker-is-down

      - alert: GqPeerUnreachable
        expr: max by (job, cluster) (gq_mesh_peers_dead) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A broker is down or cut off from its peers."
          runbook: docs/operate/troubleshooting.md#a-broker-is-down

      - alert: GqNoController
        expr: max by (job, cluster) (gq_controller_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The controller has no leader."
          runbook: docs/operate/troubleshooting.md#the-controller-has-no-leader

      - alert: GqPartitionOffline
        expr: max by (job, cluster) (gq_partitions_leaderless) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "At least one partition has no leader."
          runbook: docs/operate/troubleshooting.md#a-partition-has-no-leader

      - alert: GqUnderReplicated
        expr: sum by (job, cluster) (gq_partitions_under_replicated) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Partitions are running with missing replicas."
          runbook: docs/operate/troubleshooting.md#a-replica-is-behind

      - alert: GqReplicaLag
        expr: max by (job, cluster, replica) (gq_replica_lag_entries) > 1000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A replica on broker {{ $labels.replica }} is more than 1,000 entries behind."
          runbook: docs/operate/troubleshooting.md#a-replica-is-behind

      - alert: GqSlowRebuild
        expr: gq_partitions_rebuilding > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.node }} has been rebuilding replicas for 30 minutes."
          runbook: docs/operate/troubleshooting.md#a-replica-is-behind

      - alert: GqReplicaDistrusted
        expr: gq_partitions_distrusted > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A replica on broker {{ $labels.node }} cannot rejoin."
          runbook: docs/operate/troubleshooting.md#a-majority-of-replicas-is-distrusted

      - alert: GqFrequentFailovers
        expr: sum by (job, cluster, node) (increase(gq_mesh_deaths_total[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.node }} keeps losing contact with its peers."
          runbook: docs/operate/troubleshooting.md#leaders-change-frequently

      - alert: GqMoveBlocked
        expr: max by (job, cluster) (gq_replica_moves{state="blocked"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A replica move is blocked."
          runbook: docs/operate/troubleshooting.md#a-move-or-drain-is-blocked

      - alert: GqDrainBlocked
        expr: max by (job, cluster, broker) (gq_drain_blocked) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The drain of broker {{ $labels.broker }} cannot finish."
          runbook: docs/operate/troubleshooting.md#a-move-or-drain-is-blocked

      - alert: GqDiskFull
        expr: gq_disk_refuses == 1
        labels: {severity: critical}
        annotations:
          summary: "Broker {{ $labels.node }} rejects writes because its disk is full or not writable."
          runbook: docs/operate/troubleshooting.md#a-disk-is-full

      - alert: GqDiskFillingUp
        expr: predict_linear(gq_disk_free_bytes[6h], 86400) < gq_disk_reserve_bytes
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The disk of broker {{ $labels.node }} will be full within a day."
          runbook: docs/operate/troubleshooting.md#a-disk-is-full

      - alert: GqCorruption
        expr: increase(gq_scrub_damage_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The scrub found corrupt data on broker {{ $labels.node }}."
          runbook: docs/operate/troubleshooting.md#a-replica-is-corrupt

      - alert: GqSlowDisk
        expr: histogram_quantile(0.99, sum by (job, cluster, node, le) (rate(gq_disk_sync_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 sync time of broker {{ $labels.node }} exceeds 250 ms."
          runbook: docs/operate/troubleshooting.md#writes-are-slow

      - alert: GqCpuStarved
        expr: gq_cpu_wait_ratio > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.node }} waits for a processor more than a quarter of the time."
          runbook: docs/operate/troubleshooting.md#a-broker-lacks-cpu

      - alert: GqSlowProduce
        expr: histogram_quantile(0.99, sum by (job, cluster, node, le) (rate(gq_produce_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 produce latency of broker {{ $labels.node }} exceeds 500 ms."
          runbook: docs/operate/troubleshooting.md#writes-are-slow

      - alert: GqBackpressure
        expr: rate(gq_produce_pauses_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.node }} keeps pausing producers."
          runbook: docs/operate/troubleshooting.md#writes-are-slow

      - alert: GqTableMemoryExhausted
        expr: rate(gq_table_checkpoint_waits_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Writes on broker {{ $labels.node }} keep waiting for table memory."
          runbook: docs/operate/troubleshooting.md#writes-are-slow

      - alert: GqClockSkew
        expr: abs(gq_clock_timestamp_seconds - timestamp(gq_clock_timestamp_seconds)) > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The clocks of broker {{ $labels.node }} and Prometheus differ by more than 5 s."
          runbook: docs/operate/troubleshooting.md#a-clock-is-wrong

      - alert: GqFileLimit
        expr: process_files_open_files{job="gq"} / process_files_max_files > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.node }} uses more than 80% of its open-file limit."
          runbook: docs/operate/troubleshooting.md#too-many-files-are-open

      - alert: GqConsumerLag
        expr: sum by (job, cluster, group) (gq_group_lag_records) > 100000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is more than 100,000 records behind."
          runbook: docs/operate/troubleshooting.md#a-consumer-group-is-lagging

      - alert: GqTransactionStuck
        expr: gq_transaction_oldest_age_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.node }} coordinates a transaction that has been in progress for 15 minutes."
          runbook: docs/operate/troubleshooting.md#a-transaction-is-stuck

      - alert: GqQueueStalled
        # The records of a backfill are always old, so a queue that is catching up does not count.
        expr: >-
          max by (job, cluster, queue) (gq_queue_oldest_seconds > 3600 unless delta(gq_queue_oldest_seconds[10m]) < 0)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.queue }} has a record that is more than an hour old."
          runbook: docs/operate/troubleshooting.md#a-queue-is-stalled

      - alert: GqDeadLetters
        expr: sum by (job, cluster, queue) (gq_queue_records{state="dead_letters"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.queue }} has dead letters."
          runbook: docs/operate/troubleshooting.md#a-queue-has-dead-letters

      - alert: GqHalfMessagesUndecided
        expr: max by (job, cluster, topic) (gq_half_messages_oldest_age_seconds) > 1800
        labels: {severity: warning}
        annotations:
          summary: "A half message in topic {{ $labels.topic }} has been undecided for 30 minutes."
          runbook: docs/operate/troubleshooting.md#half-messages-stay-undecided

      - alert: GqBackupOld
        expr: min by (job, cluster) (gq_backup_age_seconds) > 25 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The newest restore point is more than 25 hours old."
          runbook: docs/operate/troubleshooting.md#the-last-backup-is-old

      - alert: GqRouteStalled
        expr: max by (job, cluster, route) (gq_route_stalled_partitions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Route {{ $labels.route }} cannot write to a target."
          runbook: docs/operate/troubleshooting.md#a-route-is-stalled-or-lagging

      - alert: GqRouteLagGrowing
        expr: >-
          sum by (job, cluster, route) (gq_route_lag_records) > 10000
          and sum by (job, cluster, route) (gq_route_lag_records) > sum by (job, cluster, route) (gq_route_lag_records offset 10m)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The lag of route {{ $labels.route }} keeps growing."
          runbook: docs/operate/troubleshooting.md#a-route-is-stalled-or-lagging

      - alert: GqRouteDeadLetters
        expr: sum by (job, cluster, route) (increase(gq_route_dead_letters_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Route {{ $labels.route }} has written dead letters."
          runbook: docs/operate/troubleshooting.md#a-route-has-dead-letters

      - alert: GqCertificateExpiring
        expr: min by (job, cluster, node) (gq_tls_certificate_expiry_seconds) < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of broker {{ $labels.node }} expires within 14 days."
          runbook: docs/operate/troubleshooting.md#a-certificate-is-expiring-or-was-rejected

      - alert: GqCertificateRejected
        expr: max by (job, cluster, node) (gq_tls_certificate_rejected) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.node }} cannot use its new certificate files."
          runbook: docs/operate/troubleshooting.md#a-certificate-is-expiring-or-was-rejected

      - alert: GqAuditEventsDropped
        expr: increase(gq_audit_dropped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.node }} is dropping audit events."
          runbook: docs/operate/troubleshooting.md#audit-events-are-dropped

      - alert: GqIssuerKeysUnavailable
        expr: gq_oidc_fetch_failing == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.node }} cannot fetch the signing keys of issuer {{ $labels.issuer }}."
          runbook: docs/operate/troubleshooting.md#an-identity-provider-is-unreachable

      - alert: GqTieringFailing
        expr: gq_tier_failing_partitions > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.node }} cannot upload to or delete from the object store."
          runbook: docs/operate/troubleshooting.md#the-object-store-is-unavailable

      - alert: GqTieringSuspended
        expr: gq_tier_marker_mismatch > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Broker {{ $labels.node }} does not change the object store, because its marker is missing or does not match."
          runbook: docs/operate/troubleshooting.md#the-marker-does-not-match

      - alert: GqTieredObjectUnreadable
        expr: increase(gq_tier_errors_total{operation="read"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.node }} could not read from the object store; an object may be missing or corrupt."
          runbook: docs/operate/troubleshooting.md#an-object-is-missing-or-corrupt
