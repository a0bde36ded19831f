# Alerts for the metrics that node_exporter reads from pcmk-kpatch. Name this file under rule_files in
# prometheus.yml, and change it as you like. Every node reports the whole cluster, so the rules combine the nodes. If
# you have several clusters, give the nodes of each one the label "cluster".
groups:
  - name: pcmk-kpatch
    rules:
      - alert: PcmkKpatchRolloutHalted
        expr: max by (cluster, job, node, run, reason) (pcmk_kpatch_token_info{state="halted"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The rollout of a live patch was halted by {{ $labels.node }}."
          description: "{{ $labels.reason }}. See what to do: run pcmk-kpatch status on any node."

      - alert: PcmkKpatchNodeParked
        expr: max by (cluster, job, node, run, reason) (pcmk_kpatch_token_info{state="parked"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} is parked: its kernel may be damaged."
          description: "{{ $labels.reason }}. See what to do: run pcmk-kpatch status on any node."

      - alert: PcmkKpatchWorkerStuck
        expr: pcmk_kpatch_worker_stuck == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The worker on {{ $labels.instance }} is stopped or hangs."
          description: "The node may be in standby, and all others wait for it. Run pcmk-kpatch status there."

      - alert: PcmkKpatchRolloutOverdue
        expr: max by (cluster, job, node, run) (pcmk_kpatch_token_info{state="held"} and ignoring (state, node, run, reason) (pcmk_kpatch_token_overdue == 1)) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} has had the rollout token for longer than a run takes."
          description: "See why: run pcmk-kpatch status on any node."

      - alert: PcmkKpatchNodeLeftInStandby
        expr: pcmk_kpatch_drained == 1
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: "A run has kept {{ $labels.instance }} in standby for two hours."
          description: "See why: run pcmk-kpatch status there."

      - alert: PcmkKpatchActionRequired
        # Halted and parked have their own alerts above. The reason is not a label, because it changes with each try: that
        # would be a new alert each time.
        expr: max by (cluster, job) (max_over_time(pcmk_kpatch_action_required[5m]) unless on (cluster, job, instance) pcmk_kpatch_token_info{state=~"halted|parked"}) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A node or the rollout needs you."
          description: "See why, and what to do: run pcmk-kpatch status on any node."

      - alert: PcmkKpatchPatchQuarantined
        expr: pcmk_kpatch_quarantined_patches > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} crashed soon after it had loaded a patch. No node loads that patch."
          description: "See what to do: run pcmk-kpatch status on any node."

      - alert: PcmkKpatchDrift
        expr: max by (cluster, job, kind) (time() - pcmk_kpatch_drift_since_timestamp_seconds) > 7 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The nodes of a cluster have run a different {{ $labels.kind }} for {{ $value | humanizeDuration }}."
          description: "Vendors support this only for a limited time. See pcmk-kpatch status."

      - alert: PcmkKpatchPatchDue
        # A hold or the maintenance mode prevents runs, and may have been forgotten.
        expr: pcmk_kpatch_patch_due == 1 or pcmk_kpatch_unknown{what="patch"} == 1
        for: 14d
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has waited for a live patch for 14 days, or it is unknown whether one is due."
          description: "See why: run pcmk-kpatch status and pcmk-kpatch plan there."

      - alert: PcmkKpatchRebootDue
        # If a newer kernel is only available, you may have postponed it on purpose.
        expr: max by (cluster, job, node) (pcmk_kpatch_node_reboot{answer="reboot"} or pcmk_kpatch_node_reboot{answer="unknown", newer!=""}) == 1
        for: 1d
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.node }} needs a reboot into another kernel, or it is unknown whether that can wait."
          description: "See why: run pcmk-kpatch status. If a reboot is needed, and reboot=yes or reboot=needed is set, a run does it in the next window. Otherwise, reboot one node at a time: pcs node standby NODE. When crm_mon -1n shows nothing active there, reboot it. When it is back: pcs cluster start NODE; pcs node unstandby NODE"

      - alert: PcmkKpatchPatchesEnded
        expr: max by (cluster, job, node) (pcmk_kpatch_node_patches_ended) == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The kernel of {{ $labels.node }} gets no more live patches, or probably does not."
          description: "See why, and which kernel to install: run pcmk-kpatch status."

      - alert: PcmkKpatchCriticalUpdate
        expr: max by (cluster, job, node) (pcmk_kpatch_node_security_updates{severity="critical"}) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} lacks a critical update."
          description: "See which: run pcmk-kpatch update --security."

      - alert: PcmkKpatchNodeBehind
        expr: max by (cluster, job, node) (pcmk_kpatch_node_behind) == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} lacks versions of the last update."
          description: "When it is in service, run pcmk-kpatch update --catch-up."

      - alert: PcmkKpatchEndOfLifeNear
        expr: max by (cluster, job, kind, name) (pcmk_kpatch_end_of_life_timestamp_seconds) - time() < 30 * 86400
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "The {{ $labels.kind }} {{ $labels.name }} is supported for less than 30 days, or no longer."
          description: "Plan the next kernel. The date is in /etc/pcmk-kpatch/end-of-life."

      - alert: PcmkKpatchClusterDown
        expr: pcmk_kpatch_cluster_up == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The cluster does not answer on {{ $labels.instance }}."
          description: "See: systemctl status pacemaker"

      - alert: PcmkKpatchMetricsStale
        expr: time() - pcmk_kpatch_collected_timestamp_seconds > 600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not updated its metrics of pcmk-kpatch for {{ $value | humanizeDuration }}."
          description: "Run there: systemctl status pcmk-kpatch-metrics.timer pcmk-kpatch-metrics.service"
