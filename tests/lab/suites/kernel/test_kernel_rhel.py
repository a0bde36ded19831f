"""Machines with real GRUB, SELinux and RHEL's habits: `check --deep`, and an update whose kernel panics."""

import pytest

from deep_check import plant_and_find_faults, prove, with_state
from packages import build_product
from rollout_rpms import build_packages, with_old_kernel

pytestmark = pytest.mark.qualify

# Only the initramfs of the next kernel gets it. With the first line, the machine then resets itself, as after kdump.
PANIC = """
set -e
mkdir /usr/lib/dracut/modules.d/99panic
cd /usr/lib/dracut/modules.d/99panic
printf '%s\\n' 'echo 1 >/proc/sys/kernel/panic' 'echo c >/proc/sysrq-trigger' >panic.sh
echo 'install() { inst_hook cmdline 00 "$moddir/panic.sh"; }' >module-setup.sh
chmod +x *.sh
echo 'force_add_dracutmodules+=" panic "' >/etc/dracut.conf.d/panic.conf
"""


@pytest.fixture(scope="module")
def rollout(tmp_path_factory):
    packages = build_packages(tmp_path_factory.mktemp("packages"), offers_old_patch=True)
    with with_old_kernel("krhel", packages) as rollout:
        rollout.lab.put(1, build_product(tmp_path_factory.mktemp("product")), "/root/product.rpm")
        rollout.lab.on(1, "rpm --upgrade --nodeps /root/product.rpm && systemctl enable --now kernlab-selinux.service", timeout=600)
        yield rollout


def test_each_assumption_is_proven(rollout):
    proofs = prove(rollout.lab)
    assert with_state(proofs, "proven") == set(proofs)


def test_five_faults_are_named(rollout):
    plant_and_find_faults(rollout.lab)


def test_a_node_returns_with_its_old_kernel_if_that_of_an_update_panics(rollout):
    lab = rollout.lab
    for index in rollout.nodes:
        lab.on(index, PANIC)
    rollout.change(order="node2 node1")

    shown = lab.on(1, ["pcmk-kpatch", "update", "--yes"], timeout=900).stdout
    print(shown)
    rollout.wait_console(2, "Kernel panic", 1800)
    lab.wait_until("the rollout is halted", lambda: rollout.token().startswith("halted"), 1200, interval=10)
    rollout.wait_in_service()

    assert "reboot.no-way-back" not in shown and rollout.last_run(2)["verdict"] == "reboot-failed"
    assert [rollout.running(index) for index in rollout.nodes] == [rollout.old] * 2 and rollout.default(2) == rollout.old
    assert lab.fences() == []
