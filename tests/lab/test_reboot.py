"""Planned reboots: with reboot=yes, the nodes go from one kernel to the next, one at a time."""

import json
import os

import pytest

from conftest import PARAMETERS, brought_up
from rollout import Observer, Rollout
from updates import SignedRepository, Updates, release_of

NEW, NEXT = "427.13.1", "427.20.1"


@pytest.fixture(scope="module")
def rollout():
    repository = SignedRepository()
    with brought_up(os.environ["PCMK_KPATCH_PRODUCT"], own="reboot") as lab:
        rollout = Rollout(lab)
        repository.add(*repository.kernel(NEW), *repository.kernel(NEXT))
        Updates(rollout, repository).prepare()
        rollout.define(**PARAMETERS)
        yield rollout
    repository.remove()


def release(lab, index: int) -> str:
    return lab.on(index, ["cat", "/proc/sys/kernel/osrelease"], check=False).stdout.strip()


def boot_id(lab, index: int) -> str:
    return lab.on(index, ["cat", "/proc/sys/kernel/random/boot_id"]).stdout


def start_next(rollout, kernel: str) -> None:
    """Installs a kernel on all nodes. The agents notice it when they start. Change a parameter to restart them."""
    for index in rollout.nodes:
        rollout.lab.on(index, ["dnf", "-y", "install", f"kernel-{release_of(kernel)}"], timeout=120)


def test_all_nodes_get_the_new_kernel_and_its_patch_with_one_drain_each(rollout):
    lab = rollout.lab
    before, boots = rollout.active(), {i: boot_id(lab, i) for i in rollout.nodes}
    rollout.module = lab.module("kpatch-5_14_0-427_13_1-1-1.ko", where=f"usr/lib/kpatch/{release_of(NEW)}", vermagic=release_of(NEW))
    # Only the status says that a ticket is granted, and no probe can find that out again.
    lab.on(1, ["crm_ticket", "--ticket", "site", "--grant", "--force"])
    start_next(rollout, NEW)
    with Observer(rollout) as observer:
        rollout.change(reboot="yes")
        rollout.wait_done(600)
    assert [release(lab, i) for i in rollout.nodes] == [release_of(NEW)] * 3
    assert all(boot_id(lab, i) != boots[i] for i in rollout.nodes)
    assert lab.fences() == [] and observer.violations == []
    assert rollout.active() == before
    tickets = {ticket.get("id"): ticket.get("status") for ticket in lab.crm_mon().iter("ticket")}
    assert tickets == {"site": "granted"}, "the empty status of a joining node has replaced that of the cluster"
    (reported,) = json.loads(lab.on(1, ["pcmk-kpatch", "report", "--json"]).stdout)["rollouts"]
    assert [run["verdict"] for run in reported["runs"] if run["verdict"] != "refused"] == ["patched"] * 3


def test_a_node_that_starts_its_old_kernel_halts_the_rollout(rollout):
    lab = rollout.lab
    boots = {i: boot_id(lab, i) for i in rollout.nodes}
    for index in rollout.nodes:
        lab.on(index, f"printf %s {release_of(NEW)} >/etc/lab-only-kernel")
    start_next(rollout, NEXT)
    rollout.change(reboot="yes", soak="2s")
    assert "started" in rollout.wait_token("halted", 300)
    lab.wait_until("all nodes are in service", lambda: all(lab.online(i) for i in rollout.nodes) and rollout.in_standby() == [], 120)
    assert sum(boot_id(lab, i) != boots[i] for i in rollout.nodes) == 1, "the other nodes were not rebooted"
    assert lab.fences() == []
