using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>The records of the runs that have ended.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class HistoryFolderTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string At => _folder.At("history");

    private HistoryFolder History => new(At);

    private string[] Ids => [.. History.Runs().Select(run => run.Id)];

    public void Dispose() => _folder.Dispose();

    private static Run Ended(int number, Verdict verdict = Verdict.Patched) =>
        Runs.Full with
        {
            Id = $"run-{number}",
            Verdict = verdict,
            Started = Runs.Full.Started.AddMinutes(number),
            Ended = Runs.Full.Started.AddMinutes(number + 1),
        };

    [Test]
    public void the_history_is_empty_before_the_first_run_ends() =>
        Assert.That((Ids, History.Unreadable()), Is.EqualTo((Array.Empty<string>(), Array.Empty<string>())));

    [Test]
    public void records_are_complete_except_for_what_was_active_before_and_the_newest_is_first()
    {
        History.Keep(Ended(1));
        History.Keep(Ended(2, Verdict.Stalled));

        Assert.That(Ids, Is.EqualTo((string[])["run-2", "run-1"]));
        Assert.That(
            Runs.Json(History.Runs().Last()),
            Is.EqualTo(Runs.Json(Ended(1) with { ResourceBaseline = new Dictionary<string, ResourceLevel>() })));
        Assert.That(File.GetUnixFileMode(Directory.GetFiles(At)[0]), Is.EqualTo(Files.ForRoot));
    }

    [Test]
    public void a_run_that_ends_twice_is_kept_once()
    {
        History.Keep(Ended(1));
        History.Keep(Ended(1) with { Reason = "again" });
        Assert.That(History.Runs().Single().Reason, Is.EqualTo("again"));
    }

    [Test]
    public void of_several_runs_in_a_row_that_were_put_off_only_the_last_one_is_kept()
    {
        History.Keep(Ended(1, Verdict.Refused));
        History.Keep(Ended(2, Verdict.DrainFailed));
        History.Keep(Ended(3));
        History.Keep(Ended(4, Verdict.Refused));
        History.Keep(Ended(5, Verdict.Refused) with { Patch = Runs.Full.Patch! with { BuildId = "another" } });
        Assert.That(Ids, Is.EqualTo((string[])["run-5", "run-4", "run-3", "run-2"]));
    }

    [Test]
    public void a_hundred_records_are_kept()
    {
        for (var i = 0; i < 103; i++)
            History.Keep(Ended(i));
        Assert.That((Ids.Length, Ids[0], Ids[^1]), Is.EqualTo((100, "run-102", "run-3")));
    }

    [Test]
    public void an_id_that_looks_like_a_path_becomes_a_plain_file_name()
    {
        History.Keep(Ended(1) with { Id = "../../" + new string('x', 500) });
        Assert.That(Directory.GetFiles(At), Has.Length.EqualTo(1));
        Assert.That(_folder.Names(), Is.EqualTo((string[])["history"]));
    }

    [Test]
    public void an_unreadable_record_is_named_and_the_others_are_read()
    {
        History.Keep(Ended(1));
        File.WriteAllText(
            Path.Combine(At, "20990101T000000Z-later.json"),
            Runs.Json(Ended(2)).Replace("\"format\": ", "\"format\": 9", StringComparison.Ordinal));
        File.WriteAllText(Path.Combine(At, "20990101T000001Z-torn.json"), "{\"id\":");

        Assert.That(Ids, Is.EqualTo((string[])["run-1"]));
        Assert.That(
            History.Unreadable().Select(Path.GetFileName),
            Is.EqualTo((string[])["20990101T000000Z-later.json", "20990101T000001Z-torn.json"]));
    }

    [Test]
    public void a_run_ends_even_if_its_record_cannot_be_kept()
    {
        File.WriteAllText(At, "in the way");
        var journal = new JournalFile(_folder.Path);
        journal.Write(Ended(1));
        journal.Close(Ended(1));
        Assert.That((journal.Read().Run, journal.ReadLast()!.Id), Is.EqualTo(((Run?)null, "run-1")));
    }

    [Test]
    public void the_journal_adds_ended_runs_to_the_history_but_no_rehearsals()
    {
        var journal = new JournalFile(_folder.Path);
        journal.Close(Ended(1));
        journal.Close(
            Ended(2) with { TokenTaken = DateTimeOffset.UnixEpoch, Rehearsal = new RehearsalNotes { Id = "3f2a" } });
        journal.Close(null);
        Assert.That(Ids, Is.EqualTo((string[])["run-1"]));
    }
}
