"""Three nodes remember their updates: who is behind, what is bad, and which CVE is fixed. The tests continue each other."""

import json

import pytest

from advisories import advisory
from bad_changes import DIE, cluster

CVE = "CVE-2024-1001"


@pytest.fixture(scope="module")
def three():
    with cluster(nodes=3) as changes:
        repository = changes.repository
        repository.add(repository.program("ssl", 1))
        changes.publish()
        for index in (1, 2, 3):
            changes.lab.on(index, "dnf -y install ssl", timeout=120)
        changes.define(soak="1s", probation="1s", order="node1,node2,node3")
        changes.lab.wait_until("all agents are started", lambda: changes.rollout.agents(busy=True) == 3)
        yield changes


def offer(changes, name: str, version: int, severity: str, cve: str) -> None:
    package = changes.repository.program(name, version)
    changes.repository.advisories.append(advisory(f"RHSA-{name}-{version}", severity, [cve], [package]))
    changes.repository.add(package)
    changes.publish()


def expect_cve(changes, cve: str, name: str, fixed_in: int) -> None:
    """Each node answers for all, and agrees with what rpm says on them."""
    expected = ["fixed" if int(version) >= fixed_in else "open" for version in changes.versions(name)]
    changes.lab.on(1, "dnf -q makecache --refresh", timeout=120)

    def ask():
        result = changes.lab.on(1, ["pcmk-kpatch", "report", "--cve", cve, "--json"], check=False)
        return [node["state"] for node in json.loads(result.stdout)["nodes"]], result.exit_code

    changes.lab.wait_until(f"{cve} is {expected}", lambda: ask() == (expected, 2 if "open" in expected else 0), 60, interval=2)
    print(changes.lab.on(1, ["pcmk-kpatch", "report", "--cve", cve], check=False).stdout)


def events(lab, name: str) -> list:
    return [line for index in (1, 2, 3) for line in lab.on(index, ["journalctl", "-o", "cat", f"PCMK_KPATCH_EVENT={name}"]).stdout.splitlines()]


def test_a_node_in_standby_is_behind_after_a_security_update(three):
    lab = three.lab
    offer(three, "ssl", 2, "Critical", CVE)
    lab.on(1, "pcs node standby node3")
    lab.wait_until("node3 is drained", lambda: three.rollout.agents() == 2 and lab.idle())
    expect_cve(three, CVE, "ssl", 2)
    unknown = three.ask("--cve", "CVE-2024-9999", "--yes")
    assert (unknown["exit_code"], unknown["issues"][0]["id"]) == (2, "update.no-match") and not three.is_requested()

    result = three.ask("--security", "--reason", "CHG 17", "--yes", "--wait", index=3)

    assert (result["exit_code"], result["result"], result["behind"]) == (2, "behind", ["node3"])
    assert result["preview"]["fixes"] == [{"advisory": "RHSA-ssl-2", "severity": "critical", "cves": [CVE]}]
    assert three.versions("ssl") == ["2", "2", "1"] and len(events(lab, "nodes-behind")) == 1
    assert 'pcmk_kpatch_node_behind{node="node3"} 1' in lab.on(1, ["pcmk-kpatch", "metrics"]).stdout
    assert "Behind" in three.text(1).stdout
    report = json.loads(lab.on(2, ["pcmk-kpatch", "report", "--json"]).stdout)
    assert (report["cluster"], report["rollouts"][0]["reason"], report["rollouts"][0]["fixes"][0]["cves"]) == ("lab", "CHG 17", [CVE])
    expect_cve(three, CVE, "ssl", 2)


def test_it_catches_up_alone_although_the_repository_has_moved_on(three):
    lab = three.lab
    three.offer(ssl=3)
    lab.on(1, "pcs node unstandby node3")
    lab.wait_until("To do names the catch-up", lambda: "--catch-up" in (three.status(1)["what_to_do"] or ""))
    previews = [three.ask("--catch-up", index=index)["preview"]["of_nodes"] for index in (1, 3)]
    assert previews[0] == previews[1] and [len(node["packages"]) for node in previews[0]] == [0, 0, 1]
    boots = three.boots()

    three.paste_to_do(1)

    three.wait_whole()
    assert three.versions("ssl") == ["2", "2", "2"] and three.boots()[:2] == boots[:2] and three.status(2)["behind"] == []
    expect_cve(three, CVE, "ssl", 2)


def test_an_update_that_fails_after_its_end_is_taken_back_with_the_pasted_to_do(three):
    lab = three.lab
    offer(three, "app", 2, "Important", "CVE-2024-1002")
    assert three.request("app", "--yes").ok
    three.wait_whole()
    assert (three.versions("app"), three.versions("ssl")) == (["2"] * 3, ["2"] * 3)
    expect_cve(three, "CVE-2024-1002", "app", 2)

    for count in (1, 2):
        lab.wait_until("db runs", lambda: three.runs_on("db") and lab.idle())
        lab.on(three.runs_on("db"), DIE)
        lab.wait_until("db has failed", lambda count=count: f"fail-count={count}" in lab.on(1, "crm_mon -1f").stdout)

    lab.wait_until("you are notified", lambda: events(lab, "change-failing"), 90)
    assert three.text(2).exit_code == 2 and three.versions("app") == ["2"] * 3
    assert "Reopens CVE-2024-1002" in three.paste_to_do(2)
    three.wait_whole()
    assert (three.versions("app"), three.versions("ssl")) == (["1"] * 3, ["2"] * 3) and len(events(lab, "change-failing")) == 1
    expect_cve(three, "CVE-2024-1002", "app", 2)


def test_the_next_update_skips_that_version_until_you_allow_it(three):
    lab = three.lab
    lab.wait_until("status names the CVE", lambda: "CVE-2024-1002" in (three.status(3)["left_open"] or ""))
    assert "app 2-1" in lab.on(3, ["pcmk-kpatch", "quarantine"]).stdout

    preview = three.ask("--yes", index=2)["preview"]

    assert [(one["name"], one["version"]) for one in preview["skipped"]] == [("app", "2-1")]
    three.wait_whole()
    assert (three.versions("app"), three.versions("ssl")) == (["1"] * 3, ["3"] * 3)
    expect_cve(three, "CVE-2024-1002", "app", 2)
    lab.on(1, three.status(1)["left_open"].rpartition(": ")[2])
    assert [one["name"] for one in three.ask(index=3)["preview"]["packages"]] == ["app"]


def test_a_withdrawn_update_does_not_return_with_a_backup_of_the_configuration(three):
    lab = three.lab
    lab.on(1, "pcmk-kpatch hold --all")
    assert three.request("--yes").ok
    lab.on(1, "cibadmin --query --scope configuration | grep -v '\"kpatch-hold\"' >/root/backup.xml")
    assert three.request("--cancel").ok
    boots = three.boots()

    lab.on(1, "cibadmin --replace --scope configuration --xml-file /root/backup.xml")

    lab.wait_until("the request is gone again", lambda: not three.is_requested(), 60)
    three.wait_whole()
    assert three.boots() == boots and three.versions("app") == ["1"] * 3
    assert [one["withdrawn_by"] for one in json.loads(lab.on(2, ["pcmk-kpatch", "report", "--json"]).stdout)["withdrawals"]] == ["root"]


def test_a_patch_with_which_the_kernel_panics_twice_is_not_loaded_at_the_boot_of_any_node(three):
    lab, rollout = three.lab, three.rollout
    three.define(soak="1s", probation="1s", drain="none")
    patch = three.install_patch()
    rollout.wait_done()

    for _ in range(2):
        lab.wait_until("node3 has noted its patch", lambda: lab.on(3, f"grep {patch.name} /var/lib/pcmk-kpatch/boot && "
                       "test ! -e /var/lib/pcmk-kpatch/probation && systemctl is-active pcmk-kpatch-boot", check=False).ok)
        lab.on(3, "sleep 1; mkdir -p /var/crash/node3 && touch /var/crash/node3/vmcore")
        boots = three.boots()
        lab.crash(3)
        lab.wait_until("node3 is back", lambda boots=boots: three.boots()[2] != boots[2] and lab.online(3) and rollout.agents() == 3, 240)

    assert not rollout.patched(3)
    lab.wait_until("node1 has set it aside", lambda: lab.on(1, "ls /var/lib/kpatch/*/*.quarantined", check=False).ok, 35)
    lab.wait_until("you are notified", lambda: any("crashed twice" in line for line in events(lab, "change-failing")))
    boots = three.boots()
    lab.on(1, ["systemctl", "--no-block", "reboot"])
    lab.wait_until("node1 is back", lambda: three.boots()[0] != boots[0] and lab.online(1) and rollout.agents() == 3, 240)
    assert not lab.on(1, "test -e /var/lib/pcmk-kpatch/crashes", check=False).ok
    assert not rollout.patched(1) and rollout.patched(2)
