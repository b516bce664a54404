# Prometheus alert rules for keyledger, and the list of its alerts. An alert is critical if checks
# are failing, may be wrong, or soon will be. Each `action` names the first thing to do.
# A "lease" is the read lease that a node or edge needs to answer checks from current data.
# They expect the jobs to be called "keyledger" and "keyledger-edges"; docs/operate/monitoring.md has
# the scrape configuration. Each runbook_url leads to the manual as `tools/site --serve` serves it.
# If you publish the manual, replace that address with yours.
groups:
  - name: keyledger
    rules:
      - alert: KeyledgerDown
        expr: up{job="keyledger"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} doesn't respond"
          action: Look at the service's log; docs/operate/runbooks.md, A node is down.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-node-is-down

      # A target that has left service discovery has no `up`, so KeyledgerDown can't see it.
      # `for` outlasts the wait for the first scrape of a Prometheus that has just started.
      - alert: KeyledgerNoTargets
        expr: absent(up{job="keyledger"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Prometheus has no target in the job keyledger
          action: See whether any node runs; docs/operate/runbooks.md, Prometheus has no targets.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#prometheus-has-no-targets

      # A voter or full edge has no lease.
      - alert: KeyledgerRefusesChecks
        expr: keyledger_cluster_current == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses to check keys"
          action: Run `keyledger doctor --url URL`, which says why.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#runbooks

      # These three cover light edges too, and see what happens between two scrapes. Their window
      # suits a scrape interval of up to a minute. `for` is longer, so one short burst fires none.
      # They end within two minutes of the last such check.
      # A healthy node also refuses the rare check whose caller has hung up.
      - alert: KeyledgerChecksFail
        expr: >-
          rate(keyledger_checks_refused_total[2m])
          > 0.0001 * sum without (outcome) (rate(keyledger_checks_total[2m]))
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} answers checks with 503"
          action: Run `keyledger doctor --url URL` for this node and for the leader.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#runbooks

      - alert: KeyledgerChecksSlow
        expr: >-
          rate(keyledger_checks_late_total[2m])
          > 0.0001 * sum without (outcome) (rate(keyledger_checks_total[2m]))
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "Checks at {{ $labels.instance }} wait so long that gateways may give up"
          action: Look at the voters' disks, and at this node's link to the leader.
          runbook_url: http://127.0.0.1:8471/docs/operate/cluster.html#slow-disks

      - alert: KeyledgerStaleAnswers
        expr: rate(keyledger_checks_stale_total[2m]) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} answers without a lease, and may admit revoked keys"
          action: Run `keyledger doctor --url URL`. If other nodes are current, stop this one.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#an-edge-is-cut-off

      - alert: KeyledgerNoLeader
        expr: max by (job) (keyledger_cluster_leader) == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: The cluster has no leader, so no key can be changed or revoked
          action: Start nodes until a majority runs; docs/operate/runbooks.md, All nodes stopped.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#all-nodes-stopped

      - alert: KeyledgerNodeSilent
        expr: keyledger_cluster_node_live == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The leader hasn't heard from node {{ $labels.node }} for a minute"
          action: Start the node again, and don't stop another one meanwhile.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-node-is-down

      - alert: KeyledgerQuarantined
        expr: keyledger_quarantined == 1
        labels: {severity: critical}
        annotations:
          summary: "The ledger of {{ $labels.instance }} failed verification: no checks, no changes"
          action: "Run `keyledger doctor --data DIR`; docs/operate/backup.md has the ways back."
          runbook_url: http://127.0.0.1:8471/docs/operate/backup.html#the-write-ahead-log-is-damaged

      - alert: KeyledgerTwoLedgers
        expr: keyledger_cluster_other_ledger == 1
        labels: {severity: critical}
        annotations:
          summary: "A node of another ledger, {{ $labels.peer }}, connects to {{ $labels.instance }}"
          action: docs/operate/runbooks.md, Two ledgers are running.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#two-ledgers-are-running

      # KeyledgerSlowDisk sees only the writes that have finished.
      - alert: KeyledgerWriteUnfinished
        expr: keyledger_oldest_write_seconds >= 10
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "A write on {{ $labels.instance }} has waited {{ $value | humanizeDuration }} for the disk"
          action: Inspect the disk before any restart; docs/operate/runbooks.md, A disk has stalled.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-disk-has-stalled

      - alert: KeyledgerSlowDisk
        expr: >-
          histogram_quantile(0.99, sum by (le, instance) (rate(keyledger_sync_seconds_bucket[2m])))
          > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Writing to the disk of {{ $labels.instance }} takes over 50 ms"
          action: Look for other programs that use this disk, and at its health.
          runbook_url: http://127.0.0.1:8471/docs/operate/cluster.html#slow-disks

      - alert: KeyledgerChangesQueueUp
        expr: keyledger_commands_waiting > 1000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} changes wait on {{ $labels.instance }}"
          action: Look at the disk's latency, and for a client that sends too many changes.
          runbook_url: http://127.0.0.1:8471/docs/operate/cluster.html#slow-disks

      - alert: KeyledgerClockJumped
        expr: keyledger_clock_jump_held_seconds > 0
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} has jumped ahead"
          action: docs/operate/runbooks.md, A clock is wrong.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-clock-is-wrong

      - alert: KeyledgerClockBehind
        expr: keyledger_clock_behind_seconds > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} is behind the newest event"
          action: docs/operate/runbooks.md, A clock is wrong.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-clock-is-wrong

      - alert: KeyledgerCertificateExpires
        expr: keyledger_certificate_end_timestamp_seconds - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate {{ $labels.subject }} expires in less than 30 days"
          action: Replace the file and reload the service; docs/operate/cluster.md, Renew certificates.
          runbook_url: http://127.0.0.1:8471/docs/operate/cluster.html#renew-certificates

      - alert: KeyledgerWitnessAway
        expr: keyledger_witness_up_to_date == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The witness {{ $labels.witness }} doesn't sign checkpoints"
          action: Look for witness_away in the leader's log; docs/administer/audits.md, Outside witnesses.
          runbook_url: http://127.0.0.1:8471/docs/administer/audits.html#outside-witnesses

      - alert: KeyledgerWebhookBehind
        expr: max by (job, webhook) (keyledger_notices_behind_seconds) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The webhook {{ $labels.webhook }} is more than an hour behind"
          action: Run `keyledger webhooks get ID`; docs/build/webhooks.md, When deliveries fail.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-webhook-is-behind

      - alert: KeyledgerNoticeGivenUp
        expr: >-
          sum by (job, webhook) (increase(keyledger_notices_sent_total{result="given_up"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "A notice for the webhook {{ $labels.webhook }} is no longer retried"
          action: Fix the receiver; docs/build/webhooks.md, Send again, or skip.
          runbook_url: http://127.0.0.1:8471/docs/build/webhooks.html#send-again-or-skip

      - alert: KeyledgerProviderUnavailable
        expr: >-
          sum by (job) (increase(keyledger_sign_ins_total{result="provider_unavailable"}[15m])) > 3
          or sum by (job) (increase(keyledger_identity_fetch_failures_total[15m])) > 3
        labels: {severity: warning}
        annotations:
          summary: Calls to an identity provider keep failing
          action: Run keyledger identity test; docs/administer/identity.md, Outages and limits.
          runbook_url: http://127.0.0.1:8471/docs/administer/identity.html#outages-and-limits

      - alert: KeyledgerWebhookGone
        expr: max by (job, webhook) (keyledger_notices_gone) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The receiver of {{ $labels.webhook }} answered 410, and has accepted nothing since"
          action: Repair it and test the webhook; docs/build/webhooks.md, Slow down, or stop.
          runbook_url: http://127.0.0.1:8471/docs/build/webhooks.html#slow-down-or-stop

      - alert: KeyledgerWebhookSecretMissing
        expr: max by (job, webhook) (keyledger_notices_secret_missing) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The webhook {{ $labels.webhook }} has no secret, so nothing is sent to it"
          action: Run `keyledger webhooks rotate ID`; docs/build/webhooks.md, Secrets.
          runbook_url: http://127.0.0.1:8471/docs/build/webhooks.html#secrets

      # Unknown tokens have reached ten times their daily average.
      - alert: KeyledgerTokensTried
        expr: >-
          sum by (job) (rate(keyledger_checks_total{outcome=~"unknown|malformed"}[5m])) > 1
          and sum by (job) (rate(keyledger_checks_total{outcome=~"unknown|malformed"}[5m]))
          > 10 * avg_over_time(
          sum by (job) (rate(keyledger_checks_total{outcome=~"unknown|malformed"}[5m]))[1d:5m])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Ten times as many unknown tokens as usual
          action: Somebody may be guessing tokens; look for the address in the gateway's log.
          runbook_url: http://127.0.0.1:8471/docs/operate/monitoring.html#metrics-to-know

      - alert: KeyledgerDiskLow
        expr: keyledger_disk_level > 0
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full: no new keys can be created"
          action: Free some space, or enlarge the disk; docs/operate/runbooks.md, A disk is full.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-disk-is-full

      - alert: KeyledgerDiskFull
        expr: predict_linear(keyledger_disk_free_bytes[6h], 86400) < 0
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day"
          action: Enlarge the disk, or keep fewer details of checks; docs/administer/retention.md, Disk space.
          runbook_url: http://127.0.0.1:8471/docs/administer/retention.html#disk-space

      - alert: KeyledgerSummaryMismatch
        expr: keyledger_summary_mismatch > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} counted other uses of keys than the ledger's summaries say"
          action: It removes no more details. Keep its data directory, and report a bug.
          runbook_url: http://127.0.0.1:8471/docs/administer/retention.html#monitoring

      # Each node says it of all: a node that is down, too.
      - alert: KeyledgerErasureOutstanding
        expr: max(keyledger_erasures_outstanding) > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes still have erased personal data in their files"
          action: "`keyledger erasures list -o json` names them; docs/administer/erasure.md has the reasons."
          runbook_url: http://127.0.0.1:8471/docs/administer/erasure.html#when-is-it-finished

      - alert: KeyledgerStatementsOverdue
        expr: keyledger_statements_overdue_seconds > 300 or keyledger_statements_unavailable == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Statements don't become final on {{ $labels.instance }}
          action: Look for a full disk, or statements_unavailable in the leader's log and this node's; docs/build/statements.md.
          runbook_url: http://127.0.0.1:8471/docs/build/statements.html#when-a-statement-is-final

      # Backups with --every may miss two turns. Without it, 27 hours suit one backup every night.
      # The time is 0 before the first backup.
      - alert: KeyledgerBackupOld
        expr: >-
          time() - max by (job) (keyledger_backup_last_seconds)
          > (3 * max by (job) (keyledger_backup_interval_seconds > 0)
          or 27 * 3600 * group by (job) (keyledger_backup_last_seconds))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Backups have stopped
          action: Read the log of the backup job; docs/operate/runbooks.md, Backups have stopped.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#backups-have-stopped

  # The leader reports keyledger_edges. The other metrics come from each light edge.
  - name: keyledger-edges
    rules:
      - alert: KeyledgerEdgeGroupDown
        expr: >-
          max by (job, group) (keyledger_edges{state="current"}) == 0
          and max by (job, group) (keyledger_edges) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No light edge of the group {{ $labels.group }} has a lease"
          action: docs/operate/runbooks.md, A light edge is silent or stale.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-light-edge-is-silent-or-stale

      # An edge usually recovers between two scrapes, which only the counter shows.
      - alert: KeyledgerEdgeFeedMismatch
        expr: >-
          keyledger_edge_feed_mismatch == 1
          or increase(keyledger_edge_feed_mismatches_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The keys of {{ $labels.instance }} didn't match the signed feed"
          action: docs/operate/runbooks.md, A light edge reports a mismatch.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-light-edge-reports-a-mismatch

      - alert: KeyledgerEdgesSilent
        expr: max by (job, group) (keyledger_edges{state="silent"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} light edges of the group {{ $labels.group }} are silent"
          action: docs/operate/runbooks.md, A light edge is silent or stale.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-light-edge-is-silent-or-stale

      - alert: KeyledgerEdgesSlow
        expr: max by (job, group) (keyledger_edges{state="slow"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} light edges of the group {{ $labels.group }} are too slow, or fail to renew their leases"
          action: docs/operate/runbooks.md, A light edge is slow.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-light-edge-is-slow

      # An edge that waits for the voters at its start has no metrics yet.
      - alert: KeyledgerEdgeDown
        expr: up{job="keyledger-edges"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The light edge {{ $labels.instance }} doesn't respond, or can't start"
          action: docs/operate/runbooks.md, A light edge is silent or stale.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-light-edge-is-silent-or-stale

      # After `for`, under five minutes are left until the edge refuses checks.
      - alert: KeyledgerEdgeTimeRunsOut
        expr: keyledger_edge_stale_left_seconds < 360 and keyledger_edge_lease_held == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizeDuration }} of staleFor left"
          action: docs/operate/runbooks.md, A light edge is silent or stale.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-light-edge-is-silent-or-stale

      - alert: KeyledgerEdgeCannotRestart
        expr: keyledger_edge_can_start_from_disk == 0 and keyledger_edge_stale_left_seconds > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The light edge {{ $labels.instance }} couldn't start during an outage"
          action: Check its disk and its token file; docs/operate/edges.md, Starting during an outage.
          runbook_url: http://127.0.0.1:8471/docs/operate/edges.html#starting-during-an-outage

      - alert: KeyledgerEdgeStale
        expr: keyledger_edge_lease_held == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The light edge {{ $labels.instance }} has no lease"
          action: docs/operate/runbooks.md, A light edge is silent or stale.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-light-edge-is-silent-or-stale

      - alert: KeyledgerEdgeFeedBehind
        expr: keyledger_edge_feed_lag_seconds > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The light edge {{ $labels.instance }} lacks changes to its keys"
          action: docs/operate/runbooks.md, A light edge is slow.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-light-edge-is-slow

      - alert: KeyledgerEdgeReportsStuck
        expr: >-
          keyledger_edge_unreported_checks > on (job, instance)
          sum by (job, instance) (increase(keyledger_checks_total[6m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} checks of {{ $labels.instance }} are not in the ledger"
          action: docs/operate/runbooks.md, A light edge can't report.
          runbook_url: http://127.0.0.1:8471/docs/operate/runbooks.html#a-light-edge-cant-report
