namespace PcmkKpatch.Core.Rollout;

/// <summary>
/// A patch that the approved file rejects has crashed a node of the test cluster. If it has come as far as this node,
/// it is quarantined here, too: its runs end, and it is not loaded at boot.
/// </summary>
internal sealed class Rejections(NodePorts ports, Func<Moment> clock)
{
    /// <summary>Returns what it has quarantined.</summary>
    public IReadOnlyList<Quarantine> Apply(Run? run)
    {
        if (run?.Policy.Approved is not { } path || run.Update is { IsAway: true }
            || ports.Candidates.ReadApproved(path).OrNull() is not { Rejected.Count: > 0 } file)
            return [];
        var builds = ports.Kernel.Read().Patches.Where(patch => patch.InForce).Select(patch => patch.BuildId)
            .Append(run.Work.Patch?.BuildId).ToList();
        List<Quarantine> wanted =
        [
            .. file.Rejected.Where(patch => builds.Contains(patch.Build))
                .Select(patch => Quarantine.OfRejected(patch.Name, patch.Build, clock().Wall)),
        ];
        if (wanted.Count == 0)
            return [];
        bool IsMissing(Quarantine one) => ports.Holds.ReadAll().OfPatches.All(known => known.Build != one.Build);
        var added = wanted.FindAll(IsMissing);
        added.ForEach(ports.Holds.Quarantine);
        // The self-check repeats this, and reports if it fails.
        _ = Probation.Of(ports, clock).ApplyQuarantines(ports.Holds);
        // One that you have cleared stays so.
        return added.FindAll(one => !IsMissing(one));
    }
}
