# Each alert twice: what it is raised by, and what it is not. A step is a minute, or 10 s where that
# matters. Each case is checked at a whole minute, so the rules are evaluated once a minute.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: QuorateNoLeader is raised
    interval: 10s
    input_series:
      - series: 'quorate_server_has_leader{job="quorate", instance="n1"}'
        values: "1+0x9 0+0x50"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateNoLeader", alertstate="firing"}'
        eval_time: 3m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateNoLeader", alertstate="firing", instance="n1", job="quorate", severity="critical"}'
            value: 1
  - name: QuorateNoLeader is not raised
    interval: 10s
    input_series:
      - series: 'quorate_server_has_leader{job="quorate", instance="n1"}'
        values: "1+0x9 0 1+0x50"
    alert_rule_test:
      - alertname: QuorateNoLeader
        eval_time: 3m
  - name: QuorateGroupHasNoLeader is raised
    interval: 1m
    input_series:
      - series: 'quorate_group_has_leader{job="quorate", instance="n1", group="2", keyspace="orders"}'
        values: "0+0x9"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateGroupHasNoLeader", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateGroupHasNoLeader", alertstate="firing", instance="n1", job="quorate", group="2", keyspace="orders", severity="critical"}'
            value: 1
  - name: QuorateGroupHasNoLeader is not raised
    interval: 1m
    input_series:
      - series: 'quorate_group_has_leader{job="quorate", instance="n1", group="2", keyspace="orders"}'
        values: "1+0x9"
    alert_rule_test:
      - alertname: QuorateGroupHasNoLeader
        eval_time: 5m
  - name: QuorateGroupLags is raised
    interval: 1m
    input_series:
      - series: 'quorate_group_lag_entries{job="quorate", instance="n1", group="2", keyspace="orders"}'
        values: "20000+0x9"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateGroupLags", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateGroupLags", alertstate="firing", instance="n1", job="quorate", group="2", keyspace="orders", severity="warning"}'
            value: 1
  - name: QuorateGroupLags is not raised
    interval: 1m
    input_series:
      - series: 'quorate_group_lag_entries{job="quorate", instance="n1", group="2", keyspace="orders"}'
        values: "9000+0x9"
    alert_rule_test:
      - alertname: QuorateGroupLags
        eval_time: 5m
  - name: QuorateMemberDown is raised
    interval: 1m
    input_series:
      - series: 'up{job="quorate", instance="n1"}'
        values: "0+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateMemberDown", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateMemberDown", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateMemberDown is not raised
    interval: 1m
    input_series:
      - series: 'up{job="quorate", instance="n1"}'
        values: "1+0x60"
    alert_rule_test:
      - alertname: QuorateMemberDown
        eval_time: 5m
  - name: QuorateNoSpareMember is raised
    interval: 1m
    input_series:
      - series: 'up{job="quorate", instance="n1"}'
        values: "1+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n1"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n1"}'
        values: "0+0x60"
      - series: 'up{job="quorate", instance="n2"}'
        values: "1+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n2"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n2"}'
        values: "0+0x60"
      - series: 'up{job="quorate", instance="n3"}'
        values: "0+0x60"
      - series: 'quorate_server_voters{job="quorate", instance="n1"}'
        values: "3+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing", job="quorate", severity="critical"}'
            value: 1
  - name: QuorateNoSpareMember is raised although a learner is up
    interval: 1m
    input_series:
      - series: 'up{job="quorate", instance="n1"}'
        values: "1+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n1"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n1"}'
        values: "0+0x60"
      - series: 'up{job="quorate", instance="n2"}'
        values: "1+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n2"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n2"}'
        values: "0+0x60"
      - series: 'up{job="quorate", instance="n3"}'
        values: "0+0x60"
      - series: 'up{job="quorate", instance="n4"}'
        values: "1+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n4"}'
        values: "1+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n4"}'
        values: "0+0x60"
      - series: 'quorate_server_voters{job="quorate", instance="n1"}'
        values: "3+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing", job="quorate", severity="critical"}'
            value: 1
  - name: QuorateNoSpareMember is raised while a journal is mended
    interval: 1m
    input_series:
      - series: 'up{job="quorate", instance="n1"}'
        values: "1+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n1"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n1"}'
        values: "0+0x60"
      - series: 'up{job="quorate", instance="n2"}'
        values: "1+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n2"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n2"}'
        values: "0+0x60"
      - series: 'up{job="quorate", instance="n3"}'
        values: "1+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n3"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n3"}'
        values: "1+0x60"
      - series: 'quorate_server_voters{job="quorate", instance="n1"}'
        values: "3+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing", job="quorate", severity="critical"}'
            value: 1
  - name: QuorateNoSpareMember is not raised
    interval: 1m
    input_series:
      - series: 'up{job="quorate", instance="n1"}'
        values: "1+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n1"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n1"}'
        values: "0+0x60"
      - series: 'up{job="quorate", instance="n2"}'
        values: "1+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n2"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n2"}'
        values: "0+0x60"
      - series: 'up{job="quorate", instance="n3"}'
        values: "1+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n3"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n3"}'
        values: "0+0x60"
      - series: 'quorate_server_voters{job="quorate", instance="n1"}'
        values: "3+0x60"
    alert_rule_test:
      - alertname: QuorateNoSpareMember
        eval_time: 10m
  - name: QuorateNoSpareMember is not raised by the voters that a refused member counts
    interval: 1m
    input_series:
      - series: 'quorate_server_is_learner{job="quorate", instance="n1"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n1"}'
        values: "0+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n2"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n2"}'
        values: "0+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n3"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n3"}'
        values: "0+0x60"
      - series: 'quorate_server_is_learner{job="quorate", instance="n4"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n4"}'
        values: "0+0x60"
      - series: 'quorate_server_voters{job="quorate", instance="n1"}'
        values: "5+0x60"
      - series: 'quorate_server_voters{job="quorate", instance="n5"}'
        values: "6+0x60"
      - series: 'quorate_server_has_leader{job="quorate", instance="n5"}'
        values: "0+0x60"
    alert_rule_test:
      - alertname: QuorateNoSpareMember
        eval_time: 10m
  - name: QuorateLeaderChangesOften is raised
    interval: 1m
    input_series:
      - series: 'quorate_server_leader_changes_seen_total{job="quorate", instance="n1"}'
        values: "0+1x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateLeaderChangesOften", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateLeaderChangesOften", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateLeaderChangesOften is not raised
    interval: 1m
    input_series:
      - series: 'quorate_server_leader_changes_seen_total{job="quorate", instance="n1"}'
        values: "1+0x60"
    alert_rule_test:
      - alertname: QuorateLeaderChangesOften
        eval_time: 20m
  - name: QuoratePeerDisconnected is raised
    interval: 1m
    input_series:
      - series: 'quorate_network_active_peers{job="quorate", instance="n1", peer="n2"}'
        values: "0+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuoratePeerDisconnected", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuoratePeerDisconnected", alertstate="firing", instance="n1", job="quorate", peer="n2", severity="warning"}'
            value: 1
  - name: QuoratePeerDisconnected is not raised
    interval: 1m
    input_series:
      - series: 'quorate_network_active_peers{job="quorate", instance="n1", peer="n2"}'
        values: "1+0x60"
    alert_rule_test:
      - alertname: QuoratePeerDisconnected
        eval_time: 5m
  - name: QuorateSlowNetwork is raised
    interval: 1m
    input_series:
      - series: 'quorate_network_peer_round_trip_time_seconds_bucket{job="quorate", instance="n1", peer="n2", le="0.001"}'
        values: "0"
      - series: 'quorate_network_peer_round_trip_time_seconds_bucket{job="quorate", instance="n1", peer="n2", le="0.4"}'
        values: "0+100x60"
      - series: 'quorate_network_peer_round_trip_time_seconds_bucket{job="quorate", instance="n1", peer="n2", le="+Inf"}'
        values: "0+100x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateSlowNetwork", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateSlowNetwork", alertstate="firing", instance="n1", job="quorate", peer="n2", severity="warning"}'
            value: 1
  - name: QuorateSlowNetwork is not raised
    interval: 1m
    input_series:
      - series: 'quorate_network_peer_round_trip_time_seconds_bucket{job="quorate", instance="n1", peer="n2", le="0.001"}'
        values: "0+100x60"
      - series: 'quorate_network_peer_round_trip_time_seconds_bucket{job="quorate", instance="n1", peer="n2", le="0.4"}'
        values: "0+100x60"
      - series: 'quorate_network_peer_round_trip_time_seconds_bucket{job="quorate", instance="n1", peer="n2", le="+Inf"}'
        values: "0+100x60"
    alert_rule_test:
      - alertname: QuorateSlowNetwork
        eval_time: 20m
  - name: QuorateMemberLags is raised
    interval: 1m
    input_series:
      - series: 'quorate_peer_lag_seconds{job="quorate", instance="n1", peer="n2"}'
        values: "30+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateMemberLags", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateMemberLags", alertstate="firing", instance="n1", job="quorate", peer="n2", severity="warning"}'
            value: 1
  - name: QuorateMemberLags is not raised
    interval: 1m
    input_series:
      - series: 'quorate_peer_lag_seconds{job="quorate", instance="n1", peer="n2"}'
        values: "0.2+0x60"
    alert_rule_test:
      - alertname: QuorateMemberLags
        eval_time: 5m
  - name: QuorateApplyLags is raised
    interval: 1m
    input_series:
      - series: 'quorate_server_commit_index{job="quorate", instance="n1"}'
        values: "0+9000x60"
      - series: 'quorate_server_applied_index{job="quorate", instance="n1"}'
        values: "0+100x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateApplyLags", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateApplyLags", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateApplyLags is not raised
    interval: 1m
    input_series:
      - series: 'quorate_server_commit_index{job="quorate", instance="n1"}'
        values: "0+9000x60"
      - series: 'quorate_server_applied_index{job="quorate", instance="n1"}'
        values: "0+9000x60"
    alert_rule_test:
      - alertname: QuorateApplyLags
        eval_time: 20m
  - name: QuorateSlowJournal is raised
    interval: 1m
    input_series:
      - series: 'quorate_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n1", le="0.001"}'
        values: "0"
      - series: 'quorate_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n1", le="0.4"}'
        values: "0+100x60"
      - series: 'quorate_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n1", le="+Inf"}'
        values: "0+100x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateSlowJournal", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateSlowJournal", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateSlowJournal is not raised
    interval: 1m
    input_series:
      - series: 'quorate_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n1", le="0.001"}'
        values: "0+100x60"
      - series: 'quorate_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n1", le="0.4"}'
        values: "0+100x60"
      - series: 'quorate_disk_wal_fsync_duration_seconds_bucket{job="quorate", instance="n1", le="+Inf"}'
        values: "0+100x60"
    alert_rule_test:
      - alertname: QuorateSlowJournal
        eval_time: 20m
  - name: QuorateSlowTurns is raised
    interval: 1m
    input_series:
      - series: 'quorate_server_turn_duration_seconds_bucket{job="quorate", instance="n1", le="0.001"}'
        values: "0"
      - series: 'quorate_server_turn_duration_seconds_bucket{job="quorate", instance="n1", le="0.4"}'
        values: "0+100x60"
      - series: 'quorate_server_turn_duration_seconds_bucket{job="quorate", instance="n1", le="+Inf"}'
        values: "0+100x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateSlowTurns", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateSlowTurns", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateSlowTurns is not raised
    interval: 1m
    input_series:
      - series: 'quorate_server_turn_duration_seconds_bucket{job="quorate", instance="n1", le="0.001"}'
        values: "0+100x60"
      - series: 'quorate_server_turn_duration_seconds_bucket{job="quorate", instance="n1", le="0.4"}'
        values: "0+100x60"
      - series: 'quorate_server_turn_duration_seconds_bucket{job="quorate", instance="n1", le="+Inf"}'
        values: "0+100x60"
    alert_rule_test:
      - alertname: QuorateSlowTurns
        eval_time: 20m
  - name: QuorateStoreStalls is raised
    interval: 1m
    input_series:
      - series: 'quorate_server_store_stalls_total{job="quorate", instance="n1"}'
        values: "0+1x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateStoreStalls", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateStoreStalls", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateStoreStalls is not raised
    interval: 1m
    input_series:
      - series: 'quorate_server_store_stalls_total{job="quorate", instance="n1"}'
        values: "3+0x60"
      - series: 'quorate_store_write_stopped{job="quorate", instance="n1"}'
        values: "0+0x60"
    alert_rule_test:
      - alertname: QuorateStoreStalls
        eval_time: 20m
  - name: QuorateStoreErrors is raised
    interval: 1m
    input_series:
      - series: 'quorate_store_background_errors{job="quorate", instance="n1"}'
        values: "0+0x2 1+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateStoreErrors", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateStoreErrors", alertstate="firing", instance="n1", job="quorate", severity="critical"}'
            value: 1
  - name: QuorateStoreErrors is not raised
    interval: 1m
    input_series:
      - series: 'quorate_store_background_errors{job="quorate", instance="n1"}'
        values: "0+0x60"
    alert_rule_test:
      - alertname: QuorateStoreErrors
        eval_time: 5m
  - name: QuorateStoreErrors is over once nothing fails any more
    interval: 1m
    input_series:
      - series: 'quorate_store_background_errors{job="quorate", instance="n1"}'
        values: "0+0x2 1+0x120"
    alert_rule_test:
      - alertname: QuorateStoreErrors
        eval_time: 90m
  - name: QuorateDiskFillsUp is raised
    interval: 1m
    input_series:
      - series: 'quorate_disk_free_bytes{job="quorate", instance="n1"}'
        values: "5+0x60"
      - series: 'quorate_disk_size_bytes{job="quorate", instance="n1"}'
        values: "100+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateDiskFillsUp", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateDiskFillsUp", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateDiskFillsUp is not raised
    interval: 1m
    input_series:
      - series: 'quorate_disk_free_bytes{job="quorate", instance="n1"}'
        values: "50+0x60"
      - series: 'quorate_disk_size_bytes{job="quorate", instance="n1"}'
        values: "100+0x60"
    alert_rule_test:
      - alertname: QuorateDiskFillsUp
        eval_time: 20m
  - name: QuorateDiskFull is raised
    interval: 1m
    input_series:
      - series: 'quorate_disk_wal_full{job="quorate", instance="n1"}'
        values: "1+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateDiskFull", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateDiskFull", alertstate="firing", instance="n1", job="quorate", severity="critical"}'
            value: 1
  - name: QuorateDiskFull is not raised
    interval: 1m
    input_series:
      - series: 'quorate_disk_wal_full{job="quorate", instance="n1"}'
        values: "0+0x60"
    alert_rule_test:
      - alertname: QuorateDiskFull
        eval_time: 5m
  - name: QuorateJournalDamaged is raised
    interval: 1m
    input_series:
      - series: 'quorate_repair_journal_holes_total{job="quorate", instance="n1"}'
        values: "1+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n1"}'
        values: "0+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateJournalDamaged", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateJournalDamaged", alertstate="firing", instance="n1", job="quorate", severity="critical"}'
            value: 1
  - name: QuorateJournalDamaged is not raised
    interval: 1m
    input_series:
      - series: 'quorate_repair_journal_holes_total{job="quorate", instance="n1"}'
        values: "0+0x60"
      - series: 'quorate_server_is_mending{job="quorate", instance="n1"}'
        values: "0+0x60"
    alert_rule_test:
      - alertname: QuorateJournalDamaged
        eval_time: 5m
  - name: QuorateStateUnsound is raised
    interval: 1m
    input_series:
      - series: 'quorate_state_unsound{job="quorate", instance="n1"}'
        values: "1+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateStateUnsound", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateStateUnsound", alertstate="firing", instance="n1", job="quorate", severity="critical"}'
            value: 1
  - name: QuorateStateUnsound is not raised
    interval: 1m
    input_series:
      - series: 'quorate_state_unsound{job="quorate", instance="n1"}'
        values: "0+0x60"
    alert_rule_test:
      - alertname: QuorateStateUnsound
        eval_time: 5m
  - name: QuorateStatesDivided is raised
    interval: 1m
    input_series:
      - series: 'quorate_states_divided{job="quorate", instance="n1"}'
        values: "1+0x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateStatesDivided", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateStatesDivided", alertstate="firing", instance="n1", job="quorate", severity="critical"}'
            value: 1
  - name: QuorateStatesDivided is not raised
    interval: 1m
    input_series:
      - series: 'quorate_states_divided{job="quorate", instance="n1"}'
        values: "0+0x60"
    alert_rule_test:
      - alertname: QuorateStatesDivided
        eval_time: 5m
  - name: QuorateStoreRotten is raised
    interval: 1m
    input_series:
      - series: 'quorate_scrub_mismatches_total{job="quorate", instance="n1"}'
        values: "0+0x5 1+0x50"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateStoreRotten", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateStoreRotten", alertstate="firing", instance="n1", job="quorate", severity="critical"}'
            value: 1
  - name: QuorateStoreRotten is not raised
    interval: 1m
    input_series:
      - series: 'quorate_scrub_mismatches_total{job="quorate", instance="n1"}'
        values: "0+0x60"
    alert_rule_test:
      - alertname: QuorateStoreRotten
        eval_time: 10m
  - name: QuorateStatesNotCompared is raised
    interval: 1m
    input_series:
      - series: 'quorate_digest_age_seconds{job="quorate", instance="n1"}'
        values: "0+60x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateStatesNotCompared", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateStatesNotCompared", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateStatesNotCompared is not raised
    interval: 1m
    input_series:
      - series: 'quorate_digest_age_seconds{job="quorate", instance="n1"}'
        values: "2+0x60"
    alert_rule_test:
      - alertname: QuorateStatesNotCompared
        eval_time: 10m
  - name: QuorateSnapshotsFail is raised
    interval: 1m
    input_series:
      - series: 'quorate_snapshot_install_failures_total{job="quorate", instance="n1"}'
        values: "0+1x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateSnapshotsFail", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateSnapshotsFail", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateSnapshotsFail is not raised
    interval: 1m
    input_series:
      - series: 'quorate_snapshot_install_failures_total{job="quorate", instance="n1"}'
        values: "1+0x60"
    alert_rule_test:
      - alertname: QuorateSnapshotsFail
        eval_time: 20m
  - name: QuorateProposalsFail is raised
    interval: 1m
    input_series:
      - series: 'quorate_server_proposals_failed_total{job="quorate", instance="n1"}'
        values: "0+600x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateProposalsFail", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateProposalsFail", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateProposalsFail is not raised
    interval: 1m
    input_series:
      - series: 'quorate_server_proposals_failed_total{job="quorate", instance="n1"}'
        values: "0+1x60"
    alert_rule_test:
      - alertname: QuorateProposalsFail
        eval_time: 20m
  - name: QuorateOverloaded is raised
    interval: 1m
    input_series:
      - series: 'quorate_server_requests_refused_total{job="quorate", instance="n1"}'
        values: "0+600x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateOverloaded", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateOverloaded", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateOverloaded is not raised
    interval: 1m
    input_series:
      - series: 'quorate_server_requests_refused_total{job="quorate", instance="n1"}'
        values: "7+0x60"
    alert_rule_test:
      - alertname: QuorateOverloaded
        eval_time: 20m
  - name: QuorateConnectionsRefused is raised
    interval: 1m
    input_series:
      - series: 'quorate_server_connections_refused_total{job="quorate", instance="n1"}'
        values: "0+600x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateConnectionsRefused", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateConnectionsRefused", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateConnectionsRefused is not raised
    interval: 1m
    input_series:
      - series: 'quorate_server_connections_refused_total{job="quorate", instance="n1"}'
        values: "7+0x60"
    alert_rule_test:
      - alertname: QuorateConnectionsRefused
        eval_time: 20m
  - name: QuorateSessionsRefused is raised
    interval: 1m
    input_series:
      - series: 'quorate_server_session_waits_failed_total{job="quorate", instance="n1"}'
        values: "0+600x60"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateSessionsRefused", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateSessionsRefused", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateSessionsRefused is not raised
    interval: 1m
    input_series:
      - series: 'quorate_server_session_waits_failed_total{job="quorate", instance="n1"}'
        values: "7+0x60"
    alert_rule_test:
      - alertname: QuorateSessionsRefused
        eval_time: 20m
  - name: QuorateCertificateExpires is raised
    interval: 1m
    input_series:
      - series: 'quorate_tls_certificate_expiry_timestamp_seconds{job="quorate", instance="n1", file="certificate"}'
        values: "1200000+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateCertificateExpires", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateCertificateExpires", alertstate="firing", file="certificate", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateCertificateExpires is not raised
    interval: 1m
    input_series:
      - series: 'quorate_tls_certificate_expiry_timestamp_seconds{job="quorate", instance="n1", file="certificate"}'
        values: "1300000+0x10"
      - series: 'quorate_tls_certificate_expiry_timestamp_seconds{job="quorate", instance="n1", file="client_ca"}'
        values: "NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateCertificateExpires", alertstate="firing"}'
        eval_time: 10m
        exp_samples: []
  - name: QuorateCertificateRefused is raised
    interval: 1m
    input_series:
      - series: 'quorate_tls_reload_failing{job="quorate", instance="n1"}'
        values: "0 1+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateCertificateRefused", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateCertificateRefused", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateCertificateRefused is not raised
    interval: 1m
    input_series:
      - series: 'quorate_tls_reload_failing{job="quorate", instance="n1"}'
        values: "0+0x7 1+0x2"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateCertificateRefused", alertstate="firing"}'
        eval_time: 10m
        exp_samples: []
  - name: QuorateAuditFails is raised
    interval: 1m
    input_series:
      - series: 'quorate_audit_failing{job="quorate", instance="n1"}'
        values: "0 1+0x10"
      - series: 'quorate_audit_lines_lost_total{job="quorate", instance="n2"}'
        values: "0+0x5 7+0x5"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateAuditFails", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateAuditFails", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
          - labels: 'ALERTS{alertname="QuorateAuditFails", alertstate="firing", instance="n2", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateAuditFails is not raised
    interval: 1m
    input_series:
      - series: 'quorate_audit_failing{job="quorate", instance="n1"}'
        values: "0+0x9 1"
      - series: 'quorate_audit_lines_lost_total{job="quorate", instance="n1"}'
        values: "7+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateAuditFails", alertstate="firing"}'
        eval_time: 10m
        exp_samples: []
  - name: QuorateVersionsDiffer is raised
    interval: 1m
    input_series:
      - series: 'quorate_server_info{job="quorate", instance="n1", node="n1", version="0.1.0"}'
        values: "1+0x90"
      - series: 'quorate_server_info{job="quorate", instance="n2", node="n2", version="0.2.0"}'
        values: "1+0x90"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateVersionsDiffer", alertstate="firing"}'
        eval_time: 70m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateVersionsDiffer", alertstate="firing", job="quorate", severity="info"}'
            value: 1
  - name: QuorateVersionsDiffer is not raised
    interval: 1m
    input_series:
      - series: 'quorate_server_info{job="quorate", instance="n1", node="n1", version="0.1.0"}'
        values: "1+0x90"
      - series: 'quorate_server_info{job="quorate", instance="n2", node="n2", version="0.1.0"}'
        values: "1+0x90"
    alert_rule_test:
      - alertname: QuorateVersionsDiffer
        eval_time: 70m
  - name: QuorateQuorumKeyspaceUnavailable is raised
    interval: 1m
    input_series:
      - series: 'quorate_quorum_replicas_up{job="pods", instance="n1", keyspace="carts"}'
        values: "1+0x30"
      - series: 'quorate_quorum_replicas_needed{job="pods", instance="n1", keyspace="carts"}'
        values: "2+0x30"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateQuorumKeyspaceUnavailable", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateQuorumKeyspaceUnavailable", alertstate="firing", job="pods", instance="n1", keyspace="carts", severity="critical"}'
            value: 1
  - name: QuorateQuorumKeyspaceUnavailable is not raised
    interval: 1m
    input_series:
      - series: 'quorate_quorum_replicas_up{job="pods", instance="n1", keyspace="carts"}'
        values: "2+0x30"
      - series: 'quorate_quorum_replicas_needed{job="pods", instance="n1", keyspace="carts"}'
        values: "2+0x30"
    alert_rule_test:
      - alertname: QuorateQuorumKeyspaceUnavailable
        eval_time: 20m
  - name: QuorateQuorumKeyspaceDegraded is raised
    interval: 1m
    input_series:
      - series: 'quorate_quorum_replicas_up{job="pods", instance="n1", keyspace="carts"}'
        values: "2+0x30"
      - series: 'quorate_quorum_replicas{job="pods", instance="n1", keyspace="carts"}'
        values: "3+0x30"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateQuorumKeyspaceDegraded", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateQuorumKeyspaceDegraded", alertstate="firing", job="pods", instance="n1", keyspace="carts", severity="warning"}'
            value: 1
  - name: QuorateQuorumKeyspaceDegraded is not raised
    interval: 1m
    input_series:
      - series: 'quorate_quorum_replicas_up{job="pods", instance="n1", keyspace="carts"}'
        values: "3+0x14 2+0x15"
      - series: 'quorate_quorum_replicas{job="pods", instance="n1", keyspace="carts"}'
        values: "3+0x30"
    alert_rule_test:
      - alertname: QuorateQuorumKeyspaceDegraded
        eval_time: 20m
  - name: QuorateQuorumReplicaLags is raised
    interval: 1m
    input_series:
      - series: 'quorate_quorum_missing_writes{job="pods", instance="n1", keyspace="carts", peer="n2"}'
        values: "20000+0x30"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateQuorumReplicaLags", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateQuorumReplicaLags", alertstate="firing", job="pods", instance="n1", keyspace="carts", peer="n2", severity="warning"}'
            value: 1
  - name: QuorateQuorumReplicaLags is not raised
    interval: 1m
    input_series:
      - series: 'quorate_quorum_missing_writes{job="pods", instance="n1", keyspace="carts", peer="n2"}'
        values: "9000+0x30"
    alert_rule_test:
      - alertname: QuorateQuorumReplicaLags
        eval_time: 20m
  - name: QuorateQuorumDataLost is raised
    interval: 1m
    input_series:
      - series: 'quorate_quorum_losses_total{job="pods", instance="n1"}'
        values: "1+0x30"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateQuorumDataLost", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateQuorumDataLost", alertstate="firing", job="pods", instance="n1", severity="critical"}'
            value: 1
  - name: QuorateQuorumDataLost is not raised
    interval: 1m
    input_series:
      - series: 'quorate_quorum_losses_total{job="pods", instance="n1"}'
        values: "0+0x30"
    alert_rule_test:
      - alertname: QuorateQuorumDataLost
        eval_time: 20m
  - name: QuorateMemberRefused is raised
    interval: 1m
    input_series:
      - series: 'quorate_server_is_refused{job="pods", instance="n1"}'
        values: "1+0x30"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateMemberRefused", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateMemberRefused", alertstate="firing", job="pods", instance="n1", severity="critical"}'
            value: 1
  - name: QuorateMemberRefused is not raised
    interval: 1m
    input_series:
      - series: 'quorate_server_is_refused{job="pods", instance="n1"}'
        values: "0+0x30"
    alert_rule_test:
      - alertname: QuorateMemberRefused
        eval_time: 20m
  - name: QuorateDiskHangs is raised
    interval: 1m
    input_series:
      - series: 'quorate_disk_wal_stalled{job="pods", instance="n1"}'
        values: "1+0x30"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateDiskHangs", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateDiskHangs", alertstate="firing", job="pods", instance="n1", severity="critical"}'
            value: 1
  - name: QuorateDiskHangs is not raised
    interval: 1m
    input_series:
      - series: 'quorate_disk_wal_stalled{job="pods", instance="n1"}'
        values: "0+0x30"
    alert_rule_test:
      - alertname: QuorateDiskHangs
        eval_time: 20m
  - name: QuorateHistoryFillsDisk is raised
    interval: 1m
    input_series:
      - series: 'quorate_disk_history_high{job="pods", instance="n1"}'
        values: "1+0x30"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateHistoryFillsDisk", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateHistoryFillsDisk", alertstate="firing", job="pods", instance="n1", severity="warning"}'
            value: 1
  - name: QuorateHistoryFillsDisk is not raised
    interval: 1m
    input_series:
      - series: 'quorate_disk_history_high{job="pods", instance="n1"}'
        values: "0+0x30"
    alert_rule_test:
      - alertname: QuorateHistoryFillsDisk
        eval_time: 20m
  - name: QuorateMemberDown is raised in a job that it shares with other programs
    interval: 1m
    input_series:
      - series: 'up{job="pods", instance="n1"}'
        values: "1+0x4 0+0x25"
      - series: 'quorate_server_has_leader{job="pods", instance="n1"}'
        values: "1+0x4 stale"
      - series: 'up{job="pods", instance="another"}'
        values: "0+0x30"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateMemberDown", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateMemberDown", alertstate="firing", job="pods", instance="n1", severity="warning"}'
            value: 1
  - name: QuorateNoSpareMember is raised while a refused member runs, beside a whole cluster
    interval: 1m
    input_series:
      - series: 'quorate_server_is_learner{job="pods", namespace="a", instance="a1"}'
        values: "0+0x30"
      - series: 'quorate_server_is_mending{job="pods", namespace="a", instance="a1"}'
        values: "0+0x30"
      - series: 'quorate_server_is_learner{job="pods", namespace="a", instance="a2"}'
        values: "0+0x30"
      - series: 'quorate_server_is_mending{job="pods", namespace="a", instance="a2"}'
        values: "0+0x30"
      - series: 'quorate_server_is_learner{job="pods", namespace="a", instance="a3"}'
        values: "0+0x30"
      - series: 'quorate_server_is_mending{job="pods", namespace="a", instance="a3"}'
        values: "0+0x30"
      - series: 'quorate_server_voters{job="pods", namespace="a", instance="a1"}'
        values: "3+0x30"
      - series: 'quorate_server_has_leader{job="pods", namespace="a", instance="a3"}'
        values: "0+0x30"
      - series: 'quorate_server_is_learner{job="pods", namespace="b", instance="b1"}'
        values: "0+0x30"
      - series: 'quorate_server_is_mending{job="pods", namespace="b", instance="b1"}'
        values: "0+0x30"
      - series: 'quorate_server_is_learner{job="pods", namespace="b", instance="b2"}'
        values: "0+0x30"
      - series: 'quorate_server_is_mending{job="pods", namespace="b", instance="b2"}'
        values: "0+0x30"
      - series: 'quorate_server_is_learner{job="pods", namespace="b", instance="b3"}'
        values: "0+0x30"
      - series: 'quorate_server_is_mending{job="pods", namespace="b", instance="b3"}'
        values: "0+0x30"
      - series: 'quorate_server_voters{job="pods", namespace="b", instance="b1"}'
        values: "3+0x30"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing", job="pods", namespace="a", severity="critical"}'
            value: 1
  - name: QuorateNoSpareMember is raised while a disk hangs
    interval: 1m
    input_series:
      - series: 'quorate_server_is_learner{job="pods", namespace="a", instance="a1"}'
        values: "0+0x30"
      - series: 'quorate_server_is_mending{job="pods", namespace="a", instance="a1"}'
        values: "0+0x30"
      - series: 'quorate_server_is_learner{job="pods", namespace="a", instance="a2"}'
        values: "0+0x30"
      - series: 'quorate_server_is_mending{job="pods", namespace="a", instance="a2"}'
        values: "0+0x30"
      - series: 'quorate_server_is_learner{job="pods", namespace="a", instance="a3"}'
        values: "0+0x30"
      - series: 'quorate_server_is_mending{job="pods", namespace="a", instance="a3"}'
        values: "0+0x30"
      - series: 'quorate_server_voters{job="pods", namespace="a", instance="a1"}'
        values: "3+0x30"
      - series: 'quorate_disk_wal_stalled{job="pods", namespace="a", instance="a3"}'
        values: "1+0x30"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing", job="pods", namespace="a", severity="critical"}'
            value: 1
  - name: QuorateNoSpareMember is raised when no member has a leader
    interval: 1m
    input_series:
      - series: 'quorate_server_is_learner{job="pods", namespace="a", instance="a1"}'
        values: "0+0x30"
      - series: 'quorate_server_is_mending{job="pods", namespace="a", instance="a1"}'
        values: "0+0x30"
      - series: 'quorate_server_voters{job="pods", namespace="a", instance="a1"}'
        values: "3+0x30"
      - series: 'quorate_server_has_leader{job="pods", namespace="a", instance="a1"}'
        values: "0+0x30"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateNoSpareMember", alertstate="firing", job="pods", namespace="a", severity="critical"}'
            value: 1
  - name: QuorateClockIsOff is raised
    interval: 1m
    input_series:
      - series: 'quorate_clock_offset_seconds{job="quorate", instance="n1"}'
        values: "-2+0x10"
      - series: 'quorate_clock_error_seconds{job="quorate", instance="n1"}'
        values: "1+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateClockIsOff", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateClockIsOff", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateClockIsOff is not raised
    interval: 1m
    input_series:
      - series: 'quorate_clock_offset_seconds{job="quorate", instance="n1"}'
        values: "2+0x10"
      - series: 'quorate_clock_error_seconds{job="quorate", instance="n1"}'
        values: "2+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateClockIsOff", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
  - name: QuorateTransactionStuck is raised
    interval: 1m
    input_series:
      - series: 'quorate_transactions_oldest_seconds{job="quorate", instance="n1"}'
        values: "0+60x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateTransactionStuck", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateTransactionStuck", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateTransactionStuck is not raised
    interval: 1m
    input_series:
      - series: 'quorate_transactions_oldest_seconds{job="quorate", instance="n1"}'
        values: "3+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateTransactionStuck", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
  - name: A member whose disk hangs raises no alerts about its stale state
    interval: 1m
    input_series:
      - series: 'quorate_transactions_oldest_seconds{job="quorate", instance="n1"}'
        values: "0+60x10"
      - series: 'quorate_digest_age_seconds{job="quorate", instance="n1"}'
        values: "0+60x10"
      - series: 'quorate_disk_wal_stalled{job="quorate", instance="n1"}'
        values: "1+0x10"
      - series: 'quorate_disk_wal_full{job="quorate", instance="n1"}'
        values: "0+0x10"
      - series: 'quorate_server_is_refused{job="quorate", instance="n1"}'
        values: "0+0x10"
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples:
          - labels: '{alertname="QuorateDiskHangs"}'
            value: 1
  - name: QuorateTooFewCopies is raised
    interval: 1m
    input_series:
      - series: 'quorate_placement_groups_under_replicated{job="quorate", instance="n1"}'
        values: "1+0x20"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateTooFewCopies", alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateTooFewCopies", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateTooFewCopies is not raised
    interval: 1m
    input_series:
      - series: 'quorate_placement_groups_under_replicated{job="quorate", instance="n1"}'
        values: "1+0x11 0+0x9"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateTooFewCopies", alertstate="firing"}'
        eval_time: 20m
        exp_samples: []
  - name: QuoratePlacedGroupHasNoLeader is raised
    interval: 1m
    input_series:
      - series: 'quorate_placement_groups_without_leader{job="quorate", instance="n1"}'
        values: "1+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuoratePlacedGroupHasNoLeader", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuoratePlacedGroupHasNoLeader", alertstate="firing", instance="n1", job="quorate", severity="critical"}'
            value: 1
  - name: QuoratePlacedGroupHasNoLeader is not raised
    interval: 1m
    input_series:
      - series: 'quorate_placement_groups_without_leader{job="quorate", instance="n1"}'
        values: "0+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuoratePlacedGroupHasNoLeader", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
  - name: QuorateMoveStuck is raised
    interval: 1m
    input_series:
      - series: 'quorate_placement_oldest_move_seconds{job="quorate", instance="n1"}'
        values: "0+60x130"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateMoveStuck", alertstate="firing"}'
        eval_time: 125m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateMoveStuck", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateMoveStuck is not raised
    interval: 1m
    input_series:
      - series: 'quorate_placement_oldest_move_seconds{job="quorate", instance="n1"}'
        values: "0+10x130"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateMoveStuck", alertstate="firing"}'
        eval_time: 125m
        exp_samples: []
  - name: QuorateStandbyLags is raised
    interval: 1m
    input_series:
      - series: 'quorate_standby_lag_seconds{job="quorate", instance="n1"}'
        values: "0+60x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateStandbyLags", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateStandbyLags", alertstate="firing", instance="n1", job="quorate", severity="warning"}'
            value: 1
  - name: QuorateStandbyLags is not raised
    interval: 1m
    input_series:
      - series: 'quorate_standby_lag_seconds{job="quorate", instance="n1"}'
        values: "1+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateStandbyLags", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
  - name: QuorateMemberFenced is raised
    interval: 1m
    input_series:
      - series: 'quorate_standby_fenced{job="quorate", instance="n1"}'
        values: "1+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateMemberFenced", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateMemberFenced", alertstate="firing", instance="n1", job="quorate", severity="critical"}'
            value: 1
  - name: QuorateMemberFenced is not raised
    interval: 1m
    input_series:
      - series: 'quorate_standby_fenced{job="quorate", instance="n1"}'
        values: "0+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateMemberFenced", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
  - name: QuorateKeyspaceNearQuota is raised
    interval: 1m
    input_series:
      - series: 'quorate_keyspace_bytes{job="quorate", instance="n1", keyspace="shop"}'
        values: "5000+0x10"
      - series: 'quorate_keyspace_bytes_quota{job="quorate", instance="n1", keyspace="shop"}'
        values: "0+0x10"
      - series: 'quorate_keyspace_history_bytes{job="quorate", instance="n1", keyspace="shop"}'
        values: "900+0x10"
      - series: 'quorate_keyspace_history_bytes_quota{job="quorate", instance="n1", keyspace="shop"}'
        values: "1000+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateKeyspaceNearQuota", alertstate="firing"}'
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateKeyspaceNearQuota", alertstate="firing", job="quorate", keyspace="shop", severity="warning"}'
            value: 1
  - name: QuorateKeyspaceNearQuota is not raised
    interval: 1m
    input_series:
      - series: 'quorate_keyspace_bytes{job="quorate", instance="n1", keyspace="shop"}'
        values: "5000+0x10"
      - series: 'quorate_keyspace_bytes_quota{job="quorate", instance="n1", keyspace="shop"}'
        values: "0+0x10"
      - series: 'quorate_keyspace_history_bytes{job="quorate", instance="n1", keyspace="shop"}'
        values: "700+0x10"
      - series: 'quorate_keyspace_history_bytes_quota{job="quorate", instance="n1", keyspace="shop"}'
        values: "1000+0x10"
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorateKeyspaceNearQuota", alertstate="firing"}'
        eval_time: 5m
        exp_samples: []
  - name: QuorateBackupTooOld is raised
    interval: 1m
    input_series:
      - series: 'quorate_backup_last_success_timestamp_seconds{job="any", instance="b1"}'
        values: "60+0x40"
      - series: 'quorate_backup_interval_seconds{job="any", instance="b1"}'
        values: "600+0x40"
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 35m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateBackupTooOld", alertstate="firing", job="any", severity="critical"}'
            value: 1
  # The clock of a test begins at 0, so here a negative time stands for the 0 of "never".
  - name: QuorateBackupTooOld is raised if there never was a backup
    interval: 1m
    input_series:
      - series: 'quorate_backup_last_success_timestamp_seconds{job="any", instance="b1"}'
        values: "-1800000000+0x20"
      - series: 'quorate_backup_interval_seconds{job="any", instance="b1"}'
        values: "86400+0x20"
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 16m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateBackupTooOld", alertstate="firing", job="any", severity="critical"}'
            value: 1
  - name: QuorateBackupTooOld is raised if the schedule has vanished
    interval: 1m
    input_series:
      - series: 'quorate_backup_last_success_timestamp_seconds{job="any", instance="b1"}'
        values: "60 60 stale"
      - series: 'quorate_backup_interval_seconds{job="any", instance="b1"}'
        values: "86400 86400 stale"
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateBackupTooOld", alertstate="firing", job="any", severity="critical"}'
            value: 1
  - name: QuorateBackupTooOld is raised if the schedule never answered
    interval: 1m
    input_series:
      - series: 'up{job="quorate-backup", instance="b1"}'
        values: "0+0x20"
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 16m
        exp_samples:
          - labels: 'ALERTS{alertname="QuorateBackupTooOld", alertstate="firing", job="quorate-backup", severity="critical"}'
            value: 1
  - name: QuorateBackupTooOld is not raised, also after the schedule has moved
    interval: 1m
    input_series:
      - series: 'quorate_backup_last_success_timestamp_seconds{job="any", instance="b1"}'
        values: "60 60 stale"
      - series: 'quorate_backup_interval_seconds{job="any", instance="b1"}'
        values: "600 600 stale"
      - series: 'quorate_backup_last_success_timestamp_seconds{job="any", instance="b2"}'
        values: "_x3 60+0x7 660+0x9 1260+0x9 1860+0x9"
      - series: 'quorate_backup_interval_seconds{job="any", instance="b2"}'
        values: "_x3 600+0x37"
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 35m
