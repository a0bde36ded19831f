"""Drives a cluster with the product for the tests: one rollout after another, each with a newer patch."""

from __future__ import annotations

import json
import re
import threading
import time
from xml.etree import ElementTree

from campaign import inside
from nodelab import Lab
from nodelab.errors import LabError

TOKEN_PATH = "//crm_config/cluster_property_set[@id='pcmk-kpatch-properties']/nvpair[@id='pcmk-kpatch-token']"
NO_SUCH_OBJECT = 105

# Succeeds if the newest patch that is installed on the node is in force in its kernel.
NEWEST_IN_FORCE = """
name=$(find /usr/lib/kpatch /var/lib/kpatch -name '*.ko' -printf '%f\\n' 2>/dev/null | sort --version-sort | tail -n 1)
name=${name%.ko}
[ "$(cat /sys/kernel/livepatch/${name//-/_}/{enabled,transition} | xargs)" = "1 0" ]
"""


def after_fences(parameters: dict) -> dict:
    """The parameters. If `gates` is one of them, its value also allows a run right after a fence, because tests fence
    nodes all the time."""
    return {name: ",".join(filter(None, [value, "fencing.recent=off"])) if name == "gates" else value for name, value in parameters.items()}


class Rollout:
    """The product on a lab's cluster."""

    def __init__(self, lab: Lab):
        self.lab = lab
        self.nodes = list(range(1, lab.node_count + 1))
        self._serial = 0
        self.module = None
        # The parameters that the agent has. None until it is defined.
        self._parameters = None

    # The administrator's actions.

    def define(self, **parameters: str) -> None:
        """Defines the agent as the README says, but with a short monitor interval, so that tests need not wait."""
        options = [f"{name}={value}" for name, value in after_fences({"gates": "", **parameters}).items()]
        self.lab.on(1, ["pcs", "resource", "create", "kpatch", "ocf:pcmk:kpatch", *options,
                        "op", "monitor", "interval=5s", "timeout=60s", "clone", "interleave=true"], timeout=120)
        self._parameters = parameters
        self.lab.wait_until("the agent is started on all nodes", lambda: self.agents() == self.lab.machine_count)
        self.resume()

    def change(self, **parameters: str) -> None:
        """Changes parameters of the agent. The cluster restarts it for that. An empty value restores the default."""
        self.lab.on(1, ["pcs", "resource", "update", "kpatch", *(f"{name}={value}" for name, value in after_fences(parameters).items())], timeout=120)
        self._parameters = {name: value for name, value in {**(self._parameters or {}), **parameters}.items() if value}
        self.lab.wait_until("the agent is started on all nodes again", lambda: self.lab.idle() and self.agents(busy=True) == self.lab.machine_count, 120)

    def use(self, **parameters: str) -> None:
        """Defines or changes the agent, so that it has these parameters, and the defaults of all others."""
        if self._parameters is None:
            self.define(**parameters)
        elif self._parameters != parameters:
            self.change(**{**dict.fromkeys(self._parameters, ""), **parameters})

    def install_patch(self, nodes: list | None = None, **how):
        """Installs a patch on the nodes that is newer than all earlier ones."""
        if nodes:
            self.name_next(nodes[0])
        self.module = self.lab.module(f"kpatch-5_14_0-362_8_1-1-{self.next_number()}.ko", nodes=nodes, **how)
        return self.module

    def name_next(self, index: int) -> None:
        """Lets that node begin the next rollout. Otherwise it waits half an hour until the others have the patch, too."""
        if self.token() == "free":
            self.lab.on(self.lab.running()[0], ["cibadmin", "--modify", "--xpath", TOKEN_PATH, "--xml-text",
                                                f'<nvpair id="pcmk-kpatch-token" value="free next=node{index}"/>'])

    def next_number(self) -> int:
        """A release number for a patch that is newer than all earlier ones."""
        self._serial += 1
        return self._serial

    def take_back(self, index: int, good) -> None:
        """Removes the newest patch from the only node that has it. The patch before it is the newest again."""
        self._uninstall(index)
        self.module = good

    def _uninstall(self, index: int) -> None:
        self.lab.on(index, f"rm -f /usr/lib/kpatch/*/{self.module.file_name}")

    def resume(self) -> str:
        return self.lab.on(1, ["pcmk-kpatch", "resume"]).stdout

    # What can be observed.

    def status(self, index: int = 1) -> dict:
        result = self.lab.on(index, ["pcmk-kpatch", "status", "--json"], check=False)
        # With exit code 1, it still answers if only the state of another node is unknown.
        if result.exit_code not in (0, 2) and not result.stdout.startswith("{"):
            raise LabError(f"node{index}: status: exit code {result.exit_code}: {result.stderr}")
        return json.loads(result.stdout)

    def check(self, index: int = 1) -> tuple:
        """The exit code of `check`, and its findings by their ids."""
        shown = self.lab.on(index, ["pcmk-kpatch", "check", "--json"], check=False, timeout=180)
        assert shown.exit_code in (0, 1, 2), shown.stderr
        report = json.loads(shown.stdout)
        assert shown.exit_code == {"ready": 0, "errors": 2, "warnings": 0}[report["outcome"]]
        return shown.exit_code, {finding["id"]: finding for finding in report["findings"]}

    def phase(self, index: int) -> str:
        """The phase in the node's journal, or "none". `status` would start ten processes for each look."""
        return inside.phase(str(self.lab.view(index)))

    def output(self, index: int) -> str:
        """What `status` shows of the output of your programs on that node, in one line."""
        shown = self.lab.on(index, ["pcmk-kpatch", "status"], check=False).stdout
        return " ".join(" ".join(re.findall(r"^Output .*(?:\n {9}.*)*", shown, re.M)).split())

    def token(self) -> str:
        """The token's text, read without the product. If it is free, without the name of the next node. Empty if there is none."""
        for index in self.lab.running():
            result = self.lab.on(index, ["cibadmin", "--query", "--xpath", TOKEN_PATH], check=False, timeout=30)
            if result.exit_code == NO_SUCH_OBJECT:
                return ""
            if result.ok:
                return re.sub("^free next=.*", "free", re.search(r'value="([^"]*)"', result.stdout).group(1))
        raise LabError("no node returns the token")

    def agents(self, busy: bool = False) -> int:
        """The number of nodes on which the agent is started.

        crm_mon shows an agent as "pending" if its monitor returns 190. With `busy`, these count, too."""
        return sum(r.get("id", "").startswith("kpatch") and r.get("role") == "Started" and (busy or r.get("pending") is None)
                   for r in self.lab.crm_mon().iter("resource"))

    def patched(self, index: int) -> bool:
        """True if the newest patch is in force in the node's kernel."""
        folder = f"/sys/kernel/livepatch/{self.module.name}"
        return self.lab.on(index, f"cat {folder}/enabled {folder}/transition", check=False).stdout.split() == ["1", "0"]

    def in_standby(self) -> list:
        return [n.get("name") for n in self.lab.crm_mon().findall("nodes/node") if n.get("standby") == "true"]

    def where(self, name: str) -> list:
        """The nodes on which a resource is active."""
        return [node.get("name") for resource in self.lab.crm_mon().iter("resource") if resource.get("id") == name for node in resource.iter("node")]

    def active(self) -> dict:
        """For each resource, how many instances are active in the cluster, and how many are promoted."""
        levels: dict = {}
        for resource in self.lab.crm_mon().iter("resource"):
            level = levels.setdefault(resource.get("id").split(":")[0], [0, 0])
            level[0] += resource.get("active") == "true"
            level[1] += resource.get("role") in ("Promoted", "Master")
        return levels

    def insertions(self, index: int) -> int:
        """How often the newest patch was passed to the node's kernel."""
        return sum(self.module.file_name in " ".join(call.get("argv", [])) for call in self.lab.kernel_calls(index, "insmod"))

    def monitor_result(self, index: int) -> int:
        """The exit code of the agent's monitor on that node, called as Pacemaker does it.

        It gets the parameters that the agent has. The agent would write down others for the worker. Without an interval, it
        would be a probe."""
        return self.lab.on(index, """
            while read -r line; do export "OCF_RESKEY_$line"; done </run/pcmk-kpatch/parameters
            export OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=kpatch PCMK_service=pacemaker-execd OCF_RESKEY_CRM_meta_interval=5000
            exec /usr/lib/ocf/resource.d/pcmk/kpatch monitor""", check=False).exit_code

    def journal(self, index: int) -> str:
        return self.lab.on(index, ["journalctl", "-b", "--no-pager", "-o", "cat", "-u", "pcmk-kpatch*"]).stdout

    # Waiting.

    def wait_token(self, start: str, timeout: float = 180) -> str:
        return self.lab.wait_until(f"the token says {start}", lambda: (t := self.token()).startswith(start) and t, timeout)

    def wait_phase(self, index: int, *phases: str, timeout: float = 120) -> str:
        return self.lab.wait_until(f"node{index} is in phase {' or '.join(phases)}",
                                   lambda: (phase := self.phase(index)) in phases and phase, timeout, interval=0.1)

    def wait_holder_in(self, phase: str, timeout: float = 300) -> int:
        """Waits until the node that holds the token is in that phase, and returns the node.

        That may not be the first node that had the token, because a run is refused if the cluster is not idle in time."""
        def holder():
            found = re.match(r"held node=node(\d+)", self.token())
            return found and self.phase(int(found[1])) == phase and int(found[1])
        return self.lab.wait_until(f"the node with the token is in phase {phase}", holder, timeout)

    def wait_done(self, timeout: float = 240) -> None:
        """Waits until every node is patched and back in service, and the token is free."""
        self.lab.wait_until(
            "every node is patched and the token free",
            lambda: all(self.patched(i) for i in self.nodes) and self.token() == "free" and not self.in_standby(), timeout)
        self.lab.wait_until("the cluster is idle", self.lab.idle)

    def wait_stopped(self, timeout: float = 120) -> None:
        """Waits until the agent is stopped on all nodes, including those with a run, and the cluster is idle."""
        self.lab.wait_until("the agent is stopped on all nodes", lambda: self.agents(busy=True) == 0 and self.lab.idle(), timeout)

    def heal(self) -> None:
        """Repairs the cluster for the next test: all nodes are online, no patch is due, and the cluster is idle."""
        for index in self.nodes:
            self.lab.kernel_reset(index)
        self.lab.wait_until("all nodes are online", lambda: all(self.lab.online(i) for i in self.nodes), 240)
        self._clear_quarantine()
        self.lab.wait_until("no patch is due, and the token is free", self._is_settled, 240)
        self.lab.wait_until("the cluster is idle", self.lab.idle)

    def _is_settled(self) -> bool:
        """True if no patch is due. If the rollout is halted, it continues, but the nodes that still wait for the newest
        patch lose it: that is faster than to load it. A node that crashed may halt the rollout long after it is online."""
        token = self.token()
        if token.startswith("parked"):
            self.lab.on(int(re.search(r"node=node(\d+)", token)[1]), ["pcmk-kpatch", "abort"], timeout=120)
        if token.startswith("halted"):
            self._clear_quarantine()
            for index in self.nodes:
                if not self.patched(index):
                    self._uninstall(index)
            self.resume()
        return self.token() == "free" and not self.in_standby() and all(
            self.lab.on(i, NEWEST_IN_FORCE, check=False).ok for i in self.nodes)

    def _clear_quarantine(self) -> None:
        for index in self.nodes:
            self.lab.on(index, ["pcmk-kpatch", "quarantine", "--clear"])


class Observer:
    """Watches the cluster during a test without the product, and records every violation of a law."""

    def __init__(self, rollout: Rollout, interval: float = 0.1):
        self._rollout = rollout
        self._interval = interval
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._watch, daemon=True)
        self._newest = (0, 0)
        self.polls = 0
        self.holders: list = []
        self.violations: list = []

    def __enter__(self) -> "Observer":
        self._thread.start()
        return self

    def __exit__(self, failure, *_) -> None:
        self._stop.set()
        self._thread.join(timeout=60)
        assert failure or self.polls, "the observer saw nothing"

    def _watch(self) -> None:
        while not self._stop.wait(self._interval):
            try:
                self._look()
            except (LabError, ElementTree.ParseError, IndexError, OSError):
                continue  # no node answers at the moment, or its processes are just ending
            except Exception as error:  # the test must fail, because nothing watches the laws any more
                self.violations.append(f"the observer failed: {type(error).__name__}: {error}")
                return

    def _look(self) -> None:
        # One document has the token and every standby from the same moment.
        index = self._rollout.lab.running()[0]
        cib = ElementTree.fromstring(self._rollout.lab.on(index, ["cibadmin", "--query"], timeout=20).stdout)
        # A node that starts has the old CIB of its disk.
        epoch = (int(cib.get("admin_epoch")), int(cib.get("epoch")))
        if epoch < self._newest:
            return
        self._newest = epoch
        found = cib.find(".//nvpair[@id='pcmk-kpatch-token']")
        token = "" if found is None else found.get("value")
        ours = [node.get("uname") for node in cib.iterfind("configuration/nodes/node")
                if node.find(".//nvpair[@name='standby'][@value='y']") is not None]
        self.polls += 1
        holder = re.match(r"(?:held|parked) node=(\S+)", token)
        if holder and (not self.holders or self.holders[-1] != holder.group(1)):
            self.holders.append(holder.group(1))
        for node in ours:
            if not holder or holder.group(1) != node:
                self.violations.append(f"{time.strftime('%T')} {node} is in our standby while the token says: {token}")
