namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch intercept: rpm's triggers ask whether a package may load its live patch. rpm waits for the answer, and
/// the cluster may be stopped. So a member only reads the CIB on its disk.
/// </summary>
internal static class InterceptCommand
{
    // triggers.lua knows this word.
    private const string Pass = "pass";

    public static Subcommand Define(Services services)
    {
        var file = Subcommand.Word(Subcommand.File, "The module that rpm has just installed");
        return new(
            CommandGroup.Internal, "intercept", "tell rpm whether a live patch is left to a rollout", [file],
            parsed => Execute(services, parsed.GetValue(file)))
        {
            Description = "Prints \"pass\" if packages may load their live patch on this node, and otherwise what "
                + "becomes of the patch. The file triggers of the RPM call it.",
            Example = "pcmk-kpatch intercept",
        };
    }

    private static int Execute(Services services, string? file)
    {
        var isRemote = Tool.Find("pacemaker-remoted") is not null && !Fact.IsTrue(IsRemoteStopped);
        var config = Fact.Try(() => isRemote ? ReadThroughCluster() : ReadFromDisk());
        if (!Interception.IsNeeded(config))
        {
            Terminal.Print(Pass);
            return Exit.NothingToDo;
        }

        var outcome = Interception.Describe(new ArrivalView
        {
            Config = config.IsKnown(out var known, out var unknown)
                ? Fact.Known(known!)
                : Fact.Unknown<ClusterConfig>(unknown),
            IsRemote = isRemote,
            IsAgentStarted = File.Exists(Paths.Parameters),
            // To read the name of this node is slow, and rarely matters.
            IsAvoided = known is { KeptAway.Count: > 0 }
                && AgentChecks.FindKeptAway(known, services.Host.NameOfNode()) is not null,
            Bad = Fact.Try(StoredMemory.ReadBadChanges).OrNull() ?? BadChanges.None,
            Token = CibOnDisk.Read().Token,
            Patch = file is null ? new PatchChoice.None() : SysKernel.Open(file),
            Kernel = Fact.Try(services.Kernel.ReadBriefly),
        });
        Terminal.Print(outcome.Line);
        if (outcome.NeedsYou && file is not null)
            Announce(services.Host.NameOfNode(), outcome.Line, known?.Policy.OrNull()?.Notify);
        return Exit.NothingToDo;
    }

    private static bool IsRemoteStopped() => !SystemdUnits.MayRun("pacemaker_remote.service");

    // A remote node stores no CIB.
    private static ClusterConfig? ReadThroughCluster() =>
        Cib.Parse(CibAdmin.Query().WithoutHistories()).GetClusterConfig();

    private static ClusterConfig? ReadFromDisk() =>
        CibOnDisk.OpenAll() is { } text ? Cib.Parse(text).GetClusterConfig() : null;

    // With dnf-automatic, you do not see the line.
    private static void Announce(string node, string why, string? program)
    {
        var notice = new Notice(Event.ActionRequired, node, why) { RememberedAs = "patch-waits" };
        if (Notifier.Announce(notice, program) is { } failure)
            Terminal.Warn($"notify: {failure.Why}");
    }
}
