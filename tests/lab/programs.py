"""The tests that are programs of their own: those in C#, and the scripts that check style and packages."""

from __future__ import annotations

import os
import re
import subprocess
from dataclasses import dataclass, field, replace

from nodelab.inside import CHECKOUT, MARK, TOOLS
from nodelab.places import state_folder

# The tools' tests run commands like `hold --all`. With a network and a /dev/shm of their own, they cannot reach a cluster
# that runs on this machine.
ISOLATED = ("unshare", "--net", "--mount", "sh", "-ec", 'mount -t tmpfs tmpfs /dev/shm; ip link set lo up; exec "$@"', "sh")

# The limit in seconds, in case a program hangs.
DEADLINE = 3 * 3600


@dataclass(frozen=True)
class Counts:
    passed: int = 0
    failed: int = 0
    skipped: int = 0

    @staticmethod
    def parse(output: str) -> Counts:
        """The summary of NUnit's program, of a script that prints "N passed, N failed", or of both."""
        ours = re.findall(r"^(\d+) passed, (\d+) failed(?:, (\d+) skipped)?$", output, re.M)
        nunit = list(zip(*(re.findall(rf"^ *{word}: (\d+)", output, re.M) for word in ("succeeded", "failed", "skipped"))))
        return sum((Counts(*(int(number or 0) for number in found)) for found in (*ours[-1:], *nunit[-1:])), Counts())

    def ended_with(self, exit_code: int) -> Counts:
        """An error, or no test at all, counts as one failure if no test has reported one."""
        return replace(self, failed=1) if not self.failed and (exit_code or not self.passed) else self

    def __add__(self, other: Counts) -> Counts:
        return Counts(self.passed + other.passed, self.failed + other.failed, self.skipped + other.skipped)

    def __str__(self) -> str:
        return f"{self.passed} passed, {self.failed} failed" + (f", {self.skipped} skipped" if self.skipped else "")


@dataclass(frozen=True)
class Program:
    name: str
    command: tuple
    # gate or qualify. Without a mark, it runs in `make test-all`.
    mark: str = ""
    environment: dict = field(default_factory=dict)
    tree: str = "tools"
    # It needs neither root nor the tree.
    runs_anywhere: bool = False

    def run(self, in_tree: bool = True) -> tuple:
        """Its counts and its output. It gets a new copy of the tree, because it may change that."""
        enter = (CHECKOUT / "tests/inside", self.tree) if in_tree else ()
        environment = {name: value for name, value in os.environ.items() if name != MARK}
        ran = subprocess.run([*enter, *self.command], cwd=CHECKOUT, env={**environment, **self.environment}, timeout=DEADLINE,
                             stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
        output = re.sub(r"\x1b\[[0-9;]*m", "", ran.stdout)
        return Counts.parse(output).ended_with(ran.returncode), output


def nunit(project: str, tests: str) -> tuple:
    program = f"tests/{project}/bin/Release/net11.0/{project}.dll"
    return ("dotnet", program, "--progress", "off", "--settings", "tests/nunit.runsettings", "--filter", tests)


def unit(tests: str) -> tuple:
    return nunit("PcmkKpatch.Tests", tests)


def tool(tests: str) -> tuple:
    return (*ISOLATED, *nunit("PcmkKpatch.ToolTests", tests))


def tools_of(release: str) -> tuple:
    """The tools' tests with the Pacemaker of another Debian release. It omits those that never call it."""
    others = (f"FullyQualifiedName!~ToolTests.{folder}." for folder in ("Livepatch", "Updates", "Report"))
    return ("tests/with-pacemaker", release, *tool("&".join(["TestCategory!=Tool", "TestCategory!=Browser", "TestCategory!=Server", *others])))


def with_versionlock(command: tuple) -> tuple:
    """Debian 11 has no plugins for dnf, so this one comes from the tree of tools."""
    copy = 'env --chdir="$0/$1" cp --parents -r dnf-plugins/versionlock.py dnfpluginscore "/$1"; shift; exec "$@"'
    return ("sh", "-ec", copy, str(TOOLS.path()), "usr/lib/python3/dist-packages", *command)


OF_DNF = "|".join(f"FullyQualifiedName~{name}Tests." for name in (
    "ChosenUpdate", "DnfUpdate", "DnfPlugin", "KernelUpdate", "Transaction", "Undo", ".Dnf", "PackageTrouble", ".Packages", "Advisories"))

# The same as in `make unit`.
SOME_WORLDS = {"PCMK_KPATCH_WORLDS": "60", "PCMK_KPATCH_EVERY": "480", "DOTNET_TC_CallCountingDelayMs": "0"}

# The category Tool has no tests, but the tools for `make soak` and `make replay`.
PROGRAMS = (
    Program("tools", tool("TestCategory!=Browser&TestCategory!=Server&(TestCategory!=Long|TestCategory=Gate)"), "gate"),
    Program("unit", unit("TestCategory!=Tool"), "gate", SOME_WORLDS, runs_anywhere=True),
    Program("lint", ("tests/lint",), "gate", runs_anywhere=True),
    Program("coverage", ("tests/coverage",)),
    Program("more-faults", unit("TestCategory=Long"), environment={"PCMK_KPATCH_EVERY": "24"}),
    Program("packages", ("tests/package/run",)),
    Program("slow-tools", tool("TestCategory!=Browser&TestCategory=Long&TestCategory!=Gate")),
    Program("old-dnf", with_versionlock(tool(OF_DNF)), tree="old-dnf"),
    Program("browser", tool("TestCategory=Browser"), tree="browser"),
    Program("postgresql", tool("FullyQualifiedName~PostgresqlServerTests"), tree="postgresql"),
    Program("mariadb-redis", tool("FullyQualifiedName~MariadbAndRedisServerTests"), tree="databases"),
    Program("random-clusters", unit("FullyQualifiedName~RandomWorldTests&TestCategory!=Tool"), environment={"PCMK_KPATCH_WORLDS": "2000"}),
    # Pacemaker 3.0.1, as in RHEL 10.2, or later.
    Program("tools-forky", tools_of("forky")),
    Program("tools-trixie", tools_of("trixie"), "qualify"),
    Program("tools-sid", tools_of("sid"), "qualify"),
    Program("simulation", unit("TestCategory!=Tool"), "qualify", {"PCMK_KPATCH_FIGURES": str(state_folder() / "simulation.json")}),
)
