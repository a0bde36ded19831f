"""A cluster with the real package of the last release is upgraded node by node, in the middle of a run. That run ends, old
and new nodes finish a rollout together, and nothing that was stored is lost. The tests of `updates` continue each other."""

import json
import subprocess

import pytest

from bad_changes import DIE, STRIKES, cluster
from clusters import brought_up, install
from nodelab.inside import CHECKOUT
from nodelab.places import state_folder
from rollout import Observer, Rollout
from updates import SignedRepository, Updates

RELEASED = "d2306f96"
PROGRAM = "/usr/libexec/pcmk-kpatch/pcmk-kpatch"


@pytest.fixture(scope="module")
def released():
    folder = state_folder() / "releases"
    subprocess.run([CHECKOUT / "tests/build-commit", RELEASED, folder], check=True)
    return folder / f"{RELEASED}.deb"


@pytest.fixture(scope="module")
def updates(released):
    repository = SignedRepository()
    with brought_up(product=None) as lab:
        updates = Updates(Rollout(lab), repository)
        for index in updates.rollout.nodes:
            install(lab, index, released)
        updates.prepare(repository.program("app", 1))
        updates.rollout.define(retry_delay="1s", soak="1s", probation="0s", order="node1,node2,node3")
        yield updates
    repository.remove()


def worker(lab, index: int) -> tuple:
    """The pid of the worker, and the path of its program."""
    pid = lab.on(index, ["systemctl", "show", "--property", "MainPID", "--value", "pcmk-kpatch-run"]).stdout.strip()
    return pid, lab.on(index, f"readlink /proc/{pid}/exe", check=False).stdout.strip()


def runs(lab, index: int) -> list:
    """The runs of all nodes that were not only postponed, as that node reports them."""
    report = json.loads(lab.on(index, ["pcmk-kpatch", "report", "--json", "--since", "1d"]).stdout)
    return [(run["node"], run["id"], run["verdict"]) for entry in report["rollouts"] for run in entry["runs"] if run["verdict"] != "refused"]


def test_two_nodes_are_upgraded_while_one_is_parked(released):
    with cluster(nodes=2, product=None) as changes:
        rollout, lab = changes.rollout, changes.lab
        for index in (1, 2):
            install(lab, index, released)
        changes.define(order="node1")
        changes.place(site=2, mail=2, db=2)
        changes.bad_update(2, STRIKES.replace("HARM", DIE))
        assert changes.wait_parked() == 1

        for index in (2, 1):
            install(lab, index)
            assert rollout.token().startswith("parked node=node1") and rollout.in_standby() == ["node1"] and changes.runs_on("db") == 2
            assert all(changes.status(node)["what_to_do"].endswith(": pcmk-kpatch update --undo") for node in (1, 2))

        changes.paste_to_do(2)
        changes.wait_whole()
        assert changes.versions("app") == ["1", "1"] and lab.fences() == []


def test_the_new_program_continues_a_load_of_the_old_one(updates):
    rollout, lab = updates.rollout, updates.lab
    lab.kernel(1, transition="stall", kpatch__wait="590")
    with Observer(rollout) as observer:
        updates.install_patch()
        lab.wait_until("the patch transition has begun", lambda: lab.on(1, f"grep -x 1 /sys/kernel/livepatch/{rollout.module.name}/transition", check=False).ok)
        (old, _), run = worker(lab, 1), rollout.status(1)["local_run"]["id"]

        install(lab, 1)

        assert worker(lab, 1) == (old, f"{PROGRAM} (deleted)")
        assert rollout.status(1)["local_run"]["phase"] == "load"
        lab.on(1, ["kill", "-KILL", old])
        lab.wait_until("the new program continues", lambda: worker(lab, 1)[1] == PROGRAM)
        lab.kernel_reset(1)
        rollout.wait_done(400)

    assert observer.violations == [] and observer.holders == ["node1", "node2", "node3"] and lab.fences() == []
    assert [rollout.insertions(index) for index in rollout.nodes] == [1, 1, 1]
    for index in rollout.nodes:
        lab.wait_until(f"node{index} knows all runs", lambda: [verdict for _, _, verdict in runs(lab, index)] == ["patched"] * 3)
        assert runs(lab, index)[0][:2] == ("node1", run)


def test_a_node_is_upgraded_while_it_installs_an_update_that_an_old_node_has_requested(updates):
    rollout, lab = updates.rollout, updates.lab
    updates.offer(app=2)
    lab.on(2, "touch /etc/lab-scriptlets/app.post-waits")
    with Observer(rollout) as observer:
        assert updates.request("--yes", index=3).ok
        lab.wait_until("dnf runs the scriptlet on node2", lambda: lab.on(2, "grep app-2 /var/lib/programs-installed", check=False).ok, 400)

        install(lab, 2)

        lab.on(2, "rm /etc/lab-scriptlets/app.post-waits")
        updates.wait_done()

    assert observer.violations == [] and observer.holders == ["node1", "node2", "node3"] and lab.fences() == []
    assert updates.versions("app") == ["2"] * 3 and all(map(rollout.patched, rollout.nodes))


def test_a_halt_a_quarantine_and_the_history_of_the_last_old_node_survive(updates):
    rollout, lab = updates.rollout, updates.lab
    rollout.change(order="node3,node1,node2")
    lab.kernel(3, load="panic")
    bad = updates.install_patch()
    token = rollout.wait_token("halted node=node3", 300)
    # Its next run begins at once, and waits.
    lab.wait_until("node3 has ended its run", lambda: rollout.phase(3) in ("none", "acquire"))
    lab.wait_until("node3 is in service", lambda: rollout.agents(busy=True) == 3 and lab.idle())
    lab.kernel_reset(3)
    history = runs(lab, 3)

    install(lab, 3)

    assert rollout.token() == token and runs(lab, 3) == history and len(history) == 7
    assert [rollout.status(index)["quarantined"] for index in rollout.nodes] == [[bad.name]] * 3
    # node2 clears it, so node3 must find the record of its old program and delete it.
    lab.on(2, ["pcmk-kpatch", "quarantine", "--clear"])
    lab.wait_until("node3 has deleted its record", lambda: not (lab.disk(3) / f"var/lib/pcmk-kpatch/quarantine/{bad.build_id}.json").exists())
    rollout.resume()
    rollout.wait_done(400)
