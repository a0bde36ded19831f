"""The command update on two machines: a real kernel comes as an RPM over HTTP, and goes through dnf, kernel-install,
dracut and GRUB."""

import json
import re
from types import SimpleNamespace
from urllib.parse import unquote

import pytest

from kernlab.modules import ensure_modules
from rollout import Observer
from rollout_rpms import RELEASE, build_packages, with_old_kernel

pytestmark = pytest.mark.qualify

# Each node has a service that prefers it, so both nodes must take one back.
SERVICES = {1: "db", 2: "mail"}


@pytest.fixture(scope="module")
def packages(tmp_path_factory):
    return build_packages(tmp_path_factory.mktemp("packages"))


@pytest.fixture(scope="module")
def rollout(packages):
    with with_old_kernel("kupdate", packages) as rollout:
        yield rollout


def wait_updated(rollout) -> None:
    def has_ended() -> bool:
        """Read without the product."""
        token = rollout.token()
        assert not token.startswith(("halted", "parked")), rollout.status()["summary"]
        return token == "free" and '"pcmk-kpatch-update"' not in rollout.lab.on(1, ["cibadmin", "--query", "--scope", "crm_config"]).stdout

    rollout.lab.wait_until("the update has ended", has_ended, 1200, interval=10)
    rollout.wait_in_service()
    rollout.settle()


def check_packages(rollout, index: int, offered: set) -> None:
    """Each package came over HTTP once, and is installed beside the old ones."""
    lab = rollout.lab
    served = lab.on(index, ["journalctl", "--no-pager", "--output=cat", "--unit=kernlab-repository"]).stdout
    assert sorted(map(unquote, re.findall(r'"GET /(\S+\.rpm) HTTP/1.1" 200', served))) == sorted(offered)
    installed = lab.on(index, ["rpm", "--query", "--all", "--queryformat", "%{nvra}.rpm\n"]).stdout.split()
    assert offered < set(installed)
    kernels = lab.on(index, ["rpm", "--query", "--provides", "kernel-core"]).stdout
    assert set(re.findall(r"^kernel-uname-r = (.*)", kernels, re.M)) == {rollout.old, rollout.new}
    assert not lab.on(index, ["test", "-e", "/var/cache/pcmk-kpatch-update"], check=False).ok


def check_boot(rollout, index: int) -> None:
    """GRUB has started the kernel of the package, dracut's initramfs has mounted the disk, and that is the default."""
    lab, new = rollout.lab, rollout.new
    lab.on(index, ["cmp", f"/boot/vmlinuz-{new}", f"/lib/modules/{new}/vmlinuz"])
    menu = lab.on(index, ["cat", "/boot/grub/grub.cfg"]).stdout
    entry = re.search(rf"'gnulinux-{re.escape(new)}-advanced-[^}}]*", menu)[0]
    assert re.findall(r"^\s*(?:linux|initrd)\s+(\S+)", entry, re.M) == [f"/boot/vmlinuz-{new}", f"/boot/initramfs-{new}.img"]
    log = rollout.inside[index].log()
    assert f"Command line: BOOT_IMAGE=/boot/vmlinuz-{new} " in log
    assert "dracut: Mounted root filesystem /dev/vda" in log
    assert rollout.running(index) == rollout.default(index) == new
    assert lab.console(index)[rollout.console_before[index]:].count("Loading Linux") == 1 and rollout.was_shut_down(index)


def check_report(rollout, index: int, offered: set) -> None:
    """The node had one run, which installed the packages and moved its service."""
    (reported,) = json.loads(rollout.lab.on(index, ["pcmk-kpatch", "report", "--json"], timeout=120).stdout)["rollouts"]
    (run,) = [run for run in reported["runs"] if run["node"] == f"node{index}"]
    print(run["node"], {phase["name"]: round(phase["seconds"]) for phase in run["phases"]}, run["down_seconds"])
    assert run["verdict"] == "patched" and SERVICES[index] in run["down_seconds"]
    assert {"{name}-{to}.{architecture}.rpm".format(**package) for package in run["packages"]} == offered


def test_both_nodes_get_a_real_kernel_and_its_live_patch_and_take_the_services_back(rollout, packages):
    lab = rollout.lab
    old_patch = ensure_modules(RELEASE, older=True).name("first")
    rollout.module = SimpleNamespace(name=lab.modules.name("first"))
    offered = {file.name for file in packages.glob("updates/*.rpm")}
    assert [(rollout.running(i), rollout.inside[i].patches()) for i in rollout.nodes] == [(rollout.old, [old_patch])] * 2
    rollout.prefer(SERVICES)
    active = rollout.active()

    with Observer(rollout, interval=5) as observer:
        requested = lab.on(1, ["pcmk-kpatch", "update", "--yes"], timeout=600)
        print(requested.stdout)
        wait_updated(rollout)

    assert f"Kernel {rollout.new}, instead of {rollout.old}" in " ".join(requested.stdout.split())
    assert sorted(observer.holders) == ["node1", "node2"] and observer.violations == [] and lab.fences() == []
    for index in rollout.nodes:
        check_packages(rollout, index, offered)
        check_boot(rollout, index)
        check_report(rollout, index, offered)
        assert rollout.inside[index].patches() == [rollout.module.name] and rollout.patched(index)
        assert rollout.inside[index].cmdline() == f"patched: {rollout.module.name}"
        assert rollout.where(SERVICES[index]) == [f"node{index}"]
    assert rollout.active() == active
