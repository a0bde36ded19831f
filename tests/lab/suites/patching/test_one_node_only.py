"""A bad patch costs one node, and never the other one or its services.

The agent has its default parameters, except for `soak`. If a test acts within a soak, that soak is long, so that it is
not over too early on a slow machine. No test waits for its end. `probation` is never longer than the soak of a trial, so
the second node waits drained. In test_data.py and test_bad_change_two_nodes.py, it waits in service."""

import json
import re
import time
from xml.etree import ElementTree

import pytest

from rollout import Rollout

NODES = 2
LONG = "10min"

# The services that move in a drain. There are also the clones `logger` and `store`.
SERVICES = ("db", "mail", "address", "web")

STATEFUL = "/usr/lib/ocf/resource.d/pacemaker/Stateful"
# Like the real agent, but a demotion does not end while a file exists.
SLOW_STATEFUL = """#!/bin/sh
if [ "$1" = demote ]; then
    touch /run/demoting
    while [ -e /run/demote-slowly ]; do sleep 0.2; done
fi
exec /root/Stateful "$@"
"""


@pytest.fixture(scope="module")
def two_nodes(lab):
    """Each test defines the agent, with `use`."""
    return Rollout(lab)


@pytest.fixture
def rollout(two_nodes):
    """The cluster with all its services on node2. Afterwards, all nodes are in service, and no patch is installed."""
    lab = two_nodes.lab
    gather_on(two_nodes, 2, *SERVICES)
    yield two_nodes
    for index in two_nodes.nodes:
        if index not in lab.running():
            lab.boot(index)
    for index in two_nodes.nodes:
        remove_patches(lab, index)
    lab.wait_until("both nodes are online", lambda: lab.online(1) and lab.online(2), 240)
    lab.wait_until("no run is left, and the token is free", lambda: end_runs(two_nodes), 240)
    for index in two_nodes.nodes:
        # After a run that was postponed, the node would wait for retry_delay, also with a new patch.
        lab.on(index, ["rm", "-f", "/var/lib/pcmk-kpatch/last.json"])
    lab.wait_until("all services are active", lambda: all(two_nodes.where(name) for name in SERVICES) and lab.idle())


def end_runs(rollout) -> bool:
    """Aborts the runs, clears the quarantines and resumes the rollout. True if that is all done."""
    lab = rollout.lab
    running = [index for index in rollout.nodes if rollout.phase(index) not in ("none", "acquire")]
    for index in running:
        lab.on(index, ["pcmk-kpatch", "abort"], check=False, timeout=120)
    if running:
        return False
    for index in rollout.nodes:
        lab.on(index, ["pcmk-kpatch", "quarantine", "--clear"])
    if rollout.token() != "free":
        rollout.resume()
    return rollout.token() == "free" and not rollout.in_standby()


def remove_patches(lab, index: int) -> None:
    """Removes what a vendor's package installs: the file of the patch, and its copy for the next boot."""
    lab.on(index, "rm -f /usr/lib/kpatch/*/*.ko* /var/lib/kpatch/*/*.ko*")


def gather_on(rollout, index: int, *services: str) -> None:
    """Moves the services to a node. They stay there without a constraint, because they are sticky."""
    lab = rollout.lab
    elsewhere = [name for name in services if rollout.where(name) != [f"node{index}"]]
    for name in elsewhere:
        lab.on(index, ["crm_resource", "--ban", "--resource", name, "--node", f"node{3 - index}"])
    lab.wait_until(f"the services run on node{index}", lambda: run_on(rollout, index, *services) and lab.idle())
    for name in elsewhere:
        lab.on(index, ["crm_resource", "--clear", "--resource", name])
    lab.wait_until("the cluster is idle", lab.idle)


def patch_only(rollout, index: int, soak: str = "1s", **parameters: str):
    """Lets one node go through a whole run. The other one does not get the patch."""
    rollout.use(soak=soak, **parameters)
    module = rollout.install_patch(nodes=[index])
    rollout.lab.wait_until(f"the run of node{index} has ended", lambda: (
        rollout.patched(index) and rollout.token() == "free" and rollout.phase(index) == "none" and rollout.lab.idle()), 180)
    return module


# What the tests observe.

def run_on(rollout, index: int, *services: str) -> bool:
    return all(rollout.where(name) == [f"node{index}"] for name in services)


def primaries(lab) -> list:
    return [node.get("name") for resource in lab.crm_mon().iter("resource") if resource.get("role") in ("Promoted", "Master")
            for node in resource.iter("node")]


def insertions(lab, index: int, since: float) -> list:
    """The calls of insmod on a node, for any file. The product may load a copy that has another name."""
    return [call for call in lab.kernel_calls(index, "insmod") if call["time"] >= since]


def loads(lab, index: int, module) -> list:
    """When a node's kernel has loaded that patch."""
    return [call["time"] for call in lab.kernel_calls(index, "kernel") if call["event"] == "loaded" and call["module"] == module.name]


def messages(lab, index: int, program: str, *options: str) -> list:
    """The times and texts of a program's messages in a node's journal."""
    lines = lab.on(index, ["journalctl", "--output=json", f"--identifier={program}", *options]).stdout.splitlines()
    return [(int(entry["__REALTIME_TIMESTAMP"]) / 1e6, str(entry["MESSAGE"])) for entry in map(json.loads, lines)]


def operations(lab, index: int, action: str, resource: str, since: float) -> list:
    """When Pacemaker has completed that action for a resource on a node."""
    return [at for at, text in messages(lab, index, "pacemaker-controld", f"--since=@{since:.6f}")
            if re.search(rf"Result of {action} operation for {resource} on node{index}: ok", text)]


def cib(lab, index: int) -> ElementTree.Element:
    return ElementTree.fromstring(lab.on(index, ["cibadmin", "--query"]).stdout)


def is_quarantined(lab, module) -> bool:
    """True if node2 finds a quarantine of the patch in its CIB."""
    return any(pair.get("name").startswith("pcmk-kpatch-quarantine") and module.build_id in pair.get("value")
               for pair in cib(lab, 2).iterfind("configuration/crm_config//nvpair"))


def fenced(lab, since: float) -> list:
    return [fence["target"] for fence in lab.fences() if fence["epoch"] >= since]


def tickets(lab) -> list:
    return [ticket.get("status") for ticket in lab.crm_mon().iter("ticket")]


def boots(lab, index: int, since: float) -> list:
    return [call["time"] for call in lab.kernel_calls(index, "kernel") if call["event"] == "boot" and call["time"] >= since]


def wait_until_back(lab, index: int, since: float) -> None:
    """Waits until a node has booted and joined again, and both nodes say so."""
    def has_joined(asked: int) -> bool:
        return cib(lab, asked).find(f"status/node_state[@uname='node{index}'][@join='member']") is not None

    lab.wait_until(f"node{index} has booted", lambda: boots(lab, index, since), 180)
    lab.wait_until(f"node{index} is back", lambda: has_joined(1) and has_joined(2) and lab.online(1) and lab.online(2) and lab.idle(), 240)


# The tests.

@pytest.fixture
def ticket(rollout):
    """db only runs while a ticket is granted. Pacemaker keeps that in the status, which a node loses when it reboots."""
    lab = rollout.lab
    lab.on(2, "crm_ticket --ticket site --grant --force && pcs constraint ticket add site db loss-policy=stop")
    yield
    lab.on(2, "pcs constraint ticket remove site db && crm_ticket --ticket site --cleanup --force && pcs resource enable web")


@pytest.fixture
def fence_powers_off(rollout):
    """A fenced node stays off until the test boots it."""
    rollout.lab.on(2, ["crm_attribute", "--name", "stonith-action", "--update", "off"])
    yield
    rollout.lab.on(2, ["crm_attribute", "--name", "stonith-action", "--delete"])


def test_a_node_that_crashed_on_probation_does_not_undo_what_you_typed_meanwhile(rollout, ticket, fence_powers_off):
    """Law 5. If a node writes to its own CIB before it has joined, that old copy may count as the newer one: after one change
    on each side, the one with more updates of its status wins. So the resource is disabled after the fence."""
    lab = rollout.lab
    module = patch_only(rollout, 1)
    crashed = time.time()
    lab.crash(1)
    lab.wait_until("node1 is fenced", lambda: fenced(lab, crashed) and lab.idle())
    lab.on(2, ["pcs", "resource", "disable", "web"])
    lab.wait_until("web is stopped", lambda: rollout.where("web") == [] and lab.idle())
    lab.boot(1)
    wait_until_back(lab, 1, crashed)

    # Each node may also have refused the CIB of the other one.
    path = ".//primitive[@id='web']//nvpair[@name='target-role']"
    assert [[pair.get("value") for pair in cib(lab, index).iterfind(path)] for index in rollout.nodes] == [["Stopped"], ["Stopped"]]
    lab.wait_until("the quarantine is in the CIB", lambda: is_quarantined(lab, module) and lab.idle())
    assert rollout.where("web") == []
    assert tickets(lab) == ["granted"]
    assert run_on(rollout, 2, "db") and operations(lab, 2, "stop", "db", crashed) == []
    assert fenced(lab, crashed) == ["node1"]


@pytest.fixture
def passive(rollout):
    """The node that is not the DC. It runs no service, so the cluster's status has few updates when it leaves."""
    lab = rollout.lab
    dc = int(lab.crm_mon().find("summary/current_dc").get("name")[-1])
    lab.on(dc, ["pcs", "resource", "disable", "logger-clone", "store-clone"])
    gather_on(rollout, dc, *SERVICES)
    yield 3 - dc
    lab.on(dc, ["pcs", "resource", "enable", "logger-clone", "store-clone"])


def test_a_ticket_stays_granted_if_you_reboot_a_node_after_its_run(rollout, ticket, passive):
    """Law 5. Each of our node attributes counts as an update in the CIB of a node that joins. If the cluster has had
    fewer updates since the token was released, the empty status of that node counts as the newer one."""
    lab = rollout.lab
    patch_only(rollout, passive)
    began = time.time()
    lab.on(passive, ["systemctl", "--no-block", "reboot"])
    wait_until_back(lab, passive, began)

    assert tickets(lab) == ["granted"]
    assert operations(lab, 3 - passive, "stop", "db", began) == [] and fenced(lab, began) == []


@pytest.mark.gate
def test_a_patch_that_crashes_under_load_never_reaches_the_second_node(rollout, fence_powers_off):
    """Law 12. The patch is harmless on an empty node, so the first node's soak finds nothing."""
    lab = rollout.lab
    began = time.time()
    module = patch_only(rollout, 1)
    assert run_on(rollout, 2, *SERVICES)
    rollout.use(soak=LONG)
    lab.put_module(2, module)
    lab.wait_until("node2 waits in its trial, or loads the patch", lambda: insertions(lab, 2, began) or rollout.phase(2) == "trial", 180)
    assert insertions(lab, 2, began) == [], "node2 has loaded the patch without a trial"
    lab.wait_until("the services run on node1", lambda: run_on(rollout, 1, *SERVICES) and lab.idle())
    assert rollout.in_standby() == ["node2"] and rollout.token().startswith("held node=node2 ")

    lab.trouble(1, "panic")
    # This time limit is far shorter than the trial.
    lab.wait_until("node2 has taken the services back", lambda: run_on(rollout, 2, *SERVICES) and primaries(lab) == ["node2"], 90)
    assert rollout.in_standby() == [] and lab.running() == [2]
    lab.boot(1)
    wait_until_back(lab, 1, began)
    lab.wait_until("the quarantine is in the CIB", lambda: is_quarantined(lab, module))
    lab.wait_until("no node has the token", lambda: rollout.token().startswith(("free", "halted")) and not rollout.in_standby())

    assert insertions(lab, 2, began) == [] and len(loads(lab, 1, module)) == 1
    assert fenced(lab, began) == ["node1"]


def test_the_second_node_loads_a_good_patch_after_the_first_has_carried_the_services(rollout):
    """Law 12. The trial costs time, but no interruption."""
    lab = rollout.lab
    soak = 15
    gather_on(rollout, 1, "db")
    began = time.time()
    module = patch_only(rollout, 1, soak=f"{soak}s", probation=f"{soak}s")
    lab.put_module(2, module)
    rollout.wait_done()

    # As without a trial: db leaves node1 and returns, and the others only leave node2.
    stops = {name: [len(operations(lab, index, "stop", name, began)) for index in rollout.nodes] for name in SERVICES}
    assert stops == {"db": [1, 1], "mail": [0, 1], "address": [0, 1], "web": [0, 1]}
    [load] = insertions(lab, 2, began)
    started = max(at for name in SERVICES for at in operations(lab, 1, "start", name, began))
    assert load["time"] - started >= soak
    assert load["active"] == [] and fenced(lab, began) == []


def test_a_service_that_you_restart_between_two_polls_of_the_trial_gets_its_whole_soak(rollout):
    """Law 12. Only the cluster's history shows that restart."""
    lab = rollout.lab
    soak = 20
    began = time.time()
    module = patch_only(rollout, 1)
    rollout.use(soak=f"{soak}s", probation=f"{soak}s")
    lab.put_module(2, module)
    lab.wait_until("node1 carries the services", lambda: any(
        "waiting until node1 has carried" in text for _, text in messages(lab, 2, "pcmk-kpatch", f"--since=@{began:.6f}")), 180)

    lab.on(2, "systemctl kill --signal=STOP pcmk-kpatch-run; crm_resource --restart --resource db; systemctl kill --signal=CONT pcmk-kpatch-run")
    rollout.wait_done()

    [load] = insertions(lab, 2, began)
    _, restarted = operations(lab, 1, "start", "db", began)
    assert load["time"] - restarted >= soak


def test_a_node_that_a_patch_has_crashed_returns_with_the_patch_before(rollout):
    """Law 13. The package of the new patch has removed both files of the old one."""
    lab = rollout.lab
    good = patch_only(rollout, 1)
    lab.on(1, f"test -f /var/lib/kpatch/$(uname -r)/{good.file_name}")
    began = time.time()
    remove_patches(lab, 1)
    bad = rollout.install_patch(nodes=[1], behaviour="transition=panic")
    wait_until_back(lab, 1, began)
    rollout.wait_token("halted")
    lab.wait_until("node1 is in service", lambda: not rollout.in_standby() and is_quarantined(lab, bad) and lab.idle())

    in_force = lab.on(1, "cd /sys/kernel/livepatch && grep --line-regexp --files-with-matches 1 */enabled", check=False).stdout.split()
    assert in_force == [f"{good.name}/enabled"]
    [booted] = boots(lab, 1, began)
    assert len(insertions(lab, 1, booted)) == 1
    pacemaker_started, _ = messages(lab, 1, "pacemakerd", "--boot")[0]
    assert booted < loads(lab, 1, good)[-1] < pacemaker_started
    assert fenced(lab, began) == ["node1"]


@pytest.fixture
def slow_primary(rollout):
    """The primary of `store` is on node1. Its demotion does not end while /run/demote-slowly exists there."""
    lab = rollout.lab
    lab.on(1, ["pcs", "resource", "ban", "store-clone", "node2", "--promoted"])
    lab.wait_until("the primary is on node1", lambda: primaries(lab) == ["node1"] and lab.idle())
    lab.on(1, ["pcs", "resource", "clear", "store-clone"])
    lab.on(1, f"cp {STATEFUL} /root/Stateful && cat >/root/slow && chmod 755 /root/slow && mount --bind /root/slow {STATEFUL} && "
              "touch /run/demote-slowly", stdin=SLOW_STATEFUL)
    yield
    lab.on(1, f"rm -f /run/demote-slowly /run/demoting; umount --lazy {STATEFUL}")
    remove_patches(lab, 1)
    lab.on(2, ["pcs", "node", "unmaintenance", "node2"])


def test_a_drained_node_returns_if_no_other_node_can_promote_its_primary(rollout, slow_primary):
    """Law 10. Pacemaker promotes nothing on a node in maintenance mode."""
    lab = rollout.lab
    rollout.use(soak="1s")
    assert primaries(lab) == ["node1"]
    began = time.time()
    rollout.install_patch(nodes=[1])
    lab.wait_until("the drain demotes the primary", lambda: lab.on(1, "test -e /run/demoting", check=False).ok)
    lab.on(2, ["pcs", "node", "maintenance", "node2"])
    lab.on(1, ["rm", "/run/demote-slowly"])
    lab.wait_until("the primary is demoted", lambda: operations(lab, 1, "demote", "store", began))

    # This time limit is far shorter than drain_timeout.
    lab.wait_until("node1 is the primary again", lambda: operations(lab, 1, "promote", "store", began) and primaries(lab) == ["node1"], 60)
    assert rollout.in_standby() == [] and run_on(rollout, 2, *SERVICES)
    assert lab.crm_mon().find("nodes/node[@name='node2']").get("maintenance") == "true"
    assert fenced(lab, began) == []
