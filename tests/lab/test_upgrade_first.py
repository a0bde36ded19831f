"""dpkg upgrades a cluster from the first release, commit ea0d886, one node after the other. Nothing that it has stored
is lost, its run ends, no run starts while it is left on a node, and the rollout continues afterwards.

The packages ea0d886.deb, 7463dd3f.deb and this.deb are in the folder PCMK_KPATCH_RELEASES."""

import itertools
import json
import os
import re
import shutil
from pathlib import Path

import pytest

from conftest import brought_up
from rollout import Observer, Rollout

PROGRAM = "/usr/libexec/pcmk-kpatch/pcmk-kpatch"
OLD_SET, NEW_SET = "pcmk-kpatch", "pcmk-kpatch-properties"
# A process keeps the name of a lab locked until it ends.
SUFFIXES = (f"f{number}" for number in itertools.count())
WANTS = "/etc/systemd/system/multi-user.target.wants"


class Upgrade(Rollout):
    """Two nodes that begin with the first release."""

    def install(self, index, which):
        shutil.copy(Path(os.environ["PCMK_KPATCH_RELEASES"]) / f"{which}.deb", self.lab.disk(index) / "root/pcmk-kpatch.deb")
        answer = self.lab.on(index, ["dpkg", "--install", "/root/pcmk-kpatch.deb"], timeout=120)
        assert "pcmk-kpatch: " not in answer.stderr

    def begin(self, **parameters):
        """Defines the agent of the first release. Its worker creates the token."""
        for index in self.nodes:
            # This script of the lab acts as the systemd-run of RHEL 8, with which the first release cannot start.
            self.lab.on(index, "rm /usr/sbin/systemd-run")
            self.install(index, "ea0d886")
        self._parameters = {"retry_delay": "1s", "order": "node1,node2", "gates": "fencing.recent=off", **parameters}
        self.lab.on(1, ["pcs", "resource", "create", "kpatch", "ocf:pcmk:kpatch", *(f"{name}={value}" for name, value in self._parameters.items()),
                        "op", "monitor", "interval=5s", "timeout=60s", "clone", "interleave=true", "allow-unhealthy-nodes=true"], timeout=120)
        self.lab.wait_until("the first release has created its token", lambda: self.agents() == 2 and self.token() == "free", 120)

    def properties(self, where):
        """The values in a property set, read without the product."""
        answer = self.lab.on(self.lab.running()[0], ["cibadmin", "--query", "--xpath", f"//cluster_property_set[@id='{where}']"], check=False)
        return dict(re.findall(r'name="([^"]*)" value="([^"]*)"', answer.stdout))

    def token(self):
        text = {**self.properties(OLD_SET), **self.properties(NEW_SET)}.get("pcmk-kpatch-token", "")
        return re.sub("^free next=.*", "free", text)

    def install_patch(self, nodes=None, **how):
        """The token of the first release cannot name the next node."""
        self.module = self.lab.module(f"kpatch-5_14_0-362_8_1-1-{self.next_number()}.ko", nodes=nodes, **how)
        return self.module

    def attribute(self, index, name):
        found = self.lab.crm_mon().find(f"node_attributes/node[@name='node{index}']/attribute[@name='{name}']")
        return "" if found is None else found.get("value")

    def worker(self, index):
        """The pid of the worker, and the path of its program."""
        pid = self.lab.on(index, ["systemctl", "show", "--property", "MainPID", "--value", "pcmk-kpatch-run"]).stdout.strip()
        return pid, self.lab.on(index, f"readlink /proc/{pid}/exe", check=False).stdout.strip()

    def wait_moved(self):
        self.lab.wait_until("the token is in today's property set", lambda: "pcmk-kpatch-token" in self.properties(NEW_SET), 120)
        self.lab.wait_until("the guard is gone", lambda: self.properties("pcmk-kpatch-upgrade") == {}, 30)

    def assert_status_names(self, index, node):
        status = self.status(index)
        said = [line for line in [status["summary"], *status["warnings"]] if "(upgrade.nodes-left)" in line]
        assert len(said) == 1 and node in said[0], status

    def assert_node_is_clean(self, index):
        """The worker's unit starts at boot, and the cluster saw no failure of the agent."""
        self.lab.wait_until("the files are converted", lambda: not self.lab.on(index, "test -e /var/lib/pcmk-kpatch/since", check=False).ok, 60)
        assert self.lab.on(index, f"ls {WANTS} | grep pcmk-kpatch").stdout.split() == ["pcmk-kpatch-run.service"]
        assert "fail-count-kpatch" not in self.lab.on(index, ["cibadmin", "--query"]).stdout


@pytest.fixture
def lab():
    """Each test has a new cluster, because none can be reset to the first release."""
    with brought_up(None, own=next(SUFFIXES), nodes=2) as lab:
        yield lab


@pytest.fixture
def cluster(lab):
    return Upgrade(lab)


def test_a_quarantine_and_a_halt_survive(cluster):
    lab = cluster.lab
    cluster.begin(soak="1s")
    lab.kernel(2, load="slow:60")
    bad = cluster.install_patch(nodes=[2])
    lab.wait_until("the load has begun", lambda: cluster.insertions(2) == 1, 180, 0.1)
    lab.crash(2)
    lab.wait_until("the node was fenced and is back", lambda: lab.online(2), 240)
    lab.kernel_reset(2)
    halt = cluster.wait_token("halted", 240)
    lab.wait_until("node2 publishes its quarantine and its history", lambda: (
        cluster.attribute(2, "kpatch-quarantine") and "pcmk-kpatch-history-node2" in cluster.properties(OLD_SET)), 120)
    lab.on(1, ["pcmk-kpatch", "hold", "node1", "--reason", "firmware"])
    # As after a crash on probation. Only the drop-in of the first release keeps kpatch.service from loading it.
    lab.put_module(2, bad, where="var")
    lab.put_module(1, bad)
    fences = len(lab.fences())

    cluster.install(1, "this")
    cluster.assert_status_names(1, "node2")
    assert cluster.status(1)["token"]["state"] == "halted"
    assert cluster.attribute(2, "kpatch-quarantine") in lab.on(1, ["pcmk-kpatch", "quarantine"]).stdout
    assert cluster.properties(OLD_SET)["pcmk-kpatch-token"] == halt

    cluster.install(2, "this")
    cluster.wait_moved()
    for index in cluster.nodes:
        cluster.assert_node_is_clean(index)
        status = cluster.status(index)
        assert (status["token"]["state"], status["token"]["node"]) == ("halted", "node2")
        assert "went down in phase load" in status["token"]["why"]
        assert status["quarantined"] == [bad.name]
        assert status["last_rollout"]["nodes"] == {"node2": "node-down"}
        assert [hold["reason"] for hold in status["holds"]] == ["firmware"]
    assert lab.on(2, "find /var/lib/kpatch -name '*.ko'").stdout == ""

    lab.on(1, ["pcmk-kpatch", "hold", "--clear", "node1"])
    cluster.resume()
    lab.wait_until("both nodes refuse the patch", lambda: all("patch.quarantined" in cluster.attribute(i, "kpatch-state") for i in cluster.nodes), 120)
    assert cluster.insertions(1) == 0
    with Observer(cluster) as observer:
        cluster.install_patch()
        cluster.wait_done(400)
    assert observer.violations == [] and len(lab.fences()) == fences


def test_a_node_that_crashes_in_its_soak_after_the_upgrade_returns(cluster):
    lab = cluster.lab
    cluster.begin(soak="10min")
    patch = cluster.install_patch(nodes=[1])
    cluster.wait_phase(1, "soak", timeout=240)
    cluster.install(1, "this")
    lab.on(1, "sync")
    lab.crash(1)
    lab.wait_until("the node was fenced and is back", lambda: lab.online(1), 240)
    cluster.wait_token("halted", 240)
    # The first release can read what this one has written.
    assert (cluster.status(2)["token"]["state"], cluster.status(2)["token"]["node"]) == ("halted", "node1")
    lab.wait_until("the patch is quarantined", lambda: cluster.status(1)["quarantined"] == [patch.name], 60)
    assert cluster.in_standby() == [] and not cluster.patched(1)
    cluster.assert_node_is_clean(1)


def test_a_node_that_the_second_release_has_left_in_standby_returns(cluster):
    lab = cluster.lab
    cluster.begin(soak="10min")
    cluster.install_patch(nodes=[1])
    cluster.wait_phase(1, "soak", timeout=240)
    old_worker = cluster.worker(1)
    for index in cluster.nodes:
        cluster.install(index, "7463dd3f")
    lab.on(1, ["kill", "-KILL", old_worker[0]])
    lab.wait_until("the second release gives the journal up", lambda: lab.on(1, "test -e /var/lib/pcmk-kpatch/run.journal.damaged", check=False).ok, 60)
    assert cluster.in_standby() == ["node1"]

    for index in cluster.nodes:
        cluster.install(index, "this")
    # Nobody has watched the patch since its load.
    cluster.wait_token("parked", 120)
    lab.on(1, ["pcmk-kpatch", "abort"], timeout=180)
    cluster.wait_moved()
    assert cluster.token().startswith("halted node=node1") and cluster.in_standby() == [] and lab.fences() == []
    assert cluster.status(1)["quarantined"] == []


@pytest.mark.parametrize("drain, is_killed", [("standby", False), ("standby", True), ("health", True)])
def test_a_run_in_its_soak_finishes_and_the_next_one_waits(cluster, drain, is_killed):
    lab = cluster.lab
    if drain == "health":
        lab.on(1, ["pcs", "property", "set", "node-health-strategy=migrate-on-red"])
    cluster.begin(soak="45s", drain=drain)
    before = cluster.active()
    with Observer(cluster) as observer:
        patch = cluster.install_patch(nodes=[1])
        cluster.wait_phase(1, "soak", timeout=240)
        lab.put_module(2, patch)
        old_worker, run = cluster.worker(1), cluster.status(1)["local_run"]["id"]

        cluster.install(1, "this")
        assert cluster.worker(1) == (old_worker[0], f"{PROGRAM} (deleted)")
        assert (cluster.status(1)["local_run"]["id"], cluster.status(1)["local_run"]["phase"]) == (run, "soak")
        cluster.assert_status_names(1, "node2")
        if is_killed:
            lab.on(1, ["kill", "-KILL", old_worker[0]])
            lab.wait_until("this release continues the run", lambda: cluster.worker(1)[1] == PROGRAM, 60)
        lab.wait_until("the run has ended", lambda: cluster.token() == "free" and cluster.status(1)["local_run"] is None, 240)
        last = json.loads(lab.on(1, ["cat", "/var/lib/pcmk-kpatch/last.json"]).stdout)
        assert (last["id"], last["verdict"].lower()) == (run, "patched")
        lab.wait_until("all resources are active as before", lambda: cluster.active() == before and not cluster.in_standby())
        assert "#health-pcmk-kpatch" not in lab.on(1, ["cibadmin", "--query"]).stdout

        # The token is free and the patch is due on node2, which has looked at both.
        lab.wait_until("node2 waits", lambda: "(schedule.hold)" in cluster.attribute(2, "kpatch-state"), 60)
        assert cluster.properties(OLD_SET)["pcmk-kpatch-token"] == "free"
        cluster.assert_node_is_clean(1)
        cluster.assert_status_names(1, "node2")
        assert cluster.status(1)["what_to_do"] is not None and cluster.status(1)["holds"] == []
        assert observer.holders == ["node1"] and cluster.insertions(2) == 0

        # The rest of the rollout need not take as long.
        lab.on(1, ["pcs", "resource", "update", "kpatch", "soak=2s", "drain=standby"], timeout=120)
        lab.wait_until("the agents are started again", lambda: lab.idle() and cluster.agents(busy=True) == 2, 120)
        cluster.install(2, "this")
        cluster.wait_moved()
        cluster.wait_done(400)
    assert observer.violations == [] and observer.holders == ["node1", "node2"]
    assert [cluster.insertions(index) for index in cluster.nodes] == [1, 1] and lab.fences() == []
    cluster.assert_node_is_clean(2)
