"""A failure halts the rollout, and leaves the node in the state that the table in docs/design.md shows."""

import pytest

from rollout import Observer

pytestmark = pytest.mark.usefixtures("healed")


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


@pytest.mark.parametrize("error, reason", [
    pytest.param("EINVAL", "Invalid parameters", marks=pytest.mark.gate), ("EKEYREJECTED", "Key was rejected")])
def test_a_refused_load_halts_the_rollout(rollout, error, reason):
    lab = rollout.lab
    before = rollout.active()
    for index in rollout.nodes:
        lab.kernel(index, load=error)
        lab.kpatch(index, False)
    try:
        rollout.install_patch()
        token = rollout.wait_token("halted")
        failed = int(token.split("node=node")[1][0])
        assert_in_service_and_halted(rollout, failed, reason)
        assert sum(rollout.insertions(i) for i in rollout.nodes) == 1, "only the first node tried to load the patch"
        lab.wait_until("all resources are active as before", lambda: rollout.active() == before)
    finally:
        for index in rollout.nodes:
            lab.kpatch(index, True)


def test_a_stall_that_kpatch_reversed_halts_the_rollout(rollout):
    for index in rollout.nodes:
        rollout.lab.kernel(index, transition="stall")
    rollout.install_patch()
    token = rollout.wait_token("halted")
    assert_in_service_and_halted(rollout, int(token.split("node=node")[1][0]), "transition")


def test_without_kpatch_the_run_reverses_a_stalled_transition(rollout):
    lab = rollout.lab
    for index in rollout.nodes:
        lab.kernel(index, transition="stall")
        lab.kpatch(index, False)
    lab.on(1, ["pcs", "resource", "update", "kpatch", "transition_timeout=3s"])
    try:
        rollout.install_patch()
        token = rollout.wait_token("halted")
        failed = int(token.split("node=node")[1][0])
        assert_in_service_and_halted(rollout, failed, "did not end within 3 s")
        assert not lab.on(failed, f"test -e /sys/module/{rollout.module.name}", check=False).ok, "the module is removed"
    finally:
        lab.on(1, ["pcs", "resource", "update", "kpatch", "transition_timeout="])
        for index in rollout.nodes:
            lab.kpatch(index, True)


def test_a_transition_that_cannot_be_reversed_parks_the_node_until_you_abort(rollout):
    lab = rollout.lab
    for index in rollout.nodes:
        lab.kernel(index, transition="stall", reversal="stall")
        lab.kpatch(index, False)
    lab.on(1, ["pcs", "resource", "update", "kpatch", "transition_timeout=3s"])
    parked = 1
    try:
        rollout.install_patch()
        token = rollout.wait_token("parked")
        parked = int(token.split("node=node")[1][0])
        assert rollout.in_standby() == [f"node{parked}"], "the node stays drained"
        refused = lab.on(parked, ["pcmk-kpatch", "resume"], check=False)
        assert refused.exit_code == 1 and "pcmk-kpatch status" in refused.stderr
        other = parked % 3 + 1
        assert "parked" in rollout.status(other)["summary"]
        lab.on(parked, ["pcmk-kpatch", "abort"], timeout=120)
        assert rollout.wait_token("halted")
        assert rollout.in_standby() == []
        # Only a reboot makes this kernel safe again.
        lab.crash(parked)
        lab.wait_until("the node was fenced", lambda: not lab.online(parked))
        lab.wait_until("the node is back", lambda: lab.online(parked), 180)
    finally:
        lab.on(parked % 3 + 1, ["pcs", "resource", "update", "kpatch", "transition_timeout="])
        for index in rollout.nodes:
            lab.kpatch(index, True)


def test_a_kernel_warning_after_the_load_parks_the_node(rollout):
    lab = rollout.lab
    for index in rollout.nodes:
        lab.kernel(index, taint="OKW")
    rollout.install_patch()
    token = rollout.wait_token("parked")
    parked = int(token.split("node=node")[1][0])
    assert "warning" in token and rollout.in_standby() == [f"node{parked}"]
    lab.on(parked, ["pcmk-kpatch", "abort"], timeout=120)
    assert "node=node" in rollout.wait_token("halted")
    assert rollout.in_standby() == []


@pytest.mark.gate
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
    assert "crashed in phase load" in status["token"]["why"]
    assert status["quarantined"] == [rollout.module.name]
    assert not rollout.patched(victim) and rollout.in_standby() == []
    # kpatch.service does not load it at boot either.
    conditions = lab.on(victim, "systemctl cat kpatch.service 2>/dev/null | grep '^ConditionPathExists=!/var/lib/pcmk-kpatch'", check=False)
    assert conditions.stdout.split() == [f"ConditionPathExists=!/var/lib/pcmk-kpatch/{name}" for name in ("probation", "attempt")]

    for index in rollout.nodes:
        lab.kernel_reset(index)
    rollout.resume()
    others = [i for i in rollout.nodes if i != victim]
    lab.wait_until("the node refuses the patch that crashed it", lambda: "(patch.quarantined)" in rollout.journal(victim), 60)
    for other in others:
        lab.wait_until("the other nodes refuse it, too", lambda: "(patch.quarantined-elsewhere)" in rollout.journal(other), 60)
        assert rollout.insertions(other) == 0
    assert not rollout.patched(victim) and rollout.insertions(victim) == 1
    assert rollout.monitor_result(victim) == 190
    lab.on(victim, ["pcmk-kpatch", "quarantine", "--clear"])
    rollout.wait_done()


@pytest.fixture
def loading(rollout):
    """A node that loads a patch for half a minute, through the kernel's own interface. The others have no new patch."""
    lab = rollout.lab
    lab.kernel(2, transition="30")
    lab.kpatch(2, False)
    try:
        rollout.install_patch(nodes=[2])
        rollout.wait_phase(2, "load")
        yield 2
    finally:
        lab.kpatch(2, True)


def test_an_abort_returns_the_node_to_service_and_halts_the_rollout(rollout, loading):
    shown = rollout.lab.on(loading, ["pcmk-kpatch", "abort"], timeout=120).stdout
    assert "root aborted the run" in shown
    assert_in_service_and_halted(rollout, loading, "root aborted the run")


def test_the_package_cannot_be_removed_during_a_run(rollout, loading):
    removal = rollout.lab.on(loading, ["/usr/libexec/pcmk-kpatch/before-removal"], timeout=400, check=False)
    assert removal.exit_code == 1 and "a run is under way on this node (phase load)" in removal.stderr, removal.stderr
    assert "pcmk-kpatch-removed" not in rollout.lab.on(loading, ["cibadmin", "--query"]).stdout
    rollout.lab.wait_until("the run ended", lambda: rollout.patched(loading) and rollout.token() == "free", 180)


def test_a_drain_that_takes_too_long_returns_the_node_to_service(rollout):
    lab = rollout.lab
    lab.on(1, ["pcs", "resource", "create", "slow", "ocf:pacemaker:Dummy", "op_sleep=6",
               "op", "start", "timeout=90s", "stop", "timeout=90s", "monitor", "timeout=90s"], timeout=120)
    lab.on(1, ["pcs", "constraint", "location", "slow", "prefers", "node2"])
    try:
        lab.wait_until("the slow resource runs", lambda: rollout.active().get("slow", [0])[0] == 1, 120)
        rollout.change(drain_timeout="2s", retry_delay="1h")
        rollout.install_patch(nodes=[2])
        lab.wait_until("the drain has failed", lambda: "the run ended: drain-failed: not drained after 2 s" in rollout.journal(2), 180)
        assert not rollout.patched(2) and rollout.insertions(2) == 0
        assert rollout.in_standby() == [] and rollout.token() == "free"
        lab.wait_until("the node waits before it tries again", lambda: "schedule.postponed" in rollout.journal(2), 60)
    finally:
        lab.on(1, ["pcs", "resource", "delete", "slow", "--force"], check=False, timeout=120)
        lab.on(1, ["pcs", "resource", "update", "kpatch", "drain_timeout=", "retry_delay=1s"])
