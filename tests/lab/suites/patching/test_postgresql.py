"""Two nodes with a real PostgreSQL and streaming replication, run by ocf:heartbeat:pgsql. A rollout must not stop the
primary before the replica has all of its data, and our hook only lets an old primary return that has not diverged.

Each test begins where the one before it has ended."""

import re

import pytest

from clusters import brought_up
from databases import PG_DATA as DATA, PG_FOLDER as FOLDER, PG_HOOK as HOOK, create_postgresql, postgresql_tree
from nodelab import Lab
from nodelab.network import address
from rollout import Rollout

LOCK = f"{FOLDER}/tmp/PGSQL.lock"

# There is no service address. The replica tries both servers, and takes the primary.
CLUSTER = f"""
times="op start timeout=90s op stop timeout=90s op promote timeout=90s op demote timeout=90s op notify timeout=90s"
pcs resource create pg ocf:heartbeat:pgsql pgctl=/opt/postgresql/pg_ctl pgdata={DATA} tmpdir={FOLDER}/tmp \\
    rep_mode=async node_list="node1 node2" master_ip={address(1)},{address(2)} \\
    primary_conninfo_opt=target_session_attrs=primary $times \\
    op monitor interval=4s timeout=60s op monitor interval=3s timeout=60s role=Promoted promotable notify=true
"""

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

    def disconnect(self) -> None:
        self.allow_replication(False)
        self.ask(self.primary(), "select pg_terminate_backend(pid, 10000) from pg_stat_replication")

    def wait_until_caught_up(self) -> None:
        self.lab.wait_until("the replica has caught up", lambda: (p := self.primary()) and self.score(3 - p) == "100" and self.lab.idle(), 240)

    def call_hook(self, index: int, call: str, **parameters: str):
        """Calls our hook as root would, in a folder that postgres cannot enter. It sees a CIB with these parameters."""
        changes = "".join(f"crm_resource --resource pg --set-parameter {name} --parameter-value '{value}' >/dev/null && " for name, value in parameters.items())
        return self.lab.on(index, f"cd /root && cibadmin --query >cib.xml && export CIB_file=/root/cib.xml && {changes}{HOOK} {call}", check=False, timeout=120)


@pytest.fixture(scope="module")
def rollout():
    with brought_up(nodes=2, resources=False, tree=postgresql_tree) as lab:
        # A replica that stalls stays connected for as long as a test needs.
        create_postgresql(lab, "wal_sender_timeout = 0")
        lab.on(1, CLUSTER, timeout=300)
        Database(lab).wait_until_caught_up()
        rollout = Rollout(lab)
        rollout.define(retry_delay="1s", soak="0s", probation="0s")
        yield rollout


def wait_for_action(rollout, index: int, issue: str) -> str:
    """Waits until the node has notified you of that issue, and returns what status says there."""
    def asks():
        shown = rollout.lab.on(index, ["pcmk-kpatch", "status"], check=False)
        return f"({issue})" in shown.stdout and shown.exit_code == 2 and " ".join(shown.stdout.split())

    shown = rollout.lab.wait_until(f"node{index} waits because of {issue}", asks, 180)
    assert re.search(rf"action required: .*\({issue}\)", rollout.journal(index))
    assert (rollout.token(), rollout.in_standby(), rollout.patched(index)) == ("free", [], False)
    return shown


def test_the_primary_waits_for_our_hook_and_the_replica_is_patched_although_it_is_behind(rollout):
    lab, database = rollout.lab, Database(rollout.lab)
    primary = database.primary()
    database.disconnect()
    database.ask(primary, "insert into entries select generate_series(1, 100000)")
    lab.wait_until("the agent has noticed it", lambda: database.score(3 - primary) == "-INFINITY" and lab.idle())
    rollout.change(hook="/bin/true", order=f"node{primary}")

    rollout.install_patch()

    lab.wait_until("the replica is patched", lambda: rollout.patched(3 - primary) and rollout.token() == "free", 180)
    assert f"pcs resource update kpatch hook={HOOK}" in wait_for_action(rollout, primary, "pgsql.lock-file")


def test_the_hook_needs_something_that_keeps_the_wal(rollout):
    lab, database = rollout.lab, Database(rollout.lab)
    primary = database.primary()
    refused = database.call_hook(primary, "before-drain")
    assert refused.exit_code == 1 and "keeps the WAL" in refused.stdout, refused
    assert database.call_hook(primary, "before-drain", replication_slot_name="slot").ok
    assert not database.call_hook(primary, "before-drain", restore_command="cp /archive/%f %p").ok
    advice = refused.stdout.strip().partition("fits the disk: ")[2]

    lab.on(primary, ["su", "-", "postgres", "-c", advice])
    assert not database.call_hook(primary, "before-drain").ok
    lab.on(3 - primary, ["su", "-", "postgres", "-c", advice])

    assert database.call_hook(primary, "before-drain").ok and database.call_hook(3 - primary, "before-drain").ok
    assert "restart_on_promote" in database.call_hook(primary, "before-drain", restart_on_promote="true").stdout


def test_the_primary_waits_for_a_replica_that_is_not_connected(rollout):
    primary = Database(rollout.lab).primary()

    rollout.change(hook=HOOK)

    assert "pg_stat_replication" in wait_for_action(rollout, primary, "replica.behind")
    for index in (1, 2):
        for command in ("plan", "check"):
            assert "(replica.behind)" in rollout.lab.on(index, ["pcmk-kpatch", command], check=False).stdout


def test_the_primary_waits_for_a_replica_that_streams_but_lags_until_it_has_caught_up(rollout):
    """The agent gives such a replica its best score."""
    lab, database = rollout.lab, Database(rollout.lab)
    primary = database.primary()
    replica = 3 - primary
    lab.on(1, ["pcmk-kpatch", "hold", "--all"])
    database.allow_replication(True)
    database.wait_until_caught_up()
    receiver = database.ask(replica, "select pid from pg_stat_wal_receiver")
    lab.on(replica, ["kill", "-STOP", receiver])
    database.ask(primary, "insert into entries values (0)")
    lab.wait_until("the node is held", lambda: "replica.behind" not in lab.on(primary, ["pcmk-kpatch", "status"], check=False).stdout)
    lab.on(1, ["pcmk-kpatch", "hold", "--clear", "--all"])

    wait_for_action(rollout, primary, "replica.behind")
    assert (database.score(replica), database.primary()) == ("100", primary)

    lab.on(replica, ["kill", "-CONT", receiver])
    rollout.wait_done()
    assert database.ask(replica, "select pg_is_in_recovery(), count(*) from entries") == "f|100001"
    assert database.ask(primary, "select pg_is_in_recovery(), count(*) from entries") == "t|100001"


def test_a_run_waits_until_its_replica_has_caught_up_again(rollout):
    lab, database = rollout.lab, Database(rollout.lab)
    primary = database.primary()
    replica = 3 - primary
    # The current connection stays, but the replica cannot connect again after its run.
    database.allow_replication(False)
    rollout.change(order=f"node{replica}")
    rollout.install_patch()

    lab.wait_until("the run says for which resource it waits",
                   lambda: re.search(r"confirm: .*pg has not caught up on every node", rollout.journal(replica)), 240)
    assert rollout.token().startswith(f"held node=node{replica} ")
    assert (rollout.in_standby(), database.primary()) == ([], primary)

    database.allow_replication(True)
    rollout.wait_done()


def test_with_the_hook_a_rollout_under_writes_needs_nobody_and_loses_no_row(rollout):
    lab, database = rollout.lab, Database(rollout.lab)
    old = database.primary()
    rollout.change(order=f"node{3 - old}")
    lab.on(1, ["systemd-run", "--unit", "writer", "sh", "-c", WRITER])
    lab.wait_until("rows are written", lambda: lab.on(1, "test -s /var/log/committed", check=False).ok)

    rollout.install_patch()
    rollout.wait_done(600)

    lab.on(1, ["systemctl", "stop", "writer"])
    committed = set(lab.on(1, ["cat", "/var/log/committed"]).stdout.split())
    for index in (1, 2):
        lab.wait_until(f"node{index} has all rows", lambda i=index: committed <= set(
            database.ask(i, "select number from entries where number > 1000000").split()))
    assert database.primary() == 3 - old and lab.fences() == []


def stop_primary(database: Database) -> int:
    """Puts the node of the primary in standby by hand, and returns it."""
    old = database.primary()
    database.lab.on(1, f"pcs node standby node{old} && crm_resource --wait", timeout=180)
    assert database.primary() == 3 - old
    return old


def test_the_hook_advises_no_rebuild_of_an_old_primary_that_is_good(rollout):
    lab, database = rollout.lab, Database(rollout.lab)
    database.wait_until_caught_up()
    old = stop_primary(database)
    # psql warns of it.
    lab.on(old, f"install -o postgres -m 644 /dev/null {FOLDER}/.pgpass")

    database.allow_replication(False)
    silent = database.call_hook(old, "before-return")
    assert not silent.ok and "ask again" in silent.stdout and "Build" not in silent.stdout, silent
    database.allow_replication(True)
    assert "Build this replica again" in database.call_hook(old, "before-return", restart_on_promote="true").stdout
    assert lab.on(old, ["test", "-e", LOCK], check=False).ok

    # As the agent creates it.
    database.ask(3 - old, f"select pg_create_physical_replication_slot('slot_node{old}')")
    reserved = []
    for _ in range(2):
        assert database.call_hook(old, "drained", replication_slot_name="slot").ok
        reserved.append(database.ask(3 - old, "select restart_lsn from pg_replication_slots"))
        database.ask(3 - old, "select pg_switch_wal(); checkpoint")
    assert reserved[0] and reserved[0] == reserved[1]

    assert f"pg has not diverged, so {LOCK} is removed" in database.call_hook(old, "before-return").stdout
    lab.on(1, ["pcs", "node", "unstandby", f"node{old}"])
    database.wait_until_caught_up()


def test_the_hook_keeps_the_lock_file_of_an_old_primary_that_has_diverged(rollout):
    lab, database = rollout.lab, Database(rollout.lab)
    # Unseen by the cluster, the primary loses its replica and gets a row. It is then shut down cleanly, so no log warns.
    lab.on(1, "pcs resource update pg op monitor interval=1h timeout=60s role=Promoted && crm_resource --wait", timeout=120)
    database.disconnect()
    database.ask(database.primary(), "insert into entries values (-1)")
    old = stop_primary(database)

    kept = database.call_hook(old, "before-return")

    assert not kept.ok and re.search("it has diverged.*Build this replica again", kept.stdout), kept
    assert database.ask(3 - old, "select count(*) from entries where number = -1") == "0"
    lab.on(old, f"test -e {LOCK} && rm -r {DATA} && su - postgres -c 'pg_basebackup -c fast -h {address(3 - old)} -D {DATA}'", timeout=120)
    lab.on(old, f"rm {LOCK} && pcs resource cleanup pg && pcs node unstandby node{old}", timeout=120)
    lab.wait_until("the replica streams", lambda: database.ask(old, "select status from pg_stat_wal_receiver") == "streaming")
