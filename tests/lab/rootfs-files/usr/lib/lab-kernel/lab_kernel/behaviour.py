"""The settings of this node's simulated kernel: name=value lines in a file on the node's disk.

They still apply after a reboot, so that a patch that panics does so again when it is loaded again. A module may contain
settings, too (modinfo lab=...). The node's file overrides them. But its faults are those of new patches: a patch that was
in force before they were set loads as well as ever after a reboot.
"""

import os

FILE = "/etc/lab-kernel/behaviour"

FAULTS = ("load", "transition", "after", "taint")

DEFAULTS = {
    "load": "ok",
    "transition": "1.5",
    "disable": "1.5",
    "reversal": "1",
    "after": "none",
    "taint": "OK",
    "replace": "yes",
    "vermagic": "strict",
    "rmmod": "ok",
    "objects": "vmlinux",
    "kpatch.wait": "4",
    "kpatch.grace": "2",
    "kpatch.busy_wait": "0.5",
}


def parse(text):
    found = {}
    for line in text.replace(";", "\n").splitlines():
        name, has_value, value = line.strip().partition("=")
        if has_value and not name.startswith("#"):
            found[name.strip()] = value.strip()
    return found


def changed_at() -> float:
    """When the node got its settings; 0 if it has none."""
    return os.stat(FILE).st_mtime if os.path.exists(FILE) else 0


class Behaviour:
    def __init__(self, module_settings="", is_new: bool = True):
        self._module = parse(module_settings)
        self._ignored = () if is_new else FAULTS
        self._seen = None
        self._node = {}

    def __getitem__(self, name):
        self._refresh()
        of_node = None if name in self._ignored else self._node.get(name)
        return of_node or self._module.get(name) or DEFAULTS[name]

    def seconds(self, name):
        """The setting in seconds, or None if it is not a number (stall, panic)."""
        try:
            return float(self[name])
        except ValueError:
            return None

    def _refresh(self):
        try:
            stat = os.stat(FILE)
            seen = (stat.st_mtime_ns, stat.st_ino, stat.st_size)
            if seen != self._seen:
                with open(FILE) as file:
                    self._node = parse(file.read())
                self._seen = seen
        except FileNotFoundError:
            self._node = {}
            self._seen = None
