"""The log of all calls, on the node's disk, so that a test can count how often a module was inserted."""

import glob
import json
import os
import sys
import time

FILE = "/var/log/lab-kernel.log"


def boot_id():
    with open("/proc/sys/kernel/random/boot_id") as file:
        return file.read().strip()


def log(tool, **fields):
    entry = {"time": round(time.time(), 3), "boot_id": boot_id(), "tool": tool, **fields}
    # A single write in append mode, so that entries of tools that run at the same time never mix.
    handle = os.open(FILE, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
    try:
        os.write(handle, (json.dumps(entry) + "\n").encode())
    finally:
        os.close(handle)


def read() -> list:
    with open(FILE) as file:
        return [json.loads(line) for line in file if line.endswith("\n")]


def active_resources():
    """The resources that are active on this node now, from their own state files. Cluster tools would be too slow."""
    return sorted(os.path.basename(path)[:-len(".state")] for kind in ("Dummy", "Stateful") for path in glob.glob(f"/run/{kind}-*.state"))


def log_call(tool):
    """Each stand-in must call this first, so that failed attempts are logged, too."""
    try:
        with open(f"/proc/{os.getppid()}/comm") as file:
            parent = file.read().strip()
    except OSError:
        parent = "?"
    log(tool, argv=sys.argv[1:], parent=parent, active=active_resources())
