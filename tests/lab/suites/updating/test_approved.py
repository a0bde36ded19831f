"""Two clusters, one after the other: the first is updated and approves, and the second follows its file."""

import json
from datetime import datetime, timedelta, timezone

import pytest

from advisories import advisory
from clusters import PARAMETERS, brought_up
from rollout import Rollout
from updates import SignedRepository, Updates, release_of

NEW = "362.13.1"
FILE = "/etc/pcmk-kpatch/approved"
SETTINGS = {**PARAMETERS, "order": "node1,node2", "probation": "20s"}


@pytest.fixture(scope="module")
def repository():
    repository = SignedRepository()
    yield repository
    repository.remove()


def prepared(lab, repository, *more: str) -> Updates:
    updates = Updates(Rollout(lab), repository)
    updates.prepare(*(repository.program(name, 1) for name in ("app", "lib", "held", *more)))
    return updates


def approve(lab) -> str:
    """The nodes publish their packages a moment after a rollout."""
    return lab.wait_until("it approves", lambda: lab.on(2, ["pcmk-kpatch", "approve"], check=False).stdout, 240)


def roll_out_patch(updates, number: int, behaviour: str = ""):
    updates.rollout.module, package = updates.repository.patch(NEW, number, behaviour)
    updates.repository.add(package)
    updates.publish()
    updates.rollout.change(patch="package")
    # Otherwise dnf's last answer would count for ten minutes.
    for index in updates.rollout.nodes:
        updates.lab.on(index, "rm -f /run/pcmk-kpatch/package*")
    return updates.rollout.module


@pytest.fixture(scope="module")
def files(repository):
    """What the test cluster approves after its update, and after a patch that follows a bad one."""
    with brought_up(nodes=2) as lab:
        updates = prepared(lab, repository)
        rollout = updates.rollout
        rollout.define(**SETTINGS)
        first, package = repository.patch(NEW)
        repository.add(*repository.kernel(NEW), package, repository.program("app", 2, more="Requires: extra"), repository.program("extra", 1),
                       repository.program("held", 2))
        updates.publish()
        assert updates.request("--yes").ok
        updates.wait_done()
        updated = approve(lab)

        bad = roll_out_patch(updates, 2, "transition=panic")
        rollout.wait_token("halted node=node1", 300)
        refused = lab.on(2, ["pcmk-kpatch", "approve"], check=False)
        assert (refused.exit_code, refused.stdout) == (2, "") and "halted" in refused.stderr
        third = roll_out_patch(updates, 3)
        rollout.resume()
        rollout.wait_done(400)
        return {"updated": updated, "fixed": approve(lab), "first": first, "bad": bad, "third": third}


@pytest.fixture(scope="module")
def production(repository, files):
    """Its repository has moved on, it has a package that the test cluster lacks, and it excludes another one."""
    with brought_up(nodes=2) as lab:
        updates = prepared(lab, repository, "own")
        for index in (1, 2):
            lab.on(index, "sed -i '/^.main.$/a excludepkgs=held' /etc/dnf/dnf.conf")
        repository.add(*repository.kernel("362.18.1"), repository.patch(NEW, 4)[1])
        updates.offer(app=3, lib=3, extra=3, own=3)
        yield updates


def give(lab, text: str, nodes=(1, 2)) -> None:
    for index in nodes:
        lab.on(index, f"cat >{FILE}.new && mv {FILE}.new {FILE}", stdin=text)


def test_the_file_names_what_the_test_cluster_has_run(files):
    lines = files["fixed"].splitlines()

    assert f"kernel {release_of(NEW)}" in lines and "package app 2-1 x86_64" in lines
    assert f"patch {files['third'].name} {files['third'].build_id} kpatch-patch-5_14_0-362_13_1-1-3.el9_3.x86_64" in lines
    assert f"rejected {files['bad'].name} {files['bad'].build_id}" in lines
    assert [line.split()[0] for line in lines if line not in files["updated"].splitlines()] == ["since", "patch", "rejected"]


def test_nothing_is_drained_while_the_files_differ_or_a_package_cannot_be_had(files, production):
    lab = production.lab
    missing = files["updated"].replace("package app 2-1", "package app 7-1")
    give(lab, missing, nodes=[1])
    give(lab, files["updated"], nodes=[2])
    production.rollout.define(**SETTINGS, approved=FILE)
    lab.wait_until("node1 waits for node2", lambda: "node2 must first follow the same file" in production.rollout.journal(1))

    give(lab, missing, nodes=[2])

    lab.wait_until("you are told", lambda: "app-7-1" in production.told(1) + production.told(2), 240)
    assert production.versions("app") == ["1", "1"] and "standby" not in production.rollout.journal(1) + production.rollout.journal(2)


def test_production_gets_exactly_what_was_tested(files, production):
    lab, rollout = production.lab, production.rollout
    rollout.module = files["first"]

    give(lab, files["updated"], nodes=[1])
    give(lab, files["updated"].replace("\n", "\r\n"), nodes=[2])

    lab.wait_until("both nodes are patched", lambda: all(map(rollout.patched, rollout.nodes)), 600, interval=2)
    production.wait_done()
    assert [production.versions(name) for name in ("app", "extra", "lib", "own")] == [["2"] * 2, ["1"] * 2, ["1"] * 2, ["1"] * 2]
    assert production.kernels() == [release_of(NEW)] * 2 and lab.fences() == []
    notes = json.loads(lab.on(1, ["pcmk-kpatch", "plan", "--json"], check=False).stdout)["notes"]
    assert [note.split(": ")[1] for note in notes if note.startswith("not tested")] == ["own"]
    assert production.versions("held") == ["1", "1"]
    lab.wait_until("status names what is kept back", lambda: "hides held 2-1" in (production.status(1)["approved"] or ""))


def test_a_package_that_only_production_has_gets_its_security_fix(production):
    repository = production.repository
    repository.advisories += [advisory(f"RHSA-{name}", "Critical", ["CVE-2024-1001"], repository.folder.glob(f"{name}-3-*")) for name in ("own", "app")]
    repository.add()
    production.publish()
    production.lab.on(1, "dnf makecache --refresh && pcmk-kpatch self-check", timeout=300)
    to_do = production.lab.wait_until("it is a To do", lambda: production.status(2)["what_to_do"])
    assert to_do.endswith(": pcmk-kpatch update --security")

    assert production.request("--security", "--yes").ok

    production.wait_done()
    assert [production.versions(name) for name in ("app", "own")] == [["2"] * 2, ["3"] * 2] and production.kernels() == [release_of(NEW)] * 2


def test_the_next_file_ripens_and_the_patch_that_crashed_is_never_loaded(files, production):
    lab, rollout = production.lab, production.rollout
    rollout.module, boots = files["third"], production.boots()
    rollout.change(min_age="7d")

    give(lab, files["fixed"])

    day = f"{datetime.now(timezone.utc) + timedelta(days=7):%Y-%m-}"
    lab.wait_until("status says until when it waits",
                   lambda: f"waits until {day}" in " ".join(lab.on(1, ["pcmk-kpatch", "status"], check=False).stdout.split()))
    print(lab.on(1, ["pcmk-kpatch", "status"], check=False).stdout)
    lab.on(2, ["pcmk-kpatch", "expedite"])
    rollout.wait_done(400)
    assert production.boots() == boots and files["bad"].name not in rollout.journal(1) + rollout.journal(2)


def test_a_file_that_needs_an_update_is_shown_before_it_is_expedited(files, production):
    lab = production.lab
    give(lab, files["fixed"].replace("package lib 1-1", "package lib 3-1"))
    lab.wait_until("status says what it has", lambda: "lacks lib 3-1" in (production.status(1)["approved"] or ""))

    result = lab.on(1, ["pcmk-kpatch", "expedite"], check=False, timeout=300)

    shown = " ".join(result.stdout.split())
    assert result.exit_code == 1 and "lib 1-1 -> 3-1" in shown and "Skipped held 2-1" in shown and "--yes" in result.stderr
    assert production.ask()["issues"][0]["id"] == "schedule.min-age" and not production.is_requested()


def test_without_a_file_the_newest_patch_ripens(production):
    lab, rollout = production.lab, production.rollout
    rollout.module = production.repository.patch(NEW, 4)[0]

    rollout.change(approved="", patch="package")

    lab.wait_until("it waits", lambda: all(f"{rollout.module.name} waits until" in rollout.journal(index) for index in rollout.nodes))
    lab.on(1, ["pcmk-kpatch", "expedite"])
    rollout.wait_done(400)
