namespace PcmkKpatch.Pacemaker;

/// <summary>Publishes what this node knows about itself.</summary>
internal sealed class NodePublisher(IHost host) : IPublisher
{
    private Task<string?>? _earlierProgress;

    public bool HasJoined() => CibWriter.HasJoined(host.Node);

    public bool IsIdle() => PacemakerCluster.IsIdle();

    public NodeState ReadState() =>
        NodeState.Parse(NodeAttributes.Read(AttributeNames.State).GetValueOrDefault(host.Node, ""));

    public NodeReport? ReadKeptReport() => ReportAttribute.ReadKept();

    public bool HasReported(string outline) => ReportAttribute.HasSent(outline);

    public void PublishReport(NodeReport report) => ReportAttribute.Publish(report);

    public void Forget()
    {
        NodeAttributes.Forget();
        ReportAttribute.Forget();
    }

    public void NoteRestart()
    {
        Forget();
        File.Delete(Paths.SelfChecked);
        var version = Versions.Installed();
        FirstSeenFile.Update(before => before.With(FirstSeen.Version, version, DateTimeOffset.UtcNow));
    }

    public void PublishHistory() => CibHistory.Publish(host.Node);

    public void PublishProgress(string text, bool inBackground)
    {
        void Send() => NodeAttributes.PublishPrivately(AttributeNames.Progress, text);
        _earlierProgress?.Await();
        if (inBackground)
            _earlierProgress = BackgroundQuery.Start(() => Attempt.Run(Send));
        else
            Send();
    }

    public void Publish(NodeState state, Func<bool> onlyIf) =>
        NodeAttributes.Publish(new Dictionary<string, string> { [AttributeNames.State] = state.ToAttribute() }, onlyIf);

    /// <summary>Publishes whether the reboot can wait, and the security updates, if the cluster is idle.</summary>
    public static void PublishNeeds(string reboot, string? security) => NodeAttributes.Publish(
        new Dictionary<string, string> { [AttributeNames.Reboot] = reboot, [AttributeNames.Security] = security ?? "" },
        onlyIf: PacemakerCluster.IsIdle);

    public bool PublishAll(KernelView kernel, string? rehearsed, NodeState state, Func<bool> onlyIf)
    {
        var patches = kernel.InForce;
        var now = DateTimeOffset.UtcNow;
        var facts = NodeFacts.Read();
        var isNew = false;
        var ages = FirstSeenFile.Update(before =>
        {
            var after = before.With(FirstSeen.Kernel, kernel.Release, now).With(FirstSeen.Patch, patches, now);
            isNew = after != before;
            if (facts is null)
                return after;
            after = after.With(FirstSeen.Packages, facts.Packages, now);
            return facts.HaveDifferentPackages is { } differ
                ? after.With(FirstSeen.Difference, differ ? "packages" : null, now)
                : after;
        });
        // The last self-check was about another kernel or patch. So the next monitor starts a new one.
        if (isNew && ages is not null)
            File.Delete(Paths.SelfChecked);
        var values = new Dictionary<string, string>
        {
            [AttributeNames.Kernel] = kernel.Release,
            [AttributeNames.NextKernel] = facts?.NextKernel ?? "",
            [AttributeNames.Patch] = patches,
            [AttributeNames.Version] = ages?[FirstSeen.Version]?.Value ?? "",
            [AttributeNames.Packages] = ages?[FirstSeen.Packages]?.Value ?? "",
            [AttributeNames.Reboot] = facts?.Reboot ?? "",
            [AttributeNames.Security] = facts?.Security ?? "",
            [AttributeNames.Since] = ages?.Text ?? "",
            [AttributeNames.Product] = ThisProgram.Version,
        };
        if (rehearsed is not null)
            values[AttributeNames.Rehearsal] = rehearsed;
        // This comes last, because the next node begins when it sees it.
        values[AttributeNames.State] = state.ToAttribute();
        return NodeAttributes.Publish(values, onlyIf);
    }
}
