"""A cluster with two consecutive releases, as during an upgrade."""

import json
import xml.etree.ElementTree as ET

import pytest

from nodelab.rootfs import RELEASES
from rollout import Observer

pytestmark = pytest.mark.usefixtures("healed")


@pytest.fixture(scope="module", params=["bullseye,bookworm,bookworm", "bookworm,bookworm,trixie"])
def release(request):
    """Pacemaker 2.0.5 beside 2.1.5, and 2.1.5 beside 3.0.0."""
    return request.param


def releases(lab):
    """The release of each node, by its index."""
    return dict(enumerate(lab.status()["releases"], 1))


def oldest(lab):
    """The nodes of the oldest release."""
    of = releases(lab)
    first = min(of.values(), key=RELEASES.index)
    return [index for index, release in of.items() if release == first]


def newest(lab):
    of = releases(lab)
    return max(of, key=lambda index: RELEASES.index(of[index]))


def dc(lab, index=1):
    return lab.on(index, ["crmadmin", "--dc_lookup"]).stdout.split()[-1]


def plan(lab, asked, node):
    shown = lab.on(asked, ["pcmk-kpatch", "plan", "--json", "--node", f"node{node}"], check=False, timeout=120)
    assert shown.exit_code in (0, 1, 2), shown.stderr
    return next(n for n in json.loads(shown.stdout)["nodes"] if n["name"] == f"node{node}")


def test_the_dc_is_of_the_oldest_release(lab):
    for index in releases(lab):
        assert dc(lab, index) in [f"node{i}" for i in oldest(lab)]


def test_every_node_shows_the_same_state(rollout):
    lab = rollout.lab
    reports = [rollout.status(index) for index in rollout.nodes]
    for report in reports:
        assert report["token"]["state"] == "free" and report["quorum"] and report["dc"] == reports[0]["dc"]
        assert {n["name"]: n["patch"] for n in report["nodes"]} == {f"node{i}": rollout.module.name for i in rollout.nodes}
        assert "fleet.version-drift" in [drift["id"] for drift in report["drifts"]], report["drifts"]
    for index in rollout.nodes:
        assert "Differs" in lab.on(index, ["pcmk-kpatch", "status"]).stdout


def test_every_node_predicts_the_same_effects(rollout):
    lab = rollout.lab
    lab.wait_until("the cluster is idle", lab.idle)
    for node in rollout.nodes:
        plans = [plan(lab, asked, node) for asked in rollout.nodes]
        for one in plans:
            assert one["drain"] is not None and one["crash"] is not None, one
            # Resources may move to different nodes, because each release has its own scheduler.
            for what in ("drain", "crash"):
                assert_same_resources(one[what], plans[0][what])


def assert_same_resources(one, other):
    def names(forecast):
        return {key: sorted(v["resource"] if isinstance(v, dict) else v for v in value) for key, value in forecast.items() if isinstance(value, list)}
    assert names(one) == names(other)


def test_the_last_node_with_the_oldest_release_is_reported(rollout):
    lab = rollout.lab
    alone = oldest(lab)
    for asked in rollout.nodes:
        for node in rollout.nodes:
            reported = "fleet.oldest-alone" in json.dumps(plan(lab, asked, node)["warnings"])
            assert reported == (alone == [node]), f"node{asked} about node{node}"


def test_each_release_reads_what_another_one_wrote(rollout):
    lab = rollout.lab
    lab.wait_until("the cluster is idle", lab.idle)
    views = {}
    for writer in rollout.nodes:
        cib = lab.on(writer, ["cibadmin", "--query"]).stdout
        for reader in rollout.nodes:
            (lab.disk(reader) / "root/other.xml").write_text(cib)
            shown = lab.on(reader, "CIB_file=/root/other.xml crm_mon -1 --output-as=xml --inactive").stdout
            mon = ET.fromstring(shown)
            active = sorted((r.get("id"), n.get("name")) for r in mon.iter("resource") if r.get("active") == "true" for n in r.findall("node"))
            nodes = sorted((n.get("name"), n.get("online"), n.get("unclean")) for n in mon.findall("nodes/node"))
            views[writer, reader] = (nodes, active)
            lab.on(reader, "crm_simulate --quiet --xml-file /root/other.xml --save-output /root/out.xml --save-graph /root/graph.xml")
            graph = ET.parse(lab.disk(reader) / "root/graph.xml")
            to_do = [a.get("operation") for s in graph.iter("action_set") for a in s if a.get("operation") != "monitor" or a.get("on_node")]
            assert to_do == [], f"node{reader} would change something in the cluster of node{writer}"
    for pair, what in views.items():
        assert what == views[1, 1], f"writer and reader: {pair}"
    assert [node[1:] for node in views[1, 1][0]] == [("true", "false")] * len(rollout.nodes)


def test_all_nodes_are_patched(rollout):
    lab = rollout.lab
    before, fences = rollout.active(), len(lab.fences())
    with Observer(rollout) as observer:
        rollout.install_patch()
        rollout.wait_done()
    assert observer.violations == []
    assert set(observer.holders) == {f"node{i}" for i in rollout.nodes}
    assert [rollout.insertions(i) for i in rollout.nodes] == [1] * len(rollout.nodes)
    lab.wait_until("all resources are active as before", lambda: rollout.active() == before)
    assert len(lab.fences()) == fences, "no node was fenced"


@pytest.mark.qualify
def test_a_new_node_that_loses_its_power_in_the_load_comes_back(rollout):
    lab = rollout.lab
    index = newest(lab)
    lab.kernel(index, load="slow:20")
    with Observer(rollout) as observer:
        rollout.install_patch(nodes=[index])
        rollout.wait_phase(index, "load")
        lab.wait_until("the load has begun", lambda: rollout.insertions(index) == 1, interval=0.1)
        lab.crash(index)
        assert f"node=node{index}" in rollout.wait_token("halted", 240)
        lab.wait_until("the node is back", lambda: lab.online(index), 240)
    assert observer.violations == []
    assert rollout.module.name in lab.on(index, ["pcmk-kpatch", "quarantine"]).stdout


@pytest.mark.qualify
def test_a_run_survives_the_loss_of_the_dc(rollout):
    """The DC stops, as for its own upgrade. The last node of the oldest release cannot join the others again."""
    lab = rollout.lab
    old_dc, index = int(dc(lab)[4:]), newest(lab)
    others = [i for i in rollout.nodes if i != old_dc]
    lab.kernel(index, load="slow:20")
    with Observer(rollout) as observer:
        rollout.install_patch(nodes=[index])
        rollout.wait_phase(index, "load")
        lab.on(old_dc, ["systemctl", "stop", "pacemaker", "corosync"], timeout=120)
        lab.wait_until("there is another DC", lambda: dc(lab, others[0]) in [f"node{i}" for i in others], 120)
        lab.on(old_dc, ["systemctl", "start", "corosync", "pacemaker"], timeout=120)
        if len(oldest(lab)) > 1:
            lab.wait_until("the old DC is back", lambda: lab.online(old_dc), 120)
        else:
            restart_with_the_old_dc_first(lab, old_dc, others)
        lab.wait_until("the run ended", lambda: rollout.token().split()[0] in ("free", "halted") and not rollout.in_standby(), 240)
    assert observer.violations == []


def restart_with_the_old_dc_first(lab, old_dc, others):
    """The cluster refuses the old DC, and its Pacemaker stops for good. Without an upgrade there is one way back: stop
    the cluster on the other nodes, so that it becomes the DC again."""
    # The controller exits right after this message, so journald may be too late to find out its unit.
    lab.wait_until("the old DC is refused", lambda: "incompatible" in lab.on(
        old_dc, ["journalctl", "-b", "--no-pager", "--identifier", "pacemaker-controld"]).stdout, 120)
    lab.wait_until("its Pacemaker has ended", lambda: not lab.on(old_dc, ["systemctl", "is-active", "pacemaker"], check=False).ok, 120)
    assert not lab.online(old_dc)
    for index in others:
        lab.on(index, ["systemctl", "stop", "pacemaker"], timeout=240)
    for index in (old_dc, *others):
        lab.on(index, ["systemctl", "start", "corosync", "pacemaker"], timeout=120)
    lab.wait_until("all nodes are online", lambda: all(lab.online(index) for index in (old_dc, *others)), 180)
    assert dc(lab, old_dc) == f"node{old_dc}"
