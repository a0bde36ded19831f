"""One machine with a real kernel and RHEL's SELinux rules: a patch is loaded, and is in force again after a reboot."""

import os

import pytest

from kernlab import KernLab
from nodelab import held
from rollout_kernel import KernelRollout


@pytest.fixture(scope="module")
def rollout():
    with held(KernLab("kernel" + os.environ.get("PCMK_KPATCH_KERNLAB_SUFFIX", ""))) as lab:
        lab.up(nodes=1, release="bookworm", product=os.environ["PCMK_KPATCH_PRODUCT"])
        lab.on(1, "systemctl enable --now kernlab-selinux.service")
        yield KernelRollout(lab)


def test_selinux_lets_no_service_load_a_module_where_patches_are_installed(rollout):
    node = rollout.inside[1]
    node.on(f"cp {node.path('first')} /usr/lib/kpatch/")
    result = node.on("systemd-run --quiet --wait --pipe env insmod /usr/lib/kpatch/*.ko", check=False, timeout=300)
    node.on("rm /usr/lib/kpatch/*.ko")
    assert not result.ok and "Permission denied" in result.stderr, result


def test_dotnet_is_told_not_to_spin_in_commands_and_in_services(rollout):
    show = "printenv DOTNET_PROCESSOR_COUNT"
    assert rollout.lab.on(1, f"{show} && systemd-run --quiet --wait --pipe {show}").stdout.split() == ["1", "1"]


def test_a_patch_is_loaded_and_verified_and_survives_a_reboot(rollout):
    lab, node = rollout.lab, rollout.inside[1]
    assert node.cmdline() != f"patched: {node.modules.name('first')}"
    # The agent finds the patch at its start, so nothing waits for its next monitor.
    rollout.install("first")
    rollout.write_resources(soak="5s", probation="0", retry_delay="1s")
    rollout.resume()
    domain = "cat /proc/$(systemctl show --property=MainPID --value pcmk-kpatch-run)/attr/current"
    lab.wait_until("the worker runs in the SELinux domain of a service", lambda: "unconfined_service_t" in node.on(domain, check=False).stdout, 120)
    run = rollout.wait_ended(1, 600)
    assert run["verdict"] == "patched", run["reason"]
    assert node.state("first") == (True, False)
    assert node.cmdline() == f"patched: {node.modules.name('first')}"
    lab.wait_until("the node is back in service", lambda: rollout.in_standby() == [] and rollout.active()["db"][0] == 1, 240)

    # Keep only the copy that is loaded at boot, so that nothing else can load the patch.
    node.on(f"rm -r /usr/lib/kpatch/{node.modules.kernel}")
    before = lab.boot_id(1)
    node.on("sync; (sleep 1; systemctl reboot) >/dev/null 2>&1 &")
    lab.wait_until("the machine answers again", lambda: lab.boot_id(1) not in (None, before), 600)
    node.wait_patched("first", 240)
    assert node.on("cat /sys/fs/selinux/enforce").stdout == "1"
    assert node.cmdline() == f"patched: {node.modules.name('first')}"
