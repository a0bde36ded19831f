namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 17. What your programs, scriptlets and failing tools print is not in the CIB, a node attribute, a notice or the
/// journal, and not in what the metrics and the archive are made from.
/// </summary>
internal sealed class NoSecretLeaves(World world) : Law(world)
{
    // No step says more.
    private const int Newest = 8;

    public override void TokenChanges(SimNode node, Partition partition, Token from, Token to) => Check(node, to.Text);

    public override void UpdateChanges(SimNode node, UpdateRequest from, UpdateRequest? to) => Check(node, to?.Text);

    public override void StatePublished(SimNode node, string state) => Check(node, state);

    public override void Journalled(SimNode node, Run run) => Check(node, [run.Reason, .. run.Evidence]);

    public override void Closing(SimNode node, Run? run) => Check(node, [run?.Reason, .. node.Worker.Messages]);

    // Each of these stays as it is until the next step.
    public override void TickBegins(SimNode node)
    {
        Check(node, node.StateAttribute, node.Progress, node.TrialMessage, node.RehearsedAttribute);
        Check(node, node.Runtime.RequiredAction);
        Check(node, [.. node.Worker.Notices.TakeLast(Newest).Select(notice => notice.Why)]);
        Check(node, node.Partition?.Cib.Configuration.Histories.GetValueOrDefault(node.Name)?.Text);
    }

    private void Check(SimNode node, params ReadOnlySpan<string?> texts)
    {
        foreach (var text in texts)
        {
            if (text?.Contains(SimPrograms.Secret, StringComparison.Ordinal) == true)
                Violated($"{node} publishes what a program has printed: {text}");
        }
    }
}
