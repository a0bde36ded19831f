"""`pcmk-kpatch check` on a real cluster: a healthy one has no errors, and the command in a finding fixes it."""

import json

import pytest

from clusters import EACH_RELEASE


@pytest.fixture(scope="module", params=EACH_RELEASE)
def release(request):
    return request.param


def errors(findings: dict) -> list:
    return [finding for finding in findings.values() if finding["severity"] == "error"]


def fix(rollout, finding: dict) -> None:
    """Runs the command of a finding."""
    rollout.lab.on(1, finding["command"], timeout=120)
    rollout.lab.wait_until("the cluster is idle", rollout.lab.idle)


def test_a_healthy_cluster_has_no_errors(rollout):
    rollout.lab.wait_until("every node reports its version", lambda: "fleet.product-unknown" not in rollout.check()[1], 60)
    for index in rollout.nodes:
        assert errors(rollout.check(index)[1]) == []


def test_nothing_is_changed(rollout):
    before = rollout.lab.on(1, ["cibadmin", "--query", "--scope", "configuration"]).stdout
    rollout.check()
    assert rollout.lab.on(1, ["cibadmin", "--query", "--scope", "configuration"]).stdout == before


def test_every_node_publishes_the_products_version(rollout):
    shown = json.loads(rollout.lab.on(1, ["pcmk-kpatch", "check", "--json"], check=False, timeout=180).stdout)
    assert {node["version"] for node in shown["nodes"]} == {shown["version"]}
    assert all(node["checked_at"] for node in shown["nodes"]) and shown["not_checked"] == []


def test_the_advice_of_check_corrects_the_agents_definition(rollout):
    # Do not test this with a globally unique clone, because crm_mon 2.1.5 sometimes crashes on its history.
    lab = rollout.lab
    lab.on(1, "pcs resource update kpatch op monitor interval=1h timeout=60s", timeout=120)
    try:
        lab.wait_until("the cluster is idle", lab.idle)
        findings = rollout.check()[1]
        assert findings["agent.interval-long"]["severity"] == "warning"
        fix(rollout, findings["agent.interval-long"])
        assert "agent.interval-long" not in rollout.check()[1]
    finally:
        lab.on(1, "pcs resource update kpatch op monitor interval=5s timeout=60s", timeout=120)
        lab.wait_until("the agent is started on all nodes again", lambda: lab.idle() and rollout.agents(busy=True) == len(rollout.nodes), 120)


def test_right_after_the_start_of_the_agent_it_finds_nothing_more_than_later(rollout):
    lab = rollout.lab
    # No vendor supports the kernel of these nodes, for example.
    lasting = set(rollout.check()[1])
    lab.on(1, "pcs resource disable kpatch-clone", timeout=120)
    rollout.wait_stopped()
    # As on nodes that have never had the agent.
    for index in rollout.nodes:
        lab.on(index, "systemctl stop pcmk-kpatch-self-check.service; rm -f /run/pcmk-kpatch/facts; "
                      "attrd_updater --private --name kpatch-findings --delete; "
                      "for name in state kernel patch product packages version; do attrd_updater --name kpatch-$name --delete; done")
    report = json.loads(lab.on(1, "pcs resource enable kpatch-clone && pcmk-kpatch check --json", timeout=180).stdout)
    assert {finding["id"] for finding in report["findings"]} <= lasting, report
    assert not [id_ for id_ in lasting if id_.startswith(("fleet.", "plan.", "node."))]
    assert report["not_checked"] == []


def test_a_device_for_each_node_without_its_name_is_the_cause(rollout):
    lab = rollout.lab
    lab.on(1, "pcs stonith disable fencing && pcs stonith create for1 fence_lab && pcs stonith create for2 fence_lab && "
              "pcs constraint location for1 avoids node1 && pcs constraint location for2 avoids node2 node3", timeout=180)
    try:
        lab.wait_until("both devices run", lambda: lab.idle() and rollout.where("for1") and rollout.where("for2"))
        plan = json.loads(lab.on(1, "pcmk-kpatch plan --json --node node1", check=False, timeout=180).stdout)
        [refusal] = plan["nodes"][0]["refused"]
        assert "pcs stonith update for1 pcmk_host_list=" in refusal["why"] + refusal["remedy"], refusal
    finally:
        lab.on(1, "pcs stonith enable fencing; pcs stonith delete for1; pcs stonith delete for2", timeout=180)
        lab.wait_until("the cluster is idle", lab.idle)


def test_status_reports_different_packages_and_how_to_compare_them(rollout):
    lab, packages = rollout.lab, "/var/lib/dpkg/status"
    lab.on(3, f"cp {packages} {packages}.before && sed -i '/^Package: corosync$/,/^$/ s/^Version: /&9:/' {packages}")
    try:
        for index in rollout.nodes:
            lab.on(index, ["pcmk-kpatch", "self-check"], timeout=300)

        def drift():
            return next((drift for drift in rollout.status()["drifts"] if drift["id"] == "fleet.package-drift"), None)
        difference = lab.wait_until("status shows the difference", drift, 120)
        assert "on node1, node2; " in difference["why"] and "corosync 9:" in difference["why"], difference
        assert "(ssh node3 dpkg -l" in difference["command"], difference

        for index in rollout.nodes:
            lab.on(index, "sed -i 's/^packages 20[0-9][0-9]-/packages 2020-/' /var/lib/pcmk-kpatch/first-seen")
        lab.wait_until("status shows the changed date", lambda: drift()["since"].startswith("2020-"), 120)
        for index in rollout.nodes:
            lab.on(index, ["pcmk-kpatch", "self-check"], timeout=300)
        notices = [lab.on(index, "journalctl -b -q -o cat PCMK_KPATCH_EVENT=nodes-differ", check=False).stdout for index in rollout.nodes]
        assert "different packages since 2020-" in notices[0] and notices[1:] == ["", ""], notices
    finally:
        lab.on(3, f"mv {packages}.before {packages} && pcmk-kpatch self-check", timeout=300)
    lab.wait_until("the nodes are equal again", lambda: drift() is None, 120)


def test_a_node_that_cannot_be_fenced_is_not_drained(rollout):
    lab = rollout.lab
    lab.on(1, ["pcs", "stonith", "disable", "fencing"], timeout=90)
    lab.wait_until("the fence device is stopped", lambda: rollout.active()["fencing"][0] == 0)
    try:
        rollout.install_patch()
        lab.wait_until("a run is refused", lambda: any("fencing." in rollout.journal(i)[-3000:] for i in rollout.nodes), 120)
        assert not any(rollout.patched(i) for i in rollout.nodes)
    finally:
        lab.on(1, ["pcs", "stonith", "enable", "fencing"], timeout=90)
    rollout.wait_done()
