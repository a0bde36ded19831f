"""The node lab, for the command line and the tests."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable, Iterable, Optional, Union

from . import cluster, furniture
from . import product as installed
from .command import Result, run
from .driven import BUSY, Driven
from .errors import LabError, error_with_log, last_lines
from .kernel import TROUBLES, KernelSettings, check_settings
from .module import Module, make_module
from .network import Network
from .node import ENVIRONMENT, Node
from .places import LabPlaces, replace_file
from .process import ProcessId, wait_until
from .rootfs import Tree, ensure_remote, ensure_tree, node_tree, releases_of


class Lab(Driven):
    title = "lab"
    program = "lab"
    package = "nodelab"

    def __init__(self, name: str = "lab", say: Callable[[str], None] = print):
        super().__init__(LabPlaces(name), say)
        self._network = Network(name)

    # Start and stop.

    def up(self, nodes: int = 3, product: Optional[Union[str, Path]] = None, resources: bool = True,
           release: str = "bookworm", token_ms: int = cluster.TOKEN, timeout: float = 240, remotes: int = 0,
           tree: Callable[[str], Tree] = node_tree) -> None:
        """Boots a new cluster of members and remote nodes. First removes an earlier one of the same name.

        tree: gives the tree of packages of a release for the members."""
        if nodes < 1 or remotes < 0 or nodes + remotes > 16:
            raise LabError(f"{nodes} members and {remotes} remote nodes: there must be 1 to 16 nodes in total")
        if os.geteuid() != 0:
            raise LabError("run this as root, because the lab needs mounts and network namespaces")
        if product is not None:
            installed.check_tree(Path(product))
        started = time.monotonic()
        releases = releases_of(release, nodes, remotes)
        bases = [ensure_tree(tree(one), self._say) for one in releases[:nodes]] + [ensure_remote(one, self._say) for one in releases[nodes:]]
        with self._locked():
            self._remove()
            self._places.shared.mkdir(parents=True)
            self._places.description.write_text(json.dumps(
                {"name": self.name, "nodes": nodes, "remotes": remotes, "releases": releases, "bases": [str(base) for base in bases]}))
            self._places.fences_log.touch()
            self._say(f"{self.name}: {nodes} nodes of {release}" + (f", and {remotes} remote" if remotes else ""))
            furniture.lay_out(self._places, nodes, remotes, token_ms)
            self._network.create(nodes + remotes)
            for node, base in zip(self._nodes(), bases):
                node.create_disk(base)
                if node.index <= nodes:
                    self._seed_cib(node, cluster.initial_cib(nodes, releases, remotes=remotes))
                self.kpatch(node.index, True)
                if product is not None:
                    installed.install(node, Path(product))
            self._start_keeper()
            for node in self._nodes():
                self._ask({"action": "boot", "node": node.name})
            self._say(f"{self.name}: booting")
            self._wait_for_all_nodes(timeout)
            self._say(f"{self.name}: cluster formed after {time.monotonic() - started:.0f} s")
            if resources:
                self._define_workload(releases[0], timeout)
        self._say(f"{self.name}: up after {time.monotonic() - started:.0f} s")

    def _remove_nodes(self) -> None:
        count = self.machine_count if self.exists() else 0
        for index in range(1, max(count, self._leftover_nodes()) + 1):
            node = Node(self._places, index)
            node.kill()
            node.remove_group()
            node.remove_disk()
        self._network.remove()

    def _leftover_nodes(self) -> int:
        """The number of nodes by their folders. An `up` that was killed may have written no description."""
        found = [path.name[4:] for path in self._places.root.glob("node*")]
        return max([int(number) for number in found if number.isdigit()], default=0)

    def _seed_cib(self, node: Node, cib: str) -> None:
        folder = node.disk / "var/lib/pacemaker/cib"
        owner = (node.disk / "var/lib/pacemaker/cib").stat()
        path = folder / "cib.xml"
        path.write_text(cib)
        os.chown(path, owner.st_uid, owner.st_gid)
        os.chmod(path, 0o600)

    # Nodes.

    @property
    def remote_count(self) -> int:
        return self._description().get("remotes", 0)

    def running(self) -> list:
        """The indices of the nodes that are running and answer."""
        return [node.index for node in self._nodes() if node.entered()]

    def on(self, index: int, command: Union[str, Iterable[str]], *, check: bool = True, timeout: float = 60,
           stdin: Optional[str] = None) -> Result:
        """Runs a command in a node. bash runs a string. With check, a nonzero exit code raises an error."""
        command = ("bash", "-c", command) if isinstance(command, str) else tuple(str(word) for word in command)
        timeout *= BUSY
        node = self._node(index)
        # A node that shuts down stops all its processes. nsenter would stop with its child, never collect it, and so keep
        # the node from ending. `timeout` does not, so it takes nsenter's place.
        argv = node.enter_command(self._with_deadline(command, timeout), "--no-fork")
        ran = run(argv, timeout=timeout + 30, check=False, **({} if stdin is None else {"stdin": stdin}))
        result = Result(command, ran.exit_code, ran.stdout, ran.stderr)
        return self.checked(index, result, timeout) if check else result

    def pass_through(self, index: int, command: Iterable[str], timeout: float) -> int:
        """Like on(), but with the standard input, output and error of this process."""
        argv = self._node(index).enter_command(self._with_deadline(tuple(command), timeout, sys.stdin.isatty()), "--no-fork")
        try:
            return subprocess.run(argv, timeout=timeout + 30).returncode
        except subprocess.TimeoutExpired:
            return 124

    def shell(self, index: int) -> int:
        terminal = os.environ.get("TERM", "dumb")
        environment = [f"{k}={v}" for k, v in {**ENVIRONMENT, "TERM": terminal}.items()]
        return subprocess.run(self._node(index).enter_command(["env", "-i", *environment, "bash", "-l"])).returncode

    @staticmethod
    def _with_deadline(command: tuple, timeout: float, terminal: bool = False) -> list:
        # To kill nsenter instead would leave its command running in the node.
        environment = [f"{k}={v}" for k, v in ENVIRONMENT.items()]
        # A command in its own process group could not read from the terminal.
        foreground = ["--foreground"] if terminal else []
        return ["env", "-i", *environment, "timeout", *foreground, "--kill-after=5", f"{timeout:g}", *command]

    def crash(self, index: int) -> None:
        """Cuts the power. The cluster must notice that by itself."""
        self._ask({"action": "crash", "node": self._node(index).name})

    def boot(self, index: int, timeout: float = 90) -> None:
        """Boots a node that is off, with its old disk. Waits until you can run commands in it."""
        node = self._node(index)
        self._ask({"action": "boot", "node": node.name})
        if not wait_until(node.entered, BUSY * timeout):
            raise error_with_log(f"{node.name} did not come up within {BUSY * timeout:g} s", self._places.node(index).console)

    def cut(self, index: int) -> None:
        self._network.cut(self._node(index).index)

    def mend(self, index: int) -> None:
        self._network.mend(self._node(index).index)

    def disk(self, index: int) -> Path:
        """The node's file system on the host, whether the node runs or not. It does not show tmpfs mounts."""
        return self._node(index).disk

    def view(self, index: int) -> Path:
        """The file system of a running node as its own programs see it, with all mounts."""
        leader = self._node(index).leader()
        if not leader:
            raise LabError(f"node{index} is not running")
        return Path(f"/proc/{leader}/root")

    # The product and the simulated kernel.

    def product(self, tree: Union[str, Path]) -> None:
        installed.check_tree(Path(tree))
        for node in self._nodes():
            installed.install(node, Path(tree))
            if node.entered():
                self.on(node.index, "systemctl daemon-reload; systemd-tmpfiles --create pcmk-kpatch.conf 2>/dev/null; true")

    def module(self, file_name: str, nodes: Optional[Iterable[int]] = None, where: str = "usr", **how) -> Module:
        """Makes a stand-in module and copies it to some nodes, or to all. `how` is passed to make_module()."""
        if how.get("behaviour"):
            pairs = [entry.partition("=") for entry in how["behaviour"].split(";")]
            check_settings({name: value for name, _, value in pairs})
        made = make_module(file_name, **how)
        for index in nodes if nodes is not None else range(1, self.machine_count + 1):
            self.put_module(index, made, where)
        return made

    def put_module(self, index: int, module: Module, where: str = "usr") -> None:
        """Copies a module that was made before to one more node."""
        folder = {"usr": "usr/lib/kpatch", "var": "var/lib/kpatch"}.get(where)
        target = self.disk(index) / (f"{folder}/{os.uname().release}" if folder else where.strip("/"))
        target.mkdir(parents=True, exist_ok=True)
        replace_file(target / module.file_name, module.content)

    def install_library(self, index: int, file_name: str, source: str) -> None:
        """Compiles a small C library that a node can load before the C library, to replace functions."""
        with tempfile.TemporaryDirectory(prefix="lab-library-") as folder:
            run(["gcc", "-shared", "-fPIC", "-O2", "-x", "c", "-", "-o", f"{folder}/{file_name}", "-ldl"], stdin=source)
            replace_file(self.disk(index) / "usr/lib" / file_name, (Path(folder) / file_name).read_bytes())

    def kernel(self, index: int, **settings: str) -> dict:
        """Changes settings of a node's simulated kernel, and returns all settings. Write a dot in a name as __."""
        kernel = KernelSettings(self.disk(index))
        kernel.change({name.replace("__", "."): str(value) for name, value in settings.items()})
        return kernel.effective()

    def kernel_reset(self, index: int) -> None:
        KernelSettings(self.disk(index)).reset()

    def kernel_calls(self, index: int, tool: Optional[str] = None) -> list:
        """The log of the node's stand-ins: calls of insmod, rmmod and kpatch, and events of the kernel."""
        return [call for call in KernelSettings(self.disk(index)).calls() if tool in (None, call["tool"])]

    def trouble(self, index: int, kind: str) -> None:
        """Makes a node's simulated kernel warn, oops, report a hung task, or panic at once."""
        if kind not in TROUBLES:
            raise LabError(f"trouble {kind!r}: one of {', '.join(TROUBLES)}")
        self.on(index, ["/usr/lib/lab-kernel/trouble", kind], check=kind != "panic")

    def kpatch(self, index: int, there: bool) -> None:
        """Installs or removes the stand-in of the kpatch utility. `up` installs it."""
        disk = self.disk(index)
        stand_ins = disk / "usr/lib/lab-kernel"
        for name in ("usr/sbin/kpatch", "usr/lib/systemd/system/kpatch.service"):
            if there:
                source = stand_ins / Path(name).name
                replace_file(disk / name, source.read_bytes(), source.stat().st_mode)
            else:
                (disk / name).unlink(missing_ok=True)
        if not there:
            # `kpatch install` enabled it.
            (disk / "etc/systemd/system/multi-user.target.wants/kpatch.service").unlink(missing_ok=True)
        if self._node(index).entered():
            self.on(index, ["systemctl", "daemon-reload"])

    def diagnosis(self, lines: int = 25) -> str:
        """Like the diagnosis of every lab, with the last lines of the nodes' consoles and of the keeper's log."""
        parts = [super().diagnosis(lines)]
        for node in self._nodes():
            parts += [f"--- {node.name}: console", *last_lines(self._places.node(node.index).console, 10)]
        return "\n".join([*parts, "--- keeper", *last_lines(self._places.keeper_log, 15)])

    def status(self) -> dict:
        return {
            "name": self.name,
            "releases": self._description()["releases"],
            "state": str(self._places.root),
            "keeper": bool((known := ProcessId.load(self._places.keeper_id)) and known.alive()),
            "nodes": [{"name": node.name, "power": "on" if node.nspawn() else "off", "leader": node.leader(),
                       "link": "cut" if self._network.is_cut(node.index) else "up"} for node in self._nodes()],
        }

    # Helpers.

    def _nodes(self) -> list:
        return [Node(self._places, index) for index in range(1, self.machine_count + 1)]

    def _node(self, index: int) -> Node:
        count = self.machine_count
        if not 1 <= index <= count:
            raise LabError(f"node {index}: the lab has nodes 1 to {count}")
        return Node(self._places, index)
