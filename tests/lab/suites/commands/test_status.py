"""What `status` and `pcs status` show during an incident, from its beginning to its end."""

import re

import pytest

NODES = 2

pytestmark = pytest.mark.usefixtures("healed")


def shown(lab, index: int) -> str:
    text = lab.on(index, ["pcmk-kpatch", "status"], check=False).stdout
    print(text)
    assert max(map(len, text.splitlines())) <= 80, text
    return text


def commands(text: str) -> list:
    """The lines that you can copy."""
    return re.findall(r"^ {11}(\S.*)$", text, re.M)


def blamed(lab) -> set:
    """The nodes that have failed actions."""
    return {failure.get("node") for failure in lab.crm_mon().iter("failure")}


def test_only_the_parked_node_is_blamed_and_only_until_the_cause_is_gone(rollout):
    lab = rollout.lab
    for index in rollout.nodes:
        lab.kernel(index, after="warn:0")
    rollout.install_patch()
    parked = int(re.search(r"node=node(\d+)", rollout.wait_token("parked"))[1])
    name, others = f"node{parked}", [index for index in rollout.nodes if index != parked]
    here = others[0]
    lab.wait_until("the others wait for it", lambda: all(
        "(token.parked)" in lab.on(index, "cat /run/pcmk-kpatch/action-required", check=False).stdout for index in others), 60)
    assert [rollout.monitor_result(index) for index in others] == [0]
    pcs = lab.wait_until("pcs shows the parked node", lambda: "is parked" in (text := lab.on(here, "pcs status").stdout) and text, 60)
    print(pcs)
    assert blamed(lab) == {name}, pcs
    lab.wait_until("its agent is stopped again", lambda: lab.idle() and name not in rollout.where("kpatch"), 60)
    assert "fail-count" not in lab.on(here, "cibadmin --query --scope status").stdout

    page = shown(lab, here)
    reason = rollout.status(parked)["local_run"]["why"]
    assert " ".join(page.split()).count(reason) == 1, page
    assert commands(page) == [f"ssh {name} systemctl reboot"]

    assert int(re.search(r'num_updates="(\d+)"', lab.on(here, "cibadmin --query").stdout)[1]) >= 10000, "the reboot could lose tickets"
    for index in rollout.nodes:
        lab.kernel_reset(index)
    lab.on(parked, "systemd-run --on-active=1 systemctl reboot")
    lab.wait_until("its run has ended", lambda: "\nRollout  halted" in lab.on(here, "pcmk-kpatch status", check=False).stdout, 300)
    lab.wait_until("it has a failed action", lambda: blamed(lab), 120)
    page = shown(lab, here)
    assert "crashed" not in page and commands(page) == ["pcmk-kpatch resume"]
    assert blamed(lab) == {name}

    lab.on(here, "pcmk-kpatch resume && pcmk-kpatch quarantine --clear")
    rollout.wait_done()
    lab.wait_until("no failed action is left", lambda: not blamed(lab), 120)
    assert "\nTo do    nothing\n" in shown(lab, here)


def test_after_an_abort_the_node_is_blamed_until_you_resume(rollout):
    lab = rollout.lab
    lab.kernel(2, after="warn:0")
    rollout.install_patch(nodes=[2])
    rollout.wait_token("parked")
    lab.wait_until("pcs shows the parked node", lambda: "is parked" in lab.on(1, "pcs status").stdout, 60)

    assert "pcmk-kpatch resume" not in lab.on(2, ["pcmk-kpatch", "abort"], timeout=120).stdout, "the patch may be bad"

    lab.wait_until("pcs shows that it has halted the rollout", lambda: "you must act" in lab.on(1, "pcs status").stdout, 120)
    assert blamed(lab) == {"node2"} and "is parked" not in lab.on(1, "pcs status").stdout
    assert commands(shown(lab, 1)) == ["journalctl -b -p warning", "pcmk-kpatch resume"]
    started = lab.on(2, "stat -c %Y /run/pcmk-kpatch/parameters").stdout
    rollout.resume()
    lab.wait_until("no failed action is left", lambda: not blamed(lab) and lab.idle(), 120)
    assert lab.on(2, "stat -c %Y /run/pcmk-kpatch/parameters").stdout == started, "the cleanup has restarted the agent"
    lab.wait_until("it is only cleaned up once", lambda: not lab.on(2, "test -e /run/pcmk-kpatch/degraded", check=False).ok, 60)
