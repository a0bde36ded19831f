"""Every node can report past rollouts, also a node without a run in them, and also the run of a node that is off."""

import itertools
import json

import pytest


@pytest.fixture(autouse=True)
def healed(rollout):
    yield
    rollout.lab.on(1, ["pcs", "property", "set", "stonith-action=reboot"], check=False, timeout=120)
    for index in rollout.nodes:
        if index not in rollout.lab.running():
            rollout.lab.boot(index)

    def clear_holds() -> bool:
        # While the cluster is electing a DC, the commands can fail.
        for name in ("node2", "node3"):
            rollout.lab.on(1, ["pcmk-kpatch", "hold", "--clear", name], check=False)
        return "no node is held" in rollout.lab.on(1, ["pcmk-kpatch", "hold"], check=False).stdout

    rollout.lab.wait_until("no node is held", clear_holds, 240)
    rollout.heal()


def read_report(rollout, index: int, *options: str) -> dict:
    shown = rollout.lab.on(index, ["pcmk-kpatch", "report", "--json", *options], check=False)
    return json.loads(shown.stdout) if shown.exit_code == 0 else {"rollouts": [], "error": shown.stderr}


def outcomes(rollout, index: int) -> dict:
    """The result of the last rollout on each node, as the given node reports it. None for a node without a run."""
    rollouts = read_report(rollout, index)["rollouts"]
    return {node["name"]: node["word"] for node in rollouts[0]["nodes"]} if rollouts else {}


def test_a_node_in_standby_copies_the_runs_of_the_others(rollout):
    lab = rollout.lab
    lab.on(1, ["pcs", "node", "standby", "node3", "--wait"], timeout=120)
    try:
        rollout.install_patch(nodes=[1, 2])
        copied = f"grep -q 'verdict=patched .* patch={rollout.module.name} ' /var/lib/pcmk-kpatch/summaries/node1.txt"
        lab.wait_until("node3 has copied the run of node1", lambda: lab.on(3, copied, check=False).ok, 240)
        lab.wait_until("node2 is patched", lambda: rollout.patched(2) and rollout.token() == "free", 240)
    finally:
        lab.on(1, ["pcs", "node", "unstandby", "node3"], timeout=120)


def test_every_node_reports_a_good_and_a_failed_rollout(rollout):
    lab = rollout.lab
    rollout.install_patch()
    rollout.wait_done()
    good, all_patched = rollout.module.name, {"node1": "patched", "node2": "patched", "node3": "patched"}
    for index in rollout.nodes:
        lab.wait_until(f"node{index} knows the results of all nodes", lambda: outcomes(rollout, index) == all_patched, 60)
        entry = read_report(rollout, index)["rollouts"][0]
        assert (entry["outcome"], [p["name"] for p in entry["patches"]], entry["started_by"]) == ("patched", [good], ["the agent"]), entry
        assert {run["node"]: run["is_whole"] for run in entry["runs"]} == {f"node{i}": i == index for i in rollout.nodes}, entry
        for run in entry["runs"]:
            names = [phase["name"] for phase in run["phases"]]
            assert names[0] == "gate" and names[-1] == "release" and {"standby", "drain", "load", "verify", "unstandby", "confirm"} <= set(names), run
            assert abs(sum(phase["seconds"] for phase in run["phases"]) - run["seconds"]) < 1 and 0 < run["away_seconds"] <= run["seconds"], run
        assert any(run["moved"] or run["stopped"] for run in entry["runs"]), entry
        shown = " ".join(lab.on(index, ["pcmk-kpatch", "report"]).stdout.split())
        # The nodes are listed in the order of their runs.
        assert any(f"{good}: patched on {', '.join(order)} " in shown for order in itertools.permutations(all_patched)), shown
        last = rollout.status(index)["last_rollout"]
        assert (last["outcome"], last["nodes"]) == ("patched", all_patched), last

    # In the next rollout node1 is patched first. node2 fails and then loses power. node3 has no run.
    for name in ("node2", "node3"):
        lab.on(1, ["pcmk-kpatch", "hold", name])
    lab.on(1, ["pcs", "property", "set", "stonith-action=off"], timeout=120)
    lab.kernel(2, load="EINVAL")
    lab.kpatch(2, False)
    try:
        rollout.install_patch()
        lab.wait_until("node1 is patched", lambda: rollout.patched(1) and rollout.token() == "free", 120)
        lab.on(1, ["pcmk-kpatch", "hold", "--clear", "node2"])
        assert "node=node2" in rollout.wait_token("halted")
        failed = {"node1": "patched", "node2": "load-refused", "node3": None}
        lab.wait_until("node3 knows the result of node2", lambda: outcomes(rollout, 3) == failed, 60)
        lab.crash(2)
        lab.wait_until("node2 is down", lambda: rollout.status(1)["nodes"][1]["online"] is False, 120)
    finally:
        lab.kpatch(2, True)
    for index in (1, 3):
        report = read_report(rollout, index)
        assert outcomes(rollout, index) == failed, report
        (run,) = (run for run in report["rollouts"][0]["runs"] if run["node"] == "node2")
        assert run["verdict"] == "load-refused" and "Invalid" in run["why"], run
        assert any("halted" in note for note in report["notes"]), report["notes"]
        page = lab.on(index, ["pcmk-kpatch", "report", "--html", "-"]).stdout
        assert page.startswith("<!DOCTYPE html>") and page.endswith("</html>\n") and "load-refused on node2" in page
        lab.on(index, ["pcmk-kpatch", "report", "--html", "/root/report.html"])
        assert lab.on(index, ["stat", "-c", "%a %U", "/root/report.html"]).stdout.split() == ["600", "root"]
    everything = read_report(rollout, 3, "--since", "1d")["rollouts"]
    assert [entry["outcome"] for entry in everything[-2:]] == ["patched", "failed"], everything

    # If its cluster is stopped, a node still reports what it has seen.
    lab.on(3, ["pcs", "cluster", "stop", "--force"], timeout=120)
    try:
        own = read_report(rollout, 3, "--since", "1d")
        assert own["cluster_asked"] is False and any("newer runs of other nodes are missing" in note for note in own["notes"]), own
        assert [entry["summary"] for entry in own["rollouts"][-2:]] == [entry["summary"] for entry in everything[-2:]], own
    finally:
        lab.on(3, ["pcs", "cluster", "start"], timeout=120)
