# Each alert has a case in which it fires and a near miss in which it does not. Run tests/monitoring/check.sh.
rule_files: [alerts.yaml]
evaluation_interval: 30s
tests:
  - name: GqBrokerDown fires
    interval: 1m
    input_series:
      - {series: 'up{job="gq", instance="one:8081"}', values: '0x60'}
    alert_rule_test:
      - alertname: GqBrokerDown
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, job: "gq", instance: "one:8081"}
            exp_annotations:
              summary: "Prometheus cannot scrape the broker at one:8081."
              runbook: docs/operate/troubleshooting.md#a-broker-is-down
  - name: GqBrokerDown does not fire
    interval: 1m
    input_series:
      - {series: 'up{job="gq", instance="one:8081"}', values: '1x58 0 0'}
    alert_rule_test: [{alertname: GqBrokerDown, eval_time: 1h, exp_alerts: []}]

  - name: GqNoBrokers fires
    interval: 1m
    input_series:
      - {series: 'up{job="gq", instance="gq-1"}', values: '1x50 stale'}
    alert_rule_test:
      - alertname: GqNoBrokers
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, job: "gq"}
            exp_annotations:
              summary: "Prometheus finds no broker to scrape."
              runbook: docs/operate/troubleshooting.md#a-broker-is-down
  - name: GqNoBrokers does not fire
    interval: 1m
    input_series:
      - {series: 'up{job="gq", instance="gq-1"}', values: '1x50 stale'}
      - {series: 'up{job="gq", instance="gq-2"}', values: '0x60'}
    alert_rule_test: [{alertname: GqNoBrokers, eval_time: 1h, exp_alerts: []}]

  - name: GqPeerUnreachable fires
    interval: 1m
    input_series:
      - {series: 'gq_mesh_peers_dead{job="gq"}', values: '1x60'}
    alert_rule_test:
      - alertname: GqPeerUnreachable
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq"}
            exp_annotations:
              summary: "A broker is down or cut off from its peers."
              runbook: docs/operate/troubleshooting.md#a-broker-is-down
  - name: GqPeerUnreachable does not fire
    interval: 1m
    input_series:
      - {series: 'gq_mesh_peers_dead{job="gq"}', values: '0x58 1 1'}
    alert_rule_test: [{alertname: GqPeerUnreachable, eval_time: 1h, exp_alerts: []}]

  - name: GqNoController fires
    interval: 1m
    input_series:
      - {series: 'gq_controller_leader{job="gq", node="1"}', values: '0x60'}
      - {series: 'gq_controller_leader{job="gq", node="2"}', values: '0x60'}
    alert_rule_test:
      - alertname: GqNoController
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, job: "gq"}
            exp_annotations:
              summary: "The controller has no leader."
              runbook: docs/operate/troubleshooting.md#the-controller-has-no-leader
  - name: GqNoController does not fire
    interval: 1m
    input_series:
      - {series: 'gq_controller_leader{job="gq", node="1"}', values: '0x60'}
      - {series: 'gq_controller_leader{job="gq", node="2"}', values: '1x60'}
    alert_rule_test: [{alertname: GqNoController, eval_time: 1h, exp_alerts: []}]

  - name: GqPartitionOffline fires
    interval: 1m
    input_series:
      - {series: 'gq_partitions_leaderless{job="gq", node="1"}', values: '2x60'}
      - {series: 'gq_partitions_leaderless{job="gq", node="2"}', values: '2x60'}
    alert_rule_test:
      - alertname: GqPartitionOffline
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, job: "gq"}
            exp_annotations:
              summary: "At least one partition has no leader."
              runbook: docs/operate/troubleshooting.md#a-partition-has-no-leader
  - name: GqPartitionOffline does not fire
    interval: 1m
    input_series:
      - {series: 'gq_partitions_leaderless{job="gq", node="1"}', values: '0x59 2'}
      - {series: 'gq_partitions_leaderless{job="gq", node="2"}', values: '0x60'}
    alert_rule_test: [{alertname: GqPartitionOffline, eval_time: 1h, exp_alerts: []}]

  - name: GqUnderReplicated fires
    interval: 1m
    input_series:
      - {series: 'gq_partitions_under_replicated{job="gq"}', values: '3x60'}
    alert_rule_test:
      - alertname: GqUnderReplicated
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq"}
            exp_annotations:
              summary: "Partitions are running with missing replicas."
              runbook: docs/operate/troubleshooting.md#a-replica-is-behind
  - name: GqUnderReplicated does not fire
    interval: 1m
    input_series:
      - {series: 'gq_partitions_under_replicated{job="gq"}', values: '0x58 1 1'}
    alert_rule_test: [{alertname: GqUnderReplicated, eval_time: 1h, exp_alerts: []}]

  - name: GqReplicaLag fires
    interval: 1m
    input_series:
      - {series: 'gq_replica_lag_entries{job="gq", replica="3"}', values: '1001x60'}
    alert_rule_test:
      - alertname: GqReplicaLag
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", replica: "3"}
            exp_annotations:
              summary: "A replica on broker 3 is more than 1,000 entries behind."
              runbook: docs/operate/troubleshooting.md#a-replica-is-behind
  - name: GqReplicaLag does not fire
    interval: 1m
    input_series:
      - {series: 'gq_replica_lag_entries{job="gq", replica="3"}', values: '1000x60'}
    alert_rule_test: [{alertname: GqReplicaLag, eval_time: 1h, exp_alerts: []}]

  - name: GqSlowRebuild fires
    interval: 1m
    input_series:
      - {series: 'gq_partitions_rebuilding{job="gq", node="1"}', values: '1x60'}
    alert_rule_test:
      - alertname: GqSlowRebuild
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "Broker 1 has been rebuilding replicas for 30 minutes."
              runbook: docs/operate/troubleshooting.md#a-replica-is-behind
  - name: GqSlowRebuild does not fire
    interval: 1m
    input_series:
      - {series: 'gq_partitions_rebuilding{job="gq", node="1"}', values: '0x35 1x24'}
    alert_rule_test: [{alertname: GqSlowRebuild, eval_time: 1h, exp_alerts: []}]

  - name: GqReplicaDistrusted fires
    interval: 1m
    input_series:
      - {series: 'gq_partitions_distrusted{job="gq", node="1"}', values: '1x60'}
    alert_rule_test:
      - alertname: GqReplicaDistrusted
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, job: "gq", node: "1"}
            exp_annotations:
              summary: "A replica on broker 1 cannot rejoin."
              runbook: docs/operate/troubleshooting.md#a-majority-of-replicas-is-distrusted
  - name: GqReplicaDistrusted does not fire
    interval: 1m
    input_series:
      - {series: 'gq_partitions_distrusted{job="gq", node="1"}', values: '0x58 1 1'}
    alert_rule_test: [{alertname: GqReplicaDistrusted, eval_time: 1h, exp_alerts: []}]

  - name: GqFrequentFailovers fires
    interval: 1m
    input_series:
      - {series: 'gq_mesh_deaths_total{job="gq", node="1"}', values: '0+1x60'}
    alert_rule_test:
      - alertname: GqFrequentFailovers
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "Broker 1 keeps losing contact with its peers."
              runbook: docs/operate/troubleshooting.md#leaders-change-frequently
  - name: GqFrequentFailovers does not fire
    interval: 1m
    input_series:
      - {series: 'gq_mesh_deaths_total{job="gq", node="1"}', values: '0x54 2x5'}
    alert_rule_test: [{alertname: GqFrequentFailovers, eval_time: 1h, exp_alerts: []}]

  - name: GqMoveBlocked fires
    interval: 1m
    input_series:
      - {series: 'gq_replica_moves{job="gq", state="blocked"}', values: '1x60'}
      - {series: 'gq_replica_moves{job="gq", state="copying"}', values: '2x60'}
    alert_rule_test:
      - alertname: GqMoveBlocked
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq"}
            exp_annotations:
              summary: "A replica move is blocked."
              runbook: docs/operate/troubleshooting.md#a-move-or-drain-is-blocked
  - name: GqMoveBlocked does not fire
    interval: 1m
    input_series:
      - {series: 'gq_replica_moves{job="gq", state="blocked"}', values: '0x58 1 1'}
      - {series: 'gq_replica_moves{job="gq", state="copying"}', values: '2x60'}
    alert_rule_test: [{alertname: GqMoveBlocked, eval_time: 1h, exp_alerts: []}]

  - name: GqDrainBlocked fires
    interval: 1m
    input_series:
      - {series: 'gq_drain_blocked{job="gq", broker="3"}', values: '1x60'}
    alert_rule_test:
      - alertname: GqDrainBlocked
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", broker: "3"}
            exp_annotations:
              summary: "The drain of broker 3 cannot finish."
              runbook: docs/operate/troubleshooting.md#a-move-or-drain-is-blocked
  - name: GqDrainBlocked does not fire
    interval: 1m
    input_series:
      - {series: 'gq_drain_blocked{job="gq", broker="3"}', values: '0x58 1 1'}
    alert_rule_test: [{alertname: GqDrainBlocked, eval_time: 1h, exp_alerts: []}]

  - name: GqDiskFull fires
    interval: 1m
    input_series:
      - {series: 'gq_disk_refuses{job="gq", node="1"}', values: '1x60'}
    alert_rule_test:
      - alertname: GqDiskFull
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, job: "gq", node: "1"}
            exp_annotations:
              summary: "Broker 1 rejects writes because its disk is full or not writable."
              runbook: docs/operate/troubleshooting.md#a-disk-is-full
  - name: GqDiskFull does not fire
    interval: 1m
    input_series:
      - {series: 'gq_disk_refuses{job="gq", node="1"}', values: '0x60'}
    alert_rule_test: [{alertname: GqDiskFull, eval_time: 1h, exp_alerts: []}]

  - name: GqDiskFillingUp fires
    interval: 1m
    input_series:
      - {series: 'gq_disk_free_bytes{job="gq", node="1"}', values: '1900-1x60'}
      - {series: 'gq_disk_reserve_bytes{job="gq", node="1"}', values: '500x60'}
    alert_rule_test:
      - alertname: GqDiskFillingUp
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "The disk of broker 1 will be full within a day."
              runbook: docs/operate/troubleshooting.md#a-disk-is-full
  - name: GqDiskFillingUp does not fire
    interval: 1m
    input_series:
      - {series: 'gq_disk_free_bytes{job="gq", node="1"}', values: '2100-1x60'}
      - {series: 'gq_disk_reserve_bytes{job="gq", node="1"}', values: '500x60'}
    alert_rule_test: [{alertname: GqDiskFillingUp, eval_time: 1h, exp_alerts: []}]

  - name: GqCorruption fires
    interval: 1m
    input_series:
      - {series: 'gq_scrub_damage_total{job="gq", node="1"}', values: '0x29 1x30'}
    alert_rule_test:
      - alertname: GqCorruption
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, job: "gq", node: "1"}
            exp_annotations:
              summary: "The scrub found corrupt data on broker 1."
              runbook: docs/operate/troubleshooting.md#a-replica-is-corrupt
  - name: GqCorruption does not fire
    interval: 1m
    input_series:
      - {series: 'gq_scrub_damage_total{job="gq", node="1"}', values: '1x60'}
    alert_rule_test: [{alertname: GqCorruption, eval_time: 1h, exp_alerts: []}]

  - name: GqSlowDisk fires
    interval: 1m
    input_series:
      - {series: 'gq_disk_sync_seconds_bucket{job="gq", node="1", le="0.25"}', values: '0+900x60'}
      - {series: 'gq_disk_sync_seconds_bucket{job="gq", node="1", le="0.5"}', values: '0+1000x60'}
      - {series: 'gq_disk_sync_seconds_bucket{job="gq", node="1", le="+Inf"}', values: '0+1000x60'}
    alert_rule_test:
      - alertname: GqSlowDisk
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "The p99 sync time of broker 1 exceeds 250 ms."
              runbook: docs/operate/troubleshooting.md#writes-are-slow
  - name: GqSlowDisk does not fire
    interval: 1m
    input_series:
      - {series: 'gq_disk_sync_seconds_bucket{job="gq", node="1", le="0.25"}', values: '0+995x60'}
      - {series: 'gq_disk_sync_seconds_bucket{job="gq", node="1", le="0.5"}', values: '0+1000x60'}
      - {series: 'gq_disk_sync_seconds_bucket{job="gq", node="1", le="+Inf"}', values: '0+1000x60'}
    alert_rule_test: [{alertname: GqSlowDisk, eval_time: 1h, exp_alerts: []}]

  - name: GqCpuStarved fires
    interval: 1m
    input_series:
      - {series: 'gq_cpu_wait_ratio{job="gq", node="1"}', values: '0.6x60'}
    alert_rule_test:
      - alertname: GqCpuStarved
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "Broker 1 waits for a processor more than a quarter of the time."
              runbook: docs/operate/troubleshooting.md#a-broker-lacks-cpu
  - name: GqCpuStarved does not fire
    interval: 1m
    input_series:
      - {series: 'gq_cpu_wait_ratio{job="gq", node="1"}', values: '0.05x55 0.6x5'}
    alert_rule_test: [{alertname: GqCpuStarved, eval_time: 1h, exp_alerts: []}]

  - name: GqSlowProduce fires
    interval: 1m
    input_series:
      - {series: 'gq_produce_seconds_bucket{job="gq", node="1", le="0.5"}', values: '0+900x60'}
      - {series: 'gq_produce_seconds_bucket{job="gq", node="1", le="1.0"}', values: '0+1000x60'}
      - {series: 'gq_produce_seconds_bucket{job="gq", node="1", le="+Inf"}', values: '0+1000x60'}
    alert_rule_test:
      - alertname: GqSlowProduce
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "The p99 produce latency of broker 1 exceeds 500 ms."
              runbook: docs/operate/troubleshooting.md#writes-are-slow
  - name: GqSlowProduce does not fire
    interval: 1m
    input_series:
      - {series: 'gq_produce_seconds_bucket{job="gq", node="1", le="0.5"}', values: '0+995x60'}
      - {series: 'gq_produce_seconds_bucket{job="gq", node="1", le="1.0"}', values: '0+1000x60'}
      - {series: 'gq_produce_seconds_bucket{job="gq", node="1", le="+Inf"}', values: '0+1000x60'}
    alert_rule_test: [{alertname: GqSlowProduce, eval_time: 1h, exp_alerts: []}]

  - name: GqBackpressure fires
    interval: 1m
    input_series:
      - {series: 'gq_produce_pauses_total{job="gq", node="1"}', values: '0+5x60'}
    alert_rule_test:
      - alertname: GqBackpressure
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "Broker 1 keeps pausing producers."
              runbook: docs/operate/troubleshooting.md#writes-are-slow
  - name: GqBackpressure does not fire
    interval: 1m
    input_series:
      - {series: 'gq_produce_pauses_total{job="gq", node="1"}', values: '0x56 9x3'}
    alert_rule_test: [{alertname: GqBackpressure, eval_time: 1h, exp_alerts: []}]

  - name: GqTableMemoryExhausted fires
    interval: 1m
    input_series:
      - {series: 'gq_table_checkpoint_waits_total{job="gq", node="1"}', values: '0+5x60'}
    alert_rule_test:
      - alertname: GqTableMemoryExhausted
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "Writes on broker 1 keep waiting for table memory."
              runbook: docs/operate/troubleshooting.md#writes-are-slow
  - name: GqTableMemoryExhausted does not fire
    interval: 1m
    input_series:
      - {series: 'gq_table_checkpoint_waits_total{job="gq", node="1"}', values: '0x56 9x3'}
    alert_rule_test: [{alertname: GqTableMemoryExhausted, eval_time: 1h, exp_alerts: []}]

  - name: GqClockSkew fires
    interval: 1m
    input_series:
      - {series: 'gq_clock_timestamp_seconds{job="gq", node="1"}', values: '-6+60x60'}
    alert_rule_test:
      - alertname: GqClockSkew
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "The clocks of broker 1 and Prometheus differ by more than 5 s."
              runbook: docs/operate/troubleshooting.md#a-clock-is-wrong
  - name: GqClockSkew does not fire
    interval: 1m
    input_series:
      - {series: 'gq_clock_timestamp_seconds{job="gq", node="1"}', values: '1+60x60'}
    alert_rule_test: [{alertname: GqClockSkew, eval_time: 1h, exp_alerts: []}]

  - name: GqFileLimit fires
    interval: 1m
    input_series:
      - {series: 'process_files_open_files{job="gq", node="1"}', values: '810x60'}
      - {series: 'process_files_max_files{job="gq", node="1"}', values: '1000x60'}
    alert_rule_test:
      - alertname: GqFileLimit
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "Broker 1 uses more than 80% of its open-file limit."
              runbook: docs/operate/troubleshooting.md#too-many-files-are-open
  - name: GqFileLimit does not fire
    interval: 1m
    input_series:
      - {series: 'process_files_open_files{job="gq", node="1"}', values: '790x60'}
      - {series: 'process_files_max_files{job="gq", node="1"}', values: '1000x60'}
    alert_rule_test: [{alertname: GqFileLimit, eval_time: 1h, exp_alerts: []}]

  - name: GqConsumerLag fires
    interval: 1m
    input_series:
      - {series: 'gq_group_lag_records{job="gq", group="billing", partition="0"}', values: '60000x60'}
      - {series: 'gq_group_lag_records{job="gq", group="billing", partition="1"}', values: '60000x60'}
    alert_rule_test:
      - alertname: GqConsumerLag
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", group: "billing"}
            exp_annotations:
              summary: "Group billing is more than 100,000 records behind."
              runbook: docs/operate/troubleshooting.md#a-consumer-group-is-lagging
  - name: GqConsumerLag does not fire
    interval: 1m
    input_series:
      - {series: 'gq_group_lag_records{job="gq", group="billing", partition="0"}', values: '50000x60'}
      - {series: 'gq_group_lag_records{job="gq", group="billing", partition="1"}', values: '50000x60'}
    alert_rule_test: [{alertname: GqConsumerLag, eval_time: 1h, exp_alerts: []}]

  - name: GqTransactionStuck fires
    interval: 1m
    input_series:
      - {series: 'gq_transaction_oldest_age_seconds{job="gq", node="1"}', values: '0+60x60'}
    alert_rule_test:
      - alertname: GqTransactionStuck
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "Broker 1 coordinates a transaction that has been in progress for 15 minutes."
              runbook: docs/operate/troubleshooting.md#a-transaction-is-stuck
  - name: GqTransactionStuck does not fire
    interval: 1m
    input_series:
      - {series: 'gq_transaction_oldest_age_seconds{job="gq", node="1"}', values: '600x60'}
    alert_rule_test: [{alertname: GqTransactionStuck, eval_time: 1h, exp_alerts: []}]

  - name: GqQueueStalled fires
    interval: 1m
    input_series:
      - {series: 'gq_queue_oldest_seconds{job="gq", queue="mail"}', values: '1000+60x60'}
    alert_rule_test:
      - alertname: GqQueueStalled
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", queue: "mail"}
            exp_annotations:
              summary: "Queue mail has a record that is more than an hour old."
              runbook: docs/operate/troubleshooting.md#a-queue-is-stalled
  - name: GqQueueStalled does not fire
    interval: 1m
    input_series:
      - {series: 'gq_queue_oldest_seconds{job="gq", queue="mail"}', values: '0+60x60'}
      - {series: 'gq_queue_oldest_seconds{job="gq", queue="backfill"}', values: '900000-600x60'}
    alert_rule_test: [{alertname: GqQueueStalled, eval_time: 1h, exp_alerts: []}]

  - name: GqDeadLetters fires
    interval: 1m
    input_series:
      - {series: 'gq_queue_records{job="gq", queue="mail", state="dead_letters"}', values: '1x60'}
      - {series: 'gq_queue_records{job="gq", queue="mail", state="delayed"}', values: '5x60'}
    alert_rule_test:
      - alertname: GqDeadLetters
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", queue: "mail"}
            exp_annotations:
              summary: "Queue mail has dead letters."
              runbook: docs/operate/troubleshooting.md#a-queue-has-dead-letters
  - name: GqDeadLetters does not fire
    interval: 1m
    input_series:
      - {series: 'gq_queue_records{job="gq", queue="mail", state="dead_letters"}', values: '0x60'}
      - {series: 'gq_queue_records{job="gq", queue="mail", state="delayed"}', values: '5x60'}
    alert_rule_test: [{alertname: GqDeadLetters, eval_time: 1h, exp_alerts: []}]

  - name: GqHalfMessagesUndecided fires
    interval: 1m
    input_series:
      - {series: 'gq_half_messages_oldest_age_seconds{job="gq", topic="orders"}', values: '0+60x60'}
    alert_rule_test:
      - alertname: GqHalfMessagesUndecided
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", topic: "orders"}
            exp_annotations:
              summary: "A half message in topic orders has been undecided for 30 minutes."
              runbook: docs/operate/troubleshooting.md#half-messages-stay-undecided
  - name: GqHalfMessagesUndecided does not fire
    interval: 1m
    input_series:
      - {series: 'gq_half_messages_oldest_age_seconds{job="gq", topic="orders"}', values: '12x60'}
    alert_rule_test: [{alertname: GqHalfMessagesUndecided, eval_time: 1h, exp_alerts: []}]

  - name: GqBackupOld fires
    interval: 1m
    input_series:
      - {series: 'gq_backup_age_seconds{job="gq", node="1"}', values: '90000+60x60'}
    alert_rule_test:
      - alertname: GqBackupOld
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq"}
            exp_annotations:
              summary: "The newest restore point is more than 25 hours old."
              runbook: docs/operate/troubleshooting.md#the-last-backup-is-old
  - name: GqBackupOld does not fire
    interval: 1m
    input_series:
      - {series: 'gq_backup_age_seconds{job="gq", node="1"}', values: '90000+60x60'}
      - {series: 'gq_backup_age_seconds{job="gq", node="2"}', values: '0+60x60'}
    alert_rule_test: [{alertname: GqBackupOld, eval_time: 1h, exp_alerts: []}]

  - name: GqRouteStalled fires
    interval: 1m
    input_series:
      - {series: 'gq_route_stalled_partitions{job="gq", route="eu"}', values: '1x60'}
    alert_rule_test:
      - alertname: GqRouteStalled
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", route: "eu"}
            exp_annotations:
              summary: "Route eu cannot write to a target."
              runbook: docs/operate/troubleshooting.md#a-route-is-stalled-or-lagging
  - name: GqRouteStalled does not fire
    interval: 1m
    input_series:
      - {series: 'gq_route_stalled_partitions{job="gq", route="eu"}', values: '0 1 1 0x57'}
    alert_rule_test: [{alertname: GqRouteStalled, eval_time: 1h, exp_alerts: []}]

  - name: GqRouteLagGrowing fires
    interval: 1m
    input_series:
      - {series: 'gq_route_lag_records{job="gq", route="eu"}', values: '0+1000x60'}
    alert_rule_test:
      - alertname: GqRouteLagGrowing
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", route: "eu"}
            exp_annotations:
              summary: "The lag of route eu keeps growing."
              runbook: docs/operate/troubleshooting.md#a-route-is-stalled-or-lagging
  - name: GqRouteLagGrowing does not fire
    interval: 1m
    input_series:
      - {series: 'gq_route_lag_records{job="gq", route="eu"}', values: '90000-1000x60'}
    alert_rule_test: [{alertname: GqRouteLagGrowing, eval_time: 1h, exp_alerts: []}]

  - name: GqRouteDeadLetters fires
    interval: 1m
    input_series:
      - {series: 'gq_route_dead_letters_total{job="gq", route="eu"}', values: '0+1x60'}
    alert_rule_test:
      - alertname: GqRouteDeadLetters
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", route: "eu"}
            exp_annotations:
              summary: "Route eu has written dead letters."
              runbook: docs/operate/troubleshooting.md#a-route-has-dead-letters
  - name: GqRouteDeadLetters does not fire
    interval: 1m
    input_series:
      - {series: 'gq_route_dead_letters_total{job="gq", route="eu"}', values: '5x60'}
    alert_rule_test: [{alertname: GqRouteDeadLetters, eval_time: 1h, exp_alerts: []}]

  - name: GqCertificateExpiring fires
    interval: 1m
    input_series:
      - {series: 'gq_tls_certificate_expiry_seconds{job="gq", node="1", listener="grpc"}', values: '1200000-60x60'}
    alert_rule_test:
      - alertname: GqCertificateExpiring
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "A certificate of broker 1 expires within 14 days."
              runbook: docs/operate/troubleshooting.md#a-certificate-is-expiring-or-was-rejected
  - name: GqCertificateExpiring does not fire
    interval: 1m
    input_series:
      - {series: 'gq_tls_certificate_expiry_seconds{job="gq", node="1", listener="grpc"}', values: '1300000-60x60'}
    alert_rule_test: [{alertname: GqCertificateExpiring, eval_time: 1h, exp_alerts: []}]

  - name: GqCertificateRejected fires
    interval: 1m
    input_series:
      - {series: 'gq_tls_certificate_rejected{job="gq", node="1", listener="grpc"}', values: '1x60'}
    alert_rule_test:
      - alertname: GqCertificateRejected
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "Broker 1 cannot use its new certificate files."
              runbook: docs/operate/troubleshooting.md#a-certificate-is-expiring-or-was-rejected
  - name: GqCertificateRejected does not fire
    interval: 1m
    input_series:
      - {series: 'gq_tls_certificate_rejected{job="gq", node="1", listener="grpc"}', values: '0x55 1x5'}
    alert_rule_test: [{alertname: GqCertificateRejected, eval_time: 1h, exp_alerts: []}]

  - name: GqAuditEventsDropped fires
    interval: 1m
    input_series:
      - {series: 'gq_audit_dropped_total{job="gq", node="1"}', values: '0+1x60'}
    alert_rule_test:
      - alertname: GqAuditEventsDropped
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "Broker 1 is dropping audit events."
              runbook: docs/operate/troubleshooting.md#audit-events-are-dropped
  - name: GqAuditEventsDropped does not fire
    interval: 1m
    input_series:
      - {series: 'gq_audit_dropped_total{job="gq", node="1"}', values: '7x60'}
    alert_rule_test: [{alertname: GqAuditEventsDropped, eval_time: 1h, exp_alerts: []}]

  - name: GqIssuerKeysUnavailable fires
    interval: 1m
    input_series:
      - {series: 'gq_oidc_fetch_failing{job="gq", node="1", issuer="corp"}', values: '1x60'}
    alert_rule_test:
      - alertname: GqIssuerKeysUnavailable
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1", issuer: corp}
            exp_annotations:
              summary: "Broker 1 cannot fetch the signing keys of issuer corp."
              runbook: docs/operate/troubleshooting.md#an-identity-provider-is-unreachable
  - name: GqIssuerKeysUnavailable does not fire
    interval: 1m
    input_series:
      - {series: 'gq_oidc_fetch_failing{job="gq", node="1", issuer="corp"}', values: '0x50 1x10'}
    alert_rule_test: [{alertname: GqIssuerKeysUnavailable, eval_time: 1h, exp_alerts: []}]

  - name: GqTieringFailing fires
    interval: 1m
    input_series:
      - {series: 'gq_tier_failing_partitions{job="gq", node="1"}', values: '2x60'}
    alert_rule_test:
      - alertname: GqTieringFailing
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1"}
            exp_annotations:
              summary: "Broker 1 cannot upload to or delete from the object store."
              runbook: docs/operate/troubleshooting.md#the-object-store-is-unavailable
  - name: GqTieringFailing does not fire
    interval: 1m
    input_series:
      - {series: 'gq_tier_failing_partitions{job="gq", node="1"}', values: '0x52 2x8'}
    alert_rule_test: [{alertname: GqTieringFailing, eval_time: 1h, exp_alerts: []}]

  - name: GqTieringSuspended fires
    interval: 1m
    input_series:
      - {series: 'gq_tier_marker_mismatch{job="gq", node="1"}', values: '0x55 1x5'}
    alert_rule_test:
      - alertname: GqTieringSuspended
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: critical, job: "gq", node: "1"}
            exp_annotations:
              summary: "Broker 1 does not change the object store, because its marker is missing or does not match."
              runbook: docs/operate/troubleshooting.md#the-marker-does-not-match
  - name: GqTieringSuspended does not fire
    interval: 1m
    input_series:
      - {series: 'gq_tier_marker_mismatch{job="gq", node="1"}', values: '0x60'}
    alert_rule_test: [{alertname: GqTieringSuspended, eval_time: 1h, exp_alerts: []}]

  - name: GqTieredObjectUnreadable fires
    interval: 1m
    input_series:
      - {series: 'gq_tier_errors_total{job="gq", node="1", operation="read"}', values: '0x55 1x5'}
    alert_rule_test:
      - alertname: GqTieredObjectUnreadable
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: "gq", node: "1", operation: read}
            exp_annotations:
              summary: "Broker 1 could not read from the object store; an object may be missing or corrupt."
              runbook: docs/operate/troubleshooting.md#an-object-is-missing-or-corrupt
  - name: GqTieredObjectUnreadable does not fire
    interval: 1m
    input_series:
      - {series: 'gq_tier_errors_total{job="gq", node="1", operation="read"}', values: '3x60'}
    alert_rule_test: [{alertname: GqTieredObjectUnreadable, eval_time: 1h, exp_alerts: []}]
