"""What the program prevents without a setting: a rollout without permission, a run in a cluster with an error, a patch that
waits unnoticed, or that a reboot loses."""

import pytest

NODES = 2

pytestmark = pytest.mark.usefixtures("healed")


def wait_state(rollout, index, start):
    def state():
        return rollout.lab.on(index, "attrd_updater --query --name kpatch-state", check=False).stdout
    rollout.lab.wait_until(f"node{index} says {start}", lambda: f'value="{start}' in state(), 120)


def assert_nothing_loaded(rollout):
    assert not rollout.in_standby() and not any(rollout.insertions(index) for index in rollout.nodes)


def test_a_resource_that_is_created_again_needs_a_new_permission(rollout):
    lab = rollout.lab
    lab.on(1, "cibadmin --query --xpath \"//clone[@id='kpatch-clone']\" >/root/agent.xml")
    lab.on(1, ["pcs", "resource", "disable", "kpatch-clone"], timeout=120)
    rollout.wait_stopped()
    rollout.install_patch()
    # Faster than any node can notice it.
    lab.on(1, "cibadmin --delete --xml-file /root/agent.xml && cibadmin --create --scope resources --xml-file /root/agent.xml")

    for index in rollout.nodes:
        wait_state(rollout, index, "action-required token.missing")
    assert_nothing_loaded(rollout)
    rollout.resume()
    rollout.wait_done()


def test_an_old_configuration_does_not_end_a_halt(rollout):
    lab = rollout.lab
    lab.on(1, "pcs cluster cib /root/old.xml")
    lab.kernel(1, load="EINVAL")
    rollout.install_patch()
    assert "node=node1" in rollout.wait_token("halted")
    lab.kernel_reset(1)
    loads = [rollout.insertions(index) for index in rollout.nodes]

    lab.on(1, "pcs cluster cib-push /root/old.xml --config", timeout=120)

    assert "without" in lab.wait_until("it is halted again", lambda: "node=node1" in (token := rollout.token()) and token)
    assert [rollout.insertions(index) for index in rollout.nodes] == loads and not rollout.in_standby()
    rollout.resume()
    rollout.wait_done()


def test_an_error_of_check_refuses_a_run_and_an_update(rollout):
    lab = rollout.lab
    try:
        lab.on(1, ["pcs", "resource", "update", "kpatch", "op", "monitor", "interval=5s", "timeout=60s", "on-fail=fence"], timeout=120)
        rollout.change(hook="/bin/true")
        rollout.install_patch()
        for index in rollout.nodes:
            wait_state(rollout, index, "action-required agent.on-fail")
        for command in (["check"], ["update", "--hook", "--yes"]):
            answer = lab.on(2, ["pcmk-kpatch", *command], check=False, timeout=120)
            assert answer.exit_code == 2 and "(agent.on-fail)" in answer.stdout, answer.stdout
        assert_nothing_loaded(rollout)
    finally:
        rollout.change(hook="")
        lab.on(1, ["pcs", "resource", "update", "kpatch", "op", "monitor", "interval=5s", "timeout=60s"], timeout=120)
    rollout.wait_done()


def test_update_shows_the_warnings_of_check_before_it_asks(rollout):
    lab = rollout.lab
    rollout.change(hook="/bin/true")
    lab.on(1, ["pcs", "resource", "meta", "kpatch", "failure-timeout=30s"], timeout=120)
    try:
        lab.wait_until("the cluster is idle", lab.idle)
        answer = lab.on(1, ["pcmk-kpatch", "update", "--hook"], check=False, timeout=120)
        assert "Warning  failure-timeout=30s" in answer.stdout, answer.stdout
    finally:
        lab.on(1, ["pcs", "resource", "meta", "kpatch", "failure-timeout="], timeout=120)
        rollout.change(hook="")


@pytest.mark.parametrize("begin, end", [
    ("pcmk-kpatch hold node2", "pcmk-kpatch hold --clear node2"),
    ("pcs property set maintenance-mode=true", "pcs property set maintenance-mode=false"),
    ("pcs resource disable kpatch-clone --wait", "pcs resource enable kpatch-clone")])
def test_a_patch_that_has_waited_for_two_weeks_is_a_to_do_with_a_notice(rollout, begin, end):
    lab = rollout.lab

    def notices():
        return lab.on(2, "journalctl -b -q -o cat -t pcmk-kpatch | grep -c patch.overdue", check=False).stdout

    lab.on(1, begin, timeout=120)
    try:
        rollout.install_patch(nodes=[2])
        before = int(notices())
        lab.on(2, "systemctl is-active pcmk-kpatch-check.timer && systemctl start pcmk-kpatch-check.service", timeout=120)
        assert "waiting since" not in lab.on(1, ["pcmk-kpatch", "status"], check=False).stdout
        # Each time another day, because the same problem is only reported once.
        lab.on(2, f'sed -i "s/^due [^ ]*/due $(date -u +%FT%TZ -d -{15 + before}days)/" /var/lib/pcmk-kpatch/first-seen')
        for _ in range(2):
            lab.on(2, ["systemctl", "start", "pcmk-kpatch-check.service"], timeout=120)

        status = lab.on(1, ["pcmk-kpatch", "status"], check=False)
        assert status.exit_code == 2 and end in " ".join(status.stdout.split()), status.stdout
        assert int(notices()) == before + 1
    finally:
        lab.on(1, end, timeout=120)
    lab.wait_until("node2 is patched", lambda: rollout.patched(2) and rollout.token() == "free", 240)
    lab.wait_until("nothing is to do", lambda: lab.on(1, ["pcmk-kpatch", "status"], check=False).exit_code == 0)


def test_a_patch_survives_a_reboot_without_kpatch_service(rollout):
    lab = rollout.lab
    for index in rollout.nodes:
        lab.kpatch(index, False)
    assert not lab.on(2, "systemctl daemon-reload; systemctl cat kpatch.service", check=False).ok
    rollout.install_patch()
    rollout.wait_done()
    lab.wait_until("the run has ended", lambda: rollout.phase(2) == "none")
    boot = lab.on(2, "cat /proc/sys/kernel/random/boot_id").stdout
    # No run could load it.
    lab.on(1, ["pcmk-kpatch", "hold", "--all"])

    lab.on(2, ["systemctl", "--no-block", "reboot"])

    lab.wait_until("node2 is back", lambda: lab.on(2, "cat /proc/sys/kernel/random/boot_id").stdout != boot and lab.online(2), 240)
    assert rollout.patched(2) and lab.kernel_calls(2, "insmod")[-1]["active"] == []
    lab.on(1, ["pcmk-kpatch", "hold", "--clear", "--all"])
