namespace PcmkKpatch.Tests.Simulation;

/// <summary>The ports for the reports of the nodes.</summary>
internal sealed partial class SimPorts : IReports
{
    IReadOnlyDictionary<string, string> IReports.ReadAll() => Call("Reports.ReadAll", () =>
        (node.Partition?.Members ?? []).Where(member => member.Report.Attribute is not null)
            .ToDictionary(member => member.Name, member => member.Report.Attribute!));

    IReadOnlyList<Run> IReports.ReadOwnRuns() => Call<Run[]>("Reports.ReadOwnRuns", () =>
        node.Disk.Last is { } last ? [last, .. node.Disk.History] : [.. node.Disk.History]);

    NodeReport? IReports.ReadSent() => node.Runtime.SentReport?.Report;

    NodeReport? IReports.ReadKept() => node.Report.Kept;

    void IReports.Keep(NodeReport report) => node.Report.Kept = node.Report.IsUnknown ? null : report.Lasting;

    NodeReport? IPublisher.ReadKeptReport() => node.Report.Kept;

    bool IPublisher.HasReported(string outline) =>
        node.Runtime.SentReport?.Report is { } sent && (sent.Product, sent.Outline) == (node.Version, outline);

    void IPublisher.PublishReport(NodeReport report) => ((IReports)this).Publish(report);

    void IReports.Publish(NodeReport report)
    {
        if (node.Report.IsUnknown)
            return;
        (node.Report.Kept, report) = (report.Lasting, report with { Product = node.Version });
        var text = (node.Report.OmitsGetting ? report with { Getting = null } : report).Text;
        if (node.Runtime.SentReport?.Text == text)
            return;
        node.Runtime.SentReport = null;
        Call("Reports.Publish", () => node.Report.Attribute = node.Partition is null
            ? throw new ToolFailedException("attrd_updater", 102, "no cluster on this node")
            : text);
        node.Runtime.SentReport = (text, report);
    }
}

/// <summary>Where the report of a node is.</summary>
internal sealed class SimReport
{
    /// <summary>The private attribute. It is lost when the cluster software stops.</summary>
    public string? Attribute
    {
        get;
        set => (field, Published) = (value, NodeReport.Parse(value ?? ""));
    }

    /// <summary>What the other nodes read in it.</summary>
    public NodeReport? Published { get; private set; }

    /// <summary>The file on the disk.</summary>
    public NodeReport? Kept { get; set; }

    /// <summary>The node publishes none, like one with 0.3.0.</summary>
    public bool IsUnknown { get; set; }

    /// <summary>A planted mistake: the node only reports what it has already.</summary>
    public bool OmitsGetting { get; set; }
}
