"""Nodes that "pcmk-kpatch update" can update: an RPM database, a signed repository, and a boot loader.

The nodes' kernel is simulated. Stand-ins for GRUB's tools choose its release, and a unit applies that at boot."""

from __future__ import annotations

import json
from pathlib import Path

from packages import build, build_base, build_empty_patch, build_kernel, build_patch, family_of
from repositories import SignedFolder
from rhel import IMAGE_ID, give_boot_loader, give_versionlock, set_up_dnf

DOWNLOADS = "/var/cache/pcmk-kpatch-update"
MINOR_RELEASES = {"362": "el9_3", "427": "el9_4", "503": "el9_5"}


def dist_of(kernel: str) -> str:
    return MINOR_RELEASES[kernel.partition(".")[0]]


def release_of(kernel: str) -> str:
    """What uname prints for a kernel like 362.8.1."""
    return f"5.14.0-{kernel}.{dist_of(kernel)}.x86_64"


class SignedRepository(SignedFolder):
    """Builds packages, too. They are in the repository after add()."""

    def __init__(self) -> None:
        super().__init__("updates")

    def program(self, name: str, version, **macros) -> Path:
        return build(self.scratch, "program", program=name, program_version=version, **macros)

    def kernel(self, kernel: str, **macros) -> list:
        return build_kernel(self.scratch, release_of(kernel), **macros)

    def patch(self, kernel: str, number: int = 1, behaviour: str = "", **macros) -> tuple:
        """A live patch for that kernel: its module, and its package."""
        release = release_of(kernel)
        return build_patch(self.scratch, number, family_of(release), behaviour, kernel_release=release, patch_dist=dist_of(kernel), **macros)

    def empty_patch(self, kernel: str, **macros) -> Path:
        return build_empty_patch(self.scratch, release_of(kernel), **macros)


class Updates:
    """A cluster whose nodes have packages, and a copy of the repository each."""

    KERNEL = "362.8.1"

    def __init__(self, rollout, repository: SignedRepository):
        self.rollout, self.lab, self.repository = rollout, rollout.lab, repository

    def prepare(self, *programs: Path, age: int = 0) -> None:
        """Installs these packages, a kernel that is `age` days old, and what a live patch requires.

        The repository has them too, because Red Hat's keep all versions."""
        base = [*programs, *build_base(self.repository.scratch, release_of(self.KERNEL), age)]
        self.repository.add(*base)
        for index in self.rollout.nodes:
            set_up_dnf(self.lab.disk(index))
            give_versionlock(self.lab.disk(index))
            give_boot_loader(self.lab, index)
            self.repository.subscribe(self.lab, index)
            files = [f"/srv/updates/{file.name}" for file in base]
            self.lab.on(index, ["env", f"IMAGE_ID={IMAGE_ID}", "rpm", "--install", "--nopre", "--nopost", "--nodeps", *files], timeout=300)
            self.lab.on(index, "mkdir /etc/lab-scriptlets && systemctl enable --now lab-boot.service")

    def install_patch(self):
        """A patch for the kernel that prepare() has installed, as a file."""
        release = release_of(self.KERNEL)
        return self.rollout.install_patch(vermagic=release, where=f"usr/lib/kpatch/{release}")

    def publish(self, nodes=None) -> None:
        for index in nodes or self.rollout.nodes:
            self.repository.publish(self.lab, index)

    def offer(self, nodes=None, **versions) -> None:
        self.repository.add(*(self.repository.program(name, version) for name, version in versions.items()))
        self.publish(nodes)

    def request(self, *options: str, index: int = 1):
        result = self.lab.on(index, ["pcmk-kpatch", "update", *options], check=False, timeout=600)
        print(result.stdout, result.stderr)
        return result

    def ask(self, *options: str, index: int = 1) -> dict:
        """The same with --json. The exit code is among the members."""
        result = self.request("--json", *options, index=index)
        return {**json.loads(result.stdout), "exit_code": result.exit_code}

    def repair(self, index: int) -> None:
        """In the background, because the reboot would end the command."""
        self.lab.on(index, "systemd-run --collect pcmk-kpatch update --repair")

    def versions(self, name: str) -> list:
        """The installed versions on each node."""
        return [self.lab.on(index, ["rpm", "-q", "--qf", "%{version} ", name]).stdout.strip() for index in self.rollout.nodes]

    def downloads(self, index: int) -> list:
        """The files of the packages that the node has downloaded for the update."""
        return sorted(file.name for file in (self.lab.disk(index) / DOWNLOADS[1:]).glob("*.rpm"))

    def boots(self) -> list:
        return [self.lab.on(index, ["cat", "/proc/sys/kernel/random/boot_id"]).stdout for index in self.rollout.nodes]

    def kernels(self) -> list:
        return [self.lab.on(index, ["uname", "-r"]).stdout.strip() for index in self.rollout.nodes]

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
