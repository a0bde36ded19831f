"""Drives a cluster of emulated machines with the product for the tests with real kernels."""

from __future__ import annotations

import json
import re
from types import SimpleNamespace
from typing import Optional

from kernlab import KernLab
from kernlab.inside import Inside
from kernlab.modules import KernelModules
from rollout import Rollout, after_fences

LAST_RUN = "/var/lib/pcmk-kpatch/last.json"


def workload(parameters: dict, monitor: str) -> str:
    """The XML of two primitives, a clone, and the agent. monitor: the interval of the agent's monitor."""
    def operations(name: str, monitor: str) -> str:
        return "<operations>" + "".join(
            f'<op id="{name}-{what}" name="{what}" interval="{interval}" timeout="90s"/>'
            for what, interval in (("start", "0s"), ("stop", "0s"), ("monitor", monitor))) + "</operations>"

    def dummy(name: str) -> str:
        return f'<primitive id="{name}" class="ocf" provider="pacemaker" type="Dummy">{operations(name, "60s")}</primitive>'

    values = "".join(f'<nvpair id="kpatch-{name}" name="{name}" value="{value}"/>' for name, value in parameters.items())
    interleaved = '<meta_attributes id="{0}-meta"><nvpair id="{0}-interleave" name="interleave" value="true"/></meta_attributes>'
    return (f'<resources>{dummy("db")}{dummy("mail")}'
            f'<clone id="logger-clone">{dummy("logger")}{interleaved.format("logger")}</clone>'
            f'<clone id="kpatch-clone"><primitive id="kpatch" class="ocf" provider="pcmk" type="kpatch">'
            f'<instance_attributes id="kpatch-parameters">{values}</instance_attributes>{operations("kpatch", monitor)}</primitive>'
            f'{interleaved.format("kpatch")}</clone></resources>')


class KernelRollout(Rollout):
    """Like Rollout, with real patches."""

    def __init__(self, lab: KernLab):
        super().__init__(lab)
        self.inside = {index: Inside(lab, index) for index in self.nodes}

    def define_at_once(self, monitor: str = "5s", **parameters: str) -> None:
        """Like define(), but writes the agent and a workload at once, because pcs is slow in emulated machines."""
        self.write_resources(monitor, **parameters)
        self.settle()
        self.resume()

    def write_resources(self, monitor: str = "5s", **parameters: str) -> None:
        """Writes the agent and a workload, and does not wait until they are started.

        A single node cannot be fenced, and its resources cannot move. The parameters allow that."""
        alone = {"gates": "fencing.disabled=off,survivable.quorum=off", "allow_stranded": "*"} if len(self.nodes) == 1 else {}
        cib = workload(after_fences({"gates": "", **alone, **parameters}), monitor)
        self.lab.on(1, ["cibadmin", "--modify", "--allow-create", "--scope", "resources", "--xml-pipe"], stdin=cib, timeout=120)

    def use_sbd(self) -> None:
        """Replaces the fence device by sbd with the watchdogs of the machines.

        With a short timeout, the watchdog resets an emulated machine that is only busy."""
        lab = self.lab
        for index in self.nodes:
            lab.on(index, "printf '%s\\n' SBD_PACEMAKER=yes SBD_STARTMODE=always SBD_WATCHDOG_DEV=/dev/watchdog SBD_WATCHDOG_TIMEOUT=120 "
                          ">>/etc/default/sbd && systemctl enable sbd", timeout=120)
            # pacemakerd kills a daemon that does not answer for ten seconds. Then the node is unclean, and sbd resets it.
            lab.on(index, "systemctl set-property pacemaker.service CPUWeight=10000", timeout=120)
        # The machines are slow, so Pacemaker would fence a node that has not joined yet.
        lab.on(1, ["crm_attribute", "--type", "crm_config", "--name", "startup-fencing", "--update", "false"], timeout=120)
        # Restart in this order, as pcs does. sbd starts and stops with corosync, and it resets a node with Pacemaker but
        # without quorum. A controller that finds stonith-watchdog-timeout but no sbd stops, so that property is set last.
        for action in ("stop pacemaker", "stop corosync", "start corosync", "start pacemaker"):
            for index in self.nodes:
                lab.on(index, f"systemctl {action}", timeout=300)
        lab.wait_until("all nodes are online again", lambda: all(lab.online(i) for i in self.nodes), 300)
        assert all(lab.on(i, ["systemctl", "is-active", "sbd"], check=False).ok for i in self.nodes)
        # Stop the fence device first. When stonith-watchdog-timeout is set, the fencer runs fence_watchdog. Before
        # Pacemaker 2.1.8, it loses the result of any action that ends meanwhile: see Pacemaker's commit ea77f7818f.
        lab.on(1, "cibadmin --delete --scope resources --xml-text '<primitive id=\"fencing\"/>'", timeout=120)
        self.settle()
        lab.on(1, "crm_attribute --type crm_config --name stonith-watchdog-timeout --update 300s && "
                  "crm_attribute --type crm_config --name startup-fencing --delete", timeout=120)
        self.settle()

    def delay_sbd_at_boot(self) -> None:
        """Delays the next start of sbd, and with it of Pacemaker, for longer than the cluster needs to fence a node.

        Otherwise a machine that crashed joins again before stonith-watchdog-timeout is over. It then learns that it was
        fenced, its Pacemaker stops, and sbd resets it a second time."""
        seconds = 330  # More than corosync's token (10 s) and consensus (12 s), and stonith-watchdog-timeout (300 s).
        for index in self.nodes:
            self.lab.on(index, f"""
                set -e
                echo SBD_DELAY_START={seconds} >>/etc/default/sbd
                mkdir -p /etc/systemd/system/sbd.service.d
                printf '[Service]\\nTimeoutStartSec=600\\n' >/etc/systemd/system/sbd.service.d/delay.conf
                sync""", timeout=120)

    def settle(self) -> None:
        """Waits until the agent is started on all nodes, and the cluster is idle."""
        self.lab.wait_until("the agent is started on all nodes", lambda: self.agents() == len(self.nodes), 240, interval=10)
        self.lab.wait_until("no worker is running", lambda: not any(self.working(i) for i in self.nodes), 120, interval=10)
        self.lab.wait_until("the cluster is idle", self.lab.idle, 120, interval=10)

    def change(self, **parameters: str) -> None:
        """Like `pcs resource update`, which is several times slower here. An empty value restores the default."""
        for name, value in after_fences(parameters).items():
            what = ["--set-parameter", name, "--parameter-value", value] if value else ["--delete-parameter", name]
            self.lab.on(1, ["crm_resource", "--resource", "kpatch", *what], timeout=240)

    def prefer(self, resources: dict) -> None:
        """resources: node → the resource that runs there whenever it can. Waits until they all do."""
        constraints = "".join(f'<rsc_location id="{name}-home" rsc="{name}" node="node{index}" score="INFINITY"/>' for index, name in resources.items())
        self.lab.on(1, ["cibadmin", "--modify", "--allow-create", "--scope", "constraints", "--xml-pipe"],
                    stdin=f"<constraints>{constraints}</constraints>", timeout=120)
        self.lab.wait_until("the resources run on their nodes",
                            lambda: all(self.where(name) == [f"node{index}"] for index, name in resources.items()) and self.lab.idle(), 240)

    def install(self, what: str, nodes: Optional[list] = None) -> None:
        """Installs this patch on the nodes, and removes all others."""
        name = self.inside[1].modules.name(what)
        self.module = SimpleNamespace(name=name, file_name=self.inside[1].modules.file(what).name)
        if nodes:
            self.name_next(nodes[0])
        for index in nodes or self.nodes:
            self.inside[index].install(what)

    def phase(self, index: int) -> str:
        return (self.status(index)["local_run"] or {"phase": "none"})["phase"]

    def working(self, index: int) -> bool:
        return self.lab.on(index, ["systemctl", "is-active", "--quiet", "pcmk-kpatch-run.service"], check=False).ok

    def last_run(self, index: int) -> Optional[dict]:
        """The last run that has ended on that node."""
        read = self.lab.on(index, ["cat", LAST_RUN], check=False)
        return json.loads(read.stdout) if read.ok else None

    def wait_ended(self, index: int, timeout: float = 240) -> dict:
        """Waits for the end of the first run on a node, and returns it. A new worker may be running already.

        A run that was refused, because the busy cluster was not idle in time, is tried again."""
        return self.lab.wait_until(f"the run on node{index} ended",
                                   lambda: (run := self.last_run(index)) and run["verdict"] != "refused" and run, timeout)


class RebootRollout(KernelRollout):
    """For machines with GRUB, which go from an old kernel to a new one."""

    def __init__(self, lab: KernLab):
        super().__init__(lab)
        self.old, self.new = lab.older_kernel, lab.modules.kernel

    def note_beginning(self) -> None:
        """Only what happens from now on counts."""
        self.console_before = {index: len(self.lab.console(index)) for index in self.nodes}
        self.fences_before = len(self.lab.fences())

    def running(self, index: int) -> str:
        return self.lab.on(index, ["uname", "-r"]).stdout.strip()

    def default(self, index: int) -> str:
        """The kernel of GRUB's saved entry."""
        variables = self.lab.on(index, ["grub-editenv", "-", "list"]).stdout
        return re.search(r"^saved_entry=.*>gnulinux-(.*)-advanced-", variables, re.M).group(1)

    def choose(self, kernel: str) -> None:
        """Makes a kernel the default on all nodes, as its installation can do."""
        for index in self.nodes:
            menu = self.lab.on(index, ["cat", "/boot/grub/grub.cfg"]).stdout
            disk = re.search(r"'gnulinux-advanced-([^']+)'", menu).group(1)
            self.lab.on(index, ["grub-set-default", f"gnulinux-advanced-{disk}>gnulinux-{kernel}-advanced-{disk}"])

    def start(self) -> None:
        """Makes the reboot into the new kernel due on all nodes."""
        # Without the hold, a node could reboot while one of these commands still runs on it.
        self.lab.on(1, ["pcmk-kpatch", "hold", "--all"], timeout=120)
        self.choose(self.new)
        # The agent may only notice the new default after an hour.
        for index in self.nodes:
            self.lab.on(index, ["pcmk-kpatch", "self-check"], timeout=300)
        self.lab.on(1, ["pcmk-kpatch", "hold", "--clear", "--all"], timeout=120)

    def patch_old_kernel(self, modules: KernelModules) -> None:
        """Rolls out a live patch for the old kernel, which has none yet."""
        patch = modules.file("first")
        self.module = SimpleNamespace(name=modules.name("first"), file_name=patch.name)
        for index in self.nodes:
            self.lab.put(index, patch, f"/usr/lib/kpatch/{self.old}/{patch.name}")
        self.wait_done(1800)
        assert [self.running(i) for i in self.nodes] == [self.old] * len(self.nodes)

    def start_only(self, index: int) -> None:
        """All nodes have the new kernel, but only this one may be rebooted."""
        for other in self.nodes:
            if other != index:
                self.lab.on(1, ["pcmk-kpatch", "hold", f"node{other}"], timeout=120)
        self.start()

    def allow_others(self, index: int) -> None:
        """After start_only(): the other nodes are due, too. Only the token makes them wait now."""
        for other in self.nodes:
            if other != index:
                self.lab.on(1, ["pcmk-kpatch", "hold", "--clear", f"node{other}"], timeout=120)

    def was_shut_down(self, index: int) -> bool:
        """True if the node's previous boot ended with a complete shutdown. If sbd resets a node, there is none."""
        return self.lab.on(index, "journalctl --boot=-1 --no-pager | grep 'Reached target .*Reboot'", check=False, timeout=120).ok

    def wait_console(self, index: int, text: str, timeout: float = 900) -> None:
        self.lab.wait_until(f"the console shows {text!r}", lambda: text in self.lab.console(index)[self.console_before[index]:], timeout)

    def wait_in_service(self) -> None:
        self.lab.wait_until("all nodes are back in service",
                            lambda: self.in_standby() == [] and self.active()["logger"][0] == len(self.nodes), 900)

    def is_done(self) -> bool:
        return all(self.running(i) == self.new and self.patched(i) for i in self.nodes) and self.token() == "free"

    def fenced(self) -> list:
        return [fence["target"] for fence in self.lab.fences()[self.fences_before:]]
