"""`check --deep` on a node with RHEL's habits, our RPM and the real kpatch utility. The resource only exists at the end."""

import shutil

import pytest

from clusters import PARAMETERS, brought_up
from deep_check import plant_and_find_faults, prove, with_state
from packages import build_product
from rhel import give_real_kpatch
from rollout import Rollout
from updates import SignedRepository, Updates

PLUGIN = "/usr/lib/python3/dist-packages/dnf-plugins/ours.py"
STATE = "rpm --query --all | sort; cat /boot/grub2/grubenv; ls /sys/kernel/livepatch; cibadmin --query --scope configuration"


@pytest.fixture(scope="module")
def rollout():
    repository = SignedRepository()
    with brought_up(nodes=2, resources=False) as lab:
        rollout = Rollout(lab)
        repository.add(repository.program("app", 2), repository.patch(Updates.KERNEL)[1], *repository.kernel("362.13.1"))
        Updates(rollout, repository).prepare(repository.program("app", 1))
        give_real_kpatch(lab.disk(1))
        shutil.copy(build_product(repository.scratch), lab.disk(1) / "root/product.rpm")
        lab.on(1, ["rpm", "--upgrade", "--nodeps", "/root/product.rpm"], timeout=180)
        yield rollout
    repository.remove()


def test_a_healthy_node_passes_and_nothing_changes(rollout):
    lab = rollout.lab
    before = lab.on(1, STATE).stdout
    proofs = prove(lab)
    assert with_state(proofs, "failed") == set() and with_state(proofs, "not-tried") == {"selinux", "denials"}
    assert proofs["plan"]["why"].endswith(": 1 package")
    assert lab.on(1, STATE).stdout == before


def test_five_faults_are_named(rollout):
    plant_and_find_faults(rollout.lab)


def test_what_a_plugin_prints_is_shown_but_not_in_the_record(rollout):
    lab = rollout.lab
    lab.on(1, f"cat >{PLUGIN}", stdin="raise ValueError('hunter2')\n")
    try:
        proofs = prove(lab)
        shown = lab.on(1, ["pcmk-kpatch", "check", "--deep"], check=False, timeout=420).stdout
    finally:
        lab.on(1, ["rm", PLUGIN])
    print(shown)
    assert with_state(proofs, "failed") == {"dnf"} and "hunter2" not in str(proofs)
    assert "hunter2" in shown and all(f"\n{name} " in f"\n{shown}" for name in proofs)


def test_the_program_in_notify_must_take_the_notice(rollout):
    lab = rollout.lab
    for index in rollout.nodes:
        lab.on(index, "install /dev/stdin /usr/local/sbin/tell", stdin='#!/bin/sh\necho "$PCMK_KPATCH_EVENT" >>/root/told; test ! -e /root/down\n')
    rollout.define(**PARAMETERS, notify="/usr/local/sbin/tell")
    assert prove(lab)["notice"]["state"] == "proven" and "notice-tried" in lab.on(1, ["cat", "/root/told"]).stdout
    lab.on(1, ["touch", "/root/down"])
    assert with_state(prove(lab), "failed") == {"notice"}
