using System.Text.Json;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>What the plan says of a node whose kernel locks something together with others.</summary>
internal sealed partial class PlanTests
{
    private const string MakeLockspace = "\nmkdir -p \"$fake/sys/kernel/dlm/mine\"\n";

    [Test]
    public void an_unmanaged_dlm_lockspace_refuses_its_node()
    {
        _box.Mounts += MakeLockspace;
        var answer = Plan("--node", "n1");
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain(
                "\nRefused  the lockspace mine is in use here, but no cluster resource on n1 manages it: it would keep "
                    + "dlm_controld from stopping, and n1 would be fenced (dlm.unmanaged)\n"
                    + "  To do  see what uses it: dlm_tool lockdebug mine"));
        Assert.That(Ids(Json("--node", "n2"), 0), Is.Empty, "of others it is not known");
    }

    [TestCase("", 2, "\nRefused  mine: locked together with other nodes. If n1 crashed ")]
    [TestCase(
        "gates=dlm.drain=warn\n",
        0,
        "\nWarning  mine: locked together with other nodes. If n1 crashed ")]
    [TestCase("gates=dlm.drain=off\n", 0, null)]
    public void a_dlm_lockspace_refuses_a_run_without_a_drain(string gates, int exitCode, string? says)
    {
        _box.Mounts += MakeLockspace;
        Want(Parameters + "drain=none\n" + gates);
        var answer = Plan("--node", "n1");
        Assert.That(answer.ExitCode, Is.EqualTo(exitCode), answer.ToString());
        Assert.That(answer.Output, says is null ? Does.Not.Contain("mine:") : Does.Contain(says));
        Assert.That(answer.Output, Does.Not.Contain("dlm.unmanaged"));
    }

    [TestCase(
        "case $2 in *token) echo \"$2 (u32) = 3650\";; *) echo \"$2 (u32) = 4380\";; esac",
        "would stop for 8.03 s until the crash is noticed, ")]
    [TestCase(
        "echo \"$2 (u32) = soon\"",
        "would stop for an unknown time (corosync-cmapctl -g runtime.config.totem.token: ")]
    [TestCase(
        "case $2 in *token) echo \"$2 (u32) = 3650\";; *) exit 1;; esac",
        "would stop for an unknown time (corosync-cmapctl -g runtime.config.totem.consensus: ")]
    public void the_plan_shows_how_long_a_crash_would_block_dlm_locks(string cmapctl, string says)
    {
        _box.Mounts += MakeLockspace;
        _box.Tool("corosync-cmapctl", cmapctl);
        Want(Parameters + "drain=none\n");
        var answer = Plan("--node", "n1");
        Assert.That(
            answer.Output,
            Does.Contain(says).And.Contain(" until n1 is fenced, and then until its journal is replayed (dlm.drain)"),
            answer.ToString());
    }

    [Test]
    public void unreadable_dlm_lockspaces_are_reported_as_unknown()
    {
        _box.Mounts += "\nmkdir -p \"$fake/sys/kernel\"; echo >\"$fake/sys/kernel/dlm\"\n";
        Assert.That(Ids(Json("--node", "n1"), 1), Is.EqualTo((string[])["dlm.unknown"]));
    }

    [Test]
    public void the_plan_shows_what_a_rollback_reboot_would_move()
    {
        Want("drain=none\nrollback=reboot\n");
        var answer = Plan("--node", "n1");
        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(
            answer.Output,
            Does.Contain("(drain.stranded)").And.Contain("\n  Drain    none: ").And.Contain(
                    "\n  Reboot   web to n2; disk, address to n3; vm to n2 without a stop; db demoted on n1; "
                        + "db promoted on n2; pinned runs nowhere; its instances of lock, db stop; if the node is "
                        + "unhealthy after the load (rollback=reboot)\n"
                ));
        Want(Parameters + "drain=none\nrollback=reboot\n");
        using var report = Json("--node", "n1");
        Assert.That(
            Node(report.RootElement, "n1").GetProperty("reboot").GetProperty("moves").GetArrayLength(), Is.EqualTo(3));
        Want(Parameters + "rollback=reboot\n");
        Assert.That(
            Node(Json("--node", "n1").RootElement, "n1").GetProperty("reboot").ValueKind,
            Is.EqualTo(JsonValueKind.Null),
            "a drained node has nothing to stop");
    }

    [Test]
    public void a_due_reboot_of_another_node_drains_it_even_with_drain_none()
    {
        HaveDueRebootOfOtherNode();
        Want(Parameters + "drain=none\nreboot=yes\n");

        Assert.That(
            Plan().Output,
            Does.Match("\nExpect   [0-9]+ interruptions: 1 of db, ")
                .And.Contain("\nTakes    about 6 min a node, estimated from the parameters")
                .And.Contain("n1: kernel 5.14.0-1, no patch in force; a reboot into 5.14.0-2 is due (state: due)\n")
                .And.Contain("\n  Drain    web to n2; disk, address to n3; "));
        Want("drain=none\nreboot=yes\n");
        Assert.That(Ids(Json("--node", "n1"), 1), Does.Contain("drain.stranded"));
    }

    [Test]
    public void an_unmanaged_resource_refuses_a_due_reboot_whatever_gates_says()
    {
        HaveDueRebootOfOtherNode();
        // The first resource is web.
        _cib.Add(
            "configuration/resources/primitive",
            "<meta_attributes id=\"web-m\"><nvpair id=\"web-u\" name=\"is-managed\" value=\"false\"/>"
                + "</meta_attributes>");
        Want(Parameters + "drain=none\nreboot=yes\ngates=drain.unmanaged=warn\n");

        Assert.That(Ids(Json("--node", "n1"), 1), Does.Contain("drain.unmanaged"));
    }

    // All services run on n1.
    private void HaveDueRebootOfOtherNode()
    {
        _box.Tool("crm_node", "case $1 in --name) echo n2;; *) echo 1;; esac");
        _cib.Publish(
            "n1",
            ("kpatch-state", "due"),
            ("kpatch-kernel", "5.14.0-1"),
            ("kpatch-next-kernel", "5.14.0-2"),
            ("kpatch-patch", "none"));
    }
}
