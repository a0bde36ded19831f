"""The agent with crmsh, using the commands of docs/configuration.md: define, change and remove it, and a rollout."""

import re

import pytest

from clusters import PARAMETERS
from nodelab.inside import CHECKOUT

CONFIGURATION = CHECKOUT / "docs/configuration.md"


def documented():
    """The commands of the section about crmsh, in their order."""
    section = re.search(r"^## With crmsh$(.*?)(?=^## )", CONFIGURATION.read_text(), re.M | re.S)
    commands = re.sub(r"\n    > ", "\n", section[1])
    return [re.sub(r" {2,}# .*", "", command) for command in re.findall(r"^    # (.*(?:\n(?! {4}# |\n).+)*)", commands, re.M)]


@pytest.fixture
def undefined(rollout):
    """The cluster without the agent. Afterwards the agent is defined with pcs again."""
    lab = rollout.lab
    lab.on(1, ["pcs", "resource", "delete", "kpatch", "--force"], timeout=180)
    lab.wait_until("the cluster is idle", lab.idle)
    yield rollout
    if "ocf:pcmk:kpatch" in lab.on(1, ["crm", "configure", "show"]).stdout:
        lab.on(1, "crm resource stop kpatch-clone; crm --force configure delete kpatch-clone kpatch", check=False, timeout=180)
    rollout.define(**PARAMETERS)
    rollout.heal()


def test_the_agent_is_defined_used_and_removed_with_crmsh(undefined):
    rollout, lab, nodes = undefined, undefined.lab, undefined.nodes
    commands, used = documented(), set()

    def crm(start):
        (command,) = (c for c in commands if c.startswith(f"crm {start}"))
        used.add(command)
        return lab.on(1, command, timeout=180).stdout

    def param(**parameters):
        """Sets parameters that only the lab needs."""
        for name, value in parameters.items():
            lab.on(1, ["crm", "resource", "param", "kpatch", "set", name, value], timeout=90)
        lab.wait_until("the agent is started on all nodes again", lambda: lab.idle() and rollout.agents(busy=True) == len(nodes), 120)

    assert re.search(r"^drain \(", crm("ra info"), re.M)
    crm("configure load update")
    lab.wait_until("the agent is started on all nodes", lambda: rollout.agents() == len(nodes), 120)
    crm("resource param kpatch set soak 30s")
    lab.wait_until("the agent is started on all nodes again", lambda: lab.idle() and rollout.agents(busy=True) == len(nodes), 120)
    assert crm("resource param kpatch show soak").strip() == "30s"
    assert "soak=30s" in lab.on(1, ["crm", "configure", "show", "kpatch"]).stdout
    param(gates="fencing.recent=off", **PARAMETERS)

    # The permission has ended with the resource that pcs had defined.
    rollout.resume()
    rollout.install_patch()
    rollout.wait_done()
    assert [rollout.insertions(index) for index in nodes] == [1] * len(nodes)
    assert "kpatch-clone" in crm("status")

    crm("resource stop")
    rollout.wait_stopped()
    rollout.install_patch()
    crm("resource start")
    rollout.wait_done()

    crm("node standby")
    lab.wait_until("node3 is in standby", lambda: rollout.in_standby() == ["node3"])
    crm("node online")
    lab.wait_until("node3 is back in service", lambda: not rollout.in_standby())
    crm("resource cleanup")

    lab.wait_until("the cluster is idle", lab.idle)
    crm("--force configure delete")
    lab.wait_until("the agent is no longer configured", lambda: "ocf:pcmk:kpatch" not in lab.on(1, ["crm", "configure", "show"]).stdout)
    assert used == set(commands), "every documented command was run"
