using System.Text.Json;
using PcmkKpatch.ToolTests.Report;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>What n1 copies from the CIB on its disk, and what it reports when the CIB has forgotten that.</summary>
internal sealed partial class ReportTests
{
    private readonly List<Run> _ofOther = [];
    private int _backups;

    private string CopyOfOther => _box.State("summaries/n2.txt");

    [Test]
    public void fifty_rollouts_are_known_although_the_cib_has_three()
    {
        for (var i = 1; i <= 52; i++)
        {
            PatchOther(keepsBackup: false);
            if (i % 2 == 0)
                Wake();
        }

        var rollouts = ReadAll();

        Assert.That(rollouts.Select(RunsOf), Is.EqualTo(Enumerable.Range(0, 52).Select(i => $"n2-{i}")));
        Assert.That(rollouts.Select(IsComplete), Has.All.True);
        Assert.That(File.GetUnixFileMode(CopyOfOther), Is.EqualTo(Files.ForRoot));
    }

    [Test]
    public void runs_that_follow_each_other_quickly_are_copied_from_the_backups_of_the_cib()
    {
        for (var i = 0; i < 8; i++)
            PatchOther();
        Assert.That(ReadAll(), Has.Count.EqualTo(8), "before they are copied");

        Wake();
        Directory.Delete(_box.Library("pacemaker"), recursive: true);

        Assert.That(ReadAll().Select(IsComplete), Has.Exactly(8).Items.And.All.True);
        Assert.That(Words(ReportWithoutCluster().Output), Does.Contain("(run n2-7)"));
    }

    [Test]
    public void what_was_published_while_this_node_was_down_is_marked()
    {
        PatchOther();
        Wake();
        for (var i = 0; i < 5; i++)
            Keep(PatchOther(keepsBackup: false) with { Node = "n1", Id = $"n1-{i + 1}" });
        Wake();

        var rollouts = ReadAll();

        Assert.That(rollouts.Select(RunsOf).Take(4), Is.EqualTo(["n2-0", "n1-1", "n1-2", "n1-3 n2-3"]));
        Assert.That(rollouts.Select(IsComplete), Is.EqualTo([true, false, false, false, true, true]));
        Assert.That(
            Words(Report("--since", "2026-01-01").Output),
            Does.Contain("kpatch_1: patched on n1; unknown on n2 Unknown whether n2 had a run, because ")
                .And.Contain("Unknown runs of n2 may be missing between 2026-01-27 21:59:41 UTC and 2026-01-30 "));
    }

    [Test]
    public void a_change_without_a_new_run_writes_nothing()
    {
        PatchOther();
        Wake();
        File.Delete(CopyOfOther);

        Wake();

        Assert.That(CopyOfOther, Does.Not.Exist);
    }

    [Test]
    [Category("Gate")]
    public void a_copy_that_has_failed_is_tried_again()
    {
        PatchOther();
        _box.Lay(_box.State("summaries"), "in the way");
        _ = _box.Act("wake");
        File.Delete(_box.State("summaries"));

        Wake();

        Assert.That(File.ReadAllText(CopyOfOther), Does.Contain("run=n2-0 "));
    }

    [TestCase("summaries v9 node=n2\nall is new\n", true)]
    [TestCase("\0\0\0", false)]
    public void a_copy_that_cannot_be_read_is_named_and_only_replaced_if_it_is_damaged(string text, bool stays)
    {
        _box.Lay(CopyOfOther, text);
        PatchOther();
        Assert.That(Words(Report().Output), Does.Contain("/summaries/n2.txt").And.Contain("(run n2-0)"));

        Wake();

        Assert.That(File.ReadAllText(CopyOfOther) == text, Is.EqualTo(stays));
    }

    [TestCase(TokenState.Parked, "failed", "parked")]
    [TestCase(TokenState.Held, "under way", "under way")]
    public void the_first_run_of_a_rollout_is_shown_before_it_has_ended_on_another_node(
        TokenState state, string outcome, string word)
    {
        PatchOther();
        var since = Reports.Begin.AddHours(1);
        _cib.Token = state == TokenState.Parked
            ? Token.Parked("n2", "open", "boot", since, "the kernel warns", build: "next").Text
            : Token.Held("n2", "open", "boot", since, build: "next").Text;

        using var report = Json();

        var rollout = report.RootElement.GetProperty("rollouts").EnumerateArray().Single();
        Assert.That(
            (RunsOf(rollout), Text(rollout, "outcome"), Text(rollout, "summary"), IsComplete(rollout)),
            Is.EqualTo(("open", outcome, $"{word} on n2", false)));
    }

    // n2 gets a new patch, a day after the last one. Pacemaker writes the CIB to the disk of n1.
    private Run PatchOther(bool keepsBackup = true)
    {
        var number = _ofOther.Count;
        var run = Reports.Run("n2", Reports.Begin.AddDays(number), Verdict.Patched, $"n2-{number}", "n3");
        run = run with { Patch = run.Patch! with { Name = $"kpatch_{number}", BuildId = $"b{number}" } };
        _ofOther.Insert(0, run);
        var value = new CibValue(CibHistory.IdOf("n2"), NodeHistory.Text("n2", _ofOther));
        var onDisk = _box.Library("pacemaker/cib/cib.xml");
        if (keepsBackup && File.Exists(onDisk))
            File.Move(onDisk, _box.Library($"pacemaker/cib/cib-{_backups++}.raw"));
        _box.Lay(onDisk, $"<cib><configuration><crm_config>{value.Xml}</crm_config><nodes></nodes>");
        _cib.SetProperty(value.Id, value.Text);
        return run;
    }

    private void Wake()
    {
        var answer = _box.Act("wake");
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
    }

    private List<JsonElement> ReadAll()
    {
        using var report = Json("--since", "2026-01-01");
        return [.. report.RootElement.GetProperty("rollouts").Clone().EnumerateArray()];
    }

    private static string RunsOf(JsonElement rollout) =>
        string.Join(' ', rollout.GetProperty("runs").EnumerateArray().Select(run => Text(run, "id")));

    private static bool IsComplete(JsonElement rollout) => rollout.GetProperty("is_complete").GetBoolean();
}
