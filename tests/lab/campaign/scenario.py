"""Reads the file of a scenario. A wrong word in it is an error here, before the cluster is changed."""

from __future__ import annotations

import tomllib
from dataclasses import dataclass, field
from pathlib import Path

from . import conditions, faults, works

FOLDER = Path(__file__).resolve().parent / "scenarios"

ENDS = ("patched", "halted", "parked", "unpatched")

# The time limit of a run in seconds: the ten minutes of confirm_timeout, and the phases before it.
PATIENCE = 900

# The node of a step: the one with the run, the DC, one that is neither, or all. They are chosen at the beginning.
ROLES = ("running", "dc", "bystander", "all")


@dataclass(frozen=True)
class Step:
    """One action on the cluster, and the conditions to wait for before it."""

    do: str
    node: str = "running"
    when: dict = field(default_factory=dict)
    options: dict = field(default_factory=dict)


@dataclass(frozen=True)
class Expected:
    """The state that the scenario must end in."""

    end: tuple
    # A text in the token's reason, if the rollout is halted or the node is parked.
    why: str = ""
    # The nodes that the scenario itself may fence, one entry for each fence.
    fences: tuple = ()
    # The nodes that stay in an administrator's standby.
    standby: tuple = ()
    # The resources that the scenario itself removes.
    lost: tuple = ()
    quarantined: bool = False
    # If the scenario itself takes the token away, our standby may exist without a token for this many seconds.
    orphan_seconds: float = 0


@dataclass(frozen=True)
class Scenario:
    name: str
    title: str
    about: str
    nodes: int
    # What the run does: a word of works.py.
    work: str
    policy: dict
    kernel: dict
    kpatch: bool
    timeout: float
    prepare: tuple
    fault: tuple
    heal: tuple
    after: tuple
    expect: Expected

    @property
    def needs_packages(self) -> bool:
        return works.VOCABULARY[self.work].needs_packages

    @property
    def measures_downtime(self) -> bool:
        return any(step.do == "services-return" for step in self.heal)

    @property
    def kills_pacemaker(self) -> bool:
        """True if the scenario kills one of Pacemaker's daemons. With most of them, the controller ends, too."""
        return any(step.do == "kill" and step.options.get("process", "").startswith("pacemaker") for step in self.fault)


class BadScenario(ValueError):
    """The file has an unknown or wrong entry."""


def read(path: Path) -> Scenario:
    try:
        return _scenario(path.stem, tomllib.loads(path.read_text()))
    except (BadScenario, tomllib.TOMLDecodeError, TypeError, KeyError) as error:
        raise BadScenario(f"{path.name}: {error}") from None


def all_scenarios() -> list:
    return [read(path) for path in sorted(FOLDER.glob("*.toml"))]


def _scenario(name: str, given: dict) -> Scenario:
    run = given.pop("run", {})
    expect = given.pop("expect")
    made = Scenario(
        name=name, title=given.pop("title"), about=given.pop("about"),
        nodes=run.pop("nodes", 3), work=run.pop("work", "patch"), policy=run.pop("policy", {}), kernel=run.pop("kernel", {}),
        kpatch=run.pop("kpatch", True), timeout=run.pop("timeout", PATIENCE),
        **{part: tuple(_step(step) for step in given.pop(part, [])) for part in ("prepare", "fault", "heal", "after")},
        expect=Expected(**{key: tuple(value) if isinstance(value, list) else value for key, value in expect.items()}))
    for leftover in (given, run):
        if leftover:
            raise BadScenario(f"unknown: {', '.join(leftover)}")
    if not made.expect.end or any(end not in ENDS for end in made.expect.end):
        raise BadScenario(f"end: it must be a list of {', '.join(ENDS)}")
    if made.work not in works.VOCABULARY:
        raise BadScenario(f"work = {made.work!r}: use one of {', '.join(works.VOCABULARY)}")
    for role in (*made.expect.fences, *made.expect.standby):
        if role not in ROLES[:3]:
            raise BadScenario(f"{role!r} is not one of {', '.join(ROLES[:3])}")
    return made


def _step(given: dict) -> Step:
    step = Step(given.pop("do"), given.pop("node", "running"), given.pop("when", {}), given)
    if step.do not in faults.VOCABULARY:
        raise BadScenario(f"do = {step.do!r}: use one of {', '.join(sorted(faults.VOCABULARY))}")
    if step.node not in ROLES:
        raise BadScenario(f"node = {step.node!r}: use one of {', '.join(ROLES)}")
    for key in step.when:
        if key not in conditions.VOCABULARY:
            raise BadScenario(f"when {key}: use one of {', '.join(sorted(conditions.VOCABULARY))}")
    return step
