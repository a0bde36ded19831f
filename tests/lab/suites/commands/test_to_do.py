"""Law 18 on two nodes: after a failure, you paste To do and nothing else, and the cluster is whole again."""

import pytest

from bad_changes import DIE, PANIC, STRIKES, cluster

OUR_PROPERTIES = "//cluster_property_set[@id='pcmk-kpatch-properties']"


@pytest.fixture(scope="module")
def two():
    with cluster(nodes=2) as changes:
        changes.define(order="node1")
        yield changes


@pytest.fixture
def changes(two):
    two.place(site=2, mail=2, db=2)
    return two


def test_after_a_halt_whose_properties_were_deleted(changes):
    rollout, lab = changes.rollout, changes.lab
    lab.kernel(1, load="EINVAL")
    changes.install_patch()
    rollout.wait_token("halted node=node1", 300)
    lab.wait_until("node1 has ended its run", lambda: rollout.phase(1) in ("none", "acquire") and lab.idle())
    lab.kernel(1, load="ok")
    tries = rollout.insertions(1)

    lab.on(2, ["cibadmin", "--delete", "--xpath", OUR_PROPERTIES])

    assert changes.text(2).exit_code == 2 and changes.status(1)["summary"].startswith("halted by node1")
    assert (rollout.insertions(1), rollout.insertions(2)) == (tries, 0)
    changes.paste_to_do(1)
    rollout.wait_done(400)
    changes.wait_whole()
    assert lab.fences() == []


def test_after_an_update_that_breaks_the_database(changes):
    changes.bad_update(2, STRIKES.replace("HARM", DIE))
    assert changes.wait_parked() == 1

    changes.paste_to_do(2)

    changes.wait_whole()
    assert changes.versions("app") == ["1", "1"] and changes.lab.fences() == []


def test_after_a_patch_that_crashes_a_node(changes):
    rollout, lab = changes.rollout, changes.lab
    changes.bad_patch(PANIC)
    rollout.wait_token("halted", 600)
    lab.wait_until("node1 is back", lambda: lab.online(1) and rollout.agents(busy=True) == 2 and lab.idle(), 240)

    changes.paste_to_do(2)

    changes.wait_whole()
    assert (rollout.insertions(1), rollout.insertions(2)) == (1, 0) and changes.fenced(0) == ["node1"]
    assert [changes.status(index)["quarantined"] for index in (1, 2)] == [[rollout.module.name]] * 2
