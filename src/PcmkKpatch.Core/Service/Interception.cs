namespace PcmkKpatch.Core.Service;

/// <summary>This node when rpm installs a live patch on it.</summary>
public sealed record ArrivalView
{
    public required Fact<ClusterConfig> Config { get; init; }

    public required bool IsRemote { get; init; }

    public required bool IsAgentStarted { get; init; }

    /// <summary>You keep the agent off this node.</summary>
    public bool IsAvoided { get; init; }

    public BadChanges Bad { get; init; } = BadChanges.None;

    /// <summary>Null if there is none.</summary>
    public required Token? Token { get; init; }

    /// <summary>The module in the package.</summary>
    public required PatchChoice Patch { get; init; }

    public required Fact<KernelView> Kernel { get; init; }
}

/// <summary>What becomes of a patch that its package was kept from loading.</summary>
/// <param name="Line">For the output of dnf.</param>
/// <param name="NeedsYou">No rollout loads it before you act.</param>
public sealed record Interception(string Line, bool NeedsYou = false)
{
    /// <summary>
    /// False if the package may load its patch, as it does without pcmk-kpatch. What cannot be determined counts as
    /// unsafe.
    /// </summary>
    /// <param name="config">The configuration of the cluster. A known null means that this node has no cluster.</param>
    public static bool IsNeeded(Fact<ClusterConfig?> config) =>
        !config.IsKnown(out var known, out _) || known is { Agents.Count: > 0 };

    public static Interception Describe(ArrivalView view)
    {
        if (view.Patch is PatchChoice.Unusable unusable)
            return new($"the live patch is not loaded: {unusable.Why}", NeedsYou: true);
        var name = (view.Patch as PatchChoice.Found)?.Module.Name ?? "the live patch";
        if (view.Kernel.OrNull() is { } kernel && view.Patch is PatchChoice.Found { Module: var module })
        {
            if (module.Release != kernel.Release)
                return new($"{name} is left to a rollout, after this node has started kernel {module.Release}");
            if (PatchStates.Check(view.Patch, kernel) != PatchState.Due)
                return new($"{name} is not loaded, because it or a newer patch is in force");
        }

        if (view.Patch is PatchChoice.Found(var patch) && view.Bad.Check(patch) is { } bad)
            return new($"{name} is not loaded: {bad.Why}; see: pcmk-kpatch quarantine");
        // The agent reports that itself.
        if (view.IsRemote)
            return new($"{name} is not loaded, because this is a remote node; {Catalogue.HowToPatchByHand}");
        if (view.IsAvoided)
            return new($"{name} is not loaded, because the agent is kept off this node; see: pcmk-kpatch check");
        if (FindObstacle(view) is { } obstacle)
            return new($"{name} waits, and is not loaded: {obstacle}", NeedsYou: true);
        var when = view.IsAgentStarted ? "" : ", after the cluster has started the agent on this node";
        return new($"{name} is not loaded now, but left to a rollout{when}; see: pcmk-kpatch status");
    }

    private static string? FindObstacle(ArrivalView view)
    {
        if (!view.Config.IsKnown(out var config, out var unknown))
            return $"the cluster's configuration could not be read ({unknown}); see: pcmk-kpatch check";
        if (AgentChecks.FindWhyStopped(config) is { } stopped)
            return $"{stopped.Why}. To change that: {stopped.Command}";
        if (config.Policy.OrNull()?.Patch is ['/', ..] path)
            return $"the agent only loads {path}, because of its parameter patch";
        return view.Token?.State switch
        {
            null => "no rollout is allowed. To allow it: pcmk-kpatch resume",
            TokenState.Free or TokenState.Held => null,
            _ => "the rollout is halted; see: pcmk-kpatch status",
        };
    }
}
