# Cases that span a day. promtool evaluates every rule at every interval, so theirs is longer.
rule_files: [../../docs/keyledger.rules.yml]
evaluation_interval: 5m
tests:
  - name: tokens are guessed after a quiet day, and the disk fills up
    interval: 1m
    input_series:
      - {series: 'up{job="keyledger", instance="a"}', values: 1x1460}
      - {series: 'keyledger_checks_total{job="keyledger", outcome="unknown"}', values: 0+6x1440 8640+6000x20}
      - {series: 'keyledger_disk_free_bytes{instance="a"}', values: 1000000-600x1460}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1455m
        exp_samples:
          - {labels: '{alertname="KeyledgerTokensTried"}', value: 1}
          - {labels: '{alertname="KeyledgerDiskFull"}', value: 1}

  - name: statements that stay open or can't be computed, but not a slow end of the month
    interval: 5m
    input_series:
      - {series: 'keyledger_statements_overdue_seconds{instance="stuck"}', values: 0+300x5}
      - {series: 'keyledger_statements_overdue_seconds{instance="busy"}', values: 0 0 0 100 400 0}
      - {series: 'keyledger_statements_unavailable{instance="damaged"}', values: 1x5}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="KeyledgerStatementsOverdue", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{instance="stuck"}', value: 1}
          - {labels: '{instance="damaged"}', value: 1}

  - name: frequent backups that stop are noticed within the hour
    interval: 5m
    input_series:
      - {series: 'keyledger_backup_last_seconds{job="stopped"}', values: 300x12}
      - {series: 'keyledger_backup_interval_seconds{job="stopped"}', values: 300x12}
      - {series: 'keyledger_backup_last_seconds{job="running"}', values: 0+300x12}
      - {series: 'keyledger_backup_interval_seconds{job="running"}', values: 300x12}
      - {series: 'keyledger_backup_last_seconds{job="nightly"}', values: 300x12}
      - {series: 'keyledger_backup_interval_seconds{job="nightly"}', values: 0x12}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="KeyledgerBackupOld", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{job="stopped"}', value: 1}

  - name: backups stop, or never begin, while those of any one node are enough
    interval: 5m
    input_series:
      - {series: 'keyledger_backup_last_seconds{job="stopped"}', values: 3600x345}
      - {series: 'keyledger_backup_last_seconds{job="never"}', values: 0x345}
      - {series: 'keyledger_backup_last_seconds{job="nightly", instance="a"}', values: 0x345}
      - {series: 'keyledger_backup_last_seconds{job="nightly", instance="b"}', values: 3600x300 90000x45}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="KeyledgerBackupOld", alertstate="firing"})
        eval_time: 1650m
        exp_samples:
          - {labels: '{job="never"}', value: 1}
      - expr: count by (job) (ALERTS{alertname="KeyledgerBackupOld", alertstate="firing"})
        eval_time: 1710m
        exp_samples:
          - {labels: '{job="never"}', value: 1}
          - {labels: '{job="stopped"}', value: 1}
