namespace PcmkKpatch.Commands;

/// <summary>The part of the self-check that tells you of a patch which this node lacks.</summary>
internal static class Reminder
{
    /// <summary>This changes nothing.</summary>
    /// <param name="ports">This node.</param>
    /// <param name="policy">The agent's parameters.</param>
    /// <param name="offered">The package with a newer patch that dnf offers, or null.</param>
    public static Issue? Find(NodePorts ports, Policy policy, string? offered) =>
        PatchDelay.Check(Note(ports, policy, offered, FirstSeenFile.Read()), offered, policy, DateTimeOffset.UtcNow);

    /// <summary>Notes since when a patch is due, publishes the finding for "status", and notifies you once.</summary>
    public static void Update(NodePorts ports, Policy policy, string? offered)
    {
        _ = FirstSeenFile.Update(before => Note(ports, policy, offered, before));
        var issue = Find(ports, policy, offered);
        var text = issue is null ? "" : new NodeFindings(DateTimeOffset.UtcNow, [issue]).Text;
        NodeAttributes.PublishPrivately(AttributeNames.Lacks, text);
        if (issue is null)
            return;
        var why = RequiredAction.Of(issue).ToString();
        var notice = new Notice(Event.ActionRequired, ports.Host.NameOfNode(), why) { RememberedAs = "lacks-patch" };
        SelfCheckCommand.Announce(notice, policy);
    }

    private static FirstSeen Note(NodePorts ports, Policy policy, string? offered, FirstSeen before)
    {
        var kernel = ports.Kernel.Read();
        var isDue = PatchDelay.IsDue(kernel, ports.ChoosePatch(policy, kernel.Release), offered, policy);
        return PatchDelay.Note(before, kernel, isDue, DateTimeOffset.UtcNow);
    }
}
