"""The command update on three nodes, with the real dnf and rpm, and a signed repository. The tests continue each other."""

import json
import re

import pytest

from clusters import PARAMETERS, brought_up
from rollout import Observer, Rollout
from updates import DOWNLOADS, SignedRepository, Updates, release_of

PATCHED, NEWEST = "362.13.1", "362.18.1"
# The new version of one package needs the kernel that is not chosen.
NEEDS = f"kernel-uname-r = {release_of(NEWEST)}"
OUTPUT = "/var/lib/pcmk-kpatch/output"
LIBEXEC = "/usr/libexec/pcmk-kpatch"
# As an upgrade of our own package: new files, while the worker runs.
REPLACE_US = f"cp {LIBEXEC}/pcmk-kpatch {LIBEXEC}/new; mv {LIBEXEC}/new {LIBEXEC}/pcmk-kpatch; systemctl daemon-reexec; systemctl restart pcmk-kpatch-run"


@pytest.fixture(scope="module")
def updates():
    repository = SignedRepository()
    with brought_up() as lab:
        updates = Updates(Rollout(lab), repository)
        updates.prepare(*(repository.program(name, 1) for name in ("app", "lib", "driver", "pacemaker", "pcmk-kpatch")))
        updates.rollout.define(**PARAMETERS)
        yield updates
    repository.remove()


def configuration(lab) -> str:
    return lab.on(1, ["cibadmin", "--query", "--scope", "configuration"]).stdout


def fetched_before_the_drain(lab, index: int, since: str) -> list:
    """The packages that the node has asked its web server for. It must not ask for any after that."""
    journal = lab.on(index, ["journalctl", "-o", "cat", "--since", since, "-u", "lab-web", "-u", "pcmk-kpatch-run"]).stdout
    before, after = journal.split(f"node{index}: standby", 1)
    request = re.compile(r"GET /updates/(\S+\.rpm) ")
    assert request.findall(after) == []
    return sorted(request.findall(before))


def test_it_shows_what_it_would_do_and_changes_nothing_without_your_answer(updates):
    repository = updates.repository
    updates.rollout.module, patch = repository.patch(PATCHED)
    repository.add(*repository.kernel(PATCHED), *repository.kernel(NEWEST), patch, repository.program("app", 2, more="Requires: extra"),
                   repository.program("extra", 1), repository.program("pacemaker", 2, in_post="systemctl restart pacemaker"),
                   repository.program("pcmk-kpatch", 2, in_post=REPLACE_US), repository.program("driver", 2, more=f"Requires: {NEEDS}"))
    updates.publish()
    before = configuration(updates.lab)

    result = updates.request()

    shown = " ".join(result.stdout.split())
    assert result.exit_code == 1 and "--yes" in result.stderr
    assert "app 1-1 -> 2-1" in shown and "extra 1-1 (new)" in shown and "of db" in shown
    assert f"Kernel {release_of(PATCHED)}" in shown and f"Skipped kernel-core 5.14.0-{NEWEST}.el9_3: " in shown
    assert "Skipped driver 2-1: " in shown and NEEDS in shown
    assert configuration(updates.lab) == before


def test_no_node_is_drained_if_the_repository_has_changed_between_two_nodes(updates):
    before = configuration(updates.lab)
    updates.offer(nodes=[2], lib=2)

    result = updates.request("--yes")

    shown = " ".join(result.stdout.split())
    assert result.exit_code == 2 and "node2 would install lib 2-1" in shown and "(update.differs)" in shown
    [logged] = re.findall(r".*pcmk-kpatch-update-log.* withdrawn=\S.*\n", after := configuration(updates.lab))
    assert after.replace(logged, "") == before and updates.versions("app") == ["1"] * 3
    updates.lab.wait_until("the downloads are deleted", lambda: not any(
        updates.lab.on(index, "test -e /var/cache/pcmk-kpatch-update", check=False).ok for index in updates.rollout.nodes))


def test_each_node_gets_its_packages_its_kernel_and_its_patch_in_one_drain(updates):
    rollout, lab = updates.rollout, updates.lab
    updates.publish()
    active = rollout.active()
    lab.on(1, ["crm_ticket", "--ticket", "site", "--grant", "--force"])
    lab.on(1, ["pcmk-kpatch", "hold", "--all"])
    result = updates.request("--yes", index=3)
    assert result.ok and "All nodes agree" in result.stdout
    assert updates.status(2)["update"]["open"] == ["node1", "node2", "node3"]
    plan = json.loads(lab.on(2, ["pcmk-kpatch", "plan", "--json"], check=False).stdout)
    assert [node["new_kernel"] for node in plan["nodes"]] == [release_of(PATCHED)] * 3
    # What was downloaded is installed, whatever becomes of the repository.
    updates.offer(app=3)
    downloads = updates.downloads(2)
    lab.on(2, f"rm -r {DOWNLOADS}")
    lab.on(3, f"rm {DOWNLOADS}/app-2-1.x86_64.rpm")
    deleted = lab.on(1, "date +@%s.%6N").stdout.strip()

    with Observer(rollout) as observer:
        lab.on(1, ["pcmk-kpatch", "hold", "--clear", "--all"])
        updates.wait_done()

    assert observer.holders == ["node1", "node2", "node3"] and observer.violations == [] and lab.fences() == []
    assert updates.versions("app") == ["2"] * 3 and updates.kernels() == [release_of(PATCHED)] * 3
    assert updates.versions("kernel-modules-extra") == ["5.14.0 5.14.0"] * 3
    assert all(map(rollout.patched, rollout.nodes)) and rollout.active() == active
    assert [ticket.get("status") for ticket in lab.crm_mon().iter("ticket")] == ["granted"]
    for index in rollout.nodes:
        installed = lab.on(index, ["cat", "/var/lib/programs-installed"]).stdout
        assert "kernel-core-5.14.0 outside" in installed and "inside" not in installed
        assert not lab.on(index, "test -e /var/lib/scriptlets-ran -o -e /var/cache/pcmk-kpatch-update", check=False).ok
    (reported,) = json.loads(lab.on(2, ["pcmk-kpatch", "report", "--json"]).stdout)["rollouts"]
    assert [run["verdict"] for run in reported["runs"]] == ["patched"] * 3
    assert {"name": "app", "architecture": "x86_64", "from": "1-1", "to": "2-1"} in reported["runs"][1]["packages"]
    (skipped,) = [package for package in reported["runs"][1]["skipped"] if not package["name"].startswith("kernel")]
    assert (skipped["name"], skipped["version"]) == ("driver", "2-1") and skipped["reason"].endswith(f"node2:{OUTPUT}")
    assert NEEDS in lab.on(2, ["cat", OUTPUT]).stdout
    assert updates.versions("driver") == ["1"] * 3
    assert [fetched_before_the_drain(lab, index, deleted) for index in rollout.nodes] == [[], downloads, ["app-2-1.x86_64.rpm"]]


def test_a_failed_scriptlet_parks_its_node_and_no_other_node_is_updated(updates):
    rollout, lab = updates.rollout, updates.lab
    lab.on(1, "touch /etc/lab-scriptlets/app.post-fails")
    # node3 has nothing to do.
    lab.on(3, "dnf -y --refresh upgrade app", timeout=120)
    boots = updates.boots()

    assert updates.request("--yes", index=2).ok
    rollout.wait_token("parked node=node1", 300)

    status = updates.status(2)
    assert "scriptlet" in status["summary"] and status["what_to_do"].endswith("On node1: pcmk-kpatch update --repair")
    assert "node1 is parked" in lab.on(2, ["pcmk-kpatch", "abort"], check=False).stderr
    assert lab.on(1, ["cat", "/var/lib/programs-installed"]).stdout.count("app-3") == 2
    assert updates.versions("app") == ["3", "2", "3"] and rollout.in_standby() == ["node1"] and updates.boots() == boots

    lab.on(1, "rm /etc/lab-scriptlets/app.post-fails")
    updates.repair(1)
    updates.wait_done()
    assert lab.on(1, ["cat", "/var/lib/programs-installed"]).stdout.count("app-3 outside") == 3
    assert [now != before for now, before in zip(updates.boots(), boots, strict=True)] == [True, True, False]
    assert updates.versions("app") == ["3"] * 3 and all(map(rollout.patched, rollout.nodes)) and lab.fences() == []


def test_a_node_in_your_own_standby_is_left_out_and_follows_with_the_next_update(updates):
    rollout, lab = updates.rollout, updates.lab
    updates.offer(lib=3)
    lab.on(1, "pcs node standby node2 --wait=120", timeout=180)
    boots, former = updates.boots(), updates.versions("lib")[1]

    result = updates.request("--yes")

    preview = " ".join(result.stdout.split())
    assert result.ok and "Left out node2: it is in standby, where the agent does not run. Repeat this command" in preview
    lab.wait_until("the update has ended", lambda: not updates.is_requested() and rollout.token() == "free", 900, interval=2)
    assert updates.versions("lib") == ["3", former, "3"] and updates.boots()[1] == boots[1] and rollout.in_standby() == ["node2"]

    lab.on(1, "pcs node unstandby node2")
    updates.wait_done()
    boots = updates.boots()
    assert updates.request("--yes").ok
    updates.wait_done()
    assert [now != before for now, before in zip(updates.boots(), boots, strict=True)] == [False, True, False]
    assert updates.versions("lib") == ["3"] * 3 and lab.fences() == []
