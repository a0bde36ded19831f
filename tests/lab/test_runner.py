"""tests/run itself. It runs in a process of its own, with small parts instead of the real ones and without a build."""

import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest

LAB = Path(__file__).resolve().parent

# Its arguments are the path of tests/run, a list of parts, how many of them run at a time, and the options for tests/run.
DRIVER = """
import runpy, sys
run = runpy.run_path(sys.argv[1])["main"].__globals__
run.update(ALL=eval(sys.argv.pop(2), run), AT_A_TIME=int(sys.argv.pop(2)), prepare=lambda parts: None, why_not=lambda: "")
run.update(keys_of=lambda parts: {part.name: "key" for part in parts})
del sys.argv[1]
sys.exit(run["main"]())
"""

PASSES = "echo 1 passed, 0 failed"
FAILS = "echo FAILED the test; echo 0 passed, 1 failed; exit 1"


def script(name: str, command: str) -> str:
    return f"Part({name!r}, '', ('sh', '-c', {command!r}), tree='')"


@pytest.fixture
def start(tmp_path):
    """Starts tests/run with these parts. Their commands find a folder for their files in $HERE."""
    def start(*parts: str, times: int = 1, at_a_time: int = 1, names: tuple = ("--all",)) -> subprocess.Popen:
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("PCMK_KPATCH_", "PYTEST_"))}
        return subprocess.Popen(
            [sys.executable, "-B", "-c", DRIVER, LAB.parent / "run", f"[{', '.join(parts)}]", str(at_a_time), *names, f"--times={times}"],
            env={**environment, "PCMK_KPATCH_LAB": str(tmp_path), "HERE": str(tmp_path), "PYTHONPATH": str(LAB)},
            stdout=subprocess.PIPE, text=True, start_new_session=True)
    return start


def summary(run: subprocess.Popen) -> tuple:
    """The exit code and the last line."""
    output, _ = run.communicate(timeout=300)
    return run.returncode, output.splitlines()[-1]


@pytest.mark.parametrize("command, line", [
    (FAILS, "0 passed, 1 failed"),
    ("true", "0 passed, 1 failed"),
    (f"{PASSES}; exit 3", "1 passed, 1 failed"),
], ids=["a test fails", "it reports no test", "it ends with an error"])
def test_a_part_counts_as_failed_if(start, command, line):
    assert summary(start(script("one", command))) == (1, line)


def test_runs_that_passed_are_not_repeated(start, tmp_path):
    part = script("one", f'echo >>"$HERE/runs"; {PASSES}')
    assert summary(start(part, times=2)) == (0, "2 passed, 0 failed")
    assert summary(start(part, times=3)) == (0, "3 passed, 0 failed")
    assert (tmp_path / "runs").read_text().count("\n") == 3


def test_a_failure_ends_the_runs_of_this_part_only(start):
    assert summary(start(script("one", FAILS), script("two", PASSES), times=3)) == (1, "3 passed, 1 failed")


def test_a_missing_program_is_a_failure_of_this_part_only(start):
    missing = "Part('one', '', ('no-such-program',), tree='')"
    assert summary(start(missing, script("two", PASSES))) == (1, "1 passed, 1 failed")


@pytest.mark.parametrize("file, command, reason, line", [
    ("one.log", PASSES, "could not run", "2 passed, 1 failed"),
    ("one.key-1.result", PASSES, "could not store the result", "3 passed, 1 failed"),
    ("one.key-1.failed", "echo 5 passed, 2 failed; exit 1", "could not store the result", "7 passed, 2 failed"),
], ids=["the log", "the result", "the failures"])
def test_a_file_that_cannot_be_written_is_a_failure_of_this_part_only(start, file, command, reason, line):
    # The first part puts a folder where the file of the next one should be.
    first = script("first", f'mkdir -p "$HERE/logs/{file}"; {PASSES}')
    output, _ = start(first, script("one", command), script("two", PASSES)).communicate(timeout=300)
    assert output.splitlines()[-1] == line
    assert f"failed in one: {reason}: " in output


def test_the_table_shows_the_runs_and_results_of_each_part(start):
    output, _ = start(script("one", FAILS), script("two", "echo 2 passed, 0 failed"), times=3).communicate(timeout=300)
    rows = [line.split()[:4] for line in output.splitlines() if line.startswith(("PART ", "one ", "two "))]
    assert rows == [["PART", "RUNS", "PASSED", "FAILED"], ["one", "1", "0", "1"], ["two", "3", "6", "0"]]


def test_parts_start_in_the_order_of_the_command_line(start, tmp_path):
    parts = [script(name, f'echo {name} >>"$HERE/runs"; {PASSES}') for name in ("one", "two", "three")]
    assert summary(start(*parts, names=("two", "three", "one"))) == (0, "3 passed, 0 failed")
    assert (tmp_path / "runs").read_text().split() == ["two", "three", "one"]


def test_a_part_runs_again_while_another_one_is_still_in_its_first_run(start):
    # The first run of "slow" only ends when the second run of "fast" has started.
    slow = script("slow", f"""timeout 200 sh -c 'until [ -e "$HERE/second" ]; do sleep 0.1; done' && {PASSES}""")
    fast = script("fast", f'[ -e "$HERE/first" ] && touch "$HERE/second"; touch "$HERE/first"; {PASSES}')
    assert summary(start(slow, fast, times=2, at_a_time=2)) == (0, "4 passed, 0 failed")


def test_a_flaky_part_fails_until_its_record_is_removed(start, tmp_path):
    assert summary(start(script("one", FAILS))) == (1, "0 passed, 1 failed")
    assert summary(start(script("one", PASSES))) == (1, "1 passed, 1 failed")
    (record,) = tmp_path.glob("logs/*.failed")
    assert "FAILED the test" in record.read_text()
    record.unlink()
    assert summary(start(script("one", PASSES))) == (0, "1 passed, 0 failed")


def test_a_failure_before_an_interruption_is_kept(start, tmp_path):
    shutil.copy(LAB / "conftest.py", tmp_path)
    tests = tmp_path / "test_flaky.py"
    part = f"Part('one', '', files=({str(tests)!r},), tree='')"
    tests.write_text("import os\ndef test_first(): assert False\ndef test_second(): os.killpg(0, 9)\n")
    assert start(part).wait(timeout=300) == -signal.SIGKILL
    tests.write_text("def test_first(): pass\ndef test_second(): pass\n")
    assert summary(start(part)) == (1, "2 passed, 1 failed")


def test_ctrl_c_ends_all_parts_and_is_no_failure(start, tmp_path):
    run = start(script("one", "kill -INT 0"), script("two", PASSES))
    assert run.wait(timeout=300) == -signal.SIGINT
    assert not (tmp_path / "logs/two.log").exists()
    assert summary(start(script("one", PASSES), script("two", PASSES))) == (0, "2 passed, 0 failed")
