"""Starts the clusters of the tests. Each file of tests has its own, so the files can run in any order."""

import itertools
import os
import shutil
from contextlib import contextmanager
from pathlib import Path

import pytest

from nodelab import Lab, held
from nodelab.places import state_folder

# The agent's parameters in most tests. There is no probation, because tests crash nodes all the time, and that must not
# count against a patch that was loaded a minute before. Without an order, node1 waits until the others have noticed the
# patch, because one of them may have fewer services.
PARAMETERS = {"retry_delay": "1s", "soak": "1s", "probation": "0s", "order": "node1,node2,node3"}

# Debian 12, 11 and 13: Pacemaker 2.1, 2.0 and 3.0, and rpm 4.18, 4.16 and 4.20.
EACH_RELEASE = ("bookworm", *(pytest.param(release, marks=pytest.mark.qualify) for release in ("bullseye", "trixie")))

_NUMBERS = itertools.count(1)


@contextmanager
def brought_up(nodes: int = 3, **options):
    """Starts a lab with the product, and stops it after its last use. The options are those of Lab.up."""
    name = os.environ.get("PCMK_KPATCH_LAB_NAME", "pytest") + os.environ.get("PYTEST_XDIST_WORKER", "")
    with held(Lab(f"{name}n{next(_NUMBERS)}")) as lab:
        lab.up(nodes=nodes, **{"product": os.environ["PCMK_KPATCH_PRODUCT"], **options})
        yield lab


def install(lab: Lab, index: int, package: Path = state_folder() / "this.deb") -> None:
    """Installs a package as an administrator does, while the node is in service. tests/run builds the one of this checkout."""
    shutil.copy(package, lab.disk(index) / "root/pcmk-kpatch.deb")
    lab.on(index, ["dpkg", "--install", "/root/pcmk-kpatch.deb"], timeout=120)


def with_pcsd(lab: Lab, *nodes: int) -> None:
    """Starts pcsd and authenticates the nodes, as on a cluster that was created with pcs. The other tests do not need pcsd."""
    for index in nodes:
        lab.on(index, "echo hacluster:lab | chpasswd && systemctl unmask pcsd pcsd-ruby", timeout=120)
        # On Debian 11, pcsd does not start the daemon that it needs.
        lab.on(index, "systemctl --runtime add-wants pcsd.service pcsd-ruby.service && systemctl start pcsd", timeout=120)
    command = ["pcs", "host", "auth", *(f"node{index}" for index in nodes), "-u", "hacluster", "-p", "lab"]
    lab.wait_until("pcs has authenticated the nodes", lambda: lab.on(nodes[0], command, check=False, timeout=60).ok, 120)
