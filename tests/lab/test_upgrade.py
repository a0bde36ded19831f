"""dpkg upgrades the product on one node after the other, with real packages of this release and of the next one. No
standby is left behind, no token is lost, and the rollout ends.

tests/build-releases builds the packages. They are in the folder PCMK_KPATCH_RELEASES."""

import os
import shutil
from pathlib import Path

import pytest

from conftest import PARAMETERS, brought_up
from rollout import Observer, Rollout

PROGRAM = "/usr/libexec/pcmk-kpatch/pcmk-kpatch"


@pytest.fixture(scope="module")
def lab():
    with brought_up(None) as lab:
        yield lab


@pytest.fixture(scope="module")
def rollout(lab):
    rollout = Rollout(lab)
    for index in rollout.nodes:
        install(lab, index, "this")
    rollout.define(**PARAMETERS)
    rollout.install_patch()
    rollout.wait_done()
    return rollout


@pytest.fixture(autouse=True)
def on_this_release(rollout):
    """Each test starts with this release on every node. For all tests except the first one, this is a downgrade."""
    for index in rollout.nodes:
        install(rollout.lab, index, "this")
    yield
    rollout.heal()


def install(lab, index, which):
    """Installs a package as an administrator does, while the node is in service."""
    shutil.copy(Path(os.environ["PCMK_KPATCH_RELEASES"]) / f"{which}.deb", lab.disk(index) / "root/pcmk-kpatch.deb")
    lab.on(index, ["dpkg", "--install", "/root/pcmk-kpatch.deb"], timeout=120)


def version(lab, index):
    return lab.on(index, ["pcmk-kpatch", "--version"]).stdout.strip()


def products(rollout):
    """The version that each node publishes."""
    attributes = rollout.lab.crm_mon().iterfind("node_attributes/node")
    return {node.get("name"): a.get("value") for node in attributes for a in node if a.get("name") == "kpatch-product"}


def worker(lab, index):
    """The pid of the worker, and the path of its program."""
    pid = lab.on(index, ["systemctl", "show", "--property", "MainPID", "--value", "pcmk-kpatch-run"]).stdout.strip()
    return pid, lab.on(index, f"readlink /proc/{pid}/exe", check=False).stdout.strip()


def run_id(rollout, index):
    return rollout.status(index)["local_run"]["id"]


def test_node_by_node_while_a_rollout_goes_on(rollout):
    lab = rollout.lab
    before, fences, old = rollout.active(), len(lab.fences()), version(lab, 1)
    lab.on(1, ["pcmk-kpatch", "hold", "--all", "--reason", "upgrade"])
    rollout.install_patch()
    lab.wait_until("every node reports the hold", lambda: all(
        "schedule.hold-all: " in (node["state"] or "") for node in rollout.status()["nodes"]), 120)
    with Observer(rollout) as observer:
        install(lab, 1, "next")
        assert version(lab, 1) != old
        # This release has set the hold. Both releases can read it, and the next one can clear it.
        for index in rollout.nodes:
            assert "upgrade" in lab.on(index, ["pcmk-kpatch", "hold"]).stdout
        lab.on(1, ["pcmk-kpatch", "hold", "--clear", "--all"])
        rollout.wait_token("held")
        for index in (2, 3):
            install(lab, index, "next")
        rollout.wait_done()
    assert observer.violations == []
    assert set(observer.holders) == {"node1", "node2", "node3"}
    assert [rollout.insertions(index) for index in rollout.nodes] == [1, 1, 1]
    lab.wait_until("all resources are active as before", lambda: rollout.active() == before)
    assert len(lab.fences()) == fences
    lab.wait_until("every node reports the next release", lambda: set(products(rollout).values()) == {version(lab, 1)}, 60)
    assert len(products(rollout)) == 3


def test_while_another_node_is_in_its_run(rollout):
    lab = rollout.lab
    lab.kernel(3, transition="stall", kpatch__wait="590")
    with Observer(rollout) as observer:
        rollout.install_patch(nodes=[3])
        rollout.wait_phase(3, "load")
        for index in (1, 2):
            install(lab, index, "next")
            status = rollout.status(index)
            assert (status["token"]["state"], status["token"]["node"]) == ("held", "node3")
        assert rollout.status(3)["local_run"]["phase"] == "load", "the run has not ended"
        lab.kernel(3, transition="0")
        lab.wait_until("the run ended", lambda: rollout.patched(3) and rollout.token() == "free" and not rollout.in_standby(), 180)
    assert observer.violations == [] and rollout.insertions(3) == 1


def test_an_upgrade_does_not_delay_services_that_leave_the_node(rollout):
    lab = rollout.lab
    history = "cibadmin --query --xpath \"//node_state[@uname='node2']//lrm_resource[starts-with(@id,'kpatch')]\""
    lab.on(1, ["pcs", "node", "standby", "node2"])
    try:
        lab.wait_until("node2 is drained", lambda: lab.idle() and rollout.agents(busy=True) == 2, 120)
        before = lab.on(1, history).stdout
        install(lab, 2, "next")
        # A refresh would delete this history, and the cluster would plan all moves again.
        assert lab.on(1, history).stdout == before
    finally:
        lab.on(1, ["pcs", "node", "unstandby", "node2"])


def test_a_worker_that_waits_is_replaced(rollout):
    lab = rollout.lab
    lab.on(1, ["pcmk-kpatch", "hold", "--all"])
    try:
        rollout.install_patch(nodes=[2])
        lab.wait_until("the worker waits", lambda: "(schedule.hold-all)" in rollout.journal(2), 60)
        old_worker = worker(lab, 2)
        install(lab, 2, "next")
        lab.wait_until("the new program waits", lambda: worker(lab, 2)[0] not in (old_worker[0], "0") and worker(lab, 2)[1] == PROGRAM, 120)
    finally:
        lab.on(1, ["pcmk-kpatch", "hold", "--clear", "--all"])
    lab.wait_until("node2 is patched", lambda: rollout.patched(2) and rollout.token() == "free", 180)


def test_an_upgrade_during_a_run_does_not_disturb_it(rollout):
    lab = rollout.lab
    lab.kernel(2, transition="stall", kpatch__wait="590")
    with Observer(rollout) as observer:
        rollout.install_patch(nodes=[2])
        rollout.wait_phase(2, "load")
        old_worker = worker(lab, 2)
        assert old_worker[1] == PROGRAM
        install(lab, 2, "next")
        assert worker(lab, 2) == (old_worker[0], f"{PROGRAM} (deleted)")
        # The node is in standby, so the agent is stopped.
        assert rollout.monitor_result(2) == 7
        # The new program can read the files of the old one.
        assert rollout.status(2)["local_run"]["phase"] == "load"
        lab.kernel(2, transition="0")
        lab.wait_until("the run ended", lambda: rollout.patched(2) and rollout.token() == "free" and not rollout.in_standby(), 180)
    assert observer.violations == [] and rollout.insertions(2) == 1


@pytest.mark.parametrize("old, new", [("this", "next"), ("next", "this")])
def test_a_journal_of_the_other_release_is_taken_up(rollout, old, new):
    lab = rollout.lab
    install(lab, 2, old)
    lab.kernel(2, transition="60", kpatch__wait="90")
    with Observer(rollout) as observer:
        rollout.install_patch(nodes=[2])
        rollout.wait_phase(2, "load")
        lab.wait_until("the patch transition has begun",
                       lambda: lab.on(2, f"cat /sys/kernel/livepatch/{rollout.module.name}/transition", check=False).stdout.strip() == "1", 60, 0.1)
        old_worker, run = worker(lab, 2), run_id(rollout, 2)
        install(lab, 2, new)
        lab.on(2, ["kill", "-KILL", old_worker[0]])
        lab.wait_until("the other release continues the run", lambda: (
            worker(lab, 2)[0] not in (old_worker[0], "0") and worker(lab, 2)[1] == PROGRAM), 60)
        assert run_id(rollout, 2) == run
        lab.wait_until("the run ended", lambda: rollout.patched(2) and rollout.token() == "free" and not rollout.in_standby(), 180)
    assert observer.violations == [] and rollout.insertions(2) == 1
    lab.wait_until("the run is recorded as the last run", lambda: run in lab.on(2, ["cat", "/var/lib/pcmk-kpatch/last.json"]).stdout, 60)


def test_a_node_that_loses_its_power_in_the_load_comes_back_with_the_next_release(rollout):
    lab = rollout.lab
    lab.kernel(2, load="slow:60")
    with Observer(rollout) as observer:
        rollout.install_patch(nodes=[2])
        rollout.wait_phase(2, "load")
        lab.wait_until("the load has begun", lambda: rollout.insertions(2) == 1, interval=0.1)
        install(lab, 2, "next")
        lab.on(2, "sync")
        lab.crash(2)
        lab.wait_until("the node was fenced and is back", lambda: lab.online(2), 240)
        assert "node=node2" in rollout.wait_token("halted", 240)
    assert observer.violations == []
    # The old release has written the journal and the probation.
    assert rollout.module.name in lab.on(2, ["pcmk-kpatch", "quarantine"]).stdout
    assert rollout.in_standby() == [] and not rollout.patched(2)
