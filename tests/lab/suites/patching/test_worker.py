"""The worker as a service of the real systemd: what starts it, what confines it, and what happens if it gets a signal."""

import json
import time

import pytest

from nodelab import Lab
from rollout import TOKEN_PATH, Rollout

NODES = 2

pytestmark = pytest.mark.usefixtures("healed")


@pytest.fixture
def loading(rollout):
    """node2 loads a patch. That ends after the test, and the run with it."""
    lab = rollout.lab
    lab.kernel(2, transition="stall", kpatch__wait="590")
    rollout.install_patch(nodes=[2])
    lab.wait_until("the patch transition has begun", lambda: lab.on(2, f"grep -x 1 /sys/kernel/livepatch/{rollout.module.name}/transition", check=False).ok)
    yield
    finish(rollout)


def finish(rollout: Rollout) -> None:
    rollout.lab.kernel(2, transition="0")
    rollout.lab.wait_until("the run ended", lambda: rollout.patched(2) and rollout.phase(2) == "none", 180)
    assert rollout.insertions(2) == 1 and "node2" not in rollout.in_standby()


def worker(lab: Lab, index: int) -> str:
    return lab.on(index, ["systemctl", "show", "-p", "MainPID", "--value", "pcmk-kpatch-run"]).stdout.strip()


def test_it_is_confined_and_alone_and_keeps_its_package(rollout, loading):
    lab = rollout.lab
    shown = lab.on(2, ["systemctl", "show", "pcmk-kpatch-run", "-p",
                       "NoNewPrivileges,RestrictRealtime,LockPersonality,SystemCallArchitectures,"
                       "RestrictAddressFamilies,CapabilityBoundingSet"]).stdout
    for setting in ("NoNewPrivileges=yes", "RestrictRealtime=yes", "LockPersonality=yes", "SystemCallArchitectures=native",
                    "AF_NETLINK", "cap_sys_module"):
        assert setting in shown, shown
    assert "cap_sys_time" not in shown and "AF_PACKET" not in shown, shown
    # The worker shares the node's mount namespace. Otherwise a file system that a resource unmounts would stay mounted for it.
    assert lab.on(2, f"readlink /proc/{worker(lab, 2)}/ns/mnt").stdout == lab.on(2, "readlink /proc/1/ns/mnt").stdout

    second = lab.on(2, ["pcmk-kpatch", "run"], check=False)
    assert second.exit_code == 1 and "another worker is already running" in second.stderr

    removal = lab.on(2, ["/usr/libexec/pcmk-kpatch/before-removal"], timeout=400, check=False)
    assert removal.exit_code == 1 and "a run is under way on this node (phase load)" in removal.stderr, removal.stderr
    assert "pcmk-kpatch-removed" not in lab.on(2, ["cibadmin", "--query"]).stdout


def test_if_it_is_killed_while_kpatch_waits_the_patch_is_not_loaded_twice(rollout, loading):
    lab = rollout.lab
    killed = worker(lab, 2)

    lab.on(2, ["systemctl", "kill", "-s", "KILL", "pcmk-kpatch-run"])

    lab.wait_until("systemd has started the next worker", lambda: worker(lab, 2) not in (killed, "0"))


def test_a_worker_that_gets_a_signal_is_started_again(rollout):
    lab = rollout.lab
    lab.kernel(2, load="slow:8")
    rollout.install_patch(nodes=[2])
    rollout.wait_phase(2, "load")
    lab.on(2, "kill $(systemctl show --property MainPID --value pcmk-kpatch-run)")
    lab.wait_until("the run ended", lambda: rollout.patched(2) and rollout.token() == "free" and not rollout.in_standby(), 180)
    assert "the next worker continues from here" in rollout.journal(2)
    assert rollout.insertions(2) == 1


def test_a_worker_that_you_stop_during_its_run_is_reported(rollout):
    lab = rollout.lab
    lab.kernel(2, load="slow:8")
    rollout.install_patch(nodes=[2])
    rollout.wait_phase(2, "load")
    lab.on(2, ["systemctl", "stop", "pcmk-kpatch-run"])
    assert "node2: the worker was stopped during its run" in rollout.journal(2)
    assert rollout.status(2)["what_to_do"] == "start the worker: systemctl start pcmk-kpatch-run"
    lab.on(2, ["systemctl", "start", "pcmk-kpatch-run"])
    lab.wait_until("the run ended", lambda: rollout.patched(2) and rollout.token() == "free" and not rollout.in_standby(), 180)
    assert rollout.insertions(2) == 1


def test_a_journal_that_cannot_be_trusted_is_shown(rollout):
    lab = rollout.lab

    def shown():
        # One command damages the journal and shows it, because the agent's next monitor moves it away.
        status = lab.on(1, "echo garbage > /var/lib/pcmk-kpatch/run.journal; pcmk-kpatch status --json", check=False).stdout
        return "damaged" in (json.loads(status)["journal_damaged"] or "")

    lab.wait_until("status shows it", shown, 60)
    # The agent's next monitor starts a worker that moves the journal away, because there is no run.
    lab.wait_until("the journal is moved away", lambda: not lab.on(1, "test -e /var/lib/pcmk-kpatch/run.journal", check=False).ok, 60)


def stop_worker(lab: Lab, index: int) -> str:
    """Stops the worker of that node, and makes its heartbeat overdue, which would otherwise take many minutes."""
    pid = worker(lab, index)
    lab.on(index, ["kill", "-STOP", pid])
    lab.on(index, "touch -d @$(( $(cut -d. -f1 /proc/uptime) - 5 )) /run/pcmk-kpatch/lock")
    return pid


def test_a_stopped_worker_is_reported_and_continues_as_status_advises(rollout, loading):
    lab = rollout.lab
    lab.put_module(1, rollout.module)
    rollout.wait_phase(1, "acquire")
    assert rollout.monitor_result(1) == 0
    # node1 waits for the token, and its agent is started. node2 loads its patch, and the standby has stopped its agent.
    pids = {index: stop_worker(lab, index) for index in (1, 2)}
    assert rollout.monitor_result(1) == 190
    for index, pid in pids.items():
        status = rollout.status(index)
        assert status["summary"] == f"node{index}: the worker is stopped", status
        assert status["what_to_do"] == f"let it continue: kill -CONT {pid}"
    for index, pid in pids.items():
        lab.on(index, ["kill", "-CONT", pid])
    finish(rollout)
    rollout.wait_done()
    assert rollout.monitor_result(1) == 0


@pytest.fixture
def without_monitors(rollout):
    """No monitor of the agent comes during the test."""
    def set_interval(interval: str) -> None:
        rollout.lab.on(1, f"pcs resource update kpatch op monitor interval={interval} timeout=60s", timeout=120)
        rollout.lab.wait_until("the cluster is idle", rollout.lab.idle)
    set_interval("1h")
    yield
    set_interval("5s")


def test_a_rehearsal_begins_without_a_monitor_and_logs_no_error(rollout, without_monitors):
    since = int(time.time())
    report = json.loads(rollout.lab.on(2, ["pcmk-kpatch", "rehearse", "--yes", "--json"], timeout=600).stdout)
    assert report["outcome"] == "rehearsed", report
    for index in rollout.nodes:
        errors = rollout.lab.on(index, ["journalctl", "--no-pager", "-q", "-p", "err", "--since", f"@{since}"]).stdout
        assert "CIB Update failures" not in errors


def test_a_resumed_rollout_begins_without_a_monitor(rollout, without_monitors):
    rollout.lab.on(1, ["cibadmin", "--delete", "--xpath", TOKEN_PATH])
    # Otherwise that change would make the nodes notice the patch.
    rollout.lab.wait_until("no node looks at the change any more", lambda: rollout.lab.idle() and not any(
        rollout.lab.on(index, "systemctl show -p ActiveState pcmk-kpatch-wake pcmk-kpatch-run | grep -v =inactive | grep -q .", check=False).ok
        for index in rollout.nodes))
    rollout.install_patch()
    rollout.lab.on(2, ["pcmk-kpatch", "resume"])
    rollout.wait_done()


def test_an_agent_in_maintenance_mode_is_not_woken(rollout):
    lab = rollout.lab
    lab.on(1, "pcs resource meta kpatch-clone maintenance=true", timeout=120)
    try:
        lab.wait_until("the cluster is idle", lab.idle)
        rollout.install_patch()
        started = "stat -c %y /run/pcmk-kpatch/started-by"
        before = lab.on(1, started).stdout
        lab.on(1, ["systemctl", "start", "pcmk-kpatch-wake.service"])
        assert lab.on(1, started).stdout == before
    finally:
        lab.on(1, "pcs resource meta kpatch-clone maintenance=", timeout=120)
    rollout.wait_done()
