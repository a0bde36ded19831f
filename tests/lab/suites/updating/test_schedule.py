"""Two nodes with two cycles: an urgent patch, the monthly timer, and a time with an end. The tests continue each other."""

import json
from datetime import datetime, timedelta, timezone

import pytest

from bad_changes import cluster

SERVICE = "pcmk-kpatch-monthly.service"


@pytest.fixture(scope="module")
def two():
    with cluster(nodes=2) as changes:
        changes.repository.add(changes.repository.program("ssl", 1))
        changes.publish()
        for index in (1, 2):
            changes.lab.on(index, "dnf -y install ssl", timeout=120)
        define(changes)
        yield changes


def define(changes, **parameters: str) -> None:
    changes.define(soak="1s", probation="1s", timezone="UTC", **parameters)
    changes.lab.wait_until("all agents are started", lambda: changes.rollout.agents(busy=True) == 2)


def events(lab, name: str) -> list:
    return [line for index in (1, 2) for line in lab.on(index, ["journalctl", "-o", "cat", f"PCMK_KPATCH_EVENT={name}"]).stdout.splitlines()]


def in_hours(hours: float) -> datetime:
    return datetime.now(timezone.utc) + timedelta(hours=hours)


def test_the_timer_is_disabled_and_refuses_without_a_window(two):
    lab = two.lab
    assert lab.on(1, "systemctl is-enabled pcmk-kpatch-monthly.timer", check=False).stdout.strip() == "disabled"

    results = [lab.on(1, ["systemctl", "start", SERVICE], check=False).ok for _ in range(2)]

    assert results == [False, False] and not two.is_requested()
    assert len([line for line in events(lab, "action-required") if "update.no-window" in line]) == 1


def test_an_urgent_patch_is_rolled_out_although_no_window_is_open(two):
    lab, rollout = two.lab, two.rollout
    define(two, window=f"{in_hours(72):%a} 02:00-05:00", reboot_window="second Sat 22:00-04:00")
    assert lab.on(1, "pcmk-kpatch expedite --now --yes", check=False).exit_code == 1
    two.install_patch()
    lab.wait_until("the patch waits", lambda: "The next run begins at" in lab.on(1, "pcmk-kpatch status", check=False).stdout)
    plan = json.loads(lab.on(1, "pcmk-kpatch plan --json", check=False).stdout)
    assert [(one["parameter"], len(one["starts"])) for one in plan["windows"]] == [("window", 3), ("reboot_window", 3)]

    asked = lab.on(2, "pcmk-kpatch expedite --now", check=False)
    print(asked.stdout, lab.on(1, "pcmk-kpatch plan", check=False).stdout)
    assert asked.exit_code == 1 and "Expect" in asked.stdout and not rollout.patched(1) and not rollout.patched(2)
    lab.on(2, "pcmk-kpatch expedite --now --yes")

    rollout.wait_done()
    assert rollout.patched(1) and rollout.patched(2) and len(events(lab, "patch-expedited")) == 1


def test_a_range_without_room_is_refused(two):
    result = two.ask("--at", f"{in_hours(24):%a %H:%M}-{in_hours(24.2):%H:%M} UTC", "--yes")

    assert (result["exit_code"], result["issues"][0]["id"]) == (2, "schedule.range") and not two.is_requested()


def test_the_timer_on_all_nodes_makes_one_update(two):
    lab = two.lab
    two.repository.add(two.repository.program("ssl", 2))
    two.publish()
    start = in_hours(-0.1)
    define(two, window=f"{in_hours(72):%a} 02:00-05:00", reboot_window=f"*-*-{start:%d %H:%M}-{in_hours(5):%H:%M}")
    boots = two.boots()

    for index in (1, 2):
        lab.on(index, "systemctl enable --now pcmk-kpatch-monthly.timer")
        lab.on(index, ["systemctl", "start", "--no-block", SERVICE])
    lab.wait_until("it is requested", two.is_requested)
    two.wait_done()

    assert two.versions("ssl") == ["2", "2"] and all(now != before for now, before in zip(two.boots(), boots))
    lab.wait_until("you are told", lambda: events(lab, "update-finished"))
    assert [f"monthly {start:%Y-%m}" in line for line in events(lab, "update-finished")] == [True]
    assert "is done" in lab.on(1, "pcmk-kpatch update --monthly --yes").stdout and not two.is_requested()
    print(lab.on(1, ["journalctl", "-o", "cat", "-u", SERVICE]).stdout)
