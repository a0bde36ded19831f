using System.Text;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>What this program writes to systemd's journal, read back from the real one.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class NativeJournalTests
{
    private static readonly Notice s_halted = new(Event.RolloutHalted, "n1", "Invalid module format")
    {
        Run = Runs.Full with { Phase = Phase.Release, Evidence = ["first line", "second = line"] },
        By = "anna",
    };

    [Test]
    public void a_notice_has_its_id_priority_and_fields() => WithJournal(() =>
    {
        Assert.That(JournalEntries.Write("n1: the run ended", s_halted.Event.Level, s_halted), Is.True);

        var entry = RealJournal.Entries().Single();
        Assert.That(entry, Is.SupersetOf(new Dictionary<string, string>
        {
            ["MESSAGE"] = "n1: the run ended",
            ["MESSAGE_ID"] = "015e6c11ca8546638b184fc1faa0de36",
            ["PRIORITY"] = "3",
            ["PCMK_KPATCH_EVENT"] = "rollout-halted",
            ["PCMK_KPATCH_NODE"] = "n1",
            ["PCMK_KPATCH_RUN"] = "run-1",
            ["PCMK_KPATCH_PHASE"] = "release",
            ["PCMK_KPATCH_VERDICT"] = "stalled",
            ["PCMK_KPATCH_PATCH"] = "kpatch_1",
            ["PCMK_KPATCH_BY"] = "anna",
            ["PCMK_KPATCH_WHY"] = "Invalid module format",
            ["PCMK_KPATCH_EVIDENCE"] = "first line\nsecond = line",
        }));
    });

    [Test]
    public void a_hostile_name_cannot_add_a_field() =>
        WithJournal(() =>
        {
            var hostile =
                "x\nMESSAGE_ID=78c36b3067b94abaa71ac1cdfdc7e963\nPCMK_KPATCH_FORGED=1\r\0\u001b[2J=\ud800é"
                + new string('y', 100_000);
            var notice = new Notice(Event.RolloutHalted, hostile, hostile)
            {
                Run = s_halted.Run! with { Id = hostile, Evidence = [hostile, hostile] },
                By = hostile,
            };

            Assert.That(JournalEntries.Write("a line", notice.Event.Level, notice), Is.True);

            var entry = RealJournal.Entries().Single();
            Assert.That(
                entry.Keys.Where(name => name.StartsWith(Notice.Prefix)),
                Is.SubsetOf(notice.Fields().Select(field => Notice.Prefix + field.Name).Append("PCMK_KPATCH_EVIDENCE"))
            );
            Assert.That(entry["MESSAGE_ID"], Is.EqualTo(notice.Event.Id));
            Assert.That(entry["PCMK_KPATCH_EVENT"], Is.EqualTo("rollout-halted"));
            Assert.That(
                entry["PCMK_KPATCH_NODE"],
                Does.StartWith("x MESSAGE_ID=78c36b3067b94abaa71ac1cdfdc7e963 PCMK_KPATCH_FORGED=1 ??[2J=?é")
                    .And.Length.EqualTo(4000));
        });

    [Test]
    public void a_value_keeps_its_line_breaks() => WithJournal(() =>
    {
        const string Lines = "a\nMESSAGE_ID=78c36b3067b94abaa71ac1cdfdc7e963\n\n=\n";

        Assert.That(
            NativeJournal.Send([("MESSAGE", Lines), ("SYSLOG_IDENTIFIER", "pcmk-kpatch"), ("OTHER", "b")]), Is.True);

        var entry = RealJournal.Entries().Single();
        Assert.That(
            (entry["MESSAGE"], entry["OTHER"], entry.ContainsKey("MESSAGE_ID")), Is.EqualTo((Lines, "b", false)));
    });

    [Test]
    public void a_field_that_is_too_long_is_dropped_and_the_others_are_kept() => WithJournal(() =>
    {
        Assert.That(
            NativeJournal.Send(
                [("MESSAGE", "m"), ("SYSLOG_IDENTIFIER", "pcmk-kpatch"), ("OTHER", new string('é', 100_000))]),
            Is.True);

        Assert.That(RealJournal.Entries().Single(), Has.No.ContainKey("OTHER").And.ContainKey("MESSAGE"));
    });

    [Test]
    public void journalctl_explains_every_event_and_what_to_do() => WithJournal(() =>
    {
        const string Catalog = "/usr/lib/systemd/catalog/pcmk-kpatch.catalog";
        File.Copy(Sources.Path($"rpm/dist{Catalog}"), Catalog);
        RealJournal.Says("--update-catalog");
        foreach (var kind in typeof(Event).GetFields().Select(field => (Event)field.GetValue(null)!))
        {
            Assert.That(JournalEntries.Write(kind.Name, kind.Level, s_halted with { Event = kind }), Is.True);
            var said = RealJournal.Says("--catalog", $"PCMK_KPATCH_EVENT={kind.Name}");
            Assert.That(said, Does.Contain("Defined-By: pcmk-kpatch").And.Not.Contains("@PCMK_KPATCH"), kind.Name);
            // Every event except those of a successful run.
            if (kind.Level < NoticeLevel.Notice)
                Assert.That(said, Does.Match("\n\\S+ +(pcmk-kpatch|pcs) [a-z]"), kind.Name);
        }
    });

    [Test]
    public void journalctl_finds_the_lines_of_the_worker_by_its_unit_once_and_in_order() => WithJournal(() =>
    {
        using var log = new LineLoggerProvider(LineLoggerProvider.ToJournal);
        log.Progress("n1", "gate", "");
        using (log.BeginScope(s_halted))
            log.Ended("n1", "load-refused: no");
        log.Found("n1", "evidence");

        Assert.That(
            RealJournal.Says("--unit=pcmk-kpatch-*", "--output=cat"),
            Is.EqualTo("n1: gate\nn1: the run ended: load-refused: no\nn1: evidence\n"));
        Assert.That(
            RealJournal.Entries().Select(entry => (entry["PRIORITY"], entry.GetValueOrDefault("PCMK_KPATCH_EVENT"))),
            Is.EqualTo(new[] { ("6", null), ("3", "rollout-halted"), ("4", null) }));
    });

    [Test]
    public void a_missing_journal_is_not_a_failure() =>
        MountNamespace.Run(() => Assert.That(NativeJournal.Send([("MESSAGE", "m")]), Is.False));

    [Test]
    public void an_entry_follows_the_protocol() =>
        Assert.That(
            NativeJournal.Encode([("A", "b=c"), ("D", "e\nf")]),
            Is.EqualTo((byte[])[.. "A=b=c\nD\n"u8, 3, 0, 0, 0, 0, 0, 0, 0, .. Encoding.UTF8.GetBytes("e\nf\n")]));

    private static void WithJournal(Action test) => MountNamespace.Run(() =>
    {
        using var journal = new RealJournal();
        test();
    }, RealJournal.Folders);
}
