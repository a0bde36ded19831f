"""A cluster of three emulated machines: real kernels load real patches, and nodes are really fenced."""

import os

import pytest

from kernlab import KernLab
from nodelab import held
from rollout import Observer
from rollout_kernel import KernelRollout

pytestmark = pytest.mark.qualify

RELEASE = os.environ.get("PCMK_KPATCH_ROLLOUT_RELEASE") or "trixie"


@pytest.fixture(scope="module")
def cluster():
    with held(KernLab("kroll" + os.environ.get("PCMK_KPATCH_KERNLAB_SUFFIX", ""))) as lab:
        lab.up(nodes=3, release=RELEASE, product=os.environ["PCMK_KPATCH_PRODUCT"], resources=False)
        rollout = KernelRollout(lab)
        rollout.define_at_once(retry_delay="1s", soak="10s", transition_timeout="25s", loader="kernel")
        lab.snapshot("defined")
        yield rollout


@pytest.fixture
def rollout(cluster):
    """Each test starts from the same snapshot: the agent is started on all nodes, and no patch is installed."""
    cluster.lab.restore("defined")
    cluster.lab.wait_until("all nodes are online", lambda: all(cluster.lab.online(i) for i in cluster.nodes), 120)
    cluster.fenced_before = len(cluster.lab.fences())
    return cluster


def boots(rollout) -> dict:
    return {index: rollout.lab.boot_id(index) for index in rollout.nodes}


def fenced(rollout) -> list:
    return [fence["target"] for fence in rollout.lab.fences()[rollout.fenced_before:]]


def wait_node_of_token(rollout, state: str) -> int:
    """Waits until the token is halted or parked, and returns the node that it names.

    That may not be the first node that had the token, because a run is refused if the cluster is not idle in time."""
    return int(rollout.wait_token(state, 600).split("node=node")[1].split()[0])


def wait_back(rollout, index: int, before: dict) -> None:
    lab = rollout.lab
    lab.wait_until(f"node{index} booted again", lambda: lab.boot_id(index) not in (None, before[index]), 400)
    lab.wait_until(f"node{index} is in the cluster again", lambda: all(lab.online(i) for i in rollout.nodes), 400)


def test_all_nodes_are_patched_and_a_reboot_keeps_the_patch(rollout):
    lab, before = rollout.lab, boots(rollout)
    rollout.change(probation="20s")
    with Observer(rollout, interval=3) as observer:
        rollout.install("first")
        rollout.wait_done(900)
    assert observer.violations == []
    # On a busy host, a node may be refused at the gate, because the cluster is not idle in time. It then tries again.
    assert set(observer.holders) == {"node1", "node2", "node3"}
    assert fenced(rollout) == [] and boots(rollout) == before
    module = rollout.inside[1].modules.file("first").name
    for index in rollout.nodes:
        assert lab.on(index, "ls /var/lib/kpatch/*/").stdout.split() == [module]
    rollout.change(probation="")
    lab.wait_until("the agent has restarted", lab.idle)
    rollout.install("second", [2])
    lab.wait_until("node2 has the next patch", lambda: rollout.patched(2) and rollout.token() == "free" and lab.idle(), 400)
    # An orderly reboot ends the probation. kpatch.service loads the patch before the cluster starts.
    lab.on(2, "(sleep 1; systemctl reboot) >/dev/null 2>&1 &")
    wait_back(rollout, 2, before)
    assert rollout.patched(2)
    assert rollout.module.file_name in lab.on(2, "journalctl -b --no-pager -u kpatch.service").stdout
    assert "load" not in rollout.journal(2)
    assert fenced(rollout) == []


def test_a_stalled_transition_is_reversed_and_halts_the_rollout(rollout):
    for index in rollout.nodes:
        rollout.inside[index].helper("lab_sleepers")
    rollout.install("stalled")
    first = wait_node_of_token(rollout, "halted")
    rollout.lab.wait_until("all nodes are back in service", lambda: rollout.in_standby() == [] and rollout.active()["logger"][0] == 3, 120)
    assert rollout.wait_ended(first)["verdict"] == "stalled"
    assert all(inside.patches() == [] for inside in rollout.inside.values())
    assert fenced(rollout) == []


def test_a_warning_in_the_soak_parks_the_node_until_you_abort(rollout):
    rollout.change(soak="60s")
    rollout.install("warn_later")
    first = wait_node_of_token(rollout, "parked")
    assert rollout.in_standby() == [f"node{first}"]
    assert rollout.status(first)["local_run"]["verdict"] == "unhealthy"
    assert all(rollout.inside[i].patches() == [] for i in rollout.nodes if i != first)
    rollout.lab.on(first, ["pcmk-kpatch", "abort"], timeout=240)
    rollout.wait_token("halted", 240)
    rollout.lab.wait_until("the node is back in service", lambda: rollout.in_standby() == [] and rollout.active()["logger"][0] == 3, 120)
    assert fenced(rollout) == []


def panic_in_the_load(rollout) -> tuple:
    """Installs a patch that panics during the load. Waits until the node was fenced and is back.

    Returns its index, and the boot ids of all nodes right after its first reset."""
    before = boots(rollout)
    rollout.install("panic_at_once")
    booted = rollout.lab.wait_until(
        "a node booted again", lambda: {i: boot for i, boot in boots(rollout).items() if boot not in (None, before[i])}, 600)
    first = wait_node_of_token(rollout, "halted")
    wait_back(rollout, first, before)
    assert {i for i in rollout.nodes if rollout.lab.boot_id(i) != before[i]} == {first}, "no other node has rebooted"
    rollout.lab.wait_until("all nodes are back in service", lambda: rollout.in_standby() == [] and rollout.active()["logger"][0] == 3, 240)
    assert rollout.wait_ended(first)["verdict"] == "node-down"
    assert rollout.inside[first].patches() == []
    assert rollout.status(first)["quarantined"] != []
    return first, {**before, **booted}


def continue_with_a_good_patch(rollout, first: int) -> None:
    rollout.change(probation="10s")
    rollout.install("later1")
    rollout.lab.on(first, ["pcmk-kpatch", "quarantine", "--clear"])
    rollout.resume()
    rollout.wait_done(900)


def test_a_panic_in_the_load_halts_the_rollout_until_resume(rollout):
    first, after_the_reset = panic_in_the_load(rollout)
    assert set(fenced(rollout)) == {f"node{first}"}
    continue_with_a_good_patch(rollout, first)
    assert boots(rollout) == after_the_reset, "no node was reset a second time"


def test_a_node_that_panics_after_its_run_does_not_load_the_patch_at_boot_again(rollout):
    lab, before = rollout.lab, boots(rollout)
    # The patch is due on this node only.
    rollout.install("panic_on_request", [2])
    rollout.wait_ended(2, 400)
    lab.wait_until("the token is free", lambda: rollout.token() == "free")
    assert rollout.patched(2) and lab.on(2, "ls /var/lib/kpatch/*/").stdout.split() == [rollout.module.file_name]
    rollout.inside[2].tell("panic_on_request")
    wait_back(rollout, 2, before)
    assert set(fenced(rollout)) == {"node2"}
    assert rollout.inside[2].patches() == [], "neither kpatch.service nor a run has loaded it"
    lab.wait_until("the patch is quarantined", lambda: rollout.status(2)["quarantined"] != [], 240)
    lab.wait_until("the next boot does not load it either", lambda: lab.on(2, "find /var/lib/kpatch -name '*.ko'").stdout == "", 60)


def test_without_a_fence_device_sbd_fences_the_node(rollout):
    rollout.use_sbd()
    rollout.delay_sbd_at_boot()
    first, after_the_reset = panic_in_the_load(rollout)
    assert fenced(rollout) == [], "the fence device got no request"
    continue_with_a_good_patch(rollout, first)
    assert boots(rollout) == after_the_reset, "no node was reset a second time"
