# Alerts that wait for weeks. With an evaluation for each minute, this takes a minute.
rule_files:
  - ../../rpm/dist/usr/share/pcmk-kpatch/prometheus/pcmk-kpatch.rules.yml
evaluation_interval: 1h

tests:
  - name: nodes that differ for a week and two hours, and since yesterday
    interval: 1h
    input_series:
      - series: 'pcmk_kpatch_drift_since_timestamp_seconds{job="node", instance="a", kind="kernel"}'
        values: '0x172'
      - series: 'pcmk_kpatch_drift_since_timestamp_seconds{job="node", instance="a", kind="patch"}'
        values: '518400x172'
    alert_rule_test:
      - eval_time: 6d
        alertname: PcmkKpatchDrift
      - eval_time: 7d2h
        alertname: PcmkKpatchDrift
        exp_alerts:
          - exp_labels: {job: node, kind: kernel, severity: warning}
            exp_annotations:
              summary: The nodes of a cluster have run a different kernel for 7d 2h 0m 0s.
              description: Vendors support this only for a limited time. See pcmk-kpatch status.

  - name: a patch that waits for two weeks, one that is loaded after a week, and a node that cannot say it
    interval: 1h
    input_series:
      - series: 'pcmk_kpatch_patch_due{job="node", instance="a"}'
        values: '1x340'
      - series: 'pcmk_kpatch_patch_due{job="node", instance="b"}'
        values: '1x166 0x172'
      - series: 'pcmk_kpatch_unknown{job="node", instance="c", what="patch"}'
        values: '1x340'
      - series: 'pcmk_kpatch_unknown{job="node", instance="c", what="journal"}'
        values: '1x340'
    alert_rule_test:
      - eval_time: 13d
        alertname: PcmkKpatchPatchDue
      - eval_time: 14d1h
        alertname: PcmkKpatchPatchDue
        exp_alerts:
          - exp_labels: {job: node, instance: a, severity: warning}
            exp_annotations:
              summary: a has waited for a live patch for 14 days, or it is unknown whether one is due.
              description: "See why: run pcmk-kpatch status and pcmk-kpatch plan there."
          - exp_labels: {job: node, instance: c, what: patch, severity: warning}
            exp_annotations:
              summary: c has waited for a live patch for 14 days, or it is unknown whether one is due.
              description: "See why: run pcmk-kpatch status and pcmk-kpatch plan there."
