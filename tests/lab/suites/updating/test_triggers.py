"""The file triggers of our RPM, with the rpm and dnf of each Debian release and the real kpatch utility. Each test has a
root of its own, in which the cluster is stopped. insmod only writes a log there."""

import shutil
import socket
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from clusters import EACH_RELEASE
from nodelab.command import run
from nodelab.rootfs import ensure_base
from packages import KERNEL, NAME, build_base, build_patch, build_product
from repositories import SignedFolder, settings
from rhel import give_real_kpatch, set_up_dnf

OTHER_KERNEL = "5.14.0-427.13.1.el9_4.x86_64"
PROGRAM = "/usr/libexec/pcmk-kpatch/pcmk-kpatch"
CIB = "var/lib/pacemaker/cib/cib.xml"
DNF = "dnf -y"
LEFT = "is not loaded now, but left to a rollout"
# What a bash script sees that the scriptlet of a patch starts.
SHOW = "bash -c 'echo \"seen: ${OWN-}\"'"


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    """The packages. A root has them in /repo. /repo/patches is a repository with the patches 9 and 10."""
    scratch = tmp_path_factory.mktemp("packages")
    repo = scratch / "repo"
    (repo / "base").mkdir(parents=True)
    for file in build_base(scratch):
        shutil.copy(file, repo / "base")
    signed = SignedFolder("patches")
    signed.add(*(build_patch(scratch, number, loads=1)[1].rename(scratch / f"{number}.rpm") for number in (9, 10)))
    shutil.copytree(signed.folder, repo / "patches")
    (repo / "key").write_text(signed.key)
    signed.remove()
    others = {
        "ours": build_product(scratch),
        "next": build_product(scratch, dist=".next"),
        "other": build_patch(scratch, 1, "5_14_0-427_13_1", loads=1, kernel_release=OTHER_KERNEL)[1],
        "shows": build_patch(scratch, 11, loads=1, in_post=SHOW)[1],
        "kills": build_patch(scratch, 12, loads=1, in_post="[ -e /spare ] || kill -KILL $PPID")[1],
    }
    for name, file in others.items():
        shutil.copy(file, repo / f"{name}.rpm")
    yield repo
    shutil.rmtree(scratch)


@pytest.fixture(scope="module")
def server(built):
    """The address of a web server for the packages."""
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=built)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


class Root:
    """A node's tree with a layer in memory. Patch 9 is installed and was loaded, and then our package was installed."""

    def __init__(self, folder: Path, release: str, repo: Path, server: str):
        self.path = folder / "root"
        run(["mount", "-t", "tmpfs", "tmpfs", folder])
        for name in ("upper", "work", "root"):
            (folder / name).mkdir()
        run(["mount", "-t", "overlay", "overlay", "-o", f"lowerdir={ensure_base(release)},upperdir={folder}/upper,workdir={folder}/work", self.path])
        for name in ("repo", "sys/kernel/livepatch"):
            (self.path / name).mkdir(parents=True)
        self.write("osrelease", f"{KERNEL}\n")
        run(["mount", "--bind", repo, self.path / "repo"])
        run(["mount", "-t", "proc", "proc", self.path / "proc"])
        run(["mount", "--bind", self.path / "osrelease", self.path / "proc/sys/kernel/osrelease"])
        run(["mount", "--bind", "/dev/null", self.write("dev/null", "")])
        give_real_kpatch(self.path)
        set_up_dnf(self.path)
        self.write("etc/yum.repos.d/patches.repo", settings("patches", server))
        self.write("usr/sbin/insmod", '#!/bin/sh\nbasename "$1" >>/loaded\n').chmod(0o755)
        self.type("rpm --import /repo/key && rpm -U --nodeps /repo/base/*.rpm /repo/patches/9.rpm && rm /loaded && rpm -U --nodeps /repo/ours.rpm")

    def write(self, name: str, text: str) -> Path:
        file = self.path / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.unlink(missing_ok=True)
        file.write_text(text)
        return file

    def define(self, *, agent: str = "kpatch", meta: str = "", avoids: str = "", token: str = "free") -> None:
        """Writes the CIB as Pacemaker stores it: without a status."""
        ban = f'<rsc_location id="ban" rsc="kpatch-clone" node="{avoids}" score="-INFINITY"/>' if avoids else ""
        permission = f'<nvpair id="pcmk-kpatch-token" name="kpatch-token" value="{token}"/>' if token else ""
        self.write(CIB, f"""<cib epoch="5" admin_epoch="0"><configuration>
            <crm_config><cluster_property_set id="pcmk-kpatch-properties">{permission}</cluster_property_set></crm_config>
            <nodes></nodes>
            <resources><clone id="kpatch-clone"><primitive id="kpatch" class="ocf" provider="pcmk" type="{agent}"/>
            <meta_attributes id="meta">{meta}</meta_attributes></clone></resources>
            <constraints>{ban}</constraints></configuration></cib>""")

    def type(self, command: str, check: bool = True) -> str:
        output = run(["chroot", self.path, "bash", "-c", f"exec 2>&1; export no_proxy=127.0.0.1; {command}"], check=check, timeout=600).stdout
        assert not check or ("scriptlet failed" not in output and "lua" not in output), output
        return output

    def state(self) -> tuple:
        """The numbers of the patches that were passed to insmod, and of those that the next boot loads."""
        log = self.path / "loaded"
        names = (log.read_text().split() if log.exists() else [], sorted(file.name for file in self.path.glob("var/lib/kpatch/*/*")))
        return tuple([int(name.removesuffix(".ko").rpartition("-")[2]) for name in some] for some in names)


@pytest.fixture(params=EACH_RELEASE)
def root(request, built, server, tmp_path):
    try:
        root = Root(tmp_path, request.param, built, server)
        root.define()
        yield root
    finally:
        run(["umount", "--recursive", "--lazy", tmp_path], check=False)


def lines(output: str) -> list:
    return [line for line in output.splitlines() if "pcmk-kpatch: " in line]


@pytest.mark.parametrize("command", [
    f"{DNF} update", f"{DNF} install /repo/patches/10.rpm", f"{DNF} --noplugins install --best 'kpatch-patch = {KERNEL}'",
    "rpm -U /repo/patches/10.rpm", "POSIXLY_CORRECT=1 rpm -U /repo/patches/10.rpm", "export SHELLOPTS; rpm -U /repo/patches/10.rpm"])
def test_a_new_patch_is_left_to_the_rollout_and_the_old_one_stays_for_the_boot(root, command):
    output = root.type(command)
    assert root.state() == ([], [9]), output
    line, = lines(output)
    assert f"kpatch_5_14_0_362_8_1_1_10 {LEFT}" in line and "chcon" not in output and "kpatch: can't" not in output
    assert root.type(f"rpm -V --nodeps {NAME} pcmk-kpatch") == ""
    root.type(f"kpatch load /usr/lib/kpatch/{KERNEL}/*.ko")
    assert root.state() == ([10], [9]), "kpatch works by hand"


def test_a_patch_from_dnf_automatic_is_left_to_the_rollout(root):
    root.write("automatic.conf", "[commands]\napply_updates=yes\nnetwork_online_timeout=0\n[emitters]\nemit_via=stdio\n")
    # Debian has its module, but not the command.
    root.type("python3 -c 'import sys, dnf.automatic.main as m; sys.exit(m.main([\"/automatic.conf\"]))'")
    assert root.state() == ([], [9]) and f"{NAME}-1-10." in root.type("rpm -qa")


@pytest.mark.parametrize("case", ["no cluster", "no resource"])
def test_without_our_agent_the_package_behaves_as_always(root, case):
    root.define(agent="other" if case == "no resource" else "kpatch")
    if case == "no cluster":
        (root.path / CIB).unlink()
    assert lines(root.type("rpm -U /repo/patches/10.rpm")) == []
    assert root.state() == ([10], [10])


def test_the_line_says_why_the_patch_waits(root):
    def reinstall() -> str:
        line, = lines(root.type("rpm --reinstall /repo/patches/9.rpm"))
        assert root.state() == ([], [9])
        return line

    root.define(avoids="another-node")
    assert LEFT in reinstall()
    root.define(avoids=socket.gethostname())
    assert "kept off this node" in reinstall()
    root.define(token="")
    assert "no rollout is allowed" in reinstall()
    root.define(meta='<nvpair id="role" name="target-role" value="Stopped"/>')
    assert "pcs resource enable kpatch-clone" in reinstall()
    root.write(CIB, "<cib><configu")
    assert "could not be read" in reinstall()


def test_a_patch_for_another_kernel_is_not_loaded_at_its_boot(root):
    assert f"has started kernel {OTHER_KERNEL}" in root.type("rpm -U --nodeps /repo/other.rpm")
    assert root.state() == ([], [9])


def test_the_patch_of_an_old_kernel_is_deleted_in_the_same_transaction(root):
    root.type(f"rpm -U --nodeps /repo/other.rpm && kpatch install -k {OTHER_KERNEL} /usr/lib/kpatch/{OTHER_KERNEL}/*.ko")
    assert root.state() == ([], [9, 1])
    root.type(f"printf '%s\\n' 'update' 'remove kpatch-patch-5_14_0-427_13_1' run >/script && {DNF} shell /script")
    assert root.state() == ([], [9]) and f"{NAME}-1-10." in root.type("rpm -qa")


def test_a_removal_or_a_downgrade_deletes_the_patch_for_the_boot(root):
    root.type(f"rpm -e {NAME}")
    assert root.state() == ([], [])
    root.type(f"rpm -U /repo/patches/10.rpm && kpatch install /usr/lib/kpatch/{KERNEL}/*.ko")
    assert root.state() == ([], [10])
    root.type("rpm -U --oldpackage /repo/patches/9.rpm")
    assert root.state() == ([], [])


def test_a_patch_without_its_scriptlets_is_installed_as_before(root):
    root.type(f"{DNF} --setopt=tsflags=noscripts --setopt=excludepkgs='kpatch-patch*' --disableexcludes=all update")
    assert root.state() == ([], [9]) and root.type(f"rpm -q {NAME}").startswith(f"{NAME}-1-10.")


def test_your_own_bash_env_is_read_and_the_environment_is_restored(root):
    root.write("own.bash", "OWN=yes\n")
    # rpm evaluates this in its own process, after the transaction.
    after = "%{lua: io.stderr:write('after: ', os.getenv('BASH_ENV'), ' ', tostring(os.getenv('PCMK_KPATCH_LINE')))}"
    root.write("after.py", f"""import os, rpm
ts = rpm.TransactionSet()
file = os.open("/repo/shows.rpm", os.O_RDONLY)
ts.addInstall(ts.hdrFromFdno(file), "", "u")
ts.run(lambda what, *_: os.open("/repo/shows.rpm", os.O_RDONLY) if what == rpm.RPMCALLBACK_INST_OPEN_FILE else None, "")
rpm.expandMacro("{after}")
""")
    output = root.type("BASH_ENV=/own.bash python3 /after.py")
    assert "seen: yes" in output and LEFT in output and output.endswith("after: /own.bash nil"), output
    assert root.state() == ([], [9])


def test_an_rpm_that_is_killed_loses_no_patch(root):
    assert "rpm=137" in root.type("rpm -U /repo/kills.rpm; echo rpm=$?", check=False)
    assert root.state() == ([], [9]) and (root.path / f"usr/lib/kpatch/{KERNEL}/kpatch-5_14_0-362_8_1-1-12.ko").exists()
    root.type("touch /spare && rpm -U --force /repo/kills.rpm")
    assert root.state() == ([], [9])


@pytest.mark.parametrize("order", ["/repo/next.rpm /repo/patches/10.rpm", "/repo/patches/10.rpm /repo/next.rpm"])
def test_our_own_upgrade_in_the_same_transaction_changes_nothing(root, order):
    line, = lines(root.type(f"rpm -U --nodeps --noorder {order}"))
    assert LEFT in line and root.state() == ([], [9])


def test_our_removal_in_the_same_transaction_does_not_fail_it(root):
    root.type(f"printf '%s\\n' 'update' 'remove pcmk-kpatch' run >/script && {DNF} shell /script")
    installed = root.type("rpm -qa")
    assert root.state()[0] == [] and f"{NAME}-1-10." in installed and "pcmk-kpatch" not in installed


def test_our_removal_ends_the_protection(root):
    root.type("rpm -e pcmk-kpatch && rpm -U /repo/patches/10.rpm")
    assert root.state() == ([10], [10])


def test_a_transaction_from_outside_the_root_is_intercepted_too(root):
    # The same files are both roots, because another release of rpm would convert the database.
    output = root.type("mkdir /inner && mount --bind / /inner && mount --bind /dev/null /inner/dev/null && rpm --root /inner -U /repo/patches/10.rpm")
    assert len(lines(output)) == 1 and root.state() == ([], [9]), output


@pytest.mark.parametrize("program", ["exit 1", "kill -SEGV $$", "sleep 1000"])
def test_a_program_that_fails_or_hangs_neither_loads_the_patch_nor_fails_the_transaction(root, program):
    root.write(PROGRAM[1:], f"#!/bin/sh\n{program}\n").chmod(0o755)
    # The test need not wait for the real time limit.
    root.write("usr/sbin/timeout", '#!/bin/sh\nexec /usr/bin/timeout "$1" 2 "${@:3}"\n').chmod(0o755)
    line, = lines(root.type("rpm -U /repo/patches/10.rpm"))
    assert "did not answer" in line and root.state() == ([], [9])


def test_a_damaged_trigger_says_so_and_does_not_fail_the_transaction(root):
    root.write("usr/libexec/pcmk-kpatch/triggers.lua", "(")
    output = root.type("rpm -U /repo/patches/10.rpm; echo rpm=$?", check=False)
    assert "may be loaded at once" in output and "rpm=0" in output and "scriptlet failed" not in output
