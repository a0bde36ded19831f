"""After the load, the run watches the node. If it is unhealthy, the parameter rollback decides what happens."""

from xml.etree import ElementTree

import pytest

LAST = "/var/lib/pcmk-kpatch/last.json"


@pytest.fixture(autouse=True)
def healed(rollout):
    yield
    rollout.change(soak="1s", probation="0s", rollback="", health_check="")
    rollout.heal()


def test_an_unrelated_unit_that_fails_while_the_node_is_watched_parks_no_node(rollout):
    lab = rollout.lab
    rollout.change(soak="15s")
    rollout.install_patch(nodes=[1])
    running = rollout.wait_holder_in("soak")
    lab.on(running, ["systemd-run", "--unit=sick", "false"])
    try:
        rollout.wait_token("free")
        assert rollout.patched(running) and rollout.in_standby() == []
        assert lab.on(running, ["systemctl", "is-failed", "sick.service"]).stdout.strip() == "failed"
    finally:
        lab.on(running, ["systemctl", "reset-failed", "sick.service"])


def test_a_failed_health_check_parks_the_node(rollout):
    lab = rollout.lab
    for index in rollout.nodes:
        # The check succeeds until the test makes the file /root/sick.
        lab.on(index, "printf '#!/bin/sh\\n! test -e /root/sick || { echo Größe 0, the database is slow; exit 3; }\\n' >/root/check; "
                      "chmod 755 /root/check; rm -f /root/sick")
    rollout.change(health_check="/root/check", soak="10min")
    rollout.install_patch()
    running = rollout.wait_holder_in("soak")
    lab.on(running, ["touch", "/root/sick"])
    token = rollout.wait_token("parked", 120)
    assert "exit code 3" in token.replace("%20", " ") and "Größe 0, the database is slow" in rollout.output(running)
    assert "slow" not in lab.on(running, "cibadmin --query; pcmk-kpatch metrics").stdout
    assert rollout.in_standby() == [f"node{running}"]
    lab.on(running, ["rm", "/root/sick"])
    lab.on(running, ["pcmk-kpatch", "abort"], timeout=120)


def test_an_unhealthy_node_is_rebooted_without_a_fence(rollout):
    lab = rollout.lab
    fences = len(lab.fences())
    rollout.change(rollback="reboot", soak="10min")
    rollout.install_patch()
    running = rollout.wait_holder_in("soak")
    boot = lab.on(running, ["cat", "/proc/sys/kernel/random/boot_id"]).stdout
    lab.trouble(running, "oops")
    rollout.wait_token("halted", 240)
    lab.wait_until("the node is back", lambda: lab.online(running), 180)
    # The run releases the token a moment before it ends.
    lab.wait_until("the run reports the reboot", lambda: "rebooted without the patch" in lab.on(running, ["cat", LAST]).stdout, 60)
    assert lab.on(running, ["cat", "/proc/sys/kernel/random/boot_id"]).stdout != boot
    assert len(lab.fences()) == fences, "the node left the cluster before the reboot"
    assert not rollout.patched(running) and rollout.in_standby() == []
    assert rollout.status(running)["quarantined"] == [rollout.module.name]


def test_an_orderly_reboot_ends_the_probation(rollout):
    lab = rollout.lab
    rollout.change(probation="1h")
    rollout.install_patch(nodes=[1])
    lab.wait_until("node1 is on probation", lambda: lab.on(1, ["systemctl", "is-active", "pcmk-kpatch-probation.service"], check=False).ok, 120)
    boot = lab.on(1, ["cat", "/proc/sys/kernel/random/boot_id"]).stdout
    lab.on(1, ["systemctl", "--no-block", "reboot"])
    lab.wait_until("node1 is back", lambda: lab.online(1) and lab.on(1, ["cat", "/proc/sys/kernel/random/boot_id"]).stdout != boot, 240)
    lab.wait_until("node1 is patched again", lambda: rollout.patched(1), 120)
    assert rollout.status(1)["quarantined"] == []


@pytest.mark.parametrize("ending", ["crashed", "parked"])
def test_a_ticket_stays_granted_when_a_passive_node_joins_again(rollout, ending):
    """Nothing moves for such a node, so the cluster's status has few updates after the run has changed the CIB."""
    lab = rollout.lab
    dc = int(lab.crm_mon().find("summary/current_dc").get("name")[-1])
    passive = dc % 3 + 1
    services = [resource.get("id") for resource in lab.crm_mon().find("resources") if "kpatch" not in resource.get("id")]
    try:
        for service in services:
            lab.on(dc, ["crm_resource", "--ban", "--resource", service, "--node", f"node{passive}"])
        lab.on(dc, ["crm_ticket", "--ticket", "site", "--grant", "--force"])
        lab.wait_until("the cluster is idle", lab.idle)
        lab.kernel(passive, **({"load": "panic"} if ending == "crashed" else {"taint": "OKW"}))
        length = len(rollout.journal(passive))
        rollout.install_patch(nodes=[passive])
        if ending == "parked":
            lab.wait_until("the run tells you to reboot", lambda: "systemctl reboot" in rollout.journal(passive)[length:], 180)
            # Its request for a probe is its last write, and resets the count for a moment.
            lab.wait_until("the agent was probed there", lambda: lab.idle() and any(
                "is parked" in failure.get("exitreason", "") for failure in lab.crm_mon().iter("failure")))
            # With a low count, the join is a race, and the ticket may survive by chance.
            lab.wait_until("the CIB has many updates", lambda: int(ElementTree.fromstring(
                lab.on(dc, ["cibadmin", "--query", "--no-children"]).stdout).get("num_updates")) >= 10000, 10)
            lab.on(passive, ["systemctl", "--no-block", "reboot"])
        rollout.wait_token("halted", 300)
        lab.wait_until("the node is back", lambda: lab.online(passive) and lab.idle(), 180)
        assert [ticket.get("status") for ticket in lab.crm_mon().iter("ticket")] == ["granted"]
    finally:
        for service in services:
            lab.on(dc, ["crm_resource", "--clear", "--resource", service, "--node", f"node{passive}"])
