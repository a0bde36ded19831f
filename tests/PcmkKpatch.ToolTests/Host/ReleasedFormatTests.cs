using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;
using PcmkKpatch.Updates;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>
/// Everything that a released program has stored opens whole. Most tests write again what they have read, from its
/// parts, and compare that with the sample. So no value can be lost or reset.
/// </summary>
[TestFixtureSource(nameof(Commits))]
internal sealed class ReleasedFormatTests(string commit)
{
    // The first release has other formats, which are migrated.
    private static IEnumerable<string> Commits => ReleasedSample.Commits.Where(commit => commit != "ea0d886");

    private IEnumerable<ReleasedSample> Samples => ReleasedSample.Of(commit);

    [TestCase("rehearsing", Phase.Drain)]
    [TestCase("soak", Phase.Soak)]
    [TestCase("parked", Phase.Parked)]
    [TestCase("aborting", Phase.Parked)]
    [TestCase("load", Phase.Load)]
    public void the_journal_opens_whole_and_can_be_continued(string state, Phase phase)
    {
        using var folder = new TempFolder();
        Sample(state).CopyTo("state", folder.Path);
        var stored = ReadNewestSlot(folder.At("run.journal"));
        var journal = new JournalFile(folder.Path);

        var (run, damaged) = journal.Read();

        Assert.That((run?.Phase, damaged), Is.EqualTo((phase, (string?)null)));
        AssertWhole(stored, run!);
        journal.Write(run! with { Reason = "continued" });
        stored["reason"] = "continued";
        AssertWhole(stored, journal.Read().Run!);
    }

    [Test]
    public void the_journal_of_each_phase_and_each_kind_of_work_opens_whole()
    {
        var folder = Path.Combine(TestContext.CurrentContext.TestDirectory, "Golden", "journals");
        var journals = Directory.GetFiles(folder, "*", SearchOption.AllDirectories).SelectMany(File.ReadLines).ToList();

        Assert.That(journals, Is.Not.Empty);
        foreach (var journal in journals)
            AssertWhole(JsonNode.Parse(journal)!, Records.ReadRun(Encoding.UTF8.GetBytes(journal)));
    }

    [Test]
    public void an_update_opens_whole_while_it_waits_and_while_it_is_installed()
    {
        foreach (var sample in Samples.Where(sample => sample.FilesIn("state/updates").Length > 0))
        {
            var text = sample.Values("pcmk-kpatch-update").Single();
            var request = UpdateRequest.Parse(text);
            var prepared = new UpdateFolder(sample.At("state/updates")).Read(request.Id)!;

            Assert.That(request.Text, Is.EqualTo(text));
            var written = JsonSerializer.SerializeToNode(prepared, Records.Default.PreparedUpdate);
            Assert.That(FindLost(ReadJson(sample.At($"state/updates/{request.Id}.json")), written), Is.Empty);
            Assert.That((prepared.Skipped.Count, prepared.Dependencies.Count), Is.EqualTo((0, 0)));
            Assert.That(DownloadFolder.PathOf(prepared.ListArriving()[0]), Does.EndWith("/app-2-1.x86_64.rpm"));
            using var folder = new TempFolder();
            sample.CopyTo("state", folder.Path);
            if (new JournalFile(folder.Path).Read().Run is { } run)
                AssertWhole(ReadNewestSlot(folder.At("run.journal")), run);
        }
    }

    [TestCase("patched", Verdict.Patched)]
    [TestCase("halted", Verdict.Unhealthy)]
    [TestCase("quarantined", Verdict.NodeDown)]
    public void the_last_run_opens_whole(string state, Verdict verdict)
    {
        var folder = Sample(state).At("state");

        var run = new JournalFile(folder).ReadLast()!;

        Assert.That(run.Verdict, Is.EqualTo(verdict));
        AssertWhole(ReadJson(Path.Combine(folder, "last.json")), run);
        var ofAgent = AgentRecords.ReadEndedRuns(File.ReadAllBytes(Path.Combine(folder, "last.json"))).Single();
        Assert.That(
            (ofAgent.Id, ofAgent.Ended, ofAgent.Verdict, ofAgent.Reason),
            Is.EqualTo((run.Id, run.Ended, run.Verdict, run.Reason)));
    }

    [Test]
    public void a_rehearsal_opens_whole_and_is_published_as_before()
    {
        var sample = Sample("rehearsed");

        var runs = new JournalFile(sample.At("state")).ReadRehearsals();

        AssertWhole(ReadJson(sample.At("state/rehearsed.json")).AsArray().Single()!.DeepClone(), runs.Single());
        var published = sample.Values(AttributeNames.Rehearsal);
        Assert.That(published, Does.Contain(RehearsalOutcome.TextToPublish(runs, null)));
        var ofAgent = new EndedRuns(sample.At("state")).Rehearsals();
        Assert.That(published, Does.Contain(RehearsalOutcome.TextToPublish(ofAgent, null)));
        Assert.That(published.Select(text => RehearsalOutcome.Parse(text)?.ToString()), Is.EqualTo(published));
    }

    [Test]
    public void the_history_opens_whole_and_is_published_as_before()
    {
        var sample = Sample("quarantined");
        var files = sample.FilesIn("state/history");

        var runs = new HistoryFolder(sample.At("state/history")).Runs().ToList();

        Assert.That(runs, Has.Count.EqualTo(files.Length).And.Count.AtLeast(3));
        foreach (var (file, run) in files.Reverse().Zip(runs))
            AssertWhole(ReadJson(file), run);
        var written = WithoutNewWords(NodeHistory.Text("node2", runs));
        Assert.That(sample.Values(CibAdmin.HistoryPrefix), Does.Contain(written));
    }

    [Test]
    public void the_histories_in_the_cib_open_whole()
    {
        var stored = Samples.SelectMany(sample => sample.Values(CibAdmin.HistoryPrefix)).Distinct().ToList();

        var opened = stored.Select(text => NodeHistory.Parse(text)!);

        Assert.That(stored, Is.Not.Empty);
        Assert.That(opened.Select(WriteAgain).Select(WithoutNewWords), Is.EqualTo(stored.Select(EndPhasesInTime)));
    }

    // No run can be made from the digest of its load. So that is written as it was read.
    private static string WriteAgain(NodeHistory history)
    {
        var loads = new Queue<string>(history.Runs.Select(run => run.Trial?.Load).OfType<string>());
        var written = NodeHistory.Text(history.Node, history.Runs.Select(ToRun));
        return Regex.Replace(written, "(?<= load=)[0-9a-f]+", _ => loads.Dequeue());
    }

    // Since 0.3.0, a trial has these words in addition.
    private string WithoutNewWords(string history) =>
        commit is "7463dd3f" or "711010fe" ? Regex.Replace(history, " also= load=[0-9a-f]*", "") : history;

    [TestCase("patched", "state")]
    [TestCase("load", "state")]
    [TestCase("quarantined", "state/quarantine")]
    public void a_probation_and_a_quarantine_open_whole(string state, string folder)
    {
        var sample = Sample(state);
        var file = folder == "state" ? sample.At("state/probation") : sample.FilesIn(folder).Single();

        var opened = AgentRecords.ReadProbation(File.ReadAllBytes(file));

        var written = JsonSerializer.SerializeToNode(opened, Records.Default.PatchProbation);
        Assert.That(FindLost(ReadJson(file), written), Is.Empty);
    }

    [Test]
    public void first_seen_opens_whole() => AssertWrittenAgain(
        sample => [File.ReadAllText(sample.At("state/first-seen"))], text => FirstSeen.FromLines(text).Lines);

    [Test]
    public void the_parameters_of_the_agent_open_whole()
    {
        using var folder = new TempFolder();
        var sample = Sample("soak");
        sample.CopyTo("state", folder.Path);

        // The agent is stopped on the drained node.
        var policy = ThisHost.ReadParameters(sample.At("run/last-parameters"));

        Assert.That(policy, Is.EqualTo(new JournalFile(folder.Path).Read().Run!.Policy));
        Assert.That(ThisHost.ReadParameters(Sample("holds").At("run/parameters")), Is.EqualTo(policy));
    }

    [Test]
    public void each_state_of_the_token_opens_whole()
    {
        AssertWrittenAgain(sample => sample.Values(CibAdmin.TokenId), text => WriteAgain(Token.Parse(text)).Text);
        var states = Samples.Select(sample => Token.Parse(sample.Values(CibAdmin.TokenId).Single()).State).Distinct();
        Assert.That(states, Is.EquivalentTo(Enum.GetValues<TokenState>().Except([TokenState.Unreadable])));
    }

    [Test]
    public void holds_open_whole() => AssertWrittenAgain(
        sample => sample.Values(CibAdmin.HoldName),
        text => Hold.Parse(text) is { IsUnreadable: false } hold
            ? Hold.Of(hold.Node, hold.Until, hold.Reason, hold.By).Text
            : null);

    [Test]
    public void the_request_for_a_rehearsal_opens_whole() => AssertWrittenAgain(
        sample => sample.Values(CibAdmin.RehearsalId),
        text => RehearsalRequest.Parse(text) is { IsUnreadable: false } request
            ? RehearsalRequest.Of(request.Id, request.Nodes, request.By, DateTimeOffset.Parse(request.Since)).Text
            : null);

    [Test]
    public void a_quarantine_in_the_cib_opens_whole() =>
        AssertWrittenAgain(sample => sample.Values(CibAdmin.QuarantinePrefix), text => Quarantine.Parse(text)?.Text);

    [Test]
    public void node_attributes_open_whole()
    {
        AssertWrittenAgain(sample => sample.Values(AttributeNames.State), text => NodeState.Parse(text).ToString());
        AssertWrittenAgain(sample => sample.Values(AttributeNames.Packages), text => PackageSet.Parse(text)?.Text);
        AssertWrittenAgain(
            sample => sample.PrivateValues(AttributeNames.Findings), text => NodeFindings.Parse(text)?.Text);
        AssertWrittenAgain(sample => sample.Values(AttributeNames.Reboot), WriteRebootAgain);
        AssertWrittenAgain(
            sample => sample.Values(AttributeNames.Since),
            text => text.Split(' ').Select(word => word.Split('=')[0]).Aggregate(
                new FirstSeen(), (seen, what) => seen.With(what, "", FirstSeen.SinceIn(text, what)!.Value)).Text);
    }

    // This finds each value by its place: the real program reads the node's folders and the CIB with the real tools.
    [TestCase("patched", "free", null, 0, 0, "patched")]
    [TestCase("rehearsing", "held", "drain", 0, 0, "patched")]
    [TestCase("holds", "free", "acquire", 2, 0, "patched")]
    [TestCase("soak", "held", "soak", 0, 0, "patched")]
    [TestCase("parked", "parked", "parked", 0, 0, "patched")]
    [TestCase("halted", "halted", null, 0, 0, "unhealthy")]
    [TestCase("quarantined", "halted", null, 0, 1, "node-down")]
    public void status_shows_what_was_stored(
        string state, string token, string? phase, int holds, int quarantines, string verdict)
    {
        using var box = new Sandbox("two-nodes");
        var sample = Sample(state);
        box.Tool("crm_node", "case $1 in --name) echo node2;; *) echo 1;; esac");
        File.WriteAllText(box.Cib.Path, sample.ReadCibAsOfNow());
        sample.CopyTo("state", box.State(""));
        sample.CopyTo("run", box.Runtime(""));

        var answer = box.Verb("status", "--json");

        Assert.That(answer.ExitCode, Is.AnyOf(0, 2), answer.ToString());
        var status = JsonNode.Parse(answer.Output)!;
        Assert.That(
            ((string?)status["token"]!["state"], (string?)status["local_run"]?["phase"]), Is.EqualTo((token, phase)));
        Assert.That(
            (status["holds"]!.AsArray().Count, status["quarantined"]!.AsArray().Count),
            Is.EqualTo((holds, quarantines)));
        Assert.That((string?)status["last_rollout"]!["nodes"]!["node2"], Is.EqualTo(verdict));
        Assert.That(status["rehearsal"] is not null, Is.EqualTo(state == "rehearsing"));
        Assert.That(status["journal_damaged"], Is.Null);
    }

    private ReleasedSample Sample(string state) => new(commit, state);

    private void AssertWrittenAgain(Func<ReleasedSample, string[]> read, Func<string, string?> writeAgain)
    {
        var stored = Samples.SelectMany(read).Distinct().ToList();
        Assert.That(stored, Is.Not.Empty);
        Assert.That(stored.Select(writeAgain), Is.EqualTo(stored));
    }

    private static Token WriteAgain(Token token)
    {
        var (node, run, boot, since) = (token.Node, token.Run, token.Boot, token.Time.GetValueOrDefault());
        return token.State switch
        {
            TokenState.Held => Token.Held(node, run, boot, since, token.Use, token.Build),
            TokenState.Parked => Token.Parked(node, run, boot, since, token.Reason, token.Use, token.Build),
            TokenState.Halted => Token.Halted(node, run, boot, since, token.Reason, token.Use),
            _ => Token.FreeFor(token.Next),
        };
    }

    private static Run ToRun(RunSummary summary) => Runs.Full with
    {
        Id = summary.Id,
        Verdict = EnumText.Parse<Verdict>(summary.Verdict)!.Value,
        Reason = summary.Reason,
        TokenTaken = summary.Began,
        Ended = summary.Ended,
        StartedBy = summary.StartedBy,
        Patch = new("", summary.Patch!, summary.Build!, summary.Kernel!, true) { Package = summary.Package },
        PatchBaseline = summary.From,
        TimesPostponed = summary.TimesPostponed,
        Timeline =
        [
            .. summary.Phases.Select(
                phase => new PhaseStart(EnumText.Parse<Phase>(phase.Name)!.Value, summary.Began + phase.After)),
        ],
        DrainRecord = summary.Drain,
        Trial = summary.Trial is { } trial
            ? new([.. trial.Nodes.Select(node => new Carrier(node, true))], trial.Subject, trial.Services, true)
            {
                Step = TrialStep.Passed,
            }
            : null,
        Evidence = summary.Evidence,
    };

    // The start and the end of a run have whole seconds, but its phases have tenths. No phase is shown after the end.
    private static string EndPhasesInTime(string history) => string.Join(" run=", history.Split(" run=").Select(
        (run, number) =>
        {
            if (number == 0)
                return run;
            var took = DateTimeOffset.Parse(ValueOf("ended", run)) - DateTimeOffset.Parse(ValueOf("began", run));
            var phases = ValueOf("phases", run);
            var inTime = phases.Split(',').Select(phase => phase.Split('/'))
                .Select(phase => $"{phase[0]}/{Math.Min(double.Parse(phase[1]), took.TotalSeconds):0.0}");
            return run.Replace(phases, string.Join(',', inTime), StringComparison.Ordinal);
        }));

    private static string ValueOf(string key, string text) => text.Split($" {key}=")[1].Split(' ')[0];

    private static string WriteRebootAgain(string text)
    {
        var (kernel, patch) = (ValueOf("kernel", text), ValueOf("patch", text));
        var node = Views.Node("a").Publishing(
            (AttributeNames.Kernel, kernel), (AttributeNames.Patch, patch), (AttributeNames.Reboot, text));
        return RebootNeed.Of(node).TextOf(Views.Kernel with { Release = kernel })
            .Replace("patch=none", $"patch={patch}", StringComparison.Ordinal);
    }

    private static void AssertWhole(JsonNode stored, Run opened)
    {
        // This is computed from the other parameters, and never read.
        var lost = FindLost(FormerRun.Rename(stored), JsonNode.Parse(Records.Text(opened)));
        Assert.That(lost.Except(["$.policy.longest_run"]), Is.Empty);
    }

    // The paths of the values that are missing or different now. A record may have more members, and a newer format.
    private static IEnumerable<string> FindLost(JsonNode? stored, JsonNode? opened) => (stored, opened) switch
    {
        (JsonObject before, JsonObject now) => before.Where(member => member.Key != "format")
            .SelectMany(member => FindLost(member.Value, now[member.Key])),
        (JsonArray before, JsonArray now) when before.Count == now.Count =>
            before.Zip(now).SelectMany(pair => FindLost(pair.First, pair.Second)),
        _ => JsonNode.DeepEquals(stored, opened) ? [] : [(stored ?? opened)!.GetPath()],
    };

    private static JsonNode ReadJson(string file) => JsonNode.Parse(File.ReadAllBytes(file))!;

    // Without the product's reader: "pcmk-kpatch journal NUMBER LENGTH CHECKSUM", and the record from byte 128.
    private static JsonNode ReadNewestSlot(string journal)
    {
        var file = File.ReadAllBytes(journal);
        var slots =
            from slot in file.Chunk(file.Length / 2)
            where slot[0] != 0
            let header = Encoding.ASCII.GetString(slot, 0, 128).Split(' ')
            orderby int.Parse(header[2])
            select slot.AsMemory(128, int.Parse(header[3]));
        return JsonNode.Parse(slots.Last().Span)!;
    }
}
