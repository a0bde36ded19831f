"""Machines with two kernels and a real GRUB: a rollout reboots them into the newer kernel, and loads a patch there."""

import json
import os
from contextlib import contextmanager

import pytest

from campaign import faults
from kernlab import KernLab
from kernlab.modules import ensure_modules
from nodelab import held
from rollout import Observer
from rollout_kernel import RebootRollout

pytestmark = pytest.mark.qualify

RELEASE = "bookworm"
UNBOOTABLE = "Unable to mount root fs"


@contextmanager
def cluster(nodes: int):
    """All nodes run the old kernel without a patch, and the agent is started."""
    with held(KernLab(f"kreboot{nodes}" + os.environ.get("PCMK_KPATCH_KERNLAB_SUFFIX", ""))) as lab:
        lab.up(nodes=nodes, release=RELEASE, grub=True, product=os.environ["PCMK_KPATCH_PRODUCT"], resources=False)
        rollout = RebootRollout(lab)
        for index in rollout.nodes:
            lab.on(index, ["update-grub"], timeout=600)
        rollout.choose(rollout.old)
        rollout.define_at_once(soak="5s", probation="0", reboot="yes", retry_delay="1s")
        yield rollout


@pytest.fixture(scope="module")
def old_modules():
    """Patches for the old kernel. They are built before any machine runs, because both need the processors."""
    return ensure_modules(RELEASE, older=True)


@pytest.fixture(scope="module")
def defined(old_modules):
    with cluster(nodes=3) as rollout:
        rollout.lab.snapshot("defined")
        yield rollout


@pytest.fixture
def rollout(defined):
    """Each test starts with the same cluster."""
    defined.lab.restore("defined")
    defined.lab.wait_until("all nodes are online", lambda: all(defined.lab.online(i) for i in defined.nodes), 240)
    defined.note_beginning()
    assert {defined.running(i) for i in defined.nodes} == {defined.old}
    return defined


def start_new_kernels(rollout):
    with Observer(rollout, interval=3) as observer:
        rollout.install("first")
        rollout.start()
        rollout.lab.wait_until("all nodes run the new kernel with its patch", rollout.is_done, 3600)
    rollout.wait_in_service()
    assert observer.violations == [] and set(observer.holders) == {f"node{i}" for i in rollout.nodes}
    assert rollout.fenced() == []
    assert [rollout.was_shut_down(i) for i in rollout.nodes] == [True] * len(rollout.nodes)
    assert {rollout.default(i) for i in rollout.nodes} == {rollout.new}, "the new kernel was tried once, and is the default now"
    (reported,) = json.loads(rollout.lab.on(1, ["pcmk-kpatch", "report", "--json"], timeout=120).stdout)["rollouts"]
    assert [run["verdict"] for run in reported["runs"]] == ["patched"] * len(rollout.nodes)
    for run in reported["runs"]:
        print(run["node"], {phase["name"]: round(phase["seconds"]) for phase in run["phases"]}, run["down_seconds"])
    # A failover takes some seconds here, and a reboot takes minutes. Both take longer if the host is busy, so the limit
    # is half of the time for which the node was away.
    down = [(seconds, run["away_seconds"]) for run in reported["runs"] for seconds in run["down_seconds"].values()]
    assert down and all(seconds < away / 2 for seconds, away in down), "no service waited until its node was back"


# It comes first, because the other tests keep their three machines running.
def test_both_nodes_of_a_two_node_cluster_go_from_one_patched_kernel_to_the_next(old_modules):
    with cluster(nodes=2) as rollout:
        rollout.note_beginning()
        rollout.patch_old_kernel(old_modules)
        start_new_kernels(rollout)


def test_all_nodes_of_a_cluster_with_sbd_go_from_one_patched_kernel_to_the_next(rollout, old_modules):
    rollout.use_sbd()
    rollout.patch_old_kernel(old_modules)
    start_new_kernels(rollout)
    # Without a fence device, only the cluster knows whether it has fenced a node.
    assert list(rollout.lab.crm_mon().iter("fence_event")) == []


def test_a_kernel_that_panics_at_boot_is_tried_once_and_the_old_one_returns(rollout):
    # A kernel without its initramfs cannot mount the disk.
    rollout.lab.on(2, f"echo >/boot/initrd.img-{rollout.new}; sync")
    rollout.start_only(2)
    rollout.wait_console(2, UNBOOTABLE, 1800)
    # The node has left the cluster in an orderly way, so the cluster does not fence it.
    rollout.lab.reset(2)
    run = rollout.wait_ended(2, 1800)
    assert run["verdict"] == "reboot-failed", run["reason"]
    assert rollout.running(2) == rollout.old and rollout.default(2) == rollout.old
    rollout.wait_in_service()
    assert rollout.token().startswith("halted") and rollout.fenced() == []


def test_a_kernel_without_network_is_tried_once_and_the_old_one_returns(rollout):
    rollout.lab.on(2, f"""mkdir /etc/systemd/system/kernlab-network.service.d
        printf '[Unit]\\nConditionKernelVersion=!{rollout.new}\\n' >/etc/systemd/system/kernlab-network.service.d/broken.conf; sync""")
    rollout.change(confirm_timeout="2min")
    rollout.start_only(2)
    rollout.lab.wait_until("node2 knows that it cannot return",
                           lambda: (run := rollout.status(2)["local_run"]) and run["verdict"] == "reboot-failed", 900)
    assert rollout.running(2) == rollout.new and rollout.token().startswith("held node=node2")
    rollout.lab.on(2, "(sleep 1; systemctl reboot) >/dev/null 2>&1 &")
    run = rollout.wait_ended(2, 900)
    assert run["verdict"] == "reboot-failed", run["reason"]
    assert rollout.running(2) == rollout.default(2) == rollout.old
    rollout.wait_in_service()
    assert rollout.token().startswith("halted") and rollout.fenced() == []


def test_a_run_continues_after_a_power_cut_during_the_shutdown(rollout):
    rollout.install("first", [2])
    # This stops after the cluster software, and resets the machine without writing anything to the disk. An earlier
    # power cut would be a crash to the other nodes, which would fence the node while it boots.
    rollout.lab.on(2, ["systemd-run", "--unit=power-cut", "--remain-after-exit", "--property=Before=corosync.service",
                       "--property=ExecStop=sh -c 'echo b >/proc/sysrq-trigger'", "true"])
    rollout.start_only(2)
    run = rollout.wait_ended(2, 1800)
    assert run["verdict"] == "patched", run["reason"]
    assert rollout.fenced() == []
    assert "sysrq: Resetting" in rollout.lab.console(2)[rollout.console_before[2]:]
    assert rollout.running(2) == rollout.default(2) == rollout.new
    rollout.wait_in_service()


def test_a_power_cut_before_the_reboot_is_requested_halts_the_rollout(rollout):
    with Observer(rollout, interval=3) as observer:
        rollout.start_only(2)
        # Pause the worker, because it requests the reboot in this phase.
        faults.inside(rollout, 2, "hold", "reboot", "900", timeout=930)
        assert rollout.in_standby() == ["node2"]
        rollout.allow_others(2)
        rollout.lab.crash(2)
        run = rollout.wait_ended(2, 1800)
        rollout.wait_in_service()
    assert run["verdict"] == "node-down", run["reason"]
    assert rollout.token().startswith("halted") and set(rollout.fenced()) == {"node2"}
    assert observer.holders == ["node2"] and observer.violations == []


def test_a_power_cut_before_the_node_rejoins_returns_it_with_its_old_kernel(rollout):
    # This resets the machine before corosync starts, but only with the new kernel.
    rollout.lab.on(2, f"""printf '%s\\n' '[Unit]' ConditionKernelVersion={rollout.new} Before=corosync.service \\
        '[Service]' Type=oneshot "ExecStart=/bin/sh -c 'echo b >/proc/sysrq-trigger'" '[Install]' WantedBy=multi-user.target \\
        >/etc/systemd/system/power-cut.service && systemctl enable power-cut && sync""", timeout=120)
    with Observer(rollout, interval=3) as observer:
        rollout.start_only(2)
        rollout.wait_token("held node=node2", 900)
        rollout.allow_others(2)
        run = rollout.wait_ended(2, 1800)
        rollout.wait_in_service()
    assert "sysrq: Resetting" in rollout.lab.console(2)[rollout.console_before[2]:]
    assert run["verdict"] == "reboot-failed", run["reason"]
    assert rollout.running(2) == rollout.default(2) == rollout.old
    assert rollout.token().startswith("halted") and rollout.fenced() == []
    assert observer.holders == ["node2"] and observer.violations == []
