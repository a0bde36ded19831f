"""The Debian packages for the emulated machines: a release's user land, its kernel, and tools to build modules."""

from __future__ import annotations

from pathlib import Path

from nodelab.rootfs import Tree, ensure_tree, node_tree

from . import grub

RELEASES = ("bookworm", "trixie")

FOLDER = "kernlab/trees"

# More packages for a cluster with shared disks. The agent of dlm_controld calls killall, which is in psmisc.
SHARED_PACKAGES = ("dlm-controld", "gfs2-utils", "lvm2-lockd", "psmisc")

# More packages for a machine that gets its kernels as RPMs. Each node has dnf, and kernel-install is a part of systemd.
RPM_PACKAGES = (*grub.PACKAGES, "dracut-core", "zstd")

# They build modules in the tree of a kernel, and busybox is for its initramfs.
TOOLS = ("make", "gawk", "busybox-static", "bash", "binutils", "coreutils", "dash", "findutils", "grep", "gzip", "sed", "xz-utils", "kmod")
LINK_AWK = 'ln -s gawk "$1/usr/bin/awk"'  # installing the package would do this


def machine_tree(release: str, say=print, kind: str = "machine") -> Path:
    """A node's user land without a kernel, installed and configured.

    kind: "machine", "shared" with the packages for shared disks, "grub" with the boot loader, or "rpm" also with dracut."""
    # Debian has a package of the kpatch utility from release 13 on. image.py copies it to machines of Debian 12.
    more = ("sbd", "secilc", "kpatch") if release == "trixie" else ("sbd", "secilc")
    packages = more + {"machine": (), "shared": SHARED_PACKAGES, "grub": grub.PACKAGES, "rpm": RPM_PACKAGES}[kind]
    return ensure_tree(Tree(f"{kind}-{release}", release, packages, folder=FOLDER, parent=node_tree(release)), say)


def kpatch_tree(say=print) -> Path:
    """Only the kpatch utility of Debian 13, unpacked but not installed."""
    return ensure_tree(Tree("kpatch", "trixie", ("kpatch",), "extract", folder=FOLDER), say)


def kernel_tree(release: str, say=print) -> Path:
    """The kernel, its headers and its compiler, unpacked but not installed. Modules are built in it with chroot."""
    packages = ("linux-image-amd64", "linux-headers-amd64", *TOOLS)
    return ensure_tree(Tree(f"kernel-{release}", release, packages, "extract", (LINK_AWK,), FOLDER), say)


def older_kernel_tree(release: str, say=print) -> Path:
    """Like kernel_tree(), but with the oldest kernel that the release still offers."""
    tools = ", ".join(f"?exact-name({tool})" for tool in TOOLS)
    # A pattern for apt: the images and the headers of all kernels. The first hook removes the newer ones.
    # Debian 12 names a kernel like 6.1.0-50-amd64, and Debian 13 like 6.12.107+deb13-amd64.
    packages = (f"?or(?name(^linux-[a-z]+-[0-9.]+[-+][deb0-9.+]+-amd64$), {tools})",)
    hooks = ('cd "$1/usr/lib/modules" && ls -v | tail -n +2 | xargs -r rm -r', LINK_AWK)
    return ensure_tree(Tree(f"older-{release}", release, packages, "extract", hooks, FOLDER), say)


def kernel_release(tree: Path) -> str:
    """What `uname -r` prints in a machine with the kernel of that tree."""
    folder, = (tree / "usr/lib/modules").iterdir()
    return folder.name
