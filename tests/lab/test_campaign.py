"""The fault campaign: one test for each file in campaign/scenarios. PCMK_KPATCH_THIRD=1, 2 or 3 selects every third
scenario, so that three clusters can share them."""

import os
from functools import lru_cache
from pathlib import Path

import pytest

from campaign import figures, scenario, stage
from nodelab import Lab, cluster, held
from rollout import Rollout

# corosync's default, in milliseconds. Only scenarios that measure how long services are down use it, because with it a
# pause of the host for 2.4 s makes a patched node unhealthy.
DEFAULT_TOKEN = 3000

# Scenarios that need the same cluster follow each other.
CHOSEN = sorted(scenario.all_scenarios(), key=lambda s: (-s.nodes, s.measures_downtime))
if "PCMK_KPATCH_THIRD" in os.environ:
    CHOSEN = CHOSEN[int(os.environ["PCMK_KPATCH_THIRD"]) - 1::3]


@pytest.fixture(scope="module")
def kept():
    """The figures of the campaign, printed at the end."""
    binary = Path(os.environ["PCMK_KPATCH_PRODUCT"]) / "usr/libexec/pcmk-kpatch/pcmk-kpatch"
    kept = figures.Figures("campaign.json", binary)
    yield kept
    print(kept.words())


@pytest.fixture(scope="module")
def two_nodes(lab):
    """A function that gives a second cluster, of two nodes. For another token timeout, it replaces that cluster."""
    with held(Lab(f"{lab.name}two"[-12:])) as pair:
        @lru_cache(maxsize=1)
        def with_token(token_ms: int) -> Rollout:
            release = os.environ.get("PCMK_KPATCH_RELEASE") or "bookworm"
            pair.up(nodes=2, product=os.environ["PCMK_KPATCH_PRODUCT"], release=release, token_ms=token_ms)
            rollout = Rollout(pair)
            rollout.define(**stage.POLICY)
            rollout.install_patch()
            rollout.wait_done()
            return rollout
        yield with_token


@pytest.fixture(scope="module")
def three_nodes(rollout):
    """The cluster that all tests share. Afterwards it is repaired and patched for the next test."""
    yield rollout
    rollout.heal()


@pytest.mark.parametrize("played", CHOSEN, ids=lambda s: s.name)
def test_the_laws_hold(played, request, kept):
    if played.nodes == 2:
        rollout = request.getfixturevalue("two_nodes")(DEFAULT_TOKEN if played.measures_downtime else cluster.TOKEN)
    else:
        rollout = request.getfixturevalue("three_nodes")
    outcome = stage.Stage(rollout, played).play()
    kept.add(outcome)
    assert outcome.violations == [], stage.as_text(outcome)
    assert outcome.wrong == [], stage.as_text(outcome)
    assert outcome.lost == [], stage.as_text(outcome)
