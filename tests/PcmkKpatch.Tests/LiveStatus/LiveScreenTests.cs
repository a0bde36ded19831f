using NUnit.Framework;

namespace PcmkKpatch.Tests.LiveStatus;

public sealed class LiveScreenTests
{
    private static readonly LiveStatusView s_rollout = new()
    {
        At = new DateTimeOffset(2026, 11, 27, 5, 30, 12, TimeSpan.Zero),
        Head =
        [
            new("Rollout", "node3 is being patched (since 2026-11-27T05:29:30Z)"),
            LiveLine.WithBar("Progress", 1.0 / 3, "1 of 3 nodes done"),
        ],
        Nodes =
        [
            new("node1", true, "online", "none", "waiting", Tone.Plain) { Kernel = "5.14.0-362.8.1.el9_3.x86_64" },
            new("node2", false, "online", "kpatch_5_14_0_362_8_1_1_3", "patched", Tone.Good),
            new("node3", false, "standby", "none", "drain", Tone.Busy),
        ],
        Notes = [new("Detail", "node3: still active here: db")],
    };

    [Test]
    public void a_rollout_in_eighty_columns() => Assert.That(Screen(s_rollout, 80, 24), Is.EqualTo(
        """
        Rollout  node3 is being patched (since 2026-11-27T05:29:30Z)
        Progress [####--------] 1 of 3 nodes done

          NODE   CLUSTER  PATCH IN FORCE             STATE
        * node1  online   none                       waiting
          node2  online   kpatch_5_14_0_362_8_1_1_3  patched
          node3  standby  none                       drain

        Kernel   5.14.0-362.8.1.el9_3.x86_64 on node1
        Detail   node3: still active here: db
        As of 2026-11-27 05:30:12 UTC. Ctrl-C ends this view; the rollout continues.
        """));

    [Test]
    public void a_wide_terminal_has_a_column_for_the_kernel() =>
        Assert.That(Screen(s_rollout, 100, 24), Does.Contain("CLUSTER  KERNEL  ").And.Not.Contain("Kernel"));

    [Test]
    public void no_letter_is_lost_at_any_width([Range(10, 90, 4)] int width)
    {
        var word = string.Concat(Enumerable.Range(100, 40));
        var view = s_rollout with { Head = [new("Rollout", $"halted: {word} is the cause")] };

        var letters = string.Concat(Lines(view, width, 200)).Replace(" ", "", StringComparison.Ordinal);

        Assert.That(letters, Does.Contain($"halted:{word}isthecause").And.Contain("kpatch_5_14_0_362_8_1_1_3"));
    }

    [Test]
    public void a_failed_reading_is_shown_even_if_there_is_no_room([Values(4, 24)] int height) => Assert.That(
        Lines(s_rollout with { Problem = "crm_mon -1: no answer in 30 s" }, 80, height)[^1],
        Is.EqualTo("As of 2026-11-27 05:30:12 UTC. No newer data: crm_mon -1: no answer in 30 s"));

    [Test]
    public void details_without_room_are_not_left_out_silently() =>
        Assert.That(Lines(s_rollout, 80, 10)[^2], Is.EqualTo("… more: pcmk-kpatch status"));

    [Test]
    public void of_thirty_two_nodes_the_active_ones_and_those_with_problems_come_first()
    {
        var nodes = Enumerable
            .Range(1, 32)
            .Select(i => new LiveNode($"node{i:00}", i == 1, "online", "kpatch_1_1", "patched", Tone.Good))
            .ToArray();
        nodes[19] = nodes[19] with { State = "action-required", Tone = Tone.Bad };
        nodes[30] = nodes[30] with { State = "soak", Tone = Tone.Busy };

        Assert.That(Screen(s_rollout with { Head = [s_rollout.Head[0]], Nodes = nodes }, 80, 11), Is.EqualTo(
            """
            Rollout  node3 is being patched (since 2026-11-27T05:29:30Z)

              NODE    CLUSTER  KERNEL   PATCH IN FORCE  STATE
            * node01  online   unknown  kpatch_1_1      patched
              node02  online   unknown  kpatch_1_1      patched
              node03  online   unknown  kpatch_1_1      patched
              node20  online   unknown  kpatch_1_1      action-required
              node31  online   unknown  kpatch_1_1      soak
              … and 27 more: 27 patched
            … more: pcmk-kpatch status
            As of 2026-11-27 05:30:12 UTC. Ctrl-C ends this view; the rollout continues.
            """));
        Assert.That(Screen(s_rollout with { Nodes = nodes }, 80, 60), Does.Not.Contain("more"));
    }

    [Test]
    public void no_line_and_no_screen_is_larger_than_the_terminal(
        [Values(1, 2, 5, 20, 59, 60, 80, 200)] int width, [Values(1, 2, 3, 5, 10, 50)] int height)
    {
        var nodes = Enumerable
            .Range(1, 32)
            .Select(i => new LiveNode(
                new string((char)('a' + (i % 26)), 5 * i),
                i == 2,
                "online",
                "kpatch" + new string('x', i),
                "waiting",
                Tone.Busy))
            .ToArray();
        var lines = Lines(s_rollout with { Nodes = nodes }, width, height);

        Assert.That(lines, Has.Count.LessThanOrEqualTo(height));
        Assert.That(lines.Select(line => line.Length), Is.All.LessThanOrEqualTo(width));
    }

    [Test]
    public void text_of_others_cannot_move_the_cursor()
    {
        var view = s_rollout with
        {
            Head = [new("Rollout", "\e[2J\e]0;pwned\a gone\r\n")],
            Nodes = [new("no\u202ede\b\b", false, "online", "\u009b31m", "dra\tin\u0000\e[1A", Tone.Busy)],
            Problem = "\e[3J",
        };

        foreach (var line in Lines(view, 80, 24).Concat(LiveScreen.Page(view, 80, colour: false)))
            Assert.That(line, Does.Not.Match("[\u0000-\u001f\u007f-\u009f\u202e]"));
        Assert.That(string.Join("", LiveLog.Between(null, view)), Does.Not.Match("[\u0000-\u001f\u007f-\u009f\u202e]"));
    }

    [Test]
    public void colours_do_not_count_as_columns()
    {
        var view = s_rollout with { Head = [new("To do", new string('x', 100), Tone.Bad)] };
        var (plain, coloured) = (LiveScreen.Of(view, 80, 24, colour: false), LiveScreen.Of(view, 80, 24, colour: true));

        Assert.That(plain, Has.None.Contains("\e"));
        Assert.That(
            coloured.Select(l => System.Text.RegularExpressions.Regex.Replace(l, "^\e\\[3[123]m(.*)\e\\[0m$", "$1")),
            Is.EqualTo(plain));
        Assert.That(coloured[0], Does.StartWith("\e[31mTo do").And.EndWith("x\e[0m"));
        Assert.That(
            coloured.Count(l => l.StartsWith("\e[32m", StringComparison.Ordinal)), Is.EqualTo(1), "node2 is patched");
    }

    private static string Screen(LiveStatusView view, int width, int height) =>
        string.Join('\n', Lines(view, width, height));

    private static IReadOnlyList<string> Lines(LiveStatusView view, int width, int height) =>
        LiveScreen.Of(view, width, height, colour: false);
}
