"""Notices in the journal, to the administrator's program and through Pacemaker's alerts, and the support archive."""

import json
import re

import pytest

NODES = 2
PROGRAM = "/usr/local/sbin/tell"
LOG = "/var/log/told"
RUN = ["run-started", "node-drained", "patch-in-force", "node-patched"]
SECRET = "hunter2-of-the-lab"


@pytest.fixture(autouse=True)
def healed(rollout):
    yield
    rollout.change(notify="")
    rollout.heal()


def program(rollout, script: str) -> None:
    """Installs the administrator's program on every node, and sets the parameter notify to it."""
    for index in rollout.nodes:
        rollout.lab.on(index, f"rm -f {LOG}* && cat >{PROGRAM} && chmod 755 {PROGRAM}", stdin=f"#!/bin/sh\n{script}\n")
    rollout.change(notify=PROGRAM)


def events(rollout, index: int) -> list:
    return rollout.lab.on(index, f"sort -s -k1,1 {LOG} 2>/dev/null | cut -d' ' -f2", check=False).stdout.split()


def entries(rollout, index: int, *match: str) -> list:
    lines = rollout.lab.on(index, ["journalctl", "-b", "--no-pager", "-q", "-o", "json", "-u", "pcmk-kpatch-*", *match]).stdout.splitlines()
    return [json.loads(line) for line in lines]


def test_the_events_of_a_rollout_reach_the_journal_and_the_notify_program(rollout):
    lab = rollout.lab
    program(rollout, f'echo "$(date +%s%N) $PCMK_KPATCH_EVENT" >>{LOG}; env >{LOG}-env; readlink /proc/self/fd/0 >{LOG}-input')
    for index in rollout.nodes:
        lab.on(index, ["journalctl", "--update-catalog"])
    rollout.install_patch()
    rollout.wait_done()

    last = lab.wait_until("a node reports that the rollout has finished", lambda: [
        i for i in rollout.nodes if "rollout-finished" in events(rollout, i)], 60)
    assert len(last) == 1
    for index in rollout.nodes:
        expected = RUN + (["rollout-finished"] if index in last else [])
        lab.wait_until(f"all events arrived on node{index}", lambda i=index, e=expected: sorted(events(rollout, i)) == sorted(e), 60)
        run = lab.on(index, ["cat", "/var/lib/pcmk-kpatch/last.json"]).stdout
        found = entries(rollout, index, f"PCMK_KPATCH_PATCH={rollout.module.name}")
        assert [e["PCMK_KPATCH_EVENT"] for e in found] == expected
        assert {(e["PCMK_KPATCH_NODE"], e["SYSLOG_IDENTIFIER"]) for e in found} == {(f"node{index}", "pcmk-kpatch")}
        assert all(f'"{e["PCMK_KPATCH_RUN"]}"' in run for e in found)
        ended = [line for line in rollout.journal(index).splitlines() if f"the run ended: patched: {rollout.module.name}" in line]
        assert len(ended) == 1, "the journal has each line once"
        explained = lab.on(index, ["journalctl", "-b", "-x", "--no-pager", "-u", "pcmk-kpatch-*",
                                   f"PCMK_KPATCH_RUN={found[0]['PCMK_KPATCH_RUN']}"]).stdout
        assert f"Subject: node{index} is patched and back in service" in explained
        environment = dict(line.split("=", 1) for line in lab.on(index, ["cat", f"{LOG}-env"]).stdout.splitlines() if "=" in line)
        assert environment["PCMK_KPATCH_NODE"] == f"node{index}" and environment["LC_ALL"] == "C.UTF-8"
        assert not [name for name in environment if name.startswith(("OCF_", "PCMK_")) and not name.startswith("PCMK_KPATCH_")]
        assert lab.on(index, ["cat", f"{LOG}-input"]).stdout.strip() == "/dev/null"


def test_a_notify_program_that_hangs_does_not_disturb_the_rollout(rollout):
    lab = rollout.lab
    program(rollout, f"trap '' TERM; echo begun >>{LOG}; sleep 1000 & sleep 1001; sleep 1002")
    rollout.install_patch()
    rollout.wait_done()
    for index in rollout.nodes:
        lab.wait_until("the program was run for every event", lambda i=index: lab.on(i, f"wc -l <{LOG}", check=False).stdout.strip() in ("4", "5"), 60)
        lab.wait_until("no process or unit of the program is left", lambda i=index: not lab.on(
            i, "systemctl list-units --all --no-legend 'pcmk-kpatch-notify-*'; pgrep -f '^sleep 100[0-2]$'", check=False).stdout.strip(), 120)
        assert "Failed with result 'timeout'" in rollout.journal(index)


def test_pacemakers_alerts_report_a_nodes_state(rollout):
    lab = rollout.lab
    agent = 'echo "$CRM_alert_node $CRM_alert_attribute_name $CRM_alert_attribute_value" >>/tmp/alerts'
    for index in rollout.nodes:
        lab.on(index, "rm -f /tmp/alerts && cat >/usr/local/bin/alert && chmod 755 /usr/local/bin/alert", stdin=f"#!/bin/sh\n{agent}\n")
    # pcs cannot select the events of an alert.
    lab.on(1, ["cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text",
               '<alerts><alert id="kpatch-alert" path="/usr/local/bin/alert"><select><select_attributes>'
               '<attribute id="kpatch-alert-state" name="kpatch-state"/></select_attributes><select_fencing/></select></alert></alerts>'])
    assert "path=/usr/local/bin/alert" in lab.on(1, ["pcs", "alert", "config"]).stdout
    try:
        rollout.install_patch()
        rollout.wait_done()

        def alerts():
            return "".join(lab.on(i, "cat /tmp/alerts", check=False).stdout for i in rollout.nodes).splitlines()

        for index in rollout.nodes:
            for state in ("drain", "unstandby", "patched"):
                lab.wait_until(f"an alert reports the state {state} of node{index}", lambda i=index, s=state: any(
                    line.startswith(f"node{i} kpatch-state {s}") for line in alerts()), 60)
        assert all(line.split()[1] == "kpatch-state" for line in alerts()), "there are no alerts about other attributes"
    finally:
        lab.on(1, ["pcs", "alert", "delete", "kpatch-alert"], timeout=120)


def test_an_archive_for_support_has_no_secrets(rollout):
    lab = rollout.lab
    lab.on(1, ["pcs", "resource", "create", "guarded", "ocf:pacemaker:Dummy", f"passwd={SECRET}"], timeout=120)
    lab.on(1, ["cibadmin", "--modify", "--xml-text", '<primitive id="fencing"><instance_attributes id="fencing-instance_attributes">'
               f'<nvpair id="fencing-instance_attributes-passwd" name="passwd" value="{SECRET}"/></instance_attributes></primitive>'])
    lab.on(1, ["crm_attribute", "--node", "node2", "--name", "note", "--update", f"not-{SECRET}"])
    try:
        lab.wait_until("the cluster is idle", lab.idle)
        lab.on(1, f"systemd-run --wait --unit=pcmk-kpatch-lab echo the password is {SECRET}")
        collect(lab, 1, "cluster/cib.xml", "cluster/crm_mon.xml", "cluster/quorum.txt", "status.json", "check.json", "journal.txt", "notices.json",
                "kernel/livepatch.txt", "files/var/lib/pcmk-kpatch/last.json")
        assert "is in force" in lab.on(1, ["cat", "/tmp/case/case/journal.txt"]).stdout, "our own lines are there"

        lab.on(2, ["systemctl", "stop", "pacemaker", "corosync"], timeout=120)
        manifest = collect(lab, 2, "cluster/cib-on-disk.xml", "journal.txt", "files/var/lib/pcmk-kpatch/last.json")
        assert "cluster/cib.xml: missing: cibadmin" in manifest and "status.json: missing" in manifest
    finally:
        lab.on(2, ["systemctl", "start", "corosync", "pacemaker"], timeout=120)
        lab.wait_until("node2 is back", lambda: lab.online(2), 120)
        lab.on(1, ["pcs", "resource", "delete", "guarded", "--force"], timeout=120)
        lab.on(1, ["crm_attribute", "--node", "node2", "--name", "note", "--delete"])
        lab.on(1, ["cibadmin", "--delete", "--xml-text", '<nvpair id="fencing-instance_attributes-passwd"/>'])
        lab.wait_until("the cluster is idle", lab.idle)


def collect(lab, index: int, *parts: str) -> str:
    """Runs `pcmk-kpatch collect` on that node, and checks the archive. Returns its manifest."""
    lab.on(index, "rm -rf /root/case.tar.gz /tmp/case && mkdir /tmp/case && pcmk-kpatch collect --output /root/case.tar.gz && "
                  "tar -xzf /root/case.tar.gz -C /tmp/case", timeout=600)
    assert lab.on(index, ["stat", "-c", "%a %U", "/root/case.tar.gz"]).stdout.split() == ["600", "root"]
    assert not lab.on(index, ["grep", "-ral", SECRET, "/tmp/case"], check=False).stdout
    manifest = lab.on(index, ["cat", "/tmp/case/case/MANIFEST"]).stdout
    for part in parts:
        # A long journal is cut.
        assert re.search(rf"^{re.escape(part)}: (complete|cut)", manifest, re.M), manifest
    return manifest
