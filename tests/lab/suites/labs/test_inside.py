"""Commands that run in a tree of packages. They do not change the machine, and an error says why they cannot run."""

import subprocess
import tempfile
from pathlib import Path

from nodelab.command import run
from nodelab.inside import CHECKOUT
from nodelab.rootfs import UNUSED_IN_DEMO, Tree, core_tree, ensure_tree, node_tree

INSIDE = CHECKOUT / "tests/inside"


def inside(*arguments, before=()):
    return subprocess.run([*before, INSIDE, *arguments], capture_output=True, text=True, timeout=600)


def packages_in(tree: Tree) -> set:
    listed = run(["dpkg-query", f"--admindir={ensure_tree(tree)}/var/lib/dpkg", "--show", "--showformat=${Package} "])
    return set(listed.stdout.split())


def test_only_the_nodes_of_the_demo_omit_packages():
    # With Perl or SNMP, make demo downloads more than 150 MB on a machine without a compiler.
    omitted = {*UNUSED_IN_DEMO, "perl", "libsnmp-base"}

    assert omitted & packages_in(core_tree("bookworm")) == set()
    assert omitted <= packages_in(node_tree("bookworm"))


def test_files_and_processes_are_gone_when_the_command_ends():
    ran = inside("core", "sh", "-c", "echo mine >/usr/mine; cat /usr/mine; sleep 12345 & echo; crm_mon --version")
    assert ran.returncode == 0 and ran.stdout.startswith("mine\n\nPacemaker "), ran
    assert not Path("/usr/mine").exists()
    assert inside("core", "ls", "/usr/mine").returncode != 0
    assert subprocess.run(["pgrep", "-f", "sleep 12345"], capture_output=True).returncode == 1


def test_a_shared_folder_may_be_below_tmp():
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:
        ran = inside("core", "touch", f"{folder}/seen", before=("env", f"NUGET_PACKAGES={folder}"))
        assert Path(folder, "seen").exists(), ran


def test_the_exit_code_is_the_commands():
    assert inside("core", "sh", "-c", "exit 7").returncode == 7


def test_the_machines_own_configuration_cannot_be_changed():
    ran = inside("core", "touch", "/etc/apt/mine")
    assert ran.returncode != 0 and "Read-only file system" in ran.stderr


def test_a_machine_without_the_rights_gets_an_advice():
    # This test itself runs in a tree, where the rights are not checked again.
    before = ("env", "--unset=PCMK_KPATCH_INSIDE", "setpriv", "--bounding-set=-sys_admin", "--inh-caps=-sys_admin")
    for arguments in (("--check",), ("core", "true")):
        ran = inside(*arguments, before=before)
        assert ran.returncode == 1 and "docker run --privileged" in ran.stderr, ran


def test_removing_is_refused_while_a_lab_runs():
    # This test itself runs in such a tree.
    ran = inside("--remove")
    assert ran.returncode == 1 and "still running" in ran.stderr


def test_a_folder_that_is_a_mount_point_is_emptied(tmp_path):
    # Without the control groups, because other labs may be running.
    script = 'mount -t tmpfs none /sys/fs/cgroup; mount -t tmpfs none "$PCMK_KPATCH_LAB"; mkdir "$PCMK_KPATCH_LAB/base"; "$@"; ls "$PCMK_KPATCH_LAB"'
    ran = inside("--remove", before=("env", f"PCMK_KPATCH_LAB={tmp_path}", "unshare", "--mount", "sh", "-ec", script, "sh"))
    assert (ran.returncode, ran.stdout, ran.stderr) == (0, "", "")
