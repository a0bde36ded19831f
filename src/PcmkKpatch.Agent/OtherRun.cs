namespace PcmkKpatch.Ocf;

/// <summary>
/// What a monitor finds out about the run of another node. It only starts tools while another node has the token.
/// </summary>
/// <param name="token">The token, as it is on this node's disk.</param>
internal sealed class OtherRun(Token? token)
{
    // An operation has little time, and the next monitor asks again.
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(3);

    private readonly Token? _held =
        token is { State: TokenState.Held } && token.Node != OcfEnvironment.Node ? token : null;

    /// <summary>A node that hangs in its run, or does not return from its reboot, cannot report it.</summary>
    public Notice? FindOverdue(Policy policy) => _held is not null && policy.IsOverdue(_held, DateTimeOffset.UtcNow)
        ? new Notice(Event.ActionRequired, _held.Node, TokenChecks.DescribeOverdue(_held).ToString())
        {
            RememberedAs = "overdue-run",
        }
        : null;

    /// <summary>Neither can one that has crashed, and it may never come back.</summary>
    public Notice? FindDown()
    {
        if (_held is not { IsReboot: false } held)
            return null;
        // Since Pacemaker 2.1.7, this is a time, or 0.
        var path = $"/cib/status/node_state[@uname=\"{held.Node}\" and (@crmd='offline' or @crmd='0')]";
        return FactReader.IsTrue(() => CibAdmin.Has(path, s_deadline))
            ? new Notice(Event.ActionRequired, held.Node, Catalogue.TokenDown.With(held.Node, held.Since).ToString())
            {
                RememberedAs = "lost-run",
            }
            : null;
    }

    /// <summary>The run waits for a trial under load on this node. Only the worker can answer it.</summary>
    public bool IsAsking(Policy policy, KernelView kernel) =>
        _held is { IsRehearsal: false } held && TrialWatch.MayBeAsked(policy, kernel)
        && FactReader.IsTrue(() => TrialQuestion.Find(
            OcfEnvironment.Node, held, NodeAttributes.Read(AttributeNames.Trial, s_deadline)) is not null);
}
