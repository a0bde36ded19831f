using System.CommandLine;

namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch metrics: this node, and the cluster as this node sees it, for Prometheus. What cannot be read is left
/// out and reported as unknown. That includes the cluster: a node whose cluster is down must still send metrics.
/// </summary>
internal sealed class MetricsCommand(IKernel kernel, IHost host)
{
    /// <summary>Debian's node_exporter reads the files in this folder.</summary>
    private const string DefaultFile = "/var/lib/prometheus/node-exporter/pcmk-kpatch.prom";

    public static Subcommand Define(Services services)
    {
        var file = Subcommand.Text(
            "--textfile", Subcommand.File, $"Write them to FILE for node_exporter (default: {DefaultFile})");
        file.Arity = ArgumentArity.ZeroOrOne;
        return new(
            CommandGroup.Other, "metrics", "metrics of this node and its cluster for Prometheus", [file],
            parsed =>
            {
                var command = new MetricsCommand(services.Kernel, services.Host);
                return command.Execute(parsed.GetResult(file) is null ? null : parsed.GetValue(file) ?? DefaultFile);
            })
        {
            Description = "Prints metrics of this node, and of the cluster as this node sees it, for Prometheus.",
            Example = "pcmk-kpatch metrics --textfile",
        };
    }

    /// <param name="file">The file that is replaced; null for standard output.</param>
    public int Execute(string? file)
    {
        var text = MetricsText.Of(Read());
        if (file is null)
            Console.Out.Write(text);
        else
            Files.WriteForAll(file, text);
        return Exit.NothingToDo;
    }

    private MetricsView Read()
    {
        var cluster = ClusterQuery.Begin(() => host.Node);
        var wanted = Fact.Try(host.ReadPolicy);
        var running = Fact.Try(kernel.Read);
        var here = StatusQuery.ReadLocal();
        var query = Fact.Try(() => StatusQuery.Complete(cluster(), here, wanted.OrNull())).OrNull();
        var advice = query is null ? null : Adviser.Advise(query);
        return new MetricsView
        {
            Version = ThisProgram.Version,
            At = DateTimeOffset.UtcNow,
            Kernel = running,
            Installed = Fact.Try(InstalledKernels.Read),
            EndOfLife = SupportFile.ReadEndOfLife(),
            Policy = wanted,
            PatchState = PatchStateOf(running, wanted),
            WorkerRunning = here.WorkerAlive,
            WorkerStuck = here.Stuck is not null,
            Journal = here.Journal,
            Last = Fact.Try(JournalFile.OfThisNode.ReadLast),
            Quarantined = Fact.Try(() => ProbationStore.List().Count),
            ActionRequired = advice is null
                ? here.Stuck?.What ?? here.ActionRequired?.ToString()
                : FindRequiredAction(advice),
            IsActionUnknown = advice?.IsUnknown == true,
            ClusterName = query?.Name ?? ClusterQuery.ReadStoredName(),
            Cluster = query is null
                ? Fact.Unknown<ClusterMetricsView>("it does not answer")
                : Fact.Known(ClusterPartOf(query)),
        };
    }

    private static string? FindRequiredAction(Advice advice) => advice.WhatToDo is null ? null : advice.Summary;

    private static ClusterMetricsView ClusterPartOf(Situation query)
    {
        var isInStandby = query.InOurStandby.Contains(query.View.LocalNode);
        var holds = query.Holds.Select(stored => stored.Hold).ToList();
        return new(query.View, query.Token, query.TokenIsOld, isInStandby, holds)
        { Update = query.Update, LastUpdate = query.LastUpdate, Behind = query.Behind };
    }

    private Fact<PatchState?> PatchStateOf(Fact<KernelView> running, Fact<Policy?> wanted)
    {
        if (!wanted.IsKnown(out var policy, out var why))
            return Fact.Unknown<PatchState?>(why);
        if (policy is null)
            return Fact.Known<PatchState?>(null);
        return running.IsKnown(out var view, out why)
            ? Fact.Try<PatchState?>(() => ReadPatchState(policy, view))
            : Fact.Unknown<PatchState?>(why);
    }

    private PatchState ReadPatchState(Policy policy, KernelView view)
    {
        var state = PatchStates.Check(new Selection(policy, kernel, new Candidates()).Choose(view.Release), view);
        // While dnf fails, no newer patch is found.
        if (state is not (PatchState.Due or PatchState.Unusable)
            && Packages.LastingProblem(policy.Patch, view.Release) is { } problem)
            throw new FormatException(problem);
        return state;
    }
}
