"""Can the reboot wait? With the real dnf and a repository with advisories, and without any typed list."""

import pytest

import advisories
from advisories import advisory
from packages import KERNEL, SPECS, Repository

NEWER, NEXT_MINOR = "362.18.1.el9_3", "427.13.1.el9_4"
# The changelog of the patch names it.
FIXED = "CVE-2023-6817"


@pytest.fixture(scope="module")
def repository(rollout):
    repository = Repository(rollout.lab)
    repository.prepare()
    repository.offer_other("something-else")
    try:
        yield repository
    finally:
        for index in rollout.nodes:
            rollout.lab.kernel_reset(index)
            rollout.lab.on(index, f"rm -rf /{advisories.FOLDER}")
        rollout.change(patch="")
        repository.undo()
        rollout.install_patch()
        rollout.heal()


def wait_for_answer(rollout, answer):
    rollout.lab.wait_until(f"every node answers {answer}", lambda: [node["answer"] for node in rollout.status()["reboots"]] == [answer] * 3, 120)


def check_again(rollout):
    for index in rollout.nodes:
        rollout.lab.on(index, ["pcmk-kpatch", "self-check"], timeout=300)


def say(rollout, command):
    """Its output in one line."""
    return " ".join(rollout.lab.on(2, ["pcmk-kpatch", command], check=False, timeout=120).stdout.split())


def notices(rollout, event):
    return rollout.lab.on(1, f"journalctl --sync; journalctl -b -q -o cat PCMK_KPATCH_EVENT={event}", check=False).stdout.splitlines()


def test_the_answer_follows_the_advisories_and_the_patches(rollout, repository, tmp_path):
    lab = rollout.lab
    kernels = [advisories.build_kernel(tmp_path, NEWER)]
    first = advisory("TEST-1", "Important", [FIXED], NEWER)

    # No patch is in force that a package knows, and dnf has no metadata. After the rollout, the answer comes by itself.
    advisories.publish(lab, tmp_path, kernels, [first])
    rollout.module = repository.offer(max(3, rollout.next_number()))
    rollout.change(patch="package")
    rollout.wait_done()
    wait_for_answer(rollout, "wait")
    assert "not known" not in say(rollout, "status")

    second = advisory("TEST-2", "Critical", ["CVE-2024-1086"], NEWER).replace("08:00", "09:00")
    advisories.publish(lab, tmp_path, kernels, [first, second])
    check_again(rollout)
    wait_for_answer(rollout, "reboot")
    assert "TEST-2 is critical" in say(rollout, "status")
    assert "kernel.cves-open" in say(rollout, "check")

    newest = f"5.14.0-{NEXT_MINOR}.x86_64"
    empty = advisories.build_all(SPECS / "other.spec", tmp_path, other="kpatch-patch-5_14_0-427_13_1", other_version="0",
                                 more=f"Provides: kpatch-patch = {newest}")
    advisories.publish(lab, tmp_path, [*kernels, advisories.build_kernel(tmp_path, NEXT_MINOR), *empty], [first])
    check_again(rollout)
    check_again(rollout)
    wait_for_answer(rollout, "unknown")
    for text in (say(rollout, "status"), say(rollout, "check"), *notices(rollout, "patches-ended")):
        assert f"{KERNEL} have probably ended" in text and f"kernel-{newest}" in text, text
    assert len(notices(rollout, "patches-ended")) == 1
    assert f'pcmk_kpatch_node_patches_ended{{node="node1",newest="{newest}"}} 1' in say(rollout, "metrics")
