using System.IO.Hashing;
using System.Reflection;
using System.Text;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Host;

/// <summary>
/// Other versions read what we write, so each format has a sample in Golden/written: NAME-NUMBER.txt. A sample of a
/// released format never changes. If we write something else, give the format a new number, and run "make formats".
/// </summary>
internal sealed class WrittenFormatTests
{
    private const string Boot = "boot-1";
    private const string Odd = "100% \"odd\", a/b=ü";
    private static readonly DateTimeOffset s_now = new(2026, 1, 31, 22, 15, 0, TimeSpan.FromHours(1));
    private static readonly TrialSubject s_subject = new("6.1", "kpatch_2");
    private static readonly string s_folder = Sources.Path("tests", "PcmkKpatch.ToolTests", "Golden", "written");

    private static readonly Run s_run = Runs.Full with
    {
        StartedBy = "anna",
        Patch = Runs.Full.Patch! with { Package = "kpatch-patch-1-2.x86_64" },
        PatchBaseline = ["kpatch_0"],
        Ended = s_now.AddMinutes(2),
        Timeline = [new(Phase.Gate, s_now), new(Phase.Load, s_now.AddSeconds(12.5))],
        TimesPostponed = 2,
        Evidence = [Odd, "second"],
        Trial = new([new("n2", true), new("n3", true)], s_subject, ["db", "web"], IsDrained: true)
        {
            Step = TrialStep.Passed,
        },
        DrainRecord = new()
        {
            DrainTime = TimeSpan.FromSeconds(3.5),
            ReturnTime = TimeSpan.FromSeconds(4),
            Moved = [new("db", "n2"), new("web", "n3")],
            Stopped = ["logger"],
            Returned = ["logger", "web"],
            Downtimes = [new("db", TimeSpan.FromSeconds(1.5))],
            ReturnDowntimes = [new("web", TimeSpan.FromSeconds(2))],
        },
    };

    private static readonly Run s_update = s_run with
    {
        Changes =
        [
            new InstallPackages("u1", 12, HasPacemaker: true)
            {
                IsInstalled = true, IsUndo = true, By = "bert", Requested = s_now.AddDays(-1),
            },
            new BootKernel("6.0", "6.1") { PatchesBefore = "kpatch_0" },
        ],
        Trial = s_run.Trial! with { Subject = s_subject with { Update = "u1" } },
    };

    private static readonly RunHook s_hook = new("u0", "6.0", "6.0") { IsInstalled = true };

    private static readonly RehearsalOutcome s_rehearsed =
        RehearsalOutcome.Of(s_run with { Rehearsal = new() { Id = "r1", Warnings = [Odd, "second"] } })!;

    private static readonly RebootNeed s_reboot = new(RebootAnswer.Reboot, Odd)
    {
        Newer = "6.2",
        Open = 2,
        Cves = ["CVE-2026-1", "CVE-2026-2"],
        Source = "kernel-core-6.2",
        SourceDate = new DateOnly(2026, 1, 30),
        HasSevereCves = true,
        End = new DateOnly(2026, 1, 15),
        HaveEnded = true,
        KernelToInstall = "6.3",
        Advice = RebootAdvice.InstallKernel,
    };

    private static readonly FirstSeen s_seen = Constants(typeof(FirstSeen))
        .Aggregate(new FirstSeen(), (seen, what) => seen.With(what, $"the {what}", s_now));

    // If a format has no number in the product, it has one only here. An older version cannot tell such formats apart.
    // So a new one may only add what that version ignores or refuses: see docs/dev/state.md.
    private static readonly Dictionary<string, Func<IEnumerable<string>>> s_formats = new()
    {
        [$"files/run-{Run.KnownFormat}"] = () => JsonShape.Describe(Records.Default.Run),
        // The files in the folder quarantine have this format, too.
        [$"files/probation-{PatchProbation.KnownFormat}"] = () => JsonShape.Describe(Records.Default.PatchProbation),
        [$"files/fallback-{Fallback.KnownFormat}"] = () => JsonShape.Describe(Records.Default.Fallback),
        ["files/package-2"] = () => JsonShape.Describe(Records.Default.PackageAnswer),
        ["files/trial-notes-3"] = () => JsonShape.Describe(Records.Default.TrialNotes),
        ["files/journal-1"] = WriteJournal,
        ["files/first-seen-2"] = () => [s_seen.Lines.TrimEnd()],
        ["cluster/token-3"] = WriteTokens,
        ["cluster/failure-1"] = () =>
        [
            .. Words<Suspect>(),
            new Failure(Verdict.TrialFailed, Odd, Suspect.Patch).ToText("run-1"),
            new Failure(Verdict.Unhealthy, "n1", Suspect.Kernel)
            {
                StartsSameKernel = true, RollbackRefusedBy = "cluster.quorum", KeepsServices = true,
            }.ToText("run-1"),
        ],
        ["cluster/hold-1"] = () => [Hold.Of("n1", s_now, Odd, "anna").Text, Hold.Of(null, null, "", null).Text],
        ["cluster/rehearsal-1"] = () => [RehearsalRequest.Of("r1", ["n1", "n2"], Odd, s_now).Text],
        ["cluster/history-4"] = () =>
        [
            NodeHistory.Text("n1", [s_update, s_run, Runs.Full]),
            NodeHistory.Text("n1", [s_run with { Verdict = Verdict.Maintained, Changes = [s_hook] }]),
        ],
        ["cluster/kpatch-security-1"] = () =>
            [new SecurityUpdates(1, 2, 3, 4, 5) { Unlisted = ["a+", "b"] }.ToAttribute()],
        [$"files/packages-{PreparedUpdate.KnownFormat}"] = () => JsonShape.Describe(Records.Default.PreparedUpdate),
        ["files/approved-1"] = WriteApproval,
        ["cluster/update-3"] = WriteUpdates,
        ["cluster/urgent-1"] = () => [new UrgentPatch("abcdef", s_now).Text],
        // The file "update-log" has this format, too.
        ["cluster/update-log-1"] = WriteLog,
        ["cluster/kpatch-inventory-1"] = () =>
        [
            new Inventory(new Dictionary<InstalledPackage, DateTimeOffset> { [new("a++", "1:2-1", "noarch")] = s_now })
            {
                PatchCves = new Dictionary<string, IReadOnlyList<string>> { ["kpatch_1"] = ["CVE-2024-1086"] },
            }.Text,
        ],
        ["cluster/kpatch-standing-1"] = () =>
        [
            new NodeStanding { Baseline = "u1", Behind = 2, LeftOpen = [("CVE-2024-1086", "a+")] }.Text,
            new NodeStanding { Crashes = new(s_now, s_now, ["kpatch_1"]) }.Text,
        ],
        // The file "crashes" has such a line for each.
        ["files/boot-1"] = () => [new BootNote(Boot, s_now, [("kpatch_1", "abcdef")]).Text],
        ["cluster/kpatch-update-1"] = () =>
        [
            UpdateList.Text(new("u1")
            {
                Changes = [new("a++", "noarch", "1-1", "1:2~b-1"), new("b", "x86_64", null, "1:2~b-1")],
            }),
        ],
        [$"files/summaries-{NodeSummaries.KnownFormat}"] = WriteSummaries,
        ["cluster/quarantine-1"] = () =>
            [new Quarantine("n1", Boot, "kpatch_1", "abcdef", s_now).Text, Quarantine.Cleared],
        ["names-5"] = WriteNames,
        ["cluster/kpatch-state-3"] = WriteStates,
        // The file "report" has this format, too.
        ["cluster/kpatch-report-1"] = WriteReports,
        ["cluster/kpatch-since-1"] = () => [s_seen.Text],
        ["cluster/kpatch-rehearsed-1"] = () => [s_rehearsed.ToString()],
        ["cluster/kpatch-reboot-2"] = () =>
            [.. Words<RebootAnswer>(), .. Words<RebootAdvice>(),
                s_reboot.TextOf(Views.Kernel with { Release = "6.1" })],
        ["cluster/kpatch-packages-1"] = WritePackages,
        ["cluster/kpatch-findings-1"] = WriteFindings,
        ["cluster/kpatch-trial-3"] = () =>
        [
            new TrialQuestion("run-1", "7", ["n2", "n3"], s_subject, IsLast: true).Text,
            new TrialQuestion("run-2", "7", ["n2"], s_subject, IsLast: false)
            {
                Trial = "run-1", FailingBefore = ["db", "web"], AsksForReplicas = true, Until = s_now,
            }.Text,
            new TrialAnswer("run-1", "7", Boot, HasSubject: true, Odd).Text,
            new TrialAnswer("run-1", "7", Boot, HasSubject: true, null) { IsReplicaBehind = true }.Text,
            new TrialAnswer("run-1", "7", Boot, HasSubject: false, null).Text,
        ],
    };

    private static IEnumerable<string> Formats => s_formats.Keys;

    [TestCaseSource(nameof(Formats))]
    public void what_we_write_is_what_the_sample_has(string format)
    {
        var sample = Path.Combine(s_folder, $"{format}.txt");
        var written = string.Concat(s_formats[format]().Select(line => line + "\n"));
        if (Sources.Refresh && !File.Exists(sample))
            File.WriteAllText(sample, written);

        Assert.That(sample, Does.Exist, "a new format needs a sample: make formats");
        var (now, before) = (written.Split('\n'), File.ReadAllText(sample).Split('\n'));
        var changes = before.Except(now).Select(line => $"- {line}")
            .Concat(now.Except(before).Select(line => $"+ {line}"));
        var advice = $"give the format a new number, then run: make formats\n{string.Join('\n', changes)}";
        Assert.That(now, Is.EqualTo(before), advice);
    }

    // A word that is only written for a new member would otherwise be missing in its sample, and nothing would fail.
    [Test]
    public void the_examples_have_a_value_in_each_member()
    {
        object[] examples = [RunSummary.Of(s_update), s_run.DrainRecord!, s_rehearsed, s_reboot];

        var empty =
            from example in examples
            from member in example.GetType().GetProperties()
            where member.SetMethod is { IsPublic: true }
            where member.GetValue(example) is null or "" or 0 or false or System.Collections.ICollection { Count: 0 }
            select $"{example.GetType().Name}.{member.Name}";
        Assert.That(empty, Is.Empty);
    }

    // The records have their own format, so only their place and their checksum count here.
    private static List<string> WriteJournal()
    {
        using var folder = new TempFolder();
        var journal = new JournalFile(folder.Path);
        Run[] runs = [Runs.InPhase(Phase.Gate), Runs.InPhase(Phase.Load), Runs.InPhase(Phase.Soak)];
        Array.ForEach(runs, journal.Write);
        var file = File.ReadAllBytes(folder.At("run.journal"));
        List<string> lines = [$"{file.Length} bytes"];
        foreach (var (slot, run) in file.Chunk(file.Length / 2).Zip([runs[2], runs[1]]))
        {
            var record = Records.Compact(run);
            var start = slot.AsSpan().IndexOf(record);
            Assert.That(start, Is.Positive, "the slots are written in turn");
            var header = Encoding.ASCII.GetString(slot, 0, start).TrimEnd().Replace(
                $"{record.Length} {Convert.ToHexStringLower(XxHash128.Hash(record))}",
                "LENGTH XXH128",
                StringComparison.Ordinal);
            lines.Add($"{header}, and the record from byte {start}");
        }

        return lines;
    }

    // Its lines are the runs as they were published, so the released sample of those is the input.
    private static IEnumerable<string> WriteSummaries()
    {
        var published = File.ReadAllText(Path.Combine(s_folder, "cluster/history-1.txt")).TrimEnd();
        var runs = published.Split(" run=run-1 ");
        var three = $"{runs[0]} run=run-3 {runs[1]} run=run-2 {runs[2]} run=run-1 {runs[2]}";
        return [new NodeSummaries("n1").With([three]).Text.TrimEnd()];
    }

    private static IEnumerable<string> WriteTokens()
    {
        var parked = Token.Parked("n1", "run-1", Boot, s_now, Odd, build: "abcdef");
        Token[] tokens =
        [
            Token.Free,
            Token.FreeFor("n2"),
            .. Enum.GetValues<TokenUse>().Select(use => Token.Held("n1", "run-1", Boot, s_now, use, "abcdef")),
            Token.Held("n1", "run-1", Boot, s_now, TokenUse.Update, longestAbsence: TimeSpan.FromSeconds(90)),
            parked,
            Token.Halted("n1", "run-1", Boot, s_now, Odd),
        ];
        // Its reason is only for administrators.
        var released = Token.Released(parked, "anna", "it is off", s_now).Text.Split("why=")[0] + "why=…";
        return [.. Words<TokenState>(), .. tokens.Select(token => token.Text), released];
    }

    private static IEnumerable<string> WriteUpdates()
    {
        var request = new UpdateRequest { Id = "u1", Kernel = "6.2", Nodes = ["n1", "n2"], By = Odd, Since = s_now };
        var half = (request with { Kind = UpdateKind.Security }).WithReady("n1").WithReady("n2").WithDone("n1")!;
        var approved = request with { Kind = UpdateKind.Approved, Digest = "0123456789abcdef" };
        var undo = request with { Kind = UpdateKind.Undo, Undoes = "u0", Packages = ["a+"], Failure = new("n1", "r1") };
        UpdateRequest[] all = [request, half, half.WithRefusal("n2", Odd), approved, undo with { At = s_now }];
        var chosen = request with { Packages = ["a*"], Advisories = ["RHSA-1:2"], Cves = ["CVE-1"], Purpose = Odd };
        return [.. Words<UpdateKind>(), .. all.Append(chosen with { Until = s_now }).Select(one => one.Text)];
    }

    private static IEnumerable<string> WriteLog()
    {
        var first = new EndedUpdate("u1", 1) { By = Odd, Purpose = Odd, Requested = s_now, Ended = s_now };
        var undo = first with { Id = "u2", Number = 2, Kind = UpdateKind.Undo, Undoes = "u1", WithdrawnBy = "n1" };
        return [new UpdateLog(
        [
            first with { Done = ["n1", "n2"], Baseline = "u1", Behind = ["n3"] },
            undo with { FormerBaseline = "u1", Baseline = "u2", TakenBack = [new("a++", "1:2-1", "noarch")] },
        ]).Text];
    }

    // Nodes compare the digest, and it names the folder of the copy, which has a file for each mark.
    private static IEnumerable<string> WriteApproval()
    {
        var approval = new Approval
        {
            Cluster = "test",
            Since = s_now,
            Kernel = "6.1",
            Patch = new("kpatch_2", "00112233", "kpatch-patch-1-2.x86_64"),
            Rejected = [new("kpatch_1", "44556677")],
            Packages = [new("b", "1:2-1", "noarch"), new("a", "1-1", "x86_64")],
        };
        return [approval.Text.TrimEnd(), approval.Digest, .. Words<CandidateMark>()];
    }

    private static IEnumerable<string> WriteNames()
    {
        var files = Constants(typeof(Paths))
            .Where(path => path.StartsWith($"{Paths.State}/", StringComparison.Ordinal));
        return
        [
            .. files,
            .. Constants(typeof(AttributeNames)),
            CibAdmin.TokenId,
            CibAdmin.RehearsalId,
            CibUpdates.Id,
            CibAdmin.LogId,
            Candidates.ExpeditedId, Candidates.UrgentId,
            CibAdmin.HoldName,
            CibAdmin.QuarantinePrefix,
            CibHistory.IdOf("node-1.ü"),
            $"standby={Standby.OurValue}",
        ];
    }

    private static IEnumerable<string> WriteStates()
    {
        NodeState[] states =
        [
            NodeState.Idle,
            NodeState.Due,
            NodeState.WaitingForNode with { Text = "why" },
            NodeState.WaitingFor(new Issue("schedule.window", "why", "what to do")),
            NodeState.RequireAction(new RequiredAction("why", "what to do").ToString(), "token.missing"),
            NodeState.During(s_run).WithActionRequired(),
            NodeState.During(s_run with { Rehearsal = new() { Id = "r1" } }),
            NodeState.After(s_run with { Verdict = Verdict.Refused, RefusedBy = "fencing.recent", Reason = "why" }),
        ];
        return [.. Words<Phase>(), .. Words<Verdict>(), .. states.Select(state => state.ToAttribute())];
    }

    private static IEnumerable<string> WriteReports()
    {
        var full = new NodeReport(new Possession("6.1", ["kpatch_1", "other"], "u1", IsUndo: true))
        {
            Getting = s_subject with { Update = "u2" },
            IsSoakOwed = true,
            Tried = new(["n2", "n3"], s_subject with { Update = "u1" }, ["db", Odd], "0123abcd"),
            Had = ["kpatch_0"],
            Returned = s_now,
            Due = Enum.GetValues<DueKinds>().Aggregate((all, kind) => all | kind),
            Doing = new Activity.Running(Phase.Soak, new(TimeSpan.FromMinutes(1), s_now), "cluster.outage"),
            Product = "0.4.0",
        };
        var plain = new NodeReport(new Possession("6.1", []));
        NodeReport[] all =
        [
            full,
            plain,
            plain with { Due = DueKinds.None, Doing = new Activity.Waiting("schedule.window") },
            plain with { Doing = new Activity.NeedsYou("token.missing") },
        ];
        Assert.That(all.Select(one => NodeReport.Parse(one.Text)?.Text), Is.EqualTo(all.Select(one => one.Text)));
        return all.Select(report => report.Text);
    }

    // Nodes compare their digests, so the way to compute it is a part of the format.
    private static IEnumerable<string> WritePackages()
    {
        InstalledPackage[] packages =
            [new("pacemaker", "1:2.1+b1", "x86_64"), new("bash", "5", "x86_64"), new("kernel-core", "6.1", "x86_64")];
        return ((string[])[PackageSet.Rpm, PackageSet.Dpkg]).Select(tool => PackageSet.Of(tool, packages, "6.1").Text);
    }

    private static IEnumerable<string> WriteFindings()
    {
        var issues = Enum.GetValues<Severity>()
            .Select(severity => new Issue($"is.{severity.Word()}", Odd, "what to do") { Severity = severity });
        return [new NodeFindings(s_now, [.. issues]).Text];
    }

    private static IEnumerable<string> Words<T>()
        where T : struct, Enum =>
        [string.Join(' ', Enum.GetValues<T>().Select(value => value.Word()).Order(StringComparer.Ordinal))];

    private static IEnumerable<string> Constants(Type type) => type
        .GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => field.GetValue(null)).OfType<string>()
        .Order(StringComparer.Ordinal);
}
