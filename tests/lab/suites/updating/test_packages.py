"""patch=package with the real dnf and rpm, a repository, and packages whose scriptlets would load the patch."""

import re

import pytest

from packages import Repository
from rollout import Observer

NODES = 2


@pytest.fixture(scope="module")
def repository(rollout):
    """The agents install their patch from packages. The repository has no patch yet."""
    lab = rollout.lab
    repository = Repository(lab)
    repository.prepare()
    repository.offer_other("something-else")
    set_patch(rollout, "package")
    yield repository
    repository.undo()


def set_patch(rollout, value):
    """Sets the parameter patch. That restarts the agents, and they check the repository at once."""
    lab = rollout.lab
    lab.on(1, ["pcs", "resource", "update", "kpatch", f"patch={value}"])
    lab.wait_until("all agents have the new value", lambda: all(
        f"patch={value}\n" in lab.on(i, ["cat", "/run/pcmk-kpatch/parameters"], check=False).stdout for i in rollout.nodes))
    lab.wait_until("the agent is started on all nodes", lambda: rollout.agents() == NODES)


def offer(rollout, repository, number, **options):
    """Offers a patch, and makes the nodes check the repository again, as they do every hour.

    Without the result of the last check, the next monitor starts one. First wait for the end of all workers: one may
    have read the old repository and still write its result, or find the patch early and wait for the other nodes."""
    lab = rollout.lab
    lab.wait_until("no worker is running", lambda: not any(lab.on(
        index, ["systemctl", "is-active", "--quiet", "pcmk-kpatch-run.service"], check=False).ok for index in rollout.nodes))
    module = repository.offer(number, **options)
    for index in rollout.nodes:
        lab.on(index, "rm -f /run/pcmk-kpatch/package")
    return module


def test_a_package_is_rolled_out_without_running_its_scriptlets(rollout, repository):
    lab = rollout.lab
    before = rollout.active()
    with Observer(rollout) as observer:
        number = rollout.next_number()
        rollout.module = offer(rollout, repository, number)
        rollout.wait_done()
    assert observer.violations == []
    assert set(observer.holders) == {"node1", "node2"}
    for index in rollout.nodes:
        assert repository.installed(index) == [f"kpatch-patch-5_14_0-362_8_1-1-{number}.el9_3.x86_64"]
        assert repository.scriptlets(index) == ""
        assert rollout.insertions(index) == 1
        # Search backwards, because earlier runs also have a load, but no installation.
        phases = re.findall(r"node\d: (\w+)", rollout.journal(index))[::-1]
        assert phases.index("load") < phases.index("install") < phases.index("drain"), "installed on the drained node"
    lab.wait_until("all resources are active as before", lambda: rollout.active() == before)
    assert all(rollout.monitor_result(i) == 0 for i in rollout.nodes)


def test_a_package_with_dependencies_is_refused_before_the_standby(rollout, repository):
    lab = rollout.lab
    good = rollout.module
    repository.offer_other("patch-tools")
    before = [repository.installed(i) for i in rollout.nodes]
    with Observer(rollout) as observer:
        bad = offer(rollout, repository, rollout.next_number(), more="Requires: patch-tools")
        lab.wait_until("you must act on all nodes", lambda: all(rollout.monitor_result(i) == 190 for i in rollout.nodes), 120)
    assert "alone: patch-tools 1-1 (new)" in lab.on(1, ["cat", "/run/pcmk-kpatch/action-required"]).stdout
    assert observer.holders == [] and observer.violations == [] and rollout.token() == "free"
    assert rollout.in_standby() == []
    assert [repository.installed(i) for i in rollout.nodes] == before
    repository.take_back(bad)
    rollout.module = good
    lab.on(1, ["pcs", "resource", "restart", "kpatch-clone"], timeout=180)
    lab.wait_until("you need not act on any node", lambda: all(rollout.monitor_result(i) == 0 for i in rollout.nodes), 120)


def test_a_run_waits_for_a_locked_dnf_and_names_the_process(rollout, repository):
    lab = rollout.lab
    for index in rollout.nodes:
        # This is how dnf locks: a file with a pid, which is valid while the process exists.
        lab.on(index, "systemd-run --unit=holder sleep 600; "
                      "systemctl show --property=MainPID --value holder | tr -d '\\n' >/var/lib/dnf/rpmdb_lock.pid")
    rollout.module = offer(rollout, repository, rollout.next_number())
    first = int(lab.wait_until("a node has the token", lambda: re.match(r"held node=node(\d)", rollout.token()), 120)[1])
    rollout.wait_phase(first, "install")
    lab.wait_until("the run reports which process has the lock", lambda: "locked by sleep (process " in rollout.journal(first), 60)
    assert not rollout.patched(first) and rollout.in_standby() == [f"node{first}"]
    for index in rollout.nodes:
        lab.on(index, "systemctl stop holder")
    rollout.wait_done()
    assert all(repository.scriptlets(i) == "" for i in rollout.nodes)
    assert [rollout.insertions(i) for i in rollout.nodes] == [1, 1]
