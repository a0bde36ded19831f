"""The fault campaign: one test for each file in campaign/scenarios. PCMK_KPATCH_THIRD=1, 2 or 3 selects every third
scenario, so that three clusters can share them."""

import os
from pathlib import Path

import pytest

from campaign import figures, scenario, stage
from nodelab import Lab, held
from rollout import Rollout

# Scenarios with two nodes come last, because they need a second cluster.
CHOSEN = sorted(scenario.all_scenarios(), key=lambda s: -s.nodes)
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
    """A second cluster, of two nodes, until the campaign ends."""
    with held(Lab(f"{lab.name}two"[-12:])) as pair:
        # With corosync's default token timeout, because some scenarios measure how long services are down.
        pair.up(nodes=2, product=os.environ["PCMK_KPATCH_PRODUCT"], release=os.environ.get("PCMK_KPATCH_RELEASE") or "bookworm", token_ms=3000)
        rollout = Rollout(pair)
        rollout.define(**stage.POLICY)
        rollout.install_patch()
        rollout.wait_done()
        yield rollout


@pytest.fixture(scope="module")
def three_nodes(rollout):
    """The cluster that all tests share. Afterwards it is repaired and patched for the next test."""
    yield rollout
    rollout.heal()


@pytest.mark.parametrize("played", CHOSEN, ids=lambda s: s.name)
def test_the_laws_hold(played, request, kept):
    outcome = stage.Stage(request.getfixturevalue("two_nodes" if played.nodes == 2 else "three_nodes"), played).play()
    kept.add(outcome)
    assert outcome.violations == [], stage.as_text(outcome)
    assert outcome.wrong == [], stage.as_text(outcome)
    assert outcome.lost == [], stage.as_text(outcome)
