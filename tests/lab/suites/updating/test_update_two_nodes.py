"""The command update fails on a cluster of two nodes. The tests continue each other."""

import shutil

import pytest

from advisories import advisory
from clusters import PARAMETERS, brought_up
from rollout import Rollout
from updates import DOWNLOADS, SignedRepository, Updates


@pytest.fixture(scope="module")
def updates():
    repository = SignedRepository()
    with brought_up(nodes=2) as lab:
        updates = Updates(Rollout(lab), repository)
        updates.prepare(*(repository.program(name, 1) for name in ("app", "lib")))
        updates.rollout.define(**PARAMETERS)
        yield updates
    repository.remove()


def test_a_package_without_a_signature_is_found_before_any_drain(updates):
    updates.repository.add(updates.repository.program("lib", 2), signed=False)
    updates.publish()

    result = updates.request("--yes")

    assert result.exit_code == 2 and "lib-2-1" in result.stdout and "is not signed" in " ".join(result.stdout.split())
    assert updates.versions("lib") == ["1", "1"] and not updates.is_requested()
    updates.repository.take_back("lib-2-*")


def test_after_a_power_cut_in_the_transaction_the_node_repairs_itself(updates):
    rollout, lab = updates.rollout, updates.lab
    active = rollout.active()
    updates.offer(app=2, lib=2)
    lab.on(1, "touch /etc/lab-scriptlets/app.post-waits")
    assert updates.request("--yes", index=2).ok
    lab.wait_until("dnf runs the scriptlet", lambda: lab.on(1, "grep app-2 /var/lib/programs-installed", check=False).ok, 300)
    assert "installing updates" in updates.status(2)["summary"]

    lab.crash(1)
    (lab.disk(1) / "etc/lab-scriptlets/app.post-waits").unlink()
    # The repair fetches what it lacks.
    shutil.rmtree(lab.disk(1) / DOWNLOADS[1:])
    lab.boot(1)

    updates.wait_done()
    assert updates.versions("app") == updates.versions("lib") == ["2", "2"]
    assert lab.on(1, "dnf check && rpm --verify app lib").ok and lab.fences() == [] and rollout.active() == active


def test_if_that_repair_fails_too_the_node_stays_out_until_you_repair_it(updates):
    rollout, lab = updates.rollout, updates.lab
    updates.offer(lib=3)
    lab.on(1, "touch /etc/lab-scriptlets/lib.post-waits")
    assert updates.request("--yes", index=2).ok
    for times in (1, 2):
        lab.wait_until("the scriptlet runs", lambda n=times: lab.on(1, ["cat", "/var/lib/programs-installed"]).stdout.count("lib-3") == n, 300)
        lab.on(1, "systemctl kill --signal=KILL pcmk-kpatch-update")

    lab.wait_until("node1 says what to do", lambda: "update --repair" in updates.told(1), 120)
    status = lab.on(1, ["pcmk-kpatch", "status"], check=False)
    assert status.exit_code == 2 and "pcmk-kpatch update --repair" in status.stdout
    assert "update --repair" in lab.on(1, "cat /run/issue.d/pcmk-kpatch.issue").stdout
    refused = lab.on(1, ["pcmk-kpatch", "abort"], check=False)
    assert refused.exit_code == 1 and "half updated" in refused.stderr
    lab.on(1, "systemctl start corosync pacemaker")
    assert not lab.on(1, "pgrep -x 'corosync|pacemakerd'", check=False).ok
    assert rollout.token().startswith("held node=node1") and updates.versions("lib") == ["2 3 3", "2"]

    lab.on(1, "rm /etc/lab-scriptlets/lib.post-waits")
    updates.repair(1)
    updates.wait_done()
    assert updates.versions("lib") == ["3", "3"] and lab.on(1, "dnf check && rpm --verify app lib").ok


def test_without_any_advisory_it_is_unknown_whether_there_are_security_updates(updates):
    updates.offer(app=3)

    result = updates.request("--security", "--yes")

    assert result.exit_code == 2 and "(update.unknown)" in result.stdout + result.stderr and not updates.is_requested()


def test_security_has_nothing_to_do_if_all_fixes_are_installed(updates):
    updates.repository.advisories.append(advisory("RHSA-1", "Important", ["CVE-2024-1001"], updates.repository.folder.glob("app-2-*")))
    updates.offer()
    boots = updates.boots()

    result = updates.request("--security", "--yes")

    assert result.ok and "interruptions" not in result.stdout
    updates.wait_done()
    assert updates.boots() == boots and updates.versions("app") == ["2", "2"]


def test_a_request_that_you_withdraw_leaves_nothing(updates):
    lab = updates.lab
    lab.on(1, ["pcmk-kpatch", "hold", "--all"])
    assert updates.request("--yes").ok
    request = updates.status(1)["update"]
    assert updates.request("--yes", index=2).ok and updates.request("--security", "--yes", index=2).exit_code == 1
    assert updates.status(1)["update"] == request
    assert 'pcmk_kpatch_update_pending 1' in lab.on(1, ["pcmk-kpatch", "metrics"]).stdout

    assert updates.request("--cancel", index=2).ok

    lab.wait_until("the downloads are deleted", lambda: not any(lab.on(index, "test -e /var/cache/pcmk-kpatch-update", check=False).ok for index in (1, 2)))
    lab.on(1, ["pcmk-kpatch", "hold", "--clear", "--all"])
    assert updates.status(1)["update"] is None and updates.versions("app") == ["2", "2"]


def test_a_node_on_which_nothing_could_be_installed_returns_to_service(updates):
    rollout, lab = updates.rollout, updates.lab
    lab.on(1, "touch /etc/lab-scriptlets/app.pre-fails")
    boots = updates.boots()

    assert updates.request("--yes").ok
    rollout.wait_token("halted node=node1", 300)

    assert "nothing was installed" in updates.status(2)["summary"]
    assert updates.versions("app") == ["2", "2"] and updates.boots() == boots and rollout.in_standby() == [] and lab.fences() == []
