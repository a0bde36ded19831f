using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>The journal on real file systems: torn, full, read-only, damaged.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class JournalFileTests : IDisposable
{
    private const int SlotSize = 128 * 1024;
    private readonly TempFolder _folder = new();

    private string Path => _folder.At("run.journal");

    private JournalFile Journal => new(_folder.At(""));

    // The agent's reader of the same files.
    private EndedRuns Ended => new(_folder.At(""));

    public void Dispose() => _folder.Dispose();

    [Test]
    public void without_a_file_there_is_no_run_and_no_damage()
    {
        Assert.That(Journal.Read(), Is.EqualTo(new JournalEntry(null)));
        Assert.That((Journal.ReadLast(), Journal.FindUnreadable()), Is.EqualTo(((Run?)null, (string?)null)));
        Assert.That(new JournalFile("/nowhere/at/all").Read(), Is.EqualTo(new JournalEntry(null)));
    }

    [Test]
    public void rehearsals_are_kept_separately_from_the_last_run()
    {
        var rehearsal = Runs.Full with
        {
            Id = "rehearsal-run",
            TokenTaken = DateTimeOffset.UnixEpoch,
            Ended = DateTimeOffset.UnixEpoch.AddHours(2),
            DrainRecord = new DrainRecord { DrainTime = TimeSpan.FromSeconds(1.5), Moved = [new("vip", "n2")] },
            Rehearsal = new RehearsalNotes { Id = "3f2a", Warnings = ["東京"] },
        };
        Assert.That((Journal.ReadRehearsals(), Ended.Last()), Is.EqualTo((Array.Empty<Run>(), (Run?)null)));
        Journal.Close(Runs.Full with { Ended = DateTimeOffset.UnixEpoch.AddHours(1) });
        Journal.Close(rehearsal);
        Journal.Close(rehearsal with { Id = "stopped", Verdict = Verdict.AgentStopped });

        Assert.That(Journal.ReadLast()!.Id, Is.EqualTo(Runs.Full.Id));
        Assert.That(
            Runs.Json(Journal.ReadRehearsals().Single()),
            Is.EqualTo(Runs.Json(rehearsal with { ResourceBaseline = new Dictionary<string, ResourceLevel>() })));
        Assert.That(Ended.Last()!.Id, Is.EqualTo("rehearsal-run"));
        Assert.That(
            RehearsalOutcome.TextToPublish(Ended.Rehearsals(), null),
            Is.EqualTo(RehearsalOutcome.TextToPublish(Journal.ReadRehearsals(), null)).And.Not.Empty);
        Journal.Close(Runs.Full with { Id = "later", Ended = DateTimeOffset.UnixEpoch.AddHours(3) });
        Assert.That(Ended.Last()!.Id, Is.EqualTo("later"));
    }

    [TestCase("")]
    [TestCase("{}")]
    [TestCase("null")]
    [TestCase("[{\"id\":3}]")]
    public void unreadable_rehearsals_are_ignored_and_the_next_one_is_kept(string text)
    {
        File.WriteAllText(_folder.At("rehearsed.json"), text);
        Assert.That(Journal.ReadRehearsals(), Is.Empty);
        Assert.That(Journal.FindUnreadable(), Does.StartWith($"{_folder.At("rehearsed.json")} cannot be read: "));
        Journal.Close(
            Runs.Full with { TokenTaken = DateTimeOffset.UnixEpoch, Rehearsal = new RehearsalNotes { Id = "3f2a" } });
        Assert.That((Journal.ReadRehearsals().Count, Journal.FindUnreadable()), Is.EqualTo((1, (string?)null)));
    }

    [Test]
    public void a_run_comes_back_as_it_was_written()
    {
        Journal.Write(Runs.Full);
        Assert.That(Runs.Json(Journal.Read().Run), Is.EqualTo(Runs.Json(Runs.Full)));
        Assert.That(Journal.Read().Run!.Reason, Is.EqualTo(Runs.Full.Reason));
        Assert.That(Journal.Read().Run!.ResourceBaseline["web"].Active, Is.EqualTo(3));
    }

    [Test]
    public void the_newest_write_counts_and_the_file_does_not_grow()
    {
        for (var i = 1; i <= 9; i++)
        {
            Journal.Write(Runs.InPhase((Phase)i));
            Assert.That(Journal.Read().Run!.Phase, Is.EqualTo((Phase)i));
            Assert.That(new FileInfo(Path).Length, Is.EqualTo(2 * SlotSize));
        }

        Assert.That(_folder.Names(), Is.EqualTo((string[])["run.journal"]));
    }

    // What the drain moved is noted while the node is in standby. A full disk must not keep it there.
    [Test]
    [NonParallelizable]
    public void notes_for_administrators_are_dropped_if_the_journal_has_no_room_for_them()
    {
        using var disk = new SmallDisk(kilobytes: 400);
        var journal = new JournalFile(disk.Path);
        var begun = Runs.Full with { ResourceBaseline = Active(500) };
        journal.Write(begun);
        disk.Fill();
        var moved = Enumerable.Range(0, 4000).Select(i => new ResourcePlacement($"resource-{i}", "node2"));
        var notes = new DrainRecord { DrainTime = TimeSpan.FromSeconds(2), Moved = [.. moved] };
        var drained = begun with { Phase = Phase.Load, DrainRecord = notes };
        Assert.That(Records.Compact(drained), Has.Length.GreaterThan(SlotSize));

        journal.Write(drained);

        var read = journal.Read().Run!;
        Assert.That(
            (read.Phase, read.ResourceBaseline.Count, read.DrainRecord!.DrainTime, read.DrainRecord.Moved.Count),
            Is.EqualTo((Phase.Load, 500, (TimeSpan?)TimeSpan.FromSeconds(2), 0)));
    }

    [TestCase(900)]
    [TestCase(10000)]
    [NonParallelizable]
    public void a_large_cluster_needs_more_room_only_once_and_a_full_disk_does_not_matter_after_that(int resources)
    {
        using var disk = new SmallDisk(kilobytes: 16 * 1024);
        var journal = new JournalFile(disk.Path);
        journal.Write(Runs.InPhase(Phase.Acquire));
        journal.Write(Runs.InPhase(Phase.Acquire) with { ResourceBaseline = Active(resources) });
        var length = new FileInfo(disk.At("run.journal")).Length;
        disk.Fill();
        foreach (var phase in (Phase[])[Phase.Gate, Phase.Standby, Phase.Drain, Phase.Load])
        {
            // Each record is a little longer.
            journal.Write(Runs.InPhase(phase) with { ResourceBaseline = Active(resources, $"node{phase}") });
            Assert.That(
                (journal.Read().Run!.Phase, journal.Read().Run!.ResourceBaseline.Count),
                Is.EqualTo((phase, resources)));
        }

        Assert.That(new FileInfo(disk.At("run.journal")).Length, Is.EqualTo(length));
        Assert.That(disk.Names(), Is.EqualTo((string[])["run.journal"]));
    }

    [Test]
    public void only_root_can_read_it()
    {
        Journal.Write(Runs.Full);
        Journal.Close(Runs.Full);
        Journal.Write(Runs.Full);
        var files = Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories);
        Assert.That(files, Has.Length.EqualTo(3));
        Assert.That(files.Select(File.GetUnixFileMode), Is.All.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Test]
    public void closing_clears_the_run_and_keeps_it_as_the_last_one()
    {
        Journal.Write(Runs.Full);
        Journal.Close(Runs.Full with { Verdict = Verdict.Patched });
        Assert.That(Journal.Read(), Is.EqualTo(new JournalEntry(null)));
        Assert.That(Journal.ReadLast()!.Verdict, Is.EqualTo(Verdict.Patched));
        Assert.That(_folder.Names(), Is.EqualTo((string[])["history", "last.json"]));
        Journal.Close(null);
        Assert.That(Journal.ReadLast()!.Verdict, Is.EqualTo(Verdict.Patched), "closing nothing forgets nothing");
    }

    // After a crash in the middle of a write, any of its sectors may be on the disk.
    [Test]
    public void a_write_torn_at_any_sector_leaves_the_old_record_or_the_new_one()
    {
        foreach (var writesBefore in (int[])[1, 2, 3])
        {
            File.Delete(Path);
            for (var i = 1; i <= writesBefore; i++)
                Journal.Write(Runs.Long(i));
            var before = File.ReadAllBytes(Path);
            Journal.Write(Runs.Long(writesBefore + 1));
            var after = File.ReadAllBytes(Path);
            var changed = Enumerable.Range(0, after.Length / 512)
                .Where(s => !before.AsSpan(s * 512, 512).SequenceEqual(after.AsSpan(s * 512, 512)))
                .ToList();
            Assert.That(changed, Has.Count.GreaterThan(10), "the test needs a write of several sectors");
            for (var n = 0; n <= changed.Count; n++)
            {
                Mixed(before, after, changed.Take(n));
                AssertIsOneOf(writesBefore, n == changed.Count, $"the first {n} sectors");
                Mixed(before, after, changed.Skip(n));
                AssertIsOneOf(writesBefore, n == 0, $"all but the first {n} sectors");
                Mixed(before, after, changed.Where((_, i) => i != n));
                AssertIsOneOf(writesBefore, n == changed.Count, $"all but sector {n}");
            }
        }
    }

    [Test]
    public void a_torn_first_write_is_reported_as_damage_and_the_next_one_succeeds()
    {
        Journal.Write(Runs.Full);
        var whole = File.ReadAllBytes(Path);
        int[] lengths =
            [0, 1, 511, 512, SlotSize, SlotSize + 127, SlotSize + 128, SlotSize + 600, (2 * SlotSize) - 1];
        foreach (var length in lengths)
        {
            File.WriteAllBytes(Path, whole[..length]);
            var entry = Journal.Read();
            if (entry.Run is null)
                Assert.That(entry.Damaged, Is.EqualTo($"{Path} is damaged"), $"cut to {length}");
            Journal.Write(Runs.InPhase(Phase.Drain));
            Assert.That(Journal.Read().Run?.Phase, Is.EqualTo(Phase.Drain), $"cut to {length}");
        }
    }

    [Test]
    public void one_damaged_byte_costs_at_most_the_newest_write()
    {
        Journal.Write(Runs.InPhase(Phase.Gate));
        Journal.Write(Runs.InPhase(Phase.Standby));
        var sound = File.ReadAllBytes(Path);
        var random = new Random(20260131);
        for (var i = 0; i < 200; i++)
        {
            var bytes = sound.ToArray();
            bytes[(random.Next(2) * SlotSize) + random.Next(900)] ^= (byte)(1 << random.Next(8));
            File.WriteAllBytes(Path, bytes);
            Assert.That(Journal.Read().Run?.Phase, Is.EqualTo(Phase.Gate).Or.EqualTo(Phase.Standby));
        }
    }

    [TestCase(0)]
    [TestCase(1)]
    [TestCase(100)]
    [TestCase(2 * SlotSize)]
    [TestCase(5 * SlotSize)]
    public void garbage_is_reported_as_damage_and_set_aside_when_closed(int size)
    {
        var garbage = new byte[size];
        new Random(1).NextBytes(garbage);
        File.WriteAllBytes(Path, garbage);
        Assert.That(Journal.Read(), Is.EqualTo(new JournalEntry(null, $"{Path} is damaged")));
        Journal.Close(null);
        Assert.That(Journal.Read(), Is.EqualTo(new JournalEntry(null)));
        Assert.That(File.ReadAllBytes(Path + ".damaged"), Is.EqualTo(garbage), "kept for a support case");
    }

    [Test]
    public void the_next_run_does_not_overwrite_a_journal_that_cannot_be_read()
    {
        File.WriteAllText(Path, "garbage");
        Journal.Write(Runs.InPhase(Phase.Gate));
        Assert.That(File.ReadAllText(Path + ".damaged"), Is.EqualTo("garbage"));
        Assert.That(Journal.Read().Run?.Phase, Is.EqualTo(Phase.Gate));
    }

    [TestCase("pcmk-kpatch journal 5 -1 x")]
    [TestCase("pcmk-kpatch journal 5 999999999 x")]
    [TestCase("pcmk-kpatch journal 99999999999999999999 2 x")]
    [TestCase("pcmk-kpatch journal 5 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855")]
    [TestCase("pcmk-kpatch journal")]
    public void a_wrong_header_is_reported_as_damage(string header)
    {
        File.WriteAllBytes(Path, Encoding.ASCII.GetBytes(header.PadRight(2 * SlotSize)));
        Assert.That(Journal.Read().Run, Is.Null);
        Assert.That(Journal.Read().Damaged, Is.Not.Null);
    }

    [TestCase("{", "{\"kind\": \"later\", ")]
    [TestCase("\"policy\": {", "\"policy\": {\"later\": 1, ")]
    [TestCase("\"rehearsal\": {", "\"rehearsal\": {\"later\": null, ")]
    public void a_record_with_an_unknown_member_is_refused(string at, string with)
    {
        var json = Runs.Json(Runs.Full with { Rehearsal = new RehearsalNotes { Id = "3f2a" } });
        Assert.That(Runs.Json(Records.ReadRun(Encoding.UTF8.GetBytes(json))), Is.EqualTo(json));
        var place = json.IndexOf(at, StringComparison.Ordinal);
        var later = json[..place] + with + json[(place + at.Length)..];
        Assert.That(() => Records.ReadRun(Encoding.UTF8.GetBytes(later)), Throws.InstanceOf<JsonException>());
        File.WriteAllText(_folder.At("last.json"), later);
        Assert.That(Journal.ReadLast(), Is.Null);
        Assert.That(Journal.FindUnreadable(), Does.StartWith($"{_folder.At("last.json")} cannot be read: "));
        File.Delete(_folder.At("last.json"));
        File.WriteAllText(_folder.At("rehearsed.json"), $"[{json}, {later}]");
        Assert.That(Journal.ReadRehearsals(), Is.Empty);
        Assert.That(Journal.FindUnreadable(), Does.StartWith($"{_folder.At("rehearsed.json")} cannot be read: "));
        Assert.That(File.ReadAllText(_folder.At("rehearsed.json")), Is.EqualTo($"[{json}, {later}]"));
    }

    [Test]
    public void a_record_with_a_missing_member_is_refused()
    {
        var whole = JsonNode.Parse(Runs.Json(Runs.Full))!.AsObject();
        bool IsRead(string name)
        {
            var without = whole.DeepClone().AsObject();
            without.Remove(name);
            File.WriteAllText(_folder.At("last.json"), without.ToJsonString());
            return Journal.FindUnreadable() is null;
        }

        // That one is computed.
        Assert.That(whole.Select(member => member.Key).Where(IsRead), Is.EqualTo((string[])["drain"]));
    }

    [TestCase("""{"change": "flash-firmware"}""")]
    [TestCase("""{"from": "1", "to": "2"}""")]
    [TestCase("""{"change": "boot-kernel", "from": "1", "to": "2"}""")]
    [TestCase("7")]
    public void a_change_that_is_unknown_or_incomplete_is_refused(string change)
    {
        var record = JsonNode.Parse(Runs.Json(Runs.Full))!;
        record["changes"] = JsonNode.Parse($"[{change}]");

        Assert.That(
            () => Records.ReadRun(Encoding.UTF8.GetBytes(record.ToJsonString())), Throws.InstanceOf<JsonException>());
    }

    [Test]
    [NonParallelizable]
    public void a_record_without_room_is_refused_and_the_one_before_it_stays()
    {
        using var disk = new SmallDisk(kilobytes: 400);
        var journal = new JournalFile(disk.Path);
        journal.Write(Runs.Full);
        disk.Fill();
        Assert.That(
            () => journal.Write(Runs.Full with { ResourceBaseline = Active(10000) }),
            Throws.TypeOf<ToolFailedException>().With.Message.Contains("free some space in"));
        Assert.That(Runs.Json(journal.Read().Run), Is.EqualTo(Runs.Json(Runs.Full)));
        Assert.That(disk.Names(), Is.EqualTo((string[])["run.journal"]));
    }

    [TestCase("")]
    [TestCase("{")]
    [TestCase("null")]
    [TestCase("{}")]
    [TestCase("[1,2]")]
    [TestCase("{\"format\": 7}")]
    public void garbage_in_place_of_the_last_run_is_reported(string text)
    {
        File.WriteAllText(_folder.At("last.json"), text);
        Assert.That(Journal.ReadLast(), Is.Null);
        Assert.That(Journal.FindUnreadable(), Is.Not.Null);
    }

    [Test]
    public void a_journal_that_cannot_be_read_is_a_failure()
    {
        Directory.CreateDirectory(Path);
        Assert.That(() => Journal.Read(), Throws.TypeOf<ToolFailedException>().With.Message.StartsWith(Path));
        Assert.That(() => Journal.Write(Runs.Full), Throws.TypeOf<ToolFailedException>());
    }

    [Test]
    public void a_link_in_the_way_is_not_followed()
    {
        var elsewhere = _folder.At("elsewhere");
        File.CreateSymbolicLink(Path, elsewhere);
        Assert.That(() => Journal.Write(Runs.Full), Throws.TypeOf<ToolFailedException>());
        Assert.That(File.Exists(elsewhere), Is.False);
        File.WriteAllText(elsewhere, "precious");
        Journal.Write(Runs.Full);
        Assert.That(new FileInfo(Path + ".damaged").LinkTarget, Is.EqualTo(elsewhere), "the link itself is set aside");
        File.CreateSymbolicLink(_folder.At("last.json.new"), elsewhere);
        Journal.Close(Runs.Full);
        Assert.That(File.ReadAllText(elsewhere), Is.EqualTo("precious"));
    }

    [Test]
    public void a_missing_folder_is_a_failure() =>
        Assert.That(
            () => new JournalFile("/nowhere").Write(Runs.Full),
            Throws.TypeOf<ToolFailedException>().With.Message.Contains("/nowhere/run.journal"));

    private static Dictionary<string, ResourceLevel> Active(int resources, string node = "node1") =>
        Enumerable.Range(0, resources)
            .ToDictionary(i => $"some-resource-with-a-name-{i}", _ => new ResourceLevel(1, 0, true, [node]));

    private void Mixed(byte[] before, byte[] after, IEnumerable<int> sectors)
    {
        var mixed = before.ToArray();
        foreach (var sector in sectors)
            after.AsSpan(sector * 512, 512).CopyTo(mixed.AsSpan(sector * 512));
        File.WriteAllBytes(Path, mixed);
    }

    private void AssertIsOneOf(int before, bool isWhole, string what)
    {
        var read = Journal.Read().Run;
        Assert.That(read, Is.Not.Null, what);
        Assert.That(Runs.Json(read), Is.EqualTo(Runs.Json(Runs.Long(isWhole ? before + 1 : before))), what);
    }
}
