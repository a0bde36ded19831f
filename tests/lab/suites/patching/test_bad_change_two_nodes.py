"""Two nodes with all services on the second. A change fails, or a node does."""

import re
import time

import pytest

from bad_changes import DIE, HANG, PANIC, PREVENTS_START, STRIKES, WARN, cluster


@pytest.fixture(scope="module")
def two():
    with cluster(nodes=2) as changes:
        yield changes


@pytest.fixture
def changes(two):
    two.define()
    two.place(site=2, mail=2, db=2)
    yield two
    two.heal()


@pytest.mark.parametrize("version, script", [(2, STRIKES.replace("HARM", DIE)), (3, PREVENTS_START)], ids=["dies", "does-not-start"])
def test_the_database_leaves_the_node_on_which_the_update_harms_it(changes, version, script):
    changes.define(order="node1")
    changes.bad_update(version, script)

    assert changes.wait_parked() == 1

    assert [changes.runs_on(name) for name in ("db", "mail", "site")] == [2, 2, 2] and changes.versions("app") == [str(version), "1"]
    for index in (1, 2):
        status = changes.status(index)
        assert status["services"]["all_run"] and status["what_to_do"].endswith(": pcmk-kpatch update --undo")
        assert re.search(r"\bdb\b", status["summary"]) and not re.search("mail|site|patch", status["summary"])
    assert changes.text(2).exit_code == 2


def test_a_database_that_hangs_with_the_patch_fails_the_trial(changes):
    """Its monitor has an interval of 30 s and a timeout of 90 s. So Pacemaker notices it long after the probation."""
    rollout, lab = changes.rollout, changes.lab
    changes.define(order="node1")
    began = time.time()
    changes.bad_patch(HANG)

    lab.wait_until("a node is parked, or node2 loads the patch", lambda: rollout.insertions(2) or rollout.token().startswith("parked"), 600)

    assert rollout.insertions(2) == 0 and changes.wait_parked() == 1
    assert changes.runs_on("db") == 2 and changes.harmed() == [1] and changes.fenced(began) == []
    assert re.search(r"\bdb\b", changes.status(2)["summary"]) and changes.text(2).exit_code == 2


def test_a_node_that_returns_without_quorum_names_the_command_that_starts_the_services(changes):
    lab = changes.lab
    changes.define(order="node1")
    changes.offer(app=4)
    lab.on(1, "touch /etc/lab-scriptlets/app.post-waits")
    assert changes.request("--yes", index=2).ok
    lab.wait_until("dnf runs the scriptlet", lambda: lab.on(1, "grep app-4 /var/lib/programs-installed", check=False).ok, 300)
    status = changes.text(2)
    assert status.exit_code == 1 and re.search(r"To do +unknown", status.stdout) and "Progress" not in status.stdout
    assert "pcmk_kpatch_action_required 0" not in lab.on(2, ["pcmk-kpatch", "metrics"]).stdout

    lab.crash(2)
    lab.on(1, "rm /etc/lab-scriptlets/app.post-waits")
    notice = lab.wait_until("node1 sends a notice", lambda: re.search(r"^(\d+) .*pcs quorum unblock$", changes.notices(1), re.M), 300)

    booted = max(call["time"] for call in lab.kernel_calls(1, "kernel") if call["event"] == "boot")
    print(f"the notice came {int(notice[1]) - booted:.0f} s after the boot")
    assert changes.status(1)["what_to_do"].endswith(": pcs quorum unblock") and "none runs" in changes.text(1).stdout
    lab.on(1, "pcs quorum unblock --force", timeout=120)
    lab.wait_until("node1 runs the services", lambda: changes.runs_on("db") == 1)
    if 2 not in lab.running():
        lab.boot(2)
    changes.wait_done()


def test_without_a_drain_the_services_leave_a_kernel_that_warns(changes):
    rollout = changes.rollout
    changes.define(drain="none")
    changes.bad_patch(WARN)

    assert changes.wait_parked() == 2

    assert changes.runs_on("db") == 1 and rollout.insertions(1) == 0
    assert changes.status(1)["what_to_do"].endswith(": ssh node2 systemctl reboot")
    assert changes.status(2)["what_to_do"].endswith(": systemctl reboot")
    changes.lab.on(2, "systemctl --no-block reboot")
    rollout.wait_token("halted")
    changes.lab.wait_until("the patch is quarantined", lambda: changes.status(1)["quarantined"])
    assert not rollout.patched(2) and rollout.in_standby() == []


@pytest.mark.qualify
def test_without_a_drain_a_patch_that_panics_never_reaches_the_idle_node(changes):
    rollout, lab = changes.rollout, changes.lab
    changes.define(drain="none")
    began = time.time()
    changes.bad_patch(PANIC)

    rollout.wait_token("halted", 300)
    lab.wait_until("both nodes are back", lambda: lab.online(1) and lab.online(2) and lab.idle(), 240)

    assert changes.runs_on("db") == 1 and rollout.insertions(1) == 0 and changes.fenced(began) == ["node2"]
