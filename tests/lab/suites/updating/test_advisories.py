"""Can the reboot wait? With the real dnf and a repository with advisories, and without any typed list."""

import pytest

from advisories import advisory
from packages import KERNEL, Repository, build_empty_patch, build_kernel

NODES = 2
NEWER, NEXT_MINOR = "5.14.0-362.18.1.el9_3.x86_64", "5.14.0-427.13.1.el9_4.x86_64"
# The changelog of the patch names it.
FIXED = "CVE-2023-6817"


@pytest.fixture(scope="module")
def repository(rollout):
    repository = Repository(rollout.lab)
    repository.prepare()
    repository.offer_other("something-else")
    yield repository
    repository.undo()


def wait_for_answer(rollout, answer):
    rollout.lab.wait_until(f"every node answers {answer}", lambda: [node["answer"] for node in rollout.status()["reboots"]] == [answer] * NODES, 120)


def check_again(rollout):
    for index in rollout.nodes:
        rollout.lab.on(index, ["pcmk-kpatch", "self-check"], timeout=300)


def say(rollout, command):
    """Its output in one line."""
    return " ".join(rollout.lab.on(2, ["pcmk-kpatch", command], check=False, timeout=120).stdout.split())


def notices(rollout, event):
    return rollout.lab.on(1, f"journalctl --sync; journalctl -b -q -o cat PCMK_KPATCH_EVENT={event}", check=False).stdout.splitlines()


def test_the_answer_follows_the_advisories_and_the_patches(rollout, repository, tmp_path):
    kernel = build_kernel(tmp_path, NEWER)
    first = advisory("TEST-1", "Important", [FIXED], kernel)

    # No patch is in force that a package knows, and dnf has no metadata. After the rollout, the answer comes by itself.
    repository.advise([first], *kernel)
    rollout.module = repository.offer(rollout.next_number(), cves=FIXED)
    rollout.change(patch="package")
    rollout.wait_done()
    wait_for_answer(rollout, "wait")
    assert "not known" not in say(rollout, "status")

    second = advisory("TEST-2", "Critical", ["CVE-2024-1086"], kernel).replace("08:00", "09:00")
    repository.advise([first, second])
    check_again(rollout)
    wait_for_answer(rollout, "reboot")
    assert "Reboot needed on all nodes (1 open CVE)" in say(rollout, "status") and "TEST-2 is critical" in say(rollout, "plan")
    assert "kernel.cves-open" in say(rollout, "check")

    repository.advise([first], *build_kernel(tmp_path, NEXT_MINOR), build_empty_patch(tmp_path, NEXT_MINOR))
    check_again(rollout)
    check_again(rollout)
    wait_for_answer(rollout, "unknown")
    assert "Reboot may be needed on all nodes" in say(rollout, "status")
    for text in (say(rollout, "plan"), say(rollout, "check"), *notices(rollout, "patches-ended")):
        assert f"{KERNEL} have probably ended" in text and "pcmk-kpatch update" in text, text
    assert len(notices(rollout, "patches-ended")) == 1
    assert f'pcmk_kpatch_node_patches_ended{{node="node1",newest="{NEXT_MINOR}"}} 1' in say(rollout, "metrics")
