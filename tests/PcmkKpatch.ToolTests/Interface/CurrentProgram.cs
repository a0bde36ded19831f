using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Interface;

/// <summary>The interface of this version. It comes from the programs and their code, not from a page.</summary>
internal static class CurrentProgram
{
    private static readonly DateTimeOffset s_now = new(2026, 11, 27, 5, 30, 0, TimeSpan.Zero);

    private static readonly Run s_run = Views.Run with
    {
        Patch = Views.Module,
        Rehearsal = new RehearsalNotes { Id = "r1" },
        TokenTaken = s_now,
        Ended = s_now,
        Timeline = [new(Phase.Load, s_now)],
    };

    /// <param name="samples">Items. Those of the kinds "usage" and "value" are tried.</param>
    public static HashSet<string> Read(IReadOnlyCollection<string> samples) =>
    [
        .. new NativePrograms(Sources.Path("out")).Read(samples),
        .. new ManagedCode([typeof(Catalogue).Assembly, typeof(ThisHost).Assembly, typeof(Services).Assembly]).Read(),
        .. Items.OfMetrics(MetricsCommand.TextOf(BuildFullView())),
        .. Items.OfRules(Sources.Path("rpm/dist/usr/share/pcmk-kpatch/prometheus/pcmk-kpatch.rules.yml")),
        .. ReadNotifyVariables().Select(name => $"variable notify {name}"),
        .. ReadGateVariables().Select(name => $"variable gate_command {name}"),
        .. Catalogue.All.Select(kind => $"issue {kind.Id}"),
        .. Enum.GetValues<Phase>().Select(phase => $"phase {phase.Word()}"),
        .. Enum.GetValues<Verdict>().Select(verdict => $"verdict {verdict.Word()}"),
    ];

    // Those of a real call, and those that only an event of a run has.
    private static List<string> ReadNotifyVariables()
    {
        using var box = new Sandbox("three-nodes");
        box.Dc("S_IDLE");
        box.Lay(box.Runtime("parameters"), "notify=/usr/bin/true\n");
        box.Verb("hold", "n2");
        var ofRun = new Notice(Event.RunStarted, "n1", "why") { Run = s_run }.Fields();
        return [.. FindVariables(box.Started()), .. ofRun.Select(field => Notice.Prefix + field.Name)];
    }

    private static IEnumerable<string> ReadGateVariables()
    {
        using var folder = new TempFolder();
        Shell.WriteProgram(folder.At("gate"), $"env >{folder.At("variables")}");
        Assert.That(new ThisHost(() => "n1").RunGateCommand(folder.At("gate"), "5.14.0-1", Views.Module), Is.Null);
        return FindVariables(File.ReadAllText(folder.At("variables")));
    }

    private static IEnumerable<string> FindVariables(string text) =>
        text.Split('\n', '=').Where(word => word.StartsWith(Notice.Prefix));

    // A node on which every metric has a sample.
    private static MetricsView BuildFullView()
    {
        var need = new RebootNeed(RebootAnswer.Reboot, "")
        {
            Newer = "5.14.0-2",
            Open = 2,
            SourceDate = new(2026, 11, 1),
            End = new(2026, 11, 1),
        };
        NodeView Node(string name, string kernel) => Views.Node(name).Publishing(
            (AttributeNames.Kernel, kernel),
            (AttributeNames.Patch, Views.Kernel.InForce),
            (AttributeNames.State, "idle"),
            ("kpatch-since", "kernel=2026-11-01T00:00:00Z"),
            ("kpatch-reboot", need.TextOf(Views.Kernel)));
        var cluster = Views.Cluster with { Nodes = [Node("a", Views.Kernel.Release), Node("b", "5.14.0-2")] };
        var token = Token.Halted("a", "r1", "boot", s_now, "stalled");
        return new()
        {
            Version = "1",
            At = s_now,
            Kernel = Fact.Known(Views.Kernel with { Patches = [new LivePatch("kpatch_1_1", true, false, "abcd")] }),
            Installed = Fact.Known<IReadOnlyList<string>>([Views.Kernel.Release]),
            EndOfLife = Fact.Known(EndOfLife.Parse("end-of-life 1\npatch kpatch_1_1 2027-01-31\n", out _)!),
            Policy = Fact.Known<Policy?>(Parameters.Defaults),
            PatchState = Fact.Known<PatchState?>(PatchState.Due),
            WorkerRunning = true,
            WorkerStuck = false,
            Journal = new JournalEntry(s_run),
            Last = Fact.Known<Run?>(s_run),
            Quarantined = Fact.Known(0),
            ActionRequired = "halted",
            Cluster = Fact.Known(new ClusterMetricsView(cluster, token, false, false, [])),
        };
    }
}
