"""Runs every command of the documents on a real cluster, exactly as written. The lists below have the exceptions: commands that
another test runs, and commands that cannot run here. A test at the end fails if a command was not run and is not on a list."""

import re
import shlex

import pytest

import documents
from clusters import brought_up, with_pcsd
from nodelab import Lab
from nodelab.places import SOURCE
from rollout import Rollout

# Commands that another test runs: its file, and the command as written in that file.
ELSEWHERE = {
    "pcmk-kpatch release": ("test_runbooks.py", "pcmk-kpatch release"),
    "pcmk-kpatch release --confirm node3": ("test_runbooks.py", "release --confirm node3"),
    "pcs cluster node remove node3 --skip-offline --force": ("test_runbooks.py", "pcs cluster node remove node3 --skip-offline --force"),
    "systemctl enable --now pcmk-kpatch-metrics.timer": ("test_metrics.py", "systemctl start pcmk-kpatch-metrics.timer"),
    "pcmk-kpatch update": ("test_update.py", "updates.request()"),
    "pcmk-kpatch update --security --yes": ("test_update_two_nodes.py", 'request("--security", "--yes")'),
    "pcmk-kpatch update --hook": ("test_hook.py", 'request("--hook", "--yes")'),
    "pcmk-kpatch approve >approved.txt": ("test_approved.py", '["pcmk-kpatch", "approve"]'),
    "pcmk-kpatch expedite": ("test_approved.py", '["pcmk-kpatch", "expedite"]'),
    "pcmk-kpatch update --cancel": ("test_update_two_nodes.py", 'request("--cancel"'),
    "pcmk-kpatch update --at 3d --reason CHG1234": ("test_undo.py", 'ask("--at", "3d"'),
    "pcmk-kpatch update --at 'Sat 22:00-04:00'": ("test_schedule.py", 'ask("--at"'),
    "systemctl enable --now pcmk-kpatch-monthly.timer": ("test_schedule.py", "systemctl enable --now pcmk-kpatch-monthly.timer"),
    "pcmk-kpatch expedite --now": ("test_schedule.py", "pcmk-kpatch expedite --now"),
    "pcmk-kpatch update openssl 'samba*'": ("test_memory.py", 'ask("--cve"'),
    "pcmk-kpatch quarantine --clear openssl openssl-libs": ("test_memory.py", '["left_open"].rpartition'),
    "pcmk-kpatch check --deep": ("test_deep_check.py", '"check", "--deep"'),
    "pcmk-kpatch update --catch-up": ("test_memory.py", "--catch-up"),
    "pcmk-kpatch report --cve CVE-2024-1086": ("test_memory.py", '["pcmk-kpatch", "report", "--cve"'),
    "pcmk-kpatch update --yes --wait --json": ("test_undo.py", 'ask("--yes", "--wait"'),
    "pcmk-kpatch update --undo": ("test_undo.py", "paste_to_do"),
    "pcmk-kpatch update --undo postgresql-server": ("test_undo.py", 'ask("--undo", "app"'),
    "pcmk-kpatch update --repair": ("updates.py", "pcmk-kpatch update --repair"),
    "pcs resource update kpatch patch=package window='daily 02:00-05:00'": ("test_packages.py", "pcs resource update kpatch"),
    "pcs resource create kpatch ocf:pcmk:kpatch patch=package window='daily 02:00-05:00' clone": ("test_runbooks.py", "pcs resource create kpatch"),
}

# Patterns of commands that cannot run on these nodes, and the reason.
NOT_HERE = {
    r"dnf install \./pcmk-kpatch-.*\.rpm": "make check-rpm runs dnf in a separate root",
    r"dnf history( undo NUMBER)?": "these nodes have made no update; the commands are dnf's own",
    r"dnf builddep .*": "tests/package/check-srpm rebuilds the source RPM in a separate root",
    r"crm .*": "test_crmsh.py runs all commands of that section",
    r"dnf remove pcmk-kpatch": "make check-rpm runs dnf in a separate root",
    r"apt install \./pcmk-kpatch_.*\.deb": "make check-deb runs dpkg in a separate root",
    r"zypper install .*": "the nodes have no zypper",
    r"tar -x .* pcmk-kpatch-.*\.tar\.gz && sh .*/install": "make check-archive runs it in a separate root",
    r"dnf .*install .*kpatch-patch = .*": "there is no repository; test_triggers.py installs such a package",
    r"dnf install kernel-.*": "the nodes use the kernel of their host",
    r"chcon -t modules_object_t .*": "the nodes have no SELinux",
    r"pcs stonith sbd (config|enable .*)|pcs property set stonith-watchdog-timeout=.*":
        "the nodes have no watchdog; test_kernel_rollout.py sets up sbd on emulated machines with a watchdog",
    r"pcs host auth qnetd\.example|pcs quorum device add .*": "the lab has no host for a quorum device",
    r"pcs resource (move|clear) cln_SAPHanaCon_RH1_HDB02": "the nodes do not have SAP HANA",
    r"rm .*/PGSQL\.lock|pcs resource cleanup pgsql": "test_postgresql.py runs them on nodes with PostgreSQL",
}


class Typist:
    """Runs commands from the documents, and remembers which ones it has run."""

    def __init__(self, lab: Lab):
        self.lab = lab
        self.typed: set = set()
        self.written = [command.text for command in documents.commands()]

    def type(self, text: str, node: int = 1, codes: tuple = (0,), timeout: float = 120, **instead: str) -> str:
        """Runs a command from the documents. `instead` has the values of its placeholders."""
        assert text in self.written, f"no document has this command: {text}"
        command = text
        for placeholder, value in instead.items():
            assert placeholder in command, placeholder
            command = command.replace(placeholder, value)
        result = self.lab.on(node, command, check=False, timeout=timeout)
        assert result.exit_code in codes, f"{command}: exit code {result.exit_code}: {result.stdout}{result.stderr}"
        self.typed.add(text)
        return result.stdout

    def all(self, pattern: str) -> list:
        """The commands that match the pattern and must still be run, in the order of the documents."""
        return [text for text in dict.fromkeys(self.written) if re.fullmatch(pattern, text) and text not in self.typed and not why_not(text)]


def why_not(text: str):
    """The reason if this file does not run the command, or None."""
    if text in ELSEWHERE:
        return ELSEWHERE[text][0]
    return next((why for pattern, why in NOT_HERE.items() if re.fullmatch(pattern, text)), None)


@pytest.fixture(scope="module")
def rollout():
    with brought_up() as lab:
        yield Rollout(lab)


@pytest.fixture(scope="module")
def typist(rollout):
    return Typist(rollout.lab)


def started(rollout):
    rollout.lab.wait_until("the agent is started on all nodes", lambda: rollout.lab.idle() and rollout.agents() == 3, 120)


def test_it_is_defined_with_pcs(rollout, typist):
    typist.type("pcs resource create kpatch ocf:pcmk:kpatch clone")
    started(rollout)
    assert "drain_timeout" in typist.type("pcs resource describe ocf:pcmk:kpatch")
    assert "ocf:pcmk:kpatch" in typist.type("pcs resource config kpatch-clone").replace("class=ocf provider=pcmk type=kpatch", "ocf:pcmk:kpatch")
    # test_check.py tests the findings.
    assert "Check" in typist.type("pcmk-kpatch check", codes=(0, 1, 2))
    typist.type("pcmk-kpatch resume")
    typist.type("pcmk-kpatch status")


def test_parameters_are_set_as_the_pages_do(rollout, typist):
    lab = rollout.lab
    for index in rollout.nodes:
        folder = lab.disk(index) / "usr/local/sbin"
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "replicas-gate").write_text("#!/bin/sh\n")
        (folder / "replicas-gate").chmod(0o755)
        (folder / "can-write").write_text(documents.programs("your-cluster.md")[0])
        (folder / "can-write").chmod(0o755)
    typist.type("pcmk-kpatch hold --all --until 3d --reason 'quarter end'")
    assert "quarter end" in typist.type("pcmk-kpatch hold")
    assert typist.all("pcs resource update kpatch .*")
    # Disable the agent first, because the cluster would restart it on every node after each change.
    lab.on(1, ["pcs", "resource", "disable", "kpatch-clone"])
    for text in typist.all("pcs resource update kpatch .*"):
        typist.type(text)
        written = lab.on(1, ["cibadmin", "--query", "--scope", "resources"]).stdout
        for setting in shlex.split(text.partition("update kpatch ")[2]):
            name, _, value = setting.partition("=")
            assert not value or name == "op" or f'"{value}"' in written, text
    lab.on(1, ["crm_resource", "--validate", "--resource", "kpatch"])
    # Use short delays. Turn off the check for recent fencing, because the tests reboot nodes.
    lab.on(1, "pcs resource update kpatch window= reboot_window= timezone= blackout= drain= gate_command= drain_timeout= confirm_timeout= retry_delay=1s "
              "hook= approved= min_age= soak=1s probation=0s gates=fencing.recent=off && pcs resource enable kpatch-clone", timeout=120)
    started(rollout)
    typist.type("pcmk-kpatch hold --clear --all")


def test_a_rehearsal(rollout, typist):
    typist.type("pcmk-kpatch plan", codes=(0, 1, 2))
    # Without a terminal, the command cannot ask for confirmation, so it does not start.
    typist.type("pcmk-kpatch rehearse", codes=(1,))
    typist.type("pcmk-kpatch rehearse --node node2", codes=(1,))
    shown = typist.type("pcmk-kpatch rehearse --yes", timeout=300)
    assert len(re.findall(r"^node[123]: +rehearsed, ", shown, re.M)) == 3, shown


def test_it_is_tried_by_hand(rollout, typist):
    typist.type("pcs resource disable kpatch-clone; crm_resource --wait")
    rollout.wait_stopped()
    rollout.install_patch()
    typist.type("pcs resource update kpatch op start timeout=30min")
    typist.type("pcs resource debug-start kpatch --full", timeout=300)
    assert rollout.patched(1)
    typist.type("pcs resource debug-stop kpatch")
    typist.type("pcs resource update kpatch op start timeout=60s")
    # The tests below need nodes that are not patched yet.
    typist.type("pcmk-kpatch hold --all --reason 'new kernel'")
    typist.type("pcs resource enable kpatch-clone")
    rollout.lab.wait_until("the agent is started on all nodes", lambda: rollout.agents(busy=True) == 3, 120)
    assert rollout.token() == "free" and not rollout.patched(3)


def test_a_node_is_patched_and_rebooted_by_hand(rollout, typist):
    lab = rollout.lab
    # The hold of the test before is still in force, so this one is refused. test_remote.py places it.
    typist.type("pcmk-kpatch hold --all --reason 'node4 by hand'", codes=(1,))
    lab.wait_until("no run is under way", lambda: rollout.token() == "free" and lab.idle())
    typist.type("pcs node standby node2")
    typist.type("pcs node standby node4", node4="node2")
    lab.wait_until("node2 is drained", lambda: lab.idle() and "node2" in rollout.in_standby())
    typist.type("crm_mon -1n")
    module = rollout.install_patch()
    typist.type("rm -f /var/lib/kpatch/$(uname -r)/*.ko", node=2)
    for text in typist.all(r"kpatch (load|install) .*"):
        typist.type(text, node=2, **{"kpatch-….ko": module.file_name})
    assert rollout.patched(2)
    typist.type("kpatch list; dmesg | tail", node=2)
    typist.type("journalctl -k -b", node=2)
    boot = lab.on(2, "cat /proc/sys/kernel/random/boot_id").stdout
    # The node may go down before the command returns its exit code.
    typist.type("systemctl reboot", node=2, codes=(0, 255, 137, 143))
    lab.wait_until("node2 has rebooted and is back in the cluster", lambda: 2 in lab.running() and lab.on(
        2, "cat /proc/sys/kernel/random/boot_id", check=False).stdout not in ("", boot) and lab.online(2), 240)
    assert "node2" in rollout.in_standby()
    typist.type("pcs cluster start", node=2)
    typist.type("journalctl -k -b -1", node=2, codes=(0, 1))
    typist.type("pcs node unstandby node2")
    typist.type("pcs node unstandby node4", node4="node2")
    typist.type("pcmk-kpatch hold --clear --all")
    rollout.wait_done()


def test_the_commands_that_look_and_clean_up(rollout, typist):
    lab = rollout.lab
    for text in typist.all(r"(crm_mon|stonith_admin|journalctl|cat|printf) .*"):
        # journalctl may exit with 1 if no line matches.
        typist.type(text, codes=(0, 1) if text.startswith("journalctl PCMK") else (0,))
    assert "allow_stranded" in typist.type("pcmk-kpatch check --explain drain.stranded")
    for text in typist.all(r"pcmk-kpatch report.*"):
        typist.type(text)
    assert "<svg" in lab.on(1, "cat /root/rollout.html").stdout
    assert ".tar.gz" in typist.type("pcmk-kpatch collect")
    # systemctl exits with 3 if a unit is not active, and with 4 if it does not exist.
    typist.type("systemctl status 'pcmk-kpatch-r*'", codes=(0, 3, 4))
    typist.type("pcmk-kpatch quarantine")
    typist.type("pcmk-kpatch quarantine --clear")
    typist.type("pcmk-kpatch resume", codes=(0, 1))
    typist.type("pcmk-kpatch abort", codes=(0, 1))
    assert rollout.token() == "free"
    lab.on(1, "rm /etc/pcmk-kpatch/end-of-life")


def test_an_sos_report_has_our_files_and_no_secret(rollout, typist):
    """Our part of the report has no password of a fence device from the CIB, and no file that others put in our folder."""
    lab = rollout.lab
    lab.on(1, "crm_resource --resource fencing --set-parameter passwd --parameter-value not-to-be-seen && "
              "echo not-to-be-seen >/etc/pcmk-kpatch/somebodys-password", timeout=120)
    for text in typist.all(r"sos report .*"):
        archive = re.search(r"(/\S+/sosreport-\S+\.tar\.\S+)", typist.type(text, timeout=300)).group(1)
        files = lab.on(1, ["tar", "-tf", archive]).stdout
        for wanted in ("sos_extras/pcmk-kpatch/pcmk-kpatch_collect", "crm_mon"):
            assert wanted in files, files
        ours = lab.on(1, f"tar -xOf {archive} --wildcards '*/sos_extras/*'; rm {archive}", timeout=120).stdout
        assert "kpatch_5_14_0" in ours and "phase" in ours and "not-to-be-seen" not in ours, ours
    lab.on(1, "crm_resource --resource fencing --delete-parameter passwd; rm /etc/pcmk-kpatch/somebodys-password", timeout=120)


def test_what_pcs_does_on_all_nodes(rollout, typist):
    lab = rollout.lab
    with_pcsd(lab, *rollout.nodes)
    typist.type("pcs cluster config update totem token=10000")
    typist.type("pcs cluster stop --all", timeout=300)
    typist.type("pcs cluster start --all --wait", timeout=300)
    typist.type("pcs cluster stop --all && pcs quorum update wait_for_all=1; pcs cluster start --all", timeout=300)
    lab.wait_until("all nodes are online again", lambda: all(lab.online(i) for i in rollout.nodes) and lab.idle(), 180)
    started(rollout)


def test_it_is_removed_and_what_is_left_by_hand(rollout, typist):
    lab = rollout.lab
    typist.type("pcs resource disable kpatch-clone")
    typist.type("pcs resource delete kpatch")
    rollout.wait_stopped()
    # The rollout has already ended the standby. The command may therefore exit with 6, because it has nothing to delete.
    for text in typist.all(r"pcs node unstandby node3"):
        typist.type(text, codes=(0, 6))
    typist.type("crm_attribute --node node3 --name kpatch-hold --delete")
    typist.type("cat /sys/kernel/livepatch/*/transition", node=3)
    typist.type("""cibadmin --delete --xpath "//crm_config/cluster_property_set[@id='pcmk-kpatch-properties']\"""")
    assert lab.on(1, ["cibadmin", "--query"]).stdout.count("pcmk-kpatch-token") == 0
    typist.type("rm -rf /var/lib/pcmk-kpatch")


def test_every_command_was_tried_or_is_on_the_list(typist):
    assert typist.all(".*") == [], "run these commands in a test above, or add them to a list with the reason"


def words_of(source: str) -> str:
    """Without quotes and brackets, because a test may write a command as a list."""
    return " ".join(re.sub(r"[\"',\[\]]+", " ", source).split())


def test_the_lists_have_nothing_that_no_document_has(typist):
    assert [text for text in ELSEWHERE if text not in typist.written] == []
    assert [pattern for pattern in NOT_HERE if not any(re.fullmatch(pattern, text) for text in typist.written)] == []
    for file, command in ELSEWHERE.values():
        assert words_of(command) in words_of(next(SOURCE.rglob(file)).read_text()), f"{file} does not run: {command}"
