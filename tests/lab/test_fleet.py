"""Parameters of a whole rollout, on a real cluster: the pause between two nodes, how long nodes may have different
patches, and the administrator's own gate command."""

import re

import pytest

from rollout import Observer


@pytest.fixture
def policy(rollout):
    """Sets parameters. Afterwards they are reset, and every node is patched."""
    changed = {}

    def change(**parameters):
        changed.update({name: "1s" if name == "retry_delay" else "" for name in parameters})
        rollout.change(**parameters)
    yield change
    rollout.change(**changed)
    rollout.heal()


def node(rollout, index: int) -> dict:
    return next(n for n in rollout.status()["nodes"] if n["name"] == f"node{index}")


def persisted(rollout, index: int) -> bool:
    return rollout.lab.on(index, f"test -e /var/lib/kpatch/*/{rollout.module.file_name}", check=False).ok


def test_the_next_node_begins_only_after_the_pause(rollout, policy):
    lab = rollout.lab
    policy(pause="1h")
    before = rollout.active()
    with Observer(rollout) as observer:
        rollout.install_patch()
        first = rollout.wait_holder_in("pause")
        holders = list(observer.holders)
        lab.wait_until("all resources are active as before", lambda: rollout.active() == before)
        assert rollout.in_standby() == [] and rollout.patched(first)
        assert rollout.token().startswith(f"held node=node{first} ")
        assert not persisted(rollout, first), "the patch is loaded at boot only after the pause"
        lab.wait_until("the other nodes say that they wait for another one", lambda: all(
            node(rollout, i)["state"] == "waiting token.held: another node comes first" for i in rollout.nodes if i != first), 60)
        assert observer.holders == holders and holders[-1] == f"node{first}"
        assert [i for i in rollout.nodes if rollout.patched(i)] == [first]
        # A new value takes effect at once, so the run does not wait for an hour.
        policy(pause="1s")
        rollout.wait_done()
    assert observer.violations == []
    assert set(observer.holders) == {"node1", "node2", "node3"}
    assert all(persisted(rollout, i) for i in rollout.nodes)


GATE = "/usr/local/sbin/may-it-be-patched"


def test_the_gate_command_runs_on_each_node_and_its_output_is_shown(rollout, policy):
    lab = rollout.lab
    for index in rollout.nodes:
        lab.on(index, f"printf '#!/bin/sh\\necho $PCMK_KPATCH_NODE asks: change freeze until monday\\nexit 1\\n' >{GATE} && chmod 755 {GATE}")
    policy(gate_command=GATE)
    with Observer(rollout) as observer:
        rollout.install_patch()
        lab.wait_until("every node was refused", lambda: all(
            f"node{i} asks: change freeze until monday" in rollout.output(i) for i in rollout.nodes), 240)
        assert not any(rollout.patched(i) for i in rollout.nodes) and rollout.in_standby() == []
        shown = lab.on(2, ["pcmk-kpatch", "plan", "--node", "node2"], check=False, timeout=120)
        assert shown.exit_code == 2 and "change freeze until monday" in " ".join(shown.stdout.split())
        for index in rollout.nodes:
            lab.on(index, f"ln -sf /bin/true {GATE}")
        rollout.wait_done()
    assert observer.violations == []


def test_nodes_that_differ_for_too_long_are_reported_or_refused(rollout, policy):
    lab = rollout.lab
    lab.on(1, ["pcmk-kpatch", "hold", "node3", "--reason", "not yet"])
    try:
        rollout.install_patch(nodes=[1, 2])
        lab.wait_until("node1 and node2 are patched", lambda: rollout.patched(1) and rollout.patched(2) and rollout.token() == "free", 240)
        difference = lab.wait_until("status shows the difference", lambda: re.search(
            r"Differs .*(\n {9}.*)*", lab.on(3, ["pcmk-kpatch", "status"], check=False).stdout), 60)[0]
        difference = " ".join(difference.split())
        assert rollout.module.name in difference and "node3" in difference and " since 20" in difference, difference
        for index in rollout.nodes:
            lab.on(index, "sed -i 's/ 20[0-9][0-9]-/ 2020-/' /var/lib/pcmk-kpatch/first-seen")
        policy(gates="fleet.patch-drift=refuse")
        rollout.install_patch(nodes=[1])
        lab.wait_until("no run begins", lambda: "(fleet.patch-drift)" in rollout.journal(1)[-4000:], 120)
        assert not rollout.patched(1) and rollout.in_standby() == []
        code = lab.on(1, ["pcmk-kpatch", "plan", "--node", "node1"], check=False, timeout=120)
        assert code.exit_code == 2 and "fleet.patch-drift" in code.stdout, code
    finally:
        lab.on(1, ["pcmk-kpatch", "hold", "--clear", "node3"])


def test_older_patches_that_stay_in_force_are_no_difference(rollout, healed):
    """The patches of RHEL 8.5 to 8.8 do not replace older ones. After a reboot, a node has only the newest."""
    lab = rollout.lab
    older = rollout.install_patch(behaviour="replace=no")
    rollout.wait_done()
    rollout.install_patch(behaviour="replace=no")
    rollout.wait_done()

    def has_older(index: int) -> bool:
        return older.name in lab.on(index, ["ls", "/sys/kernel/livepatch"]).stdout.split()
    assert all(has_older(index) for index in rollout.nodes)
    lab.on(3, ["systemctl", "--no-block", "reboot"])
    lab.wait_until("node3 is back with the newest patch", lambda: lab.online(3) and rollout.patched(3) and not has_older(3), 240)
    lab.wait_until("node3 reports its patch", lambda: node(rollout, 3)["patch"], 120)
    assert "fleet.patch-drift" not in [drift["id"] for drift in rollout.status()["drifts"]]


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
