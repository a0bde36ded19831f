"""A scenario of the campaign that fails prints the state of the cluster, before the repair removes the cause."""

import re
from dataclasses import replace

import pytest

from campaign import scenario
from campaign.stage import Stage, as_text

pytestmark = pytest.mark.usefixtures("healed")


def scenario_that_parks_a_node(expected_reason: str = "") -> scenario.Scenario:
    aborted = scenario.read(scenario.FOLDER / "parked-worker-killed-and-aborted.toml")
    return replace(aborted, heal=(), expect=scenario.Expected(end=("parked",), why=expected_reason))


def expect_diagnosis_before_repair(stage: Stage, failure: str, capsys) -> None:
    outcome = stage.play()

    assert len(outcome.wrong) == 1 and failure in outcome.wrong[0], as_text(outcome)
    assert re.search(r"Node node\d: standby", capsys.readouterr().out)
    assert not stage.rollout.in_standby()


def test_a_run_that_ends_wrongly_gets_a_diagnosis(rollout, capsys):
    stage = Stage(rollout, scenario_that_parks_a_node(expected_reason="a reason that no token has"))

    expect_diagnosis_before_repair(stage, "a reason that no token has", capsys)


def test_a_step_of_the_repair_that_fails_gets_a_diagnosis(rollout, capsys):
    stage = Stage(rollout, scenario_that_parks_a_node())
    stage.undo("a step that fails", lambda: rollout.lab.on(1, ["false"]))

    expect_diagnosis_before_repair(stage, "a step that fails", capsys)
