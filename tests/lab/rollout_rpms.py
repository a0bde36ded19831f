"""Two emulated machines whose kernels and live patches come as RPMs over HTTP, and go through dnf, kernel-install, dracut and GRUB."""

import os
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from kernlab import KernLab, rpms
from kernlab.modules import ensure_modules
from kernlab.trees import kernel_tree, older_kernel_tree
from nodelab import held
from rollout_kernel import RebootRollout

RELEASE = "trixie"

# The machine was booted with the lab's own initramfs. From now on, /boot has only what kernel-install puts there.
INSTALL_RUNNING_KERNEL = """
set -e
rm /boot/vmlinuz-* /boot/initrd.img-*
systemctl enable --now kernlab-repository.service
rpm --import /srv/updates/key
rpm --install /srv/installed/*.rpm
"""


def build_packages(folder: Path, offers_old_patch: bool = False) -> Path:
    """Fills the folder with the packages that the machines have at first, and with their repository."""
    rpms.build_userland(folder / "installed")
    rpms.build_kernel(older_kernel_tree(RELEASE), folder / "installed")
    for name in ("installed", "updates") if offers_old_patch else ("installed",):
        rpms.build_patch(ensure_modules(RELEASE, older=True), folder / name)
    rpms.build_kernel(kernel_tree(RELEASE), folder / "updates")
    rpms.build_patch(ensure_modules(RELEASE), folder / "updates")
    rpms.make_repository(folder / "updates")
    return folder


@contextmanager
def with_old_kernel(name: str, packages: Path):
    """Both nodes run the old kernel with its live patch, and the agent is started."""
    with held(KernLab(name + os.environ.get("PCMK_KPATCH_KERNLAB_SUFFIX", ""))) as lab:
        lab.up(nodes=2, release=RELEASE, rpms=True, product=os.environ["PCMK_KPATCH_PRODUCT"], resources=False)
        rollout = RebootRollout(lab)

        def install(index: int) -> None:
            lab.put(index, packages, "/srv")
            lab.on(index, INSTALL_RUNNING_KERNEL, timeout=600)

        with ThreadPoolExecutor() as pool:
            list(pool.map(install, rollout.nodes))
        rollout.define_at_once(monitor="20s", soak="5s", probation="0", retry_delay="1s")
        rollout.note_beginning()
        yield rollout
