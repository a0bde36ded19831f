namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch self-check: finds what takes too long for the agent, and has it published. The agent starts it, so that
/// "check" and "status" cover all nodes from one of them. It also keeps patches that crashed other nodes from being
/// loaded at boot, and copies the patch in force.
/// </summary>
internal static class SelfCheckCommand
{
    public static Subcommand Define(Services services)
    {
        var boot = Subcommand.Flag("--boot", "Only set the patches aside that this boot must not load");
        var watch = Subcommand.Flag("--watch", "Only watch the services, until a day after the last change");
        var deep = Subcommand.Flag("--deep", "Only do the work of check --deep");
        return new(
            CommandGroup.Internal, "self-check", "publish what this node finds in itself", [boot, watch, deep],
            parsed => parsed switch
            {
                _ when parsed.GetValue(watch) => LateFailures.Watch(services),
                _ when parsed.GetValue(deep) => services.Preview((ports, _) => DeepCheck.Prove(ports)),
                _ => services.Preview((ports, _) => parsed.GetValue(boot) ? CheckBoot(ports) : Execute(ports)),
            })
        {
            Description = "Checks this node and publishes the result for pcmk-kpatch check. The agent runs it every "
                + "hour, and after a change of the packages.",
            Example = "pcmk-kpatch self-check",
        };
    }

    /// <summary>Law 7 at boot, where it is too early to ask the cluster.</summary>
    public static int CheckBoot(NodePorts ports)
    {
        var failure = Attempt.Run(new CrashLog(new BootNotes(), ports, ThisHost.Now).NoteLastBoot);
        var own = Fact.Try(ports.Probation.ReadQuarantined).OrNull() ?? [];
        List<string> builds = [.. ports.Holds.ReadLastKnownQuarantines(), .. own];
        failure = (builds.Count == 0 ? null : ports.Boot.RemoveBuilds(builds)) ?? failure;
        return failure is null ? Exit.NothingToDo : Terminal.Refuse(failure);
    }

    private static int Execute(NodePorts ports)
    {
        // This comes first, because this node may crash soon, too. If a patch is still loaded at boot after this, it is
        // one of the findings.
        var probation = Probation.Of(ports, ThisHost.Now);
        if (Fact.Try(() => probation.ApplyQuarantines(ports.Holds)).OrNull() is { } failure)
            Terminal.Warn(failure);
        var standing = Fact.Try(() => new StandingCheck(ports)).OrNull();
        standing?.Begin();
        var lacking = Fact.Try(() => AskDnf(ports, standing)).OrNull();
        try
        {
            return CheckNode(ports, lacking);
        }
        finally
        {
            standing?.Publish(Fact.Try(ports.Host.ReadPolicy).OrNull());
        }
    }

    private static int CheckNode(NodePorts ports, LackingPackages? lacking)
    {
        NoteBans(ports.Host);
        if (ports.Host.ReadPolicy() is not { } policy)
            return RemindWithoutAgent(ports);
        if (policy.Persist != Persist.No
            && Attempt.Run(() => new PatchKeeper(ports).KeepPatchesInForce(policy, ports.Kernel.Read())) is { } notKept)
            Terminal.Warn($"the patch in force could not be copied: {notKept}");
        var packages = Fact.Try(() => ReadPackages(ports)).OrNull();
        var inPatch = Fact.Try(() => SelfCheck.FindInPatch(ports, policy).ToList());
        var ofRun = Fact.Try(
            () => new Preflight(ports, policy, ports.Host.Node, ThisHost.Now()).FindToPublish().ToList());
        var host = SelfCheck.ReadHost(ports, policy);
        // This waits for dnf.
        var reboot = Fact.Try(() => CheckReboot(ports, policy)).OrNull();
        var next = SelfCheck.ReadNextView(ports, policy);
        var whyNoPatches = next.IsKnown(out var kernel, out _) ? NextKernelChecks.FindWhyNoPatches(kernel) : null;
        var facts = new NodeFacts(packages, kernel?.Release, whyNoPatches, reboot)
        {
            Security = Fact.Try(() =>
                lacking?.CountSecurityUpdates(SelfCheck.ReadRebootView(ports, policy, ports.Kernel.Read()))).OrNull(),
            Approved = lacking?.Approved,
        };
        facts.Write();
        // After a rollout, you look at "status". The agent would only publish it in its next monitor.
        if (reboot is not null && Attempt.Run(() => NodePublisher.PublishNeeds(reboot, facts.Security)) is { } why)
            Terminal.Warn($"whether the reboot can wait was not published yet: {why}");
        var findings = new NodeFindings(
            DateTimeOffset.UtcNow,
            [.. SelfCheck.Find(ports, policy, host, next), .. inPatch.OrNull() ?? [], .. ofRun.OrNull() ?? [],
                .. lacking?.Issues ?? []]);
        NodeAttributes.PublishPrivately(AttributeNames.Findings, findings.Text);
        if (Attempt.Run(() => Reminder.Update(ports, policy, SelfCheck.FindOffered(ports))) is { } notReminded)
            Terminal.Warn($"it is unknown whether this node lacks a patch: {notReminded}");
        var view = ports.Cluster.Read();
        (facts with { HaveDifferentPackages = DriftChecks.HaveDifferentPackages(view) }).Write();
        ReportOldDifferences(policy, view);
        if (view is { HasLostAttributes: true, IsDcIdle: true })
            PacemakerCluster.RestoreAttributes();
        ReportLastingProblem(ports, policy);
        return Exit.NothingToDo;
    }

    // The agent may have missed a whole run, for example in your standby. Then its next monitor decides.
    private static void NoteBans(IHost host)
    {
        if (BanNoteFile.Read() is null && Fact.IsTrue(() => Bans.Read().Any(ban => ban.Node == host.Node)))
            BanNoteFile.Write(new(SeenAt: null));
    }

    // Returns at once. The answers are there when the metadata is.
    private static LackingPackages AskDnf(NodePorts ports, StandingCheck? standing)
    {
        var release = ports.Kernel.Read().Release;
        var lacking = new LackingPackages(ports.Host.ReadPolicy(), release);
        SelfCheck.AskMore = dnf =>
        {
            lacking.Ask(dnf);
            standing?.Ask(dnf);
        };
        SelfCheck.LoadMetadata(release);
        return lacking;
    }

    // You may have disabled the agent, or put the node in standby, and forgotten that.
    private static int RemindWithoutAgent(NodePorts ports)
    {
        // No monitor would notice that the packages which this node has just published are out of date.
        _ = Fact.Try(() => Tool.TryRun("systemctl", ["start", "--no-block", "pcmk-kpatch-wake.path"]));
        if (!File.Exists(Paths.SelfChecked))
            _ = Attempt.Run(() => Files.Write(Paths.SelfChecked, ""));
        if (Fact.Try(ports.Forecast.Config).OrNull()?.Policy.OrNull() is { } policy)
            Reminder.Update(ports, policy, SelfCheck.FindOffered(ports));
        return Exit.NothingToDo;
    }

    // Returns the text to publish.
    private static string CheckReboot(NodePorts ports, Policy policy)
    {
        var running = ports.Kernel.Read();
        SelfCheck.FillMetadata(running.Release);
        var view = SelfCheck.ReadRebootView(ports, policy, running);
        var need = RebootNeed.Check(view, DateOnly.FromDateTime(DateTime.UtcNow));
        foreach (var notice in RebootChecks.FindNotices(need, ports.Host.NameOfNode(), running.Release))
            Announce(notice, policy);
        return need.TextOf(running);
    }

    private static string ReadPackages(NodePorts ports)
    {
        var running = ports.Kernel.Read().Release;
        return PackageList.Read(KernelUpdateChecks.FindNewer(running, InstalledKernels.Read()) ?? running).Text;
    }

    // During a rollout, the nodes always differ for some time.
    private static void ReportOldDifferences(Policy policy, ClusterView view)
    {
        var old = DriftChecks.IsReporter(view) ? DriftChecks.Check(view, DateTimeOffset.UtcNow).ToList() : [];
        if (old.Count == 0)
        {
            SentNotices.Log.Reset(Event.NodesDiffer);
            return;
        }

        var notice = new Notice(Event.NodesDiffer, view.LocalNode, string.Join("; ", old.Select(issue => issue.Why)))
        {
            // The versions may change every few days.
            Problem = string.Join(' ', old.Select(issue => issue.Id)),
        };
        Announce(notice, policy);
    }

    // The last answer of dnf stays valid. So while dnf fails, the node seems to have the newest patch.
    private static void ReportLastingProblem(NodePorts ports, Policy policy)
    {
        if (Packages.LastingProblem(policy.Patch, ports.Kernel.Read().Release) is not { } problem)
            return;
        var why = $"{problem}, so newer patches are not found";
        Announce(new Notice(Event.ActionRequired, ports.Host.Node, why) { RememberedAs = "dnf-fails" }, policy);
    }

    public static void Announce(Notice notice, Policy policy)
    {
        if (Notifier.Announce(notice, policy.Notify) is { } failure)
            Terminal.Warn($"notify: {failure.Why}");
    }
}
