"""Identifies processes of the lab. A pid alone is not enough, because the kernel may have given it to a new process."""

from __future__ import annotations

import json
import os
import select
import signal
import time
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Optional

from .places import replace_file


def _stat_fields(pid: int) -> Optional[list]:
    try:
        text = Path(f"/proc/{pid}/stat").read_text()
    except (FileNotFoundError, ProcessLookupError):
        return None
    # The command name is in parentheses and may contain any character, so split after the last parenthesis.
    return text.rsplit(")", 1)[1].split()


def boot_id() -> str:
    return Path("/proc/sys/kernel/random/boot_id").read_text().strip()


@dataclass(frozen=True)
class ProcessId:
    pid: int
    started: int
    boot: str

    @staticmethod
    def of(pid: int) -> Optional["ProcessId"]:
        fields = _stat_fields(pid)
        return ProcessId(pid, int(fields[19]), boot_id()) if fields else None

    @staticmethod
    def load(path: Path) -> Optional["ProcessId"]:
        try:
            return ProcessId(**json.loads(path.read_text()))
        except (FileNotFoundError, ValueError, TypeError):
            return None

    def save(self, path: Path) -> None:
        replace_file(path, json.dumps(asdict(self)).encode())

    def alive(self) -> bool:
        fields = _stat_fields(self.pid)
        return bool(fields) and fields[0] != "Z" and int(fields[19]) == self.started and self.boot == boot_id()

    def kill(self, timeout: float = 20) -> bool:
        """Sends SIGKILL and waits for the end. Returns True if the process is gone."""
        try:
            handle = os.pidfd_open(self.pid)
        except ProcessLookupError:
            return True
        try:
            # The pidfd always refers to the same process, so the one that is checked here is the one that is killed.
            if not self.alive():
                return True
            signal.pidfd_send_signal(handle, signal.SIGKILL)
            poller = select.poll()
            poller.register(handle, select.POLLIN)
            poller.poll(timeout * 1000)
        except ProcessLookupError:
            return True
        finally:
            os.close(handle)
        return not self.alive()


def children(pid: int) -> list:
    try:
        return [int(word) for word in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]
    except (FileNotFoundError, ProcessLookupError):
        return []


def container_leader(nspawn: ProcessId) -> Optional[int]:
    """The process that has pid 1 in the container: the only child of nspawn in another pid namespace."""
    if not nspawn.alive():
        return None
    for child in children(nspawn.pid):
        try:
            status = Path(f"/proc/{child}/status").read_text()
        except (FileNotFoundError, ProcessLookupError):
            continue
        for line in status.splitlines():
            if line.startswith("NSpid:"):
                inside = line.split()[1:]
                if len(inside) > 1 and inside[-1] == "1":
                    return child
    return None


def wait_until(condition, timeout: float, interval: float = 0.1) -> bool:
    deadline = time.monotonic() + timeout
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(interval)
    return True
