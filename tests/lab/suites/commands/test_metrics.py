"""The metrics, alert rules and dashboard with the real node_exporter and Prometheus, during a rollout that halts."""

import importlib.machinery
import importlib.util
import json
import shutil
import subprocess

import pytest

from nodelab.inside import CHECKOUT
from nodelab.network import address

FOLDER = "/var/lib/prometheus/node-exporter"
FILE = f"{FOLDER}/pcmk-kpatch.prom"
ASK = ("import sys, urllib.request as r, urllib.parse as p; "
       "print(r.urlopen('http://127.0.0.1:9090/api/v1/query?' + p.urlencode({'query': sys.argv[1]})).read().decode())")

# An empty value removes all earlier times of a timer. StartLimitIntervalSec=0 lets systemd start the unit so often.
FASTER = r"""
cd /run/systemd/system && mkdir -p pcmk-kpatch-metrics.timer.d pcmk-kpatch-metrics.service.d
printf '[Timer]\nOnActiveSec=\nOnActiveSec=1s\nOnUnitActiveSec=1s\nAccuracySec=100ms\n' >pcmk-kpatch-metrics.timer.d/faster.conf
printf '[Unit]\nStartLimitIntervalSec=0\n' >pcmk-kpatch-metrics.service.d/faster.conf
systemctl daemon-reload && systemctl start pcmk-kpatch-metrics.timer
"""

SETTINGS = """
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [/root/prometheus/pcmk-kpatch.rules.yml]
scrape_configs:
  - job_name: node
    static_configs: [%s]
"""


class Prometheus:
    """Prometheus on node1. It scrapes a node_exporter on every node."""

    def __init__(self, lab):
        self.lab = lab

    def ask(self, query: str) -> list:
        answer = json.loads(self.lab.on(1, ["python3", "-c", ASK, query]).stdout)
        assert answer["status"] == "success"
        return answer["data"]["result"]

    def labels(self, query: str) -> list:
        return [series["metric"] for series in self.ask(query)]

    def wait(self, what: str, query: str, count: int = 1, timeout: float = 120) -> list:
        return self.lab.wait_until(f"Prometheus returns {count} series: {what}", lambda: len(
            found := self.ask(query)) == count and (found or True), timeout)


@pytest.fixture(scope="module")
def prometheus(rollout):
    lab = rollout.lab
    for index in rollout.nodes:
        root = lab.disk(index)
        (root / FOLDER.lstrip("/")).mkdir(parents=True, exist_ok=True)
        shutil.copy("/usr/bin/prometheus-node-exporter", root / "usr/local/bin")
        lab.on(index, FASTER)
        lab.on(index, ["systemd-run", "--quiet", "--unit=lab-exporter", "prometheus-node-exporter", "--web.listen-address=:9100",
                       "--collector.disable-defaults", "--collector.textfile", f"--collector.textfile.directory={FOLDER}"])
    folder = lab.disk(1) / "root/prometheus"
    folder.mkdir(exist_ok=True)
    shutil.copy("/usr/bin/prometheus", lab.disk(1) / "usr/local/bin")
    shutil.copy(CHECKOUT / "rpm/dist/usr/share/pcmk-kpatch/prometheus/pcmk-kpatch.rules.yml", folder)
    targets = ", ".join(f"{{targets: ['{address(i)}:9100'], labels: {{instance: node{i}}}}}" for i in rollout.nodes)
    (folder / "prometheus.yml").write_text(SETTINGS % targets)
    lab.on(1, ["systemd-run", "--quiet", "--unit=lab-prometheus", "prometheus", "--config.file=/root/prometheus/prometheus.yml",
               "--storage.tsdb.path=/root/prometheus/data", "--web.listen-address=127.0.0.1:9090"])
    server = Prometheus(lab)
    lab.wait_until("Prometheus answers", lambda: lab.on(1, ["python3", "-c", ASK, "up"], check=False).ok, 60)
    yield server
    for index in rollout.nodes:
        lab.on(index, "systemctl stop lab-exporter pcmk-kpatch-metrics.timer pcmk-kpatch-metrics.service; "
                      "rm -rf /run/systemd/system/pcmk-kpatch-metrics.*.d; systemctl daemon-reload", check=False)
    lab.on(1, "systemctl stop lab-prometheus; rm -rf /root/prometheus", check=False)


def dashboard_queries() -> list:
    loader = importlib.machinery.SourceFileLoader("dashboard", str(CHECKOUT / "tests/dashboard"))
    module = importlib.util.module_from_spec(importlib.util.spec_from_loader("dashboard", loader))
    loader.exec_module(module)
    return module.queries(json.loads(module.DASHBOARD.read_text()))


def test_promtool_accepts_the_metrics_of_a_real_cluster(rollout):
    metrics = rollout.lab.on(2, ["pcmk-kpatch", "metrics"]).stdout
    checked = subprocess.run(["promtool", "check", "metrics"], input=metrics, capture_output=True, text=True)
    assert (checked.returncode, checked.stdout + checked.stderr) == (0, "")
    assert "pcmk_kpatch_cluster_up 1\n" in metrics and 'pcmk_kpatch_last_run_info{run="' in metrics


def test_only_failures_are_in_the_journal(rollout):
    lab = rollout.lab
    unit = "pcmk-kpatch-metrics.service"
    read = f"journalctl --sync && journalctl -b -q --no-pager -o cat -u {unit}"
    lab.on(2, f"rm -rf {FOLDER}")
    assert not lab.on(2, ["systemctl", "start", unit], check=False).ok
    logged = lab.on(2, read).stdout
    assert "its folder does not exist" in logged and "Failed with result 'exit-code'" in logged
    # Hardened nodes have this umask, and node_exporter does not run as root.
    lab.on(2, f"umask 077 && install -d -m 755 {FOLDER}")
    for _ in range(3):
        lab.on(2, ["systemctl", "start", unit])
    assert lab.on(2, read).stdout == logged
    lab.on(2, f"setpriv --reuid=nobody --regid=nogroup --clear-groups cat {FILE}")


def test_metrics_and_alerts_of_a_rollout_that_halts(rollout, prometheus):
    lab = rollout.lab
    prometheus.wait("nodes whose cluster answers", "pcmk_kpatch_cluster_up == 1", 3)
    prometheus.wait("kernels", "pcmk_kpatch_patches_in_force >= 1", 3)
    assert not prometheus.ask('ALERTS{alertname!~"PcmkKpatchRebootDue|PcmkKpatchEndOfLifeNear"}')
    lab.on(1, "printf 'end-of-life 1\\nkernel %s 2039-01-01\\n' \"$(uname -r)\" >/etc/pcmk-kpatch/end-of-life")

    # A slow load, so that Prometheus sees the phase.
    for index in rollout.nodes:
        lab.kernel(index, load="slow:6")
    rollout.install_patch()
    rollout.wait_done()
    prometheus.wait("runs in their load", 'max by (instance) (max_over_time(pcmk_kpatch_run_phase{phase="load"}[1h])) == 1', 3)
    prometheus.wait("holders of the token", 'count by (node) (max_over_time(pcmk_kpatch_token_info{state="held"}[1h]))', 3)
    prometheus.wait("nodes drained for a run", "max by (instance) (max_over_time(pcmk_kpatch_drained[1h])) == 1", 3)
    prometheus.wait("good last runs", f'pcmk_kpatch_last_run_info{{verdict="patched", patch="{rollout.module.name}"}}', 3)
    prometheus.wait("the new patch", f'pcmk_kpatch_patch_info{{patch="{rollout.module.name}"}}', 3)

    for index in rollout.nodes:
        lab.kernel_reset(index)
        lab.kernel(index, load="EINVAL")
    rollout.install_patch()
    rollout.wait_token("halted")
    halted = 'ALERTS{alertname="PcmkKpatchRolloutHalted", alertstate="firing"}'
    fired = prometheus.wait("alerts that the rollout is halted", halted, timeout=180)[0]["metric"]
    assert fired["node"] in rollout.token() and fired["severity"] == "critical"
    assert not prometheus.ask('ALERTS{alertname=~"PcmkKpatch(ActionRequired|MetricsStale|WorkerStuck|NodeParked)", alertstate="firing"}')
    # These nodes have no repository. test_undo.py shows where both values come from.
    lab.on(2, ["attrd_updater", "--name", "kpatch-security", "--update", "critical=2 important=0 moderate=1 low=0 unrated=0 unlisted="])
    lab.on(2, ["crm_attribute", "--set-name", "pcmk-kpatch-properties", "--name", "pcmk-kpatch-history-gone", "--id", "pcmk-kpatch-history-gone",
               "--update", "history v1 node=gone last-update=2026-01-01T00:00:00Z"])
    rows = [prometheus.wait("one row for the cluster", query) for title, query in dashboard_queries() if title == "Clusters"]
    assert [(row["metric"], row["value"][1]) for (row,) in rows[2:4]] == [({"name": "lab"}, "2"), ({"name": "lab"}, "0")]
    # Prometheus accepts the query of each panel, and it has a result now or had one during the rollout.
    for title, query in dashboard_queries():
        assert prometheus.ask(query) or prometheus.ask(f"last_over_time(({query})[30m:1s])"), f"{title}: {query}"

    for index in rollout.nodes:
        lab.kernel_reset(index)
    rollout.resume()
    rollout.wait_done()
    prometheus.wait("halted rollouts", 'ALERTS{alertname="PcmkKpatchRolloutHalted"}', 0)
    prometheus.wait("free tokens", 'pcmk_kpatch_token_state{state="free"} == 1', 3)


def test_a_node_with_a_stopped_cluster_reports_it(rollout, prometheus):
    lab = rollout.lab
    lab.on(3, ["systemctl", "stop", "pacemaker"], timeout=120)
    try:
        prometheus.wait("nodes whose cluster is down", 'pcmk_kpatch_cluster_up{instance="node3"} == 0')
        prometheus.wait("kernels, although the cluster is down", 'pcmk_kpatch_kernel_info{instance="node3"}')
        assert not prometheus.ask('pcmk_kpatch_token_state{instance="node3"}')
    finally:
        lab.on(3, ["systemctl", "start", "pacemaker"], timeout=120)
        lab.wait_until("node3 is back", lambda: lab.online(3), 120)
        rollout.heal()


def test_the_file_is_whole_whenever_it_is_read(rollout, prometheus):
    """node_exporter reports files that it cannot read."""
    assert prometheus.wait("node_exporters that report errors", "node_textfile_scrape_error", 3)
    prometheus.wait("files that were broken", "max_over_time(node_textfile_scrape_error[1h]) > 0", 0)
    assert rollout.lab.on(2, f"stat -c '%a %U' {FILE}; ls {FOLDER} | wc -l").stdout.split() == ["644", "root", "1"]
