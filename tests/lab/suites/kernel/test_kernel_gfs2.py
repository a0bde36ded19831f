"""Three emulated machines that share a GFS2 on a volume group, as docs/dev/gfs2.md defines it, with a writer on every node.

The tests show how the writers are affected by a drain, by an unmanaged lockspace, and by a node that crashes. Snapshots
do not include shared disks, so each test must leave a working cluster to the next one."""

import json
import os
import re
import time

import pytest

from kernlab import KernLab
from nodelab import held
from rollout import Observer
from rollout_shared import OTHER, OTHER_POINT, WRITER_PID, SharedRollout
from test_kernel_rollout import boots, fenced, wait_back

pytestmark = pytest.mark.qualify

RELEASE = os.environ.get("PCMK_KPATCH_GFS2_RELEASE") or "bookworm"
UNMANAGED = "no cluster resource on node2 manages it"

# The agent's next stop sends its signal to the second thread of dlm_controld, so the main thread misses it.
KILLALL = """#!/bin/sh
[ "$*" = "-TERM dlm_controld" ] || exec /usr/bin/killall "$@"
rm "$0"
daemon=$(pgrep --oldest --exact dlm_controld)
kill -TERM $(ls /proc/$daemon/task | grep -vx $daemon)
"""


@pytest.fixture(scope="module")
def rollout():
    with held(KernLab("kgfs" + os.environ.get("PCMK_KPATCH_KERNLAB_SUFFIX", ""))) as lab:
        lab.up(nodes=3, release=RELEASE, product=os.environ["PCMK_KPATCH_PRODUCT"], resources=False, shared=True)
        rollout = SharedRollout(lab)
        rollout.define_at_once(monitor="15s", retry_delay="1s", soak="10s", transition_timeout="60s", confirm_timeout="10min", drain_timeout="10min",
                               probation="0s", loader="kernel")
        rollout.define_storage(RELEASE)
        yield rollout


@pytest.fixture(autouse=True)
def whole(rollout):
    # If an earlier test failed during a run, that run may still halt the rollout.
    rollout.lab.wait_until("no run holds the token", lambda: not rollout.token().startswith("held"), 300)
    assert not rollout.token().startswith(("halted", "parked")), "an earlier test has left the rollout stopped"
    rollout.fenced_before = len(rollout.lab.fences())
    rollout.wait_writing()
    yield
    rollout.check_files()


def waits(rollout, since: dict, without: int = 0) -> dict:
    return {index: round(rollout.longest_wait(index, since[index]), 1) for index in rollout.nodes if index != without}


def clocks(rollout) -> dict:
    return {index: rollout.clock(index) for index in rollout.nodes}


def mount(rollout, index: int) -> None:
    rollout.lab.on(index, f"mount -t gfs2 {OTHER} {OTHER_POINT}", timeout=120)


def umount(rollout, index: int) -> None:
    rollout.lab.on(index, f"umount {OTHER_POINT}", timeout=120)


def wait_until_patched(rollout, index: int, timeout: float) -> None:
    """Waits until the node is patched, and the token is free. Fails at once if the rollout halts."""
    def is_done() -> bool:
        is_patched, token = rollout.patched(index), rollout.token()
        assert not token.startswith("halted"), token
        return is_patched and token == "free"
    rollout.lab.wait_until(f"node{index} is patched", is_done, timeout, interval=10)


def test_it_is_defined_as_check_wants_it(rollout):
    found = rollout.check()[1]
    assert [name for name in found if name.startswith("storage.")] == []
    assert sorted(rollout.locks(1)) == ["data", "lvm_global", "lvm_shared"]


def test_a_rollout_succeeds_and_no_writer_fails(rollout):
    before, since, failed = boots(rollout), clocks(rollout), rollout.failed_operations()
    with Observer(rollout, interval=3) as observer:
        rollout.install("first")
        for index in rollout.nodes:
            wait_until_patched(rollout, index, 1200)
        rollout.wait_done()
    rollout.wait_writing()
    assert observer.violations == [] and set(observer.holders) == {"node1", "node2", "node3"}
    assert fenced(rollout) == [] and boots(rollout) == before
    assert rollout.errors() == {} and rollout.failed_operations() == failed
    assert rollout.check_files() > 0
    (reported,) = json.loads(rollout.lab.on(1, ["pcmk-kpatch", "report", "--json"], timeout=120).stdout)["rollouts"]
    # The DLM of bookworm's kernel often warns when a node leaves, but not always. The runs must succeed in both cases.
    warned = {index: warnings(rollout, index) for index in rollout.nodes}
    for run in reported["runs"]:
        phases = {phase["name"]: round(phase["seconds"], 1) for phase in run["phases"]}
        print(f"{run['node']}: {run['verdict']}, {phases}; kernel: {warned[int(run['node'][4:])]}")
        # A file system that the cluster itself unmounts must not abort the drain.
        assert "(dlm.unmanaged)" not in rollout.journal(int(run["node"][4:]))
    print(f"longest wait for a write, in seconds: {waits(rollout, since)}")


def warnings(rollout, index: int) -> str:
    """The warnings of the DLM in that kernel since its boot."""
    return " ".join(rollout.lab.on(index, "dmesg | grep -a -m 1 -o 'field-spanning write.*'", check=False).stdout.split())


def refusals(rollout) -> int:
    """How often node2 has refused a run since its boot, because of an unmanaged lockspace."""
    return rollout.journal(2).count("dlm.unmanaged")


def test_a_file_system_mounted_by_hand_prevents_a_run(rollout):
    mount(rollout, 2)
    try:
        before, journal_length = refusals(rollout), len(rollout.journal(2))
        rollout.install("second", [2])
        rollout.lab.wait_until("the run is refused", lambda: refusals(rollout) > before, 600)
        shown = rollout.lab.on(2, ["pcmk-kpatch", "plan"], check=False, timeout=120).stdout
        assert f"the lockspace other (gfs2 of {OTHER} on {OTHER_POINT}) is in use here, but {UNMANAGED}" in " ".join(shown.split()), shown
        assert f"umount {OTHER_POINT}" in shown
        assert rollout.in_standby() == [] and fenced(rollout) == []
        assert "putting node2 in standby" not in rollout.journal(2)[journal_length:]
        # The node soon tries again, and holds the token for a moment.
        rollout.lab.wait_until("the token is free", lambda: rollout.token() == "free", 240)
    finally:
        umount(rollout, 2)
    wait_until_patched(rollout, 2, 600)
    assert fenced(rollout) == []


def test_a_file_system_mounted_just_before_the_standby_is_noticed(rollout):
    """The administrator's own gate command mounts it, because that is the last check."""
    rollout.lab.on(2, "printf '#!/bin/sh\\nmountpoint -q {0} || systemd-run --quiet --wait mount -t gfs2 {1} {0}\\n' >/usr/local/sbin/mounts && "
                      "chmod 755 /usr/local/sbin/mounts".format(OTHER_POINT, OTHER))
    rollout.change(gate_command="/usr/local/sbin/mounts")
    rollout.settle()
    try:
        with Observer(rollout, interval=1) as observer:
            before, journal_length = refusals(rollout), len(rollout.journal(2))
            rollout.install("instant", [2])
            rollout.lab.wait_until("the run is refused", lambda: refusals(rollout) > before, 600)
            rollout.lab.wait_until("the token is free", lambda: rollout.token() == "free", 120)
        assert observer.violations == [] and rollout.in_standby() == [] and "putting node2 in standby" not in rollout.journal(2)[journal_length:]
    finally:
        rollout.change(gate_command="")
        umount(rollout, 2)
    wait_until_patched(rollout, 2, 600)
    assert fenced(rollout) == []


def start_paused_drain(rollout, patch: str) -> None:
    """Installs the patch on node2, and waits for its drain. The storage does not stop before continue_drain()."""
    # The agent waits for the paused writer during two thirds of its stop timeout.
    rollout.lab.on(2, f"kill -STOP $(cat {WRITER_PID})")
    rollout.install(patch, [2])
    rollout.lab.on(2, "until pgrep -f '/anything stop$'; do sleep 2; done", timeout=600)


def continue_drain(rollout) -> None:
    rollout.lab.on(2, f"kill -CONT $(cat {WRITER_PID})")


def wait_for_advice(rollout, journal_length: int) -> str:
    """Waits until the run on node2 names a command to type after the umount, and returns it."""
    return rollout.lab.wait_until(
        "the run says what to do",
        lambda: re.search("When the lockspace is gone, run: (.*)", rollout.journal(2)[journal_length:]), 240)[1]


def test_a_file_system_mounted_during_the_drain_ends_it_before_dlm_stops(rollout):
    lab, before, journal_length = rollout.lab, boots(rollout), len(rollout.journal(2))
    daemon = lab.on(2, "pidof dlm_controld").stdout
    start_paused_drain(rollout, "later1")
    mount(rollout, 2)
    advice = wait_for_advice(rollout, journal_length)
    run = run_in(rollout.token())
    continue_drain(rollout)
    lab.wait_until("the run has released the token", lambda: run not in rollout.token(), 600)
    # The cluster is not stopping the daemon, so the command must do nothing. The mount still prevents the next drain.
    assert lab.on(2, advice, check=False, timeout=120).exit_code == 1
    assert lab.on(2, "pidof dlm_controld").stdout == daemon
    umount(rollout, 2)
    wait_until_patched(rollout, 2, 900)
    assert fenced(rollout) == [] and boots(rollout) == before


def end_helper(rollout) -> None:
    """Ends the helper process of dlm_controld on node2."""
    rollout.lab.on(2, "pkill --parent $(pgrep --oldest --exact dlm_controld)")


def test_if_dlm_has_refused_to_stop_the_named_commands_prevent_the_fence(rollout):
    lab, before, journal_length = rollout.lab, boots(rollout), len(rollout.journal(2))
    log = f"journalctl --identifier=dlm_controld --since=@{int(rollout.clock(2))}"
    # The agent's killall also ends the daemon's helper process. If the daemon notices that first, it exits instead of
    # refusing (docs/dev/gfs2.md). So end the helper now.
    end_helper(rollout)
    start_paused_drain(rollout, "later2")
    lab.on(2, "systemctl kill --kill-who=main --signal=STOP pcmk-kpatch-run.service")
    mount(rollout, 2)
    continue_drain(rollout)
    lab.on(2, f"until {log} | grep -q 'shutdown ignored'; do sleep 2; done", timeout=240)
    lab.on(2, "systemctl kill --kill-who=main --signal=CONT pcmk-kpatch-run.service")
    advice = wait_for_advice(rollout, journal_length)
    umount(rollout, 2)
    lab.on(2, advice, timeout=120)
    wait_until_patched(rollout, 2, 900)
    assert fenced(rollout) == [] and boots(rollout) == before


def test_a_lock_daemon_that_misses_the_signal_to_stop_causes_no_fence(rollout):
    lab, before = rollout.lab, boots(rollout)
    # The real killall ends the helper, too. Otherwise its next report would wake the daemon.
    end_helper(rollout)
    lab.on(2, "install /dev/stdin /usr/local/sbin/killall", stdin=KILLALL)
    rollout.install("later3", [2])
    wait_until_patched(rollout, 2, 900)
    assert not lab.on(2, "test -e /usr/local/sbin/killall", check=False).ok, "the agent has not used this killall"
    assert fenced(rollout) == [] and boots(rollout) == before


def forget(rollout) -> None:
    """Removes all live patches from all kernels and disks, so that a test can install any patch."""
    for index, inside in rollout.inside.items():
        rollout.lab.on(index, "rm -f /usr/lib/kpatch/*/* /var/lib/kpatch/*/*")
        # The kernel allows only one transition at a time.
        for name in inside.patches():
            rollout.lab.on(index, f"echo 0 >/sys/kernel/livepatch/{name}/enabled")
            rollout.lab.wait_until(f"{name} is gone", lambda: name not in inside.patches(), 60)
        rollout.lab.on(index, "for module in $(ls -d /sys/module/kpatch_*); do rmmod ${module##*/}; done")


def test_a_warning_of_the_patched_code_counts_although_dlm_warned_before(rollout):
    """The node stays parked until you abort the run. Meanwhile it holds no lock that other nodes could wait for."""
    forget(rollout)
    rollout.change(soak="60s")
    rollout.settle()
    rollout.install("warn_later", [2])
    rollout.wait_token("parked", 900)
    assert rollout.status(2)["local_run"]["verdict"] == "unhealthy" and rollout.in_standby() == ["node2"] and rollout.locks(2) == []
    print(f"kernel: {warnings(rollout, 2)}")
    rollout.lab.on(2, ["pcmk-kpatch", "abort"], timeout=600)
    rollout.wait_token("halted", 600)
    rollout.wait_writing(600)
    assert rollout.in_standby() == [] and fenced(rollout) == []
    resume_without_the_patch(rollout, 2)
    rollout.change(soak="10s")


def resume_without_the_patch(rollout, index: int) -> None:
    """Removes the bad patch and its quarantine, and resumes the rollout."""
    forget(rollout)
    rollout.lab.on(index, ["pcmk-kpatch", "quarantine", "--clear"])
    rollout.resume()


def count_panics(rollout, index: int) -> int:
    """How often that machine's kernel has panicked. A machine that does not answer may only be slow."""
    return rollout.lab.console(index).count("Kernel panic")


def run_in(token: str) -> str:
    """The id of the run in a token."""
    return token.split("run=")[1].split()[0]


def ended(rollout, index: int, run: str) -> dict:
    """Waits for the end of that run, and returns it."""
    return rollout.lab.wait_until(f"run {run} has ended", lambda: (last := rollout.last_run(index)) and last["id"] == run and last, 900)


def halting(rollout, index: int) -> dict:
    """Waits until a run halts the rollout and ends, and returns it."""
    return ended(rollout, index, run_in(rollout.wait_token("halted", 600)))


def panic(rollout, drain: str) -> dict:
    """A node panics while it loads its patch. Returns the longest wait for a write on each other node, in seconds."""
    forget(rollout)
    rollout.change(drain=drain, gates="dlm.drain=warn" if drain == "none" else "")
    rollout.settle()
    rollout.fenced_before = len(rollout.lab.fences())
    since, before, panics = clocks(rollout), boots(rollout), {index: count_panics(rollout, index) for index in rollout.nodes}
    rollout.install("panic_at_once")
    # It may not be the first node that had the token, because a run is refused if the cluster is not idle in time.
    (first,) = rollout.lab.wait_until("a node panics", lambda: [i for i in rollout.nodes if count_panics(rollout, i) > panics[i]], 1000)
    down = time.monotonic()
    wait_back(rollout, first, before)
    assert halting(rollout, first)["verdict"] == "node-down" and rollout.inside[first].patches() == []
    rollout.wait_writing(600)
    took = round(time.monotonic() - down)
    assert set(fenced(rollout)) == {f"node{first}"}
    assert rollout.errors() == {}
    rollout.check_files()
    found = waits(rollout, since, without=first)
    print(f"drain={drain}: node{first} panicked, and wrote again after {took} s; longest wait for a write on other nodes, in seconds: {found}")
    # Resume first. A change restarts the agent on all nodes, and the product's tools may then answer too late.
    resume_without_the_patch(rollout, first)
    rollout.change(drain="", gates="")
    return found


def test_a_panic_without_a_drain_halts_the_rollout(rollout):
    """A drained node holds no locks, so the other nodes do not have to wait for them."""
    drained = panic(rollout, "standby")
    undrained = panic(rollout, "none")
    assert max(drained.values()) < max(undrained.values())


def test_a_lock_daemon_that_dies_on_another_node_in_a_run(rollout):
    """The other nodes fence the node of the daemon. The run waits, and then returns its own node to service."""
    lab, before = rollout.lab, boots(rollout)
    forget(rollout)
    rollout.change(soak="60s")
    rollout.settle()
    rollout.install("second", [2])
    rollout.wait_phase(2, "soak", timeout=600)
    run = run_in(rollout.token())
    lab.on(3, "killall -9 dlm_controld", check=False)
    wait_back(rollout, 3, before)
    assert set(fenced(rollout)) == {"node3"} and lab.boot_id(2) == before[2]
    assert ended(rollout, 2, run)["verdict"] == "patched"
    rollout.wait_writing(600)
    assert rollout.in_standby() == []
    rollout.change(soak="10s")
    assert rollout.patched(2) and rollout.token() == "free"
    assert rollout.errors().get(2) is None


def test_a_lock_daemon_that_dies_in_the_drain_of_its_node(rollout):
    """The other nodes fence the node, and its run halts the rollout."""
    lab, before = rollout.lab, boots(rollout)
    forget(rollout)
    rollout.settle()
    start_paused_drain(rollout, "first")
    lab.on(2, "killall -9 dlm_controld")
    wait_back(rollout, 2, before)
    assert set(fenced(rollout)) == {"node2"}
    assert halting(rollout, 2)["verdict"] == "node-down" and rollout.in_standby() == []
    rollout.wait_writing(600)
    lab.on(2, ["pcmk-kpatch", "quarantine", "--clear"])
    rollout.resume()
    wait_until_patched(rollout, 2, 600)
