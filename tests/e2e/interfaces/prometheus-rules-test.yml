# SPDX-License-Identifier: MIT
# Unit tests of the alert rules, for `promtool test rules`. Each alert has a moment at which it is open, and one at which it is
# not. tests/e2e/interfaces/test_monitoring.py runs them, and compares the series here with those of a real coordinator.
rule_files: [../../../packaging/monitoring/prometheus-rules.yml]
evaluation_interval: 1m
tests:
  - name: The coordinator stops answering, and nothing else is reported of it.
    interval: 1m
    input_series:
      - {series: 'up{job="quorate",instance="c"}', values: 1x9 0x9}
    alert_rule_test:
      - {alertname: QuorateDown, eval_time: 9m}
      - {alertname: QuorateDown, eval_time: 11m}
      - alertname: QuorateDown
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical, job: quorate, instance: c}
            exp_annotations: &down
              summary: The coordinator cannot be reached; while it is away, no alert is raised
              description: >-
                Run `systemctl status quorate-coordinator` on its machine. If it runs, look at the way from Prometheus to its port,
                and at the key and the certificate that Prometheus uses.

  - name: Prometheus has lost the coordinator from its configuration.
    interval: 1m
    input_series:
      - {series: 'up{job="other",instance="c"}', values: 1x9}
    alert_rule_test:
      - alertname: QuorateDown
        eval_time: 2m
        exp_alerts: [{exp_labels: {severity: critical, job: quorate}, exp_annotations: *down}]

  - name: The results cannot be written, and the state can.
    interval: 1m
    input_series:
      - {series: 'quorate_store_ok{job="quorate",instance="c",what="state"}', values: 1x9}
      - {series: 'quorate_store_ok{job="quorate",instance="c",what="results"}', values: 1x4 0x9}
    alert_rule_test:
      - {alertname: QuorateStoreFailing, eval_time: 5m}
      - alertname: QuorateStoreFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: quorate, instance: c, what: results}
            exp_annotations:
              summary: The coordinator cannot write its results to the disk
              description: >-
                `quorate status` says why. Make room on the disk of the store, and do not restart the coordinator before that,
                because what waits in its memory would be lost.

  - name: The disk fills up to nine tenths; a store without a disk is no full one.
    interval: 1m
    input_series:
      - {series: 'quorate_store_disk_free_bytes{job="quorate",instance="c"}', values: 100x9 99x20}
      - {series: 'quorate_store_disk_bytes{job="quorate",instance="c"}', values: 1000x30}
      - {series: 'quorate_store_disk_free_bytes{job="quorate",instance="none"}', values: 0x30}
      - {series: 'quorate_store_disk_bytes{job="quorate",instance="none"}', values: 0x30}
    alert_rule_test:
      - {alertname: QuorateDiskAlmostFull, eval_time: 19m}
      - alertname: QuorateDiskAlmostFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate, instance: c}
            exp_annotations:
              summary: The disk of the store has 9.9% of its room left
              description: >-
                Make room, take a larger disk, or set a smaller `retention_days` or `results_gib` in coordinator.yml. Soon the
                oldest results are removed.

  - name: A backup fails.
    interval: 1m
    input_series:
      - {series: 'quorate_backup_ok{job="quorate",instance="c"}', values: 1x9 0x20}
    alert_rule_test:
      - {alertname: QuorateBackupFailing, eval_time: 19m}
      - alertname: QuorateBackupFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate, instance: c}
            exp_annotations:
              summary: The nightly backups of the coordinator fail or are missing
              description: The line `backup` of `quorate status` says why. `systemctl start quorate-coordinator-backup` tries again.

  - name: The second coordinator is gone.
    interval: 1m
    input_series:
      - {series: 'quorate_standby_ok{job="quorate",instance="c"}', values: 1x9 0x20}
    alert_rule_test:
      - {alertname: QuorateStandbyMissing, eval_time: 19m}
      - alertname: QuorateStandbyMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate, instance: c}
            exp_annotations:
              summary: There is no standby coordinator
              description: If this one fails, nobody takes over. Look at the other machine; docs/high-availability.md says how it is set up.

  - name: One of two channels cannot deliver, and a message was given up.
    interval: 1m
    input_series:
      - {series: 'quorate_channel_working{job="quorate",instance="c",channel="chat"}', values: 1x30}
      - {series: 'quorate_channel_working{job="quorate",instance="c",channel="mail"}', values: 1x4 0x20}
      - {series: 'quorate_outbox_dead{job="quorate",instance="c"}', values: 0x9 2x20}
    alert_rule_test:
      - {alertname: QuorateChannelFailing, eval_time: 9m}
      - alertname: QuorateChannelFailing
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: quorate, instance: c, channel: mail}
            exp_annotations:
              summary: The channel mail does not deliver alerts
              description: >-
                The line `channel` of `quorate status` says why. The messages wait, and are sent when the receiver accepts them again.
      - {alertname: QuorateMessagesLost, eval_time: 9m}
      - alertname: QuorateMessagesLost
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate, instance: c}
            exp_annotations:
              summary: "Messages about alerts that were given up: 2"
              description: >-
                `quorate deadletter list` shows them with the reason. `quorate deadletter send` tries again, and
                `quorate deadletter remove` forgets them.

  - name: One probe is away for long; then most are, which is one alert and not many.
    interval: 1m
    input_series:
      - {series: 'quorate_probe_voting{job="quorate",instance="c",probe="tokyo-1",region="tokyo"}', values: 1x9 0x60}
      - {series: 'quorate_probe_voting{job="quorate",instance="c",probe="osaka-1",region="osaka"}', values: 1x70}
      - {series: 'quorate_monitors_margin{job="quorate",instance="c",margin="blind"}', values: 0x9 3x60}
      - {series: 'quorate_monitors_margin{job="quorate",instance="c",margin="0"}', values: 5x70}
      - {series: 'quorate_sight_lost{job="quorate",instance="c"}', values: 0x39 1x30}
    alert_rule_test:
      - {alertname: QuorateProbeNotVoting, eval_time: 24m}
      - alertname: QuorateProbeNotVoting
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate, instance: c, probe: tokyo-1, region: tokyo}
            exp_annotations:
              summary: The probe tokyo-1 in tokyo does not vote
              description: >-
                `quorate probe show tokyo-1` says why. If the probe is lost, run `quorate-probe doctor` on its machine. If
                it was taken out of service for good, run `quorate probe remove tokyo-1`.
      - {alertname: QuorateQuorumOutOfReach, eval_time: 24m}
      - alertname: QuorateQuorumOutOfReach
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, job: quorate, instance: c, margin: blind}
            exp_annotations:
              summary: "Monitors whose quorum cannot be reached, so that an outage raises no alert: 3"
              description: >-
                `quorate monitor list --state undetermined` names them, and `quorate explain MONITOR` shows which votes are missing.
                Repair these probes, or add probes in other regions.
      - {alertname: QuorateSightLost, eval_time: 40m}
      - alertname: QuorateSightLost
        eval_time: 41m
        exp_alerts:
          - exp_labels: {severity: critical, job: quorate, instance: c}
            exp_annotations:
              summary: More than half of the probes are silent since the same time
              description: >-
                Look at the coordinator's own network first: its route, its firewall, and the line `door` of `quorate status`. Then
                look for what the silent probes share.
      - {alertname: QuorateProbeNotVoting, eval_time: 41m}
      - {alertname: QuorateQuorumOutOfReach, eval_time: 41m}

  - name: A probe is held back for a quarter of the time; another one now and then.
    interval: 1m
    input_series:
      - {series: 'quorate_probe_held_back_seconds_total{job="quorate",instance="c",probe="tokyo-1",region="tokyo"}', values: 0+15x60}
      - {series: 'quorate_probe_held_back_seconds_total{job="quorate",instance="c",probe="osaka-1",region="osaka"}', values: 0+1x60}
    alert_rule_test:
      - {alertname: QuorateProbeHeldBack, eval_time: 15m}
      - alertname: QuorateProbeHeldBack
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate, instance: c, probe: tokyo-1, region: tokyo}
            exp_annotations:
              summary: The probe tokyo-1 sends more than the coordinator accepts, and its votes come late
              description: Give its region a second probe, or raise `limits` in coordinator.yml.

  - name: The coordinator becomes slow, and has more monitors than a scrape may name.
    interval: 1m
    input_series:
      - {series: 'quorate_loop_lag_seconds{job="quorate",instance="c"}', values: 1x9 1.5x20}
      - {series: 'quorate_metrics_reduced_monitors{job="quorate",instance="c"}', values: 0x4 7x20}
    alert_rule_test:
      - {alertname: QuorateLoopSlow, eval_time: 14m}
      - alertname: QuorateLoopSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate, instance: c}
            exp_annotations:
              summary: The coordinator reacts 1.5s late
              description: Its machine is too slow or too busy. Look at what else runs there, or give it a faster processor.
      - {alertname: QuorateMetricsReduced, eval_time: 19m}
      - alertname: QuorateMetricsReduced
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorate, instance: c}
            exp_annotations:
              summary: "Monitors without metrics of their checks: 7"
              description: Rules about `probe_success` and the like do not see them. Raise `metrics.series` in coordinator.yml.
