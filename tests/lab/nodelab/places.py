"""The folders with the lab's state. They are outside of the checkout, and you can delete them after `lab down`."""

from __future__ import annotations

import os
import re
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator

from .errors import LabError

SOURCE = Path(__file__).resolve().parent.parent
ROOTFS_FILES = SOURCE / "rootfs-files"


def state_folder() -> Path:
    named = os.environ.get("PCMK_KPATCH_LAB")
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.join(os.path.expanduser("~"), ".cache")
    folder = Path(named or os.path.join(cache, "pcmk-kpatch-lab")).absolute()
    # Overlay mounts use these characters as separators, and how to escape them differs between kernels.
    if any(letter in str(folder) for letter in ":,\\ \n"):
        raise LabError(f"{folder}: the lab's folder may have no space, colon, comma or backslash in its path")
    return folder


@contextmanager
def replacing(path: Path) -> Iterator[Path]:
    """Gives the name for a new file or link, and then renames it into place. Another program may be using the old one.

    If a file is overwritten, programs can read half of it. If it is a library, programs that have loaded it crash."""
    fresh = path.with_name(f".{path.name}.new")
    fresh.unlink(missing_ok=True)
    yield fresh
    fresh.replace(path)


def replace_file(path: Path, content: bytes, mode: int = 0o644) -> None:
    with replacing(path) as fresh:
        fresh.write_bytes(content)
        fresh.chmod(mode)


class LabPlaces:
    """The files of one lab. Several labs with different names can exist at the same time."""

    def __init__(self, name: str):
        # The names of network namespaces and cgroups contain this name, so it must be short and plain.
        if not re.fullmatch(r"[a-z][a-z0-9]{0,11}", name):
            raise LabError(f"lab name {name!r}: use 1 to 12 lower-case letters and digits, a letter first")
        self.name = name
        self.root = state_folder() / "labs" / name
        self.lock = state_folder() / "labs" / f"{name}.lock"
        self.description = self.root / "lab.json"
        self.furniture = self.root / "furniture"
        self.shared = self.root / "shared"
        self.socket = self.shared / "keeper.sock"
        self.keeper_id = self.root / "keeper.json"
        self.keeper_log = self.root / "keeper.log"
        self.fences_log = self.root / "fences.log"

    def node(self, index: int) -> "NodePlaces":
        return NodePlaces(self, index)


class NodePlaces:
    def __init__(self, lab: LabPlaces, index: int):
        self.folder = lab.root / f"node{index}"
        self.upper = self.folder / "upper"
        self.work = self.folder / "work"
        self.root = self.folder / "root"
        self.console = self.folder / "console.log"
        self.nspawn_id = self.folder / "nspawn.json"
