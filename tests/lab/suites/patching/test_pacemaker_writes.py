"""Law 5: each call that writes to Pacemaker changes what it should, and nothing else.

    call                                                        test
    cibadmin: create, swap, add to our properties; num_updates  a_rollout
    crm_attribute: our standby                                  a_rollout
    attrd_updater: publish and delete our attributes            a_rollout, keep_off
    crm_attribute, cibadmin: set and delete a hold              a_hold
    cibadmin: delete a request, or a token of its own           a_rehearsal_and_an_update
    cibadmin: add to the log of updates                         a_rehearsal_and_an_update
    crm_resource --cleanup of our agent                         a_failed_trial
    attrd_updater: set and delete our fail counts               a_failed_trial, and the tests of bans
    cibadmin: create, clear and delete a quarantine             release
    cibadmin: our constraints; crm_resource --refresh of it     keep_off
    attrd_updater --refresh                                     lost_attributes
    cibadmin, crm_attribute: what the first release has left    the_first_release
    cibadmin: delete the free token                             a_deleted_agent
"""

import re
import time
from xml.etree import ElementTree

import pytest

from bad_changes import DIE, SOAK, cluster
from campaign.laws import read_cib
from rollout import TOKEN_PATH

BAN = "fail-count-db#kpatch_0"

# Many of these names are similar to ours. The cluster notices the death of db before the trial does, and counts it.
THEIRS = """
pcs resource create old-kpatch ocf:pacemaker:Dummy state=/run/old-kpatch.state op monitor interval=2s timeout=90s
pcs resource update db op monitor interval=2s timeout=90s
pcs constraint location add pcmk-kpatch-theirs mail node2 1
crm_attribute --type crm_config --set-name pcmk-kpatch-theirs-set --name kpatch-holder --update anna
crm_ticket --ticket site --grant --force
for node in node1 node2; do
    crm_attribute --node $node --lifetime forever --name kpatch-holder --update anna
    crm_attribute --node $node --lifetime forever --name standby-reason --update none
done
"""

# They are gone when their node leaves the cluster.
TRANSIENT = """
attrd_updater --name their-kpatch-state --update good
attrd_updater --name their-private --update good --private
attrd_updater --name 'fail-count-logger#monitor_1' --update 3
"""

# Stops the worker while it keeps db away from node1.
HANGS = f"""
until attrd_updater --query --node node1 --name '{BAN}' 2>/dev/null | grep -q INFINITY; do sleep 0.1; done
systemctl kill --signal STOP pcmk-kpatch-run
"""


@pytest.fixture(scope="module")
def two():
    with cluster(nodes=2) as changes:
        changes.lab.on(1, ["bash", "-e"], stdin=THEIRS, timeout=180)
        changes.define(order="node1", probation=SOAK, gates="service.failing=off")
        yield changes


@pytest.fixture
def changes(two):
    """Fails the test if it has changed anything of the administrator's."""
    lab = two.lab
    two.place(site=2, mail=2, db=2)
    fail_for_real(two)
    for index in (1, 2):
        lab.on(index, ["bash", "-e"], stdin=TRANSIENT)
    lab.wait_until("the CIB has them", lambda: status_section(lab).count('name="fail-count-logger#monitor_1"') == 2 and lab.idle())
    two.before = theirs(lab)
    yield two
    two.heal()


def fail_for_real(changes) -> None:
    lab = changes.lab
    if "old-kpatch_last_failure_0" not in status_section(lab):
        lab.on(lab.wait_until("it runs", lambda: changes.runs_on("old-kpatch")), "rm /run/old-kpatch.state")
        lab.wait_until("its monitor has failed", lambda: "last-failure-old-kpatch" in status_section(lab) and lab.idle())


def status_section(lab) -> str:
    return lab.on(1, ["cibadmin", "--query", "--scope", "status"]).stdout


def theirs(lab) -> set:
    """The settings, tickets, attributes and failures of the administrator, each with its node or with an empty name."""
    text = lab.on(1, ["cibadmin", "--query"]).stdout
    status = ElementTree.fromstring(text).find("status")
    found = {("", line) for line in read_cib(1, text).settings.splitlines()}
    found |= {("", f"{ticket.get('id')} {ticket.get('granted')}") for ticket in status.iter("ticket_state")}
    for state in status.findall("node_state"):
        found |= {(state.get("uname"), f"{pair.get('name')}={pair.get('value')}") for pair in state.iter("nvpair")
                  if not re.match("kpatch-|master-", pair.get("name"))}
        found |= {(state.get("uname"), f"{operation.get('id')} {operation.get('call-id')}") for operation in state.iter("lrm_rsc_op")
                  if operation.get("id") == "old-kpatch_last_failure_0"}
    private = lab.on(1, ["attrd_updater", "--query", "--all", "--name", "their-private"]).stdout
    return found | set(re.findall(r'host="(\w+)" (value="\w+")', private))


def difference(changes, without: str = "none") -> tuple:
    """What is gone since the test began, and what is new. A node that has left the cluster is left out."""
    now = theirs(changes.lab)
    return tuple(sorted(f"{node} {what}".strip() for node, what in lines if node != without)
                 for lines in (changes.before - now, now - changes.before))


def ours(lab) -> dict:
    config = ElementTree.fromstring(lab.on(1, ["cibadmin", "--query", "--scope", "crm_config"]).stdout)
    return {pair.get("name"): pair.get("value") for pair in config.findall("*[@id='pcmk-kpatch-properties']/nvpair")}


def is_banned(lab) -> bool:
    return "#kpatch_0" in status_section(lab)


def is_degraded(lab) -> bool:
    return any(failure.get("op_key").startswith("kpatch_") for failure in lab.crm_mon().iter("failure"))


def until_the_writer_hangs(changes) -> None:
    changes.lab.on(2, ["systemd-run", "--collect", "bash", "-c", HANGS])
    changes.bad_patch(DIE)
    changes.lab.wait_until("db is kept away from node1", lambda: is_banned(changes.lab), 300)
    changes.lab.on(1, "systemctl disable --now bad-change")


def test_a_rollout(changes):
    lab, rollout = changes.lab, changes.rollout
    changes.install_patch()

    lab.wait_until("a node is in our standby", lambda: lab.on(1, ["cibadmin", "--query", "--xpath", "//nodes//nvpair[@value='y']"], check=False).ok)
    assert difference(changes) == ([], []) and rollout.token().startswith("held")
    rollout.wait_done()

    assert difference(changes) == ([], [])
    assert {"pcmk-kpatch-history-node1", "pcmk-kpatch-history-node2"} < set(ours(lab))
    lab.wait_until("both have published the patch", lambda: status_section(lab).count(f'name="kpatch-patch" value="{rollout.module.name}"') == 2)
    assert int(re.search(r'num_updates="(\d+)"', lab.on(1, ["cibadmin", "--query"]).stdout)[1]) >= 10000


def test_a_hold(changes):
    lab = changes.lab

    lab.on(1, "pcmk-kpatch hold node2 && pcmk-kpatch hold --all")
    gone, [new] = difference(changes)
    assert gone == [] and 'name="kpatch-hold"' in new and "kpatch-hold" in ours(lab)

    lab.on(1, "pcmk-kpatch hold --clear node2 && pcmk-kpatch hold --clear --all")
    assert difference(changes) == ([], []) and "kpatch-hold" not in ours(lab)


def test_a_rehearsal_and_an_update(changes):
    lab, rollout = changes.lab, changes.rollout
    lab.on(1, ["cibadmin", "--delete", "--xpath", TOKEN_PATH])
    properties = ours(lab)

    lab.on(1, ["pcmk-kpatch", "rehearse", "--yes", "--node", "node1"], timeout=600)
    lab.wait_until("its token is gone", lambda: ours(lab) == properties)

    rollout.resume()
    lab.on(1, ["pcmk-kpatch", "hold", "--all"])
    changes.offer(app=2)
    shown = changes.request("--yes")
    assert shown.ok and changes.is_requested() and re.search(r"^Trial +node1 carries (.|\n)*^Takes ", shown.stdout, re.M)
    lab.on(1, "pcmk-kpatch update --cancel && pcmk-kpatch hold --clear --all")
    left = ours(lab)
    assert " withdrawn=root " in left.pop("pcmk-kpatch-update-log")
    assert difference(changes) == ([], []) and left == {**properties, "pcmk-kpatch-token": "free"}


def test_a_failed_trial_leaves_all_real_failures(changes):
    lab = changes.lab
    changes.bad_patch(DIE)

    assert changes.wait_parked() == 1
    lab.wait_until("the agent is degraded there", lambda: is_degraded(lab) and lab.idle())

    assert re.search(rf"Setting {BAN}\[node1\]: .* -> INFINITY", lab.on(1, "journalctl -b -t pacemaker-attrd").stdout)
    gone, new = difference(changes)
    assert gone == [] and [re.sub("#.*", "", line) for line in new] == ["node1 fail-count-db", "node1 last-failure-db"]

    lab.on(1, "systemctl disable --now bad-change; rm /usr/lib/kpatch/*/*.ko; pcmk-kpatch abort", timeout=120)
    lab.on(2, "rm /usr/lib/kpatch/*/*.ko")
    changes.rollout.wait_token("halted")
    changes.rollout.resume()
    lab.wait_until("the agent is cleaned up", lambda: not is_degraded(lab) and lab.idle())
    assert difference(changes) == (gone, new)


def test_the_bans_of_a_worker_that_hangs_are_named_and_lifted(changes):
    lab = changes.lab
    until_the_writer_hangs(changes)

    lab.wait_until("status names them", lambda: "db off node1" in changes.status(1)["summary"])
    assert changes.text(1).exit_code == 2
    lab.wait_until("node1 lifts them", lambda: not is_banned(lab))

    assert changes.rollout.token().startswith("held node=node2") and difference(changes)[0] == []
    lab.on(2, "systemctl kill --signal CONT pcmk-kpatch-run")
    changes.wait_parked()


def test_the_bans_of_a_node_that_loses_its_power_are_lifted(changes):
    lab = changes.lab
    # The fence boots it again.
    lab.on(2, "systemctl disable corosync pacemaker")
    until_the_writer_hangs(changes)

    lab.crash(2)
    began = time.monotonic()
    lab.wait_until("node1 runs the services", lambda: all(changes.runs_on(name) == 1 for name in ("db", "mail", "site")))
    print(f"the services were down for {time.monotonic() - began:.0f} s")

    assert not is_banned(lab) and difference(changes, without="node2")[0] == []
    lab.wait_until("node2 has booted", lambda: lab.on(2, "systemctl enable --now corosync pacemaker", timeout=120).ok)
    lab.wait_until("its run has ended", lambda: changes.rollout.phase(2) in ("none", "acquire") and lab.idle(), 300)
    # Its trial has failed, and node2 can take the services again.
    assert changes.wait_parked() == 1


def test_release_lifts_the_bans_that_status_and_check_name(changes):
    lab, rollout = changes.lab, changes.rollout
    lab.on(1, "pcs resource disable kpatch-clone --wait", timeout=180)
    lab.on(2, "pcs cluster stop --force", timeout=180)
    changes.before = theirs(lab)
    token = "held node=node2 run=1 boot=1 since=2026-01-31T22:15:00Z for=run build=abcd by= why="
    lab.on(1, ["cibadmin", "--modify", "--xpath", TOKEN_PATH, "--xml-text", f'<nvpair id="pcmk-kpatch-token" value="{token}"/>'])
    ban = ["attrd_updater", "--name", BAN, "--update", "INFINITY"]
    lab.on(1, ban)
    lab.wait_until("db is down", lambda: is_banned(lab) and not rollout.where("db") and lab.idle())

    assert "db off node1" in changes.status(1)["summary"] and changes.text(1).exit_code == 2
    lab.on(1, rollout.check(1)[1]["cluster.banned"]["command"])
    lab.wait_until("the command of check starts it", lambda: changes.runs_on("db") == 1)
    lab.on(1, ban)
    lab.wait_until("db is down again", lambda: is_banned(lab) and not rollout.where("db"))
    lab.on(1, ["pcmk-kpatch", "release"])
    lab.wait_until("release starts it", lambda: changes.runs_on("db") == 1)

    assert "build=abcd" in ours(lab)["pcmk-kpatch-quarantine-abcd-1"]
    lab.on(1, ["pcmk-kpatch", "quarantine", "--clear"])
    assert ours(lab)["pcmk-kpatch-quarantine-abcd-1"] == "cleared" and difference(changes, without="node2") == ([], [])
    lab.on(1, "pcs resource enable kpatch-clone")
    lab.on(2, "pcs cluster start --wait", timeout=240)


def test_keep_off(changes):
    lab = changes.lab

    lab.on(2, ["pcmk-kpatch", "keep-off"], timeout=240)
    gone, [new] = difference(changes)
    assert gone == [] and 'id="pcmk-kpatch-removed-node2"' in new
    lab.wait_until("only node2 has deleted its attributes", lambda: status_section(lab).count('name="kpatch-kernel"') == 1)

    lab.on(2, ["pcmk-kpatch", "keep-off", "--lift"], timeout=240)
    lab.wait_until("the agent is started again", lambda: changes.rollout.agents() == 2 and lab.idle())
    assert difference(changes) == ([], [])


def test_lost_attributes_are_restored(changes):
    lab = changes.lab
    # The DC does that if the controller of a node dies.
    lab.on(1, ["cibadmin", "--delete", "--xpath", "//node_state[@uname='node2']/transient_attributes"])

    lab.wait_until("they are back", lambda: lab.on(1, ["pcmk-kpatch", "self-check"], timeout=300).ok and difference(changes) == ([], []))


def test_what_the_first_release_has_left_is_converted(changes):
    lab, rollout = changes.lab, changes.rollout
    lab.on(1, ["cibadmin", "--delete", "--xpath", TOKEN_PATH])
    properties = ours(lab)

    lab.on(1, ["cibadmin", "--create", "--scope", "crm_config", "--xml-text",
               '<cluster_property_set id="pcmk-kpatch"><nvpair id="pcmk-kpatch-token" name="pcmk-kpatch-token" value="free"/></cluster_property_set>'])
    lab.wait_until("the token has moved", lambda: ours(lab) == {**properties, "pcmk-kpatch-token": "free"})
    assert difference(changes) == ([], [])

    lab.on(1, "touch /run/pcmk-kpatch/first-release && attrd_updater --name standby --update y")
    lab.wait_until("a worker has found the standby", lambda: lab.on(1, "systemctl start pcmk-kpatch-run").ok
                   and "journal-lost" in ours(lab).get("pcmk-kpatch-history-node1", ""))
    lab.wait_until("it has returned", lambda: not rollout.in_standby() and rollout.phase(1) == "none")
    assert difference(changes) == ([], [])


def test_a_deleted_agent_only_takes_the_free_token_along(changes):
    lab = changes.lab
    properties = ours(lab)
    lab.on(1, "pcs resource disable kpatch-clone --wait", timeout=180)
    definition = lab.on(1, ["cibadmin", "--query", "--xpath", "//clone[@id='kpatch-clone']"]).stdout
    lab.on(1, ["cibadmin", "--delete", "--xpath", "//clone[@id='kpatch-clone']"])

    lab.wait_until("the token is gone", lambda: set(properties) - set(ours(lab)) == {"pcmk-kpatch-token"})

    lab.on(1, ["cibadmin", "--create", "--scope", "resources", "--xml-pipe"], stdin=definition)
    lab.on(1, "pcs resource enable kpatch-clone")
    assert difference(changes) == ([], [])
