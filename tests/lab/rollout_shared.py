"""A cluster of emulated machines that share a volume group with a GFS2, defined as docs/dev/gfs2.md says. A program writes
to the file system on every node."""

from __future__ import annotations

import re
import tempfile
import zlib
from collections import defaultdict
from pathlib import Path

import documents
from kernlab.trees import machine_tree
from nodelab.command import run
from nodelab.errors import LabError
from rollout_kernel import KernelRollout

POINT = "/srv/data"
NOTES = "/var/log/kernlab-writer"
WRITER_PID = "/run/kernlab-writer.pid"
# A second file system that the cluster does not manage. Tests mount it by hand.
OTHER, OTHER_POINT = "/dev/vdd", "/mnt"

WRITER = f"""
pcs resource create writer ocf:heartbeat:anything binfile=/usr/lib/kernlab/writer cmdline_options={POINT} pidfile={WRITER_PID} user=root \\
    op start timeout=90s op stop timeout=300s op monitor interval=120s timeout=90s clone interleave=true
pcs constraint order start storage-clone then writer-clone
pcs constraint colocation add writer-clone with storage-clone
"""


def for_slow_machines(script: str) -> str:
    """Changes the operations in pcs commands, because emulated machines are five to ten times slower than real ones."""
    # LVM-activate needs 40 s, and more than 90 s if the machine is busy.
    script = re.sub(r"op start timeout=\S+", "op start timeout=300s", script)
    # With the usual intervals, the idle cluster uses more than one of two processors.
    return re.sub(r"(create (?:lvmlockd|volume|data) .*?op monitor interval=)\S+", r"\g<1>120s", script, flags=re.S)


class SharedRollout(KernelRollout):
    """Like KernelRollout, but the nodes share storage."""

    def define_storage(self, release: str) -> None:
        """Types the commands of the page in their order, with the changes for slow machines."""
        locking, volume, storage = documents.programs("dev/gfs2.md")
        self.lab.on(1, f"mkfs.gfs2 -O -K -p lock_dlm -t lab:other -j 3 -J 32 {OTHER}", timeout=240)
        self.pcs(release, for_slow_machines(locking))
        self.lab.wait_until("lvmlockd is started on all nodes", lambda: self.active()["lvmlockd"][0] == 3, 300)
        # A resource also counts as active while it starts.
        self.lab.wait_until("the cluster is idle", self.lab.idle, 180)
        for command in volume.splitlines():
            for placeholder, meaning in (("/dev/sdb", "/dev/vdc"), ("CLUSTER", "lab"), ("-j 3", "-O -K -j 3 -J 32")):
                command = command.replace(placeholder, meaning)
            self.lab.on(1, command, timeout=240)
        self.pcs(release, for_slow_machines(storage + WRITER))
        self.wait_writing(400)

    def pcs(self, release: str, script: str) -> None:
        """Runs pcs commands with the release's pcs, but outside of the machines, where each would take many seconds."""
        cib = self.lab.on(1, ["cibadmin", "--query"], timeout=120).stdout
        with tempfile.TemporaryDirectory() as work:
            Path(work, "cib.xml").write_text(cib)
            Path(work, "script").write_text(re.sub(r"^pcs ", "pcs -f /defined/cib.xml ", script, flags=re.M))
            run(["systemd-nspawn", "--quiet", f"--directory={machine_tree(release, kind='shared')}", "--volatile=overlay", "--register=no", "--keep-unit",
                 "--link-journal=no", "--pipe", "--private-network", f"--bind={work}:/defined", "bash", "-e", "/defined/script"], timeout=300)
            configuration = re.search(r"<configuration>.*</configuration>", Path(work, "cib.xml").read_text(), re.S).group(0)
        self.lab.on(1, ["cibadmin", "--replace", "--scope", "configuration", "--xml-pipe"], stdin=configuration, timeout=120)

    def wait_writing(self, timeout: float = 240) -> None:
        """Waits until the file system is mounted and written to on every node, and the cluster is idle."""
        self.lab.wait_until("a writer runs on every node", lambda: self.active().get("writer", [0])[0] == 3, timeout)
        self.lab.wait_until("the cluster is idle", self.lab.idle, 180)

    def locks(self, index: int) -> list:
        """The lockspaces of a node. None if the kernel has no folder for them."""
        return self.lab.on(index, "ls /sys/kernel/dlm", check=False).stdout.split()

    def failed_operations(self) -> list:
        """The failed operations that the cluster remembers. Those of nodes that are down are not included."""
        return [f"{failure.get('task') or failure.get('op_key')} on {failure.get('node')}: {failure.get('exitstatus')}"
                for failure in self.lab.crm_mon().iter("failure")]

    # The written lines.

    def notes(self, index: int) -> list:
        """The lines of that node's writers that the file system has acknowledged.

        Each is (writer, number, start, end), with the times in seconds of the node's clock."""
        noted = []
        for line in self.lab.on(index, f"cat {NOTES}", check=False, timeout=120).stdout.splitlines():
            words = line.split()
            # After a panic, the last line may be incomplete.
            if len(words) == 5 and words[0] == f"node{index}":
                noted.append((int(words[1]), int(words[2]), float(words[3]), float(words[4])))
        return noted

    def errors(self) -> dict:
        """The errors of the writers, for each node that has errors."""
        said = {index: self.lab.on(index, f"grep -a failed {NOTES}", check=False).stdout.splitlines() for index in self.nodes}
        return {index: lines for index, lines in said.items() if lines}

    def longest_wait(self, index: int, since: float) -> float:
        """The longest time between two finished writes of one writer on that node, in seconds of its clock."""
        by_writer = defaultdict(list)
        for writer, _, _, done in self.notes(index):
            if done >= since:
                by_writer[writer].append(done)
        return max(later - earlier for times in by_writer.values() for earlier, later in zip(times, times[1:]))

    def clock(self, index: int) -> float:
        return float(self.lab.on(index, ["date", "+%s.%N"]).stdout)

    def check_files(self) -> int:
        """Checks the files. Every line in them is complete. Every acknowledged line is there once in its node's own
        file, and once in the common files. Returns the number of lines in the common files."""
        noted = {index: self.notes(index) for index in self.nodes}
        lines, *own = (self.lab.on(1, f"for file in {POINT}/{names}; do flock --shared $file cat $file; done", timeout=240).stdout.splitlines()
                       for names in ("all*", *(f"node{index}" for index in self.nodes)))
        for line in lines + [line for of_node in own for line in of_node]:
            told, _, sum_of_it = line.rpartition(" ")
            if f"{zlib.crc32(told.encode()):08x}" != sum_of_it:
                raise LabError(f"incomplete: {line!r}")
        for index, acknowledged in noted.items():
            wanted = {(writer, number) for writer, number, _, _ in acknowledged}
            for where, there in (("its own file", own[index - 1]), ("the common files", [line for line in lines if line.startswith(f"node{index} ")])):
                written = [tuple(map(int, line.split()[1:3])) for line in there]
                if len(set(written)) != len(written) or not wanted <= set(written):
                    raise LabError(f"node{index}: of {len(wanted)} acknowledged lines, {len(wanted - set(written))} are not in {where}, "
                                   f"and {len(written) - len(set(written))} are there twice")
        return len(lines)
