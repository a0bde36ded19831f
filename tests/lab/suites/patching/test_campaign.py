"""The fault campaign: one test for each file in campaign/scenarios."""

import os
from contextlib import ExitStack
from functools import lru_cache
from pathlib import Path

import pytest

from campaign import figures, scenario, stage
from clusters import PARAMETERS, brought_up
from nodelab import cluster
from rollout import Rollout
from updates import SignedRepository, Updates

# corosync's default, in milliseconds. Only scenarios that measure how long services are down use it, because with it a
# pause of the host for 2.4 s makes a patched node unhealthy.
DEFAULT_TOKEN = 3000


def cluster_of(played: scenario.Scenario) -> tuple:
    return played.nodes, DEFAULT_TOKEN if played.measures_downtime else cluster.TOKEN, played.needs_packages


def as_test(number: int, played: scenario.Scenario):
    """Scenarios that need the same cluster share it. Most need three nodes, so they get two such clusters."""
    group = "-".join(map(str, ("campaign", *cluster_of(played), number % 2 if played.nodes == 3 else 0)))
    return pytest.param(played, id=played.name, marks=[pytest.mark.xdist_group(group), *([pytest.mark.qualify] * played.measures_downtime)])


@pytest.fixture(scope="module")
def kept():
    return figures.Figures("campaign.json", Path(os.environ["PCMK_KPATCH_PRODUCT"]) / "usr/libexec/pcmk-kpatch/pcmk-kpatch")


@pytest.fixture(scope="module")
def patched_cluster():
    """A function that gives a cluster whose nodes are patched. If a scenario needs another kind, it replaces the one before."""
    with ExitStack() as stack:
        @lru_cache(maxsize=1)
        def start(nodes: int, token_ms: int, has_packages: bool) -> Updates:
            stack.close()
            repository = SignedRepository()
            stack.callback(repository.remove)
            updates = Updates(Rollout(stack.enter_context(brought_up(nodes, token_ms=token_ms))), repository)
            if has_packages:
                updates.prepare(repository.program("app", 1))
            updates.rollout.define(**PARAMETERS)
            (updates if has_packages else updates.rollout).install_patch()
            updates.rollout.wait_done()
            return updates
        yield start


@pytest.mark.parametrize("played", [as_test(*one) for one in enumerate(sorted(scenario.all_scenarios(), key=cluster_of))])
def test_the_laws_hold(played, patched_cluster, kept):
    outcome = stage.Stage(patched_cluster(*cluster_of(played)), played).play()
    kept.add(outcome)
    assert outcome.violations == [], stage.as_text(outcome)
    assert outcome.wrong == [], stage.as_text(outcome)
    assert outcome.lost == [], stage.as_text(outcome)
