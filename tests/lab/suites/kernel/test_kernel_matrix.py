"""Every kind of patch on a real kernel, with each loader, on a cluster of one node. Each test starts from the same
snapshot: the agent is started, and no patch is installed."""

import os

import pytest

from kernlab import KernLab
from nodelab import held
from rollout_kernel import KernelRollout

pytestmark = pytest.mark.qualify

LOADERS = ["kernel", "kpatch"]

both = pytest.mark.parametrize("loader", LOADERS, indirect=True)
RELEASE = (os.environ.get("PCMK_KPATCH_MATRIX_RELEASE") or "trixie")


@pytest.fixture(scope="module")
def rollout():
    with held(KernLab("kmatrix" + os.environ.get("PCMK_KPATCH_KERNLAB_SUFFIX", ""))) as lab:
        lab.up(nodes=1, release=RELEASE, product=os.environ["PCMK_KPATCH_PRODUCT"])
        rollout = KernelRollout(lab)
        # The soak is only as long as most tests need.
        rollout.define_at_once(retry_delay="1s", soak="6s", transition_timeout="25s", persist="no", probation="0")
        lab.snapshot("defined")
        for loader in LOADERS:
            lab.restore("defined")
            rollout.change(loader=loader)
            rollout.settle()
            lab.snapshot(loader)
        yield rollout


@pytest.fixture
def loader(request):
    return request.param


@pytest.fixture
def node(rollout, loader):
    """The kernel of the node, restored to the snapshot from which every test starts."""
    rollout.lab.restore(loader)
    return rollout.inside[1]


def is_in_service(rollout) -> bool:
    return rollout.in_standby() == [] and rollout.active()["db"][0] == 1


def ended(rollout, verdict: str, token: str) -> dict:
    """Waits until a run has ended with this verdict, and the node is back in service."""
    run = rollout.wait_ended(1, 400)
    assert run["verdict"] == verdict, run["reason"]
    assert rollout.token().startswith(token)
    rollout.lab.wait_until("the node is back in service", lambda: is_in_service(rollout))
    return run


def parked(rollout, verdict: str) -> dict:
    """Waits until the node is parked: it stays drained until you abort the run."""
    rollout.wait_token("parked", 400)
    run = rollout.status()["local_run"]
    assert run["verdict"] == verdict, run["why"]
    assert rollout.in_standby() == ["node1"] and rollout.active()["db"][0] == 0
    return run


@both
def test_a_good_patch_is_in_force(rollout, node):
    rollout.install("first")
    ended(rollout, "patched", "free")
    assert node.state("first") == (True, False)
    assert node.cmdline() == f"patched: {node.modules.name('first')}"
    assert rollout.status()["nodes"][0]["patch"] == node.modules.name("first")


@both
def test_a_newer_patch_is_loaded_over_an_older_one(rollout, node):
    node.insert("first")
    node.wait_patched("first")
    rollout.install("second")
    ended(rollout, "patched", "free")
    assert node.patches() == [node.modules.name("second")]


@both
def test_a_run_waits_for_a_slow_patch_transition(rollout, node):
    # The kernel signals the remaining tasks after 15 attempts, which take at least a second each.
    rollout.change(transition_timeout="240s")
    node.helper("lab_sleepers")
    rollout.install("slow")
    ended(rollout, "patched", "free")
    assert node.state("slow") == (True, False)


@both
def test_a_stalled_patch_transition_is_reversed(rollout, node):
    node.helper("lab_sleepers")
    rollout.install("stalled")
    run = ended(rollout, "stalled", "halted")
    assert node.patches() == [] and not node.has_module("stalled")
    # With both loaders, the run records which task blocked the transition, and in which function.
    assert [line for line in run["evidence"] if line.startswith("not switched: lab_stuck[") and "lab_wait_stuck" in line]


@both
def test_a_transition_that_neither_ends_nor_can_be_reversed_parks_the_node(rollout, node):
    node.helper("lab_sleepers")
    rollout.install("stalled_both")
    parked(rollout, "reversal-stalled")
    assert node.state("stalled_both") == (False, True)


@both
def test_a_warning_after_the_load_parks_the_node(rollout, node):
    rollout.install("warn_soon")
    run = parked(rollout, "unhealthy")
    assert "warn" in run["why"].lower()


@both
def test_an_oops_after_the_load_parks_the_node(rollout, node):
    rollout.install("oops_soon")
    parked(rollout, "unhealthy")


@both
def test_a_warning_in_the_soak_parks_the_node(rollout, node):
    rollout.change(soak="40s")
    rollout.install("warn_later")
    parked(rollout, "unhealthy")


@both
def test_a_refused_patch_changes_nothing(rollout, node):
    rollout.install("no_symbol")
    run = ended(rollout, "load-refused", "halted")
    assert "Invalid parameters" in run["reason"]
    assert node.patches() == [] and not node.has_module("no_symbol")


@both
def test_a_patch_of_a_probed_function_is_refused(rollout, node):
    node.helper("lab_kprobe")
    rollout.install("first")
    run = ended(rollout, "load-refused", "halted")
    assert "busy" in run["reason"]
    assert node.patches() == []


@both
@pytest.mark.parametrize("what", ["panic_at_once", "panic_later"])
def test_a_patch_that_panics_is_quarantined(rollout, node, what):
    lab, boot = rollout.lab, rollout.lab.boot_id(1)
    rollout.change(soak="40s")
    printed = len(lab.console(1))
    # Red Hat's package puts the patch into both folders.
    node.install(what, "/var/lib/kpatch")
    node.on("sync")
    rollout.install(what)
    lab.wait_until("the kernel panics", lambda: "Kernel panic" in lab.console(1)[printed:], 240)
    lab.reset(1)
    lab.wait_until("the node is back", lambda: lab.boot_id(1) not in (None, boot), 240)
    ended(rollout, "node-down", "halted")
    assert node.patches() == []
    assert rollout.status()["quarantined"] == [node.modules.name(what)]
    # Neither kpatch.service nor a new run loads it again.
    node.on(["systemctl", "restart", "kpatch.service"])
    rollout.resume()
    lab.wait_until("the node reports the quarantine", lambda: "patch.quarantined" in rollout.journal(1), 120)
    assert node.patches() == [] and rollout.token() == "free"


@pytest.mark.parametrize("loader", ["kernel"], indirect=True)
def test_a_module_that_is_no_patch_for_this_kernel_is_not_loaded(rollout, node):
    for what, message in {
        "wrong_kernel": "was built for kernel 5",
        "plain": "is a kernel module, but not a live patch",
        "other_name": "is named",
        "compressed": "is compressed (xz)",
    }.items():
        rollout.install(what)
        rollout.lab.wait_until(f"you must act on the node because of {what}", lambda message=message: (
            rollout.monitor_result(1) == 190 and message in node.on(["cat", "/run/pcmk-kpatch/action-required"], check=False).stdout), 240)
    assert node.patches() == [] and rollout.token() == "free" and is_in_service(rollout)
