"""The hook on two nodes: around a patch, and on request with the real apt. The tests continue each other."""

import json

import pytest

from clusters import PARAMETERS, brought_up
from rollout import Rollout
from updates import Updates

HOOK = """#!/bin/sh
echo "$1 $PCMK_KPATCH_TASK $PCMK_KPATCH_VERDICT $(crm_standby --query --quiet)" >>/var/log/calls
[ ! -e "/etc/fail-$1" ] || { echo "no snapshot was taken"; exit 7; }
"""

NOISY_HOOK = """#!/bin/sh
sleep 3000 &
head -c 200M /dev/zero | tr '\\0' .
grep VmHWM /proc/$PPID/status >>/var/log/calls
"""

# A repository with one package. Its script notes whether the cluster runs, and fails on demand.
OFFER = """set -e
mkdir -p /srv/app/DEBIAN /srv/debs && cd /srv/debs
printf 'Package: app\\nVersion: %s\\nArchitecture: all\\nMaintainer: The tests\\nDescription: x\\n' $1 >/srv/app/DEBIAN/control
printf '#!/bin/sh\\npgrep -x corosync >>/var/log/app-inside\\ntest ! -e /etc/app-fails\\n' >/srv/app/DEBIAN/postinst
chmod 755 /srv/app/DEBIAN/postinst
dpkg-deb --build /srv/app app.deb
{ cat /srv/app/DEBIAN/control; echo Filename: ./app.deb; echo Size: $(stat -c %s app.deb); echo SHA256: $(sha256sum <app.deb | cut -c -64); } >Packages
rm -rf /etc/apt/sources.list.d/*
echo 'deb [trusted=yes] http://127.0.0.1:8080/debs ./' >/etc/apt/sources.list
# The tree may have the proxy of the machine on which it was built.
echo 'Acquire::http::Proxy::127.0.0.1 "DIRECT";' >/etc/apt/apt.conf.d/lab
systemctl enable --now lab-web.socket
"""

# Two units that stop with corosync, one through the other, and a third one that does not run. None is enabled.
DEPENDENTS = """set -e
unit() { printf '[Unit]\\n%s\\n[Service]\\nExecStart=/bin/sleep infinity\\n' "$2" >/run/systemd/system/$1.service; }
unit near Requires=corosync.service
unit far BindsTo=near.service
unit idle Requires=corosync.service
systemctl daemon-reload
systemctl start far
"""


@pytest.fixture(scope="module")
def rollout():
    with brought_up(nodes=2) as lab:
        rollout = Rollout(lab)
        for index in rollout.nodes:
            lab.on(index, "cat >/usr/local/sbin/hook && chmod 755 /usr/local/sbin/hook", stdin=HOOK)
        rollout.define(**{**PARAMETERS, "order": "node1,node2", "hook": "/usr/local/sbin/hook"})
        yield rollout


def take_calls(lab, index: int) -> list:
    return lab.on(index, "touch /var/log/calls; cat /var/log/calls; rm /var/log/calls").stdout.splitlines()


def offer(lab, version: int) -> None:
    for index in (1, 2):
        lab.on(index, ["bash", "-c", OFFER, "offer", str(version)])


def versions(lab) -> list:
    return [lab.on(index, ["dpkg-query", "--show", "--showformat", "${Version} ${db:Status-Status}", "app"]).stdout for index in (1, 2)]


def test_each_run_makes_four_calls_and_the_plan_makes_none(rollout):
    lab = rollout.lab
    lab.on(1, ["pcmk-kpatch", "hold", "--all"])
    rollout.install_patch()
    lab.on(1, ["pcmk-kpatch", "plan"], check=False)
    assert take_calls(lab, 1) == []

    lab.on(1, ["pcmk-kpatch", "hold", "--clear", "--all"])
    rollout.wait_done()

    expected = ["before-drain patch undecided off", "drained patch undecided y", "before-return patch patched y", "after-return patch patched off"]
    assert [take_calls(lab, index) for index in (1, 2)] == [expected] * 2


def test_a_hook_may_leave_a_daemon_and_print_any_amount(rollout):
    lab = rollout.lab
    for index in rollout.nodes:
        lab.on(index, "cat >/usr/local/sbin/hook", stdin=NOISY_HOOK)
    try:
        rollout.install_patch()
        rollout.wait_done()
    finally:
        for index in rollout.nodes:
            lab.on(index, "cat >/usr/local/sbin/hook", stdin=HOOK)

    for index in rollout.nodes:
        peaks = [int(line.split()[1]) for line in take_calls(lab, index)]
        assert len(peaks) == 4 and max(peaks) < 150_000, "the worker's memory in kB"


def test_a_call_that_fails_halts_the_rollout_with_its_last_line(rollout):
    lab = rollout.lab
    lab.on(1, "touch /etc/fail-drained")

    rollout.install_patch()
    rollout.wait_token("halted node=node1")

    assert "drained has failed: exit code 7" in rollout.status(2)["summary"] and "snapshot" not in rollout.token()
    assert "no snapshot was taken" in rollout.output(1)
    assert take_calls(lab, 1)[-1] == "after-return patch hook-failed off" and not rollout.patched(1) and rollout.in_standby() == []
    lab.on(1, "rm /etc/fail-drained && pcmk-kpatch resume")
    rollout.wait_done()


def test_on_request_apt_upgrades_each_node_while_its_cluster_is_stopped(rollout):
    lab, updates = rollout.lab, Updates(rollout, None)
    offer(lab, 1)
    for index in (1, 2):
        lab.on(index, "dpkg --install /srv/debs/app.deb && rm /var/log/app-inside")
        lab.on(index, ["bash", "-c", DEPENDENTS])
    offer(lab, 2)
    rollout.change(hook="/usr/share/pcmk-kpatch/hooks/apt")
    boots, active = updates.boots(), rollout.active()
    assert "--hook" in updates.request("--yes").stdout

    assert updates.request("--hook", "--yes").ok
    updates.wait_done()

    assert versions(lab) == ["2 installed"] * 2 and updates.boots() == boots and rollout.active() == active
    assert [lab.on(index, ["cat", "/var/log/app-inside"]).stdout for index in (1, 2)] == ["", ""]
    for index in (1, 2):
        assert lab.on(index, "systemctl is-active near far idle").stdout.split() == ["active", "active", "inactive"]
    newest = max(json.loads(lab.on(2, ["pcmk-kpatch", "report", "--json"]).stdout)["rollouts"], key=lambda one: one["began"])
    assert [run["verdict"] for run in newest["runs"]] == ["maintained"] * 2 and lab.fences() == []


def test_after_apt_has_failed_its_node_stays_out_until_the_repair_and_then_reboots(rollout):
    lab, updates = rollout.lab, Updates(rollout, None)
    offer(lab, 3)
    lab.on(1, "touch /etc/app-fails")
    boots = updates.boots()

    assert updates.request("--hook", "--reboot", "--yes", index=2).ok
    lab.wait_until("node1 says what to do", lambda: "update --repair" in updates.told(1), 300)

    assert versions(lab) == ["3 half-configured", "2 installed"] and not lab.on(1, "pgrep -x corosync", check=False).ok
    lab.on(1, "rm /etc/app-fails")
    updates.repair(1)
    updates.wait_done()
    assert versions(lab) == ["3 installed"] * 2 and not set(boots) & set(updates.boots()) and lab.fences() == []


def test_after_a_repair_by_hand_the_commands_that_abort_names_return_the_node(rollout):
    lab, updates = rollout.lab, Updates(rollout, None)
    offer(lab, 4)
    lab.on(1, "touch /etc/app-fails")
    assert updates.request("--hook", "--yes", index=2).ok
    lab.wait_until("node1 says what to do", lambda: "update --repair" in updates.told(1), 300)
    by_hand = "rm /var/lib/pcmk-kpatch/updating && pcs cluster start"

    refused = lab.on(1, ["pcmk-kpatch", "abort"], check=False)

    assert refused.exit_code == 1 and by_hand in refused.stderr and not lab.on(1, "pgrep -x corosync", check=False).ok
    lab.on(1, f"rm /etc/app-fails && dpkg --configure --pending && {by_hand}", timeout=120)
    lab.wait_until("node1 is parked", lambda: lab.online(1) and rollout.token().startswith("parked"), 120)
    lab.on(1, ["pcmk-kpatch", "abort"], timeout=300)
    assert rollout.in_standby() == [] and rollout.token().startswith("halted")
    assert versions(lab) == ["4 installed", "3 installed"] and lab.fences() == []
