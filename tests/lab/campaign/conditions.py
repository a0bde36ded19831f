"""The conditions that a step can wait for. Each function gets the stage and the value in the file, and returns when the
condition is true. They are about the running node, not about the node of the step."""

from __future__ import annotations


def phase(stage, wanted: str) -> None:
    """Pauses the worker in that phase, so that the fault happens there. The worker continues after the fault."""
    stage.hold(stage.roles["running"], wanted)


def token(stage, start: str) -> None:
    stage.rollout.wait_token(start, 180)


def journal(stage, text: str) -> None:
    """The product has logged this text on the running node since the scenario began."""
    node = stage.roles["running"]
    stage.lab.wait_until(f"node{node} says: {text}", lambda: text in stage.said(node), 180)


def fenced(stage, count: int) -> None:
    stage.lab.wait_until(f"{count} fences", lambda: len(stage.fences()) >= count, 180)


def booted(stage, count: int) -> None:
    node = stage.roles["running"]
    stage.lab.wait_until(f"node{node} has booted", lambda: len(stage.boots(node)) >= count and node in stage.lab.running(), 240, interval=0.2)


def loaded(stage, count: int) -> None:
    """The patch was passed to the running node's kernel this many times."""
    node = stage.roles["running"]
    stage.lab.wait_until(f"node{node} loads the patch", lambda: stage.rollout.insertions(node) >= count, 120, interval=0.1)


VOCABULARY = {"phase": phase, "token": token, "journal": journal, "fenced": fenced, "booted": booted, "loaded": loaded}
