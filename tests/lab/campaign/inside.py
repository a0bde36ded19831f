"""The part of the campaign that runs in a node, because a phase may last only milliseconds. The node's python3 gets
this file as text."""

import glob
import os
import re
import signal
import sys
import time

JOURNAL = "/var/lib/pcmk-kpatch/run.journal"
PROGRESS = "/run/pcmk-kpatch/progress"
SLOT = 128 * 1024
HEADER = 128


def commands():
    """The pid and the command line of every process on this node."""
    for path in glob.glob("/proc/[0-9]*/cmdline"):
        try:
            with open(path, "rb") as file:
                yield int(path.split("/")[2]), file.read().split(b"\0")
        except OSError:
            continue


def worker():
    found = [pid for pid, words in commands() if os.path.basename(words[0]) == b"pcmk-kpatch" and words[1:2] == [b"run"]]
    return found[0] if found else None


def phase(root=""):
    """The phase in the journal's newest slot, or "none" without a run. With `root`, the host can read it."""
    try:
        with open(root + JOURNAL, "rb") as file:
            data = file.read()
    except OSError:
        return "none"
    slots = []
    for begin in (0, SLOT):
        head = re.match(rb"pcmk-kpatch journal (\d+) (\d+)", data[begin:begin + HEADER])
        if head:
            slots.append((int(head[1]), data[begin + HEADER:begin + HEADER + int(head[2])]))
    return re.search(rb'"phase": ?"([\w-]+)"', max(slots)[1])[1].decode() if slots else "damaged"


def said(wanted):
    """True if the worker has reported that phase, and its run has not ended."""
    try:
        with open(PROGRESS) as file:
            lines = file.read().splitlines()
    except OSError:
        return False
    return os.path.exists(JOURNAL) and any(re.search(rf"node\d+: {wanted}\b", line) for line in lines)


def hold(wanted, seconds):
    """Pauses the worker in that phase, and prints the phase in the journal. The caller must let the worker continue."""
    end = time.monotonic() + float(seconds)
    while time.monotonic() < end:
        pid = worker() if said(wanted) else None
        if pid is None:
            time.sleep(0.002)
            continue
        os.kill(pid, signal.SIGSTOP)
        try:
            print(phase())
            return
        except BaseException:
            os.kill(pid, signal.SIGCONT)
            raise
    sys.exit(f"the phase {wanted} never came")


def kill_in_each(*phases):
    """Kills the worker once in each phase, and prints the phase in the journal at each kill."""
    wanted, end = 0, time.monotonic() + 900
    while wanted < len(phases):
        if time.monotonic() > end:
            sys.exit(f"the phase {phases[wanted]} never came")
        if wanted == len(phases) - 1 and phase() == "none":
            return
        pid = worker() if said(phases[wanted]) else None
        if pid is None:
            time.sleep(0.002)
            continue
        # In its last phase, the run may end before the signals.
        try:
            os.kill(pid, signal.SIGSTOP)
            found = phase()
            os.kill(pid, signal.SIGKILL)
        except ProcessLookupError:
            return
        if found == "none":
            return
        print(found)
        while os.path.exists(f"/proc/{pid}"):
            time.sleep(0.01)
        # The worker may have passed the phase that it reported last. The next one continues at the phase in the journal.
        wanted = max(wanted, phases.index(found) if found in phases else wanted) + 1


def kill(name, number):
    """Sends a signal to every process whose program has that name. "worker" is the process of the run."""
    if name == "worker":
        found = [worker()] if worker() else []
    else:
        found = [pid for pid, words in commands() if os.path.basename(words[0]).decode(errors="replace") == name]
    for pid in found:
        try:
            os.kill(pid, int(number))
        except ProcessLookupError:
            pass
    if not found:
        sys.exit(f"no process {name}")


def strike(action, seconds):
    """Kills the agent's next operation of that kind while it runs."""
    # The operation lasts only milliseconds and is not repeated, so this process needs the highest priority.
    os.nice(-20)
    end = time.monotonic() + float(seconds)
    while time.monotonic() < end:
        for pid, words in commands():
            if words[0].endswith(b"/resource.d/pcmk/kpatch") and words[1:2] == [action.encode()]:
                try:
                    os.kill(pid, signal.SIGKILL)
                    return
                except ProcessLookupError:
                    continue
    sys.exit(f"the agent's {action} was never seen")


def daemons():
    """Fails if a daemon of Pacemaker does not run."""
    running = {os.path.basename(words[0]).decode(errors="replace") for _, words in commands()}
    missing = {f"pacemaker-{name}" for name in ("based", "fenced", "execd", "attrd", "schedulerd", "controld")} - running
    if missing:
        sys.exit(f"no process {', '.join(sorted(missing))}")


if __name__ == "__main__":
    {"hold": hold, "kill-in-each": kill_in_each, "kill": kill, "strike": strike, "daemons": daemons}[sys.argv[1]](*sys.argv[2:])
