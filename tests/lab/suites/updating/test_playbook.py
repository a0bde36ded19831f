"""The example playbooks update two clusters, with the real Ansible. The tests continue each other."""

import os
import re
import subprocess

import pytest

from clusters import PARAMETERS, brought_up
from nodelab.places import SOURCE
from rollout import Rollout
from updates import SignedRepository, Updates


@pytest.fixture(scope="module")
def fleet():
    repository = SignedRepository()
    with brought_up(nodes=2) as first, brought_up(nodes=2) as second:
        fleet = [Updates(Rollout(lab), repository) for lab in (first, second)]
        for updates in fleet:
            updates.prepare(repository.program("app", 1))
            updates.rollout.define(**PARAMETERS)
        yield fleet
    repository.remove()


def play(fleet, folder, *options: str, book: str = "update") -> subprocess.CompletedProcess:
    """Its host in the first cluster is the node that reboots first, and in the second one the last."""
    hosts = [f"{name} ansible_host={updates.lab.name}.{index}" for name, updates, index in zip(("one", "two"), fleet, (1, 2), strict=True)]
    settings = ["ansible_user=root", f"ansible_ssh_executable={SOURCE / 'ssh'}", "ansible_pipelining=true", "ansible_python_interpreter=python3"]
    groups = ["[clusters]", *hosts, "[test]", "one", "[production]", "two"]
    (folder / "inventory").write_text("\n".join([*groups, "[clusters:vars]", *settings, ""]))
    result = subprocess.run(["ansible-playbook", "-i", folder / "inventory", *options, SOURCE.parent.parent / f"docs/ansible-{book}.yml"],
                            stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=1800,
                            env={**os.environ, "LC_ALL": "C.UTF-8", "ANSIBLE_HOME": str(folder)})
    print(result.stdout, result.stderr)
    return result


def changes(result) -> dict:
    return dict(re.findall(r"^(\w+) +: ok=\d+ +changed=(\d+)", result.stdout, re.M))


def test_it_updates_both_clusters_and_a_second_run_changes_nothing(fleet, tmp_path):
    for updates in fleet:
        updates.offer(app=2)

    result = play(fleet, tmp_path)

    assert result.returncode == 0 and changes(result) == {"one": "1", "two": "1"}
    assert [(updates.versions("app"), updates.rollout.token(), updates.lab.fences()) for updates in fleet] == [(["2", "2"], "free", [])] * 2
    again = play(fleet, tmp_path)
    assert again.returncode == 0 and changes(again) == {"one": "0", "two": "0"}


def test_the_approved_file_gets_from_the_test_cluster_to_production(fleet, tmp_path):
    result = play(fleet, tmp_path, book="approved")

    assert result.returncode == 0 and changes(result) == {"one": "0", "two": "1"}
    copied = fleet[1].lab.on(2, "cat /etc/pcmk-kpatch/approved").stdout.splitlines()
    approved = fleet[0].lab.on(1, ["pcmk-kpatch", "approve"]).stdout.splitlines()
    packages = [[line for line in lines if line.startswith("package ")] for lines in (copied, approved)]
    assert packages[0] == packages[1] != []
    assert fleet[1].lab.on(2, "stat -c '%U %a' /etc/pcmk-kpatch/approved").stdout == "root 644\n"


def test_it_stops_at_the_first_failure(fleet, tmp_path):
    for updates in fleet:
        updates.offer(app=3)
    fleet[0].lab.on(1, "touch /etc/lab-scriptlets/app.pre-fails")

    result = play(fleet, tmp_path, "-e", "at_a_time=1")

    assert result.returncode != 0 and "nothing was installed on node1" in result.stdout and list(changes(result)) == ["one"]
    assert [updates.versions("app") for updates in fleet] == [["2", "2"]] * 2 and not fleet[1].is_requested()
