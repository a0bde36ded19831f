"""The marks, the order of the files, and the fixtures that most of them use."""

import pytest

from clusters import PARAMETERS, brought_up
from nodelab.driven import Driven
from rollout import Rollout

# These start first, so that no long file runs alone at the end.
LONGEST = ("test_memory.py", "test_data.py", "test_campaign.py", "test_upgrade.py", "test_rollout.py", "test_one_node_only.py", "test_postgresql.py",
           "test_approved.py", "test_undo.py", "test_to_do.py", "test_playbook.py", "test_programs.py", "test_documents.py", "test_getting_started.py",
           "test_bad_change_two_nodes.py", "test_mixed.py", "test_defaults.py", "test_hook.py", "test_health.py", "test_metrics.py", "test_runbooks.py",
           "test_dnf_update.py", "test_bad_change.py", "test_update.py", "test_update_two_nodes.py", "test_worker.py", "test_kernel.py")


def pytest_configure(config):
    config.addinivalue_line("markers", "gate: also runs in make test")
    config.addinivalue_line("markers", "qualify: only runs in make qualify")


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    """The tests of a file share a cluster. So they run in one process, unless they name a group themselves."""
    items.sort(key=lambda item: (*LONGEST, item.path.name).index(item.path.name))
    for item in items:
        if not item.get_closest_marker("xdist_group"):
            item.add_marker(pytest.mark.xdist_group(item.path.stem))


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


@pytest.fixture(scope="module")
def release():
    return "bookworm"


@pytest.fixture(scope="module")
def lab(request, release):
    """A cluster with a workload. It has three nodes, unless the file sets NODES."""
    with brought_up(getattr(request.module, "NODES", 3), release=release) as lab:
        yield lab


@pytest.fixture(scope="module")
def rollout(lab):
    """The agent, defined on that cluster, with every node patched. That takes half as long without a drain."""
    rollout = Rollout(lab)
    rollout.define(**PARAMETERS, drain="none")
    rollout.install_patch()
    rollout.wait_done()
    rollout.use(**PARAMETERS)
    return rollout


@pytest.fixture
def healed(rollout):
    """Repairs the cluster after the test."""
    yield
    rollout.heal()
