"""Trees of Debian packages: one is the base of the nodes' disks, another one has the tools of the tests.

Each tree is built once, from the host's own apt sources, and never changed afterwards."""

from __future__ import annotations

import fcntl
import hashlib
import os
import re
import shutil
import subprocess
import time
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from .command import run
from .errors import LabError
from .places import state_folder

RELEASES = ("bullseye", "bookworm", "trixie")

# The packages for a node of the demo: a cluster, its command line, and systemd.
CORE_PACKAGES = (
    "systemd", "systemd-sysv", "dbus", "systemd-container",
    "corosync", "pacemaker", "pacemaker-cli-utils", "pacemaker-resource-agents", "resource-agents", "pcs",
    "kmod", "iproute2", "iputils-ping", "procps",
    # The kpatch utility and compressed modules need these.
    "binutils", "gawk", "xz-utils",
)

# Debian 12's packages depend on these, but the demo does not use them. With Perl and SNMP, they are 13 MB to download.
UNUSED_IN_DEMO = ("cluster-glue", "usrmerge")

# Packages that some tests need on a node in addition.
MORE_PACKAGES = (
    "libxml2-utils",
    # For patch=package. The repositories are not made on the nodes.
    "dnf", "rpm", "rpm2cpio", "cpio",
)
PACKAGES = CORE_PACKAGES + MORE_PACKAGES
ADMINISTRATORS_TOOLS = ("crmsh", "sosreport")

# A remote node has neither corosync nor the cluster's daemons, because their package conflicts with pacemaker-remote.
REMOTE_PACKAGES = ("pacemaker-remote", *(package for package in PACKAGES if package not in ("corosync", "pacemaker", "pcs")))

# Increase this if you change how trees are built. Older trees are then not used any more.
RECIPE = "3"


@dataclass(frozen=True)
class Tree:
    """The contents of a tree. The name of its folder begins with `name` and a dash. No other tree's name may do so."""

    name: str
    release: str
    packages: tuple
    # "extract" only unpacks the packages, for trees that are never booted.
    variant: str = "minbase"
    # Shell commands to run after the packages were unpacked. $1 is the tree.
    hooks: tuple = ()
    folder: str = "base"
    # A tree to start from, with its packages.
    parent: Optional[Tree] = None
    # Dependencies that are not installed. Only for a tree without a parent.
    omitted: tuple = ()

    def path(self) -> Path:
        if self.release not in RELEASES:
            raise LabError(f"release {self.release!r}: one of {', '.join(RELEASES)}")
        recipe = (RECIPE, self.release) + self.packages + tuple(f"-{package}" for package in self.omitted)
        if self.variant != "minbase" or self.hooks:
            recipe += (self.variant,) + self.hooks
        if self.parent:
            recipe += (self.parent.path().name,)
        key = hashlib.sha256("\n".join(recipe).encode()).hexdigest()[:12]
        return state_folder() / self.folder / f"{self.name}-{key}"


def core_tree(release: str) -> Tree:
    return Tree(f"core-{release}", release, CORE_PACKAGES, omitted=UNUSED_IN_DEMO if release == "bookworm" else ())


def node_tree(release: str) -> Tree:
    """The nodes of the tests have all dependencies, like a user's nodes."""
    core = core_tree(release)
    return Tree(release, release, core.omitted + MORE_PACKAGES + ADMINISTRATORS_TOOLS, parent=core)


def releases_of(text: str, members: int, remotes: int) -> list:
    """The release of each node. `text` has one release for all nodes, or one for each member, separated by commas.

    Remote nodes have the release of the first member."""
    words = text.split(",")
    if len(words) not in (1, members):
        raise LabError(f"release {text!r}: name one for all nodes, or one for each of the {members} members")
    for word in words:
        if word not in RELEASES:
            raise LabError(f"release {word!r}: one of {', '.join(RELEASES)}")
    return (words if len(words) > 1 else words * members) + words[:1] * remotes


def ensure_base(release: str, say=print) -> Path:
    """The base tree of a release. Builds it if it does not exist."""
    return ensure_tree(node_tree(release), say)


def ensure_remote(release: str, say=print) -> Path:
    """The tree for the remote nodes of a release. Builds it if it does not exist."""
    return ensure_tree(Tree(f"remote-{release}", release, REMOTE_PACKAGES), say)


def ensure_tree(wanted: Tree, say=print) -> Path:
    tree = wanted.path()
    if tree.is_dir():
        return tree
    parent = ensure_tree(wanted.parent, say) if wanted.parent else None
    tree.parent.mkdir(parents=True, exist_ok=True)
    with locked(tree.with_name(f"{wanted.name}.lock")):
        if tree.is_dir():
            return tree
        started = time.monotonic()
        say(f"{wanted.folder}: building {wanted.name} (about a minute, once)")
        # Built under another name and then renamed, so that an unfinished tree is never used.
        unfinished = tree.with_name(tree.name + ".unfinished")
        remove_tree(unfinished)
        log = tree.with_name(tree.name + ".log")
        if parent:
            _extend(wanted, parent, unfinished, log)
        else:
            _mmdebstrap(wanted, unfinished, log)
        unfinished.rename(tree)
        say(f"{wanted.folder}: {wanted.name} built in {time.monotonic() - started:.0f} s")
    return tree


HOST_LISTS = Path("/var/lib/apt/lists")

# $1 is the tree. apt checks these lists of packages, and downloads them again only if they are outdated.
COPY_HOST_LISTS = """
for list in {lists}/*_InRelease {lists}/*_Packages*; do
    [ ! -f "$list" ] || cp -p "$list" "$1/var/lib/apt/lists/"
done"""

# $1 is the tree. An empty package satisfies the dependencies on the omitted ones, as with Debian's equivs.
INSTALL_PLACEHOLDER = """
set -eu
package=$1/tmp/placeholder
install -D -m 644 /dev/stdin "$package/DEBIAN/control" <<END
Package: lab-placeholder
Version: 1
Architecture: all
Maintainer: pcmk-kpatch
Provides: {omitted}
Description: stands in for packages that this tree omits
END
dpkg-deb --build "$package"
dpkg --root="$1" --log=/dev/null --install "$package.deb"
rm -r "$package" "$package".deb"""


def _mmdebstrap(wanted: Tree, target: Path, log: Path) -> None:
    release = wanted.release
    sources = debian_sources(release)
    command = [
        "mmdebstrap", "--mode=root", f"--variant={wanted.variant}", "--format=directory",
        '--aptopt=APT::Install-Recommends "false"',
        '--aptopt=Acquire::Retries "10"',
        "--dpkgopt=path-exclude=/usr/share/man/*",
        "--dpkgopt=path-exclude=/usr/share/doc/*",
        "--dpkgopt=path-exclude=/usr/share/locale/*",
        "--setup-hook=" + COPY_HOST_LISTS.format(lists=HOST_LISTS),
        "--include=" + ",".join(wanted.packages),
    ]
    command += [f"--aptopt={line}" for line in _apt_proxies()]
    if release == "bullseye" or wanted.variant == "extract" or "usrmerge" in wanted.omitted:
        # The stand-ins need /sbin to be /usr/sbin. In all other trees, a package does that.
        command.append('--setup-hook=for d in bin sbin lib lib64; do mkdir -p "$1/usr/$d" && ln -s "usr/$d" "$1/$d"; done')
    if wanted.omitted:
        command.append("--setup-hook=" + INSTALL_PLACEHOLDER.format(omitted=", ".join(wanted.omitted)))
    command += [f"--extract-hook={hook}" for hook in wanted.hooks]
    command += ["--customize-hook=rm -rf \"$1\"/var/lib/apt/lists/* \"$1\"/var/cache/apt/*.bin", release, str(target), "-"]
    _logged(command, log, "\n".join(sources) + "\n")


# $1 is the new tree, $2 the tree to start from, and the packages follow.
EXTEND = """
set -eu
tree=$1; cp -a "$2" "$tree"; shift 2
cp /etc/resolv.conf "$tree/etc/resolv.conf"
printf '#!/bin/sh\\nexit 101\\n' >"$tree/usr/sbin/policy-rc.d"; chmod 755 "$tree/usr/sbin/policy-rc.d"
mount -t proc proc "$tree/proc"
export DEBIAN_FRONTEND=noninteractive
chroot "$tree" apt-get update -q --error-on=any -o Acquire::Retries=10
chroot "$tree" apt-get install -y -q -o Acquire::Retries=10 -o DPkg::Options::=--force-unsafe-io "$@"
chroot "$tree" apt-get clean
umount "$tree/proc"
rm -rf "$tree"/var/lib/apt/lists/* "$tree"/var/cache/apt/*.bin "$tree/usr/sbin/policy-rc.d" "$tree/etc/resolv.conf"
"""


def _extend(wanted: Tree, parent: Path, target: Path, log: Path) -> None:
    """Copies another tree and installs packages in the copy."""
    _logged(["unshare", "--mount", "--propagation", "private", "bash", "-c", EXTEND, "extend", str(target), str(parent), *wanted.packages], log)


def _logged(command: list, log: Path, stdin: str = "") -> None:
    with open(log, "w") as out:
        try:
            done = subprocess.run(command, input=stdin, text=True, timeout=1800, stdout=out, stderr=subprocess.STDOUT)
        except FileNotFoundError:
            raise LabError(f"{command[0]} is not installed on this machine: run make deps") from None
        except subprocess.TimeoutExpired:
            raise LabError(f"{command[0]} did not end within 30 minutes, see {log}") from None
    if done.returncode:
        tail = "\n".join(log.read_text(errors="replace").splitlines()[-8:])
        raise LabError(f"{command[0]}: exit code {done.returncode}, see {log}:\n{tail}")


def debian_sources(release: str) -> list:
    """The host's own Debian sources as one-line entries, for the given release instead of the host's."""
    host_release = _os_release().get("VERSION_CODENAME", "")
    if not host_release:
        raise LabError("/etc/os-release has no VERSION_CODENAME, so the host's apt sources cannot be read")
    entries = []
    folder = Path("/etc/apt")
    for path in [folder / "sources.list", *sorted((folder / "sources.list.d").glob("*"))]:
        if path.suffix == ".list" and path.is_file():
            entries += _one_line_entries(path.read_text())
        elif path.suffix == ".sources" and path.is_file():
            entries += _stanza_entries(path.read_text())
    lines = []
    for uri, suite, components, signed_by in entries:
        # Without the security suite, because mirrors slowly remove its files for old releases. The nodes are isolated.
        if not re.fullmatch(re.escape(host_release) + r"(-updates)?", suite) or "main" not in components:
            continue
        option = f"[signed-by={signed_by}] " if signed_by.startswith("/") else ""
        line = f"deb {option}{uri} {release}{suite[len(host_release):]} main"
        if line not in lines:
            lines.append(line)
    if not lines:
        raise LabError(f"no apt source for {host_release} was found on this machine")
    return lines


def _one_line_entries(text: str) -> list:
    found = []
    for line in text.splitlines():
        match = re.match(r"\s*deb\s+(?:\[(?P<options>[^\]]*)\]\s+)?(?P<uri>\S+)\s+(?P<suite>\S+)\s+(?P<components>[^#]+)", line)
        if match:
            signed = re.search(r"signed-by=(\S+)", match["options"] or "")
            found.append((match["uri"], match["suite"], match["components"].split(), signed[1] if signed else ""))
    return found


def _stanza_entries(text: str) -> list:
    found = []
    for stanza in re.split(r"\n\s*\n", text):
        fields = {}
        for line in stanza.splitlines():
            match = re.match(r"([A-Za-z-]+):\s*(.*)", line)
            if match:
                fields[match[1].lower()] = match[2].strip()
        if "deb" not in fields.get("types", "").split() or fields.get("enabled", "yes").lower() in ("no", "false", "0"):
            continue
        for uri in fields.get("uris", "").split():
            for suite in fields.get("suites", "").split():
                found.append((uri, suite, fields.get("components", "").split(), fields.get("signed-by", "")))
    return found


def _apt_proxies() -> list:
    dumped = run(["apt-config", "dump"], check=False).stdout
    return [line for line in dumped.splitlines() if re.match(r'Acquire::\w+::Proxy\S* "', line)]


def _os_release() -> dict:
    fields = {}
    for line in Path("/etc/os-release").read_text().splitlines():
        if "=" in line:
            name, value = line.split("=", 1)
            fields[name] = value.strip('"')
    return fields


def remove_tree(tree: Path) -> None:
    if not tree.exists():
        return
    # A build that was killed may have left /proc or /sys mounted in the tree. Unmount them before deleting files.
    mounts = [line.split()[4] for line in Path("/proc/self/mountinfo").read_text().splitlines()]
    for mount in sorted((m for m in mounts if m.startswith(f"{tree}/")), reverse=True):
        run(["umount", "--lazy", mount])
    shutil.rmtree(tree)


@contextmanager
def locked(path: Path):
    handle = os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(handle, fcntl.LOCK_EX)
        yield
    finally:
        os.close(handle)
