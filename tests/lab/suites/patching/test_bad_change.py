"""Three nodes, each with a service of its own. The change only harms the service of the last one."""

import json
import time

import pytest

from bad_changes import DIE, PANIC, STRIKES, cluster


@pytest.fixture(scope="module")
def three():
    with cluster(nodes=3) as changes:
        changes.define(order="node1,node2,node3")
        yield changes


@pytest.fixture
def changes(three):
    three.place(site=1, mail=2, db=3)
    yield three
    three.heal()


def test_an_update_that_kills_the_database_never_reaches_its_last_node_and_is_taken_back(changes):
    began = time.time()
    changes.bad_update(2, STRIKES.replace("HARM", DIE))

    parked = changes.wait_parked()

    assert changes.versions("app") == ["2", "2", "1"] and changes.runs_on("db") == 3
    assert changes.harmed() == [parked] and changes.fenced(began) == []
    status = changes.text(3)
    assert status.exit_code == 2 and status.stdout.split("\n")[0].split() == ["Services", "all", "run"]
    summary = changes.status(3)["summary"]
    assert "db" in summary and "mail" not in summary and "patch" not in summary
    assert changes.status(3)["what_to_do"].endswith(": pcmk-kpatch update --undo")
    approve = changes.lab.on(3, ["pcmk-kpatch", "approve"], check=False)
    assert approve.exit_code == 2 and approve.stdout == ""
    assert not any("rollout-finished" in changes.notices(index) for index in (1, 2, 3))

    changes.paste_to_do(3)

    changes.wait_done()
    assert changes.versions("app") == ["1"] * 3 and changes.fenced(began) == [] and changes.status(1)["services"]["all_run"]
    undo = json.loads(changes.lab.on(3, ["pcmk-kpatch", "report", "--json"]).stdout)["rollouts"][0]
    assert [run["node"] for run in undo["runs"]] == [f"node{parked}", f"node{3 - parked}"]


@pytest.mark.qualify
def test_a_patch_that_panics_under_the_database_costs_one_fence(changes):
    rollout, lab = changes.rollout, changes.lab
    began = time.time()
    changes.bad_patch(PANIC)

    rollout.wait_token("halted", 600)
    lab.wait_until("all nodes are back", lambda: all(map(lab.online, rollout.nodes)) and lab.idle(), 240)

    assert changes.runs_on("db") == 3 and rollout.insertions(3) == 0 and not rollout.patched(3)
    assert changes.fenced(began) == [f"node{index}" for index in changes.harmed()] and len(changes.harmed()) == 1
    assert changes.status(3)["quarantined"] == [rollout.module.name]
