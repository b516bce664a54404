# For `promtool test rules`: alerts hold while customers notice a fault, and end soon after it.
rule_files: [../../docs/keyledger.rules.yml]
evaluation_interval: 15s
tests:
  - name: faults that no gauge shows raise alerts, even with one scrape a minute
    interval: 1m
    input_series:
      - {series: 'up{job="keyledger", instance="a"}', values: 1x20}
      - {series: 'keyledger_edge_lease_held{instance="e"}', values: 1x20}
      - {series: 'keyledger_checks_total{instance="e", outcome="valid"}', values: 0+6000x20}
      - {series: 'keyledger_checks_refused_total{instance="e"}', values: 0+6x10 60x9}
      - {series: 'keyledger_checks_late_total{instance="e"}', values: 0+6x10 60x9}
      - {series: 'keyledger_checks_stale_total{instance="e"}', values: 0+1x10 10x9}
      - {series: 'keyledger_checks_total{instance="refuses-all", outcome="valid"}', values: 0x20}
      - {series: 'keyledger_checks_refused_total{instance="refuses-all"}', values: 0+6x10 60x9}
      - {series: 'keyledger_sync_seconds_bucket{instance="a", le="0.05"}', values: 0x10 60+60x9}
      - {series: 'keyledger_sync_seconds_bucket{instance="a", le="0.5"}', values: 0+60x20}
      - {series: 'keyledger_sync_seconds_bucket{instance="a", le="+Inf"}', values: 0+60x20}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="KeyledgerChecksFail"}', value: 2}
          - {labels: '{alertname="KeyledgerChecksSlow"}', value: 1}
          - {labels: '{alertname="KeyledgerStaleAnswers"}', value: 1}
          - {labels: '{alertname="KeyledgerSlowDisk"}', value: 1}
      - {expr: ALERTS, eval_time: 12m, exp_samples: []}

  - name: a burst, rare hang-ups, declines and a short or missing staleFor fire nothing
    interval: 15s
    input_series:
      - {series: 'up{job="keyledger", instance="a"}', values: 1x60}
      - {series: 'keyledger_checks_total{instance="e", outcome="valid"}', values: 0+1500x60}
      - {series: 'keyledger_checks_refused_total{instance="e"}', values: 0x9 500x50}
      - {series: 'keyledger_checks_late_total{instance="e"}', values: 0x9 500x50}
      - {series: 'keyledger_checks_stale_total{instance="e"}', values: 0x9 500x50}
      - {series: 'keyledger_checks_declined_total{instance="e"}', values: 0+500x60}
      - {series: 'keyledger_edge_can_start_from_disk{instance="e"}', values: 0x60}
      - {series: 'keyledger_checks_total{instance="busy", outcome="valid"}', values: 0+150000x60}
      - {series: 'keyledger_checks_refused_total{instance="busy"}', values: 0+1x60}
      - {series: 'keyledger_edge_lease_held{instance="busy"}', values: 1x60}
      - {series: 'keyledger_edge_stale_left_seconds{instance="busy"}', values: 59x60}
      - {series: 'up{job="keyledger-edges", instance="scaled-down"}', values: 1x9 0x3 stale}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[15m])
        eval_time: 15m
        exp_samples: []

  - name: edges warn five minutes before they refuse, and if they can't start
    interval: 15s
    input_series:
      - {series: 'up{job="keyledger", instance="a"}', values: 1x48}
      - {series: 'keyledger_edge_lease_held{instance="e"}', values: 0x44 1x4}
      - {series: 'keyledger_edge_stale_left_seconds{instance="e"}', values: 899-15x44 899x4}
      - {series: 'keyledger_edge_can_start_from_disk{instance="e"}', values: 0x44 1x4}
      - {series: 'up{job="keyledger-edges", instance="starting"}', values: 0x44 1x4}
    alert_rule_test:
      - {eval_time: 9m, alertname: KeyledgerEdgeTimeRunsOut}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="KeyledgerEdgeStale"}', value: 1}
          - {labels: '{alertname="KeyledgerEdgeTimeRunsOut"}', value: 1}
          - {labels: '{alertname="KeyledgerEdgeCannotRestart"}', value: 1}
          - {labels: '{alertname="KeyledgerEdgeDown"}', value: 1}
      - {expr: ALERTS, eval_time: 11m15s, exp_samples: []}

  - name: a stalled disk is named until it returns, but not a slow disk or one long write
    interval: 15s
    input_series:
      - {series: 'keyledger_oldest_write_seconds{instance="stalled"}', values: 0 10+15x3 0x3}
      - {series: 'keyledger_oldest_write_seconds{instance="slow"}', values: 9.9x8}
      - {series: 'keyledger_oldest_write_seconds{instance="once"}', values: 0 12 0x6}
    alert_rule_test:
      - {eval_time: 15s, alertname: KeyledgerWriteUnfinished}
      - eval_time: 30s
        alertname: KeyledgerWriteUnfinished
        exp_alerts:
          - exp_labels: {severity: critical, instance: stalled}
            exp_annotations:
              summary: A write on stalled has waited 25s for the disk
              action: Inspect the disk before any restart; docs/operate/runbooks.md, A disk has stalled.
              runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-disk-has-stalled
      - {eval_time: 75s, alertname: KeyledgerWriteUnfinished}

  - name: all nodes vanish for five minutes, while a light edge stays
    interval: 15s
    input_series:
      - {series: 'up{job="keyledger", instance="a"}', values: 1x3 stale}
      - {series: 'up{job="keyledger", instance="b"}', values: 1x3 stale}
      - {series: 'up{job="keyledger", instance="new"}', values: _x24 1x4}
      - {series: 'up{job="keyledger-edges", instance="e"}', values: 1x28}
    alert_rule_test:
      - {eval_time: 2m45s, alertname: KeyledgerNoTargets}
      - eval_time: 3m
        alertname: KeyledgerNoTargets
        exp_alerts:
          - exp_labels: {severity: critical, job: keyledger}
            exp_annotations:
              summary: Prometheus has no target in the job keyledger
              action: See whether any node runs; docs/operate/runbooks.md, Prometheus has no targets.
              runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#prometheus-has-no-targets
      - {eval_time: 6m, alertname: KeyledgerNoTargets}

  - name: a late first scrape, no light edges and a node that is down don't count as no targets
    interval: 1m
    input_series:
      - {series: 'up{job="keyledger", instance="gone"}', values: _ 1 stale}
      - {series: 'up{job="keyledger", instance="down"}', values: _ 0x9}
    promql_expr_test:
      - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[10m]))
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="KeyledgerDown"}', value: 1}
