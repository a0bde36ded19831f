"""The common part of both labs. It uses the cluster on the nodes through the cluster's own tools."""

from __future__ import annotations

import fcntl
import json
import os
import shutil
import subprocess
import time
import xml.etree.ElementTree as ElementTree
from abc import ABC, abstractmethod
from contextlib import contextmanager
from typing import Callable, Iterable, Optional, Union

from . import cluster, keeper
from .command import Result
from .errors import LabError, error_with_log
from .node import node_name
from .places import SOURCE, LabPlaces
from .process import ProcessId, wait_until

# Timeouts are written down for an idle machine. On a busy one everything takes longer.
BUSY = 3


class Driven(ABC):
    """A cluster of nodes named node1 … nodeN, on which you can run commands."""

    # What messages call this kind of lab, the program that you type, and the Python package of the keeper.
    title: str
    program: str
    package: str

    # There is a fence device, and the cluster is complete only when it is started.
    fenced = True

    # Seconds between two checks of a condition. Each check costs the nodes time, too.
    looks_every = 0.5

    # Remote nodes, in addition to the members. corosync does not know them.
    remote_count = 0

    def __init__(self, places: LabPlaces, say: Callable[[str], None]):
        self.name = places.name
        self._places = places
        self._say = say
        self._held: Optional[int] = None

    @property
    def node_count(self) -> int:
        """The number of members, running or not."""
        return self._description()["nodes"]

    @property
    def machine_count(self) -> int:
        """The number of members and remote nodes, running or not. The remote nodes come last."""
        return self.node_count + self.remote_count

    @abstractmethod
    def running(self) -> list:
        """The indices of the nodes that are running and answer."""

    @abstractmethod
    def on(self, index: int, command: Union[str, Iterable[str]], *, check: bool = True, timeout: float = 60,
           stdin: Optional[str] = None) -> Result:
        """Runs a command in a node. bash runs a string. With check, a nonzero exit code raises an error.

        Exit code 124 means that the command was killed when its time was over."""

    def fences(self) -> list:
        """The requests to the fence device, oldest first."""
        return [json.loads(line) for line in self._places.fences_log.read_text().splitlines()]

    @staticmethod
    def checked(index: int, result: Result, timeout: float) -> Result:
        if not result.ok:
            why = f"no end within {timeout:g} s" if result.exit_code == 124 else f"exit code {result.exit_code}"
            raise LabError(f"{node_name(index)}: {' '.join(result.argv)[:300]}: {why}\n"
                           f"{result.stdout[-1500:]}{result.stderr[-1500:]}".rstrip())
        return result

    # Start and stop.

    def down(self) -> None:
        """Stops the lab and removes all its files. Does nothing if there is none."""
        with self._locked():
            self._remove()

    def exists(self) -> bool:
        return self._places.description.exists()

    def _remove(self) -> None:
        known = ProcessId.load(self._places.keeper_id)
        if known and known.alive():
            try:
                self._ask({"action": "stop"})
                wait_until(lambda: not known.alive(), timeout=60)
            except LabError:
                pass  # it hangs, or it is just ending
            known.kill()
        self._remove_nodes()
        shutil.rmtree(self._places.root, ignore_errors=True)
        if self._places.root.exists():
            raise LabError(f"{self._places.root} cannot be removed")

    @abstractmethod
    def _remove_nodes(self) -> None:
        """Kills the nodes that outlived the keeper, and removes their mounts and networks."""

    def _start_keeper(self) -> None:
        code = f"import sys; from {self.package}.keeper import main; sys.exit(main(sys.argv[1]))"
        with open(self._places.keeper_log, "ab") as log:
            process = subprocess.Popen(["/usr/bin/python3", "-B", "-c", code, self.name], cwd=SOURCE,
                                       start_new_session=True, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

        def answers() -> bool:
            try:
                return bool(self._ask({"action": "list"}, timeout=5))
            except LabError:
                return process.poll() is not None

        if not wait_until(answers, timeout=BUSY * 30, interval=0.05) or process.poll() is not None:
            raise error_with_log("the keeper did not start", self._places.keeper_log)

    def _ask(self, request: dict, timeout: float = 90) -> dict:
        return keeper.ask(self._places, request, self.program, timeout)

    def _description(self) -> dict:
        try:
            return json.loads(self._places.description.read_text())
        except FileNotFoundError:
            raise LabError(f"the {self.title} {self.name!r} is not up: run `{self.program} up`") from None

    # Only one process at a time can start or stop a lab.

    def hold(self) -> None:
        """Prevents all other processes from starting or stopping this lab until this process ends."""
        if self._held is None:
            self._held = self._lock()

    @contextmanager
    def _locked(self):
        """Allows only one `up` or `down` of a lab at a time."""
        if self._held is not None:
            yield
            return
        handle = self._lock()
        try:
            yield
        finally:
            os.close(handle)

    def _lock(self) -> int:
        self._places.lock.parent.mkdir(parents=True, exist_ok=True)
        handle = os.open(self._places.lock, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
        try:
            fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            os.close(handle)
            raise LabError(f"another process uses the lab {self.name!r}: use another name, or wait") from None
        return handle

    # The cluster.

    def crm_mon(self) -> ElementTree.Element:
        """The XML output of crm_mon from the first node that answers."""
        said = "no node is running"
        for index in self.running():
            result = self.on(index, ["crm_mon", "-1", "--output-as=xml", "--inactive", "--show-node-attributes",
                                     "--failcounts", "--fence-history=3"], check=False, timeout=30)
            if result.ok:
                return ElementTree.fromstring(result.stdout)
            said = f"node{index}: crm_mon: exit code {result.exit_code}: {result.stderr.strip()[-300:]}"
        raise LabError(said)

    def idle(self) -> bool:
        """True if the DC says that no action is running or due."""
        dc = self.crm_mon().find("summary/current_dc")
        name = dc.get("name", "") if dc is not None and dc.get("present") == "true" else ""
        if not name.startswith("node"):
            return False
        state = self.on(int(name[4:]), ["crmadmin", "-q", "-S", name], check=False, timeout=30)
        return "S_IDLE" in state.stdout + state.stderr

    def online(self, index: int) -> bool:
        node = self.crm_mon().find(f"nodes/node[@name='node{index}']")
        return node is not None and node.get("online") == "true" and node.get("pending") == "false"

    def wait_until(self, description: str, predicate: Callable[[], object], timeout: float = 120, interval: Optional[float] = None):
        """Waits for a condition and returns its value.

        An error counts as "not yet" if a node can cause it that is just ending: it does not answer, it answers half a
        document, or its files are gone.

        If the time is over, the error message contains everything that can explain why."""
        deadline = time.monotonic() + BUSY * timeout
        last = ""
        while True:
            began = time.monotonic()
            try:
                value = predicate()
                if value:
                    return value
                last = f"it was {value!r}"
            except (LabError, OSError, ElementTree.ParseError) as error:
                last = str(error)
            if time.monotonic() >= deadline:
                raise LabError(f"{description}: not within {BUSY * timeout:g} s; last: {last}\n{self.diagnosis()}")
            # A tool in an emulated machine may take seconds. If this asked all the time, what it waits for would be slower.
            time.sleep(interval or max(self.looks_every, min(4 * (time.monotonic() - began), 10)))

    def explain(self, failure: BaseException) -> str:
        """The diagnosis for a failure. Empty if the failure already has one, like a wait that timed out."""
        try:
            return "" if "--- fences" in str(failure) else self.diagnosis()
        except (LabError, OSError) as error:
            return f"no diagnosis: {error}"

    def diagnosis(self, lines: int = 25) -> str:
        parts = []
        for index in self.running():
            for title, command in {
                "crm_mon": "crm_mon -1rfA --fence-history=3",
                # A daemon that shuts down writes so many lines that the reason is no longer among the last ones.
                "errors": "journalctl -b --no-pager -n 10 -o short-precise -p err",
                # Why a node was reset is only in the journal of the boot before.
                "errors before the last boot": "journalctl -b -1 --no-pager -n 20 -o short-precise -p err",
                "journal": f"journalctl -b --no-pager -n {lines} -o short-precise "
                           "-u corosync -u pacemaker -u 'pcmk-kpatch*' -u 'kpatch*' -u lab-kernel",
                # In the journal above, Pacemaker's lines hide the earlier phases of a run.
                "worker": "journalctl --no-pager -n 60 -o short-precise -u pcmk-kpatch-run",
            }.items():
                try:
                    result = self.on(index, command, check=False, timeout=30)
                    parts.append(f"--- node{index}: {title}\n{result.stdout}{result.stderr}".rstrip())
                except LabError as error:
                    parts.append(f"--- node{index}: {title}: {error}")
        off = [node_name(index) for index in range(1, self.machine_count + 1) if index not in self.running()]
        if off:
            parts.append(f"--- not running: {', '.join(off)}")
        parts += ["--- fences", *(json.dumps(fence) for fence in self.fences())]
        return "\n".join(parts)

    # The start of the cluster.

    def _wait_for_all_nodes(self, timeout: float) -> None:
        self.wait_until("the nodes form a cluster", self._formed, timeout)
        self.on(1, ["crm_attribute", "--type", "crm_config", "--name", "startup-fencing", "--delete"])

    def _formed(self) -> bool:
        mon = self.crm_mon()
        count = self.machine_count
        dc = mon.find("summary/current_dc")
        members = mon.findall("nodes/node")
        return (
            dc is not None and dc.get("with_quorum") == "true"
            and len(members) == count
            and all(n.get("online") == "true" and n.get("pending") == "false" and n.get("unclean") == "false" for n in members)
            and (not self.fenced or mon.find(
                f"resources//resource[@id='{cluster.FENCE_DEVICE}'][@role='Started'][@blocked='false']") is not None)
        )

    def _define_workload(self, release: str, timeout: float) -> None:
        self.on(1, ["bash", "-s"], stdin=cluster.workload_script(release), timeout=240)
        count = self.machine_count

        def runs() -> bool:
            mon = self.crm_mon()
            active = [r for r in mon.iter("resource") if r.get("active") == "true"]
            started = {r.get("id") for r in active}
            logger = [r for r in active if r.get("id") == "logger"]
            store = [r for r in active if r.get("id") == "store"]
            promoted = [r for r in store if r.get("role") in ("Promoted", "Master")]
            return started.issuperset(cluster.WORKLOAD_PRIMITIVES) and len(logger) == len(store) == count and len(promoted) == 1

        self.wait_until("the workload runs", runs, timeout)
        self.wait_until("the cluster is idle", self.idle, timeout)
        self._say(f"{self.name}: workload runs")


@contextmanager
def held(lab: Driven):
    """A lab for tests. It is stopped afterwards, unless PCMK_KPATCH_LAB_KEEP is set."""
    lab.hold()
    try:
        yield lab
    except Exception as failure:
        # The set-up of a fixture failed, or a test with a lab of its own. When pytest reports that, the nodes are gone.
        print(lab.explain(failure))
        raise
    finally:
        if not os.environ.get("PCMK_KPATCH_LAB_KEEP"):
            lab.down()
