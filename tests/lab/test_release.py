"""On real nodes: you can release the token of a node that stays down, and status reports a worker that hangs."""

import pytest

from nodelab import Lab
from rollout import Rollout


@pytest.fixture(autouse=True)
def healed(rollout):
    yield
    rollout.lab.on(1, ["pcs", "property", "set", "stonith-action=reboot"], check=False, timeout=120)
    if 3 not in rollout.lab.running():
        rollout.lab.boot(3)
    rollout.heal()


def pcmk_kpatch(lab: Lab, index: int, *arguments: str):
    return lab.on(index, ["pcmk-kpatch", *arguments], check=False)


def begin_a_long_load(rollout: Rollout, index: int, seconds: int) -> None:
    """Starts a run on that node only. Its load takes this many seconds."""
    rollout.lab.kernel(index, transition=seconds, kpatch__wait=seconds + 10)
    rollout.install_patch(nodes=[index])
    rollout.wait_phase(index, "load")


def test_the_token_of_a_node_that_stays_down_is_released_and_the_node_comes_back_later(rollout):
    lab = rollout.lab
    # The node must stay off, even if the cluster fences it.
    lab.on(1, ["pcs", "property", "set", "stonith-action=off"], timeout=120)
    begin_a_long_load(rollout, 3, 300)
    refused = pcmk_kpatch(lab, 1, "release")
    assert refused.exit_code == 1 and "node3 is in the cluster" in refused.stderr
    refused = pcmk_kpatch(lab, 1, "release", "--confirm", "node3")
    assert refused.exit_code == 1 and "node3 is in the cluster" in refused.stderr

    lab.crash(3)
    lab.wait_until("node3 is down and clean", lambda: any(
        n.get("name") == "node3" and n.get("online") == "false" and n.get("unclean") == "false" for n in lab.crm_mon().findall("nodes/node")), 120)
    status = rollout.status()
    assert "node3 is down during its run" in status["summary"] and "pcmk-kpatch release" in status["what_to_do"], status
    assert rollout.token().startswith("held node=node3")

    released = pcmk_kpatch(lab, 1, "release")
    assert released.exit_code == 0, released.stderr
    assert rollout.token().startswith("halted node=node3") and "released%20by%20root%20on%20node1" in rollout.token()
    status = rollout.status()
    assert "halted, and node3 is down" in status["summary"] and "pcs cluster node remove node3 --skip-offline" in status["what_to_do"], status
    again = pcmk_kpatch(lab, 2, "release")
    assert again.exit_code == 1 and "the rollout is halted" in again.stderr

    # Later, the node comes back.
    halted = rollout.token()
    lab.boot(3)
    lab.wait_until("node3 has finished its run", lambda: lab.online(3) and not lab.on(
        3, "test -e /var/lib/pcmk-kpatch/run.journal", check=False).ok, 240)
    last = lab.on(3, ["cat", "/var/lib/pcmk-kpatch/last.json"]).stdout
    assert '"taken-away"' in last and "its token was taken away" in last, last
    assert rollout.token() == halted, "the node must not change the token any more"
    assert rollout.in_standby() == []
    assert "is quarantined" in last


def stop_worker(lab: Lab, index: int) -> str:
    """Stops the worker of that node, and makes its heartbeat overdue, which would otherwise take many minutes."""
    pid = lab.on(index, ["systemctl", "show", "-p", "MainPID", "--value", "pcmk-kpatch-run"]).stdout.strip()
    lab.on(index, ["kill", "-STOP", pid])
    lab.on(index, "touch -d @$(( $(cut -d. -f1 /proc/uptime) - 5 )) /run/pcmk-kpatch/lock")
    return pid


def test_a_stopped_worker_is_reported_and_continues_as_status_advises(rollout):
    lab = rollout.lab
    begin_a_long_load(rollout, 2, 60)
    rollout.install_patch(nodes=[1])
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
    rollout.wait_token("free", 240)
    rollout.name_next(1)
    lab.wait_until("the runs ended", lambda: rollout.patched(1) and rollout.token() == "free", 240)
    assert rollout.monitor_result(1) == 0


def test_the_worker_can_work_although_it_is_confined(rollout):
    lab = rollout.lab
    begin_a_long_load(rollout, 1, 20)
    shown = lab.on(1, ["systemctl", "show", "pcmk-kpatch-run", "-p",
                       "NoNewPrivileges,RestrictRealtime,LockPersonality,SystemCallArchitectures,"
                       "RestrictAddressFamilies,CapabilityBoundingSet"]).stdout
    for setting in ("NoNewPrivileges=yes", "RestrictRealtime=yes", "LockPersonality=yes", "SystemCallArchitectures=native",
                    "AF_NETLINK", "cap_sys_module"):
        assert setting in shown, shown
    assert "cap_sys_time" not in shown, shown
    # The worker shares the node's mount namespace. Otherwise a file system that a resource unmounts would stay mounted for it.
    pid = lab.on(1, ["systemctl", "show", "-p", "MainPID", "--value", "pcmk-kpatch-run"]).stdout.strip()
    assert lab.on(1, f"readlink /proc/{pid}/ns/mnt").stdout == lab.on(1, "readlink /proc/1/ns/mnt").stdout
    lab.wait_until("the run ended", lambda: rollout.patched(1) and rollout.token() == "free", 180)
