"""Runs the commands of the README and the runbooks as written. They need a separate cluster, because no node may have been fenced before, and
because one node is removed for good at the end."""

import re

import pytest

from clusters import brought_up, with_pcsd
from nodelab import Lab
from nodelab.inside import CHECKOUT
from packages import Repository
from rollout import Rollout

README = CHECKOUT / "README.md"


@pytest.fixture(scope="module")
def rollout():
    with brought_up() as lab:
        yield Rollout(lab)


def node3(lab: Lab) -> dict:
    return next((node.attrib for node in lab.crm_mon().findall("nodes/node") if node.get("name") == "node3"), {})


def test_the_commands_of_the_readme_roll_out_a_patch_in_its_window(rollout):
    lab = rollout.lab
    define = re.search(r"^    # (pcs resource create kpatch .*)$", README.read_text(), re.M).group(1)
    repository = Repository(lab)
    repository.prepare()
    rollout.module = repository.offer(rollout.next_number())
    lab.on(1, define, timeout=120)
    lab.wait_until("the agent is started on all nodes", lambda: rollout.agents() == 3)
    # This window opens in two days, long after the test has ended.
    day = lab.on(1, "LC_ALL=C date -u -d '2 days' +%a").stdout.strip()
    rollout.change(window=f"{day} 01:00-02:00", timezone="UTC", soak="1s", probation="1s")
    rollout.resume()
    lab.wait_until("every node waits for the window", lambda: all(
        "schedule.window: " in (node["state"] or "") for node in rollout.status()["nodes"]), 120)
    assert rollout.token() == "free" and all(rollout.insertions(index) == 0 for index in rollout.nodes)

    # The rollout needs no other command after this one.
    rollout.change(window="daily 00:00-24:00")
    rollout.wait_done(400)
    assert all(rollout.insertions(index) == 1 for index in rollout.nodes) and lab.fences() == []

    # By default, a patch is only reported.
    rollout.change(patch="")
    repository.offer(rollout.next_number())
    lab.on(2, "dnf -q makecache --refresh && pcmk-kpatch self-check", timeout=120)
    status = lab.on(1, ["pcmk-kpatch", "status"], check=False)
    assert status.exit_code == 2 and "pcs resource update kpatch patch=package" in " ".join(status.stdout.split()), status.stdout
    assert "kernel.patch-not-installed" in lab.on(2, "journalctl -b -q -o cat -t pcmk-kpatch").stdout
    repository.undo()
    rollout.install_patch()
    rollout.wait_done(400)


def test_the_token_of_a_node_that_cannot_be_fenced(rollout):
    lab = rollout.lab
    # Start runs without a delay. Without a probation, the crash below does not count against the patch of the last test.
    # If `gates` is set, even to an empty value, a run may start right after a fence: see after_fences().
    rollout.change(window="", timezone="", soak="0", retry_delay="1s", probation="0", gates="")
    lab.kernel(3, transition=600, kpatch__wait=610)
    patch = rollout.install_patch(nodes=[3])
    rollout.wait_phase(3, "load")
    for index in (1, 2):
        lab.put_module(index, patch)
    refused = lab.on(1, ["pcmk-kpatch", "release", "--confirm", "node3"], check=False)
    assert refused.exit_code == 1 and "node3 is in the cluster" in refused.stderr
    # Without the fence device, node3 cannot be fenced, as if its management board had lost power together with the node.
    lab.on(1, ["pcs", "stonith", "disable", "fencing"], timeout=120)
    lab.crash(3)
    lab.wait_until("node3 is unclean", lambda: node3(lab).get("unclean") == "true", 120)

    status = rollout.status()
    assert "node3 was lost during its run and is not fenced yet" in status["summary"]
    assert "pcs stonith confirm node3" in status["what_to_do"]
    refused = lab.on(1, ["pcmk-kpatch", "release"], check=False)
    assert refused.exit_code == 1 and "unclean" in refused.stderr

    lab.on(1, ["pcs", "stonith", "confirm", "node3", "--force"], timeout=120)
    lab.wait_until("node3 is offline and clean", lambda: node3(lab).get("unclean") == "false" and node3(lab).get("online") == "false", 120)
    assert rollout.token().startswith("held node=node3"), "a node that is down keeps its token until you release it"

    lab.on(1, ["pcmk-kpatch", "release"])
    assert rollout.token().startswith("halted node=node3")
    lab.on(1, ["pcs", "stonith", "enable", "fencing"], timeout=120)
    with_pcsd(lab, 1, 2)
    lab.on(1, ["pcs", "cluster", "node", "remove", "node3", "--skip-offline", "--force"], timeout=300)
    lab.wait_until("node3 is no longer a node", lambda: not node3(lab) and lab.idle(), 120)
    assert "node3" not in [node["name"] for node in rollout.status()["nodes"]]
    # The cluster has two nodes now. Either node can continue alone, because pcs has updated the votes.
    rollout.resume()
    # The patch may have crashed node3, which cannot say so any more.
    for node in (1, 2):
        lab.wait_until(f"node{node} refuses the patch", lambda node=node: "(patch.quarantined-elsewhere)" in rollout.journal(node), 60)
    lab.on(2, ["pcmk-kpatch", "quarantine", "--clear"])
    lab.wait_until("the other nodes are patched", lambda: rollout.patched(1) and rollout.patched(2) and rollout.token() == "free", 240)
