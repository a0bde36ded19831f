"""Installs the product on a node's disk."""

from __future__ import annotations

import shutil
from pathlib import Path

from .command import run
from .errors import LabError
from .node import Node
from .places import replacing

# The unit that the package enables.
WORKER_UNIT = "pcmk-kpatch-run.service"


def check_tree(tree: Path) -> None:
    if not (tree / "usr").is_dir():
        raise LabError(f"{tree}: this is no tree of `make install DESTDIR=…`, because it has no folder usr")


def install(node: Node, tree: Path) -> None:
    """Adds and replaces files. Does not remove files that only an earlier tree had."""
    try:
        copy_tree(tree, node.disk)
    except OSError as error:
        raise LabError(f"{node.name}: the product cannot be copied: {error}") from None
    if (tree / "usr/lib/systemd/system" / WORKER_UNIT).exists():
        run(["systemctl", f"--root={node.disk}", "enable", WORKER_UNIT])


def copy_tree(tree: Path, root: Path) -> None:
    """Renames each file and link into place, as rpm and dpkg do.

    If the agent is missing for a moment, its monitor and its stop can fail. Then the cluster fences the node."""
    for source in sorted(tree.rglob("*")):
        target = root / source.relative_to(tree)
        if source.is_dir() and not source.is_symlink():
            target.mkdir(source.stat().st_mode, exist_ok=True)
        else:
            with replacing(target) as fresh:
                shutil.copy2(source, fresh, follow_symlinks=False)
