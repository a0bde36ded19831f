"""A kernel that QEMU can boot: uncompressed, and an initramfs with the few modules that a machine needs."""

from __future__ import annotations

import lzma
import shutil
import struct
import subprocess
from pathlib import Path

from nodelab.command import run
from nodelab.errors import LabError

# The machine's devices: disks, network card, channel to the host, and the watchdog for sbd.
DEVICES = ("virtio_pci", "virtio_blk", "virtio_net", "virtio_console", "ext4", "i6300esb")

# After a panic the machine hangs, which is the kernel's default, and the cluster must notice it. IPv6 is off: a machine
# receives its own packets back, and IPv6 would take them for another machine with the same address. SELinux allows
# everything until kernlab-selinux.service loads a policy. The other arguments save time. Without norandmaps,
# QEMU translates a program and its libraries again for each new address at which they are loaded.
#
# With DOTNET_PROCESSOR_COUNT=1, .NET does not spin before it waits. QEMU switches to the other processor at each PAUSE
# instruction: see do_pause() in its misc_helper.c. If that one is busy, a spin of microseconds can take seconds.
#
# The host can pause QEMU while the kernel measures its timers. Then pit_calibrate_tsc() can return a frequency that is
# 30 times too low. With tsc=unstable, the clock uses the HPET, whose frequency is known. no_timer_check skips a test of
# the timer interrupt, which can also fail after such a pause.
ARGUMENTS = ("console=ttyS0 panic=0 loglevel=5 net.ifnames=0 mitigations=off audit=0 norandmaps "
             "random.trust_cpu=on init_on_alloc=0 ipv6.disable=1 security=selinux selinux=1 systemd.show_status=0 "
             "systemd.setenv=DOTNET_PROCESSOR_COUNT=1 tsc=unstable no_timer_check")

# The machine's second disk is a tar archive with the files of this node. They must be unpacked before systemd starts.
INIT = """#!/bin/busybox sh
/bin/busybox mount -t proc proc /proc
/bin/busybox mount -t devtmpfs dev /dev
for module in /modules/*.ko; do /bin/busybox insmod "$module" || echo "init: $module: not loaded"; done
/bin/busybox mount -t ext4 /dev/vda /root || exec /bin/busybox sh
if [ ! -e /root/etc/kernlab/laid-out ]; then
    /bin/busybox tar -x -f /dev/vdb -C /root && /bin/busybox touch /root/etc/kernlab/laid-out
fi
/bin/busybox umount /proc
exec /bin/busybox switch_root /root /sbin/init
"""


def write_vmlinux(tree: Path, kernel: str, target: Path) -> None:
    """Extracts the kernel from its bzImage. QEMU starts it at once. A bzImage would unpack itself, which is slow."""
    image = (tree / f"boot/vmlinuz-{kernel}").read_bytes()
    # The header of the boot protocol: the number of setup sectors, and the offset and length of the payload.
    if image[0x202:0x206] != b"HdrS":
        raise LabError(f"{kernel}: no bzImage")
    sectors = image[0x1f1] or 4
    offset, length = struct.unpack_from("<II", image, 0x248)
    payload = image[(sectors + 1) * 512 + offset:][:length]
    if payload.startswith(b"\xfd7zXZ"):
        # The length after the compressed stream is not for the decompressor.
        target.write_bytes(lzma.LZMADecompressor().decompress(payload))
    elif payload.startswith(b"\x28\xb5\x2f\xfd"):
        packed = target.with_suffix(".zst")
        packed.write_bytes(payload[:-4])
        run(["zstd", "-q", "-d", "-f", packed, "-o", target])
        packed.unlink()
    else:
        raise LabError(f"{kernel}: it is compressed with neither xz nor zstd")
    if target.read_bytes()[:4] != b"\x7fELF":
        raise LabError(f"{kernel}: the unpacked kernel is no ELF file")


def module_files(tree: Path, kernel: str, more: tuple = ()) -> list:
    """The files of the modules for DEVICES, of `more`, and of all dependencies, in their load order."""
    folder = tree / "usr/lib/modules" / kernel
    if not (folder / "modules.dep").exists():
        # Installing the package would run this, but the tree is only unpacked.
        run(["depmod", "-b", tree, kernel], timeout=600)
    needs = {}
    for line in (folder / "modules.dep").read_text().splitlines():
        path, _, others = line.partition(":")
        needs[path] = others.split()
    names = {_name(path): path for path in needs}
    built_in = {_name(path) for path in (folder / "modules.builtin").read_text().split()}
    # ext4 needs crc32c when it mounts, but modules.dep does not say so.
    wanted = [*DEVICES, *more, "crc32c_generic", "crc32c_intel"]
    ordered: list = []
    for name in wanted:
        if name in names:
            # modules.dep lists all dependencies, the most basic one last.
            for path in [*reversed(needs[names[name]]), names[name]]:
                if path not in ordered:
                    ordered.append(path)
        elif name in (*DEVICES, *more) and name not in built_in:
            raise LabError(f"{kernel}: no module {name}")
    return [folder / path for path in ordered]


def write_initramfs(tree: Path, kernel: str, target: Path) -> None:
    stage = target.with_suffix(".stage")
    shutil.rmtree(stage, ignore_errors=True)
    for name in ("bin", "dev", "proc", "root", "modules"):
        (stage / name).mkdir(parents=True)
    shutil.copy(tree / "usr/bin/busybox", stage / "bin/busybox")
    (stage / "init").write_text(INIT)
    (stage / "init").chmod(0o755)
    for number, path in enumerate(module_files(tree, kernel)):
        # busybox cannot load compressed modules. The number keeps the order.
        content = path.read_bytes()
        if path.suffix == ".xz":
            content = lzma.decompress(content)
        (stage / "modules" / f"{number:02}-{path.name.split('.')[0]}.ko").write_bytes(content)
    names = "".join(f"{path.relative_to(stage)}\0" for path in sorted(stage.rglob("*")))
    with open(target, "wb") as out:
        subprocess.run(["cpio", "--quiet", "-0", "-o", "-H", "newc"], cwd=stage, input=names.encode(), stdout=out, check=True, timeout=60)
    shutil.rmtree(stage)


def _name(path: str) -> str:
    return Path(path).name.split(".")[0].replace("-", "_")
