"""What a scenario can do to a cluster. Each function gets the stage, a node and the step's options. If a fault still
exists when the scenario ends, the stage repairs it with its list of things to undo."""

from __future__ import annotations

import re
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from nodelab import cluster

INSIDE = Path(__file__).with_name("inside.py").read_text()

# The tools hang or fail only if the product calls them, because the campaign itself uses the same tools.
BAD_TOOL = """#!/bin/bash
case $(cat /proc/$PPID/comm) in pcmk-kpatch|kpatch) %s ;; esac
exec /root/real-%s "$@"
"""
BAD_WAYS = {"hang": "exec sleep 3600", "fail": "exit 1", "half": "/root/real-%s \"$@\" | head -c 300; exit 0"}


def inside(stage, node: int, *words: str, timeout: float = 60):
    return stage.lab.on(node, ["python3", "-c", INSIDE, *words], timeout=timeout)


# Processes.

def kill(stage, node: int, process: str, signal: int = 9) -> None:
    inside(stage, node, "kill", process, str(signal))


def kill_operation(stage, node: int, action: str = "monitor") -> None:
    """Kills the agent during its next operation of that kind."""
    inside(stage, node, "strike", action, "150", timeout=180)


# Power and network.

def power_off(stage, node: int) -> None:
    stage.last_view = stage.lab.crm_mon()
    stage.power_lost = time.monotonic()
    stage.lab.crash(node)


def services_return(stage, node: int) -> None:
    """Law 10: all services that were active run on this node, although the other one is down. Records the time."""
    def runs(mon) -> bool:
        here = {resource.get("id").split(":")[0] for resource in mon.iter("resource")
                if any(place.get("name") == f"node{node}" for place in resource.iter("node"))}
        services = {name for name, (active, _) in stage.before.items() if active and name != cluster.FENCE_DEVICE}
        return services <= here and mon.find(f"nodes/node[@name='node{node}'][@standby='true']") is None
    if runs(stage.last_view):
        stage.outcome.wrong.append("no time was measured, because all services already ran on the node that stays")
        return
    stage.lab.wait_until("the services run again", lambda: runs(stage.lab.crm_mon()), 120, interval=0.2)
    stage.outcome.down_seconds = round(time.monotonic() - stage.power_lost, 1)


def boot(stage, node: int) -> None:
    if node not in stage.lab.running():
        stage.lab.boot(node)


def cut(stage, node: int) -> None:
    stage.lab.cut(node)
    stage.undo(f"mend {node}", lambda: stage.lab.mend(node))


def mend(stage, node: int) -> None:
    stage.undone(f"mend {node}")


# The cluster's software.

def stop_cluster(stage, node: int) -> None:
    stage.lab.on(node, "systemctl stop pacemaker corosync", timeout=180)
    stage.undo(f"start {node}", lambda: stage.lab.on(node, "systemctl start corosync pacemaker", timeout=120))


def start_cluster(stage, node: int) -> None:
    stage.undone(f"start {node}")


def break_tool(stage, node: int, tool: str, way: str = "hang") -> None:
    script = BAD_TOOL % (BAD_WAYS[way].replace("%s", tool), tool)
    stage.lab.on(node, f"cp -n /usr/sbin/{tool} /root/real-{tool}; cat > /root/bad-{tool}; chmod 755 /root/bad-{tool}; "
                       f"mount --bind /root/bad-{tool} /usr/sbin/{tool}", stdin=script)
    stage.undo(f"tool {tool} {node}", lambda: stage.lab.on(node, f"umount -l /usr/sbin/{tool}"))


def mend_tool(stage, node: int, tool: str) -> None:
    stage.undone(f"tool {tool} {node}")


# Disks.

def fill_disk(stage, node: int, folder: str) -> None:
    """Mounts a full disk on the folder, with the same files as before."""
    stage.lab.on(node, f"set -e; cp -a {folder} /run/small-disk; owner=$(stat -c '%u:%g %a' {folder}); mount -t tmpfs -o size=8m none {folder}; "
                       f"cp -a /run/small-disk/. {folder}/; chown ${{owner% *}} {folder}; chmod ${{owner#* }} {folder}; rm -r /run/small-disk; "
                       f"dd if=/dev/zero of={folder}/full bs=4k 2>/dev/null || true")
    # After a failed write, Pacemaker does not write the CIB to the disk any more until it is restarted.
    restart = "systemctl restart pacemaker" if folder == "/var/lib/pacemaker/cib" else ":"
    stage.undo(f"disk {folder} {node}", lambda: stage.lab.on(
        node, f"mountpoint -q {folder} || exit 0; rm -f {folder}/full; cp -a {folder} /run/small-disk; umount -l {folder}; "
              f"find {folder} -mindepth 1 -delete; cp -a /run/small-disk/. {folder}/; rm -r /run/small-disk; {restart}", timeout=240))


def free_disk(stage, node: int, folder: str) -> None:
    """Makes space on the same disk again."""
    stage.lab.on(node, f"rm -f {folder}/full")


def read_only(stage, node: int, folder: str) -> None:
    stage.lab.on(node, f"mount --bind {folder} {folder} && mount -o remount,bind,ro {folder}")
    stage.undo(f"writable {folder} {node}", lambda: stage.lab.on(node, f"! mountpoint -q {folder} || umount -l {folder}"))


def writable(stage, node: int, folder: str) -> None:
    stage.undone(f"writable {folder} {node}")


# The clock. Containers share the clock of this machine, and a test must not change it. So the programs of a node load a
# library that replaces clock_gettime and shows another time. Daemons that were started before keep the machine's clock.

CLOCK = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>
static long offset(void) {
    char text[32] = {0};
    int fd = open("/run/lab-clock", O_RDONLY | O_CLOEXEC);
    if (fd < 0) return 0;
    if (read(fd, text, sizeof text - 1) < 0) text[0] = 0;
    close(fd);
    return atol(text);
}
int clock_gettime(clockid_t id, struct timespec *to) {
    static int (*real)(clockid_t, struct timespec *);
    if (!real) real = dlsym(RTLD_NEXT, "clock_gettime");
    int result = real(id, to);
    if (result == 0 && id == CLOCK_REALTIME) to->tv_sec += offset();
    return result;
}
"""


def clock_ready(stage, node: int) -> None:
    """All programs that are started on that node from now on use the node's own clock."""
    stage.lab.install_library(node, "lab-clock.so", CLOCK)
    stage.lab.on(node, "echo /usr/lib/lab-clock.so > /etc/ld.so.preload")
    stage.undo(f"clock {node}", lambda: stage.lab.on(node, "rm -f /etc/ld.so.preload /run/lab-clock"))


def clock_step(stage, node: int, hours: float) -> None:
    stage.lab.on(node, f"echo {int(hours * 3600)} > /run/lab-clock.new; mv /run/lab-clock.new /run/lab-clock")


# What an administrator does.

def admin(stage, node: int, command: str) -> None:
    """Runs an administrator's command. Its changes to the configuration count as the administrator's settings."""
    with stage.laws.administrator():
        stage.lab.on(node, command.replace("RUNNING", f"node{stage.roles['running']}").replace("BYSTANDER", f"node{stage.roles['bystander']}"), timeout=180)


def keep_cib(stage, node: int, whole: bool = False) -> None:
    stage.kept_cib = stage.lab.on(node, ["cibadmin", "--query", *([] if whole else ["--scope", "configuration"])]).stdout


def push_cib(stage, node: int) -> None:
    """Restores the CIB that keep_cib() saved.

    Either only the configuration, like `pcs cluster cib-push --config`, which brings back the old token. Or the whole
    CIB, which also brings back every node's old standby. The cluster refuses a whole CIB with a lower version, so
    increase it."""
    text = re.sub(r'(<cib [^>]*admin_epoch=")(\d+)', lambda found: found[1] + str(int(found[2]) + 1), stage.kept_cib, count=1)
    scope = "" if "<status" in text else "--scope configuration"
    with stage.laws.administrator():
        stage.lab.on(node, f"cat > /root/old-cib.xml; cibadmin --replace {scope} --xml-file /root/old-cib.xml", stdin=text)


VOCABULARY = {word.__name__.replace("_", "-"): word for word in (
    kill, kill_operation, power_off, services_return,
    boot, cut, mend, stop_cluster, start_cluster, break_tool, mend_tool, fill_disk, free_disk,
    read_only, writable, clock_ready, clock_step, admin, keep_cib, push_cib)}


def carry_out(stage, step) -> None:
    nodes = stage.nodes_of(step.node)
    with ThreadPoolExecutor(len(nodes)) as together:
        for done in [together.submit(VOCABULARY[step.do], stage, node, **step.options) for node in nodes]:
            done.result()
