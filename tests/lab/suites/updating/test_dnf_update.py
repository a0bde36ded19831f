"""Patches arrive with dnf on a cluster with our RPM, default times, the real kpatch utility, and packages that would load
their patch at once. The tests continue each other."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest

from clusters import brought_up
from packages import KERNEL, Repository
from rhel import give_real_kpatch
from rollout import Observer, Rollout

MEMBERS, REMOTE = (1, 2), 3
ALL = (*MEMBERS, REMOTE)
UNSAFE = {"kpatch.unguarded", "kpatch.not-excluded", "kpatch.triggers-unknown"}


@pytest.fixture(scope="module")
def rollout():
    with brought_up(nodes=2, remotes=1) as lab:
        yield Rollout(lab)


@pytest.fixture(scope="module")
def repository(rollout):
    repository = Repository(rollout.lab)
    repository.prepare()
    for index in ALL:
        give_real_kpatch(rollout.lab.disk(index))
    yield repository
    repository.undo()


def dnf(rollout, command: str, nodes=ALL) -> list:
    """Runs dnf on the nodes at the same moment. Returns our lines in the output of each."""
    def on(index: int) -> list:
        result = rollout.lab.on(index, f"dnf -y --refresh {command} 2>&1", timeout=180)
        print(result.stdout)
        return [line for line in result.stdout.splitlines() if line.startswith("pcmk-kpatch: ")]
    with ThreadPoolExecutor(len(nodes)) as pool:
        return list(pool.map(on, nodes))


def unsafe(rollout) -> set:
    findings = json.loads(rollout.lab.on(1, "pcmk-kpatch check --json", check=False, timeout=180).stdout)["findings"]
    return {finding["id"] for finding in findings} & UNSAFE


def test_without_the_resource_a_patch_is_loaded_at_once(rollout, repository):
    rollout.module = repository.offer(1, loads=1)
    assert unsafe(rollout) == {"kpatch.unguarded"}, "the product is not from the RPM yet"
    repository.install_product()
    assert dnf(rollout, f"install 'kpatch-patch = {KERNEL}'") == [[], [], []]
    assert all(rollout.patched(index) for index in ALL)
    assert unsafe(rollout) == set()


def test_check_notices_a_kpatch_utility_that_the_triggers_do_not_stop(rollout, repository):
    rollout.lab.kpatch(1, True)
    assert unsafe(rollout) == {"kpatch.unguarded", "kpatch.not-excluded"}
    give_real_kpatch(rollout.lab.disk(1))


def test_without_permission_dnf_and_a_notice_say_that_the_patch_waits(rollout, repository):
    lab = rollout.lab
    lab.on(1, "install /dev/stdin /usr/local/sbin/tell", stdin='#!/bin/sh\necho "$PCMK_KPATCH_EVENT $PCMK_KPATCH_WHY" >>/var/log/told\n')
    for index in (2, REMOTE):
        lab.on(index, "install /bin/true /usr/local/sbin/tell")
    lab.on(1, "pcs resource create kpatch ocf:pcmk:kpatch notify=/usr/local/sbin/tell probation=1min clone", timeout=120)
    lab.wait_until("the agent is started on all nodes", lambda: lab.idle() and rollout.agents() == len(ALL))
    rollout.module = repository.offer(2, loads=1)
    (line,), = dnf(rollout, "update", nodes=[1])
    assert "waits" in line and "pcmk-kpatch resume" in line
    lab.wait_until("you are notified", lambda: f"action-required {rollout.module.name} waits" in lab.on(1, "cat /var/log/told").stdout)
    assert rollout.insertions(1) == 0


def test_the_rollout_waits_for_the_node_that_lacks_the_patch(rollout, repository):
    rollout.resume()
    rollout.lab.wait_until("status names that node", lambda: "node2 has not reported the patch yet" in " ".join(
        rollout.lab.on(2, "pcmk-kpatch status", check=False).stdout.split()))
    print(rollout.lab.on(2, "pcmk-kpatch status", check=False).stdout)
    assert rollout.token() == "free" and rollout.in_standby() == []


def test_dnf_update_on_all_nodes_at_once_patches_the_cluster(rollout, repository):
    lab, before = rollout.lab, rollout.active()
    with Observer(rollout) as observer:
        rollout.module = repository.offer(3, loads=1)
        (first,), (second,), (remote,) = dnf(rollout, "update")
        assert "left to a rollout" in first and "left to a rollout" in second and "remote node" in remote
        rollout.wait_done(900)
    assert observer.violations == [] and lab.fences() == []
    for index in MEMBERS:
        load, = (call for call in lab.kernel_calls(index, "insmod") if "-1-1.ko" not in " ".join(call["argv"]))
        assert rollout.module.file_name in " ".join(load["argv"]) and load["active"] == []
        assert lab.on(index, f"ls /var/lib/kpatch/{KERNEL}").stdout.split() == [rollout.module.file_name]
    assert rollout.insertions(REMOTE) == 0
    lab.wait_until("all resources are active as before", lambda: rollout.active() == before)


def test_a_node_that_the_resource_avoids_loads_no_patch(rollout, repository):
    lab = rollout.lab
    lab.on(1, f"pcs constraint location kpatch-clone avoids node2 node{REMOTE}")
    lab.wait_until("the agent is stopped there", lambda: lab.idle() and rollout.agents(busy=True) == 1)
    rollout.module = repository.offer(4, loads=1)
    (member,), (remote,) = dnf(rollout, "update", nodes=[2, REMOTE])
    assert "kept off this node" in member and "remote node" in remote
    assert not rollout.patched(2) and not rollout.patched(REMOTE)


def test_a_node_whose_cluster_is_stopped_leaves_the_patch_to_the_rollout(rollout, repository):
    rollout.lab.on(1, "pcs cluster stop --force", timeout=300)
    (line,), = dnf(rollout, "update", nodes=[1])
    assert "after the cluster has started the agent" in line and rollout.insertions(1) == 0
