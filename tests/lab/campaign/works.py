"""What the run of a scenario does. Each kind gives the nodes work, and knows without the product when a node has done it."""

from __future__ import annotations

from updates import release_of

HOOK = '#!/bin/sh\n[ "$1" != drained ] || { sleep 2; touch /var/log/hook-has-worked; }\n'


class Work:
    """All nodes have the work, and the fault strikes the first. A node has done it when it has the newest patch."""

    # The cluster needs an RPM database, a repository and a boot loader.
    needs_packages = True

    def __init__(self, stage):
        self.stage, self.rollout, self.lab = stage, stage.rollout, stage.lab

    def choose_running(self, dc: int) -> int:
        return 1

    def is_done(self, node: int) -> bool:
        return self.stage.patched(node)

    def repair(self, node: int) -> None:
        """What an administrator must do on that node after a failure, before the rollout is resumed."""


class Patch(Work):
    """A live patch, only on a node that is not the DC."""

    needs_packages = False

    def choose_running(self, dc: int) -> int:
        return [node for node in self.rollout.nodes if node != dc][-1]

    def begin(self, running: int) -> list:
        """Returns the nodes that have work."""
        self.rollout.install_patch(nodes=[running])
        return [running]


class Trial(Patch):
    """A live patch on all nodes. The second one waits until the first has run the services with it."""

    def choose_running(self, dc: int) -> int:
        return 2

    def begin(self, running: int) -> list:
        self.rollout.install_patch()
        return self.rollout.nodes


class Reboot(Work):
    """A new kernel and its live patch, with reboot=yes."""

    def begin(self, running: int) -> list:
        updates, number = self.stage.updates, self.rollout.next_number()
        kernel = f"427.{number}.1"
        release = self._release = release_of(kernel)
        with self.stage.laws.administrator():
            self.rollout.change(reboot="no")
            # Each node is refused until the other one has published its new kernel. Then either may be the first.
            self.lab.on(2, ["pcmk-kpatch", "hold", "node2"])
            updates.repository.add(*updates.repository.kernel(kernel))
            updates.publish()
            for node in self.rollout.nodes:
                self.lab.on(node, ["dnf", "-y", "--refresh", "install", f"kernel-{release}"], timeout=120)
            self.rollout.module = self.lab.module(f"kpatch-5_14_0-427_{number}_1-1-1.ko", where=f"usr/lib/kpatch/{release}", vermagic=release)
            self.lab.on(1, ["pcs", "resource", "update", "kpatch", "reboot=yes"], timeout=120)
            self.rollout.wait_token("held node=node1")
            self.lab.on(2, ["pcmk-kpatch", "hold", "--clear", "node2"])
        return self.rollout.nodes

    def repair(self, node: int) -> None:
        """A node that has crashed with the new kernel keeps its old one as the default. plan names these commands."""
        self.lab.on(node, f"grubby --set-default /boot/vmlinuz-{self._release} && pcmk-kpatch self-check", timeout=120)


class Update(Work):
    """A newer version of a package."""

    def begin(self, running: int) -> list:
        self._version = self.rollout.next_number() + 1
        self.stage.updates.offer(app=self._version)
        assert self.stage.updates.request("--yes", index=2).ok
        return self.rollout.nodes

    def is_done(self, node: int) -> bool:
        return self.stage.updates.versions("app")[node - 1] == str(self._version) and not self.stage.updates.is_requested()


class Hook(Work):
    """The hook works on request, outside of the cluster."""

    def begin(self, running: int) -> list:
        for node in self.rollout.nodes:
            self.lab.on(node, "rm -f /var/log/hook-has-worked; install /dev/stdin /usr/local/sbin/hook", stdin=HOOK)
        with self.stage.laws.administrator():
            self.rollout.change(hook="/usr/local/sbin/hook")
        assert self.stage.updates.request("--hook", "--yes", index=2).ok
        return self.rollout.nodes

    def is_done(self, node: int) -> bool:
        return (self.lab.disk(node) / "var/log/hook-has-worked").exists() and not self.stage.updates.is_requested()


VOCABULARY = {work.__name__.lower(): work for work in (Patch, Trial, Reboot, Update, Hook)}
