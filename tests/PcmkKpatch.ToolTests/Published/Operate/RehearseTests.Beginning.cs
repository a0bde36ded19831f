namespace PcmkKpatch.ToolTests.Published;

/// <summary>What "rehearse" says and asks before it begins.</summary>
internal sealed partial class RehearseTests
{
    [Test]
    public void a_hold_and_a_closed_window_do_not_prevent_a_rehearsal()
    {
        Want($"allow_stranded=pinned\nblackout={DateTime.UtcNow.AddDays(-2):yyyy-MM-dd}..2099-01-01\n");
        _cib.HoldAll("freeze");
        EndsAtOnce("rehearsed drain=1.0 return=1.0 moved= stopped= back= why=well warnings=");
        var answer = Rehearse();
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(
            answer.Output,
            Does.Match("this does not prevent the rehearsal: .*freeze\n")
                .And.Contain("this does not prevent the rehearsal: no real run may begin now (not in the next two "));
    }

    // The node asks the same before it begins, also if no patch is due there.
    [Test]
    public void a_rehearsal_does_not_begin_if_this_node_cannot_be_drained()
    {
        _cib.Publish("n1", ("standby", "off"));
        var answer = Rehearse();
        Assert.That((answer.ExitCode, Requested()), Is.EqualTo((2, (string?)null)), answer.ToString());
        Assert.That(answer.Output, Does.Contain("Refused  n1 ").And.Contain("(drain.standby-off)"));
    }

    // A rehearsal loads nothing.
    [Test]
    public void problems_of_a_patch_do_not_prevent_a_rehearsal()
    {
        Want("allow_stranded=pinned\npatch=/nowhere/kpatch.ko\n");
        _cib.Publish("n2", ("kpatch-state", "action-required patch.damaged: the patch is damaged"));
        _cib.Publish("n3", ("kpatch-state", "waiting schedule.postponed: the last run failed"));
        EndsAtOnce("rehearsed drain=1.0 return=1.0 moved= stopped= back= why=well warnings=");
        var answer = Rehearse();
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
    }

    // After Ctrl-C, its request is still there.
    [Test]
    public void a_rehearsal_that_is_over_does_not_prevent_the_next_one()
    {
        Lay(s_request.Text);
        EndsAtOnce("rehearsed drain=1.0 return=1.0 moved= stopped= back= why=well warnings=");
        foreach (var node in s_request.Nodes)
            _cib.Publish(node, ("kpatch-rehearsed", $"{s_request.Id} rehearsed"));
        var answer = Rehearse();
        Assert.That((answer.ExitCode, Requested()), Is.EqualTo((0, (string?)null)), answer.ToString());
        Assert.That(answer.Output, Does.Match("rehearsal [0-9a-f]{12} has begun\n"));
    }

    [Test]
    [Category("Gate")]
    public void a_rehearsal_asks_before_it_begins([Values("y", "", null)] string? typed)
    {
        EndsAtOnce("rehearsed drain=1.0 return=1.0 moved= stopped= back= why=well warnings=");
        var before = _cib.Text;
        // script(1) makes a terminal.
        var onTerminal = $"printf '{typed}\\n' | script --quiet --return --command \"$0 rehearse\" /dev/null";
        var answer = typed is null
            ? Verb("rehearse")
            : _box.Run(
                ["sh", "-c", onTerminal, _box.Program], ("SHELL", "/bin/sh"), ("PATH", "/usr/sbin:/usr/bin:/bin"));
        Assert.That(answer.Output, Does.Contain("this drains n2, then n3, then n1"));
        if (typed == "y")
        {
            Assert.That(answer.Output, Does.Contain("Begin? [y/N] ").And.Contain("has begun"));
            return;
        }

        Assert.That(answer.ExitCode, Is.EqualTo(1));
        var shown = answer.Output + answer.Errors;
        Assert.That(shown, Does.Contain("not begun, and nothing was changed"));
        Assert.That(shown.Contains("add --yes"), Is.EqualTo(typed is null), "only if it cannot ask");
        Assert.That(_cib.Text, Is.EqualTo(before));
    }
}
