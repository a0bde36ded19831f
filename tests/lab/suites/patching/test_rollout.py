"""The main purpose, on three nodes: the rollout loads a patch on one node at a time, and halts if that fails."""

import re

import pytest

from campaign import faults
from clusters import EACH_RELEASE
from rollout import TOKEN_PATH, Observer

pytestmark = pytest.mark.usefixtures("healed")

PHASES = ("acquire", "gate", "standby", "drain", "load", "verify", "soak", "unstandby", "confirm", "release")


@pytest.fixture(scope="module", params=EACH_RELEASE)
def release(request):
    return request.param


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
    assert [lab.kernel_calls(i, "insmod")[-1]["active"] for i in rollout.nodes] == [[], [], []]
    lab.wait_until("all resources are active as before", lambda: rollout.active() == before)
    assert len(lab.fences()) == fences, "no node was fenced"
    assert rollout.status()["token"]["state"] == "free"
    # It is published while the cluster is idle.
    lab.wait_until("status shows the patch of every node", lambda: {n["patch"] for n in rollout.status()["nodes"]} == {rollout.module.name}, 60)
    # The cluster's own tools also show what each node is doing.
    shown = re.compile(rf"kpatch-patch\s*: {rollout.module.name}\s*$", re.M)
    lab.wait_until("crm_mon shows the patch of every node", lambda: len(shown.findall(lab.on(2, ["crm_mon", "-1A"]).stdout)) == 3, 60)


def debug_start(lab, index: int) -> str:
    """Starts a run by hand, and returns what pcs shows of it."""
    # With its default time limit, the operation can end before the run does.
    lab.on(1, ["pcs", "resource", "update", "kpatch", "op", "start", "timeout=10min"])
    shown = lab.on(index, ["pcs", "resource", "debug-start", "kpatch", "--full"], timeout=300)
    return shown.stdout + shown.stderr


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
    lab.on(1, ["cibadmin", "--modify", "--xpath", TOKEN_PATH, "--xml-text",
               "<nvpair id=\"pcmk-kpatch-token\" value=\"halted node=node1 run=test boot=b since=2026-01-01T00:00:00Z for=run build= by= why=race\"/>"])
    rollout.install_patch()
    for index in rollout.nodes:
        lab.wait_until(f"you must act on node{index}", lambda i=index: lab.on(i, "test -e /run/pcmk-kpatch/action-required", check=False).ok)
    with Observer(rollout) as observer:
        rollout.resume()
        rollout.wait_done()
    assert observer.violations == []
    assert set(observer.holders) == {"node1", "node2", "node3"}


def history(rollout) -> set:
    """Every start, stop, promotion, demotion and migration that the cluster remembers: its node, name and call id."""
    cib = rollout.lab.on(1, ["cibadmin", "--query", "--scope", "status"]).stdout
    done = set()
    for node, state in re.findall(r'<node_state [^>]*uname="([^"]*)"(.*?)</node_state>', cib, re.S):
        for operation in re.findall(r"<lrm_rsc_op ([^>]*)>", state):
            key, call = (re.search(rf' {name}="([^"]*)"', " " + operation).group(1) for name in ("operation_key", "call-id"))
            if "_monitor_" not in key:
                done.add((node, key, call))
    return done


@pytest.fixture
def without_a_drain(rollout):
    rollout.change(drain="none")
    yield
    rollout.change(drain="")


def test_without_a_drain_a_rollout_moves_nothing(rollout, without_a_drain):
    lab = rollout.lab
    lab.wait_until("the cluster is idle", lab.idle)
    before, fences = history(rollout), len(lab.fences())
    length = {index: len(rollout.journal(index)) for index in rollout.nodes}
    with Observer(rollout) as observer:
        rollout.install_patch()
        rollout.wait_done()
    assert observer.violations == []
    assert set(observer.holders) == {"node1", "node2", "node3"}
    assert [rollout.insertions(i) for i in rollout.nodes] == [1, 1, 1]
    assert history(rollout) == before, "no resource was started, stopped, promoted, demoted or migrated"
    assert all(lab.kernel_calls(i, "insmod")[-1]["active"] for i in rollout.nodes), "resources were active during the load"
    assert len(lab.fences()) == fences
    for index in rollout.nodes:
        assert f"putting node{index} in standby" not in rollout.journal(index)[length[index]:]


def assert_in_service_and_halted(rollout, index, reason):
    """The failed node is back in service without the patch, the token has the reason, and status says what to do."""
    lab = rollout.lab
    token = rollout.wait_token("halted")
    assert f"node=node{index}" in token
    status = rollout.status()
    assert reason in status["token"]["why"], status
    assert status["what_to_do"], "status says what to do"
    assert rollout.in_standby() == []
    assert not rollout.patched(index)
    lab.wait_until("you must act on a node", lambda: any(
        rollout.monitor_result(i) == 190 for i in rollout.nodes if not rollout.patched(i)), 60)


def test_a_refused_load_halts_the_rollout(rollout):
    lab = rollout.lab
    before = rollout.active()
    for index in rollout.nodes:
        lab.kernel(index, load="EINVAL")
        lab.kpatch(index, False)
    try:
        rollout.install_patch()
        token = rollout.wait_token("halted")
        failed = int(token.split("node=node")[1][0])
        assert_in_service_and_halted(rollout, failed, "Invalid parameters")
        assert sum(rollout.insertions(i) for i in rollout.nodes) == 1, "only the first node tried to load the patch"
        lab.wait_until("all resources are active as before", lambda: rollout.active() == before)
    finally:
        for index in rollout.nodes:
            lab.kpatch(index, True)


def test_a_node_that_loses_power_in_the_load_is_fenced_and_halts_the_rollout(rollout):
    lab = rollout.lab
    fences = len(lab.fences())
    for index in rollout.nodes:
        lab.kernel(index, load="panic")
    with Observer(rollout) as observer:
        rollout.install_patch()
        token = rollout.wait_token("halted", timeout=300)
        victim = int(token.split("node=node")[1][0])
        lab.wait_until("the node is back", lambda: lab.online(victim), 180)
    assert observer.violations == []
    assert {f["target"] for f in lab.fences()[fences:]} == {f"node{victim}"}, "no other node was fenced"
    status = rollout.status(victim)
    assert "crashed while it was loading" in status["token"]["why"]
    assert status["quarantined"] == [rollout.module.name]
    assert not rollout.patched(victim) and rollout.in_standby() == []
    # kpatch.service does not load it at boot either.
    conditions = lab.on(victim, "systemctl cat kpatch.service 2>/dev/null | grep '^ConditionPathExists=!/var/lib/pcmk-kpatch'", check=False)
    assert conditions.stdout.split() == [f"ConditionPathExists=!/var/lib/pcmk-kpatch/{name}" for name in ("probation", "attempt")]

    for index in rollout.nodes:
        lab.kernel_reset(index)
    lab.wait_until("its agent is degraded", lambda: rollout.monitor_result(victim) == 190, 60)
    rollout.resume()
    others = [i for i in rollout.nodes if i != victim]
    lab.wait_until("the node refuses the patch that crashed it", lambda: "(patch.quarantined)" in rollout.journal(victim), 60)
    for other in others:
        lab.wait_until("the other nodes refuse it, too", lambda: "(patch.quarantined-elsewhere)" in rollout.journal(other), 60)
        assert rollout.insertions(other) == 0
    assert not rollout.patched(victim) and rollout.insertions(victim) == 1
    lab.wait_until("the quarantine needs no action", lambda: rollout.monitor_result(victim) == 0, 60)
    assert rollout.status(victim)["what_to_do"] is None
    lab.on(victim, ["pcmk-kpatch", "quarantine", "--clear"])
    rollout.wait_done()


@pytest.mark.gate
def test_a_worker_killed_in_each_phase_ends_its_run(rollout):
    lab = rollout.lab
    before, fences = rollout.active(), len(lab.fences())
    lab.kernel(2, load="slow:2")
    for index in rollout.nodes:
        lab.kpatch(index, False)
    try:
        with Observer(rollout) as observer:
            rollout.install_patch(nodes=[2])
            killed_in = faults.inside(rollout, 2, "kill-in-each", *PHASES, timeout=330).stdout.split()
            lab.wait_until("the run ended", lambda: rollout.patched(2) and rollout.token() == "free" and not rollout.in_standby(), 180)
    finally:
        for index in rollout.nodes:
            lab.kpatch(index, True)
    # No worker went back to an earlier phase. On a busy machine, some phases are over before they are seen.
    in_order = [PHASES.index(phase) for phase in killed_in if phase in PHASES]
    assert in_order == sorted(in_order) and len(set(in_order)) >= 5, killed_in
    assert observer.violations == []
    lab.wait_until("all resources are active as before", lambda: rollout.active() == before)
    assert len(lab.fences()) == fences
