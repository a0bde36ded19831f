"""With the real systemd: a node is only rebooted if it comes back, and only drained if its volumes become free."""

import json

import pytest

from clusters import PARAMETERS, brought_up
from rollout import Rollout
from updates import SignedRepository, Updates, release_of

NEW = "427.13.1"
UNITS = "/etc/systemd/system"
REFUSALS = ("reboot.loader", "reboot.mount", "reboot.managed", "reboot.cluster-blocked", "reboot.cluster-disabled",
            "reboot.changed", "reboot.new-kernel", "reboot.no-way-back", "reboot.twice",
            "reboot.kernel-incomplete", "reboot.unknown", "drain.volume-held", "drain.volume-unknown")

# As in Azure's guide, but shorter.
TIMER = f"""set -e
printf '%s\\n' [Timer] OnBootSec=45 AccuracySec=1 Unit=pacemaker.service [Install] WantedBy=timers.target >{UNITS}/pacemaker.timer
systemctl enable pacemaker.timer
systemctl disable pacemaker corosync
"""

# A unit that is only started by a socket, and has another name than its program.
WEB_SERVER = f"""set -e
printf '%s\\n' [Service] ExecStart=/usr/sbin/httpd >{UNITS}/shop.service
printf '%s\\n' [Socket] ListenStream=/run/shop [Install] WantedBy=sockets.target >{UNITS}/shop.socket
systemctl enable shop.socket
"""


@pytest.fixture(scope="module")
def rollout():
    """Two nodes whose reboot is due, but held."""
    repository = SignedRepository()
    with brought_up(nodes=2) as lab:
        rollout = Rollout(lab)
        repository.add(*repository.kernel(NEW))
        Updates(rollout, repository).prepare()
        lab.on(1, "set -e; pcs resource create shop ocf:heartbeat:apache --disabled; "
                  "pcs resource create data ocf:heartbeat:Filesystem device=/dev/volume directory=/srv/data fstype=tmpfs --disabled; "
                  "pcs constraint location data prefers node1; pcs resource enable data", timeout=120)
        rollout.define(**PARAMETERS)
        lab.on(1, ["pcmk-kpatch", "hold", "--all"])
        for index in rollout.nodes:
            lab.on(index, ["dnf", "-y", "install", f"kernel-{release_of(NEW)}"], timeout=120)
        rollout.change(reboot="yes")
        lab.wait_until("the volume is mounted", lambda: lab.on(1, ["mountpoint", "/srv/data"], check=False).ok and lab.idle())
        yield rollout
    repository.remove()


def refusals(rollout) -> list:
    shown = rollout.lab.on(1, ["pcmk-kpatch", "plan", "--json"], check=False, timeout=180).stdout
    print(shown)
    assert release_of(NEW) in shown
    return [name for name in REFUSALS if name in shown]


def test_a_healthy_node_may_reboot(rollout):
    assert refusals(rollout) == []


@pytest.mark.parametrize("change, undo, refusal", [
    ("sed -i s/timeout=5/timeout=-1/ /boot/grub2/grub.cfg", "cp /usr/lib/lab-rhel/grub.cfg /boot/grub2", "reboot.loader"),
    ("sed -i s/quiet/nocluster/ /boot/grub2/grub.cfg", "cp /usr/lib/lab-rhel/grub.cfg /boot/grub2", "reboot.changed"),
    ("rm /usr/sbin/grub2-probe; printf '#!/bin/sh\\necho lvm' | install /dev/stdin /usr/sbin/grub2-probe",
     "ln -sf /usr/lib/lab-rhel/grub2-probe /usr/sbin", "reboot.no-way-back"),
    ("echo '/dev/sdz1 /mnt xfs defaults' >/etc/fstab", ": >/etc/fstab", "reboot.mount"),
    ("echo 'tmpfs /srv/data tmpfs nofail' >/etc/fstab", ": >/etc/fstab", "reboot.managed"),
    (WEB_SERVER, "systemctl disable shop.socket", "reboot.managed"),
    ("systemctl set-default rescue.target", "systemctl set-default multi-user.target", "reboot.cluster-blocked"),
    ("systemctl mask corosync", "systemctl unmask corosync", "reboot.cluster-blocked"),
    ("echo '}' >>/etc/corosync/corosync.conf", "sed -i '$d' /etc/corosync/corosync.conf", "reboot.cluster-blocked"),
    ("systemctl disable pacemaker && systemctl enable --runtime pacemaker",
     "systemctl disable --runtime pacemaker && systemctl enable pacemaker", "reboot.cluster-disabled"),
    ("systemd-run --unit=holder unshare --mount sleep 600", "systemctl stop holder", "drain.volume-held"),
    ("systemd-run --unit=confined -p PrivateTmp=yes -p ProtectSystem=strict sleep 600", "systemctl stop confined", None),
], ids=["grub", "argument", "lvm", "device", "fstab", "socket", "target", "masked", "corosync", "runtime", "namespace", "confined"])
def test_plan_names_what_is_in_the_way(rollout, change, undo, refusal):
    rollout.lab.on(1, change)
    try:
        assert refusals(rollout) == ([refusal] if refusal else [])
    finally:
        rollout.lab.on(1, undo)


def test_no_reboot_is_due_if_the_menu_is_empty_and_check_says_why(rollout):
    rollout.lab.on(1, ": >/boot/grub2/grub.cfg")
    try:
        plan = json.loads(rollout.lab.on(1, ["pcmk-kpatch", "plan", "--json"], check=False, timeout=180).stdout)
        assert plan["order"] == ["node2"] and "kernel.next-unknown" in rollout.check(1)[1]
    finally:
        rollout.lab.on(1, "cp /usr/lib/lab-rhel/grub.cfg /boot/grub2")


def test_a_cluster_that_a_timer_starts_is_rebooted(rollout):
    lab = rollout.lab
    for index in rollout.nodes:
        lab.on(index, TIMER)
    assert refusals(rollout) == []
    lab.on(1, ["pcmk-kpatch", "hold", "--clear", "--all"])

    def is_rebooted(index: int) -> bool:
        return lab.online(index) and release_of(NEW) in lab.on(index, ["uname", "-r"], check=False).stdout

    lab.wait_until("both nodes run the new kernel", lambda: all(map(is_rebooted, rollout.nodes)), 600, interval=2)
    rollout.wait_token("free")
    assert lab.fences() == [] and rollout.in_standby() == []
    assert all("waiting until a timer starts the cluster" in rollout.journal(index) for index in rollout.nodes)
