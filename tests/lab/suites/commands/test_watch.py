"""`status --watch` in a real rollout: on a terminal, without one, and its CPU usage."""

import re

import pytest

ENTER, LEAVE = "\x1b[?1049h\x1b[?25l", "\x1b[?25h\x1b[?1049l"
TERMINAL = "script --quiet --flush --return --command 'stty cols 80 rows 24; exec pcmk-kpatch status --watch 1' /root/watch.screen"


@pytest.fixture(autouse=True)
def healed(rollout):
    yield
    rollout.lab.on(1, "systemctl stop lab-screen lab-lines; systemctl reset-failed lab-screen lab-lines; true")
    rollout.change(soak="1s")
    rollout.heal()


def frames(text: str) -> list:
    """The lines of each screen, without escape sequences. The terminal adds a carriage return to each line, which is
    read here as one more line end."""
    return [[re.sub(r"\x1b\[[0-9;?]*[A-Za-z]", "", line) for line in frame.replace("\n\n", "\n").split("\n")] for frame in text.split("\x1b[H")[1:]]


def states_of(node: str, screens: list) -> list:
    """The states of the node on the screens, without repetitions."""
    states: list = []
    for screen in screens:
        for line in screen:
            row = re.match(rf"[* ] {node} +(?:online|standby|offline) .* (\S+)$", line.rstrip())
            if row and states[-1:] != [row.group(1)]:
                states.append(row.group(1))
    return states


def watchers(lab) -> list:
    return lab.on(1, ["pgrep", "-f", "pcmk-kpatch status --watch 1$"]).stdout.split()


def share_of(lab, process: str) -> tuple:
    """The share of one processor that the process and its tools have used, in percent, and its age in seconds."""
    ticks = lab.on(1, f"cat /proc/{process}/stat; getconf CLK_TCK; cat /proc/uptime").stdout.splitlines()
    fields, second, uptime = ticks[0].rsplit(")", 1)[1].split(), int(ticks[1]), float(ticks[2].split()[0])
    lasted = uptime - int(fields[19]) / second
    return 100 * sum(map(int, fields[11:15])) / second / lasted, lasted


def test_the_live_view_shows_a_rollout_and_needs_little_cpu_time(rollout):
    lab = rollout.lab
    # On a busy machine, the view is only updated every few seconds. It must show a soak.
    rollout.change(soak="20s")
    lab.on(1, ["systemd-run", "--quiet", "--unit=lab-screen", "--setenv=TERM=xterm", "sh", "-c", TERMINAL])
    lab.on(1, ["systemd-run", "--quiet", "--unit=lab-lines", "--property=StandardOutput=file:/root/watch.lines",
               "--property=SuccessExitStatus=0 2", "pcmk-kpatch", "status", "--watch", "1"])
    lab.wait_until("both commands show the cluster", lambda: "node3" in lab.on(1, "cat /root/watch.lines /root/watch.screen", check=False).stdout)
    for index in rollout.nodes:
        lab.kernel(index, load="slow:4")
    rollout.install_patch()
    rollout.wait_done()
    lab.wait_until("the lines show all nodes as patched", lambda: lab.on(1, "cat /root/watch.lines").stdout.count("patched") >= 3, 120)
    lab.wait_until("the terminal shows the same", lambda: all(
        states_of(f"node{index}", frames(lab.on(1, "cat /root/watch.screen").stdout))[-1:] in (["patched"], ["idle"])
        for index in rollout.nodes), 120)
    # The kernel counts the CPU time of the process and of every tool that it has waited for, including their start.
    processes = watchers(lab)
    assert len(processes) == 2
    for process in processes:
        share, lasted = share_of(lab, process)
        print(f"status --watch: {share:.2f} % of one processor in {lasted:.0f} s")
        # The real limit is 2 %, and bench/commands measures it. On a busy machine, the kernel's numbers are less exact.
        assert share < 4
    # On the terminal, the user presses Ctrl-C. systemd stops the other command.
    lab.on(1, ["kill", "-INT", *(p for p in processes if "/dev/pts/" in lab.on(1, ["readlink", f"/proc/{p}/fd/1"]).stdout)])
    lab.on(1, "systemctl stop lab-lines; systemctl show -p Result lab-lines")
    lab.wait_until("the terminal is restored", lambda: lab.on(1, "cat /root/watch.screen").stdout.count(LEAVE) == 1)

    screen = lab.on(1, "cat /root/watch.screen").stdout
    assert screen.count(ENTER) == 1 and screen.index(ENTER) < screen.index(LEAVE)
    # Everything after LEAVE is on the administrator's normal screen.
    screens = frames(screen[:screen.index(LEAVE)])
    assert max(len(line) for shown in screens for line in shown) <= 80
    assert max(len(shown) for shown in screens) <= 24, max(screens, key=len)
    order = ["draining", "loading", "soak", "returning"]
    for node in ("node1", "node2", "node3"):
        states = states_of(node, screens)
        # A short phase may not appear on any screen. The others appear in their order, and the node is idle at the end.
        seen = [state for state in states if state in order]
        assert seen == [state for state in order if state in seen] and {"loading", "soak"} & set(seen), f"{node}: {states}"
        assert states[-1] in ("done", "idle"), f"{node}: {states}"
    everything = "\n".join(line for shown in screens for line in shown)
    assert re.search(r"node\d +online .* waiting$", everything, re.M)
    assert len(set(re.findall(r"Soak +\[[#-]+\] (\d+) s of 20 s left", everything))) > 3, "the soak is counted down"
    assert re.search(r"Progress \[[#-]+\] \d of 3 nodes done; end at about \d\d:\d\d UTC, in ", everything)

    lines = lab.on(1, "cat /root/watch.lines").stdout
    assert "\x1b" not in lines
    assert all(re.match(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ ", line) for line in lines.splitlines())
    assert re.search(r"Rollout: node\d is being patched ", lines)


def test_the_values_of_all_nodes_are_read(rollout):
    """In large clusters, `status --watch` reads these attributes and calls crm_mon only rarely."""
    lab = rollout.lab
    lab.wait_until("all nodes have a state", lambda: lab.on(
        1, ["attrd_updater", "--query", "--all", "--name", "kpatch-state"]).stdout.count("host=") == 3)
    output = lab.on(1, ["attrd_updater", "--query", "--all", "--name", "kpatch-state"]).stdout
    assert all(re.fullmatch(r'name="kpatch-state" host="node\d" value=".*"', line) for line in output.splitlines()), output
