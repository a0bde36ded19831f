"""docs/getting-started.md on new clusters, with default parameters: every command is run as written, in the same order.

Only the probation is shortened, when a node begins to wait for it."""

import re
import time

import pytest

import documents
from clusters import brought_up
from rollout import Rollout


class Reader:
    """Runs the commands of the page, and prints what an administrator would see."""

    def __init__(self, rollout: Rollout):
        self.lab = rollout.lab
        self.left = [command.text for command in documents.commands() if command.page == "getting-started.md"]
        self.began = time.monotonic()

    def type(self, text: str, codes: tuple = (0,), timeout: float = 120) -> str:
        assert text in self.left, f"not among the remaining commands of the page: {text}"
        self.skip_to(text)
        result = self.lab.on(1, text, check=False, timeout=timeout)
        print(f"\n[{time.monotonic() - self.began:.0f} s] # {text}\n{result.stdout}{result.stderr}")
        assert result.exit_code in codes, f"{text}: exit code {result.exit_code}: {result.stdout}{result.stderr}"
        return result.stdout

    def skip_to(self, text: str) -> None:
        """Only commands that need a package repository may be left out."""
        while (command := self.left.pop(0)) != text:
            assert command.startswith("dnf ") or "patch=package" in command, f"not run: {command}"


@pytest.mark.parametrize("nodes", [2, pytest.param(3, marks=pytest.mark.qualify)])
def test_every_command_of_getting_started(nodes):
    with brought_up(nodes) as lab:
        walk(Rollout(lab))


def due_by_status(rollout: Rollout) -> set:
    """The nodes on which a patch is due, as `pcmk-kpatch status` names them before a rollout is allowed."""
    return set(rollout.status()["summary"].partition("a patch is due on ")[2].split(", "))


def walk(rollout: Rollout) -> None:
    lab, page = rollout.lab, Reader(rollout)
    before = rollout.active()
    proofs = page.type("pcmk-kpatch check --deep", timeout=400)
    assert re.search(r"^units +proven(.|\n)*^notice +proven(.|\n)*^denials ", proofs, re.M) and rollout.active() == before
    page.type("pcs resource create kpatch ocf:pcmk:kpatch clone")
    checked = page.type("pcmk-kpatch check")
    # The nodes have the kernel and the clock of their host.
    found = set(re.findall(r"\(([a-z-]+\.[a-z-]+)\)", checked)) - {"kernel.support-unknown", "clock.unsynchronized"}
    assert re.search("^Check    ready", checked, re.M) and found == set() and "not checked yet" not in checked, checked
    assert "no patch was loaded" in page.type("pcmk-kpatch rehearse --yes", timeout=900)
    assert rollout.in_standby() == [] and len(rollout.active()) == len(before) + 1

    page.type("pcs resource update kpatch reboot_window='second Sat 22:00-04:00'")
    lab.wait_until("the agent is started again", lambda: lab.idle() and rollout.agents() == len(rollout.nodes))
    rollout.install_patch()
    lab.wait_until("status says that a patch is due on all nodes", lambda: due_by_status(rollout) == {f"node{i}" for i in rollout.nodes}, 120)
    assert rollout.in_standby() == []
    assert {rollout.monitor_result(i) for i in rollout.nodes} == {0}, "waiting for the first permission is no failure"
    assert "The rollout may begin" in page.type("pcmk-kpatch resume")
    lab.wait_until("a node is being patched", lambda: rollout.in_standby() and "held" in rollout.token(), 120)
    assert "is being patched" in page.type("pcmk-kpatch status")
    lab.wait_until("a node waits in service", lambda: rollout.token() == "free" and any(
        "trial.probation" in (node["state"] or "") for node in rollout.status()["nodes"]), 600, interval=2)
    lab.on(1, "pcs resource update kpatch probation=1min", timeout=120)
    rollout.wait_done(1200)
    assert "no node is being patched" in page.type("pcmk-kpatch status")
    assert all(rollout.patched(index) for index in rollout.nodes) and lab.fences() == []

    page.type("pcmk-kpatch hold --all --until 3d --reason 'quarter end'")
    assert "quarter end" in page.type("pcmk-kpatch hold")
    page.type("pcmk-kpatch hold --clear --all")

    page.type("pcs resource disable kpatch-clone; crm_resource --wait")
    rollout.wait_stopped()
    page.type("pcs resource update kpatch op start timeout=30min")
    rollout.install_patch()
    page.type("pcs resource debug-start kpatch --full", timeout=900)
    assert rollout.patched(1) and not rollout.patched(2)
    page.type("pcs resource debug-stop kpatch")
    page.type("pcs resource update kpatch op start timeout=60s")
    page.type("pcs resource enable kpatch-clone")
    rollout.wait_done(1200)
    assert page.left == [] and lab.fences() == []
