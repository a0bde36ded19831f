"""Counts the results of the campaign, and writes them to a file for the documents."""

from __future__ import annotations

import fcntl
import hashlib
import json
from collections import Counter
from pathlib import Path

from nodelab.places import replace_file, state_folder

from .stage import Outcome


class Figures:
    """The file is written after every scenario, so that an interrupted campaign has its figures, too.

    It keeps the results of earlier runs with the same binary until a scenario runs again. Several clusters of the campaign can
    write to it at the same time."""

    def __init__(self, name: str, binary: Path):
        self.path = state_folder() / name
        self._binary = hashlib.sha256(binary.read_bytes()).hexdigest()
        self._outcomes = self._earlier()

    def _earlier(self) -> list:
        try:
            kept = json.loads(self.path.read_text())
        except (OSError, ValueError):
            return []
        if kept.get("binary") != self._binary:
            return []
        return [Outcome(**{name: value for name, value in outcome.items() if name != "passed"}) for outcome in kept["scenarios"]]

    def add(self, outcome) -> None:
        self.path.parent.mkdir(parents=True, exist_ok=True)
        with self.path.with_suffix(".lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self._outcomes = [earlier for earlier in self._earlier() if earlier.name != outcome.name] + [outcome]
            scenarios = [{**vars(outcome), "passed": outcome.passed} for outcome in self._outcomes]
            text = json.dumps({"binary": self._binary, "totals": self.totals(), "scenarios": scenarios}, indent=1)
            replace_file(self.path, f"{text}\n".encode())

    def totals(self) -> dict:
        all_of_them = self._outcomes
        return {
            "scenarios": len(all_of_them),
            "passed": sum(outcome.passed for outcome in all_of_them),
            "failed": sum(not outcome.passed for outcome in all_of_them),
            "law_violations": sum(len(outcome.violations) for outcome in all_of_them),
            "runs_ended": sum(bool(outcome.end) for outcome in all_of_them),
            "ends": dict(Counter(outcome.end or "none" for outcome in all_of_them)),
            "fences_by_scenarios": sum(len(outcome.fences) - len(outcome.fences_by_us) for outcome in all_of_them),
            "fences_by_us": sum(len(outcome.fences_by_us) for outcome in all_of_them),
            "resources_lost": sum(len(outcome.lost) for outcome in all_of_them),
            "looks_at_the_laws": sum(outcome.looks for outcome in all_of_them),
            "seconds": round(sum(outcome.seconds for outcome in all_of_them)),
        }
