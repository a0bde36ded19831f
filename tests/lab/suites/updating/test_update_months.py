"""Twelve monthly updates in a row on two nodes, with the real dnf, rpm and kpatch utility. The tests continue each other.

The last month is now, so the packages of the others have earlier dates."""

import json

import pytest

from advisories import advisory
from clusters import PARAMETERS, brought_up
from packages import family_of
from rhel import give_real_kpatch
from rollout import Observer, Rollout
from updates import SignedRepository, Updates, dist_of, release_of

pytestmark = pytest.mark.qualify

FIRST = Updates.KERNEL
CVE_1, CVE_2, CVE_3, CVE_4 = (f"CVE-2024-100{number}" for number in range(1, 5))
SEVERITIES = {CVE_1: "Important", CVE_2: "Important", CVE_3: "Important", CVE_4: "Critical"}
EMPTY = 0


class Year:
    """The vendor publishes packages, and you update the cluster."""

    def __init__(self, updates: Updates):
        self.updates, self.lab, self.repository = updates, updates.lab, updates.repository
        self.month = 0
        self.completed = 0
        self._modules: dict = {}
        self._active = updates.rollout.active()

    @property
    def age(self) -> int:
        """How many days ago this month was."""
        return 30 * (12 - self.month) + 1

    def release(self, packages: list, severity: str = "", cves: tuple = ()) -> None:
        name = f"{'RHSA' if severity else 'RHBA'}-{len(self.repository.advisories) + 1}"
        self.repository.advisories.append(advisory(name, severity, cves, packages, self.age))
        self.repository.add(*packages)

    def kernel(self, kernel: str, fixes: str = "") -> None:
        """By default it fixes a moderate CVE, for which there is never a live patch."""
        cve = fixes or f"CVE-2024-2{len(self.repository.advisories):03}"
        self.release(self.repository.kernel(kernel, age=self.age, cves=cve), SEVERITIES.get(cve, "Moderate"), (cve,))

    def patch(self, kernel: str, number: int, *fixes: str) -> None:
        """Its advisory names the last CVE, because earlier advisories have named the others."""
        if number == EMPTY:
            self.release([self.repository.empty_patch(kernel, age=self.age)])
            return
        self._modules[kernel, number], package = self.repository.patch(kernel, number, age=self.age, loads=1, cves=" ".join(fixes))
        self.release([package], SEVERITIES[fixes[-1]], fixes[-1:])

    def on_all(self, command: str) -> list:
        return [self.lab.on(index, command, timeout=300).stdout.split() for index in self.updates.rollout.nodes]

    def update(self, *options: str) -> None:
        """You request the update. While it waits, you install something else, and the repository moves on."""
        updates, nodes = self.updates, self.updates.rollout.nodes
        self.release([self.repository.program("app", self.month)], "Moderate", (f"CVE-2024-3{self.month:03}",))
        self.release([self.repository.program("lib", self.month), self.repository.program(f"tool{self.month}", 1)])
        updates.publish()
        self.lab.on(1, ["pcmk-kpatch", "hold", "--all"])
        assert updates.request("--yes", *options, index=1 + self.month % 2).ok
        downloads = [updates.downloads(index) for index in nodes]
        assert all(f"app-{self.month}-1.x86_64.rpm" in files for files in downloads)

        self.on_all(f"dnf -y install tool{self.month}")
        assert [updates.downloads(index) for index in nodes] == downloads
        updates.offer(app=f"{self.month}.1")

        with Observer(updates.rollout, interval=2) as observer:
            self.lab.on(1, ["pcmk-kpatch", "hold", "--clear", "--all"])
            updates.wait_done(300)
        assert observer.holders == ["node1", "node2"] and observer.violations == [] and self.lab.fences() == []
        assert updates.versions("app") == [str(self.month)] * 2 and updates.rollout.active() == self._active

    def expect(self, running: str, installed: dict) -> None:
        """installed: each kernel with the number of its package of live patches, or None."""
        updates = self.updates
        assert updates.kernels() == [release_of(running)] * 2
        assert self.on_all("/usr/lib/lab-rhel/default-kernel") == [[release_of(running)]] * 2
        loaded = [self._modules[running, installed[running]].name] if installed[running] else []
        assert self.on_all("ls /sys/kernel/livepatch") == [loaded] * 2

        expected = [f"kernel-tools-{release_of(running)}"]
        for kernel, number in installed.items():
            expected += [f"kernel{part}-{release_of(kernel)}" for part in ("", "-core", "-modules-core", "-modules-extra")]
            version = "0-0.el9" if number == EMPTY else f"1-{number}.{dist_of(kernel)}"
            expected += [] if number is None else [f"kpatch-patch-{family_of(release_of(kernel))}-{version}.x86_64"]
        assert list(map(sorted, self.on_all("rpm --query --all 'kernel*' 'kpatch-patch*'"))) == [sorted(expected)] * 2

        assert "inside" not in sum(self.on_all("grep -v ^tool /var/lib/programs-installed; : >/var/lib/programs-installed"), [])
        self.lab.wait_until("the downloads are deleted", lambda: not any(map(updates.downloads, updates.rollout.nodes)))
        self.completed = self.month


@pytest.fixture(scope="module")
def whole_year():
    repository = SignedRepository()
    with brought_up(nodes=2) as lab:
        updates = Updates(Rollout(lab), repository)
        for index in updates.rollout.nodes:
            give_real_kpatch(lab.disk(index))
        updates.prepare(repository.program("app", 0), repository.program("lib", 0), age=400)
        updates.rollout.define(**{**PARAMETERS, "order": "node1,node2"})
        yield Year(updates)
    repository.remove()


@pytest.fixture
def year(whole_year):
    if whole_year.completed != whole_year.month:
        pytest.skip("an earlier month has failed")
    whole_year.month += 1
    return whole_year


def test_january_takes_the_kernel_whose_patches_are_announced_and_not_the_newest(year):
    year.kernel("362.13.1")
    year.patch("362.13.1", EMPTY)
    year.kernel("362.15.1")

    year.update()

    year.expect("362.13.1", {FIRST: None, "362.13.1": EMPTY})


def test_february_keeps_the_kernel_because_its_live_patch_has_the_fix(year):
    year.kernel("362.18.1", fixes=CVE_1)
    year.patch("362.13.1", 1, CVE_1)

    year.update()

    year.expect("362.13.1", {FIRST: None, "362.13.1": 1})


def test_march_takes_a_kernel_without_live_patches_because_only_it_has_the_fix(year):
    year.kernel("362.24.1", fixes=CVE_2)

    year.update()

    year.expect("362.24.1", {FIRST: None, "362.13.1": 1, "362.24.1": None})


def test_april_brings_the_fourth_kernel_and_the_oldest_goes(year):
    year.kernel("362.26.1")
    year.patch("362.26.1", EMPTY)

    year.update()

    year.expect("362.26.1", {"362.13.1": 1, "362.24.1": None, "362.26.1": EMPTY})


def test_may_brings_a_minor_release_and_the_oldest_kernel_goes_with_its_live_patch(year):
    year.kernel("427.13.1")
    year.kernel("427.16.1", fixes=CVE_3)
    year.patch("427.13.1", 1, CVE_3)

    year.update()

    year.expect("427.13.1", {"362.24.1": None, "362.26.1": EMPTY, "427.13.1": 1})


def test_june_does_not_trade_a_fix_for_a_newer_kernel_with_an_empty_patch(year):
    year.kernel("427.18.1")
    year.patch("427.18.1", EMPTY)
    year.kernel("427.20.1", fixes=CVE_4)
    year.patch("427.13.1", 2, CVE_3, CVE_4)

    year.update()

    year.expect("427.13.1", {"362.24.1": None, "362.26.1": EMPTY, "427.13.1": 2})


def test_july_has_only_security_updates_and_the_kernel_with_the_empty_patch_would_reopen_a_cve(year):
    year.update("--security")

    assert year.updates.versions("lib") == ["6", "6"]
    year.expect("427.13.1", {"362.24.1": None, "362.26.1": EMPTY, "427.13.1": 2})


def test_august_takes_that_kernel_when_its_live_patch_has_the_fix(year):
    year.patch("427.18.1", 1, CVE_4)

    year.update()

    assert year.updates.versions("lib") == ["8", "8"]
    year.expect("427.18.1", {"362.26.1": EMPTY, "427.13.1": 2, "427.18.1": 1})


def test_september_updates_all_but_the_kernel_that_you_have_locked(year):
    year.on_all("dnf versionlock add 'kernel*'")
    year.kernel("427.31.1")
    year.patch("427.31.1", EMPTY)

    year.update()

    year.expect("427.18.1", {"362.26.1": EMPTY, "427.13.1": 2, "427.18.1": 1})


def test_october_takes_the_new_kernel_after_you_have_cleared_the_lock(year):
    year.on_all("dnf versionlock clear")

    year.update()

    year.expect("427.31.1", {"427.13.1": 2, "427.18.1": 1, "427.31.1": EMPTY})


def test_november_keeps_the_running_kernel_although_it_is_the_oldest(year):
    for kernel in ("427.35.1", "427.37.1"):
        year.kernel(kernel)
        year.updates.publish()
        year.on_all(f"dnf -y --refresh install kernel{{,-modules-extra}}-{release_of(kernel)} && : >/var/lib/programs-installed")
    year.kernel("427.40.1")
    year.patch("427.40.1", EMPTY)

    year.update()

    year.expect("427.40.1", {"427.31.1": EMPTY, "427.37.1": None, "427.40.1": EMPTY})


def test_december_takes_the_newest_kernel_because_the_next_minor_release_ends_all_patches(year):
    year.kernel("503.11.1")

    year.update()

    year.expect("503.11.1", {"427.37.1": None, "427.40.1": EMPTY, "503.11.1": None})
    year.on_all("dnf check")
    rollouts = json.loads(year.lab.on(1, ["pcmk-kpatch", "report", "--json"]).stdout)["rollouts"]
    newest = max(rollouts, key=lambda rollout: rollout["began"])
    assert {"name": "app", "architecture": "x86_64", "from": "11-1", "to": "12-1"} in newest["runs"][0]["packages"]
