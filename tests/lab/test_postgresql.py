"""Two nodes with a real PostgreSQL and streaming replication, run by ocf:heartbeat:pgsql. A rollout must not stop the
primary before the replica has all of its data, and our hook only lets an old primary return that has not diverged."""

import os
import re

import pytest

from nodelab import Lab, held
from nodelab.network import SUBNET, address
from nodelab.rootfs import Tree, node_tree
from rollout import Rollout

FOLDER = "/var/lib/postgresql"
DATA, LOCK = f"{FOLDER}/data", f"{FOLDER}/tmp/PGSQL.lock"

# In Debian 12, the agents set a score with "crm_attribute -p -v -INFINITY". Pacemaker 2.1.5 takes that for "-N FINITY".
PREPARE = f"""
set -e
systemctl disable --quiet --now postgresql
install -d -o postgres -m 700 {FOLDER}/tmp {DATA}
ln -sfn /usr/lib/postgresql/*/bin /opt/postgresql
sed -i 's/crm_attribute -p \\$@/crm_attribute $@ -p/' /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs
"""

FIRST = f"""
set -e
as() {{ su postgres -c "$*"; }}
as /opt/postgresql/initdb -D {DATA} --auth=trust >/dev/null
echo "listen_addresses = '*'" >>{DATA}/postgresql.conf
echo "host all,replication all {SUBNET}.0/24 trust" >>{DATA}/pg_hba.conf
as /opt/postgresql/pg_ctl -D {DATA} -w start >/dev/null
as "psql -qc 'create table entries (number int)'"
"""

# The nodes may not add a service address. So the replica tries both servers, and takes the primary.
CLUSTER = f"""
times="op start timeout=90s op stop timeout=90s op promote timeout=90s op demote timeout=90s op notify timeout=90s"
pcs resource create pg ocf:heartbeat:pgsql pgctl=/opt/postgresql/pg_ctl pgdata={DATA} tmpdir={FOLDER}/tmp \\
    rep_mode=async node_list="node1 node2" master_ip={address(1)},{address(2)} \\
    primary_conninfo_opt=target_session_attrs=primary $times \\
    op monitor interval=4s timeout=60s op monitor interval=3s timeout=60s role=Promoted promotable notify=true
"""


HOOK = "/usr/share/pcmk-kpatch/hooks/pgsql"

# Writes to whichever server is the primary, and notes each number that was committed.
WRITER = f"""
number=1000000
while sleep 0.1; do
    number=$((number + 1))
    psql -q "host={address(1)},{address(2)} user=postgres target_session_attrs=primary connect_timeout=2" \\
        -c "insert into entries values ($number)" 2>/dev/null && echo $number >>/var/log/committed
done
"""


class Database:
    """The two PostgreSQL servers."""

    def __init__(self, lab: Lab):
        self.lab = lab

    def ask(self, index: int, sql: str) -> str:
        return self.lab.on(index, ["su", "postgres", "-c", f'psql -Atqc "{sql}"'], check=False).stdout.strip()

    def primary(self):
        """The index of the node with the primary, or None if there is no primary."""
        return next((i for i in (1, 2) if self.ask(i, "select pg_is_in_recovery()") == "f"), None)

    def score(self, index: int) -> str:
        """The score that the agent has set for the node's server. 100 means a replica that receives all data."""
        result = self.lab.on(1, ["crm_attribute", "--node", f"node{index}", "--name", "master-pg", "--lifetime", "reboot",
                                 "--query", "--quiet"], check=False)
        return result.stdout.strip()

    def allow_replication(self, allowed: bool) -> None:
        """Lets the primary accept a new connection of its replica, or not."""
        index = self.primary()
        line = f"host replication all {address(3 - index)}/32 reject"
        change = "/reject$/d" if allowed else f"1i {line}"
        self.lab.on(index, f"sed -i '{change}' {DATA}/pg_hba.conf && su postgres -c '/opt/postgresql/pg_ctl -D {DATA} reload'")


@pytest.fixture(scope="module")
def rollout():
    with held(Lab(f"{os.environ.get('PCMK_KPATCH_LAB_NAME') or 'pytest'}pg"[-12:])) as lab:
        lab.up(nodes=2, resources=False, product=os.environ["PCMK_KPATCH_PRODUCT"],
               tree=lambda release: Tree(f"postgresql-{release}", release, ("postgresql",), parent=node_tree(release)))
        for index in (1, 2):
            lab.on(index, PREPARE)
        lab.on(1, FIRST, timeout=120)
        lab.on(2, ["su", "postgres", "-c", f"pg_basebackup -h {address(1)} -D {DATA}"], timeout=120)
        lab.on(1, ["su", "postgres", "-c", f"/opt/postgresql/pg_ctl -D {DATA} -w stop"], timeout=120)
        lab.on(1, CLUSTER, timeout=300)
        database = Database(lab)
        lab.wait_until("the replica has caught up", lambda: (p := database.primary()) and database.score(3 - p) == "100" and lab.idle(), 240)
        rollout = Rollout(lab)
        rollout.define(retry_delay="1s", soak="0s", probation="0s")
        yield rollout


def test_the_primary_is_only_drained_when_the_replica_has_caught_up(rollout):
    lab, database = rollout.lab, Database(rollout.lab)
    primary = database.primary()
    replica = 3 - primary
    # The current connection stays, but the replica cannot connect again after its run.
    database.allow_replication(False)
    assert "(pgsql.lock-file)" in lab.on(1, ["pcmk-kpatch", "plan"], check=False).stdout
    rollout.install_patch()
    rollout.wait_phase(replica, "load", "verify", "soak", "unstandby", "confirm", timeout=240)
    database.ask(primary, "insert into entries select generate_series(1, 100000)")

    def reason():
        return re.search(r"confirm: .*?(pg has not caught up on every node)", rollout.journal(replica))

    lab.wait_until("the run says for which resource it waits", reason, 240)
    # The replica runs again, and the agent has monitored it more than once.
    lab.wait_until("the replica runs without the new data", lambda: database.ask(replica, "select count(*) from entries") == "0")
    assert rollout.token().startswith(f"held node=node{replica} ")
    assert (rollout.in_standby(), database.primary()) == ([], primary)

    database.allow_replication(True)
    rollout.wait_token(f"held node=node{primary} ")
    assert database.ask(replica, "select count(*) from entries") == "100000"
    lab.wait_until("the replica is the primary now", lambda: database.primary() == replica, 240)


def test_the_old_primary_waits_until_its_lock_file_is_removed(rollout):
    """The agent creates it when it promotes a server. docs/hooks.md says what to do."""
    lab, database = rollout.lab, Database(rollout.lab)
    old = 3 - database.primary()
    lab.wait_until("the run waits for the old primary", lambda: re.search(r"confirm: .*pg is ", rollout.journal(old)), 240)
    lab.on(old, f"rm {LOCK} && pcs resource cleanup pg", timeout=120)
    rollout.wait_done()
    assert database.ask(old, "select pg_is_in_recovery(), count(*) from entries") == "t|100000"
    assert database.score(old) == "100"
    assert lab.fences() == []


def test_with_the_hook_a_rollout_under_writes_needs_nobody_and_loses_no_row(rollout):
    lab, database = rollout.lab, Database(rollout.lab)
    rollout.change(hook=HOOK)
    assert "(pgsql.lock-file)" not in lab.on(1, ["pcmk-kpatch", "plan"], check=False).stdout
    old = database.primary()
    lab.on(1, ["systemd-run", "--unit", "writer", "sh", "-c", WRITER])
    lab.wait_until("rows are written", lambda: lab.on(1, "test -s /var/log/committed", check=False).ok)

    rollout.install_patch()
    rollout.wait_done(600)

    lab.on(1, ["systemctl", "stop", "writer"])
    committed = set(lab.on(1, ["cat", "/var/log/committed"]).stdout.split())
    for index in (1, 2):
        lab.wait_until(f"node{index} has all rows", lambda i=index: committed <= set(
            database.ask(i, "select number from entries where number > 1000000").split()))
    assert f"pg has not diverged, so {LOCK} is removed" in rollout.journal(old) and lab.fences() == []


def test_the_hook_keeps_the_lock_file_of_an_old_primary_that_has_diverged(rollout):
    lab, database = rollout.lab, Database(rollout.lab)
    old = database.primary()
    lab.wait_until("the replica has caught up", lambda: database.score(3 - old) == "100" and lab.idle(), 240)
    # Unseen by the cluster, the primary loses its replica and gets a row. It is then shut down cleanly, so no log warns.
    lab.on(1, ["pcmk-kpatch", "hold", "--all"])
    lab.on(1, "pcs resource update pg op monitor interval=1h timeout=60s role=Promoted && crm_resource --wait", timeout=120)
    database.allow_replication(False)
    database.ask(old, "select pg_terminate_backend(pid, 10000) from pg_stat_replication")
    database.ask(old, "insert into entries values (-1)")
    rollout.install_patch(nodes=[old])

    lab.on(1, ["pcmk-kpatch", "hold", "--clear", "--all"])

    lab.wait_until("you are notified", lambda: re.search(r"action required: .*pg keeps .*it has diverged", rollout.journal(old)), 300)
    assert lab.on(old, ["test", "-e", LOCK], check=False).ok and database.primary() == 3 - old
    assert database.ask(3 - old, "select count(*) from entries where number = -1") == "0"
