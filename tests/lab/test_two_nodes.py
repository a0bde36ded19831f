"""A cluster of two nodes, as most clusters are. If one node cannot run the services, the other one must run them."""

import time

import pytest

from conftest import PARAMETERS


@pytest.fixture(scope="module")
def rollout(two_nodes):
    two_nodes.use(**PARAMETERS)
    return two_nodes


@pytest.mark.gate
def test_both_nodes_are_patched_and_none_is_fenced(rollout):
    before = rollout.active()
    rollout.install_patch()
    rollout.wait_done()
    rollout.lab.wait_until("all resources are active as before", lambda: rollout.active() == before)
    assert rollout.lab.fences() == []


@pytest.fixture
def quick_and_slow(rollout):
    """Two resources on node1 that stop after 3 and 20 seconds."""
    lab = rollout.lab
    # When it is demoted, its agent changes an attribute, and that alone delays the quick resource.
    lab.on(1, ["pcs", "resource", "disable", "store-clone"], timeout=60)
    for name, seconds in (("quick", 3), ("slow", 20)):
        lab.on(1, ["pcs", "resource", "create", name, "ocf:heartbeat:Delay", "startdelay=0", f"stopdelay={seconds}", "mondelay=0"], timeout=60)
        lab.on(1, ["pcs", "constraint", "location", name, "prefers", "node1"], timeout=60)
    lab.wait_until("both resources run on node1", lambda: lab.idle() and rollout.where("quick") == rollout.where("slow") == ["node1"], 90)
    yield
    lab.on(1, ["pcs", "node", "unstandby", "node1"])
    for name in ("quick", "slow"):
        lab.on(1, ["pcs", "resource", "delete", name], timeout=120)
    lab.on(1, ["pcs", "resource", "enable", "store-clone"], timeout=60)
    lab.wait_until("all services are active", lambda: lab.idle() and rollout.active()["db"], 120)


def wait_for_quick(rollout, source: str, target: str) -> None:
    rollout.lab.wait_until(f"the quick resource runs on {target}", lambda: rollout.where("quick") == [target], 90, interval=0.2)
    assert rollout.where("slow") == [source], "the slow resource is still stopping"


def test_a_quick_service_does_not_wait_for_a_slow_one(rollout, quick_and_slow):
    """If we wrote to the CIB while services move, Pacemaker would start nothing before the slowest stop has ended."""
    lab = rollout.lab
    rollout.install_patch(nodes=[1])
    wait_for_quick(rollout, "node1", "node2")
    lab.wait_until("node1 is drained", lambda: rollout.where("slow") == ["node2"], 90)
    wait_for_quick(rollout, "node2", "node1")
    lab.wait_until("the run ended", lambda: rollout.patched(1) and rollout.token() == "free" and not rollout.in_standby(), 240)


def standby_by_hand(rollout) -> None:
    """Puts node1 in standby, and waits until the quick resource has moved."""
    lab = rollout.lab
    began = time.monotonic()
    lab.on(1, ["pcs", "node", "standby", "node1"])
    lab.wait_until("the quick resource runs on node2", lambda: rollout.where("quick") == ["node2"], 90, interval=0.2)
    print(f"The quick resource was back after {time.monotonic() - began:.1f} s.")


def test_the_stop_of_our_agent_does_not_delay_a_standby_by_hand(rollout, quick_and_slow):
    standby_by_hand(rollout)
    assert rollout.where("slow") == ["node1"]


@pytest.fixture
def writer(rollout, quick_and_slow):
    """A resource on node1 that changes a node attribute when it stops. The quick resource stops only after that."""
    lab = rollout.lab
    lab.on(1, "pcs resource create writer ocf:pacemaker:attribute && pcs constraint location writer prefers node1 && "
              "pcs constraint order quick then writer", timeout=120)
    lab.wait_until("it runs on node1", lambda: lab.idle() and rollout.where("writer") == ["node1"], 90)
    yield
    lab.on(1, ["pcs", "resource", "delete", "writer"], timeout=120)


def test_a_write_to_the_cib_makes_a_quick_service_wait_for_a_slow_one(rollout, writer):
    """This shows that the two tests above would notice such a write."""
    standby_by_hand(rollout)
    assert rollout.where("slow") != ["node1"]


@pytest.fixture
def long_soak(rollout):
    rollout.change(soak="10min")
    yield
    rollout.change(soak="1s")
    rollout.heal()


def test_a_drained_node_runs_the_services_again_if_the_other_one_dies(rollout, long_soak):
    """Law 10. Otherwise all services would stay down until a long soak ends."""
    lab = rollout.lab
    rollout.install_patch(nodes=[1])
    rollout.wait_phase(1, "soak")
    assert rollout.in_standby() == ["node1"]
    # Otherwise node2 would be back within seconds.
    lab.on(1, ["pcs", "property", "set", "stonith-action=off"])
    lab.crash(2)
    lab.wait_until("the services run on node1", lambda: rollout.active()["db"][0] == 1 and rollout.in_standby() == [], 90)
    lab.on(1, ["pcs", "property", "unset", "stonith-action"])
    lab.boot(2)
    lab.wait_until("node2 is back", lambda: lab.online(2), 240)
    rollout.wait_phase(1, "pause")
    assert rollout.patched(1) and rollout.token().startswith("held node=node1"), "law 12: it serves the rest of its soak"
    lab.on(1, ["pcmk-kpatch", "abort"], timeout=120)
    rollout.wait_token("halted")
    rollout.heal()


def test_unstandby_ends_the_run(rollout, long_soak):
    lab = rollout.lab
    rollout.install_patch(nodes=[1])
    rollout.wait_phase(1, "soak")
    lab.on(2, ["pcs", "node", "unstandby", "node1"])
    assert "the%20standby%20of%20node1%20was%20ended" in rollout.wait_token("halted")
    assert rollout.in_standby() == []


def test_a_node_that_loses_power_in_the_load_is_fenced_and_its_peer_has_the_services(rollout):
    lab = rollout.lab
    lab.kernel(2, load="slow:60")
    rollout.install_patch(nodes=[2])
    rollout.wait_phase(2, "load")
    fences = len(lab.fences())
    lab.crash(2)
    lab.wait_until("node2 is fenced", lambda: [fence["target"] for fence in lab.fences()[fences:]] == ["node2"])
    rollout.wait_token("halted")
    # The drain has moved all services to node1, and they are still active there.
    assert rollout.active()["db"][0] == 1 and rollout.active()["mail"][0] == 1
    lab.wait_until("node2 is back", lambda: lab.online(2), 240)
    rollout.heal()
    assert rollout.in_standby() == []
