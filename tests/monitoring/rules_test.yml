# For `promtool test rules`: each alert of docs/keyledger.rules.yml fires when it should, and not in
# a healthy cluster.
rule_files: [../../docs/keyledger.rules.yml]
evaluation_interval: 15s
tests:
  - name: a healthy cluster
    interval: 15s
    input_series:
      - {series: 'up{job="keyledger", instance="a"}', values: 1x80}
      - {series: 'keyledger_cluster_current{job="keyledger", instance="a"}', values: 1x80}
      - {series: 'keyledger_cluster_leader{job="keyledger", instance="a"}', values: 1x80}
      - {series: 'keyledger_cluster_leader{job="keyledger", instance="b"}', values: 0x80}
      - {series: 'keyledger_cluster_node_live{job="keyledger", instance="a", node="2"}', values: 1x80}
      - {series: 'keyledger_quarantined{job="keyledger", instance="a"}', values: 0x80}
      - {series: 'keyledger_commands_waiting{job="keyledger", instance="a"}', values: 12x80}
      - {series: 'keyledger_clock_behind_seconds{job="keyledger", instance="a"}', values: 0x80}
      - {series: 'keyledger_sync_seconds_bucket{instance="a", le="0.01"}', values: 0+100x80}
      - {series: 'keyledger_sync_seconds_bucket{instance="a", le="+Inf"}', values: 0+100x80}
      - {series: 'keyledger_checks_total{job="keyledger", outcome="unknown"}', values: 0+150x80}
      - {series: 'keyledger_certificate_end_timestamp_seconds{subject="CN=a"}', values: 7776000x80}
      - {series: 'keyledger_witness_up_to_date{instance="a", witness="w"}', values: 1x80}
      - {series: 'keyledger_disk_level{instance="a"}', values: 0x80}
      - {series: 'keyledger_summary_mismatch{instance="a"}', values: 0x80}
      - {series: 'keyledger_notices_behind_seconds{webhook="w"}', values: 0+15x80}
      - {series: 'keyledger_notices_sent_total{webhook="w", result="failed"}', values: 0+1x80}
      - {series: 'keyledger_notices_sent_total{webhook="w", result="given_up"}', values: 3x80}
      - {series: 'keyledger_sign_ins_total{result="token_rejected"}', values: 0+1x80}
      - {series: 'keyledger_notices_gone{webhook="w"}', values: 0x80}
      - {series: 'keyledger_notices_secret_missing{webhook="w"}', values: 0x80}
      - {series: 'keyledger_disk_free_bytes{instance="a"}', values: 90000000000-1000x80}
    alert_rule_test:
      - {eval_time: 20m, alertname: KeyledgerDown}
      - {eval_time: 20m, alertname: KeyledgerRefusesChecks}
      - {eval_time: 20m, alertname: KeyledgerNoLeader}
      - {eval_time: 20m, alertname: KeyledgerNodeSilent}
      - {eval_time: 20m, alertname: KeyledgerQuarantined}
      - {eval_time: 20m, alertname: KeyledgerTwoLedgers}
      - {eval_time: 20m, alertname: KeyledgerSlowDisk}
      - {eval_time: 20m, alertname: KeyledgerChangesQueueUp}
      - {eval_time: 20m, alertname: KeyledgerClockBehind}
      - {eval_time: 20m, alertname: KeyledgerCertificateExpires}
      - {eval_time: 20m, alertname: KeyledgerWitnessAway}
      - {eval_time: 20m, alertname: KeyledgerTokensTried}
      - {eval_time: 20m, alertname: KeyledgerDiskLow}
      - {eval_time: 20m, alertname: KeyledgerDiskFull}
      - {eval_time: 20m, alertname: KeyledgerSummaryMismatch}
      - {eval_time: 20m, alertname: KeyledgerWebhookBehind}
      - {eval_time: 20m, alertname: KeyledgerNoticeGivenUp}
      - {eval_time: 20m, alertname: KeyledgerProviderUnavailable}
      - {eval_time: 20m, alertname: KeyledgerWebhookGone}
      - {eval_time: 20m, alertname: KeyledgerWebhookSecretMissing}

  - name: all that can go wrong
    interval: 15s
    input_series:
      - {series: 'up{job="keyledger", instance="a"}', values: 0x80}
      - {series: 'keyledger_cluster_current{instance="a"}', values: 0x80}
      - {series: 'keyledger_cluster_leader{job="keyledger", instance="a"}', values: 0x80}
      - {series: 'keyledger_cluster_leader{job="keyledger", instance="b"}', values: 0x80}
      - {series: 'keyledger_cluster_node_live{instance="a", node="2"}', values: 0x80}
      - {series: 'keyledger_quarantined{instance="a"}', values: 1x80}
      - {series: 'keyledger_cluster_other_ledger{instance="a", node="9", peer="b"}', values: 1x80}
      - {series: 'keyledger_sync_seconds_bucket{instance="a", le="0.05"}', values: 0x80}
      - {series: 'keyledger_sync_seconds_bucket{instance="a", le="0.1"}', values: 0+100x80}
      - {series: 'keyledger_sync_seconds_bucket{instance="a", le="+Inf"}', values: 0+100x80}
      - {series: 'keyledger_commands_waiting{instance="a"}', values: 5000x80}
      - {series: 'keyledger_clock_behind_seconds{instance="a"}', values: 30x80}
      - {series: 'keyledger_clock_jump_held_seconds{instance="a"}', values: 30x80}
      - {series: 'keyledger_certificate_end_timestamp_seconds{subject="CN=a"}', values: 86400x80}
      - {series: 'keyledger_witness_up_to_date{instance="a", witness="w"}', values: 0x80}
      - {series: 'keyledger_disk_level{instance="a"}', values: 1x80}
      - {series: 'keyledger_summary_mismatch{instance="a"}', values: 2x80}
      - {series: 'keyledger_notices_behind_seconds{webhook="w"}', values: 3600+15x80}
      - {series: 'keyledger_notices_sent_total{webhook="w", result="failed"}', values: 0+1x80}
      - {series: 'keyledger_notices_sent_total{webhook="w", result="given_up"}', values: 0x40 1x40}
      - {series: 'keyledger_sign_ins_total{result="provider_unavailable"}', values: 0+1x80}
      - {series: 'keyledger_notices_gone{webhook="w"}', values: 1x80}
      - {series: 'keyledger_notices_secret_missing{webhook="w"}', values: 1x80}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KeyledgerDown"}', value: 1}
          - {labels: '{alertname="KeyledgerRefusesChecks"}', value: 1}
          - {labels: '{alertname="KeyledgerNoLeader"}', value: 1}
          - {labels: '{alertname="KeyledgerNodeSilent"}', value: 1}
          - {labels: '{alertname="KeyledgerQuarantined"}', value: 1}
          - {labels: '{alertname="KeyledgerTwoLedgers"}', value: 1}
          - {labels: '{alertname="KeyledgerSlowDisk"}', value: 1}
          - {labels: '{alertname="KeyledgerChangesQueueUp"}', value: 1}
          - {labels: '{alertname="KeyledgerClockBehind"}', value: 1}
          - {labels: '{alertname="KeyledgerClockJumped"}', value: 1}
          - {labels: '{alertname="KeyledgerCertificateExpires"}', value: 1}
          - {labels: '{alertname="KeyledgerWitnessAway"}', value: 1}
          - {labels: '{alertname="KeyledgerDiskLow"}', value: 1}
          - {labels: '{alertname="KeyledgerSummaryMismatch"}', value: 1}
          - {labels: '{alertname="KeyledgerWebhookBehind"}', value: 1}
          - {labels: '{alertname="KeyledgerNoticeGivenUp"}', value: 1}
          - {labels: '{alertname="KeyledgerProviderUnavailable"}', value: 1}
          - {labels: '{alertname="KeyledgerWebhookGone"}', value: 1}
          - {labels: '{alertname="KeyledgerWebhookSecretMissing"}', value: 1}
