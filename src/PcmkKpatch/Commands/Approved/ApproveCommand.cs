namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch approve: prints what this cluster has run successfully, for other clusters to follow.</summary>
internal static class ApproveCommand
{
    public static Subcommand Define(Services services) => new(
        CommandGroup.Other, "approve", "print what this cluster has run successfully", [],
        _ => services.Preview((ports, _) => Execute(ports)))
    {
        Description = "Prints the kernel, the live patch and the packages of this cluster, since when it has run them, "
            + "and the patches that it has quarantined. Other clusters follow that file with the parameter approved. "
            + "If the last rollout or a service has failed, or if the nodes differ, it prints nothing, and exits with "
            + "2.",
        Example = "pcmk-kpatch approve >approved.txt",
    };

    private static int Execute(NodePorts ports)
    {
        var cluster = BackgroundQuery.Start(() => ports.Cluster.Read(asksDc: false));
        var stored = BackgroundQuery.Start(CibAdmin.QueryConfiguration);
        var packages = BackgroundQuery.Start(() => PackageList.Read(newestKernel: "").Digest);
        var (kernel, view, (ours, cib)) = (ports.Kernel.Read(), cluster.Await(), stored.Await());
        if (!cib.IsKnown(out var known, out var unreadable))
            return Terminal.Refuse(unreadable);
        var (config, quarantines) = (known.GetClusterConfig(), ours.Quarantines);
        List<NodeHistory> histories = [.. ours.Histories.Select(NodeHistory.Parse).OfType<NodeHistory>()];
        var policy = config.Policy.OrNull() ?? Parameters.Defaults;
        List<Issue> issues =
        [
            .. ApprovalChecks.Check(view, ours.Token, histories, ours.Update),
            .. ApprovalChecks.CheckServices(view, histories, policy, DateTimeOffset.UtcNow),
        ];
        var since = ApprovalChecks.FindSince(view);
        if (issues.Count == 0 && (since is null || HasNewPackages(view, packages.Await())))
        {
            issues.Add(Catalogue.ApproveUnfinished.With("a node has not published its packages yet") with
            {
                Remedy = "on each node, run: pcmk-kpatch self-check. Then wait for the next monitor",
            });
        }

        var patch = FindPatch(ports, kernel, histories);
        if (patch.Unknown is { } unknown)
            issues.Add(Catalogue.ApproveUnfinished.With(unknown));
        if (quarantines.Any(bad => bad.Build == patch.OrNull()?.Build))
            issues.Add(Catalogue.ApproveUnfinished.With("the patch in force is quarantined"));
        foreach (var (head, text) in issues.SelectMany(issue => issue.Lines("Refused")))
            TerminalText.WriteWrapped(Console.Error, head, text, indent: 9);
        if (issues.Count > 0)
            return Exit.ActionRequired;

        var approval = new Approval
        {
            Cluster = config.Properties.GetValueOrDefault("cluster-name", ""),
            Since = since!.Value,
            Kernel = kernel.Release,
            Patch = patch.OrNull(),
            Rejected = [.. quarantines.Select(ToRejected)],
            Packages = HasRpm ? Approval.FindTested(Rpm.ReadInstalled(), kernel.Release) : [],
        };
        // What no other cluster could read must not look like a success.
        if (!ApprovalReader.Read(approval.Text).IsKnown(out var readBack, out var problem))
            return Terminal.Refuse($"the file would be invalid: {problem}");
        Console.Out.Write(readBack.Text);
        return Exit.NothingToDo;
    }

    // Debian may have rpm, but with an empty database.
    private static bool HasRpm => Tool.Find("rpm") is not null
        && (Tool.Find("dpkg") is null || Fact.Try(Rpm.ReadInstalled).Unknown is null);

    // "release" does not know the name of the patch that it quarantines.
    private static ApprovedPatch ToRejected(Quarantine bad) =>
        new(InstalledPackage.IsName(bad.Patch) ? bad.Patch : "unknown", bad.Build);

    // A node only publishes its packages every hour.
    private static bool HasNewPackages(ClusterView view, string digest) =>
        PackageSet.Parse(view.Local?[AttributeNames.Packages])?.Digest != digest;

    private static Fact<ApprovedPatch?> FindPatch(NodePorts ports, KernelView kernel, List<NodeHistory> histories)
    {
        if (kernel.Patch(kernel.InForce) is not { } patch)
        {
            return kernel.Patches.Any(any => any.InForce)
                ? Fact.Unknown<ApprovedPatch?>($"several patches are in force: {kernel.InForce}")
                : Fact.Known<ApprovedPatch?>(null);
        }

        return patch.BuildId is { } build
            ? Fact.Known<ApprovedPatch?>(new(patch.Name, build, FindPackage(ports, build, kernel.Release, histories)))
            : Fact.Unknown<ApprovedPatch?>($"the kernel shows no build id for {patch.Name}");
    }

    // If a newer package has replaced it, the run may still know it.
    private static string? FindPackage(NodePorts ports, string build, string release, List<NodeHistory> histories)
    {
        var owner = HasRpm && ports.Copies.FindInstalled(build, release) is { } file ? Rpm.FindOwner(file.Path) : null;
        var runs = histories.SelectMany(history => history.Runs);
        return owner ?? runs.FirstOrDefault(run => run.Build == build && run.Package is not null)?.Package;
    }
}
