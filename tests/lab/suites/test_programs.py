"""Runs each program of programs.py as one test, so that it shares the processors with the clusters."""

import pytest

from programs import PROGRAMS, Counts, Program


def as_test(program: Program):
    marks = [pytest.mark.xdist_group(program.name), *([getattr(pytest.mark, program.mark)] if program.mark else [])]
    return pytest.param(program, id=program.name, marks=marks)


@pytest.mark.parametrize("program", map(as_test, PROGRAMS))
def test_program(program, record_property):
    counts, output = program.run()

    record_property("counts", str(counts))
    if counts.failed:
        lines = [line for line in output.splitlines() if not line.startswith("ok  ")]
        first = next((number for number, line in enumerate(lines) if line.lower().startswith("failed ")), -60)
        pytest.fail("\n".join([f"{program.name}: {counts}", *lines[first:][:400]]), pytrace=False)


@pytest.mark.gate
@pytest.mark.parametrize("script, counts", [
    ("echo 3 passed, 0 failed, 2 skipped", Counts(3, 0, 2)),
    ("echo 3 passed, 2 failed", Counts(3, 2)),
    (r"printf '  failed: 1\n  succeeded: 5\n  skipped: 0\n2 passed, 0 failed\n'; exit 2", Counts(7, 1)),
    ("echo 3 passed, 0 failed; exit 1", Counts(3, 1)),
    ("echo 0 passed, 0 failed", Counts(0, 1)),
    ("true", Counts(0, 1)),
], ids=["passes", "fails", "nunit", "error", "no-test", "silent"])
def test_no_failure_of_a_program_is_lost(script, counts):
    assert Program("script", ("sh", "-c", script)).run(in_tree=False)[0] == counts
