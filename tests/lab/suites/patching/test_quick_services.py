"""A service that stops quickly does not wait for a slow one because of us."""

import time

import pytest

NODES = 2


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
