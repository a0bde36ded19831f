"""dpkg removes or replaces the real package on nodes on which the agent is started. No node is fenced because of that. After the
next installation, the agent runs again."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from clusters import PARAMETERS, brought_up, install
from rollout import Rollout


@pytest.fixture(scope="module")
def rollout():
    with brought_up(product=None) as lab:
        rollout = Rollout(lab)
        for index in rollout.nodes:
            install(lab, index)
        rollout.define(**PARAMETERS)
        rollout.install_patch()
        rollout.wait_done()
        yield rollout


@pytest.fixture(autouse=True)
def nobody_is_fenced(rollout):
    fences = len(rollout.lab.fences())
    yield
    # The agent's monitor runs every 5 s. It would fail on a node without the package.
    rollout.lab.wait_until("the cluster is idle", rollout.lab.idle)
    assert len(rollout.lab.fences()) == fences
    assert len(rollout.lab.running()) == 3


def remove(lab, index):
    return lab.on(index, ["dpkg", "--remove", "pcmk-kpatch"], timeout=300, check=False)


def constraints(lab):
    return lab.on(1, "cibadmin --query | grep -o 'pcmk-kpatch-removed-node[0-9]' | sort", check=False).stdout.split()


def started(rollout, count):
    rollout.lab.wait_until(f"the agent is started on {count} nodes", lambda: rollout.lab.idle() and rollout.agents(busy=True) == count, 120)


def test_on_one_node(rollout):
    lab = rollout.lab
    removed = remove(lab, 2)
    assert removed.ok, removed.stderr
    assert not lab.on(2, "test -e /usr/lib/ocf/resource.d/pcmk/kpatch", check=False).ok
    assert constraints(lab) == ["pcmk-kpatch-removed-node2"]
    started(rollout, 2)
    # The cluster probes all resources again, and finds no agent on node2.
    lab.on(1, ["crm_resource", "--refresh"], timeout=120)
    started(rollout, 2)
    assert lab.crm_mon().findall("failures/failure") == []
    install(lab, 2)
    assert constraints(lab) == []
    started(rollout, 3)


def test_deleting_the_constraint_by_hand_fences_no_node(rollout):
    lab = rollout.lab
    assert remove(lab, 2).ok
    lab.on(1, ["pcs", "constraint", "delete", "pcmk-kpatch-removed-node2"])
    # The cluster probes the agent on node2, and finds that it is not installed.
    lab.wait_until("the cluster has probed node2", lambda: "not installed" in lab.on(1, ["crm_mon", "-1r"]).stdout, 60)
    started(rollout, 2)
    install(lab, 2)
    started(rollout, 3)


def test_on_all_nodes_at_once(rollout):
    lab = rollout.lab
    with ThreadPoolExecutor() as pool:
        removed = list(pool.map(lambda index: remove(lab, index), rollout.nodes))
    assert all(r.ok for r in removed), removed
    assert len(constraints(lab)) == 3
    started(rollout, 0)
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda index: install(lab, index), rollout.nodes))
    assert constraints(lab) == []
    started(rollout, 3)


def test_while_the_cluster_is_stopped_on_that_node(rollout):
    lab = rollout.lab
    lab.on(3, ["pcs", "cluster", "stop"], timeout=180)
    assert remove(lab, 3).ok
    lab.on(3, ["pcs", "cluster", "start"], timeout=180)
    lab.wait_until("node3 is back", lambda: lab.online(3), 120)
    started(rollout, 2)
    install(lab, 3)
    started(rollout, 3)


def test_installed_again_while_the_cluster_is_stopped_on_that_node(rollout):
    lab = rollout.lab
    assert remove(lab, 3).ok
    lab.on(3, ["pcs", "cluster", "stop"], timeout=180)
    install(lab, 3)
    lab.on(3, ["pcs", "cluster", "start"], timeout=180)
    lab.wait_until("node3 is back", lambda: lab.online(3), 120)
    started(rollout, 2)
    # The advice must also help if the package is installed.
    advice = "pcmk-kpatch keep-off --lift"
    checked = lab.on(1, ["pcmk-kpatch", "check"], check=False).stdout
    assert advice in " ".join(checked.split()), checked
    lab.on(3, advice, timeout=120)
    started(rollout, 3)


def test_a_cluster_that_does_not_stop_the_agent_keeps_the_package(rollout):
    lab = rollout.lab
    lab.on(1, ["pcs", "property", "set", "maintenance-mode=true"])
    try:
        refused = remove(lab, 1)
        assert not refused.ok and "unmanaged or in maintenance mode" in refused.stderr, refused.stderr
        assert lab.on(1, ["pcmk-kpatch", "--version"]).ok and constraints(lab) == []
    finally:
        lab.on(1, ["pcs", "property", "set", "maintenance-mode="])
    started(rollout, 3)


def test_an_upgrade_does_not_delay_services_that_leave_the_node(rollout):
    lab = rollout.lab
    history = "cibadmin --query --xpath \"//node_state[@uname='node2']//lrm_resource[starts-with(@id,'kpatch')]\""
    lab.on(1, ["pcs", "node", "standby", "node2"])
    try:
        lab.wait_until("node2 is drained", lambda: lab.idle() and rollout.agents(busy=True) == 2, 120)
        before = lab.on(1, history).stdout
        install(lab, 2)
        # A refresh would delete this history, and the cluster would plan all moves again.
        assert lab.on(1, history).stdout == before
    finally:
        lab.on(1, ["pcs", "node", "unstandby", "node2"])
    started(rollout, 3)
