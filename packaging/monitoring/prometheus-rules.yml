# SPDX-License-Identifier: MIT
# Alert rules for Prometheus: whether quorate itself works. The alerts about what quorate watches come from its own channels.
# The job of the coordinator is called `quorate`, as in docs/prometheus.md.
groups:
  - name: quorate
    rules:
      - alert: QuorateDown
        expr: up{job="quorate"} == 0 or absent(up{job="quorate"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The coordinator cannot be reached; while it is away, no alert is raised
          description: >-
            Run `systemctl status quorate-coordinator` on its machine. If it runs, look at the way from Prometheus to its port,
            and at the key and the certificate that Prometheus uses.

      - alert: QuorateStoreFailing
        expr: quorate_store_ok == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The coordinator cannot write its {{ $labels.what }} to the disk
          description: >-
            `quorate status` says why. Make room on the disk of the store, and do not restart the coordinator before that,
            because what waits in its memory would be lost.

      - alert: QuorateDiskAlmostFull
        expr: quorate_store_disk_free_bytes / (quorate_store_disk_bytes > 0) < 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of the store has {{ $value | humanizePercentage }} of its room left
          description: >-
            Make room, take a larger disk, or set a smaller `retention_days` or `results_gib` in coordinator.yml. Soon the
            oldest results are removed.

      - alert: QuorateBackupFailing
        expr: quorate_backup_ok == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The nightly backups of the coordinator fail or are missing
          description: The line `backup` of `quorate status` says why. `systemctl start quorate-coordinator-backup` tries again.

      - alert: QuorateStandbyMissing
        expr: quorate_standby_ok == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: There is no standby coordinator
          description: If this one fails, nobody takes over. Look at the other machine; docs/high-availability.md says how it is set up.

      - alert: QuorateChannelFailing
        expr: quorate_channel_working == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The channel {{ $labels.channel }} does not deliver alerts
          description: >-
            The line `channel` of `quorate status` says why. The messages wait, and are sent when the receiver accepts them again.

      - alert: QuorateMessagesLost
        expr: quorate_outbox_dead > 0
        labels: {severity: warning}
        annotations:
          summary: "Messages about alerts that were given up: {{ $value }}"
          description: >-
            `quorate deadletter list` shows them with the reason. `quorate deadletter send` tries again, and
            `quorate deadletter remove` forgets them.

      - alert: QuorateSightLost
        expr: quorate_sight_lost == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: More than half of the probes are silent since the same time
          description: >-
            Look at the coordinator's own network first: its route, its firewall, and the line `door` of `quorate status`. Then
            look for what the silent probes share.

      - alert: QuorateProbeNotVoting
        expr: quorate_probe_voting == 0 unless on (job, instance) quorate_sight_lost == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The probe {{ $labels.probe }} in {{ $labels.region }} does not vote
          description: >-
            `quorate probe show {{ $labels.probe }}` says why. If the probe is lost, run `quorate-probe doctor` on its machine. If
            it was taken out of service for good, run `quorate probe remove {{ $labels.probe }}`.

      - alert: QuorateProbeHeldBack
        expr: rate(quorate_probe_held_back_seconds_total[15m]) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The probe {{ $labels.probe }} sends more than the coordinator accepts, and its votes come late
          description: Give its region a second probe, or raise `limits` in coordinator.yml.

      - alert: QuorateQuorumOutOfReach
        expr: quorate_monitors_margin{margin="blind"} > 0 unless on (job, instance) quorate_sight_lost == 1
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "Monitors whose quorum cannot be reached, so that an outage raises no alert: {{ $value }}"
          description: >-
            `quorate monitor list --state undetermined` names them, and `quorate explain MONITOR` shows which votes are missing.
            Repair these probes, or add probes in other regions.

      - alert: QuorateLoopSlow
        expr: quorate_loop_lag_seconds > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The coordinator reacts {{ $value | humanizeDuration }} late
          description: Its machine is too slow or too busy. Look at what else runs there, or give it a faster processor.

      - alert: QuorateMetricsReduced
        expr: quorate_metrics_reduced_monitors > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Monitors without metrics of their checks: {{ $value }}"
          description: Rules about `probe_success` and the like do not see them. Raise `metrics.series` in coordinator.yml.
