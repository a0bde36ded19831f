"""A patch or an update that is harmless until the service db runs with it, and a cluster that meets it."""

from __future__ import annotations

import re
from contextlib import contextmanager

from clusters import brought_up
from nodelab import Lab
from rollout import Rollout
from updates import SignedRepository, Updates

# It is shorter than the interval of db's monitor.
SOAK = "20s"
# It is longer than the soak, like the default. So a node waits for the trial in service.
PROBATION = "30s"
STATE = "/run/db.state"
NOTICES = "/var/log/notices"

# What happens after db has run with the change for eight seconds.
PANIC, WARN, DIE = "/usr/lib/lab-kernel/trouble panic", "/usr/lib/lab-kernel/trouble warn", f"rm {STATE}"
HANG = f"touch {STATE}.hangs"

# From then on, no monitor of db ends, until db is stopped.
LET_HANG = f"""sed -i '1a \\
case $1:$OCF_RESOURCE_INSTANCE in monitor:db) while [ -e {STATE}.hangs ]; do sleep 1; done ;; stop:db) rm -f {STATE}.hangs ;; esac
' /usr/lib/ocf/resource.d/pacemaker/Dummy"""

STRIKES = f"""#!/bin/sh
seconds=0
while sleep 1; do
    if [ -f {STATE} ] && CONDITION; then seconds=$((seconds + 1)); else seconds=0; fi
    [ $seconds != 8 ] || {{ date >>/var/log/harm; HARM; }}
done
"""

# The agent cannot create its file through this link.
PREVENTS_START = f"""#!/bin/sh
trap '[ ! -L {STATE} ] || rm {STATE}; exit' TERM
while sleep 0.2; do
    [ -e {STATE} ] || ! CONDITION || ln -sf /nowhere/db {STATE}
done
"""

UNIT = """[Service]
ExecStart=/usr/local/sbin/bad-change
[Install]
WantedBy=multi-user.target
"""


class BadChanges(Updates):
    """The nodes have the package app, and write their notices to a file."""

    def define(self, **parameters: str) -> None:
        self.rollout.use(**{"soak": SOAK, "probation": PROBATION, "notify": "/usr/local/sbin/notify", **parameters})

    def place(self, **nodes: int) -> None:
        """The services stay there without a constraint, because they are sticky."""
        for name, index in nodes.items():
            self.lab.on(1, ["crm_resource", "--move", "--resource", name, "--node", f"node{index}"], check=False)
        self.lab.wait_until("the services are in place", lambda: all(self.runs_on(name) == index for name, index in nodes.items()) and self.lab.idle())
        for name in nodes:
            self.lab.on(1, ["crm_resource", "--clear", "--resource", name])
        self.lab.wait_until("the cluster is idle", self.lab.idle)

    def runs_on(self, name: str):
        nodes = self.rollout.where("web" if name == "site" else name)
        return int(nodes[0][4:]) if len(nodes) == 1 else None

    def bad_patch(self, harm: str):
        name = f"kpatch_5_14_0_362_8_1_1_{self.rollout.next_number() + 1}"
        self.arm(STRIKES.replace("HARM", harm), f"grep -qsx 1 /sys/kernel/livepatch/{name}/enabled")
        assert self.install_patch().name == name

    def bad_update(self, version: int, script: str) -> None:
        self.arm(script, f"[ -d /usr/share/lab/app-{version}-1 ]")
        self.offer(app=version)
        assert self.request("--yes", index=self.rollout.nodes[-1]).ok

    def arm(self, script: str, condition: str) -> None:
        for index in self.rollout.nodes:
            self.lab.on(index, "cat >/usr/local/sbin/bad-change && chmod 755 /usr/local/sbin/bad-change && rm -f /var/log/harm && "
                        "systemctl enable bad-change && systemctl restart bad-change", stdin=script.replace("CONDITION", condition))

    def paste_to_do(self, index: int) -> str:
        """Pastes each command of To do into a terminal, and answers its question. Returns all that they have shown."""
        to_do = re.search(r"^To do .*(\n {9}.*)*", self.text(index).stdout, re.M)[0].replace("To do", "     ", 1).replace("\\\n", "")
        shown = "".join(self.lab.on(index, ["env", "PAGER=cat", "script", "--quiet", "--return", "--command", command, "/dev/null"],
                                    stdin="y\n", timeout=600).stdout for command in re.findall(r"^ {11}(\S.*)", to_do, re.M))
        print(shown)
        return " ".join(shown.split())

    def wait_whole(self) -> None:
        """Waits until all nodes are in service, and none of them has anything for you to do."""
        self.wait_done()
        self.lab.wait_until("status says that all is well",
                            lambda: all(self.lab.on(index, ["pcmk-kpatch", "status"], check=False).ok for index in self.rollout.nodes))
        assert all(self.runs_on(name) for name in ("site", "mail", "db"))

    def harmed(self) -> list:
        return [index for index in self.rollout.nodes if (self.lab.disk(index) / "var/log/harm").exists()]

    def notices(self, index: int) -> str:
        return self.lab.on(index, ["cat", NOTICES], check=False).stdout

    def text(self, index: int):
        result = self.lab.on(index, ["pcmk-kpatch", "status"], check=False)
        print(result.stdout)
        return result

    def wait_parked(self) -> int:
        """Waits until a node is parked and empty, and returns it."""
        name = self.rollout.wait_token("parked", 600).split()[1].removeprefix("node=")
        self.lab.wait_until("its services have left", lambda: self.rollout.in_standby() == [name] and self.lab.idle()
                            and "To do: " in self.told(int(name[4:])))
        assert "#kpatch_" not in self.lab.on(1, ["cibadmin", "--query", "--scope", "status"]).stdout
        return int(name[4:])

    def fenced(self, since: float) -> list:
        return [fence["target"] for fence in self.lab.fences() if fence["epoch"] >= since]

    def heal(self) -> None:
        """Makes the change harmless, withdraws it, and returns all nodes to service."""
        lab, rollout = self.lab, self.rollout
        for index in rollout.nodes:
            lab.on(index, "systemctl disable --now bad-change; rm -f /usr/lib/kpatch/*/*.ko /var/lib/kpatch/*/*.ko")
        lab.on(1, ["pcmk-kpatch", "update", "--cancel"], check=False)
        lab.on(1, ["crm_resource", "--cleanup", "--resource", "db"])
        if (token := rollout.token()).startswith("parked"):
            lab.on(int(token.split()[1].removeprefix("node=node")), ["pcmk-kpatch", "abort"], timeout=120)
        for index in rollout.nodes:
            lab.on(index, ["pcmk-kpatch", "quarantine", "--clear"])
        rollout.resume()
        lab.wait_until("all nodes are in service", lambda: rollout.agents(busy=True) == len(rollout.nodes) and lab.idle())


@contextmanager
def prepared(lab: Lab):
    repository = SignedRepository()
    changes = BadChanges(Rollout(lab), repository)
    changes.prepare(repository.program("app", 1))
    for index in changes.rollout.nodes:
        lab.on(index, "cat >/etc/systemd/system/bad-change.service", stdin=UNIT)
        lab.on(index, "cat >/usr/local/sbin/notify && chmod 755 /usr/local/sbin/notify",
               stdin=f'#!/bin/sh\necho "$(date +%s) $PCMK_KPATCH_EVENT $PCMK_KPATCH_WHY" >>{NOTICES}\n')
    yield changes
    repository.remove()


@contextmanager
def cluster(nodes: int, **options):
    with brought_up(nodes=nodes, **options) as lab, prepared(lab) as changes:
        for index in changes.rollout.nodes:
            lab.on(index, LET_HANG)
        lab.on(1, ["pcs", "resource", "update", "db", f"state={STATE}"])
        yield changes
