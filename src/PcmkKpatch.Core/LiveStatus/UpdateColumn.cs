namespace PcmkKpatch.Core.LiveStatus;

/// <summary>Which nodes have the update that is requested, or with which a node has failed.</summary>
public sealed class UpdateColumn(Situation seen)
{
    private const string Installed = "installed";
    private const string NotInstalled = "not installed";

    private readonly NodeReports _reports = seen.Reports;

    /// <summary>Empty if there is no such update, or if the node takes no part in updates.</summary>
    public string Describe(NodeView node)
    {
        var request = seen.Update is { IsUnreadable: false, IsRefused: false, IsAgreed: true } one ? one : null;
        // Most nodes have had its versions before.
        if (request is { Kind: UpdateKind.CatchUp })
            return seen.Behind.Except(request.Done).Contains(node.Name) ? "behind" : "";
        if (!node.IsMember || (request?.Id ?? FindFailed()?.Update) is not { } id)
            return "";
        var report = _reports.Of(node.Name);
        var isUndo = request?.IsUndo ?? FindFailed()!.IsUndo;
        if (report?.Has.Update == id || request?.Done.Contains(node.Name) == true)
            return isUndo ? NotInstalled : Installed;
        if (report is null)
            return LiveNode.Unknown;
        if (seen.Token?.Failure is { Suspect: Suspect.HalfUpdate } failure && failure.Node == node.Name)
            return "incomplete";
        return request is { IsUndo: true } && report.Has.Update == request.Undoes ? Installed : NotInstalled;
    }

    // You may have cancelled its request since.
    private Possession? FindFailed() => seen.Token?.Failure is { Suspect: Suspect.Packages } failure
        ? _reports.Of(failure.Node)?.Has
        : null;
}
