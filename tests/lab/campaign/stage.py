"""Runs one scenario on a cluster: prepares it, begins a run, carries out the steps, and checks the result."""

from __future__ import annotations

import json
import re
import time
from dataclasses import dataclass, field

from clusters import PARAMETERS
from nodelab.errors import LabError
from rollout import NEWEST_IN_FORCE
from updates import Updates

from . import conditions, faults, works
from .laws import Laws
from .scenario import Scenario

# Before a run and between two attempts, all nodes are unpatched. So that end counts only after it has stayed the same
# for this many seconds.
PATIENCE_WITH_UNPATCHED = 15
# The same for an end that the scenario does not expect. A node may wait 45 seconds for another one to begin, and without
# pacemaker-attrd it cannot publish that it waits.
PATIENCE_WITH_A_WRONG_END = 120


@dataclass
class Outcome:
    """The result of a scenario, as it is written to the figures."""

    name: str
    title: str
    about: str
    end: str = ""
    why: str = ""
    struck: list = field(default_factory=list)
    violations: list = field(default_factory=list)
    wrong: list = field(default_factory=list)
    fences: list = field(default_factory=list)
    fences_by_us: list = field(default_factory=list)
    lost: list = field(default_factory=list)
    # How long services were down after a node had lost power.
    down_seconds: float = 0
    looks: int = 0
    seconds: float = 0

    @property
    def passed(self) -> bool:
        return not (self.violations or self.wrong or self.lost)


class Stage:
    def __init__(self, updates: Updates, scenario: Scenario):
        self.updates = updates
        self.rollout = updates.rollout
        self.lab = updates.lab
        self.work = works.VOCABULARY[scenario.work](self)
        self.scenario = scenario
        self.roles: dict = {}
        self.laws = Laws(self.rollout, scenario.expect.orphan_seconds)
        self.kept_cib = ""
        self.before: dict = {}
        # When a node lost power, and crm_mon's output right before that.
        self.power_lost = 0.0
        self.last_view = None
        self.offered: list = []
        self._undo: dict = {}
        self._held: set = set()
        self._fences_before = 0
        self._began = 0.0
        self.outcome = Outcome(scenario.name, scenario.title, scenario.about)

    # Functions for the steps.

    def nodes_of(self, role: str) -> list:
        return self.rollout.nodes if role == "all" else [self.roles[role]]

    def hold(self, node: int, phase: str) -> None:
        self.let_go()
        self._held.add(node)
        # With default parameters, a node may wait 45 seconds for another one to begin, and then soaks for a minute.
        try:
            self.outcome.struck.append(faults.inside(self, node, "hold", phase, "240", timeout=270).stdout.strip())
        except LabError as error:
            # The worker says why it did not get there.
            raise LabError(f"{error}\nThe workers of node{node} said:\n{self.said(node)[-2000:]}") from None

    def let_go(self) -> None:
        """Lets all paused workers continue."""
        for node in sorted(self._held):
            self._held.discard(node)
            try:
                faults.inside(self, node, "kill", "worker", "18")
            except LabError:
                pass  # the fault has ended the worker

    def undo(self, name: str, how) -> None:
        self._undo[name] = how

    def undone(self, name: str) -> None:
        how = self._undo.pop(name, None)
        if how:
            how()

    def fences(self) -> list:
        return [fence["target"] for fence in self.lab.fences()[self._fences_before:]]

    def boots(self, node: int) -> list:
        return [call for call in self.lab.kernel_calls(node, "kernel") if call["event"] == "boot" and call["time"] >= self._began]

    def said(self, node: int) -> str:
        return self.lab.on(node, ["journalctl", "--no-pager", "-o", "cat", "-u", "pcmk-kpatch*", "--since", f"@{self._began:.0f}"]).stdout

    # The end.

    def phases(self) -> dict:
        """The phase of every node's journal."""
        return {node: self.rollout.phase(node) for node in self.lab.running()}

    def patched(self, node: int) -> bool:
        return self._in_force(self.lab.view(node) / "sys/kernel/livepatch" / self.rollout.module.name)

    @staticmethod
    def _in_force(folder) -> bool:
        try:
            return ((folder / "enabled").read_text().strip(), (folder / "transition").read_text().strip()) == ("1", "0")
        except OSError:
            return False

    def seen_end(self) -> str:
        """How the run has ended, or an empty text if it has not."""
        phases = self.phases()
        token = self.rollout.token()
        if any(phase not in ("none", "acquire", "parked") for phase in phases.values()) or len(phases) < len(self.rollout.nodes):
            return ""
        if token.startswith("parked"):
            return "parked" if "parked" in phases.values() else ""
        if self._ours() or "parked" in phases.values():
            return ""
        if token.startswith("halted"):
            return "halted"
        # Law 11: the token ends with the resource.
        if token != ("free" if self._has_agent() else ""):
            return ""
        if all(self.work.is_done(node) for node in self.offered):
            return "patched"
        # Before its next attempt, a node gives the others time to notice their patch.
        states = [a.get("value") for a in self.lab.crm_mon().iter("attribute") if a.get("name") == "kpatch-state"]
        return "" if any(state.startswith("waiting token.held") for state in states) else "unpatched"

    def _has_agent(self) -> bool:
        return any(resource.get("id") == "kpatch" for resource in self.lab.crm_mon().iter("resource"))

    def _ours(self) -> bool:
        return any(sight.ours for sight in self.laws._all_sights())

    # The play.

    def play(self) -> Outcome:
        began = time.monotonic()
        try:
            self._prepare()
            self.before = self.rollout.active()
            # A scenario may stop the agent, so it does not count as a lost resource.
            self.before.pop("kpatch", None)
            with self.laws:
                self.offered = self.work.begin(self.roles["running"])
                self._steps(self.scenario.fault)
                self._steps(self.scenario.heal)
                self._await_end()
                self._judge()
                self._steps(self.scenario.after)
        except LabError as error:
            self.outcome.wrong.append(str(error)[:6000])
        finally:
            self.outcome.violations = self.laws.violations
            self._tidy()
            self.outcome.looks = self.laws.polls
            self.outcome.seconds = round(time.monotonic() - began, 1)
        return self.outcome

    def _prepare(self) -> None:
        scenario, lab = self.scenario, self.lab
        lab.wait_until("the cluster is idle, without a run", lambda: self._at_rest(), 120)
        dc = int(lab.crm_mon().find("summary/current_dc").get("name")[4:])
        self.roles = {"running": self.work.choose_running(dc), "dc": dc}
        self.roles["bystander"] = self._bystander()
        if scenario.policy:
            self.rollout.change(**scenario.policy)
        for node in self.rollout.nodes:
            lab.on(node, "systemctl stop pcmk-kpatch-run 2>/dev/null; rm -f /run/pcmk-kpatch/progress")
            if not scenario.kpatch:
                lab.kpatch(node, False)
            if scenario.kernel:
                lab.kernel(node, **scenario.kernel)
        self._fences_before = len(lab.fences())
        self._began = time.time()
        self.laws.begin()
        self._steps(scenario.prepare)

    def _bystander(self) -> int:
        """A node without the run. If there are three nodes, it is not the DC either."""
        others = [node for node in self.rollout.nodes if node != self.roles["running"]]
        return ([node for node in others if node != self.roles["dc"]] or others)[0]

    def _at_rest(self) -> bool:
        return set(self.phases().values()) <= {"none", "acquire"} and self.rollout.token() == "free" and self.lab.idle()

    def _steps(self, steps: tuple) -> None:
        for step in steps:
            if step.when:
                self.let_go()
            for name, wanted in step.when.items():
                conditions.VOCABULARY[name](self, wanted)
            faults.carry_out(self, step)
        self.let_go()

    def _await_end(self) -> None:
        """Law 6: the run ends. Its end must not change any more until the cluster is idle."""
        expect = self.scenario.expect
        try:
            self.outcome.end = self.lab.wait_until(f"the run ends: {' or '.join(expect.end)}", self._end_that_stays, self.scenario.timeout)
            self.lab.wait_until("the cluster is idle", self.lab.idle, 120)
        except LabError as error:
            self.laws.broken(6, f"the run did not end: {str(error)[:5000]}")
            return
        if self.outcome.end not in expect.end:
            self.outcome.wrong.append(f"the run ended {self.outcome.end}, not {' or '.join(expect.end)}: {self.rollout.token()}")

    def _end_that_stays(self) -> str:
        seen = self.seen_end()
        expected = seen in self.scenario.expect.end
        if expected and seen != "unpatched":
            return seen
        until = time.monotonic() + (PATIENCE_WITH_UNPATCHED if expected else PATIENCE_WITH_A_WRONG_END)
        while seen and time.monotonic() < until:
            time.sleep(1)
            # A node that has just been started has not joined yet.
            if self.seen_end() != seen or not all(self.lab.online(node) for node in self.rollout.nodes):
                return ""
        return seen

    def _judge(self) -> None:
        expect, rollout, lab = self.scenario.expect, self.rollout, self.lab
        names = {role: f"node{node}" for role, node in self.roles.items()}
        self.outcome.why = rollout.token()
        if expect.why and expect.why not in self.outcome.why:
            self.outcome.wrong.append(f"the token does not say {expect.why!r}: {self.outcome.why}")
        standby = sorted({names[role] for role in expect.standby} | self._parked())
        try:
            # crm_mon shows a node that is joining as one in standby.
            lab.wait_until(f"in standby: {standby}", lambda: sorted(rollout.in_standby()) == standby, 60)
        except LabError:
            self.outcome.wrong.append(f"in standby: {rollout.in_standby()}")
        for node in rollout.nodes:
            calls = [call for call in lab.kernel_calls(node, "insmod") if rollout.module.file_name in " ".join(call["argv"])]
            self.laws.judge_loads(node, calls)
            self._judge_truth(node, calls)
        self.outcome.fences = self.fences()
        self.outcome.fences_by_us = self.laws.judge_fences(self.fences(), [names[role] for role in expect.fences])
        self.laws.judge_stops(own=any(step.options.get("action") == "stop" for step in self.scenario.fault))
        self._judge_resources()

    def _parked(self) -> set:
        return set(self.rollout.in_standby()) if self.outcome.end == "parked" else set()

    def _judge_truth(self, node: int, calls: list) -> None:
        """Laws 6, 7 and 9 on one node: status says what to do, a patch that crashed a node is not loaded again, and
        status agrees with the kernel."""
        # A node that was down may have booted without its cluster so far.
        status = self.lab.wait_until(f"node{node} reports its status", lambda: self.rollout.status(node), 120)
        if self.outcome.end in ("halted", "parked") and not status["what_to_do"]:
            self.laws.broken(6, f"status does not say what to do on node{node}: {status['summary']}")
        # Each node lists the quarantines of all nodes.
        quarantined = node == self.roles["running"] and self.rollout.module.name in status["quarantined"]
        if node == self.roles["running"] and self.scenario.expect.quarantined and not quarantined:
            self.laws.broken(7, f"node{node} crashed after it had loaded the patch, and has not quarantined it")
        if quarantined and len({call["boot_id"] for call in calls}) > 1:
            self.laws.broken(7, f"node{node} loaded the patch again after it had crashed with it")
        shown = next(n["patch"] for n in status["nodes"] if n["name"] == f"node{node}")
        said = set() if shown in (None, "none") else set(shown.split())
        kernel = {path.name for path in (self.lab.view(node) / "sys/kernel/livepatch").glob("*") if self._in_force(path)}
        if said != kernel:
            self.laws.broken(9, f"node{node} reports {shown}; its kernel has {' '.join(sorted(kernel)) or 'none'}")

    def _judge_resources(self) -> None:
        """All resources are active again, except those that the scenario removes, and the clones on a parked node."""
        def lost() -> list:
            after = self.rollout.active()
            missing = [name for name, (active, _) in self.before.items()
                       if after.get(name, [0, 0])[0] < active and name.removesuffix("-clone") not in self._failed_with_the_controller()]
            return [] if self.outcome.end == "parked" and set(missing) <= {"logger", "logger-clone", "store", "store-clone"} \
                else [name for name in missing if name not in self.scenario.expect.lost]
        try:
            self.lab.wait_until("all resources are active as before", lambda: not lost(), 120)
        except LabError:
            self.outcome.lost = lost()

    def _failed_with_the_controller(self) -> set:
        """Resources with an operation that was lost, because its controller ended before it could answer.

        After the time limit, Pacemaker treats such a start as failed and does not try it again. The fault causes this,
        and not the rollout."""
        return {failure.get("op_key").rsplit("_", 2)[0] for failure in self.lab.crm_mon().iterfind("failures/failure")
                if re.search(r"Controller on \S+ did not return result in time", failure.get("exitreason", ""))} \
            if self.scenario.kills_pacemaker else set()

    # Repair the cluster after any scenario.

    def _tidy(self) -> None:
        """Each step of the repair may remove the cause of a failure, so a diagnosis comes before the next step."""
        if not self.outcome.passed:
            self._print_diagnosis(as_text(self.outcome))
        steps = [*self._undo.items(), ("paused workers", self.let_go), ("the cluster", self._settle)]
        for name, repair in steps:
            try:
                repair()
            except LabError as error:
                self.outcome.wrong.append(f"the repair failed ({name}): {str(error)[:6000]}")
                self._print_diagnosis(self.outcome.wrong[-1])

    def _print_diagnosis(self, failure: str) -> None:
        print(self.lab.explain(AssertionError(failure)))

    def _settle(self) -> None:
        lab, rollout = self.lab, self.rollout
        for node in rollout.nodes:
            lab.kernel_reset(node)
            if self.scenario.kills_pacemaker and node in lab.running():
                self._crash_if_a_daemon_is_missing(node)
            if node not in lab.running():
                lab.wait_until(f"node{node} is on again", lambda: self._power(node), 60)
        lab.wait_until("all nodes are online", lambda: all(lab.online(node) for node in rollout.nodes), 240)
        for node in rollout.nodes:
            lab.kpatch(node, True)
            lab.on(node, ["pcmk-kpatch", "quarantine", "--clear"])
            if self.phases()[node] == "parked":
                lab.on(node, ["pcmk-kpatch", "abort"], timeout=120)
            self.work.repair(node)
        if self.scenario.policy:
            rollout.change(**{**{name: "" for name in self.scenario.policy}, **PARAMETERS})
        lab.on(lab.running()[0], ["pcs", "resource", "cleanup"], check=False, timeout=90)
        # After a failure, resume the rollout. The kernel works now. A run that has not ended may still fail first.
        lab.wait_until("every node is patched and back in service",
                       lambda: self._resumed() and self.seen_end() == "patched" and not rollout.in_standby() and self._all_in_force(),
                       self.scenario.timeout)
        lab.wait_until("the cluster is idle", lab.idle)

    def _crash_if_a_daemon_is_missing(self, node: int) -> None:
        """If pacemakerd cannot reach corosync in the moment in which a daemon ends, it does not start that daemon again.

        The next scenario needs all daemons. Without pacemaker-attrd, Pacemaker cannot be stopped cleanly."""
        try:
            self.lab.wait_until(f"node{node} has all daemons", lambda: faults.inside(self, node, "daemons").ok, 10)
        except LabError:
            print(f"node{node} lacks a daemon of Pacemaker, and is booted again")
            fences = len(self.fences())
            self.lab.crash(node)
            # Until the cluster has noticed the crash, it shows the node as online.
            self.lab.wait_until(f"node{node} is fenced", lambda: f"node{node}" in self.fences()[fences:], 120)

    def _power(self, node: int) -> bool:
        if node in self.lab.running():
            return True
        try:
            self.lab.boot(node)
        except LabError:
            pass  # a fence has booted it already
        return node in self.lab.running()

    def _all_in_force(self) -> bool:
        """Also on the nodes that had no run. After a crash in the probation of its patch, a node boots without it."""
        return all(self.lab.on(node, NEWEST_IN_FORCE, check=False).ok for node in self.rollout.nodes)

    def _resumed(self) -> bool:
        if self.rollout.token().startswith("halted"):
            self.rollout.resume()
        return not self.rollout.token().startswith("halted")


def as_text(outcome: Outcome) -> str:
    return json.dumps({**outcome.__dict__, "passed": outcome.passed}, indent=1)
