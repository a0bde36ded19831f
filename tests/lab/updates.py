"""Nodes that "pcmk-kpatch update" can update: an RPM database, a signed repository, and a boot loader.

The nodes' kernel is simulated. A stand-in for grubby chooses its release, and a unit applies that at boot."""

from __future__ import annotations

import json
import shutil
import tempfile
from pathlib import Path

from nodelab.command import run
from packages import build, build_patch

DEFAULT = "/etc/lab-default-kernel"

GRUBBY = f"""#!/bin/sh
case $1 in
--default-kernel) echo "/boot/vmlinuz-$(cat {DEFAULT})" ;;
--info=ALL) printf '%s\\n' index=0 id=0 "kernel=/boot/vmlinuz-$(cat {DEFAULT})" initrd=/boot/initramfs ;;
--set-default) printf %s "${{2#/boot/vmlinuz-}}" >{DEFAULT} ;;
*) exit 64 ;;
esac
"""

# If a node has the file /etc/lab-only-kernel, it always boots the kernel in that file.
BOOT = f"""[Unit]
Description=Simulated boot loader
DefaultDependencies=no
After=local-fs.target
Before=sysinit.target
ConditionPathExists={DEFAULT}

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'if test -e /etc/lab-only-kernel; then cp /etc/lab-only-kernel /run/osrelease; \\
    else cp {DEFAULT} /run/osrelease; fi; mount --bind /run/osrelease /proc/sys/kernel/osrelease'

[Install]
WantedBy=sysinit.target
"""


def give_boot_loader(lab, index: int, release: str) -> None:
    """The node runs that kernel now, and its default kernel after each boot."""
    lab.kernel(index, vermagic="lax")
    lab.on(index, ["tee", "/usr/sbin/grubby"], stdin=GRUBBY)
    lab.on(index, ["tee", "/etc/systemd/system/lab-boot.service"], stdin=BOOT)
    lab.on(index, f"chmod 755 /usr/sbin/grubby; printf %s {release} >{DEFAULT}; echo initramfs >/boot/initramfs; systemctl enable --now lab-boot.service")


def release_of(kernel: str) -> str:
    return f"5.14.0-{kernel}.el9_3.x86_64"


class SignedRepository:
    """Packages, and the key with which they are signed."""

    def __init__(self) -> None:
        self.scratch = Path(tempfile.mkdtemp(prefix="lab-updates-"))
        self.folder = self.scratch / "offered"
        self.folder.mkdir()
        self._home = self.scratch / "gnupg"
        self._home.mkdir(mode=0o700)
        self._gpg("--passphrase", "", "--quick-gen-key", "Tests <tests@invalid>", "rsa2048", "sign", "never")
        (self.folder / "key").write_text(self._gpg("--armor", "--export"))

    def remove(self) -> None:
        run(["gpgconf", "--homedir", self._home, "--kill", "all"])
        shutil.rmtree(self.scratch)

    def program(self, name: str, version, **macros) -> Path:
        return build(self.scratch, "program", program=name, program_version=version, **macros)

    def kernel(self, kernel: str) -> list:
        return [self.program(name, "5.14.0", program_release=f"{kernel}.el9_3", is_kernel=1) for name in ("kernel-core", "kernel-modules-extra")]

    def patch(self, kernel: str, number: int = 1, behaviour: str = "") -> tuple:
        """A live patch for that kernel: its module, and its package."""
        return build_patch(self.scratch, number, family=f"5_14_0-{kernel.replace('.', '_')}", behaviour=behaviour, kernel_release=release_of(kernel))

    def add(self, *files: Path, signed: bool = True) -> None:
        copies = [shutil.copy(file, self.folder) for file in files]
        if copies and signed:
            run(["rpmsign", "--define", "__gpg /usr/bin/gpg", "--define", "_gpg_name Tests", "--define", f"_gpg_path {self._home}", "--addsign", *copies],
                timeout=600)
        run(["createrepo_c", "--quiet", self.folder], timeout=600)

    def take_back(self, pattern: str) -> None:
        for file in self.folder.glob(pattern):
            file.unlink()
        self.add()

    def _gpg(self, *arguments: str) -> str:
        return run(["gpg", "--homedir", self._home, "--batch", "--quiet", *arguments]).stdout


class Updates:
    """A cluster whose nodes have packages, and a copy of the repository each."""

    KERNEL = "362.8.1"

    def __init__(self, rollout, repository: SignedRepository):
        self.rollout, self.lab, self.repository = rollout, rollout.lab, repository

    def prepare(self, *programs: Path) -> None:
        """Installs these packages, a kernel, and what a live patch requires."""
        scratch = self.repository.scratch
        base = [*programs, *self.repository.kernel(self.KERNEL), build(scratch, "other", other="kpatch", other_version="0.9.7"),
                build(scratch, "other", other="bash", other_version="5", more="Provides: /bin/sh")]
        self.repository.add()
        self.publish()
        for index in self.rollout.nodes:
            give_boot_loader(self.lab, index, release_of(self.KERNEL))
            self.lab.on(index, "mkdir -p /etc/rpm /etc/dnf/vars /etc/yum.repos.d /etc/lab-scriptlets /srv/base; "
                               "echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros; echo 9 >/etc/dnf/vars/releasever")
            # As Red Hat's: without a refresh, dnf would not see a new package for a day.
            self.lab.on(index, ["tee", "/etc/yum.repos.d/updates.repo"],
                        stdin="[updates]\nname=updates\nbaseurl=file:///srv/updates\ngpgcheck=1\nmetadata_expire=86400\n")
            for file in base:
                shutil.copy(file, self.lab.disk(index) / "srv/base")
            self.lab.on(index, "rpm --import /srv/updates/key && rpm --install --noscripts --nodeps /srv/base/*.rpm", timeout=300)

    def publish(self, nodes=None) -> None:
        for index in nodes or self.rollout.nodes:
            target = self.lab.disk(index) / "srv/updates"
            shutil.rmtree(target, ignore_errors=True)
            shutil.copytree(self.repository.folder, target)

    def offer(self, nodes=None, **versions) -> None:
        self.repository.add(*(self.repository.program(name, version) for name, version in versions.items()))
        self.publish(nodes)

    def request(self, *options: str, index: int = 1):
        result = self.lab.on(index, ["pcmk-kpatch", "update", *options], check=False, timeout=600)
        print(result.stdout, result.stderr)
        return result

    def repair(self, index: int) -> None:
        """In the background: a container cannot end its reboot while a command from outside still runs in it."""
        self.lab.on(index, "systemd-run --collect pcmk-kpatch update --repair")

    def versions(self, name: str) -> list:
        """The installed versions on each node."""
        return [self.lab.on(index, ["rpm", "-q", "--qf", "%{version} ", name]).stdout.strip() for index in self.rollout.nodes]

    def boots(self) -> list:
        return [self.lab.on(index, ["cat", "/proc/sys/kernel/random/boot_id"]).stdout for index in self.rollout.nodes]

    def kernels(self) -> list:
        return [self.lab.on(index, ["cat", "/proc/sys/kernel/osrelease"]).stdout.strip() for index in self.rollout.nodes]

    def is_requested(self) -> bool:
        """Read without the product."""
        cibs = [self.lab.on(index, ["cibadmin", "--query", "--scope", "crm_config"], check=False) for index in self.lab.running()]
        return not all(cib.ok and '"pcmk-kpatch-update"' not in cib.stdout for cib in cibs)

    def wait_done(self, timeout: float = 900) -> None:
        rollout = self.rollout
        self.lab.wait_until("the update has ended, and all nodes are in service",
                            lambda: all(map(self.lab.online, rollout.nodes)) and not self.is_requested() and rollout.token() == "free"
                            and not rollout.in_standby(), timeout, interval=2)
        self.lab.wait_until("the agent is started on all nodes", lambda: rollout.agents(busy=True) == len(rollout.nodes) and self.lab.idle())

    def status(self, index: int) -> dict:
        return json.loads(self.lab.on(index, ["pcmk-kpatch", "status", "--json"], check=False).stdout)

    def told(self, index: int) -> str:
        """What the worker of that node wants from you."""
        return self.lab.on(index, ["cat", "/run/pcmk-kpatch/action-required"], check=False).stdout
