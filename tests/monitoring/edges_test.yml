# For `promtool test rules`: the alerts about light edges.
rule_files: [../../docs/keyledger.rules.yml]
evaluation_interval: 15s
tests:
  - name: busy edges, a short interruption and an empty group raise no alert
    interval: 15s
    input_series:
      - {series: 'up{job="keyledger", instance="a"}', values: 1x80}
      - {series: 'keyledger_edges{group="us", state="current"}', values: 9x80}
      - {series: 'keyledger_edges{group="us", state="slow"}', values: 0x9 1x2 0x70}
      - {series: 'keyledger_edges{group="us", state="silent"}', values: 0x9 1x2 0x70}
      - {series: 'keyledger_edges{group="new", state="current"}', values: 0x80}
      - {series: 'keyledger_edges{group="new", state="silent"}', values: 0x80}
      - {series: 'keyledger_edge_lease_held{instance="e"}', values: 1x9 0x2 1x70}
      - {series: 'keyledger_edge_feed_mismatch{instance="e"}', values: 0x80}
      - {series: 'keyledger_edge_feed_lag_seconds{instance="e"}', values: 0.2x80}
      - {series: 'keyledger_edge_unreported_checks{instance="e"}', values: 50000x80}
      - {series: 'keyledger_checks_total{instance="e", outcome="valid"}', values: 0+750000x80}
      - {series: 'keyledger_edge_unreported_checks{instance="quiet"}', values: 0x40 1 0x40}
      - {series: 'keyledger_checks_total{instance="quiet", outcome="valid"}', values: 0x40 1x40}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[20m])
        eval_time: 20m
        exp_samples: []

  - name: each fault raises its alert
    interval: 15s
    input_series:
      - {series: 'up{job="keyledger", instance="a"}', values: 1x80}
      - {series: 'keyledger_edges{group="us", state="current"}', values: 0x80}
      - {series: 'keyledger_edges{group="us", state="silent"}', values: 3x80}
      - {series: 'keyledger_edges{group="eu", state="current"}', values: 5x80}
      - {series: 'keyledger_edges{group="eu", state="slow"}', values: 1x80}
      - {series: 'keyledger_edge_lease_held{instance="e"}', values: 0x80}
      - {series: 'keyledger_edge_feed_mismatch{instance="e"}', values: 1x80}
      - {series: 'keyledger_edge_feed_mismatches_total{instance="recovered"}', values: 0x9 1x70}
      - {series: 'keyledger_edge_feed_lag_seconds{instance="e"}', values: 0+15x80}
      - {series: 'keyledger_edge_unreported_checks{instance="e"}', values: 0+100x80}
      - {series: 'keyledger_checks_total{instance="e", outcome="valid"}', values: 0+100x80}
    promql_expr_test:
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KeyledgerEdgeGroupDown", group="us"}', value: 1}
          - {labels: '{alertname="KeyledgerEdgesSilent", group="us"}', value: 1}
          - {labels: '{alertname="KeyledgerEdgesSlow", group="eu"}', value: 1}
          - {labels: '{alertname="KeyledgerEdgeStale"}', value: 1}
          - {labels: '{alertname="KeyledgerEdgeFeedMismatch"}', value: 2}
          - {labels: '{alertname="KeyledgerEdgeFeedBehind"}', value: 1}
          - {labels: '{alertname="KeyledgerEdgeReportsStuck"}', value: 1}
