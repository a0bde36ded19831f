"""The main purpose: a patch is installed on every node, and the rollout loads it on one node at a time."""

import re

import pytest

from rollout import Observer

pytestmark = pytest.mark.usefixtures("healed")


@pytest.mark.gate
def test_all_nodes_are_patched_one_at_a_time(rollout):
    lab = rollout.lab
    before = rollout.active()
    fences = len(lab.fences())
    with Observer(rollout) as observer:
        rollout.install_patch()
        rollout.wait_done()
    assert observer.violations == []
    assert set(observer.holders) == {"node1", "node2", "node3"}
    assert [rollout.insertions(i) for i in rollout.nodes] == [1, 1, 1]
    lab.wait_until("all resources are active as before", lambda: rollout.active() == before)
    assert len(lab.fences()) == fences, "no node was fenced"
    assert rollout.status()["token"]["state"] == "free"
    # It is published while the cluster is idle.
    lab.wait_until("status shows the patch of every node", lambda: {n["patch"] for n in rollout.status()["nodes"]} == {rollout.module.name}, 60)
    # The cluster's own tools also show what each node is doing.
    shown = re.compile(rf"kpatch-patch\s*: {rollout.module.name}\s*$", re.M)
    lab.wait_until("crm_mon shows the patch of every node", lambda: len(shown.findall(lab.on(2, ["crm_mon", "-1A"]).stdout)) == 3, 60)


def test_nothing_is_active_on_a_node_while_the_patch_is_loaded(rollout):
    rollout.install_patch()
    rollout.wait_done()
    assert [rollout.lab.kernel_calls(i, "insmod")[-1]["active"] for i in rollout.nodes] == [[], [], []]


def test_a_node_that_is_already_patched_has_no_run(rollout):
    lab = rollout.lab
    before = [len(lab.kernel_calls(i, "insmod")) for i in rollout.nodes]
    lab.on(1, ["pcs", "resource", "restart", "kpatch-clone"], timeout=180)
    lab.wait_until("the agent is started on all nodes", lambda: rollout.agents() == 3)
    lab.wait_until("no worker is running", lambda: all(
        lab.on(i, ["systemctl", "is-active", "pcmk-kpatch-run"], check=False).exit_code != 0 for i in rollout.nodes))
    assert [len(lab.kernel_calls(i, "insmod")) for i in rollout.nodes] == before
    assert rollout.in_standby() == [] and rollout.token() == "free"
    assert rollout.monitor_result(1) == 0


def test_it_works_without_the_kpatch_utility(rollout):
    for index in rollout.nodes:
        rollout.lab.kpatch(index, False)
    try:
        rollout.install_patch()
        rollout.wait_done()
        assert [rollout.insertions(i) for i in rollout.nodes] == [1, 1, 1]
        rollout.lab.on(1, f"ls /var/lib/kpatch/*/{rollout.module.file_name} /var/lib/pcmk-kpatch/persisted/build-*")
    finally:
        for index in rollout.nodes:
            rollout.lab.kpatch(index, True)


def test_the_newest_patch_is_the_one_with_the_highest_numbers(rollout):
    lab = rollout.lab
    stem = rollout.install_patch().file_name[:-3]
    older = lab.module(f"{stem}-9.ko", where="var")
    newer = lab.module(f"{stem}-10.ko", where="var")
    rollout.module = newer
    rollout.wait_done()
    assert all(older.file_name not in " ".join(c["argv"]) for i in rollout.nodes for c in lab.kernel_calls(i, "insmod"))


def debug_start(lab, index: int) -> str:
    """Starts a run by hand, and returns what pcs shows of it."""
    # With its default time limit, the operation can end before the run does.
    lab.on(1, ["pcs", "resource", "update", "kpatch", "op", "start", "timeout=10min"])
    shown = lab.on(index, ["pcs", "resource", "debug-start", "kpatch", "--full"], timeout=300)
    return shown.stdout + shown.stderr


def test_a_node_in_the_administrators_standby_is_patched_and_stays_in_standby(rollout):
    lab = rollout.lab
    lab.on(1, ["pcs", "node", "standby", "node3"])
    try:
        lab.wait_until("node3 is in standby", lambda: rollout.in_standby() == ["node3"])
        rollout.install_patch()
        lab.wait_until("the other nodes are patched", lambda: rollout.patched(1) and rollout.patched(2), 180)
        # On a node in standby the agent is stopped, so the administrator starts the run.
        debug_start(lab, 3)
        assert rollout.patched(3)
        assert rollout.in_standby() == ["node3"]
        assert rollout.token() == "free"
    finally:
        lab.on(1, ["pcs", "node", "unstandby", "node3"])


@pytest.mark.gate
def test_debug_start_follows_the_run_in_the_foreground(rollout):
    lab = rollout.lab
    lab.on(1, ["pcs", "resource", "disable", "kpatch-clone"])
    try:
        rollout.wait_stopped()
        rollout.install_patch()
        output = debug_start(lab, 2)
        for phase in ("standby", "drain", "load", "unstandby", "confirm", "release"):
            assert f"node2: {phase}" in output
        assert "is in force" in output
        assert rollout.patched(2) and not rollout.patched(1) and not rollout.patched(3)
        lab.on(2, ["pcs", "resource", "debug-stop", "kpatch"])
    finally:
        lab.on(1, ["pcs", "resource", "enable", "kpatch-clone"])


def test_nodes_that_start_at_once_take_the_token_one_after_the_other(rollout):
    lab = rollout.lab
    lab.on(1, ["cibadmin", "--modify", "--xpath",
               "//crm_config/cluster_property_set[@id='pcmk-kpatch-properties']/nvpair[@id='pcmk-kpatch-token']", "--xml-text",
               "<nvpair id=\"pcmk-kpatch-token\" value=\"halted node=node1 run=test boot=b since=2026-01-01T00:00:00Z for=run build= by= why=race\"/>"])
    rollout.install_patch()
    for index in rollout.nodes:
        lab.wait_until(f"you must act on node{index}", lambda i=index: lab.on(i, "test -e /run/pcmk-kpatch/action-required", check=False).ok)
    with Observer(rollout) as observer:
        rollout.resume()
        rollout.wait_done()
    assert observer.violations == []
    assert set(observer.holders) == {"node1", "node2", "node3"}


def test_a_rollout_waits_while_a_member_is_offline(rollout):
    lab = rollout.lab
    lab.on(1, ["pcs", "cluster", "stop", "node3"], check=False, timeout=120)
    lab.on(3, ["systemctl", "stop", "pacemaker", "corosync"], timeout=120)
    lab.wait_until("node3 left", lambda: not lab.online(3))
    rollout.install_patch()
    lab.wait_until("node1 reports why it waits", lambda: "cluster.member-offline" in rollout.journal(1), 60)
    assert rollout.token() == "free" and rollout.in_standby() == []
    assert not rollout.patched(1) and not rollout.patched(2)
    lab.on(3, ["systemctl", "start", "corosync", "pacemaker"], timeout=120)
    rollout.wait_done()
