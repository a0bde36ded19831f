"""Reads and changes a machine's kernel through the kernel's own files, without the product."""

from __future__ import annotations

from nodelab.command import Result
from nodelab.errors import LabError

from .lab import MODULES, KernLab

TAINTS = "PFSRMBUDAWCIOELKXTN"


class Inside:
    def __init__(self, lab: KernLab, index: int = 1):
        self.lab = lab
        self.index = index
        self.modules = lab.modules

    def on(self, command, **how) -> Result:
        return self.lab.on(self.index, command, **how)

    def path(self, what: str) -> str:
        """The path of a module in the machine."""
        return f"{MODULES}/{self.modules.file(what).name}"

    def insert(self, what: str) -> Result:
        return self.on(["insmod", self.path(what)], check=False, timeout=60)

    def helper(self, name: str) -> None:
        self.on(["insmod", self.path(name)])

    def install(self, what: str, folder: str = "/usr/lib/kpatch") -> None:
        """Puts a patch where patch=installed looks for it. Removes all other patches there."""
        patch, target = self.modules.file(what), f"{folder}/{self.modules.kernel}"
        self.on(f"rm -f {target}/*")
        self.lab.put(self.index, patch, f"{target}/{patch.name}")

    def state(self, what: str) -> tuple:
        """(enabled, in transition) of a patch, or () if the kernel has no patch of that name."""
        folder = f"/sys/kernel/livepatch/{self.modules.name(what)}"
        words = self.on(f"cat {folder}/enabled {folder}/transition", check=False).stdout.split()
        return tuple(word == "1" for word in words) if len(words) == 2 else ()

    def patches(self) -> list:
        """The names of all live patches in the kernel."""
        return self.on("ls /sys/kernel/livepatch").stdout.split()

    def has_module(self, what: str) -> bool:
        return self.on(["test", "-d", f"/sys/module/{self.modules.name(what)}"], check=False).ok

    def wait_patched(self, what: str, timeout: float = 60) -> None:
        self.lab.wait_until(f"{what} is in force", lambda: self.state(what) == (True, False), timeout)

    def disable(self, what: str) -> None:
        self.on(f"echo 0 >/sys/kernel/livepatch/{self.modules.name(what)}/enabled")

    def wait_gone(self, what: str, timeout: float = 60) -> None:
        self.lab.wait_until(f"{what} is no longer in the kernel", lambda: self.state(what) == (), timeout)

    def let_go(self, module: str, parameter: str) -> None:
        """Lets the sleeping threads of a module continue."""
        self.on(f"echo N >/sys/module/{module}/parameters/{parameter}")

    def tell(self, what: str) -> None:
        """Triggers the panic of a patch. It happens a second later, so that this command can still answer."""
        self.on(f"sync; (sleep 1; echo Y >/sys/module/{self.modules.name(what)}/parameters/now) >/dev/null 2>&1 &")

    def cmdline(self) -> str:
        return self.on(["cat", "/proc/cmdline"]).stdout.strip()

    def taint(self) -> str:
        """The letters of the kernel's taint flags."""
        bits = int(self.on(["cat", "/proc/sys/kernel/tainted"]).stdout)
        return "".join(letter for at, letter in enumerate(TAINTS) if bits >> at & 1)

    def log(self) -> str:
        return self.on(["dmesg"]).stdout

    def silent(self) -> bool:
        """True if the machine runs no command, because its kernel has stopped."""
        try:
            self.on(["true"], timeout=1, check=False)
            return False
        except LabError:
            return True
