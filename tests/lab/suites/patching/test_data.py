"""Law 16, as a client sees it: it writes to a real database on two nodes all the time, and notes each acknowledgement.

The agent has its default parameters, except for shorter waits. Each test prints the lost writes and the longest gap:
pytest shows that with -rP. Each test begins where the one before it has ended."""

import time

import pytest

from databases import Client, PostgreSql, Redis, cluster

SHORT = {"soak": "10s", "probation": "20s"}
PANIC_AFTER = 30

REDIS, POSTGRESQL = (pytest.param(kind, id=kind.name, marks=pytest.mark.xdist_group(kind.name)) for kind in (Redis, PostgreSql))


@pytest.fixture(scope="module", params=[REDIS, POSTGRESQL])
def database(request):
    with cluster(request.param) as database:
        yield database


@pytest.fixture
def client(database):
    database.wait_until_whole()
    with Client(database) as client:
        client.wait_for_writes()
        yield client


def assert_nothing_is_lost(database, client) -> None:
    writes = client.finish()
    assert writes.lost == []
    replica = 3 - database.wait_until_whole()
    database.lab.wait_until("the replica has all writes", lambda: writes.times.keys() <= database.numbers(replica))


def test_a_rollout_loses_no_write_and_moves_the_primary_once(database, client):
    database.define(**SHORT)
    began = time.time()

    database.changes.install_patch()
    database.rollout.wait_done(600)

    assert_nothing_is_lost(database, client)
    assert database.promotions(began) == 1 and database.changes.fenced(began) == []


def test_an_update_loses_no_write_and_moves_the_primary_once(database, client):
    changes = database.changes
    database.define(**SHORT)
    changes.offer(app=2)
    began = time.time()

    assert changes.request("--yes").ok
    changes.wait_done()

    assert_nothing_is_lost(database, client)
    assert changes.versions("app") == ["2", "2"]
    assert database.promotions(began) == 1 and changes.fenced(began) == []


@pytest.fixture
def fence_powers_off(database):
    """A fenced node stays off until the test boots it."""
    lab = database.lab
    lab.on(1, ["crm_attribute", "--name", "stonith-action", "--update", "off"])
    yield
    for index in {1, 2} - set(lab.running()):
        lab.boot(index)
    lab.wait_until("both nodes are online", lambda: lab.online(1) and lab.online(2), 240)
    lab.on(1, ["crm_attribute", "--name", "stonith-action", "--delete"])


def crash_primary_beside_drained_node(database, client) -> int:
    """Lets a rollout come to the soak of its last node. Returns that node when it has stayed drained after the crash."""
    changes, rollout, lab = database.changes, database.rollout, database.lab
    # By default, the probation of the first node is over by then, too. The soak outlasts the fence.
    database.define(probation="0s")
    last = database.primary()
    changes.install_patch()
    lab.wait_until("the last node has the patch", lambda: rollout.patched(last), 600)
    client.wait_for_writes()
    assert rollout.in_standby() == [f"node{last}"] and database.primary() == 3 - last
    crashed, notices = time.time(), len(changes.notices(last))

    lab.crash(3 - last)

    lab.wait_until("you are notified, or the copy is promoted", lambda: database.primary() == last or (
        changes.fenced(crashed) and f"pcs node unstandby node{last}" in changes.notices(last)[notices:]), 180)
    lab.wait_until("the soak is over", lambda: rollout.phase(last) not in ("verify", "soak") and lab.idle())
    status = changes.text(last)
    assert rollout.in_standby() == [f"node{last}"] and database.primary() is None
    assert status.exit_code == 2 and "(replica.stale)" in changes.status(last)["summary"]
    return last


@pytest.mark.parametrize("database", [REDIS], indirect=True)
def test_the_last_node_stays_drained_until_the_crashed_primary_is_back(database, client, fence_powers_off):
    began = time.time()
    first = 3 - crash_primary_beside_drained_node(database, client)

    database.lab.boot(first)

    database.rollout.wait_done(600)
    assert_nothing_is_lost(database, client)
    assert database.primary() == first and database.changes.fenced(began) == [f"node{first}"]


@pytest.mark.parametrize("database", [REDIS], indirect=True)
def test_the_stale_copy_is_promoted_if_you_accept_the_loss(database, client, fence_powers_off):
    last = crash_primary_beside_drained_node(database, client)
    command = database.changes.status(last)["what_to_do"].rpartition(": ")[2]
    assert command == f"pcs node unstandby node{last}"

    database.lab.on(last, command)

    assert client.finish().lost != [] and database.primary() == last
    database.lab.boot(3 - last)
    database.lab.wait_until("the run has ended", lambda: database.rollout.token().startswith(("free", "halted")))
    database.rollout.resume()
    database.rollout.wait_done(600)


def test_a_panic_in_the_trial_loses_no_write_and_the_database_returns_by_itself(database, client):
    changes, rollout, lab = database.changes, database.rollout, database.lab
    database.define()
    refuge = database.primary()
    changed = 3 - refuge
    began = time.time()
    changes.install_patch()
    lab.wait_until("the changed node has the primary", lambda: rollout.patched(changed) and database.primary() == changed, 300)
    promoted = time.time()
    lab.wait_until("it has taken writes for a while", lambda: client.acknowledged(promoted + PANIC_AFTER))
    # A busy machine needs longer to start the replica. A refuge that waits drained never starts it.
    lab.wait_until("the refuge waits", lambda: database.replicates(refuge) or rollout.phase(refuge) == "trial")
    print(f"the panic comes {time.time() - promoted:.0f} s after the promotion")

    lab.trouble(changed, "panic")

    crashed = time.time()
    writes = client.finish()
    # Redis does not wait for its replica. So any crash can lose the write that was acknowledged last.
    last = max(number for number, at in writes.times.items() if at < crashed)
    assert writes.lost == [] or (isinstance(database, Redis) and writes.lost == [last])
    assert database.wait_for_primary() == refuge
    lab.wait_until("the patch is quarantined", lambda: changes.status(refuge)["quarantined"] == [rollout.module.name], 240)
    assert rollout.insertions(refuge) == 0 and changes.fenced(began) == [f"node{changed}"]
