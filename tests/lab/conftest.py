"""Fixtures for all tests: one lab of three nodes that is started once."""

import os
from contextlib import contextmanager
from pathlib import Path

import pytest

from nodelab import Lab, held
from nodelab.driven import Driven
from rollout import Rollout


# The agent's parameters in all tests. There is no probation, because tests crash nodes all the time, and that must not
# count against a patch that was loaded a minute before. Without an order, node1 waits until the others have noticed the
# patch, because one of them may have fewer services.
PARAMETERS = {"retry_delay": "1s", "soak": "1s", "probation": "0s", "order": "node1,node2,node3"}


def pytest_configure(config):
    config.addinivalue_line("markers", "agent_validation: needs versions of pcs and Pacemaker that let agents validate parameters")
    config.addinivalue_line("markers", "gate: also runs in make test")


# A file with the tests that passed in earlier runs with the same files. An interrupted run continues after them.
PASSED = os.environ.get("PCMK_KPATCH_PASSED")
CALLED = set()


def pytest_collection_modifyitems(config, items):
    """Skips files whose tests have all passed before. Tests in one file may depend on each other."""
    if not PASSED or not os.path.exists(PASSED):
        return
    with open(PASSED) as file:
        passed = set(file.read().splitlines())
    unfinished = {item.path for item in items if item.nodeid not in passed}
    done = [item for item in items if item.path not in unfinished]
    with open(PASSED, "w") as file:
        file.writelines(f"{item.nodeid}\n" for item in done)
    config.hook.pytest_deselected(items=done)
    items[:] = [item for item in items if item.path in unfinished]


def pytest_runtest_logreport(report):
    if report.when == "call" and report.passed:
        CALLED.add(report.nodeid)
    if PASSED and report.when == "teardown" and report.passed and report.nodeid in CALLED:
        with open(PASSED, "a") as file:
            print(report.nodeid, file=file)
    if PASSED and report.failed:
        # pytest prints failures only at its end, so an interrupted run would lose them.
        with open(Path(PASSED).with_suffix(".failed"), "a") as file:
            print(f"FAILED {report.nodeid}", report.longreprtext, *(text for _, text in report.sections), sep="\n", file=file)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    """Adds a diagnosis of the lab to a failed test, because its nodes are removed afterwards."""
    report = (yield).get_result()
    if report.when != "call" or not report.failed:
        return
    for value in item.funcargs.values():
        lab = value if isinstance(value, Driven) else getattr(value, "lab", None)
        if isinstance(lab, Driven):
            report.sections.append(("lab", lab.explain(call.excinfo.value)))
            return


@pytest.fixture(scope="session")
def lab():
    """A cluster of three nodes with a workload. These variables change it:

    PCMK_KPATCH_PRODUCT   the installed tree of the product to put on the nodes
    PCMK_KPATCH_RELEASE   the nodes' Debian release, or one for each node, separated by commas (default: bookworm)
    PCMK_KPATCH_LAB_NAME  the name of the lab, so that two test runs can go on at the same time (default: pytest)
    PCMK_KPATCH_LAB_KEEP  keep the lab after the tests. To look at it: `lab status --name pytest`
    """
    with brought_up(os.environ.get("PCMK_KPATCH_PRODUCT") or None) as lab:
        yield lab


@contextmanager
def brought_up(product, own: str = "", nodes: int = 3):
    """Starts a lab, and stops it after its last use. own: a suffix for its name, if a module needs a second lab."""
    with held(Lab(f"{os.environ.get('PCMK_KPATCH_LAB_NAME') or 'pytest'}{own}"[-12:])) as lab:
        lab.up(nodes=nodes, product=product, release=os.environ.get("PCMK_KPATCH_RELEASE") or "bookworm")
        yield lab


@pytest.fixture(scope="session")
def rollout(lab):
    """The agent, defined on the lab's cluster, with every node patched."""
    if not os.environ.get("PCMK_KPATCH_PRODUCT"):
        raise RuntimeError("set PCMK_KPATCH_PRODUCT to a tree of `make install DESTDIR=…`: see README.md")
    rollout = Rollout(lab)
    for index in rollout.nodes:
        # Remove what the lab's own tests left. The product must not load their harmful patches, and their log has loads
        # on nodes with active resources that the product did not cause.
        lab.kernel_reset(index)
        lab.on(index, "rm -rf /usr/lib/kpatch /var/lib/kpatch /var/log/lab-kernel.log")
    rollout.define(**PARAMETERS)
    rollout.install_patch()
    rollout.wait_done()
    return rollout


@pytest.fixture(scope="session")
def two_nodes():
    """A cluster of two nodes with the product. Its tests define the agent, with `use`."""
    with brought_up(os.environ["PCMK_KPATCH_PRODUCT"], own="2", nodes=2) as lab:
        yield Rollout(lab)


@pytest.fixture
def healed(rollout):
    """Repairs the cluster after the test."""
    yield
    rollout.heal()


@pytest.fixture
def pinned(rollout):
    """A resource that can run only on node3."""
    lab = rollout.lab
    lab.on(1, "pcs resource create pinned ocf:pacemaker:Dummy && pcs constraint location pinned prefers node3 && "
              "pcs constraint location pinned avoids node1 node2", timeout=120)
    lab.wait_until("the resource runs", lambda: rollout.active()["pinned"][0] == 1)
    lab.wait_until("the cluster is idle", lab.idle)
    yield "pinned"
    lab.on(1, ["pcs", "resource", "delete", "pinned", "--force"], timeout=120)
    lab.wait_until("the cluster is idle", lab.idle)
