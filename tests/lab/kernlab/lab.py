"""The kernel lab, for the command line and the tests."""

from __future__ import annotations

import base64
import io
import json
import os
import re
import shutil
import tarfile
import time
from pathlib import Path
from typing import Callable, Iterable, Optional, Union

from nodelab import cluster
from nodelab import product as installed
from nodelab.command import Result
from nodelab.driven import BUSY, Driven
from nodelab.errors import LabError, last_lines
from nodelab.network import address
from nodelab.node import node_name
from nodelab.process import ProcessId

from .image import Image, ensure_image
from .machine import CIB, Machine
from .modules import KernelModules, ensure_modules
from .places import KernLabPlaces

# An emulated machine on a busy host is sometimes slow. It must not be fenced for that.
TOKEN = 10000
TOTEM = ("consensus: 12000", "join: 500", "token_retransmits_before_loss_const: 20")

# By default, corosync passes its token around 30 times after each message. Machines with shared disks are too busy for
# that: see docs/dev/gfs2.md.
SHARED_TOTEM = (*TOTEM, "seqno_unchanged_const: 2")

# Otherwise, corosync would open the watchdog, and sbd could not use it.
SECTIONS = ("resources {", "    watchdog_device: off", "}")

TOOLS = ("qemu-system-x86_64", "qemu-img", "mkfs.ext4", "depmod", "zstd", "cpio", "strip")

MODULES = "/usr/share/kernlab/modules"

# The size of each shared disk in bytes. It is enough for a GFS2 with three small journals, and little of it is written.
SHARED_SIZE = 1 << 30


class KernLab(Driven):
    title = "kernel lab"
    program = "kernel-lab"
    package = "kernlab"
    _places: KernLabPlaces

    # Each call of a Pacemaker tool keeps an emulated processor busy for half a second.
    looks_every = 2.5

    def __init__(self, name: str = "kern", say: Callable[[str], None] = print):
        super().__init__(KernLabPlaces(name), say)

    # Start and stop.

    def up(self, nodes: int = 1, release: str = "trixie", product: Optional[Union[str, Path]] = None, resources: bool = True,
           memory: int = 640, timeout: float = 600, shared: bool = False, grub: bool = False, rpms: bool = False) -> None:
        """Boots new machines and waits until they are a cluster. First removes earlier ones of the same name.

        shared: with two empty disks that all machines share, and the services that lock them. Snapshots do not include
        these disks. grub: with an older kernel, too, which GRUB starts first. rpms: with GRUB and only that older
        kernel, and with all that a kernel in an RPM needs."""
        if not 1 <= nodes <= 5:
            raise LabError(f"{nodes} machines: there must be 1 to 5")
        if os.geteuid() != 0:
            raise LabError("run this as root, because the kernel lab builds trees and mounts them")
        missing = [tool for tool in TOOLS if not shutil.which(tool)]
        if missing:
            raise LabError(f"not installed here: {', '.join(missing)}. Run this in the shell of: make shell")
        if product is not None:
            installed.check_tree(Path(product))
        started = time.monotonic()
        kind = next((name for name, chosen in (("shared", shared), ("grub", grub), ("rpm", rpms)) if chosen), "machine")
        image, modules = ensure_image(release, self._say, kind), ensure_modules(release, self._say)
        with self._locked():
            self._remove()
            self._places.root.mkdir(parents=True)
            self._places.fences_log.touch()
            for path in self._places.shared_disks if shared else ():
                with open(path, "wb") as disk:
                    disk.truncate(SHARED_SIZE)
            self._places.description.write_text(json.dumps({
                "name": self.name, "nodes": nodes, "release": release, "memory": memory, "image": str(image.folder)}))
            self._say(f"{self.name}: {nodes} of {release}, kernel {image.kernel}")
            self._lay_out(image, modules, Path(product) if product else None, SHARED_TOTEM if shared else TOTEM)
            self._start_keeper()
            for name in self._names():
                self._ask({"action": "boot", "node": name})
            self.wait_until("the machines answer", lambda: len(self.running()) == nodes, timeout)
            self._say(f"{self.name}: booted after {time.monotonic() - started:.0f} s")
            self._wait_for_all_nodes(timeout)
            self._say(f"{self.name}: cluster formed after {time.monotonic() - started:.0f} s")
            if resources and self.fenced:
                self._define_workload(release, timeout)
        self._say(f"{self.name}: up after {time.monotonic() - started:.0f} s")

    def _remove_nodes(self) -> None:
        for path in self._places.root.glob("node*/qemu.json"):
            machine = ProcessId.load(path)
            if machine and not machine.kill():
                raise LabError(f"{path.parent.name}: its QEMU (pid {machine.pid}) cannot be killed")

    def _lay_out(self, image: Image, modules: KernelModules, product: Optional[Path], totem: tuple) -> None:
        count = self.node_count
        furniture = self._places.furniture
        shutil.copytree(modules.folder, furniture / MODULES.lstrip("/"))
        if product is not None and (product / "usr/lib/systemd/system" / installed.WORKER_UNIT).exists():
            wants = furniture / "etc/systemd/system/multi-user.target.wants"
            wants.mkdir(parents=True)
            (wants / installed.WORKER_UNIT).symlink_to(f"/usr/lib/systemd/system/{installed.WORKER_UNIT}")
        hosts = ["127.0.0.1 localhost"] + [f"{address(i)} {node_name(i)}" for i in range(1, count + 1)]
        files = {
            "etc/hosts": "\n".join(hosts) + "\n",
            "etc/corosync/corosync.conf": cluster.corosync_conf(count, TOKEN, totem, SECTIONS),
            CIB: cluster.initial_cib(count, [self._description()["release"]], self.fenced),
        }
        for index in range(1, count + 1):
            Machine(self._places, index).create_disk(image, files, [furniture, *([product] if product else [])])

    # The machines.

    @property
    def fenced(self) -> bool:
        # If there is only one machine, no other node could fence it.
        return self.node_count > 1

    @property
    def modules(self) -> KernelModules:
        """The modules that the machines have."""
        return KernelModules(Image(Path(self._description()["image"])).kernel, self._places.furniture / MODULES.lstrip("/"))

    @property
    def older_kernel(self) -> str:
        """The kernel of the first boot, if GRUB starts the machines."""
        return Image(Path(self._description()["image"])).older_kernel

    def running(self) -> list:
        return [int(m["name"][4:]) for m in self._ask({"action": "machines"})["machines"] if m["boot"]]

    def boot_id(self, index: int) -> Optional[str]:
        """The id of the machine's current boot, or None if it does not answer."""
        return next(m["boot"] for m in self._ask({"action": "machines"})["machines"] if m["name"] == node_name(index))

    def on(self, index: int, command: Union[str, Iterable[str]], *, check: bool = True, timeout: float = 60,
           stdin: Optional[Union[str, bytes]] = None) -> Result:
        command = ("bash", "-c", command) if isinstance(command, str) else tuple(str(word) for word in command)
        timeout *= BUSY
        given = stdin.encode() if isinstance(stdin, str) else stdin or b""
        request = {"action": "on", "node": self._known(index), "command": command, "timeout": timeout,
                   "stdin": base64.b64encode(given).decode()}
        try:
            answer = self._ask(request, timeout + 60)
        except LabError as error:
            raise LabError(f"{node_name(index)}: {' '.join(command)[:300]}: {error}") from None
        output, errors = (base64.b64decode(answer[name]).decode(errors="replace") for name in ("out", "err"))
        result = Result(command, answer["code"], output, errors)
        return self.checked(index, result, timeout) if check else result

    def put(self, index: int, source: Union[str, Path], target: str) -> None:
        """Copies a file, or a folder's content, into a machine."""
        if Path(source).is_dir():
            self._put_folder(index, Path(source), target)
        else:
            self._put_file(index, Path(source), Path(target))

    def _put_file(self, index: int, source: Path, target: Path) -> None:
        # The copy is renamed into place, as rpm does it. Otherwise, the agent could read half of a patch.
        script = 'install -D --mode="$1" /dev/stdin "$2" && mv --no-target-directory "$2" "$3"'
        mode = f"{source.stat().st_mode & 0o755:o}"
        unfinished = target.parent / f".{target.name}.new"
        self.on(index, ["sh", "-c", script, "put", mode, unfinished, target], stdin=source.read_bytes(), timeout=120)

    def _put_folder(self, index: int, source: Path, target: str) -> None:
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w:gz", compresslevel=1) as tar:
            tar.add(source, arcname=".")
        script = 'mkdir -p "$1" && tar -xz -C "$1" --no-same-owner --no-overwrite-dir --keep-directory-symlink'
        self.on(index, ["sh", "-c", script, "put", target], stdin=packed.getvalue(), timeout=120)

    def crash(self, index: int) -> None:
        """Cuts the power. The cluster must notice that by itself."""
        self._ask({"action": "crash", "node": self._known(index)})

    def reset(self, index: int) -> None:
        """Presses the reset button."""
        self._ask({"action": "reset", "node": self._known(index)})

    def boot(self, index: int, timeout: float = 180) -> None:
        self._ask({"action": "boot", "node": self._known(index)})
        self.wait_until(f"node{index} answers", lambda: index in self.running(), timeout)

    def cut(self, index: int) -> None:
        self._link(index, False)

    def mend(self, index: int) -> None:
        self._link(index, True)

    def snapshot(self, name: str) -> None:
        """Saves the state of all machines at the same moment."""
        self._ask({"action": "snapshot", "snapshot": name}, timeout=300)

    def restore(self, name: str) -> None:
        """Restores the state of all machines, even if they have crashed."""
        self._ask({"action": "restore", "snapshot": name}, timeout=300)

    def console(self, index: int) -> str:
        """All messages of the machine's kernel since the lab was started."""
        return (self._places.machine(index).console).read_text(errors="replace")

    def diagnosis(self, lines: int = 25) -> str:
        """Like the diagnosis of every lab, with the last messages of the kernels, of QEMU and of the keeper."""
        parts = [super().diagnosis(lines)]
        for name in self._names():
            places = self._places.machine(int(name[4:]))
            parts += [f"--- {name}: console", *last_lines(places.console, 40), f"--- {name}: QEMU",
                      *last_lines(places.qemu_log, 60, lambda line: not re.match(r"[A-Z0-9]{2,5} ?=|FPR|XMM", line))]
        return "\n".join([*parts, "--- keeper", *last_lines(self._places.keeper_log, 30)])

    def status(self) -> dict:
        known = ProcessId.load(self._places.keeper_id)
        description = self._description()
        return {
            "name": self.name, "release": description["release"], "kernel": Image(Path(description["image"])).kernel,
            "state": str(self._places.root), "keeper": bool(known and known.alive()),
            "machines": self._ask({"action": "machines"})["machines"] if known and known.alive() else [],
        }

    def product(self, tree: Union[str, Path]) -> None:
        """Installs a tree of `make install DESTDIR=…` on the running machines again."""
        installed.check_tree(Path(tree))
        for index in self.running():
            self.put(index, tree, "/")
            self.on(index, "systemctl daemon-reload; systemd-tmpfiles --create pcmk-kpatch.conf 2>/dev/null; true")

    def _link(self, index: int, up: bool) -> None:
        self._ask({"action": "qmp", "node": self._known(index), "execute": "set_link", "arguments": {"name": "cable", "up": up}})

    def _names(self) -> list:
        return [node_name(index) for index in range(1, self.node_count + 1)]

    def _known(self, index: int) -> str:
        if not 1 <= index <= self.node_count:
            raise LabError(f"node {index}: the lab has nodes 1 to {self.node_count}")
        return node_name(index)
