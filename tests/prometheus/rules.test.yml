# promtool test rules: each alert as it fires, and what is near it and does not.
rule_files:
  - ../../rpm/dist/usr/share/pcmk-kpatch/prometheus/pcmk-kpatch.rules.yml
evaluation_interval: 1m

tests:
  - name: halted, told by every node, is one alert, and goes when the rollout is resumed
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_token_info{job="node", instance="a", state="halted", node="n1", run="r1", reason="Stalled"}'
        values: '1x4 _x20'
      - series: 'pcmk_kpatch_token_info{job="node", instance="b", state="halted", node="n1", run="r1", reason="Stalled"}'
        values: '1x4 _x20'
      - series: 'pcmk_kpatch_action_required{job="node", instance="a"}'
        values: '1x4 _x20'
    alert_rule_test:
      - eval_time: 0m
        alertname: PcmkKpatchRolloutHalted
      - eval_time: 3m
        alertname: PcmkKpatchRolloutHalted
        exp_alerts:
          - exp_labels: {job: node, node: n1, run: r1, reason: Stalled, severity: critical}
            exp_annotations:
              summary: The rollout of a live patch was halted by n1.
              description: "Stalled. See what to do: run pcmk-kpatch status on any node."
      - eval_time: 20m
        alertname: PcmkKpatchRolloutHalted
      - eval_time: 20m
        alertname: PcmkKpatchActionRequired

  - name: while the rollout is halted nobody is told twice
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_token_info{job="node", instance="a", state="halted", node="n1", run="r1", reason="Stalled"}'
        values: '1x60'
      - series: 'pcmk_kpatch_token_info{job="node", instance="b", state="halted", node="n1", run="r1", reason="Stalled"}'
        values: '1x60'
      - series: 'pcmk_kpatch_action_required{job="node", instance="a"}'
        values: '1x60'
      - series: 'pcmk_kpatch_action_required{job="node", instance="b"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 30m
        alertname: PcmkKpatchActionRequired

  - name: parked
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_token_info{job="node", instance="a", state="parked", node="n2", run="r2", reason="Unhealthy"}'
        values: '1x10'
      - series: 'pcmk_kpatch_token_info{job="node", instance="b", state="held", node="n3", run="r3", reason=""}'
        values: '1x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: PcmkKpatchNodeParked
        exp_alerts:
          - exp_labels: {job: node, node: n2, run: r2, reason: Unhealthy, severity: critical}
            exp_annotations:
              summary: "n2 is parked: its kernel may be damaged."
              description: "Unhealthy. See what to do: run pcmk-kpatch status on any node."
      - eval_time: 5m
        alertname: PcmkKpatchRolloutHalted

  - name: a worker that is late for a moment is not stuck, one that stays so is
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_worker_stuck{job="node", instance="a"}'
        values: '0 1 0x10'
      - series: 'pcmk_kpatch_worker_stuck{job="node", instance="b"}'
        values: '0 1x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: PcmkKpatchWorkerStuck
        exp_alerts:
          - exp_labels: {job: node, instance: b, severity: critical}
            exp_annotations:
              summary: The worker on b is stopped or hangs.
              description: The node may be in standby, and all others wait for it. Run pcmk-kpatch status there.

  - name: a token that is held for longer than a run takes, and one that is not
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_token_info{job="node", instance="a", state="held", node="n1", run="r1", reason=""}'
        values: '1x20'
      - series: 'pcmk_kpatch_token_overdue{job="node", instance="a"}'
        values: '1x20'
      - series: 'pcmk_kpatch_token_info{job="other", instance="b", state="held", node="n9", run="r9", reason=""}'
        values: '1x20'
      - series: 'pcmk_kpatch_token_overdue{job="other", instance="b"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: PcmkKpatchRolloutOverdue
        exp_alerts:
          - exp_labels: {job: node, node: n1, run: r1, severity: critical}
            exp_annotations:
              summary: n1 has had the rollout token for longer than a run takes.
              description: "See why: run pcmk-kpatch status on any node."

  - name: a node that was left in standby
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_drained{job="node", instance="a"}'
        values: '1x200'
      - series: 'pcmk_kpatch_drained{job="node", instance="b"}'
        values: '1x50 0x150'
    alert_rule_test:
      - eval_time: 1h
        alertname: PcmkKpatchNodeLeftInStandby
      - eval_time: 3h
        alertname: PcmkKpatchNodeLeftInStandby
        exp_alerts:
          - exp_labels: {job: node, instance: a, severity: warning}
            exp_annotations:
              summary: A run has kept a in standby for two hours.
              description: "See why: run pcmk-kpatch status there."

  - name: you must act, for longer than a moment, and every node says so
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_action_required{job="node", instance="a"}'
        values: '1x30'
      - series: 'pcmk_kpatch_action_required{job="node", instance="b"}'
        values: '1x30'
      - series: 'pcmk_kpatch_action_required{job="other", instance="c"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 5m
        alertname: PcmkKpatchActionRequired
      - eval_time: 15m
        alertname: PcmkKpatchActionRequired
        exp_alerts:
          - exp_labels: {job: node, severity: warning}
            exp_annotations:
              summary: A node or the rollout needs you.
              description: "See why, and what to do: run pcmk-kpatch status on any node."

  - name: two clusters in one job are two alerts
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_action_required{cluster="one", job="node", instance="a"}'
        values: '1x30'
      - series: 'pcmk_kpatch_action_required{cluster="one", job="node", instance="b"}'
        values: '1x30'
      - series: 'pcmk_kpatch_action_required{cluster="two", job="node", instance="c"}'
        values: '1x30'
      - series: 'pcmk_kpatch_drift_since_timestamp_seconds{cluster="one", job="node", instance="a", kind="kernel"}'
        values: '-690000x30'
      - series: 'pcmk_kpatch_drift_since_timestamp_seconds{cluster="two", job="node", instance="c", kind="kernel"}'
        values: '-690000x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: PcmkKpatchActionRequired
        exp_alerts:
          - exp_labels: {cluster: one, job: node, severity: warning}
            exp_annotations: &action
              summary: A node or the rollout needs you.
              description: "See why, and what to do: run pcmk-kpatch status on any node."
          - exp_labels: {cluster: two, job: node, severity: warning}
            exp_annotations: *action
      - eval_time: 20m
        alertname: PcmkKpatchDrift
        exp_alerts:
          - exp_labels: {cluster: one, job: node, kind: kernel, severity: warning}
            exp_annotations: &drift
              summary: The nodes of a cluster have run a different kernel for 8d 0h 0m 0s.
              description: Vendors support this only for a limited time. See pcmk-kpatch status.
          - exp_labels: {cluster: two, job: node, kind: kernel, severity: warning}
            exp_annotations: *drift

  - name: a patch that took a node down
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_quarantined_patches{job="node", instance="a"}'
        values: '1x10'
      - series: 'pcmk_kpatch_quarantined_patches{job="node", instance="b"}'
        values: '0x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: PcmkKpatchPatchQuarantined
        exp_alerts:
          - exp_labels: {job: node, instance: a, severity: warning}
            exp_annotations:
              summary: a crashed soon after it had loaded a patch. No node loads that patch.
              description: "See what to do: run pcmk-kpatch status on any node."

  - name: a node has needed a reboot for a day, and another one can wait
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_node_reboot{job="node", instance="a", node="n1", answer="reboot"}'
        values: '1x1900'
      - series: 'pcmk_kpatch_node_reboot{job="node", instance="b", node="n1", answer="reboot"}'
        values: '1x1900'
      - series: 'pcmk_kpatch_node_reboot{job="node", instance="a", node="n2", answer="reboot"}'
        values: '0x1900'
      - series: 'pcmk_kpatch_node_reboot{job="node", instance="a", node="n2", answer="wait"}'
        values: '1x1900'
      - series: 'pcmk_kpatch_reboot_due{job="node", instance="b", reason="newer_kernel_installed"}'
        values: '1x1900'
    alert_rule_test:
      - eval_time: 12h
        alertname: PcmkKpatchRebootDue
      - eval_time: 30h
        alertname: PcmkKpatchRebootDue
        exp_alerts:
          - exp_labels: {job: node, node: n1, severity: info}
            exp_annotations: &reboot
              summary: n1 needs a reboot into another kernel, or it is unknown whether that can wait.
              description: "See why: run pcmk-kpatch status. If a reboot is needed, and reboot=yes or reboot=needed is set, a run does it in the next window. Otherwise, reboot one node at a time: pcs node standby NODE. When crm_mon -1n shows nothing active there, reboot it. When it is back: pcs cluster start NODE; pcs node unstandby NODE"

  - name: whether the reboot can wait is unknown on two nodes, but the newer kernel is only installed on one
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_node_reboot{job="node", instance="a", node="n1", answer="unknown", newer="5.14.0-2"}'
        values: '1x1900'
      - series: 'pcmk_kpatch_node_reboot{job="node", instance="a", node="n2", answer="unknown", newer=""}'
        values: '1x1900'
    alert_rule_test:
      - eval_time: 30h
        alertname: PcmkKpatchRebootDue
        exp_alerts:
          - exp_labels: {job: node, node: n1, severity: info}
            exp_annotations: *reboot

  - name: the live patches of one node have ended, as two nodes report
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_node_patches_ended{job="node", instance="a", node="n1", newest="5.14.0-2"}'
        values: '1x150'
      - series: 'pcmk_kpatch_node_patches_ended{job="node", instance="b", node="n1", newest="5.14.0-2"}'
        values: '1x150'
      - series: 'pcmk_kpatch_node_patches_ended{job="node", instance="a", node="n2", newest=""}'
        values: '0x150'
    alert_rule_test:
      - eval_time: 2h
        alertname: PcmkKpatchPatchesEnded
        exp_alerts:
          - exp_labels: {job: node, node: n1, severity: warning}
            exp_annotations:
              summary: The kernel of n1 gets no more live patches, or probably does not.
              description: "See why, and which kernel to install: run pcmk-kpatch status."

  - name: the end of life of a kernel is near, and that of another one is not
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_end_of_life_timestamp_seconds{job="node", instance="a", kind="kernel", name="5.14.0-1"}'
        values: '2000000x150'
      - series: 'pcmk_kpatch_end_of_life_timestamp_seconds{job="node", instance="a", kind="patch", name="kpatch_1"}'
        values: '9000000x150'
    alert_rule_test:
      - eval_time: 2h
        alertname: PcmkKpatchEndOfLifeNear
        exp_alerts:
          - exp_labels: {job: node, kind: kernel, name: 5.14.0-1, severity: info}
            exp_annotations:
              summary: The kernel 5.14.0-1 is supported for less than 30 days, or no longer.
              description: Plan the next kernel. The date is in /etc/pcmk-kpatch/end-of-life.

  - name: a cluster that is down, and one that is restarted
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_cluster_up{job="node", instance="a"}'
        values: '0x30'
      - series: 'pcmk_kpatch_cluster_up{job="node", instance="b"}'
        values: '1x5 0x5 1x20'
    alert_rule_test:
      - eval_time: 20m
        alertname: PcmkKpatchClusterDown
        exp_alerts:
          - exp_labels: {job: node, instance: a, severity: warning}
            exp_annotations:
              summary: The cluster does not answer on a.
              description: "See: systemctl status pacemaker"

  - name: a node that has stopped telling, and one that goes on
    interval: 1m
    input_series:
      - series: 'pcmk_kpatch_collected_timestamp_seconds{job="node", instance="a"}'
        values: '0x60'
      - series: 'pcmk_kpatch_collected_timestamp_seconds{job="node", instance="b"}'
        values: '0+60x60'
    alert_rule_test:
      - eval_time: 9m
        alertname: PcmkKpatchMetricsStale
      - eval_time: 20m
        alertname: PcmkKpatchMetricsStale
        exp_alerts:
          - exp_labels: {job: node, instance: a, severity: warning}
            exp_annotations:
              summary: a has not updated its metrics of pcmk-kpatch for 20m 0s.
              description: "Run there: systemctl status pcmk-kpatch-metrics.timer pcmk-kpatch-metrics.service"
