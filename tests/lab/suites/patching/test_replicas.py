"""Two nodes with a real Redis and a real MariaDB, run by ocf:heartbeat:redis and ocf:heartbeat:mysql. Their agents let
the cluster promote a replica however far behind it is, so the node of the primary asks the database itself."""


import pytest

from clusters import brought_up
from databases import databases_tree
from nodelab import Lab
from rollout import Rollout

PASSWORD = "a-lab-password"

PREPARE = f"""
set -e
systemctl disable --quiet --now redis-server
printf 'bind 0.0.0.0\\nrequirepass {PASSWORD}\\nmasterauth {PASSWORD}\\n' >>/etc/redis/redis.conf
install -d -o mysql /var/log/mysql
systemctl start mariadb
mysql -e "grant all on *.* to copy@'%' identified by '{PASSWORD}'; grant all on *.* to copy@localhost identified by '{PASSWORD}';
    create database shop; create table shop.entries (number int)"
systemctl disable --quiet --now mariadb mariadb.socket
printf '[mysqld]\\nbind-address=0.0.0.0\\nlog-bin=bin\\nserver-id=%s\\n' "$(uname -n | tr -dc 0-9)" >/etc/mysql/mariadb.conf.d/99-lab.cnf
"""

CLUSTER = f"""
set -e
monitors="op monitor interval=5s timeout=60s op monitor interval=4s timeout=60s role=Promoted"
pcs resource create cache ocf:heartbeat:redis $monitors promotable notify=true
pcs resource create shop ocf:heartbeat:mysql binary=/usr/bin/mysqld_safe config=/etc/mysql/my.cnf socket=/run/mysqld/mysqld.sock \\
    pid=/run/mysqld/mysqld.pid log=/var/log/mysql/error.log replication_user=copy replication_passwd={PASSWORD} $monitors promotable notify=true
"""


def redis(lab: Lab, index: int, *words: str) -> str:
    return lab.on(index, ["env", f"REDISCLI_AUTH={PASSWORD}", "redis-cli", *words], check=False).stdout.strip()


def mysql(lab: Lab, index: int, sql: str) -> str:
    return lab.on(index, ["mysql", "--skip-column-names", "--execute", sql], check=False).stdout.strip()


def primary(lab: Lab, resource: str):
    found = lab.crm_mon().find(f".//resource[@id='{resource}'][@role='Promoted']/node")
    return None if found is None else int(found.get("name")[-1])


def plan(lab: Lab, index: int) -> str:
    return " ".join(lab.on(index, ["pcmk-kpatch", "plan"], check=False).stdout.split())


def wait_until_caught_up(lab: Lab) -> None:
    def is_ready():
        return primary(lab, "cache") and primary(lab, "shop") and lab.idle() and all("(replica." not in plan(lab, i) for i in (1, 2))

    lab.wait_until("the replicas have caught up", is_ready, 240)


@pytest.fixture(scope="module")
def rollout():
    with brought_up(nodes=2, resources=False, tree=databases_tree) as lab:
        for index in (1, 2):
            lab.on(index, PREPARE, timeout=180)
        lab.on(1, CLUSTER, timeout=300)
        rollout = Rollout(lab)
        rollout.define(retry_delay="1s", soak="0s", probation="0s")
        wait_until_caught_up(lab)
        yield rollout


def test_a_replica_of_redis_that_stalls_is_behind(rollout):
    lab = rollout.lab
    node = primary(lab, "cache")
    # It stays connected, and answers its agent.
    redis(lab, 3 - node, "client", "pause", "120000", "write")
    redis(lab, node, "set", "last", "written")

    assert "would lose data of cache" in plan(lab, node)

    redis(lab, 3 - node, "client", "unpause")
    wait_until_caught_up(lab)


def test_a_primary_of_mysql_waits_until_its_replica_has_caught_up(rollout):
    lab = rollout.lab
    node = primary(lab, "shop")
    mysql(lab, 3 - node, "stop slave; change master to master_delay=900; start slave")
    mysql(lab, node, "insert into shop.entries values (1)")
    lab.wait_until("the replica lags", lambda: "would lose data of shop" in plan(lab, node))
    rollout.install_patch(nodes=[node])

    lab.wait_until("the node waits", lambda: "(replica.behind)" in rollout.journal(node))
    assert (rollout.token(), primary(lab, "shop"), rollout.patched(node)) == ("free", node, False)

    mysql(lab, 3 - node, "stop slave; change master to master_delay=0; start slave")
    lab.wait_until("the node is patched", lambda: rollout.patched(node) and rollout.token() == "free", 240)
    assert mysql(lab, primary(lab, "shop"), "select count(*) from shop.entries") == "1"
    assert redis(lab, primary(lab, "cache"), "get", "last") == "written"
    assert PASSWORD not in rollout.journal(node)
