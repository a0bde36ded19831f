"""Two nodes with a real database, its replica and its address, and a client that writes all the time."""

from __future__ import annotations

import itertools
import subprocess
import tempfile
import time
from abc import ABC, abstractmethod
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from bad_changes import BadChanges, prepared
from clusters import brought_up
from nodelab import Lab
from nodelab.network import SERVICE_ADDRESS, SUBNET, Network, address
from nodelab.places import SOURCE
from nodelab.rootfs import Tree, node_tree

PG_FOLDER = "/var/lib/postgresql"
PG_DATA = f"{PG_FOLDER}/data"
PG_HOOK = "/usr/share/pcmk-kpatch/hooks/pgsql"

# In Debian 12, the agents set a score with "crm_attribute -p -v -INFINITY". Pacemaker 2.1.5 takes that for "-N FINITY".
PG_PREPARE = f"""
set -e
systemctl disable --quiet --now postgresql
install -d -o postgres -m 700 {PG_FOLDER}/tmp {PG_DATA}
ln -sfn /usr/lib/postgresql/*/bin /opt/postgresql
sed -i 's/crm_attribute -p \\$@/crm_attribute $@ -p/' /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs
"""

# $1 has more lines for postgresql.conf.
PG_FIRST = f"""
set -e
as() {{ su postgres -c "$*"; }}
as /opt/postgresql/initdb -D {PG_DATA} --auth=trust >/dev/null
printf '%s\\n' "listen_addresses = '*'" "$1" >>{PG_DATA}/postgresql.conf
echo "host all,replication all {SUBNET}.0/24 trust" >>{PG_DATA}/pg_hba.conf
as /opt/postgresql/pg_ctl -D {PG_DATA} -w start >/dev/null
as "psql -qc 'create table entries (number int)'"
"""

# $1 has the options for the order of the address. Then come the agent of the database and its parameters.
RESOURCES = f"""
set -e
cd /root
pcs cluster cib new.xml
cp new.xml old.xml
times="op start timeout=90s op stop timeout=90s"
pcs -f new.xml resource create data "${{@:2}}" $times op promote timeout=90s op demote timeout=90s op notify timeout=90s \\
    op monitor interval=10s timeout=60s op monitor interval=5s timeout=60s role=Promoted promotable notify=true
pcs -f new.xml resource create address ocf:heartbeat:IPaddr2 ip={SERVICE_ADDRESS} cidr_netmask=24 $times op monitor interval=10s timeout=60s
pcs -f new.xml constraint colocation add address with Promoted data-clone
pcs -f new.xml constraint order promote data-clone then start address $1
[ -z "$1" ] || pcs -f new.xml constraint order demote data-clone then stop address $1 kind=Optional
pcs cluster cib-push new.xml diff-against=old.xml
"""


def postgresql_tree(release: str) -> Tree:
    return Tree(f"postgresql-{release}", release, ("postgresql",), parent=node_tree(release))


def databases_tree(release: str) -> Tree:
    return Tree(f"databases-{release}", release, ("mariadb-server", "redis-server"), parent=node_tree(release))


def create_postgresql(lab: Lab, settings: str) -> None:
    """Gives both nodes the same stopped server, with the table `entries`."""
    for index in (1, 2):
        lab.on(index, PG_PREPARE)
    lab.on(1, ["bash", "-c", PG_FIRST, "first", settings], timeout=120)
    lab.on(2, ["su", "postgres", "-c", f"pg_basebackup -h {address(1)} -D {PG_DATA}"], timeout=120)
    lab.on(1, ["su", "postgres", "-c", f"/opt/postgresql/pg_ctl -D {PG_DATA} -w stop"], timeout=120)


class Database(ABC):
    """The resource `data`, and the resource `address` beside its primary."""

    # Its name for the program `writer`, and the parameters that our agent needs for it.
    name: str
    parameters: dict = {}

    def __init__(self, changes: BadChanges):
        self.changes, self.rollout, self.lab = changes, changes.rollout, changes.lab

    @abstractmethod
    def create(self) -> None:
        """Prepares both servers, and defines the resources."""

    @abstractmethod
    def numbers(self, index: int) -> set:
        """What the server on that node has of all writes."""

    @abstractmethod
    def replicates(self, index: int) -> bool:
        """True if that node has a replica that follows the primary, and that its agent would promote."""

    def define(self, **parameters: str) -> None:
        self.rollout.use(notify="/usr/local/sbin/notify", **self.parameters, **parameters)

    def primary(self):
        """The index of the node with the primary, or None."""
        found = self.lab.crm_mon().find(".//resource[@id='data'][@role='Promoted']/node")
        return None if found is None else int(found.get("name")[-1])

    def wait_for_primary(self) -> int:
        """A node that has just booted knows of none."""
        return self.lab.wait_until("there is a primary", self.primary)

    def promotions(self, since: float) -> int:
        log = ["journalctl", "--identifier=pacemaker-controld", f"--since=@{since:.6f}"]
        return sum(self.lab.on(index, log).stdout.count("Result of promote operation for data ") for index in (1, 2))

    def wait_until_whole(self) -> int:
        """Waits for a primary with a replica, and returns the node of the primary."""
        return self.lab.wait_until("the primary has a replica", lambda: (p := self.primary()) and self.replicates(3 - p) and self.lab.idle() and p, 240)


class PostgreSql(Database):
    name = "postgresql"
    parameters = {"hook": PG_HOOK}
    tree = staticmethod(postgresql_tree)

    def create(self) -> None:
        create_postgresql(self.lab, "wal_keep_size = '1GB'")
        agent = ["ocf:heartbeat:pgsql", "pgctl=/opt/postgresql/pg_ctl", f"pgdata={PG_DATA}", f"tmpdir={PG_FOLDER}/tmp",
                 "rep_mode=sync", "node_list=node1 node2", f"master_ip={SERVICE_ADDRESS}"]
        # The address stays until the primary has stopped, because the replica gets the last records through it.
        self.lab.on(1, ["bash", "-c", RESOURCES, "resources", "symmetrical=false", *agent], timeout=300)

    def ask(self, index: int, sql: str) -> str:
        return self.lab.on(index, ["su", "-", "postgres", "-c", f'psql -Atqc "{sql}"']).stdout.strip()

    def numbers(self, index: int) -> set:
        return set(map(int, self.ask(index, "select number from entries").split()))

    def replicates(self, index: int) -> bool:
        values = {pair.get("name"): pair.get("value") for pair in self.lab.crm_mon().iterfind(f"node_attributes/node[@name='node{index}']/attribute")}
        return (values.get("data-status"), values.get("master-data")) == ("HS:sync", "100")


class Redis(Database):
    name = "redis"
    tree = staticmethod(databases_tree)

    def create(self) -> None:
        for index in (1, 2):
            self.lab.on(index, "systemctl disable --quiet --now redis-server mariadb mariadb.socket", timeout=180)
            # A server that has crashed still has all that it has acknowledged.
            self.lab.on(index, "cat >>/etc/redis/redis.conf", stdin="bind 0.0.0.0\nprotected-mode no\nappendonly yes\nappendfsync always\n")
        self.lab.on(1, ["bash", "-c", RESOURCES, "resources", "", "ocf:heartbeat:redis"], timeout=300)

    def numbers(self, index: int) -> set:
        return set(map(int, self.lab.on(index, "redis-cli -e lrange entries 0 -1").stdout.split()))

    def replicates(self, index: int) -> bool:
        return "master_link_status:up" in self.lab.on(index, "redis-cli info replication", check=False).stdout


@contextmanager
def cluster(kind: type):
    with brought_up(nodes=2, resources=False, tree=kind.tree) as lab, prepared(lab) as changes:
        database = kind(changes)
        database.create()
        database.wait_until_whole()
        yield database


@dataclass(frozen=True)
class Writes:
    """What a client has seen: when each number was acknowledged, and which of them the primary does not have."""

    times: dict
    lost: list

    @property
    def longest_gap(self) -> float:
        return max(later - earlier for earlier, later in itertools.pairwise(self.times.values()))

    def __str__(self) -> str:
        return f"{len(self.lost)} of {len(self.times)} acknowledged writes were lost. The longest gap was {self.longest_gap:.1f} s"


class Client:
    """Runs the program `writer` on the lab's switch. It writes through the address of the database."""

    _firsts = itertools.count(1_000_000, 1_000_000)

    def __init__(self, database: Database):
        self.lab, self._database = database.lab, database

    def __enter__(self) -> Client:
        self._log = tempfile.NamedTemporaryFile()
        command = [*Network(self.lab.name).connect_client(), SOURCE / "writer", self._database.name, SERVICE_ADDRESS, str(next(self._firsts))]
        self._process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=self._log)
        return self

    def __exit__(self, *_) -> None:
        self._stop()
        self._log.close()

    def _stop(self) -> None:
        self._process.kill()
        self._process.wait()

    def acknowledged(self, since: float = 0) -> dict:
        """For each number, when it was acknowledged."""
        lines = (line.split() for line in Path(self._log.name).read_text().split("\n")[:-1])
        return {int(number): float(at) for number, at in lines if float(at) > since}

    def wait_for_writes(self, count: int = 20, timeout: float = 120) -> None:
        began = time.time()
        self.lab.wait_until("the database takes writes", lambda: len(self.acknowledged(began)) >= count, timeout)

    def finish(self) -> Writes:
        """Stops when the database takes writes, so that no gap is left out. Prints the result."""
        self.wait_for_writes()
        self._stop()
        times = self.acknowledged()
        writes = Writes(times, sorted(times.keys() - self._database.numbers(self._database.wait_for_primary())))
        print(f"{self._database.name}: {writes}")
        return writes
