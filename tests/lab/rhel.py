"""What a Debian node needs so that rpm, dnf and the product behave as on RHEL. Its files are in rootfs-files."""

from __future__ import annotations

import shutil
import tempfile
from functools import cache
from pathlib import Path

from kernlab.image import KPATCH_FILES
from kernlab.trees import kpatch_tree
from nodelab import Lab
from nodelab.command import run
from nodelab.places import ROOTFS_FILES, replace_file

UNAME_LIBRARY = "usr/lib/lab-uname.so"
# dnf asks uname(2) which kernel runs. It never removes that one, not even to keep installonly_limit.
UNAME = r"""
#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/utsname.h>
#include <unistd.h>

int uname(struct utsname *name)
{
    int result = syscall(SYS_uname, name);
    int file = result == 0 ? open("/proc/sys/kernel/osrelease", O_RDONLY | O_CLOEXEC) : -1;
    if (file >= 0) {
        ssize_t length = read(file, name->release, sizeof name->release);
        if (length > 0)
            name->release[length - 1] = 0;
        close(file);
    }
    return result;
}
"""

# The nodes' tree lacks dnf's plugins. These files come from the tree of tools, in which the tests run.
PYTHON = "usr/lib/python3/dist-packages"
VERSIONLOCK = (f"{PYTHON}/dnf-plugins/versionlock.py", f"{PYTHON}/dnfpluginscore/__init__.py")

# The nodes were made from an image. The entry of their first kernel has its id, and comes before all later ones.
IMAGE_ID = "9" * 32

BOOT_LOADER = """set -e
ln -s /usr/lib/lab-rhel/{grubby,grub2-editenv,grub2-probe,selinuxenabled} /usr/sbin/
mkdir -p /boot/grub2 /boot/loader/entries
touch /boot/grub2/grubenv
cp /usr/lib/lab-rhel/grub.cfg /boot/grub2/
printf '%s\\n' GRUB_DEFAULT=saved GRUB_ENABLE_BLSCFG=true >/etc/default/grub
rescue=0-rescue-$(cat /etc/machine-id)
echo rescue | tee /boot/vmlinuz-$rescue >/boot/initramfs-$rescue.img
printf '%s\\n' 'title Rescue' "version $rescue" "linux /vmlinuz-$rescue" "initrd /initramfs-$rescue.img" \\
    >/boot/loader/entries/$(cat /etc/machine-id)-0-rescue.conf
"""


def write(root: Path, name: str, text: str) -> None:
    (root / name).parent.mkdir(parents=True, exist_ok=True)
    (root / name).write_text(text)


def set_up_dnf(root: Path) -> None:
    """RHEL's settings for rpm and dnf. uname(2) then answers with the release in /proc/sys/kernel/osrelease."""
    write(root, "etc/rpm/macros", "%_dbpath /var/lib/rpm\n")
    write(root, "etc/dnf/vars/releasever", "9\n")
    write(root, "etc/dnf/dnf.conf", (ROOTFS_FILES / "etc/dnf/dnf.conf").read_text())
    replace_file(root / UNAME_LIBRARY, _compile_uname())
    replace_file(root / "etc/ld.so.preload", f"/{UNAME_LIBRARY}\n".encode())


@cache
def _compile_uname() -> bytes:
    with tempfile.NamedTemporaryFile() as library:
        run(["gcc", "-shared", "-fPIC", "-O2", "-x", "c", "-", "-o", library.name], stdin=UNAME)
        return Path(library.name).read_bytes()


def give_versionlock(root: Path) -> None:
    for name in VERSIONLOCK:
        write(root, name, Path("/", name).read_text())
    write(root, "etc/dnf/plugins/versionlock.conf", "[main]\nenabled=1\nlocklist=/etc/dnf/plugins/versionlock.list\n")
    write(root, "etc/dnf/plugins/versionlock.list", "")


def give_real_kpatch(root: Path) -> None:
    """What the scriptlets of a live patch meet on RHEL: the real kpatch utility, and bash as sh."""
    for name in KPATCH_FILES:
        shutil.copy(kpatch_tree() / name, root / name)
    (root / "usr/bin/sh.new").symlink_to("bash")
    (root / "usr/bin/sh.new").rename(root / "usr/bin/sh")


def give_boot_loader(lab: Lab, index: int) -> None:
    """Stand-ins for GRUB's tools. The package of a kernel adds its entry, and lab-boot.service "starts" one."""
    # RHEL's kernels have CONFIG_MODVERSIONS.
    lab.kernel(index, vermagic="lax")
    lab.on(index, BOOT_LOADER)
