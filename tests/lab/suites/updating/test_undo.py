"""An update of two nodes is taken back, scheduled, and waited for. The tests continue each other."""

import json
import re

import pytest

from advisories import advisory
from bad_changes import DIE, STRIKES, cluster
from rollout import Observer
from updates import Updates, release_of

OLD, NEW = release_of(Updates.KERNEL), release_of("362.13.1")
APP = {"name": "app", "architecture": "x86_64"}


@pytest.fixture(scope="module")
def two():
    with cluster(nodes=2) as changes:
        repository = changes.repository
        repository.add(repository.program("glibc", 1))
        changes.publish()
        for index in (1, 2):
            changes.lab.on(index, "dnf -y install glibc", timeout=120)
        changes.define(order="node1,node2")
        changes.place(site=2, mail=2, db=2)
        changes.install_patch()
        changes.rollout.wait_done()
        changes.first_patch = changes.rollout.module
        yield changes


def events(lab, name: str) -> list:
    return [line for index in (1, 2) for line in lab.on(index, ["journalctl", "-o", "cat", f"PCMK_KPATCH_EVENT={name}"]).stdout.splitlines()]


def expect_all_old(changes) -> None:
    changes.rollout.module = changes.first_patch
    assert changes.versions("app") == ["1", "1"] and changes.kernels() == [OLD, OLD] and all(map(changes.rollout.patched, (1, 2)))
    for index in (1, 2):
        assert changes.lab.on(index, "/usr/lib/lab-rhel/default-kernel").stdout.strip().endswith(OLD)
        assert changes.lab.on(index, "dnf check && rpm --verify app && ! rpm --query extra").ok
        assert changes.status(index)["services"]["all_run"]


def test_after_a_failed_trial_the_pasted_to_do_restores_the_cluster(two):
    lab, repository = two.lab, two.repository
    assert two.ask("--undo")["issues"][0]["id"] == "undo.nothing"
    active = two.rollout.active()
    app, kernel = repository.program("app", 2, more="Requires: extra"), repository.kernel("362.13.1")
    repository.advisories += [advisory("RHSA-1", "Critical", ["CVE-2024-1001"], [app]), advisory("RHSA-2", "Moderate", ["CVE-2024-1002"], kernel)]
    repository.add(app, repository.program("extra", 1), *kernel, repository.patch("362.13.1")[1])
    two.arm(STRIKES.replace("HARM", DIE), "[ -d /usr/share/lab/app-2-1 ]")
    two.publish()

    failed = two.ask("--yes", "--wait", index=2)

    assert (failed["exit_code"], failed["result"]) == (2, "failed") and failed["what_to_do"].endswith(": pcmk-kpatch update --undo")
    assert two.wait_parked() == 1 and two.versions("app") == ["2", "1"] and two.kernels() == [NEW, OLD]
    boots = two.boots()

    shown = two.paste_to_do(2)

    assert "app 2-1 -> 1-1" in shown and "extra 1-1 (removed)" in shown and "Reopens CVE-2024-1001, CVE-2024-1002" in shown
    two.wait_done()
    expect_all_old(two)
    assert two.boots()[1] == boots[1] and lab.fences() == [] and two.rollout.active() == active
    assert [two.text(index).exit_code for index in (1, 2)] == [0, 0]
    assert len(events(lab, "update-requested")) == 2 and len(events(lab, "update-withdrawn")) == 1


def test_a_script_sees_how_far_behind_the_cluster_is(two):
    two.lab.wait_until("both nodes have counted", lambda: (two.status(1)["security_updates"] or {}).get("critical") == 1, 240)

    status, metrics = two.status(2), two.lab.on(2, ["pcmk-kpatch", "metrics"]).stdout
    assert (status["cluster"], status["last_update"], status["security_updates"]["moderate"]) == ("lab", None, 1)
    assert 'pcmk_kpatch_node_security_updates{node="node1",severity="critical"} 1' in metrics and 'cluster_info{name="lab"} 1' in metrics


def test_an_update_waits_for_its_time_and_a_live_patch_does_not(two):
    lab, rollout = two.lab, two.rollout
    lab.on(1, "systemctl disable --now bad-change && pcmk-kpatch quarantine --clear")
    two.define(soak="1s", order="node1,node2")
    two.offer(glibc=2)
    preview = two.ask("--at", "3d")
    assert (preview["exit_code"], preview["result"]) == (0, "preview") and not two.is_requested()
    assert {**APP, "from": "1-1", "to": "2-1"} in preview["preview"]["packages"]
    boots = two.boots()

    first, again = two.ask("--at", "3d", "--yes"), two.ask("--at", "3d", "--yes", index=2)

    assert (first["result"], again["result"], again["update"]["id"]) == ("requested", "requested", first["update"]["id"])
    assert first["update"]["begins"] == first["update"]["at"] and f"begins at {first['update']['at'][:10]}" in " ".join(two.text(1).stdout.split())
    two.first_patch = two.install_patch()
    lab.wait_until("both nodes have the live patch", lambda: all(map(rollout.patched, (1, 2))) and rollout.token() == "free", 240)
    assert two.boots() == boots and two.request("--cancel").ok


def test_the_result_of_an_update_survives_the_reboot_of_its_node(two):
    lab = two.lab
    command = ["pcmk-kpatch", "update", "--at", "1min", "--yes", "--wait", "--json"]
    boots = two.boots()
    assert lab.on(2, command, check=False, timeout=900).exit_code not in (0, 1, 2)
    two.wait_done()
    two.offer(app=3)

    result = json.loads(lab.on(2, command).stdout)

    assert result["result"] == "updated" and two.versions("app") == ["2", "2"] and not set(boots) & set(two.boots())
    assert two.status(1)["last_update"] is not None
    for index in (1, 2):
        (rollout,) = json.loads(lab.on(index, ["pcmk-kpatch", "report", "--json"]).stdout)["rollouts"]
        assert rollout["started_by"] == ["root"] and rollout["requested"] < rollout["began"]
        assert [run["verdict"] for run in rollout["runs"]] == ["patched", "deferred", "patched"]
        for run in rollout["runs"][::2]:
            assert (run["old_kernel"], run["new_kernel"], run["from"]) == (OLD, NEW, [two.first_patch.name])
            assert {**APP, "from": "1-1", "to": "2-1"} in run["packages"]
    print(lab.on(1, ["pcmk-kpatch", "report"]).stdout)


def test_an_undo_is_refused_if_a_former_version_is_gone(two):
    two.repository.take_back("app-1-*")
    two.publish([2])

    here, there = two.ask("--undo", "--yes", index=2), two.ask("--undo", "--yes", index=1)

    assert (here["exit_code"], here["issues"][0]["id"]) == (2, "undo.missing")
    assert there["exit_code"] == 2 and "node2" in there["summary"] and "app-1-1" in there["summary"] and not two.is_requested()
    two.offer(app=1)
    named = two.ask("--undo", "app")["preview"]
    assert [package["name"] for package in named["packages"]] == ["app"] and named["kernel"] == ""


def test_a_finished_update_is_taken_back_although_a_node_loses_its_power_meanwhile(two):
    lab = two.lab
    active = two.rollout.active()
    lab.on(2, "touch /etc/lab-scriptlets/app.post-waits")

    with Observer(two.rollout, interval=1) as observer:
        shown = two.request("--undo", "--yes")
        assert shown.ok and re.search(r"Skipped +glibc 2-1: Red Hat", shown.stdout)
        lab.wait_until("dnf runs the scriptlet", lambda: lab.on(2, "tail -n 1 /var/lib/programs-installed | grep app-1", check=False).ok, 600)
    assert observer.holders == ["node1", "node2"] and observer.violations == [] and two.kernels()[0] == OLD
    lab.crash(2)
    (lab.disk(2) / "etc/lab-scriptlets/app.post-waits").unlink()
    lab.boot(2)

    assert two.ask("--undo", "--yes", "--wait")["result"] == "updated"
    two.wait_done()
    expect_all_old(two)
    assert two.versions("glibc") == ["2", "2"] and lab.fences() == [] and two.rollout.active() == active
    assert two.ask("--undo", "--yes", "--wait", index=2)["result"] == "nothing-to-do"
