"""The node lab itself: the functions that all other tests rely on."""

import ctypes
import io
import os
import struct
import subprocess
from contextlib import contextmanager
from pathlib import Path
from types import SimpleNamespace

import pytest

from nodelab import Lab, LabError, product
from nodelab.kernel import ERRORS
from nodelab.process import ProcessId
from nodelab.rootfs import releases_of

RELEASE = os.uname().release
FOLDER = f"/usr/lib/kpatch/{RELEASE}"
OLD, NEW = "kpatch-5_14_0-362_8_1-1-3", "kpatch-5_14_0-362_8_1-1-10"
OLD_NAME, NEW_NAME = OLD.replace("-", "_"), NEW.replace("-", "_")

MESSAGES = {
    "EBUSY": "Device or resource busy", "EINVAL": "Invalid parameters", "ENOEXEC": "Invalid module format",
    "EEXIST": "File exists", "EKEYREJECTED": "Key was rejected by service", "ENOKEY": "Required key not available",
    "ENOENT": "Unknown symbol in module", "EPERM": "Operation not permitted",
}

# The events of inotify(7) that change a file.
CHANGES = {0x2: "written", 0x4: "attributes", 0x40: "moved away", 0x80: "moved here", 0x100: "created", 0x200: "deleted"}


def boot_id(lab, node):
    return lab.on(node, "cat /proc/sys/kernel/random/boot_id").stdout.strip()


def patches(lab, node):
    """{patch: (enabled, transition)} as the node's kernel shows them."""
    read = "cd /sys/kernel/livepatch; for p in *; do echo $p $(cat $p/enabled $p/transition 2>/dev/null); done"
    # A patch without values was removed while it was read.
    lines = [line.split() for line in lab.on(node, read).stdout.splitlines()]
    return {fields[0]: (fields[1], fields[2]) for fields in lines if len(fields) == 3}


def taint(lab, node):
    return int(lab.on(node, "cat /proc/sys/kernel/tainted").stdout)


@pytest.fixture
def kernel(lab):
    """Resets the simulated kernel of node1 to its state after a boot."""
    def clean():
        lab.kernel_reset(1)
        lab.kernel(1, transition=0, reversal=0, disable=0)
        lab.on(1, "for e in /sys/kernel/livepatch/*/enabled; do [ -e $e ] && echo 0 > $e; done; true")
        lab.wait_until("no patch is left", lambda: not patches(lab, 1), timeout=20, interval=0.2)
        lab.on(1, f"for m in /sys/module/kpatch_*; do [ -e $m ] && rmmod ${{m##*/}}; done; rm -rf /var/lib/kpatch/* {FOLDER}")
        lab.kernel_reset(1)

    clean()
    yield
    clean()


def test_each_node_is_a_separate_machine(lab):
    assert len({boot_id(lab, node) for node in (1, 2, 3)}) == 3
    assert [lab.on(node, ["hostname"]).stdout.strip() for node in (1, 2, 3)] == ["node1", "node2", "node3"]
    assert lab.on(1, ["systemctl", "--failed", "--no-legend", "--plain"]).stdout == ""
    assert "Started" in lab.on(1, ["journalctl", "-b", "--no-pager", "-u", "lab-kernel"]).stdout
    ran = lab.on(1, ["systemd-run", "--unit=lab-test", "--collect", "--wait", "--pipe", "cat", "/proc/self/cgroup"])
    assert "lab-test.service" in ran.stdout


def test_the_next_start_of_the_cluster_has_pacemakers_defaults(lab):
    """With a short dc-deadtime, `pcs cluster start --all` sometimes ends with a fenced node."""
    properties = lab.on(1, ["cibadmin", "--query", "--scope", "crm_config"]).stdout
    assert "dc-deadtime" not in properties and "startup-fencing" not in properties, properties


def test_a_command_returns_its_output_and_exit_code(lab):
    result = lab.on(2, "cat; echo wrong >&2; exit 7", stdin="asked", check=False)
    assert (result.exit_code, result.stdout, result.stderr) == (7, "asked", "wrong\n")
    with pytest.raises(LabError, match="exit code 7"):
        lab.on(2, "exit 7")
    with pytest.raises(LabError, match="no end within [0-9]+ s"):
        lab.on(2, "sleep 300", timeout=1)
    with pytest.raises(LabError, match="nodes 1 to 3"):
        lab.on(4, "true")
    lab.wait_until("the killed command is gone", lambda: not lab.on(2, "pgrep -x sleep", check=False).ok, timeout=10)


def test_a_wait_without_success_shows_the_state_of_all_nodes(lab):
    with pytest.raises(LabError, match="(?s)the impossible: not within [0-9.]+ s.*node3: crm_mon.*node3: journal.*fences.*node3: console.*keeper"):
        lab.wait_until("the impossible", lambda: False, timeout=0.2)


def test_a_program_keeps_its_library_if_the_library_is_installed_again(lab):
    """A daemon that one scenario has started with the library may still run in the next scenario."""
    source = "int lab_test(void) { return 0; }"
    lab.install_library(1, "lab-test.so", source)
    # cat reads two pipes. The first one shows that it has started, and the second one keeps it running.
    lab.on(1, """mkdir /run/lab-test && cd /run/lab-test && mkfifo started end
        (LD_PRELOAD=/usr/lib/lab-test.so cat started end; echo $? >exit-code) &>/dev/null &
        : >started""")
    lab.install_library(1, "lab-test.so", source)
    lab.on(1, ": >/run/lab-test/end")
    exit_code = lab.wait_until("cat has ended", lambda: lab.on(1, "cat /run/lab-test/exit-code").stdout.strip())
    lab.on(1, "rm -r /run/lab-test /usr/lib/lab-test.so")
    assert exit_code == "0"


def test_a_patch_is_loaded_and_removed(lab, kernel):
    module = lab.module(f"{OLD}.ko", nodes=[1])
    lab.kernel(1, transition="stall", disable="stall")
    lab.on(1, ["insmod", f"{FOLDER}/{OLD}.ko"])
    assert patches(lab, 1) == {OLD_NAME: ("1", "1")}
    lab.kernel(1, transition="0")
    lab.wait_until("the patch is in force", lambda: patches(lab, 1) == {OLD_NAME: ("1", "0")}, timeout=10, interval=0.1)
    note = lab.on(1, f"od -An -v -tx1 /sys/module/{OLD_NAME}/notes/.note.gnu.build-id | tr -d ' \\n'").stdout
    assert note[32:] == module.build_id
    assert lab.on(1, f"cat /sys/module/{OLD_NAME}/refcnt").stdout == "1\n"
    assert taint(lab, 1) == 4096 + 32768
    assert not lab.on(1, ["rmmod", OLD_NAME], check=False).ok
    lab.on(1, f"echo 0 > /sys/kernel/livepatch/{OLD_NAME}/enabled")
    lab.wait_until("the patch is being disabled", lambda: patches(lab, 1) == {OLD_NAME: ("0", "1")}, timeout=10, interval=0.1)
    lab.kernel(1, disable="0")
    lab.wait_until("the patch is gone", lambda: not patches(lab, 1), timeout=10, interval=0.1)
    lab.on(1, ["rmmod", OLD_NAME])
    assert lab.on(1, f"cat {FOLDER}/{OLD}.ko >/dev/null; ls /sys/module").stdout == "module\n"


@pytest.mark.parametrize("error", ERRORS)
def test_insmod_prints_the_message_of_each_error(lab, kernel, error):
    lab.module(f"{OLD}.ko", nodes=[1])
    lab.kernel(1, load=error)
    result = lab.on(1, ["insmod", f"{FOLDER}/{OLD}.ko"], check=False)
    assert result.exit_code == 1
    assert result.stderr == f"insmod: ERROR: could not insert module {FOLDER}/{OLD}.ko: {MESSAGES[error]}\n"
    assert patches(lab, 1) == {} and lab.on(1, "ls /sys/module").stdout == "module\n"


def test_the_kernel_refuses_invalid_modules(lab, kernel):
    def insmod(file_name):
        return lab.on(1, ["insmod", f"{FOLDER}/{file_name}"], check=False).stderr.rpartition(": ")[2].strip()

    lab.module("garbage.ko", nodes=[1], garbage=True)
    lab.module("foreign.ko", nodes=[1], vermagic="5.14.0-1.el9.x86_64")
    lab.module(f"{OLD}.ko", nodes=[1])
    lab.module(f"{NEW}.ko", nodes=[1], compress="xz")
    assert insmod("garbage.ko") == "Invalid module format"
    assert insmod("foreign.ko") == "Invalid module format"
    assert insmod("not-there.ko") == "No such file or directory"
    lab.kernel(1, transition="stall")
    assert insmod(f"{OLD}.ko") == ""
    assert insmod(f"{OLD}.ko") == "File exists"
    assert insmod(f"{NEW}.ko.xz") == "Device or resource busy"
    # The real modinfo can read the file, too.
    assert lab.on(1, ["modinfo", "-F", "livepatch", f"{FOLDER}/{OLD}.ko"]).stdout == "Y\n"


def test_a_stalled_transition_can_be_reversed(lab, kernel):
    lab.module(f"{OLD}.ko", nodes=[1])
    lab.kernel(1, transition="stall", reversal="stall")
    lab.on(1, ["insmod", f"{FOLDER}/{OLD}.ko"])
    lab.on(1, f"echo 0 > /sys/kernel/livepatch/{OLD_NAME}/enabled")
    lab.wait_until("the transition is being reversed", lambda: patches(lab, 1) == {OLD_NAME: ("0", "1")}, timeout=10, interval=0.1)
    lab.on(1, "sleep 1")
    assert patches(lab, 1) == {OLD_NAME: ("0", "1")}
    lab.kernel(1, reversal="0.5")
    lab.wait_until("the patch is gone", lambda: not patches(lab, 1), timeout=10, interval=0.1)


def test_a_newer_patch_replaces_an_older_one(lab, kernel):
    for name in (OLD, NEW):
        lab.module(f"{name}.ko", nodes=[1])
    lab.kernel(1, transition="0.5")
    lab.on(1, ["insmod", f"{FOLDER}/{OLD}.ko"])
    lab.wait_until("the old patch is in force", lambda: patches(lab, 1) == {OLD_NAME: ("1", "0")}, timeout=10, interval=0.1)
    lab.on(1, ["insmod", f"{FOLDER}/{NEW}.ko"])
    lab.wait_until("only the new patch is left", lambda: patches(lab, 1) == {NEW_NAME: ("1", "0")}, timeout=10, interval=0.1)
    assert lab.on(1, f"cat /sys/module/{OLD_NAME}/refcnt").stdout == "0\n"


def test_the_kpatch_utility(lab, kernel):
    lab.module(f"{OLD}.ko", nodes=[1])
    lab.kernel(1, transition="0.5", kpatch__wait="30", kpatch__grace="1")
    lab.on(1, ["kpatch", "load", f"{FOLDER}/{OLD}.ko"])
    assert patches(lab, 1) == {OLD_NAME: ("1", "0")}
    assert "already loaded" in lab.on(1, ["kpatch", "load", f"{FOLDER}/{OLD}.ko"]).stdout
    lab.on(1, ["kpatch", "install", f"{FOLDER}/{OLD}.ko"])
    assert lab.on(1, ["kpatch", "list"]).stdout == (
        f"Loaded patch modules:\n{OLD_NAME} [enabled]\n\nInstalled patch modules:\n{OLD_NAME} ({RELEASE})\n")
    lab.on(1, ["kpatch", "uninstall", OLD_NAME])
    lab.on(1, ["kpatch", "unload", OLD_NAME])
    assert patches(lab, 1) == {}
    lab.kernel(1, transition="stall", reversal="0", kpatch__wait="1")
    result = lab.on(1, ["kpatch", "load", f"{FOLDER}/{OLD}.ko"], check=False)
    assert result.exit_code == 1 and "Stalled processes:" in result.stdout
    assert patches(lab, 1) == {} and lab.on(1, "ls /sys/module").stdout == "module\n"
    lab.kpatch(1, False)
    assert not lab.on(1, "command -v kpatch", check=False).ok
    lab.kpatch(1, True)


def test_a_kernel_warning_after_a_load_is_visible(lab, kernel):
    before = taint(lab, 1)
    assert before & 512 == 0
    lab.module(f"{OLD}.ko", nodes=[1], behaviour="after=warn:0.3")
    lab.on(1, ["insmod", f"{FOLDER}/{OLD}.ko"])
    lab.wait_until("the kernel warns", lambda: taint(lab, 1) & 512, timeout=10, interval=0.1)
    assert "WARNING: CPU:" in lab.on(1, ["cat", "/dev/kmsg"]).stdout
    assert "Read-only" in lab.on(1, "echo text >>/dev/kmsg", check=False).stderr
    assert len([c for c in lab.kernel_calls(1, "insmod") if c["argv"] == [f"{FOLDER}/{OLD}.ko"]]) >= 1


def test_bad_settings_are_refused(lab):
    for wrong in ({"load": "EWHAT"}, {"transition": "soon"}, {"taint": "?"}, {"colour": "red"}):
        with pytest.raises(LabError, match="kernel setting"):
            lab.kernel(1, **wrong)
    with pytest.raises(LabError, match="kernel setting"):
        lab.module("a.ko", behaviour="load=EWHAT")


def test_a_release_is_for_all_nodes_or_for_each():
    assert releases_of("trixie", 2, 1) == ["trixie"] * 3
    assert releases_of("bookworm,trixie", 2, 1) == ["bookworm", "trixie", "bookworm"]
    for bad in ("bookworm,trixie", "", "bookworm,,trixie", "sid"):
        with pytest.raises(LabError, match="release"):
            releases_of(bad, 3, 0)


@contextmanager
def changes_in(folder: Path):
    """Gives a list. After the block, it has the kernel's event and the name for each change in the folder."""
    libc, changes = ctypes.CDLL(None), []
    with open(libc.inotify_init1(os.O_NONBLOCK), "rb", buffering=0) as queue:
        assert libc.inotify_add_watch(queue.fileno(), bytes(folder), sum(CHANGES)) >= 0
        yield changes
        events = io.BytesIO(queue.readall())
    while header := events.read(16):
        _, event, _, length = struct.unpack("iIII", header)
        changes.append((CHANGES.get(event), events.read(length).rstrip(b"\0").decode()))


@pytest.fixture
def installed(tmp_path):
    """A tree with a program and a link to it, and a node that has it installed. The node's bin is a link."""
    tree, node = tmp_path / "tree", SimpleNamespace(name="node1", disk=tmp_path / "disk")
    for folder in (tree / "bin", node.disk / "usr/bin"):
        folder.mkdir(parents=True)
    (node.disk / "bin").symlink_to("usr/bin")
    (tree / "bin/program").write_text("old")
    (tree / "bin/program").chmod(0o750)
    (tree / "bin/agent").symlink_to("program")
    product.install(node, tree)
    return tree, node


def test_the_agent_is_complete_at_every_moment_of_an_installation(installed):
    tree, node = installed
    (tree / "bin/program").write_text("new")

    with changes_in(node.disk / "usr/bin") as changes:
        product.install(node, tree)

    assert [change for change in changes if change[1] in ("agent", "program")] == [("moved here", "agent"), ("moved here", "program")]
    assert (node.disk / "bin/agent").read_text() == "new"


def test_an_installation_keeps_modes_and_links_even_after_an_interrupted_one(installed):
    tree, node = installed
    (node.disk / "bin/.agent.new").symlink_to("program")

    product.install(node, tree)

    assert sorted(os.listdir(node.disk / "bin")) == ["agent", "program"]
    assert (node.disk / "bin").is_symlink() and (node.disk / "bin/agent").is_symlink()
    assert (node.disk / "bin/program").stat().st_mode & 0o777 == 0o750


def test_what_a_killed_lab_left_behind_is_cleaned_up():
    lab = Lab("stale")
    lab.hold()
    try:
        lab.up(nodes=1, resources=False)
        root = Path(lab.status()["state"])
        keeper = ProcessId.load(root / "keeper.json")
        assert keeper.kill()
        assert lab.status()["keeper"] is False
        with pytest.raises(LabError, match="run `lab up`"):
            lab.crash(1)
        lab.up(nodes=1, resources=False)
        assert lab.status()["keeper"] is True
    finally:
        lab.down()
    assert not root.exists()
    assert str(root) not in Path("/proc/self/mountinfo").read_text()
    assert "pkl.stale" not in subprocess.run(["ip", "netns"], capture_output=True, text=True, timeout=30).stdout
    lab.down()
