# Unit tests of alerts.yml: promtool test rules alerts.test.yml
#
# Values are written as promtool reads them: 1x5 is 1 and five times 1 more, _ is nothing.

rule_files:
  - alerts.yml

evaluation_interval: 30s

# What is recorded comes first; promtool takes groups in any order otherwise.
group_eval_order:
  - nova-kms-recorded
  - nova-kms-serving
  - nova-kms-heartbeat
  - nova-kms-chain
  - nova-kms-replication
  - nova-kms-requests
  - nova-kms-store
  - nova-kms-attestation
  - nova-kms-custody
  - nova-kms-rotation
  - nova-kms-journal
  - nova-kms-libraries

tests:
  - name: a cluster that is well raises no alert
    interval: 15s
    input_series:
      - series: 'up{job="nova-kms",cluster="c",instance="a"}'
        values: '1x240'
      - series: 'up{job="nova-kms",cluster="c",instance="b"}'
        values: '1x240'
      - series: 'up{job="nova-kms",cluster="c",instance="d"}'
        values: '1x240'
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="open"}'
        values: '1x240'
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="chain_unreachable"}'
        values: '0x240'
      - series: 'nova_kms_gate_state{cluster="c",instance="b",state="open"}'
        values: '1x240'
      - series: 'nova_kms_gate_state{cluster="c",instance="d",state="open"}'
        values: '1x240'
      # Ticks come every 15 seconds, of a lease of 45.
      - series: 'nova_kms_gate_lease_left_seconds{cluster="c",instance="a"}'
        values: '31x240'
      - series: 'nova_kms_gate_lease_seconds{cluster="c",instance="a"}'
        values: '45x240'
      - series: 'nova_kms_tick_last_timestamp_seconds{cluster="c",instance="a"}'
        values: '0+15x240'
      - series: 'nova_kms_tick_duration_seconds_count{cluster="c",instance="a",result="ok"}'
        values: '0+1x240'
      - series: 'nova_kms_tick_duration_seconds_count{cluster="c",instance="a",result="failed"}'
        values: '0x240'
      - series: 'nova_kms_ticks_broken_total{cluster="c",instance="a"}'
        values: '0x240'
      - series: 'nova_kms_chain_request_duration_seconds_count{cluster="c",instance="a",result="answered"}'
        values: '0+1x240'
      - series: 'nova_kms_chain_request_duration_seconds_count{cluster="c",instance="a",result="timed_out"}'
        values: '0x240'
      - series: 'nova_kms_chain_head_timestamp_seconds{cluster="c",instance="a"}'
        values: '-12+15x240'
      - series: 'nova_kms_peer_push_failing{cluster="c",instance="a",peer="0xb"}'
        values: '0x240'
      # Behind by what is written between two pushes, always.
      - series: 'nova_kms_peer_push_lag_records{cluster="c",instance="a",peer="0xb"}'
        values: '0 600 1100 1700 1100 1700 1100 600 0 600 1100 1700 1100 1700 1100 600 0 600 1100 1700 1200 1800'
      - series: 'nova_kms_peers{cluster="c",instance="a",state="unreachable"}'
        values: '0x240'
      - series: 'nova_kms_store_apps{cluster="c",instance="a",fullness="nearly_full"}'
        values: '0x240'
      - series: 'nova_kms_crypto_native{cluster="c",instance="a",part="secp256k1"}'
        values: '1x240'
      - series: 'nova_kms_build_info{cluster="c",instance="a",version="1.0.0"}'
        values: '1x240'
      - series: 'nova_kms_http_request_duration_seconds_count{cluster="c",instance="a",route="/kms/data",status="200"}'
        values: '0+150x240'
    # Every name at once: ALERTS has a series for each alert that is pending or firing.
    promql_expr_test:
      - expr: count(ALERTS)
        eval_time: 5m
        exp_samples: []
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples: []
      - expr: cluster:nova_kms_nodes_serving:sum
        eval_time: 5m
        exp_samples:
          - labels: 'cluster:nova_kms_nodes_serving:sum{cluster="c"}'
            value: 3
      - expr: cluster:nova_kms_nodes:count
        eval_time: 5m
        exp_samples:
          - labels: 'cluster:nova_kms_nodes:count{cluster="c"}'
            value: 3

  - name: nodes that can't be scraped are down, and serve no app
    interval: 15s
    input_series:
      - series: 'up{job="nova-kms",cluster="c",instance="a"}'
        values: '1 0x20'
      - series: 'up{job="nova-kms",cluster="c",instance="b"}'
        values: '1 0x20'
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="open"}'
        values: '1 stale'
      - series: 'nova_kms_gate_state{cluster="c",instance="b",state="open"}'
        values: '1 stale'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsNoNodeServes",alertstate="firing"}
        eval_time: 30s
        exp_samples: []
      - expr: ALERTS{alertname="KmsNoNodeServes",alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsNoNodeServes",alertstate="firing",severity="critical",cluster="c"}'
            value: 1
      - expr: ALERTS{alertname="KmsNodeDown",alertstate="firing",instance="a"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsNodeDown",alertstate="firing",severity="warning",cluster="c",instance="a",job="nova-kms"}'
            value: 1

  - name: one node that serves is few, unless the cluster has one node
    interval: 15s
    input_series:
      - series: 'up{job="nova-kms",cluster="c",instance="a"}'
        values: '1x20'
      - series: 'up{job="nova-kms",cluster="c",instance="b"}'
        values: '1x20'
      - series: 'up{job="nova-kms",cluster="small",instance="z"}'
        values: '1x20'
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="open"}'
        values: '1x20'
      - series: 'nova_kms_gate_state{cluster="c",instance="b",state="open"}'
        values: '0x20'
      - series: 'nova_kms_gate_state{cluster="small",instance="z",state="open"}'
        values: '1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsFewNodesServe",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsFewNodesServe",alertstate="firing",severity="critical",cluster="c"}'
            value: 1
      - expr: ALERTS{alertname="KmsNoNodeServes"}
        eval_time: 2m
        exp_samples: []

  - name: a closed node is told with its reason, though the reason changes meanwhile
    interval: 15s
    input_series:
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="open"}'
        values: '1 0x20'
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="chain_unreachable"}'
        values: '0 1x4 0x20'
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="secret_unavailable"}'
        values: '0x5 1x20'
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="drained"}'
        values: '0x20'
    alert_rule_test:
      - alertname: KmsNodeClosed
        eval_time: 2m
        exp_alerts: []
      - alertname: KmsNodeClosed
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, instance: a}
            exp_annotations:
              summary: 'a is closed: secret_unavailable.'
              description: >-
                docs/reference/errors.md explains each reason. The node's console and /status show
                the details. Do not restart a node only because it is closed.
              runbook: docs/guide/operate.md#check-a-nodes-health
    promql_expr_test:
      - expr: ALERTS{alertname="KmsNodeClosed",alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsNodeClosed",alertstate="firing",severity="warning",cluster="c",instance="a"}'
            value: 1

  - name: a node that waits for consent is named, unless the others let it catch up
    interval: 1m
    input_series:
      - series: 'nova_kms_gate_state{cluster="c",instance="waits",state="journal_needs_consent"}'
        values: '1x5'
      - series: 'nova_kms_gate_state{cluster="c",instance="opens",state="journal_needs_consent"}'
        values: '1 0x4'
    promql_expr_test:
      - expr: sum by (instance) (ALERTS{alertname="KmsJournalNeedsConsent",alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{instance="waits"}'
            value: 1

  - name: a damaged journal is named in place of the missing majority
    interval: 1m
    input_series:
      - series: 'nova_kms_gate_state{cluster="c",instance="waits",state="journal_damaged"}'
        values: '1x5'
      - series: 'nova_kms_majority_available{cluster="c",instance="waits"}'
        values: '0x5'
      - series: 'nova_kms_gate_state{cluster="other",instance="heals",state="journal_damaged"}'
        values: '1 0x4'
    promql_expr_test:
      - expr: sum by (instance) (ALERTS{alertname="KmsJournalDamaged",alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{instance="waits"}'
            value: 1
      - expr: ALERTS{alertname="KmsNoMajority"}
        eval_time: 3m
        exp_samples: []

  - name: a journal that was replaced warns while its damaged files exist
    interval: 1m
    input_series:
      - series: 'nova_kms_journal_damaged_files{cluster="c",instance="kept"}'
        values: '2x5'
      - series: 'nova_kms_journal_damaged_files{cluster="c",instance="deleted"}'
        values: '2 0x4'
    promql_expr_test:
      - expr: sum by (instance) (ALERTS{alertname="KmsJournalWasDamaged",alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{instance="kept"}'
            value: 1

  - name: a lost journal is named unless the others replace it, and a copy of a node at once
    interval: 1m
    input_series:
      - series: 'nova_kms_gate_state{cluster="c",instance="waits",state="journal_lost"}'
        values: '1x5'
      - series: 'nova_kms_gate_state{cluster="c",instance="opens",state="journal_lost"}'
        values: '1 0x4'
      - series: 'nova_kms_gate_state{cluster="c",instance="copy",state="duplicate_node"}'
        values: '1x5'
    promql_expr_test:
      - expr: sum by (instance) (ALERTS{alertname="KmsJournalLost",alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{instance="waits"}'
            value: 1
      - expr: sum by (instance) (ALERTS{alertname="KmsDuplicateNode",alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - labels: '{instance="copy"}'
            value: 1

  - name: a drained node is no fault, until it is forgotten
    interval: 1m
    input_series:
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="open"}'
        values: '0x90'
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="drained"}'
        values: '1x90'
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="starting"}'
        values: '0x90'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsNodeClosed"}
        eval_time: 80m
        exp_samples: []
      - expr: ALERTS{alertname="KmsNodeLeftDrained",alertstate="firing"}
        eval_time: 59m
        exp_samples: []
      - expr: ALERTS{alertname="KmsNodeLeftDrained",alertstate="firing"}
        eval_time: 61m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsNodeLeftDrained",alertstate="firing",severity="warning",cluster="c",instance="a",state="drained"}'
            value: 1

  - name: a gate that opens again and again is flapping, and one restart is not
    interval: 1m
    input_series:
      - series: 'nova_kms_gate_changes_total{cluster="c",instance="a",state="open"}'
        values: '1x10 2x3 3x3 4x3 5x3 6x10'
      - series: 'nova_kms_gate_changes_total{cluster="c",instance="b",state="open"}'
        values: '1x20 0x2 1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsGateFlapping",alertstate="firing"}
        eval_time: 28m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsGateFlapping",alertstate="firing",severity="warning",cluster="c",instance="a",state="open"}'
            value: 1

  - name: a node that is started thrice in an hour is restarting, and one upgrade is not
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="nova-kms",cluster="c",instance="a"}'
        values: '10x9 600x9 1200x9 1800x30'
      - series: 'process_start_time_seconds{job="nova-kms",cluster="c",instance="b"}'
        values: '10x19 1200x40'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsNodeRestarting",alertstate="firing"}
        eval_time: 35m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsNodeRestarting",alertstate="firing",severity="warning",cluster="c",instance="a",job="nova-kms"}'
            value: 1

  - name: a lease that no tick renews is running out, while the gate is open
    interval: 5s
    input_series:
      - series: 'nova_kms_gate_lease_seconds{cluster="c",instance="a"}'
        values: '45x40'
      - series: 'nova_kms_gate_lease_left_seconds{cluster="c",instance="a"}'
        values: '44-5x8 0x20'
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="open"}'
        values: '1x8 0x20'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsLeaseRunningOut",alertstate="firing"}
        eval_time: 15s
        exp_samples: []
      - expr: ALERTS{alertname="KmsLeaseRunningOut",alertstate="firing"}
        eval_time: 30s
        exp_samples:
          - labels: 'ALERTS{alertname="KmsLeaseRunningOut",alertstate="firing",severity="warning",cluster="c",instance="a"}'
            value: 1
      # It is closed by then, which another alert tells.
      - expr: ALERTS{alertname="KmsLeaseRunningOut",alertstate="firing"}
        eval_time: 1m
        exp_samples: []

  - name: ticks that fail, that hang, and that come no more
    interval: 15s
    input_series:
      - series: 'nova_kms_tick_duration_seconds_count{cluster="c",instance="a",result="ok"}'
        values: '0+1x40'
      - series: 'nova_kms_tick_duration_seconds_count{cluster="c",instance="a",result="failed"}'
        values: '0+1x40'
      - series: 'nova_kms_tick_duration_seconds_count{cluster="c",instance="b",result="ok"}'
        values: '0+1x40'
      # One that fails now and then is what the lease is for.
      - series: 'nova_kms_tick_duration_seconds_count{cluster="c",instance="b",result="failed"}'
        values: '0x20 1x20'
      - series: 'nova_kms_ticks_broken_total{cluster="c",instance="a"}'
        values: '0x20 1x20'
      - series: 'nova_kms_tick_last_timestamp_seconds{cluster="c",instance="a"}'
        values: '0+15x8 120x40'
      - series: 'nova_kms_gate_lease_seconds{cluster="c",instance="a"}'
        values: '45x60'
      # This one has not ticked yet: it is starting, and no clock is wrong.
      - series: 'nova_kms_tick_last_timestamp_seconds{cluster="c",instance="b"}'
        values: '0x60'
      - series: 'nova_kms_gate_lease_seconds{cluster="c",instance="b"}'
        values: '45x60'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsTicksFailing",alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsTicksFailing",alertstate="firing",severity="warning",cluster="c",instance="a"}'
            value: 1
      - expr: ALERTS{alertname="KmsTicksHang",alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsTicksHang",alertstate="firing",severity="warning",cluster="c",instance="a"}'
            value: 1
      - expr: ALERTS{alertname="KmsNoTicks",alertstate="firing"}
        eval_time: 3m
        exp_samples: []
      - expr: ALERTS{alertname="KmsNoTicks",alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsNoTicks",alertstate="firing",severity="critical",cluster="c",instance="a"}'
            value: 1

  - name: a node that serves in its grace period
    interval: 15s
    input_series:
      - series: 'nova_kms_gate_grace_left_seconds{cluster="c",instance="a"}'
        values: '0x4 3585-15x20'
      - series: 'nova_kms_gate_grace_left_seconds{cluster="c",instance="b"}'
        values: '0x25'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsChainGrace",alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsChainGrace",alertstate="firing",severity="critical",cluster="c",instance="a"}'
            value: 1

  - name: one provider stops while another answers
    interval: 1m
    input_series:
      - series: 'nova_kms_chain_provider_requests_total{cluster="c",instance="a",provider="up",result="answered"}'
        values: '0+8x45'
      - series: 'nova_kms_chain_provider_requests_total{cluster="c",instance="a",provider="down",result="answered"}'
        values: '0+8x10 80x35'
      - series: 'nova_kms_chain_provider_requests_total{cluster="c",instance="a",provider="down",result="timed_out"}'
        values: '0x10 0+2x35'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsProviderDown",alertstate="firing"}
        eval_time: 35m
      - expr: ALERTS{alertname="KmsProviderDown",alertstate="firing"}
        eval_time: 42m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsProviderDown",alertstate="firing",severity="warning",cluster="c",instance="a",provider="down",result="answered"}'
            value: 1

  - name: a provider that the node reports raises one alert, even if it is silent too
    interval: 1m
    input_series:
      - series: 'nova_kms_findings{cluster="c",instance="a",code="provider_down",severity="warning"}'
        values: '1x45'
      - series: 'nova_kms_chain_provider_requests_total{cluster="c",instance="a",provider="down",result="answered"}'
        values: '80x45'
    promql_expr_test:
      - expr: ALERTS{alertname=~"KmsProviderDown|KmsFinding",alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsProviderDown",alertstate="firing",severity="warning",cluster="c",instance="a",code="provider_down"}'
            value: 1

  - name: a chain that fails, and one that stands still
    interval: 15s
    input_series:
      - series: 'nova_kms_chain_request_duration_seconds_count{cluster="c",instance="a",result="answered"}'
        values: '0+2x40'
      - series: 'nova_kms_chain_request_duration_seconds_count{cluster="c",instance="a",result="timed_out"}'
        values: '0+1x40'
      - series: 'nova_kms_chain_request_duration_seconds_count{cluster="c",instance="b",result="answered"}'
        values: '0+9x40'
      - series: 'nova_kms_chain_request_duration_seconds_count{cluster="c",instance="b",result="refused"}'
        values: '0+1x40'
      - series: 'nova_kms_chain_head_timestamp_seconds{cluster="c",instance="a"}'
        values: '1x80'
      - series: 'nova_kms_chain_head_timestamp_seconds{cluster="c",instance="b"}'
        values: '0+15x80'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsChainFailing",alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsChainFailing",alertstate="firing",severity="warning",cluster="c",instance="a"}'
            value: 1
      - expr: ALERTS{alertname="KmsChainStale",alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsChainStale",alertstate="firing",severity="warning",cluster="c",instance="a"}'
            value: 1

  - name: peers that can't be reached, are rejected, or can't be pushed to
    interval: 1m
    input_series:
      - series: 'nova_kms_peers{cluster="c",instance="a",state="unreachable"}'
        values: '1x30'
      - series: 'nova_kms_peers{cluster="c",instance="a",state="rejected"}'
        values: '2x30'
      - series: 'nova_kms_peers{cluster="c",instance="a",state="unusable"}'
        values: '1x30'
      # Not asked yet, after a start.
      - series: 'nova_kms_peers{cluster="c",instance="b",state="unknown"}'
        values: '2x2 0x28'
      - series: 'nova_kms_peers{cluster="c",instance="a",state="serving"}'
        values: '5x30'
      - series: 'nova_kms_peer_push_failing{cluster="c",instance="a",peer="0xb"}'
        values: '1x30'
      # A peer that was away for a moment.
      - series: 'nova_kms_peer_push_failing{cluster="c",instance="a",peer="0xd"}'
        values: '1x5 0x25'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsPeersUnreachable",alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsPeersUnreachable",alertstate="firing",severity="warning",cluster="c",instance="a",state="unreachable"}'
            value: 1
      - expr: ALERTS{alertname="KmsPeerRejected",alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsPeerRejected",alertstate="firing",severity="warning",cluster="c",instance="a",state="rejected"}'
            value: 1
      - expr: ALERTS{alertname="KmsMemberUnusable",alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsMemberUnusable",alertstate="firing",severity="warning",cluster="c",instance="a"}'
            value: 1
      - expr: ALERTS{alertname="KmsPushFailing",alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsPushFailing",alertstate="firing",severity="warning",cluster="c",instance="a",peer="0xb"}'
            value: 1

  - name: a lag that grows is told, and one that is caught up with is not
    interval: 1m
    input_series:
      - series: 'nova_kms_peer_push_lag_records{cluster="c",instance="a",peer="0xb"}'
        values: '0+200x60'
      - series: 'nova_kms_peer_push_lag_records{cluster="c",instance="a",peer="0xd"}'
        values: '90000-1000x60'
      - series: 'nova_kms_peer_records_rejected_total{cluster="c",instance="a",peer="0xb"}'
        values: '0x10 3x50'
      - series: 'nova_kms_peer_records_skipped_total{cluster="c",instance="a",peer="0xb"}'
        values: '0x60'
      - series: 'nova_kms_peer_records_rejected_total{cluster="c",instance="a",peer="0xd"}'
        values: '7x60'
      - series: 'nova_kms_peer_records_skipped_total{cluster="c",instance="a",peer="0xd"}'
        values: '0x60'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsPushLagGrowing",alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsPushLagGrowing",alertstate="firing",severity="warning",cluster="c",instance="a",peer="0xb"}'
            value: 1
      - expr: ALERTS{alertname="KmsRecordsNotTaken",alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsRecordsNotTaken",alertstate="firing",severity="warning",cluster="c",instance="a",peer="0xb"}'
            value: 1

  - name: a node whose writes too few members hold is told of, and one with a rare late write is not
    interval: 1m
    input_series:
      - series: 'nova_kms_write_duration_seconds_count{cluster="c",instance="cut-off",result="replicated"}'
        values: '0x20'
      - series: 'nova_kms_write_duration_seconds_count{cluster="c",instance="cut-off",result="not_replicated"}'
        values: '0+2x20'
      - series: 'nova_kms_write_duration_seconds_count{cluster="c",instance="well",result="replicated"}'
        values: '0+1000x20'
      - series: 'nova_kms_write_duration_seconds_count{cluster="c",instance="well",result="not_replicated"}'
        values: '0+1x20'
      - series: 'nova_kms_write_duration_seconds_count{cluster="c",instance="idle",result="replicated"}'
        values: '0x20'
      - series: 'nova_kms_write_duration_seconds_count{cluster="c",instance="idle",result="not_replicated"}'
        values: '0x20'
    promql_expr_test:
      - expr: sum by (instance) (ALERTS{alertname="KmsWritesNotReplicated",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{instance="cut-off"}'
            value: 1

  - name: reads that stay undecided are told at once, a node that has not caught up after a while
    interval: 1m
    input_series:
      - series: 'nova_kms_lookup_duration_seconds_count{cluster="c",instance="behind",result="undecided"}'
        values: '0+1x20'
      - series: 'nova_kms_lookup_duration_seconds_count{cluster="c",instance="well",result="undecided"}'
        values: '3x20'
      - series: 'nova_kms_vouching{cluster="c",instance="behind"}'
        values: '0x20'
      - series: 'nova_kms_vouching{cluster="c",instance="restarted"}'
        values: '1x3 0x3 1x14'
      - series: 'nova_kms_vouching{cluster="c",instance="well"}'
        values: '1x20'
    promql_expr_test:
      - expr: sum by (instance) (ALERTS{alertname="KmsReadsUndecided",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - labels: '{instance="behind"}'
            value: 1
      - expr: sum by (instance) (ALERTS{alertname="KmsNotVouching",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: sum by (instance) (ALERTS{alertname="KmsNotVouching",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - labels: '{instance="behind"}'
            value: 1

  - name: a cluster without a majority names its dead records, and a node that is cut off names none
    interval: 1m
    input_series:
      - series: 'nova_kms_majority_available{cluster="stopped",instance="a"}'
        values: '0x10'
      - series: 'nova_kms_peer_unreachable{cluster="stopped",instance="a",peer="0xdead",record="7"}'
        values: '1x10'
      - series: 'nova_kms_peer_unreachable{cluster="stopped",instance="a",peer="0xb",record="8"}'
        values: '0x10'
      - series: 'nova_kms_majority_available{cluster="split",instance="cut off"}'
        values: '0x10'
      - series: 'nova_kms_majority_available{cluster="split",instance="well"}'
        values: '1x10'
      - series: 'nova_kms_peer_unreachable{cluster="split",instance="cut off",peer="0xc",record="9"}'
        values: '1x10'
    promql_expr_test:
      - expr: sum by (cluster) (ALERTS{alertname="KmsNoMajority",alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{cluster="stopped"}'
            value: 1
      - expr: sum by (peer, record) (ALERTS{alertname="KmsRecordBlocksMajority",alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - labels: '{peer="0xdead",record="7"}'
            value: 1

  - name: a membership change that stays pending is reported, and one that settles is not
    interval: 1m
    input_series:
      - series: 'nova_kms_membership_settled{cluster="c",instance="pending"}'
        values: '0x20'
      - series: 'nova_kms_membership_settled{cluster="c",instance="settles"}'
        values: '0x2 1x18'
    promql_expr_test:
      - expr: sum by (instance) (ALERTS{alertname="KmsMembershipNotSettled",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - labels: '{instance="pending"}'
            value: 1

  - name: values that can be replaced beside an older member are told of, and a start is not
    interval: 1m
    input_series:
      - series: 'nova_kms_create_only_unprotected_by{cluster="c",instance="beside"}'
        values: '1x20'
      - series: 'nova_kms_create_only_unprotected_by{cluster="c",instance="starts"}'
        values: '2x2 0x18'
    promql_expr_test:
      - expr: sum by (instance) (ALERTS{alertname="KmsKeysNotProtected",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - labels: '{instance="beside"}'
            value: 1

  - name: copies that stay different are told of, and those that differ while apps write are not
    interval: 1m
    input_series:
      - series: 'nova_kms_repair_differing_peers{cluster="still",instance="differs"}'
        values: '1x40'
      - series: 'nova_kms_repair_differing_peers{cluster="still",instance="repaired"}'
        values: '1x10 0x30'
      - series: 'nova_kms_repair_differing_peers{cluster="busy",instance="busy"}'
        values: '1x40'
      - series: 'nova_kms_write_duration_seconds_count{cluster="busy",instance="busy",result="replicated"}'
        values: '0+60x40'
      - series: 'nova_kms_repair_failing_peers{cluster="busy",instance="cut off"}'
        values: '1x40'
    promql_expr_test:
      - expr: sum by (instance) (ALERTS{alertname="KmsCopiesDiffer",alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - labels: '{instance="cut off"}'
            value: 1
          - labels: '{instance="differs"}'
            value: 1

  - name: a clock that is wrong shows on records, on peers' proofs and on ticks
    interval: 1m
    input_series:
      - series: 'nova_kms_merge_records_total{cluster="c",instance="records",outcome="future_timestamp"}'
        values: '0x5 1x20'
      - series: 'nova_kms_refusals_total{cluster="c",instance="proofs",caller="peer",reason="proof_wrong_time"}'
        values: '0x5 1x20'
      - series: 'nova_kms_refusals_total{cluster="c",instance="apps",caller="app",reason="proof_wrong_time"}'
        values: '0x5 1x20'
      - series: 'nova_kms_tick_last_timestamp_seconds{cluster="c",instance="ahead"}'
        values: '45+60x20'
      - series: 'nova_kms_tick_last_timestamp_seconds{cluster="c",instance="right"}'
        values: '0+60x20'
      - series: 'nova_kms_clock_offset_seconds{cluster="c",instance="behind"}'
        values: '0-1x20'
      - series: 'nova_kms_clock_offset_seconds{cluster="c",instance="right"}'
        values: '1x20'
    promql_expr_test:
      - expr: sum by (instance) (ALERTS{alertname="KmsClockSkew",alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{instance="records"}'
            value: 1
          - labels: '{instance="proofs"}'
            value: 1
          - labels: '{instance="ahead"}'
            value: 1
          - labels: '{instance="behind"}'
            value: 1

  - name: two versions for hours are an upgrade that was left
    interval: 1m
    input_series:
      - series: 'nova_kms_build_info{cluster="c",instance="a",version="1.0.0",java="17"}'
        values: '1x400'
      - series: 'nova_kms_build_info{cluster="c",instance="b",version="1.1.0",java="17"}'
        values: '1x400'
      - series: 'nova_kms_build_info{cluster="other",instance="z",version="1.1.0",java="17"}'
        values: '1x400'
      - series: 'nova_kms_build_info{cluster="other",instance="y",version="1.1.0",java="21"}'
        values: '1x400'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsVersionsDiffer",alertstate="firing"}
        eval_time: 350m
        exp_samples: []
      - expr: ALERTS{alertname="KmsVersionsDiffer",alertstate="firing"}
        eval_time: 361m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsVersionsDiffer",alertstate="firing",severity="info",cluster="c"}'
            value: 1

  - name: an open node that fails its apps is told, a closed one is not
    interval: 15s
    input_series:
      - series: 'nova_kms_gate_state{cluster="c",instance="a",state="open"}'
        values: '1x60'
      - series: 'nova_kms_gate_state{cluster="c",instance="b",state="open"}'
        values: '0x60'
      - series: 'nova_kms_gate_state{cluster="c",instance="d",state="open"}'
        values: '1x60'
      - series: 'nova_kms_http_request_duration_seconds_count{cluster="c",instance="a",method="GET",route="/kms/data",status="200"}'
        values: '0+90x60'
      - series: 'nova_kms_http_request_duration_seconds_count{cluster="c",instance="a",method="GET",route="/kms/data",status="500"}'
        values: '0+10x60'
      - series: 'nova_kms_app_requests_failed_total{cluster="c",instance="a",status="500"}'
        values: '0+10x60'
      - series: 'nova_kms_http_request_duration_seconds_count{cluster="c",instance="b",method="GET",route="/kms/data",status="503"}'
        values: '0+90x60'
      - series: 'nova_kms_app_requests_failed_total{cluster="c",instance="b",status="503"}'
        values: '0+90x60'
      # Full is not failed. One burst, of which the series of its requests begins.
      - series: 'nova_kms_http_request_duration_seconds_count{cluster="c",instance="d",method="PUT",route="/kms/data",status="507"}'
        values: '_x30 90x30'
      - series: 'nova_kms_app_requests_failed_total{cluster="c",instance="d",status="507"}'
        values: '0x30 90x30'
      - series: 'nova_kms_http_request_duration_seconds_bucket{cluster="c",instance="a",method="GET",route="/kms/data",status="200",le="1.0"}'
        values: '0+90x80'
      - series: 'nova_kms_http_request_duration_seconds_bucket{cluster="c",instance="a",method="GET",route="/kms/data",status="200",le="2.5"}'
        values: '0+100x80'
      - series: 'nova_kms_http_request_duration_seconds_bucket{cluster="c",instance="a",method="GET",route="/kms/data",status="200",le="+Inf"}'
        values: '0+100x80'
      - series: 'nova_kms_http_request_duration_seconds_bucket{cluster="c",instance="d",method="GET",route="/kms/data",status="200",le="1.0"}'
        values: '0+100x80'
      - series: 'nova_kms_http_request_duration_seconds_bucket{cluster="c",instance="d",method="GET",route="/kms/data",status="200",le="+Inf"}'
        values: '0+100x80'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsRequestsFailing",alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsRequestsFailing",alertstate="firing",severity="critical",cluster="c",instance="a"}'
            value: 1
      - expr: ALERTS{alertname="KmsRequestsSlow",alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsRequestsSlow",alertstate="firing",severity="warning",cluster="c",instance="a"}'
            value: 1
      - expr: ALERTS{alertname="KmsWritesRefusedForSpace",alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsWritesRefusedForSpace",alertstate="firing",severity="warning",cluster="c"}'
            value: 1

  - name: one denial by a key policy is reported for a quarter of an hour
    interval: 1m
    input_series:
      - series: 'nova_kms_policy_denied_total{cluster="c",instance="a",part="allow"}'
        values: '0x5 1x30'
      - series: 'nova_kms_policy_denied_total{cluster="c",instance="a",part="callers"}'
        values: '0x35'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsPolicyDenied",alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsPolicyDenied",alertstate="firing",severity="warning",cluster="c",part="allow"}'
            value: 1
      - expr: ALERTS{alertname="KmsPolicyDenied",alertstate="firing"}
        eval_time: 30m
        exp_samples: []

  - name: an exceeded budget is reported like a denial
    interval: 1m
    input_series:
      - series: 'nova_kms_budget_exceeded_total{cluster="c",instance="a"}'
        values: '0x5 1x30'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsPolicyDenied",alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsPolicyDenied",alertstate="firing",severity="warning",cluster="c",part="budgets"}'
            value: 1

  - name: many more refusals than usual are a surge, as many as always are not
    interval: 1m
    input_series:
      - series: 'nova_kms_refusals_total{cluster="c",instance="a",caller="app",reason="proof_invalid"}'
        values: '0x300 0+300x20'
      - series: 'nova_kms_refusals_total{cluster="c",instance="a",caller="app",reason="not_registered"}'
        values: '0+300x320'
      # A closed node refuses everybody.
      - series: 'nova_kms_refusals_total{cluster="c",instance="a",caller="app",reason="gate_closed"}'
        values: '0x300 0+300x20'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsRefusalsSurge",alertstate="firing"}
        eval_time: 312m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsRefusalsSurge",alertstate="firing",severity="warning",cluster="c",caller="app",reason="proof_invalid"}'
            value: 1

  - name: requests for which there is no memory, and those of a client that has its share
    interval: 1m
    input_series:
      - series: 'nova_kms_exchanges_failed_total{cluster="c",instance="full",cause="memory"}'
        values: '0+60x30'
      - series: 'nova_kms_exchanges_failed_total{cluster="c",instance="well",cause="share"}'
        values: '0+60x30'
      - series: 'nova_kms_exchanges_failed_total{cluster="c",instance="well",cause="memory"}'
        values: '0x10 1x20'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsRequestsWithoutMemory",alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsRequestsWithoutMemory",alertstate="firing",severity="warning",cluster="c",instance="full"}'
            value: 1

  - name: apps, memory and libraries
    interval: 1m
    input_series:
      - series: 'nova_kms_store_apps{cluster="c",instance="a",fullness="nearly_full"}'
        values: '2x30'
      - series: 'nova_kms_store_apps{cluster="c",instance="b",fullness="nearly_full"}'
        values: '2x30'
      - series: 'nova_kms_store_apps{cluster="c",instance="b",fullness="under_95"}'
        values: '9x30'
      # The first is over 90 %, with what is set aside; the second is not.
      - series: 'nova_kms_store_bytes{cluster="c",instance="a"}'
        values: '800x30'
      - series: 'nova_kms_store_set_aside_bytes{cluster="c",instance="a"}'
        values: '101x30'
      - series: 'nova_kms_store_limit_bytes{cluster="c",instance="a"}'
        values: '1000x30'
      - series: 'nova_kms_store_bytes{cluster="c",instance="b"}'
        values: '1100x30'
      - series: 'nova_kms_store_history_bytes{cluster="c",instance="b"}'
        values: '200x30'
      - series: 'nova_kms_store_set_aside_bytes{cluster="c",instance="b"}'
        values: '0x30'
      - series: 'nova_kms_store_limit_bytes{cluster="c",instance="b"}'
        values: '1000x30'
      - series: 'jvm_memory_used_bytes{job="nova-kms",cluster="c",instance="a",area="heap",id="G1 Eden Space"}'
        values: '50x30'
      - series: 'jvm_memory_used_bytes{job="nova-kms",cluster="c",instance="a",area="heap",id="G1 Old Gen"}'
        values: '900x30'
      - series: 'jvm_memory_max_bytes{job="nova-kms",cluster="c",instance="a",area="heap",id="G1 Eden Space"}'
        values: '-1x30'
      - series: 'jvm_memory_max_bytes{job="nova-kms",cluster="c",instance="a",area="heap",id="G1 Old Gen"}'
        values: '1000x30'
      # It is full at times, as heaps are.
      - series: 'jvm_memory_used_bytes{job="nova-kms",cluster="c",instance="b",area="heap",id="G1 Old Gen"}'
        values: '950 300 950 950 950 950 300 950 950 950 950 300 950 950 950 950 300 950 950 950 950 300'
      - series: 'jvm_memory_max_bytes{job="nova-kms",cluster="c",instance="b",area="heap",id="G1 Old Gen"}'
        values: '1000x30'
      - series: 'nova_kms_crypto_native{cluster="c",instance="a",part="secp256k1"}'
        values: '0x30'
      - series: 'nova_kms_crypto_native{cluster="c",instance="a",part="p384_and_aes"}'
        values: '1x30'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsAppNearlyFull",alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsAppNearlyFull",alertstate="firing",severity="warning",cluster="c"}'
            value: 1
      - expr: ALERTS{alertname="KmsStoreNearlyFull",alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsStoreNearlyFull",alertstate="firing",severity="critical",cluster="c",instance="a"}'
            value: 1
      - expr: ALERTS{alertname="KmsMemoryNearlyFull",alertstate="firing"}
        eval_time: 18m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsMemoryNearlyFull",alertstate="firing",severity="critical",cluster="c",instance="a"}'
            value: 1
      - expr: ALERTS{alertname="KmsCryptoFallback",alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsCryptoFallback",alertstate="firing",severity="info",cluster="c",instance="a",part="secp256k1"}'
            value: 1

  - name: nodes that refuse others the secret, or can't prove their own image
    interval: 15s
    input_series:
      - series: 'nova_kms_attestations_total{cluster="c",instance="strict",side="request",result="not_allowed"}'
        values: '0x20 1x40'
      - series: 'nova_kms_attestations_total{cluster="c",instance="strict",side="request",result="allowed"}'
        values: '0+1x60'
      - series: 'nova_kms_attestation_required{cluster="c",instance="strict"}'
        values: '1x60'
      - series: 'nova_kms_attestation_image_known{cluster="c",instance="strict"}'
        values: '1x60'
      - series: 'nova_kms_attestations_total{cluster="c",instance="looks",side="request",result="missing"}'
        values: '0+1x60'
      - series: 'nova_kms_attestation_required{cluster="c",instance="looks"}'
        values: '0x60'
      - series: 'nova_kms_attestation_image_known{cluster="c",instance="looks"}'
        values: '0x60'
      - series: 'nova_kms_attestation_required{cluster="c",instance="mute"}'
        values: '1x60'
      - series: 'nova_kms_attestation_image_known{cluster="c",instance="mute"}'
        values: '0x60'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsSecretRefused",alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertname="KmsSecretRefused",alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsSecretRefused",alertstate="firing",severity="warning",cluster="c",instance="strict"}'
            value: 1
      - expr: ALERTS{alertname="KmsImageNotProven",alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsImageNotProven",alertstate="firing",severity="warning",cluster="c",instance="mute"}'
            value: 1

  - name: custody that was never rehearsed, long ago, or has no file
    interval: 15s
    input_series:
      - series: 'nova_kms_custody_custodians{cluster="never",instance="a"}'
        values: '3x120'
      - series: 'nova_kms_custody_custodians{cluster="old",instance="b"}'
        values: '3x120'
      - series: 'nova_kms_custody_rehearsal_timestamp_seconds{cluster="old",instance="b"}'
        values: '-7776000x120'
      - series: 'nova_kms_custody_custodians{cluster="new",instance="d"}'
        values: '3x120'
      - series: 'nova_kms_custody_custodians{cluster="new",instance="e"}'
        values: '3x120'
      # The node that was asked is gone; its last word counts.
      - series: 'nova_kms_custody_rehearsal_timestamp_seconds{cluster="new",instance="d"}'
        values: '-7000000x20 _x100'
      - series: 'nova_kms_custody_custodians{cluster="off",instance="f"}'
        values: '0x120'
      - series: 'nova_kms_gate_state{cluster="new",instance="d",state="open"}'
        values: '1x120'
      - series: 'nova_kms_gate_state{cluster="new",instance="e",state="open"}'
        values: '1x120'
      - series: 'nova_kms_gate_state{cluster="old",instance="b",state="open"}'
        values: '0x120'
      - series: 'nova_kms_gate_state{cluster="off",instance="f",state="open"}'
        values: '1x120'
      - series: 'nova_kms_custody_file_timestamp_seconds{cluster="new",instance="d"}'
        values: '1x120'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsCustodyNotRehearsed",alertstate="firing"}
        eval_time: 14m
        exp_samples: []
      - expr: ALERTS{alertname="KmsCustodyNotRehearsed",alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsCustodyNotRehearsed",alertstate="firing",severity="warning",cluster="never"}'
            value: 1
          - labels: 'ALERTS{alertname="KmsCustodyNotRehearsed",alertstate="firing",severity="warning",cluster="old"}'
            value: 1
      - expr: ALERTS{alertname="KmsCustodyFileMissing",alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsCustodyFileMissing",alertstate="firing",severity="warning",cluster="new",instance="e"}'
            value: 1

  - interval: 1m
    name: rotations that are not finished
    input_series:
      - series: 'nova_kms_rotation_state{cluster="forgotten",instance="a",state="prepared"}'
        values: '1x70'
      - series: 'nova_kms_rotation_state{cluster="interrupted",instance="a",state="held"}'
        values: '1x70'
      - series: 'nova_kms_rotation_state{cluster="committed",instance="a",state="prepared"}'
        values: '1x30 0x40'
      - series: 'nova_kms_rotation_state{cluster="aborted",instance="a",state="cancelled"}'
        values: '1x70'
      - series: 'nova_kms_journal_rewrite_state{cluster="c",instance="stuck",state="rewriting"}'
        values: '1x70'
      - series: 'nova_kms_journal_rewrite_state{cluster="c",instance="quick",state="rewriting"}'
        values: '1x10 0x60'
      - series: 'nova_kms_journal_rewrite_state{cluster="c",instance="quick",state="complete"}'
        values: '0x10 1x60'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsRotationNotCommitted",alertstate="firing"}
        eval_time: 59m
        exp_samples: []
      - expr: ALERTS{alertname="KmsRotationNotCommitted",alertstate="firing"}
        eval_time: 65m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsRotationNotCommitted",alertstate="firing",severity="warning",cluster="forgotten"}'
            value: 1
          - labels: 'ALERTS{alertname="KmsRotationNotCommitted",alertstate="firing",severity="warning",cluster="interrupted"}'
            value: 1
      - expr: ALERTS{alertname="KmsJournalNotRewritten",alertstate="firing"}
        eval_time: 29m
        exp_samples: []
      - expr: ALERTS{alertname="KmsJournalNotRewritten",alertstate="firing"}
        eval_time: 35m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsJournalNotRewritten",alertstate="firing",severity="warning",cluster="c",instance="stuck"}'
            value: 1

  - interval: 1m
    name: an unrelated master secret
    input_series:
      - series: 'nova_kms_secret_replaced{cluster="c",instance="replaced"}'
        values: '0 1 1'
      - series: 'nova_kms_secret_replaced{cluster="c",instance="intact"}'
        values: '0 0 0'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsSecretReplaced",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsSecretReplaced",alertstate="firing",severity="critical",cluster="c",instance="replaced"}'
            value: 1

  # These cases share one test, because evaluating a whole day is slow.
  - interval: 4m
    name: custody files after a rotation, and a backup job that never succeeds
    input_series:
      - series: 'nova_kms_secret_generation{cluster="outdated",instance="a"}'
        values: '2x370'
      - series: 'nova_kms_custody_custodians{cluster="outdated",instance="a"}'
        values: '3x370'
      - series: 'nova_kms_custody_rehearsal_generation{cluster="outdated",instance="a"}'
        values: '1x370'
      - series: 'nova_kms_secret_generation{cluster="never",instance="a"}'
        values: '1x370'
      - series: 'nova_kms_custody_custodians{cluster="never",instance="a"}'
        values: '3x370'
      - series: 'nova_kms_secret_generation{cluster="restarted",instance="a"}'
        values: '1x370'
      - series: 'nova_kms_custody_custodians{cluster="restarted",instance="a"}'
        values: '3x370'
      - series: 'nova_kms_custody_rehearsal_generation{cluster="restarted",instance="a"}'
        values: '0x10 1x10'
      - series: 'nova_kms_secret_generation{cluster="unrotated",instance="a"}'
        values: '0x370'
      - series: 'nova_kms_custody_custodians{cluster="unrotated",instance="a"}'
        values: '3x370'
      - series: 'nova_kms_secret_generation{cluster="off",instance="a"}'
        values: '1x370'
      - series: 'nova_kms_custody_custodians{cluster="off",instance="a"}'
        values: '0x370'
      - series: 'nova_kms_backup_timestamp_seconds{cluster="never",instance="a"}'
        values: 'NaN NaN'
      - series: 'nova_kms_backup_timestamp_seconds{cluster="daily",instance="restarted"}'
        values: 'NaN _x124 30000 NaN'
      - series: 'nova_kms_backup_timestamp_seconds{cluster="daily",instance="b"}'
        values: 'NaN NaN'
      - series: 'nova_kms_backup_timestamp_seconds{cluster="new",instance="a"}'
        values: '_x124 NaN'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsCustodyFileOutdated",alertstate="firing"}
        eval_time: 23h
        exp_samples: []
      - expr: ALERTS{alertname="KmsCustodyFileOutdated",alertstate="firing"}
        eval_time: 24h10m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsCustodyFileOutdated",alertstate="firing",severity="warning",cluster="outdated"}'
            value: 1
          - labels: 'ALERTS{alertname="KmsCustodyFileOutdated",alertstate="firing",severity="warning",cluster="never"}'
            value: 1
      - expr: ALERTS{alertname="KmsBackupOld",alertstate="firing"}
        eval_time: 26h20m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsBackupOld",alertstate="firing",severity="warning",cluster="never"}'
            value: 1

  - interval: 15s
    name: journals that don't write
    input_series:
      - series: 'nova_kms_journal_state{cluster="main",instance="full",state="full"}'
        values: '0x8 1x40'
      - series: 'nova_kms_journal_state{cluster="main",instance="full",state="open"}'
        values: '1x8 0x40'
      - series: 'nova_kms_journal_state{cluster="main",instance="broken",state="failed"}'
        values: '1x48'
      - series: 'nova_kms_journal_state{cluster="main",instance="good",state="open"}'
        values: '1x48'
      - series: 'nova_kms_journal_state{cluster="main",instance="good",state="failed"}'
        values: '0x48'
      - series: 'nova_kms_journal_queued_records{cluster="main",instance="slow"}'
        values: '7x48'
      - series: 'nova_kms_journal_sync_timestamp_seconds{cluster="main",instance="slow"}'
        values: '0x48'
      # Much waits, and much is written.
      - series: 'nova_kms_journal_queued_records{cluster="main",instance="busy"}'
        values: '7x48'
      - series: 'nova_kms_journal_sync_timestamp_seconds{cluster="main",instance="busy"}'
        values: '0+15x48'
      # It was idle for long.
      - series: 'nova_kms_journal_queued_records{cluster="main",instance="idle"}'
        values: '0x48'
      - series: 'nova_kms_journal_sync_timestamp_seconds{cluster="main",instance="idle"}'
        values: '0x48'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsJournalNotWriting",alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsJournalNotWriting",alertstate="firing",severity="critical",cluster="main",instance="broken"}'
            value: 1
      - expr: ALERTS{alertname="KmsJournalNotWriting",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsJournalNotWriting",alertstate="firing",severity="critical",cluster="main",instance="broken"}'
            value: 1
          - labels: 'ALERTS{alertname="KmsJournalNotWriting",alertstate="firing",severity="critical",cluster="main",instance="full"}'
            value: 1
      - expr: ALERTS{alertname="KmsJournalLagging",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsJournalLagging",alertstate="firing",severity="warning",cluster="main",instance="slow"}'
            value: 1

  - interval: 15s
    name: disks that hang or are slow
    input_series:
      - series: 'nova_kms_disk_state{cluster="main",instance="hung",state="stalled"}'
        values: '1x48'
      - series: 'nova_kms_disk_state{cluster="main",instance="slow",state="slow"}'
        values: '1x48'
      - series: 'nova_kms_disk_state{cluster="main",instance="brief",state="stalled"}'
        values: '0x22 1x1 0x24'
      - series: 'nova_kms_disk_state{cluster="main",instance="good",state="working"}'
        values: '1x48'
    promql_expr_test:
      - expr: ALERTS{alertname=~"KmsDiskStalled|KmsDiskSlow",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsDiskStalled",alertstate="firing",severity="critical",cluster="main",instance="hung"}'
            value: 1
          - labels: 'ALERTS{alertname="KmsDiskSlow",alertstate="firing",severity="warning",cluster="main",instance="slow"}'
            value: 1

  - name: certificates that expire, and a key store that cannot be loaded
    interval: 1m
    input_series:
      - series: 'nova_kms_tls_certificate_expiry_timestamp_seconds{cluster="main",instance="soon"}'
        values: '86400x30'
      - series: 'nova_kms_tls_certificate_expiry_timestamp_seconds{cluster="main",instance="good"}'
        values: '7776000x30'
      # Scrapes fail from the expiry on.
      - series: 'nova_kms_tls_certificate_expiry_timestamp_seconds{cluster="main",instance="expired"}'
        values: '300x4 stale'
      - series: 'nova_kms_tls_certificate_expiry_timestamp_seconds{cluster="main",instance="renewed"}'
        values: '300x8 7776000x22'
      - series: 'nova_kms_tls_certificate_expiry_timestamp_seconds{cluster="main",instance="plain"}'
        values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN'
      - series: 'nova_kms_tls_reload_failed{cluster="main",instance="soon"}'
        values: '1x30'
      - series: 'nova_kms_tls_reload_failed{cluster="main",instance="good"}'
        values: '0x30'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsCertificateExpiresSoon",alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsCertificateExpiresSoon",alertstate="firing",severity="warning",cluster="main",instance="soon"}'
            value: 1
      - expr: ALERTS{alertname="KmsCertificateExpired",alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsCertificateExpired",alertstate="firing",severity="critical",cluster="main",instance="expired"}'
            value: 1
      - expr: ALERTS{alertname="KmsCertificateNotLoaded",alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsCertificateNotLoaded",alertstate="firing",severity="warning",cluster="main",instance="soon"}'
            value: 1

  - name: a log that is blocked, and one that has lost lines
    interval: 1m
    input_series:
      - series: 'nova_kms_log_failing{cluster="main",instance="blocked",log="general"}'
        values: '1x10'
      - series: 'nova_kms_log_failing{cluster="main",instance="good",log="audit"}'
        values: '0x10'
      - series: 'nova_kms_log_lines_lost_total{cluster="main",instance="good",log="audit"}'
        values: '0x10'
      - series: 'nova_kms_log_lines_lost_total{cluster="main",instance="full",log="audit"}'
        values: '0x3 7x7'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsLogNotWritten",alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsLogNotWritten",alertstate="firing",severity="warning",cluster="main",instance="blocked",log="general"}'
            value: 1
          - labels: 'ALERTS{alertname="KmsLogNotWritten",alertstate="firing",severity="warning",cluster="main",instance="full",log="audit"}'
            value: 1

  - name: a cluster whose backups stopped, one that makes them, and one that never did
    interval: 5m
    input_series:
      - series: 'nova_kms_backup_timestamp_seconds{cluster="stopped",instance="restarted"}'
        values: '-100000x2'
      - series: 'nova_kms_backup_timestamp_seconds{cluster="daily",instance="a"}'
        values: '-100000x8'
      - series: 'nova_kms_backup_timestamp_seconds{cluster="daily",instance="b"}'
        values: '0x8'
      - series: 'nova_kms_backup_timestamp_seconds{cluster="never",instance="a"}'
        values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsBackupOld",alertstate="firing"}
        eval_time: 35m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsBackupOld",alertstate="firing",severity="warning",cluster="stopped"}'
            value: 1

  - name: the scrape job has another name
    interval: 1m
    input_series:
      - series: 'up{job="kms",instance="a"}'
        values: '1x6'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsNotScraped",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsNotScraped",alertstate="firing",severity="warning",job="nova-kms"}'
            value: 1

  - name: a node cannot monitor its certificate
    interval: 1m
    input_series:
      - series: 'nova_kms_tls_unmonitored{cluster="c",instance="a"}'
        values: '1x6'
      - series: 'nova_kms_tls_unmonitored{cluster="c",instance="b"}'
        values: '0x6'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsCertificateNotMonitored",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsCertificateNotMonitored",alertstate="firing",severity="warning",cluster="c",instance="a"}'
            value: 1

  - name: a short-lived certificate is not reported before its renewal is due
    interval: 1m
    input_series:
      - series: 'nova_kms_tls_certificate_expiry_timestamp_seconds{instance="a"}'
        values: '131400x50'
      - series: 'nova_kms_tls_certificate_renewal_timestamp_seconds{instance="a"}'
        values: '1800x50'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsCertificateExpiresSoon",alertstate="firing"}
        eval_time: 29m
        exp_samples: []
      - expr: ALERTS{alertname="KmsCertificateExpiresSoon",alertstate="firing"}
        eval_time: 50m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsCertificateExpiresSoon",alertstate="firing",severity="warning",instance="a"}'
            value: 1

  - name: findings raise alerts until they end
    interval: 1m
    input_series:
      - series: 'nova_kms_findings{severity="warning",instance="a",code="settings_refused"}'
        values: '1x7 stale'
      - series: 'nova_kms_findings{severity="warning",instance="a",code="members_starting"}'
        values: '1x7 stale'
      - series: 'nova_kms_findings{severity="critical",instance="a",code="url_problem"}'
        values: '1x7 stale'
    promql_expr_test:
      - expr: ALERTS{alertname="KmsCriticalFinding",alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsCriticalFinding",alertstate="firing",severity="critical",instance="a",code="url_problem"}'
            value: 1
      - expr: ALERTS{alertname="KmsFinding",alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - labels: 'ALERTS{alertname="KmsFinding",alertstate="firing",severity="warning",instance="a",code="settings_refused"}'
            value: 1
      - expr: ALERTS{alertname="KmsFinding",alertstate="firing"}
        eval_time: 9m
        exp_samples: []
