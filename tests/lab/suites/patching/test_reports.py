"""What each node reports about itself, with the real attribute daemon."""

import re

import pytest

NODES = 2

pytestmark = pytest.mark.usefixtures("healed")


def reports(lab, index: int) -> dict:
    """The words of each node's report, as that node reads them."""
    lines = lab.on(index, ["attrd_updater", "--query", "--all", "--name", "kpatch-report"], check=False).stdout
    return {node: dict(word.split("=", 1) for word in words.split())
            for node, words in re.findall(r'host="(.*?)" value="report v1 (.*)"', lines)}


def test_the_reports_name_the_patch_and_stay_out_of_the_cib(rollout):
    lab = rollout.lab
    rollout.install_patch()
    rollout.wait_done()

    has = {node["name"]: (node["kernel"], node["patch"], "") for node in rollout.status()["nodes"]}
    assert {node: (words["kernel"], words["patches"], words["getting"]) for node, words in reports(lab, 1).items()} == has
    assert sum("trial" in words for words in reports(lab, 2).values()) == 1, "the second node has seen the trial pass"
    assert "kpatch-report" not in lab.on(1, "cibadmin --query").stdout


def test_a_report_returns_after_the_attribute_daemon_was_restarted(rollout):
    lab = rollout.lab
    before = reports(lab, 1)["node2"]["patches"]
    daemon = lab.on(2, "head -n 1 /run/pcmk-kpatch/report").stdout.strip()
    assert lab.on(2, f"cat /proc/{daemon}/comm").stdout == "pacemaker-attrd\n"

    lab.on(2, f"kill -KILL {daemon}")

    def is_back():
        noted = lab.on(2, "head -n 1 /run/pcmk-kpatch/report", check=False).stdout.strip()
        return noted not in ("", daemon) and reports(lab, 1).get("node2", {}).get("patches") == before
    lab.wait_until("node2 reports again", is_back, 90)
    rollout.install_patch()
    rollout.wait_done()
