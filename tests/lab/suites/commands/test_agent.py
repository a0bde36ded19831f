"""The agent with pcs and with Pacemaker's own tools."""

import re

import pytest

from clusters import with_pcsd

NODES = 2
AGENT = "/usr/lib/ocf/resource.d/pcmk/kpatch"


def test_pcs_describes_it(rollout):
    shown = rollout.lab.on(1, ["pcs", "resource", "describe", "ocf:pcmk:kpatch"]).stdout
    for parameter in ("patch", "loader", "drain_timeout", "transition_timeout", "soak", "health_check", "rollback", "confirm_timeout",
                      "persist", "probation", "retry_delay"):
        # pcs 0.12 prints the description on its own line.
        assert re.search(rf"^  {parameter}(: |$)", shown, re.M), shown


def test_its_metadata_is_valid_for_pcs(rollout):
    lab = rollout.lab
    schema = lab.on(1, "find / -xdev -name ocf-1.1.rng | head -n 1").stdout.strip()
    assert schema, "pcs installs this schema"
    lab.on(1, f"{AGENT} meta-data > /root/metadata.xml")
    text = lab.disk(1).joinpath("root/metadata.xml").read_text()
    assert text.startswith("<?xml")
    lab.on(1, ["python3", "-c", "import sys; from lxml import etree; "
                                "etree.RelaxNG(etree.parse(sys.argv[1])).assertValid(etree.parse(sys.argv[2]))",
               schema, "/root/metadata.xml"])


@pytest.mark.parametrize("option, message", [
    ("patch=relative.ko", "absolute path"),
    ("drain_timeout=soon", "from 1s to 24h"),
])
def test_bad_parameters_are_refused_before_they_are_configured(rollout, option, message):
    lab = rollout.lab
    created = lab.on(1, ["pcs", "resource", "create", "other", "ocf:pcmk:kpatch", option, "--agent-validation", "clone"],
                     check=False, timeout=120)
    assert created.exit_code != 0
    assert message in created.stdout + created.stderr and option.split("=")[0] in created.stdout + created.stderr
    assert "other" not in lab.on(1, ["pcs", "resource", "status"]).stdout


def test_pacemaker_validates_it(rollout):
    lab = rollout.lab
    lab.on(1, ["crm_resource", "--validate", "--resource", "kpatch"])
    refused = lab.on(1, ["crm_resource", "--validate", "--class", "ocf", "--agent", "pcmk:kpatch", "--option", "patch=nowhere"], check=False)
    assert refused.exit_code != 0


def test_good_parameters_pass_the_agents_validation(rollout):
    lab = rollout.lab
    lab.on(1, ["pcs", "resource", "create", "other", "ocf:pcmk:kpatch", "drain_timeout=90s", "patch=/srv/%k.ko", "--agent-validation",
               "--disabled", "clone", "interleave=true"], timeout=120)
    lab.on(1, ["pcs", "resource", "delete", "other"], timeout=120)
    lab.wait_until("the cluster is idle", lab.idle)


def test_ocf_tester_accepts_it(rollout):
    lab = rollout.lab
    lab.on(1, ["pcs", "resource", "disable", "kpatch-clone"])
    try:
        rollout.wait_stopped()
        shown = lab.on(1, ["ocf-tester", "-n", "kpatch", AGENT], check=False, timeout=240)
        assert "passed all tests" in shown.stdout + shown.stderr, shown.stdout + shown.stderr
    finally:
        lab.on(1, ["pcs", "resource", "enable", "kpatch-clone"])
        lab.wait_until("the agent is started on all nodes", lambda: rollout.agents() == len(rollout.nodes))


def test_pacemakers_own_tools_accept_the_token(rollout):
    lab = rollout.lab
    # Pacemaker 3 prints warnings about the lab's workload. There must be none about our agent or token.
    result = lab.on(1, ["crm_verify", "--live-check", "-V"], check=False)
    assert "error" not in result.stderr and "kpatch" not in result.stdout + result.stderr, result.stderr
    # pcs 0.12 shows only the first property set, so ours must not come before that of the cluster.
    assert "cluster-name" in lab.on(1, ["pcs", "property"]).stdout
    assert "pcmk-kpatch-token" in lab.on(1, ["cibadmin", "--query", "--scope", "crm_config"]).stdout


def test_nodes_are_patched_after_the_cluster_was_restarted_in_maintenance_mode(rollout):
    """Administrators upgrade Pacemaker on all nodes like this. The agents stay started, but the nodes lose their attributes."""
    lab = rollout.lab

    def started():
        """When the agent was started on each node: its stop removes this file."""
        return [lab.on(index, ["stat", "-c", "%i %y", "/run/pcmk-kpatch/parameters"]).stdout for index in rollout.nodes]

    before = started()
    with_pcsd(lab, *rollout.nodes)
    for command in ("pcs property set maintenance-mode=true", "pcs cluster stop --all", "pcs cluster start --all --wait",
                    "pcs property set maintenance-mode=false"):
        lab.on(1, command, timeout=300)
    lab.wait_until("the cluster is idle", lab.idle)
    assert started() == before
    rollout.install_patch()
    rollout.wait_done()


def test_a_patch_that_cannot_be_used_degrades_the_agent_and_crm_mon_shows_why(rollout):
    lab, good = rollout.lab, rollout.module
    rollout.install_patch(nodes=[2], garbage=True)

    lab.wait_until("you must act on the node", lambda: rollout.monitor_result(2) == 190, 60)
    lab.wait_until("crm_mon shows the reason", lambda: "is not a kernel module" in lab.on(1, ["crm_mon", "-1A"]).stdout, 60)
    assert rollout.token() == "free" and rollout.in_standby() == [] and rollout.insertions(2) == 0

    rollout.take_back(2, good)
    lab.wait_until("you need not act any more", lambda: rollout.monitor_result(2) == 0, 60)
