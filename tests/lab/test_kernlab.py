"""The kernel lab itself: each module has the effect on a real kernel that other tests rely on."""

import os
from concurrent.futures import ThreadPoolExecutor

import pytest

from kernlab import KernLab
from kernlab.inside import Inside
from nodelab import LabError, held

# Both Debian kernels by default.
RELEASES = (os.environ.get("PCMK_KPATCH_KERNEL_RELEASES") or "trixie bookworm").split()


@pytest.fixture(scope="module", params=RELEASES)
def machine(request):
    # Each release needs its own lab name, because this process holds a lab until it ends.
    with held(KernLab(f"kproof{request.param[0]}" + os.environ.get("PCMK_KPATCH_KERNLAB_SUFFIX", ""))) as lab:
        lab.up(nodes=1, release=request.param)
        lab.on(1, "systemctl stop pacemaker corosync", timeout=120)
        lab.snapshot("fresh")
        yield Inside(lab)


@pytest.fixture(autouse=True)
def fresh(machine):
    machine.lab.restore("fresh")


def panic(machine, what: str) -> str:
    """Loads a patch that panics. Returns the kernel's messages since then."""
    printed = len(machine.lab.console(1))
    # In the background, because a machine that panics at once cannot answer.
    machine.on(f"sync; insmod {machine.path(what)} >/dev/null 2>&1 &")
    machine.lab.wait_until("the kernel panics", lambda: "Kernel panic - not syncing: lab: a panic" in machine.lab.console(1)[printed:], 200)
    return machine.lab.console(1)[printed:]


def test_the_machine_has_debians_kernel_and_no_patch(machine):
    assert machine.on(["uname", "-r"]).stdout.strip() == machine.modules.kernel
    assert machine.patches() == [] and machine.taint() == ""


def test_the_clock_does_not_use_a_frequency_that_was_measured_at_boot(machine):
    assert machine.on(["cat", "/sys/devices/system/clocksource/clocksource0/current_clocksource"]).stdout == "hpet\n"


def test_instant_is_visible_and_can_be_removed(machine):
    before = machine.cmdline()
    assert machine.insert("instant").ok
    machine.wait_patched("instant")
    assert machine.cmdline() == "patched: instant"
    assert machine.taint() == "OEK"
    machine.disable("instant")
    machine.wait_gone("instant")
    assert machine.cmdline() == before
    assert machine.on(["rmmod", machine.modules.name("instant")], check=False).ok


def test_the_loaded_module_is_the_file(machine):
    machine.insert("instant")
    loaded = machine.on(f"od -An -tx1 /sys/module/{machine.modules.name('instant')}/notes/.note.gnu.build-id | tr -d ' \\n'").stdout[-40:]
    assert f"Build ID: {loaded}" in machine.on(["readelf", "-n", machine.path("instant")]).stdout


def test_a_cumulative_patch_replaces_all_others(machine):
    for what in ("instant", "first", "second"):
        assert machine.insert(what).ok
        machine.wait_patched(what)
    assert machine.patches() == [machine.modules.name("second")]
    assert machine.cmdline() == f"patched: {machine.modules.name('second')}"
    assert machine.has_module("first"), "the replaced module stays loaded, without effect"
    assert "File exists" in machine.insert("first").stderr


def test_slow_waits_for_the_kernels_signal(machine):
    machine.helper("lab_sleepers")
    assert machine.insert("slow").ok
    machine.lab.wait_until("the kernel signals", lambda: "signaling remaining tasks" in machine.log(), 60)
    machine.wait_patched("slow")


def test_stalled_does_not_end_but_can_be_reversed(machine):
    machine.helper("lab_sleepers")
    assert machine.insert("stalled").ok
    machine.lab.wait_until("the kernel signals", lambda: "signaling remaining tasks" in machine.log(), 60)
    assert machine.state("stalled") == (True, True)
    assert "lab_stuck" in machine.on("grep -l 0 /proc/[0-9]*/patch_state | xargs dirname | xargs -I{} cat {}/comm").stdout
    machine.disable("stalled")
    machine.wait_gone("stalled")


def test_stalled_ends_when_the_thread_returns(machine):
    machine.helper("lab_sleepers")
    machine.insert("stalled")
    machine.let_go("lab_sleepers", "stuck")
    machine.wait_patched("stalled")


def test_stalled_unpatch_cannot_be_removed_until_its_thread_returns(machine):
    machine.helper("lab_sleepers")
    machine.insert("stalled_unpatch")
    machine.wait_patched("stalled_unpatch")
    name = machine.modules.name("stalled_unpatch")
    machine.lab.wait_until("a thread is in the new function", lambda: "lab_new_visit" in machine.on(
        "cat /proc/$(pgrep -x lab_visiting)/stack").stdout)
    machine.disable("stalled_unpatch")
    machine.lab.wait_until("the kernel signals", lambda: "signaling remaining tasks" in machine.log(), 60)
    assert machine.state("stalled_unpatch") == (False, True)
    machine.let_go(name, "hold")
    machine.wait_gone("stalled_unpatch")


def test_stalled_both_neither_ends_nor_can_be_reversed(machine):
    machine.helper("lab_sleepers")
    machine.insert("stalled_both")
    machine.lab.wait_until("a thread is in the new function", lambda: "lab_new_visit" in machine.on(
        "cat /proc/$(pgrep -x lab_visiting)/stack").stdout)
    assert machine.state("stalled_both") == (True, True)
    machine.disable("stalled_both")
    machine.lab.wait_until("the kernel signals", lambda: "signaling remaining tasks" in machine.log(), 60)
    assert machine.state("stalled_both") == (False, True)


@pytest.mark.parametrize("what, letter, message", [
    ("warn_soon", "W", "lab: a warning, 1 s after the load"),
    ("warn_later", "W", "lab: a warning, 15 s after the load"),
    ("oops_soon", "D", "BUG: kernel NULL pointer dereference"),
])
def test_a_bad_patch_is_loaded_and_taints_the_kernel(machine, what, letter, message):
    assert machine.insert(what).ok
    machine.lab.wait_until(f"the kernel is tainted {letter}", lambda: letter in machine.taint(), 60)
    assert message in machine.log()
    if letter == "D":
        # The thread that crashed may leave interrupts off on its processor. A running patch transition then never ends.
        assert machine.state(what)[0]
    else:
        machine.wait_patched(what)


@pytest.mark.parametrize("what", ["panic_at_once", "panic_later"])
def test_a_panic_hangs(machine, what):
    panic(machine, what)
    assert machine.silent()


def test_a_panic_on_request(machine):
    machine.insert("panic_on_request")
    machine.wait_patched("panic_on_request")
    printed = len(machine.lab.console(1))
    machine.tell("panic_on_request")
    machine.lab.wait_until("the kernel panics", lambda: "lab: a panic" in machine.lab.console(1)[printed:], 60)


def test_after_a_panic_and_a_reset_the_disk_is_there_and_no_patch_is_loaded(machine):
    boot = machine.lab.boot_id(1)
    machine.on("echo kept >/root/file; sync")
    panic(machine, "panic_at_once")
    assert machine.lab.boot_id(1) == boot, "the machine was not reset"
    machine.lab.reset(1)
    machine.lab.wait_until("the machine is up again", lambda: machine.lab.boot_id(1) not in (None, boot), 240)
    assert machine.patches() == [] and machine.on("cat /root/file").stdout == "kept\n"


def test_no_symbol_is_refused_as_invalid(machine):
    refused = machine.insert("no_symbol")
    assert not refused.ok and "Invalid parameters" in refused.stderr
    assert machine.patches() == []


def test_busy_is_refused_while_a_probe_holds_the_function(machine):
    machine.helper("lab_kprobe")
    refused = machine.insert("instant")
    assert not refused.ok and "Device or resource busy" in refused.stderr
    machine.on(["rmmod", "lab_kprobe"])
    assert machine.insert("instant").ok


def test_no_object_is_accepted_and_has_no_effect(machine):
    before = machine.cmdline()
    assert machine.insert("no_object").ok
    machine.wait_patched("no_object")
    assert machine.on(f"cat /sys/kernel/livepatch/{machine.modules.name('no_object')}/lab_absent/patched").stdout.strip() == "0"
    assert machine.cmdline() == before


def test_plain_is_no_live_patch(machine):
    assert machine.insert("plain").ok
    assert machine.patches() == []
    assert "livepatch" not in machine.on(["modinfo", machine.path("plain")]).stdout


def test_a_patch_for_a_similar_kernel_is_accepted(machine):
    # With CONFIG_MODVERSIONS, the kernel ignores the release in vermagic. So the product must check it.
    assert f"vermagic:       5{machine.modules.kernel[1:]} " in machine.on(["modinfo", machine.path("wrong_kernel")]).stdout
    assert machine.insert("wrong_kernel").ok
    machine.wait_patched("wrong_kernel")


def test_other_name_holds_another_module_than_its_file_says(machine):
    assert machine.insert("other_name").ok
    machine.wait_patched("instant")
    assert machine.state("other_name") == ()


def test_kpatch_loads_and_unloads(machine):
    loaded = machine.on(["kpatch", "load", machine.path("instant")], check=False, timeout=120)
    assert loaded.ok, loaded.stderr
    assert machine.state("instant") == (True, False)
    assert f"{machine.modules.name('instant')} [enabled]" in machine.on(["kpatch", "list"]).stdout
    assert machine.on(["kpatch", "unload", machine.modules.name("instant")], check=False, timeout=120).ok
    assert machine.patches() == []


def test_kpatch_reverses_a_stalled_transition(machine):
    machine.helper("lab_sleepers")
    loaded = machine.on(["kpatch", "load", machine.path("stalled")], check=False, timeout=300)
    assert loaded.exit_code == 1
    assert machine.state("stalled") == () and not machine.has_module("stalled")


def test_a_snapshot_restores_the_machine(machine):
    machine.insert("instant")
    machine.on("echo later >/root/file")
    machine.lab.snapshot("patched")
    machine.lab.restore("fresh")
    assert machine.patches() == [] and not machine.on("test -e /root/file", check=False).ok
    machine.lab.restore("patched")
    assert machine.patches() == [machine.modules.name("instant")]
    assert machine.on("cat /root/file").stdout == "later\n"


def test_a_command_has_a_deadline_and_others_do_not_wait_for_it(machine):
    with ThreadPoolExecutor() as pool:
        slow = pool.submit(machine.on, ["sleep", "600"], timeout=20, check=False)
        machine.on("true")
        assert not slow.done()
        assert slow.result().exit_code == 124


def test_files_are_copied_with_their_modes(machine, tmp_path):
    (tmp_path / "tree/usr/local/bin").mkdir(parents=True)
    script = tmp_path / "tree/usr/local/bin/hello"
    script.write_text("#!/bin/sh\necho hello\n")
    script.chmod(0o755)
    machine.lab.put(1, tmp_path / "tree", "/")
    machine.lab.put(1, script, "/root/bye")
    assert machine.on(["hello"]).stdout == machine.on(["/root/bye"]).stdout == "hello\n"
    assert machine.on(["stat", "-c", "%a", "/"]).stdout.strip() == "755"


def test_a_patch_is_not_visible_until_its_copy_is_complete(machine):
    # A full disk stops the copy after its first block.
    machine.on("mount -t tmpfs -o size=4k none /usr/lib/kpatch")
    with pytest.raises(LabError, match="No space left on device"):
        machine.install("first")
    assert machine.on("find /usr/lib/kpatch -name '*.ko'").stdout == ""
