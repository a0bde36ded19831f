"""The disk image and the kernel that all machines of a release start from. Each machine writes to its own overlay."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from nodelab.command import run
from nodelab.errors import LabError
from nodelab.furniture import MASKED
from nodelab.places import ROOTFS_FILES, state_folder
from nodelab.rootfs import locked, remove_tree

from . import grub, kernel
from .places import MACHINE_FILES, RPM_MACHINE_FILES, SHARED_MACHINE_FILES
from .trees import kernel_release, kernel_tree, kpatch_tree, machine_tree, older_kernel_tree

# Increase this if you change how images are built.
RECIPE = "5"

SIZE = "3G"

# The machine's own kernel provides these file systems, so they are not disabled as in the node lab.
NOT_MASKED = ("sys-kernel-debug.mount", "sys-kernel-tracing.mount", "sys-kernel-config.mount")

# dracut asks udev for the drivers that its initramfs needs, and udev loads the others.
RPM_NOT_MASKED = ("systemd-udevd.service", "systemd-udev-trigger.service")

ENABLED = {
    "sysinit.target": ("kernlab-agent.service",),
    "multi-user.target": ("kernlab-network.service", "corosync.service", "pacemaker.service"),
}

# Copied unchanged from the node lab. Its fence agent finds the same socket here.
SHARED_FILES = ("usr/sbin/fence_lab", "etc/systemd/journald.conf.d/lab.conf")

# For shared disks: locking, GFS2 and volume groups.
SHARED_MODULES = ("dlm", "gfs2", "dm_mod")
SHARED_ENABLED = {"sysinit.target": ("kernlab-shared.service",), "multi-user.target": ("kernlab-priority.service",)}
# Only the cluster's agents may start these services. These are patterns for glob, because the links of the units lead
# nowhere outside of the machine.
SHARED_NOT_ENABLED = ("dlm.*", "lvm*.*")

# The files that the machines of a kind have in addition to MACHINE_FILES.
MORE_FILES = {"shared": (SHARED_MACHINE_FILES,), "rpm": (RPM_MACHINE_FILES,)}

# Debian 12 has no package of the kpatch utility. The shell script of Debian 13 also works there.
KPATCH_FILES = ("usr/sbin/kpatch", "usr/lib/systemd/system/kpatch.service")


@dataclass(frozen=True)
class Image:
    folder: Path

    @property
    def disk(self) -> Path:
        return self.folder / "disk.raw"

    @property
    def vmlinux(self) -> Path:
        return self.folder / "vmlinux"

    @property
    def initramfs(self) -> Path:
        return self.folder / "initramfs"

    @property
    def grub(self) -> Path:
        """Only exists if GRUB starts the machine's kernels."""
        return self.folder / "grub"

    @property
    def kernel(self) -> str:
        return self._facts()["kernel"]

    @property
    def older_kernel(self) -> str:
        return self._facts()["older_kernel"]

    @property
    def cib_owner(self) -> tuple:
        return tuple(self._facts()["cib_owner"])

    def _facts(self) -> dict:
        return json.loads((self.folder / "image.json").read_text())


def ensure_image(release: str, say=print, kind: str = "machine") -> Image:
    """The image of a release. Builds it if it does not exist.

    kind: "machine", "shared" for machines with shared disks, "grub" also with an older kernel and with GRUB, or "rpm"
    with GRUB and only the older kernel."""
    userland = machine_tree(release, say, kind)
    systems = [kernel_tree(release, say), *([older_kernel_tree(release, say)] if kind in ("grub", "rpm") else [])]
    lender = kpatch_tree(say) if release == "bookworm" else None
    names = " ".join(tree.name for tree in systems)
    key = hashlib.sha256(f"{RECIPE} {userland.name} {names} {lender.name if lender else ''}".encode())
    furniture = (MACHINE_FILES, *MORE_FILES.get(kind, ()))
    files = [path for folder in furniture for path in sorted(folder.rglob("*")) if path.is_file()] + [ROOTFS_FILES / name for name in SHARED_FILES]
    for path in [*files, Path(kernel.__file__), Path(grub.__file__), Path(__file__)]:
        key.update(str(path.name).encode() + b"\0" + path.read_bytes())
    name = release if kind == "machine" else f"{kind}-{release}"
    folder = state_folder() / "kernlab/images" / f"{name}-{key.hexdigest()[:12]}"
    folder.parent.mkdir(parents=True, exist_ok=True)
    with locked(folder.with_name(f"{name}.lock")):
        if not folder.is_dir():
            say(f"kernlab: making the disk of {name}")
            unfinished = folder.with_name(folder.name + ".unfinished")
            remove_tree(unfinished)
            unfinished.mkdir()
            _make(userland, systems, lender, unfinished, kind)
            unfinished.rename(folder)
            for older in folder.parent.glob(f"{name}-*"):
                if older != folder and not _in_use(older):
                    shutil.rmtree(older)
    return Image(folder)


def _make(userland: Path, systems: list, lender, target: Path, kind: str) -> None:
    release = kernel_release(systems[0])
    if len(systems) > 1 and kernel_release(systems[1]) == release:
        raise LabError(f"these machines need two kernels, but Debian offers only {release}")
    if len(systems) == 1:
        kernel.write_vmlinux(systems[0], release, target / "vmlinux")
        kernel.write_initramfs(systems[0], release, target / "initramfs")
    with _overlay(userland, target / "work") as root:
        for source, names in (*((folder, _files(folder)) for folder in (MACHINE_FILES, *MORE_FILES.get(kind, ()))),
                              (ROOTFS_FILES, SHARED_FILES), (lender, KPATCH_FILES if lender else ())):
            for name in names:
                path = root / name
                path.parent.mkdir(parents=True, exist_ok=True)
                # The copy belongs to root, even if another user owns the checkout.
                shutil.copy(source / name, path)
                os.chmod(path, 0o755 if path.read_bytes()[:2] == b"#!" else 0o644)
        if kind == "rpm":
            # As on RHEL, dpkg knows no package. The modules and the newer kernel come as RPMs.
            (root / "var/lib/dpkg/status").write_text("")
            _install_for_grub(systems[1:], root, target)
        else:
            for system in systems:
                _install_modules(system, root, SHARED_MODULES if kind == "shared" else ())
        if kind == "grub":
            _install_for_grub(systems, root, target)
        _units(root / "etc/systemd/system", kind)
        for folder in ("lab", "etc/kernlab"):
            (root / folder).mkdir(parents=True, exist_ok=True)
        # With a journal, so that a machine still has its CIB after a panic.
        run(["mkfs.ext4", "-q", "-F", "-d", root, "-E", "lazy_itable_init=1,lazy_journal_init=1", target / "disk.raw", SIZE], timeout=300)
    owner = (userland / "var/lib/pacemaker/cib").stat()
    (target / "image.json").write_text(json.dumps({
        "kernel": release, "older_kernel": kernel_release(systems[-1]), "cib_owner": [owner.st_uid, owner.st_gid]}))


def _install_for_grub(systems: list, root: Path, target: Path) -> None:
    """Installs these kernels in /boot, and GRUB, which starts the last one."""
    for system in systems:
        release = kernel_release(system)
        shutil.copy(system / f"boot/vmlinuz-{release}", root / "boot")
        kernel.write_initramfs(system, release, root / f"boot/initrd.img-{release}")
    grub.install(root, kernel_release(systems[-1]), target / "grub")


def _install_modules(system: Path, root: Path, more: tuple) -> None:
    release = kernel_release(system)
    modules = root / "usr/lib/modules" / release
    modules.mkdir(parents=True)
    for path in kernel.module_files(system, release, more):
        shutil.copy(path, modules)
    for name in ("modules.builtin", "modules.builtin.modinfo", "modules.order"):
        shutil.copy(system / "usr/lib/modules" / release / name, modules)
    run(["depmod", "-b", root, release], timeout=600)
    for folder in ("usr/lib/kpatch", "var/lib/kpatch"):
        (root / folder / release).mkdir(parents=True, exist_ok=True)


def _files(folder: Path) -> list:
    return [str(path.relative_to(folder)) for path in sorted(folder.rglob("*")) if path.is_file()]


def _units(units: Path, kind: str) -> None:
    for unit in MASKED:
        if unit not in NOT_MASKED + (RPM_NOT_MASKED if kind == "rpm" else ()):
            (units / unit).unlink(missing_ok=True)
            (units / unit).symlink_to("/dev/null")
    # The package of sbd enables it together with corosync. Its watchdog of five seconds is too short for an emulated
    # machine, and it resets the last node of a cluster that is being stopped, because that node has no quorum. So only
    # the test that needs sbd enables it.
    for link in units.glob("*.requires/sbd*.service"):
        link.unlink()
    for link in [link for unit in SHARED_NOT_ENABLED for link in units.glob(f"*.wants/{unit}")]:
        link.unlink()
    for target, wanted in [*ENABLED.items(), *(SHARED_ENABLED.items() if kind == "shared" else ())]:
        wants = units / f"{target}.wants"
        wants.mkdir(exist_ok=True)
        for unit in wanted:
            (wants / unit).unlink(missing_ok=True)
            (wants / unit).symlink_to(f"/usr/lib/systemd/system/{unit}")
    (units / "default.target").unlink(missing_ok=True)
    (units / "default.target").symlink_to("/usr/lib/systemd/system/multi-user.target")


@contextmanager
def _overlay(lower: Path, work: Path):
    """Mounts a writable layer over the tree, so that the tree itself does not change."""
    for name in ("upper", "work", "root"):
        (work / name).mkdir(parents=True)
    root = work / "root"
    run(["mount", "-t", "overlay", "kernlab-image", "-o", f"lowerdir={lower},upperdir={work / 'upper'},workdir={work / 'work'}", root])
    try:
        yield root
    finally:
        run(["umount", root])
        shutil.rmtree(work)


def _in_use(image: Path) -> bool:
    """True if a lab uses the image. The description of each lab names its image."""
    return any(str(image) in path.read_text() for path in (state_folder() / "kernlab/labs").glob("*/lab.json"))
