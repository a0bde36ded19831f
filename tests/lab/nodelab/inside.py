"""Runs a command in a tree of Debian packages instead of on this machine.

The tree has the tools, so you need not install them on this machine. In the tree, the checkout, the labs' folder, the
.NET SDK and your NuGet packages have their usual paths. The command has its own mounts and process ids. When it ends,
all its processes end, and all files that it wrote elsewhere are removed.
"""

from __future__ import annotations

import os
import shutil
import sys
from contextlib import suppress
from pathlib import Path

from .cgroups import hierarchies
from .command import run
from .errors import LabError
from .places import SOURCE, state_folder
from .rootfs import Tree, core_tree, ensure_tree, node_tree

CHECKOUT = SOURCE.parent.parent

# The environment variable that names the tree to programs that run in it.
MARK = "PCMK_KPATCH_INSIDE"

TOOL_PACKAGES = (
    # To build. Tests also build and sign kernel modules.
    "gcc", "libc6-dev", "make", "git", "ca-certificates", "openssl",
    # To make more trees, for nodes of other releases and for emulated machines. To run these machines.
    "mmdebstrap", "qemu-system-x86", "qemu-utils", "e2fsprogs", "zstd",
    # To run the tests in Python.
    "python3-pytest", "python3-pytest-xdist", "python3-pytest-instafail", "strace",
    # To make packages of live patches, and repositories for dnf. To lock the version of a package.
    "createrepo-c", "gpg", "gpgconf", "gpg-agent", "dnf-plugins-core",
    # promtool, and Prometheus and node_exporter to read our metrics.
    "prometheus", "prometheus-node-exporter",
    # To run the example playbooks.
    "ansible-core",
    # To run tests/lint.
    "shellcheck", "flake8", "mypy", "mandoc", "bash-completion", "rpmlint",
)

TOOLS = Tree("tools", "bookworm", TOOL_PACKAGES, parent=node_tree("bookworm"))

# Tool tests take single programs from here. If these were installed, every test would find a boot loader and LVM.
BOOT_TOOLS = Tree("boot-tools", "bookworm", ("grub-common", "cryptsetup-bin", "lvm2", "initramfs-tools-core", "psmisc"), "extract")

# Each tree, and the space that it needs together with its parents.
TREES = {
    # All that a cluster needs.
    "core": (core_tree("bookworm"), "100 MB to download, 0.4 GB on disk"),
    "tools": (TOOLS, "250 MB to download, 2 GB on disk"),
    # Real database servers.
    "postgresql": (Tree("postgresql-bookworm", "bookworm", ("postgresql",), parent=node_tree("bookworm")), "about 200 MB to download, 1.5 GB on disk"),
    "databases": (Tree("databases-bookworm", "bookworm", ("mariadb-server", "redis-server"), parent=node_tree("bookworm")),
                  "about 200 MB to download, 1.5 GB on disk"),
    # dnf 4.5.2 and libdnf 0.55, nearly as in RHEL 8.4.
    "old-dnf": (Tree("old-dnf", "bullseye", ("createrepo-c", "gpg", "gpgconf", "gpg-agent", "git"), parent=node_tree("bullseye")),
                "about 200 MB to download, 1.5 GB on disk"),
    # A browser, to show and print reports.
    "browser": (Tree("browser", "bookworm", ("chromium", "poppler-utils"), parent=TOOLS), "440 MB to download, 4 GB on disk"),
}

# $1 is the tree, $2 an empty folder, $3 the working folder. Then come the folders of this machine that the tree shares,
# "--", and the command.
ENTER = """
set -eu
tree=$1 room=$2 here=$3; shift 3
mount -t tmpfs -o mode=755 tmpfs "$room"
mkdir "$room/upper" "$room/work" "$room/root"
mount -t overlay overlay -o "lowerdir=$tree,upperdir=$room/upper,workdir=$room/work" "$room/root"
# These come first, because the checkout may be below one of them. /srv is for tests that cannot use a folder like /tmp.
mount -t tmpfs -o mode=755 tmpfs "$room/root/srv"
mount -t tmpfs -o mode=755 tmpfs "$room/root/run"
mount -t tmpfs -o mode=1777 tmpfs "$room/root/tmp"
while [ "$1" != -- ]; do
    mkdir -p "$room/root$1"
    mount --bind "$1" "$room/root$1"
    case $1 in /etc/*) mount -o remount,bind,ro "$room/root$1" ;; esac
    shift
done
shift
cp /etc/resolv.conf "$room/root/etc/resolv.conf"
# Another user may own the checkout, for example if it is mounted into a container. git would refuse to read it.
printf '[safe]\\n    directory = *\\n' >"$room/root/etc/gitconfig"
cd "$room/root"
mount -t proc proc proc
mount --rbind /sys sys
mount --rbind /dev dev
mkdir -p host run/lock
pivot_root . host
umount --lazy /host
rmdir /host
cd "$here"
# Without exec: this shell is the first process in here, and must collect orphaned processes.
set +e
"$@"
exit $?
"""


def why_not() -> str:
    """Why this machine cannot run a lab, and how to fix that. Empty if it can."""
    if os.geteuid() != 0:
        return "You are not root, and the labs mount file systems. Run it as root."
    folder = state_folder()
    folder.mkdir(parents=True, exist_ok=True)
    trial = 'set -e; mount -t tmpfs tmpfs "$1"; mkdir "$1/a" "$1/b" "$1/c"; mount -t overlay overlay -o "lowerdir=$1/a,upperdir=$1/b,workdir=$1/c" "$1/a"'
    private = ["unshare", "--mount", "--pid", "--net", "--fork", "--mount-proc", "--propagation", "private"]
    if not run([*private, "sh", "-c", trial, "sh", str(folder)], check=False).ok:
        return ("This machine does not allow mounts or network namespaces. "
                "If it is a container, start it with: docker run --privileged")
    try:
        for hierarchy in hierarchies():
            probe = hierarchy / f"pcmk-kpatch-lab.probe{os.getpid()}"
            probe.mkdir()
            probe.rmdir()
    except OSError:
        return "This machine's control groups are read-only. If it is a container, start it with: docker run --privileged --cgroupns=host"
    if run(["stat", "--file-system", "--format=%T", str(folder)]).stdout.strip() == "overlayfs":
        return f"{folder} is on an overlay file system, and the nodes' disks need another one. Set PCMK_KPATCH_LAB to a folder on ext4, xfs or btrfs."
    return ""


def command_line(tree: str, command: list) -> list:
    """The command line that enters the tree and runs the command. Builds the tree first if it does not exist."""
    if os.environ.get(MARK) == tree:
        return command
    if MARK not in os.environ and (why := why_not()):
        raise LabError(why)
    wanted, size = TREES[tree]
    if not wanted.path().is_dir():
        print(f"Making the tree {tree!r} of Debian packages, only once: {size}, in {state_folder()}",
              file=sys.stderr, flush=True)
    path = ensure_tree(wanted, lambda text: print(text, file=sys.stderr, flush=True))
    room = state_folder() / "room"
    shared = [CHECKOUT, state_folder(), Path(os.environ.get("NUGET_PACKAGES") or Path.home() / ".nuget")]
    # A git worktree has its data elsewhere.
    repository = run(["git", "-c", "safe.directory=*", "-C", CHECKOUT, "rev-parse", "--path-format=absolute", "--git-common-dir"], check=False).stdout.strip()
    if repository and CHECKOUT not in Path(repository).parents:
        shared.append(Path(repository))
    # The keys with which "make release" signs.
    if keys := os.environ.get("GNUPGHOME"):
        shared.append(Path(keys).resolve())
    # The package sources and the certificates of this machine.
    shared += [Path(folder) for folder, sign in (("/etc/apt", "."), ("/etc/ssl", "certs/ca-certificates.crt")) if Path(folder, sign).exists()]
    environment = [f"{MARK}={tree}", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]
    if tree == "tools":
        environment.insert(0, f"PCMK_KPATCH_BOOT_TOOLS={ensure_tree(BOOT_TOOLS, lambda text: print(text, file=sys.stderr))}")
    if dotnet := shutil.which("dotnet"):
        sdk = Path(dotnet).resolve().parent
        shared.append(sdk)
        environment[-1] += f":{sdk}"
    for folder in (room, *shared):
        folder.mkdir(parents=True, exist_ok=True)
    # All processes in the tree end with the process that started them, even if that one is killed.
    enter = ["setpriv", "--pdeathsig", "KILL", "unshare", "--mount", "--pid", "--fork", "--kill-child", "--propagation", "private"]
    return [*enter, "bash", "-c", ENTER, "inside", str(path), str(room), os.getcwd(), *map(str, shared), "--", "env", *environment, *command]


def remove() -> int:
    """Removes all files that the labs, the demo and the tests left on this machine."""
    folder = state_folder()
    # The folder itself may be a mount point, which cannot be removed.
    if any(f"{folder}/" in mounts for mounts in _mounts_of_all()):
        print(f"A lab is still running: stop its command first. Nothing was removed from {folder}.", file=sys.stderr)
        return 1
    if folder.exists():
        run(["find", f"{folder}/", "-mindepth", "1", "-delete"], timeout=600)
        with suppress(OSError):
            folder.rmdir()
    for hierarchy in hierarchies():
        for group in hierarchy.glob("pcmk-kpatch-lab.*"):
            for path, _, _ in os.walk(group, topdown=False):
                os.rmdir(path)
    return 0


def _mounts_of_all() -> list:
    """The mounts of every process, because each tree in use has its own mounts."""
    found = []
    for path in Path("/proc").glob("[0-9]*/mountinfo"):
        try:
            found.append(path.read_text())
        except OSError:
            continue  # the process has ended
    return found


def main(arguments: list) -> int:
    if arguments == ["--check"]:
        if why := why_not():
            print(f"The labs cannot run here. {why}", file=sys.stderr)
        return 1 if why else 0
    if arguments == ["--remove"]:
        return remove()
    if len(arguments) < 2 or arguments[0] not in TREES:
        print(f"usage: inside TREE COMMAND …, inside --check, or inside --remove\n{__doc__}\nTREE is one of {', '.join(TREES)}.", file=sys.stderr)
        return 64
    try:
        command = command_line(arguments[0], arguments[1:])
    except LabError as error:
        print(f"inside: {error}", file=sys.stderr)
        return 1
    sys.stdout.flush()
    os.execvp(command[0], command)
