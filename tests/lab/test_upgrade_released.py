"""A cluster with the real package of the release before this one is upgraded. Nothing that it stored is lost, a run
that it began ends, and old and new nodes finish a rollout together.

tests/build-releases builds the packages. They are in the folder PCMK_KPATCH_RELEASES."""

import json
from contextlib import contextmanager
from xml.etree import ElementTree

import pytest

from conftest import brought_up
from rollout import Observer, Rollout
from test_upgrade import PROGRAM, install, products, run_id, version, worker

OLD, NEW = "7463dd3f", "this"
OLD_VERSION = "0.1.0"
STATE = "var/lib/pcmk-kpatch"

# node1 always comes first. The probation is short, so that a test can wait for its end.
PARAMETERS = {"retry_delay": "1s", "soak": "1s", "probation": "1s", "order": "node1,node2"}
# Long enough to upgrade a node meanwhile, or to ask both nodes several times.
SOAK = "30s"


@pytest.fixture(scope="module")
def rollout():
    with brought_up(None, own="r", nodes=2) as lab:
        yield Rollout(lab)


@pytest.fixture(autouse=True)
def without_product_afterwards(rollout):
    """The old release refuses the records of the new one. So each test starts with nodes that have none."""
    yield
    lab = rollout.lab
    lab.wait_until("both nodes are online", lambda: all(lab.online(index) for index in rollout.nodes), 240)
    for index in rollout.nodes:
        lab.kernel_reset(index)
        lab.on(index, ["pcmk-kpatch", "abort"], check=False, timeout=120)
    lab.wait_until("no node is being patched", lambda: not rollout.token().startswith(("held", "parked")) and not rollout.in_standby())
    lab.on(1, ["pcs", "resource", "delete", "kpatch"], timeout=180)
    for index in rollout.nodes:
        lab.on(index, "dpkg --purge pcmk-kpatch && rm -rf /run/pcmk-kpatch /usr/lib/kpatch /var/lib/kpatch", timeout=180)
    lab.on(1, ["cibadmin", "--delete", "--xml-text", '<cluster_property_set id="pcmk-kpatch-properties"/>'])
    # A node also reads the runs from Pacemaker's backups of the CIB.
    forget = "cd /var/lib/pacemaker/cib && test -f cib.xml && ! grep -q pcmk-kpatch-history cib.xml && rm -f cib-*.raw*"
    lab.wait_until("no CIB has a run", lambda: all(lab.on(index, forget, check=False).ok for index in rollout.nodes))


def start(rollout, *releases: str, **parameters: str) -> None:
    """Installs one release on each node, and defines the agent."""
    for index, release in zip(rollout.nodes, releases):
        install(rollout.lab, index, release)
    rollout.define(**{**PARAMETERS, **parameters})
    wait_for_versions(rollout)
    assert [version(rollout.lab, index) == OLD_VERSION for index in rollout.nodes] == [release == OLD for release in releases]


def wait_for_versions(rollout) -> None:
    installed = {f"node{index}": version(rollout.lab, index) for index in rollout.nodes}
    rollout.lab.wait_until("each node publishes its version", lambda: products(rollout) == installed)


def ask(rollout, index: int, command: str, *options: str) -> dict:
    """The JSON of a command. Exit code 2 says that you must act, and is no error."""
    result = rollout.lab.on(index, ["pcmk-kpatch", command, "--json", *options], check=False)
    assert result.exit_code in (0, 2), result
    return json.loads(result.stdout)


def runs(rollout, index: int) -> list:
    """All runs of all nodes, as that node reports them."""
    return [run for entry in ask(rollout, index, "report", "--since", "1d")["rollouts"] for run in entry["runs"]]


def verdicts(rollout, index: int) -> list:
    """The runs that were not only postponed."""
    return [(run["node"], run["verdict"]) for run in runs(rollout, index) if run["verdict"] != "refused"]


def wait_for_end_of_runs(rollout) -> None:
    rollout.lab.wait_until("no node has a run", lambda: not any(has_file(rollout, index, "run.journal") for index in rollout.nodes))


def has_file(rollout, index: int, name: str) -> bool:
    return (rollout.lab.disk(index) / STATE / name).exists()


@contextmanager
def finished_in_order(rollout):
    """At the end, each node has loaded the newest patch once, one after the other, and nothing else has happened."""
    lab = rollout.lab
    before, fences = rollout.active(), len(lab.fences())
    with Observer(rollout) as observer:
        yield
        rollout.wait_done(400)
    assert observer.violations == []
    assert observer.holders == ["node1", "node2"]
    assert [rollout.insertions(index) for index in rollout.nodes] == [1, 1]
    assert len(lab.fences()) == fences
    lab.wait_until("all resources are active as before", lambda: rollout.active() == before)
    wait_for_end_of_runs(rollout)
    lab.wait_until("each probation has ended", lambda: not any(has_file(rollout, index, "probation") for index in rollout.nodes))


def test_a_quarantine_and_a_halted_rollout_survive_the_upgrade(rollout):
    lab = rollout.lab
    start(rollout, OLD, OLD)
    with finished_in_order(rollout):
        rollout.install_patch(nodes=rollout.nodes)
    lab.kernel(1, load="panic")
    bad = rollout.install_patch(nodes=rollout.nodes)
    token = rollout.wait_token("halted node=node1", 300)
    lab.wait_until("node2 knows the quarantine", lambda: rollout.status(2)["quarantined"] == [bad.name], 240)
    lab.wait_until("node2 knows the failed run", lambda: len(verdicts(rollout, 2)) == 3)
    lab.wait_until("node1 is in service", lambda: rollout.agents(busy=True) == 2 and not rollout.in_standby() and lab.idle())
    lab.kernel_reset(1)
    history = {index: runs(rollout, index) for index in rollout.nodes}
    quarantine = lab.on(2, ["pcmk-kpatch", "quarantine"]).stdout

    for index in rollout.nodes:
        install(lab, index, NEW)
    wait_for_versions(rollout)

    assert rollout.token() == token
    for index in rollout.nodes:
        status = rollout.status(index)
        assert (status["token"]["state"], status["token"]["node"], status["quarantined"]) == ("halted", "node1", [bad.name])
        assert lab.on(index, ["pcmk-kpatch", "quarantine"]).stdout.startswith(quarantine)
        assert len(runs(rollout, index)) == len(history[index])
        for now, before in zip(runs(rollout, index), history[index]):
            assert {name: now[name] for name in before} == before
    assert [rollout.insertions(index) for index in rollout.nodes] == [1, 0]

    # node2 clears it, so node1 must find its own old record and delete it.
    with Observer(rollout) as observer:
        lab.on(2, ["pcmk-kpatch", "quarantine", "--clear"])
        lab.wait_until("node1 has deleted its record", lambda: not has_file(rollout, 1, f"quarantine/{bad.build_id}.json"))
        rollout.resume()
        rollout.wait_done(400)
    assert observer.violations == []
    assert [rollout.insertions(index) for index in rollout.nodes] == [2, 1]


@pytest.mark.parametrize("is_killed", [False, True], ids=["the old worker finishes", "the new worker continues"])
def test_an_upgrade_in_the_middle_of_a_soak(rollout, is_killed):
    lab = rollout.lab
    start(rollout, OLD, OLD, soak=SOAK)
    with finished_in_order(rollout):
        rollout.install_patch(nodes=rollout.nodes)
        rollout.wait_phase(1, "soak")
        (old_pid, _), run = worker(lab, 1), run_id(rollout, 1)
        install(lab, 1, NEW)
        assert worker(lab, 1) == (old_pid, f"{PROGRAM} (deleted)")
        local = rollout.status(1)["local_run"]
        assert (local["id"], local["phase"]) == (run, "soak")
        if is_killed:
            lab.on(1, ["kill", "-KILL", old_pid])
            lab.wait_until("the new program continues", lambda: worker(lab, 1)[1] == PROGRAM)
        install(lab, 2, NEW)

    last = json.loads((lab.disk(1) / STATE / "last.json").read_text())
    # Only the old program writes format 1.
    assert (last["id"], last["verdict"], last["format"] > 1) == (run, "patched", is_killed)
    for index in rollout.nodes:
        assert verdicts(rollout, index) == [("node1", "patched"), ("node2", "patched")]
        (soak,) = (phase["seconds"] for phase in runs(rollout, index)[0]["phases"] if phase["name"] == "soak")
        assert soak >= int(SOAK[:-1]) - 1
    wait_for_versions(rollout)


def look_on_both_nodes(rollout) -> list:
    """Until the rollout has ended: the states and the phase that each node shows. `plan` and `report` must work, too."""
    seen = []

    def has_ended() -> bool:
        for index in rollout.nodes:
            status = ask(rollout, index, "status")
            assert status["token"]["state"] in ("free", "held"), status
            assert status["what_to_do"] is None, status
            seen.extend((index, node["name"], (node["state"] or "").split(" ")[0].rstrip(":")) for node in status["nodes"])
            seen.append((index, "its run", (status["local_run"] or {}).get("phase")))
            assert ask(rollout, index, "plan")["local_node"] == f"node{index}"
            # Before the first run has ended, there is nothing to report.
            assert status["last_rollout"] is None or ask(rollout, index, "report")["rollouts"]
        assert len(rollout.in_standby()) <= 1
        return all(rollout.patched(index) for index in rollout.nodes) and rollout.token() == "free"

    rollout.lab.wait_until("the rollout has ended", has_ended, 400, interval=3)
    return seen


@pytest.mark.parametrize("releases", [(OLD, NEW), (NEW, OLD)], ids=["the old node first", "the new node first"])
def test_old_and_new_nodes_finish_a_rollout_together(rollout, releases):
    start(rollout, *releases, soak=SOAK)
    with finished_in_order(rollout):
        rollout.install_patch(nodes=rollout.nodes)
        seen = look_on_both_nodes(rollout)

    assert {(1, "node2", "soak"), (2, "node1", "soak")} <= set(seen)
    # Only a new node waits for a trial. The old one then reads a state and a history with words that it does not know.
    has_trial = releases[1] == NEW
    assert ((2, "its run", "trial") in seen) == has_trial
    assert (" carried=" in rollout.lab.on(1, ["cibadmin", "--query", "--scope", "crm_config"]).stdout) == has_trial
    for index in rollout.nodes:
        assert verdicts(rollout, index) == [("node1", "patched"), ("node2", "patched")]
        assert rollout.status(index)["last_rollout"]["nodes"] == {"node1": "patched", "node2": "patched"}
        rollout.lab.on(index, ["pcmk-kpatch", "report", "--html", "-"])
        rollout.lab.on(index, ["pcmk-kpatch", "metrics"])


def test_a_parameter_that_the_old_node_would_ignore_halts_the_rollout(rollout):
    lab = rollout.lab
    start(rollout, OLD, NEW)
    assert any("(version.older-node)" in warning and "node1" in warning for warning in rollout.status(2)["warnings"])
    assert rollout.token() == "free"

    lab.on(2, ["pcs", "resource", "update", "kpatch", "from_the_future=yes", "--force"], timeout=120)
    assert "version.parameter-unknown" in rollout.wait_token("halted node=node2")
    for index in rollout.nodes:
        token = rollout.status(index)["token"]
        assert token["state"] == "halted" and "from_the_future (version.parameter-unknown)" in token["why"], token
    refused = lab.on(2, ["pcmk-kpatch", "resume"], check=False)
    assert refused.exit_code == 1 and "version.parameter-unknown" in refused.stderr, refused

    # The time in the token has whole seconds, so only the CIB's version proves that the token was free in between.
    epoch = read_epoch(lab)
    lab.on(1, ["pcmk-kpatch", "resume"])
    assert "version.parameter-unknown" in rollout.wait_token("halted node=node2")
    assert read_epoch(lab) >= epoch + 2

    rollout.install_patch(nodes=rollout.nodes)
    lab.wait_until("the old node waits", lambda: "token.halted" in (rollout.status(1)["nodes"][0]["state"] or ""))
    assert [rollout.insertions(index) for index in rollout.nodes] == [0, 0]
    rollout.change(from_the_future="")
    with finished_in_order(rollout):
        lab.on(2, ["pcmk-kpatch", "resume"])

    install(lab, 1, NEW)
    wait_for_versions(rollout)
    assert not any("version." in warning for warning in rollout.status(2)["warnings"])


def read_epoch(lab) -> int:
    return int(ElementTree.fromstring(lab.on(1, ["cibadmin", "--query"]).stdout).get("epoch"))
