"""Rehearsals on a real cluster: a whole rollout without a load, the checks that refuse it, and how to cancel it."""

import json
import re
import signal
import time

import pytest

from campaign import faults
from nodelab.errors import LabError
from rollout import TOKEN_PATH, Observer

# Usually a drain takes a second here. Each operation of this resource takes eight, so that a test can act meanwhile.
SLOW = "ocf:pacemaker:Dummy op_sleep=8 op start timeout=90 op stop timeout=90 op monitor interval=60 timeout=90"
REQUEST_PATH = "//crm_config/cluster_property_set[@id='pcmk-kpatch-properties']/nvpair[@id='pcmk-kpatch-rehearsal']"


def rehearse(rollout, index: int, *options: str) -> tuple:
    """Runs a rehearsal and waits for its end. Returns its exit code and report."""
    shown = rollout.lab.on(index, ["pcmk-kpatch", "rehearse", "--yes", "--json", *options], check=False, timeout=600)
    assert shown.exit_code in (0, 1, 2) and shown.stdout, shown.stderr
    return shown.exit_code, json.loads(shown.stdout)


def begin(rollout, index: int, *options: str) -> None:
    """Starts a rehearsal in the background."""
    rollout.lab.on(index, ["systemd-run", "--quiet", "--collect", "--unit=rehearsal", "pcmk-kpatch", "rehearse", "--yes", *options])


def requested(rollout) -> bool:
    return rollout.lab.on(1, ["cibadmin", "--query", "--xpath", REQUEST_PATH], check=False).ok


def wait_in_rehearsal(rollout, *phases: str) -> int:
    """Waits until a node is in one of these phases of a rehearsal, and returns its index."""
    def found():
        for index in rollout.lab.running():
            try:
                run = rollout.status(index)["local_run"]
            except LabError:
                continue
            if run and run["phase"] in phases and "for=rehearsal" in rollout.token():
                return index
        return None
    return rollout.lab.wait_until(f"a node is in phase {' or '.join(phases)} of a rehearsal", found, 120, interval=0.1)


def insertions(rollout) -> int:
    """How many times a patch was loaded. The agent's check also calls `kpatch version`."""
    calls = [call for index in rollout.nodes for tool in ("insmod", "kpatch") for call in rollout.lab.kernel_calls(index, tool)]
    return sum("version" not in call["argv"] for call in calls)


def wait_all_in_service(rollout) -> None:
    rollout.lab.wait_until("all nodes are back in service and the token is free", lambda: rollout.token() == "free" and not rollout.in_standby(), 120)
    rollout.lab.wait_until("the cluster is idle", rollout.lab.idle)


@pytest.fixture(autouse=True)
def called_off(rollout):
    # If a patch was due, the nodes would load it after the first rehearsal.
    rollout.heal()
    yield
    rollout.lab.on(1, ["pcmk-kpatch", "rehearse", "--cancel"], check=False)
    if rollout.token().startswith("halted"):
        rollout.resume()
    wait_all_in_service(rollout)


def test_it_needs_no_token_and_leaves_none(rollout):
    lab = rollout.lab
    lab.on(1, ["cibadmin", "--delete", "--xpath", TOKEN_PATH])
    try:
        code, report = rehearse(rollout, 1, "--node", "node3")
        assert (code, report["outcome"]) == (0, "rehearsed"), report
        lab.wait_until("no token is left", lambda: not lab.on(1, ["cibadmin", "--query", "--xpath", TOKEN_PATH], check=False).ok, 60)
    finally:
        rollout.resume()


def test_a_rehearsal_of_three_nodes_loads_nothing(rollout):
    before, loads = rollout.active(), insertions(rollout)
    with Observer(rollout) as observer:
        code, report = rehearse(rollout, 2)
    assert (code, report["outcome"]) == (0, "rehearsed"), report
    assert sorted(n["name"] for n in report["nodes"]) == ["node1", "node2", "node3"]
    for node in report["nodes"]:
        assert node["verdict"] == "rehearsed", node
        assert 0 < node["drain_seconds"] < 120 and 0 < node["return_seconds"] < 120, node
        assert all(move["node"] != node["name"] for move in node["moved"]), node
    # At least one resource moved, so the nodes were really drained.
    assert any(node["moved"] for node in report["nodes"])
    assert set(observer.holders) == {"node1", "node2", "node3"} and not observer.violations, observer.violations
    assert insertions(rollout) == loads
    assert not requested(rollout)
    wait_all_in_service(rollout)
    assert rollout.active() == before
    # Every node knows the results of all nodes.
    shown = rollout.lab.on(3, ["crm_mon", "-1", "-A"]).stdout
    assert len(re.findall(rf"kpatch-rehearsed\s*: {report['id']} rehearsed ", shown)) == 3, shown


def test_a_rehearsal_of_one_node(rollout):
    with Observer(rollout) as observer:
        code, report = rehearse(rollout, 1, "--node", "node3")
    assert code == 0 and [n["name"] for n in report["nodes"]] == ["node3"]
    assert observer.holders == ["node3"]


def test_a_resource_that_cannot_move_prevents_a_run_or_is_reported(rollout, pinned):
    code, report = rehearse(rollout, 1)
    assert (code, report["outcome"]) == (2, "refused")
    assert any(r["id"] == "drain.stranded" and "pinned" in r["why"] for r in report["refused"]), report
    assert not requested(rollout) and rollout.active()["pinned"][0] == 1

    rollout.change(allow_stranded=pinned)
    try:
        code, report = rehearse(rollout, 1, "--node", "node3")
        assert code == 0, report
        assert "pinned" in report["nodes"][0]["stopped"] and "pinned" in report["nodes"][0]["back"]
    finally:
        rollout.change(allow_stranded="")


def test_a_resource_that_does_not_come_back_halts_the_rollout(rollout):
    lab = rollout.lab
    lab.on(1, f"pcs resource create fickle {SLOW} && pcs constraint location fickle prefers node3=100", timeout=120)
    lab.wait_until("the resource runs", lambda: rollout.active()["fickle"][0] == 1)
    rollout.change(confirm_timeout="15s")
    try:
        begin(rollout, 1, "--node", "node3")
        assert wait_in_rehearsal(rollout, "standby", "drain", "verify") == 3
        # From now on the resource cannot run on any node.
        lab.on(1, ["pcs", "constraint", "location", "fickle", "avoids", "node1", "node2", "node3"], timeout=120)
        assert "did not return within" in rollout.wait_token("halted").replace("%20", " ")
        lab.wait_until("the command has removed its request", lambda: not requested(rollout), 60)
        assert "resources-missing" in lab.on(1, ["crm_mon", "-1", "-A"]).stdout
    finally:
        lab.on(1, ["pcs", "resource", "delete", "fickle", "--force"], check=False, timeout=120)
        rollout.change(confirm_timeout="")


@pytest.fixture
def sluggish(rollout):
    """A clone with slow operations on every node."""
    lab = rollout.lab
    lab.on(1, f"pcs resource create sluggish {SLOW} clone", timeout=120)
    lab.wait_until("the clone runs on all nodes", lambda: rollout.active()["sluggish"][0] == 3)
    lab.wait_until("the cluster is idle", lab.idle)
    yield
    lab.on(1, ["pcs", "resource", "delete", "sluggish", "--force"], check=False, timeout=120)


def test_a_cancelled_rehearsal_returns_the_node_to_service(rollout, sluggish):
    lab = rollout.lab
    with Observer(rollout) as observer:
        begin(rollout, 1)
        # Pause the worker, so that the drain does not end before the cancellation. Another node may have been first.
        faults.inside(rollout, 1, "hold", "drain", "300", timeout=330)
        try:
            drained = list(observer.holders)
            result = lab.on(2, ["pcmk-kpatch", "rehearse", "--cancel"]).stdout
        finally:
            faults.inside(rollout, 1, "kill", "worker", str(signal.SIGCONT.value))
        assert "node1 is still in it" in result
        lab.wait_until("the node is back in service", lambda: rollout.token() == "free" and not rollout.in_standby(), 120)
    assert observer.holders == drained and not observer.violations, observer.violations
    assert not requested(rollout)
    lab.wait_until("the node reports the cancelled rehearsal", lambda: "cancelled" in lab.on(1, ["crm_mon", "-1", "-A"]).stdout, 60)
    lab.wait_until("the command has ended", lambda: not lab.on(1, ["systemctl", "is-active", "rehearsal"], check=False).ok, 60)


def test_a_killed_worker_continues_its_rehearsal_and_then_loads_a_new_patch(rollout, sluggish):
    lab = rollout.lab
    begin(rollout, 1)
    index = wait_in_rehearsal(rollout, "standby", "drain", "verify")
    rollout.install_patch()
    lab.on(index, ["systemctl", "kill", "--signal=KILL", "pcmk-kpatch-run.service"])
    lab.wait_until("a node is patched", lambda: any(rollout.patched(i) for i in rollout.nodes), 300)
    # By then all nodes have finished the rehearsal.
    shown = lab.on(1, ["crm_mon", "-1", "-A"]).stdout
    assert len(re.findall(r"kpatch-rehearsed\s*: \S+ rehearsed ", shown)) == 3, shown
    rollout.wait_done()


def test_a_hold_does_not_prevent_it(rollout):
    lab = rollout.lab
    lab.on(1, ["pcmk-kpatch", "hold", "node2", "--reason", "audit"])
    try:
        code, report = rehearse(rollout, 1, "--node", "node2")
        assert (code, report["outcome"]) == (0, "rehearsed"), report
    finally:
        lab.on(1, ["pcmk-kpatch", "hold", "--clear", "node2"])


@pytest.fixture
def without_monitors(rollout):
    """No monitor of the agent comes during the test."""
    def set_interval(interval: str) -> None:
        rollout.lab.on(1, f"pcs resource update kpatch op monitor interval={interval} timeout=60s", timeout=120)
        rollout.lab.wait_until("the cluster is idle", rollout.lab.idle)
    set_interval("1h")
    yield
    set_interval("5s")


def test_a_rehearsal_begins_without_a_monitor_and_logs_no_error(rollout, without_monitors):
    since = int(time.time())
    code, report = rehearse(rollout, 3)
    assert (code, report["outcome"]) == (0, "rehearsed"), report
    for index in rollout.nodes:
        errors = rollout.lab.on(index, ["journalctl", "--no-pager", "-q", "-p", "err", "--since", f"@{since}"]).stdout
        assert "CIB Update failures" not in errors


def test_a_resumed_rollout_begins_without_a_monitor(rollout, without_monitors):
    rollout.lab.on(1, ["cibadmin", "--delete", "--xpath", TOKEN_PATH])
    # Otherwise that change would make the nodes notice the patch.
    rollout.lab.wait_until("no node looks at the change any more", lambda: rollout.lab.idle() and not any(
        rollout.lab.on(index, "systemctl show -p ActiveState pcmk-kpatch-wake pcmk-kpatch-run | grep -v =inactive | grep -q .", check=False).ok
        for index in rollout.nodes))
    rollout.install_patch()
    rollout.lab.on(3, ["pcmk-kpatch", "resume"])
    rollout.wait_done()


def test_an_agent_in_maintenance_mode_is_not_woken(rollout):
    lab = rollout.lab
    lab.on(1, "pcs resource meta kpatch-clone maintenance=true", timeout=120)
    try:
        lab.wait_until("the cluster is idle", lab.idle)
        rollout.install_patch()
        started = "stat -c %y /run/pcmk-kpatch/started-by"
        before = lab.on(1, started).stdout
        lab.on(1, ["systemctl", "start", "pcmk-kpatch-wake.service"])
        assert lab.on(1, started).stdout == before
    finally:
        lab.on(1, "pcs resource meta kpatch-clone maintenance=", timeout=120)
    rollout.wait_done()
