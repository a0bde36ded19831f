using System.Text;
using PcmkKpatch.Tests.Simulation.Laws;

namespace PcmkKpatch.Tests.Simulation;

/// <summary>
/// Records what an administrator would want to know, one line each: time, node, phase and event. Short phases are left
/// out, and actions of the cluster on one node share a line.
/// </summary>
internal sealed class Transcript(World world) : Law(world)
{
    private readonly StringBuilder _text = new();
    private readonly Dictionary<SimNode, string> _reasons = [];
    private (TimeSpan At, string Who, List<string> Resources)? _moves;

    public override string ToString()
    {
        EndMoves();
        return _text.ToString();
    }

    public override void Journalled(SimNode node, Run run)
    {
        if (node.Disk.Journal is { } before && before.Phase == run.Phase)
            return;
        var reason = $"{run.Verdict.Word()}: {run.Reason}";
        var isNew = run.Reason.Length > 0 && _reasons.GetValueOrDefault(node) != reason;
        _reasons[node] = reason;
        Line(node.Name, $"{run.Phase.Word(),-9} {(isNew ? reason : "")}");
    }

    public override void Closing(SimNode node, Run? run)
    {
        if (run is not null)
            Line(node.Name, $"ends      {run.Verdict.Word()}: {run.Reason}");
    }

    public override void Loading(SimNode node, PatchModule module) => Line(node.Name, $"          loads {module.Name}");

    public override void TokenChanges(SimNode node, Partition partition, Token from, Token to) =>
        Line(node.Name, $"          token: {Words(from)} -> {Words(to)}");

    public override void TransientChanges(SimNode node, Partition partition, string? to, Writer by) =>
        Line(node.Name, $"          standby (transient) {to ?? "deleted"} by the {by.Word()}");

    public override void PermanentChanges(SimNode node, string? to, Writer by)
    {
        var value = to is null ? "deleted" : $"= {to}";
        var writer = by == Writer.Program ? "" : $" by the {by.Word()}";
        Line(node.Name, $"          standby {value}{writer}");
    }

    public override void PoweredOff(SimNode node) => Line(node.Name, "          goes down");

    public override void AbortRequested(SimNode node) =>
        Line(node.Name, "          the administrator aborts the run");

    public override void TokenTakenAway(Token token) =>
        Line("", $"*** the administrator changes the token of {token.Node}");

    public override void OnProbation(SimNode node, TimeSpan until) => Line(
        node.Name,
        $"          on probation until {(until == TimeSpan.MaxValue ? "it was tried" : $"{until.TotalSeconds:0.0}")}");

    public override void Persisted(SimNode node, PatchModule module) =>
        Line(node.Name, $"          {module.Name} is loaded at boot from now on");

    public override void Rebooting(SimNode node) => Line(node.Name, "          is rebooted by its run");

    public void RehearsalRequested(RehearsalRequest? request) =>
        Line("", request is null
            ? "*** the administrator cancels the rehearsal"
            : $"*** the administrator requests a rehearsal of {string.Join(", ", request.Nodes)}");

    public override void WorkerKilled(SimNode node) => Line(node.Name, "          the worker is killed");

    public override void Boots(SimNode node) => Line(node.Name, "          boots");

    public override void ResourceChanges(SimNode node, string resource, string? role)
    {
        var who = $"{node.Name,-6}            {(role is null ? "stopped:" : "started:")}";
        if (_moves?.Who != who)
        {
            EndMoves();
            _moves = (World.Now, who, []);
        }

        _moves.Value.Resources.Add(role is null or "Started" ? resource : $"{resource} ({role})");
    }

    // Actions of the cluster on one node share a line.
    private void EndMoves()
    {
        if (_moves is not { } moves)
            return;
        _moves = null;
        Append(moves.At, $"{moves.Who} {string.Join(", ", moves.Resources)}");
    }

    private void Line(string who, string what)
    {
        EndMoves();
        Append(World.Now, $"{who,-6}  {what}");
    }

    private void Append(TimeSpan at, string what) =>
        _text.Append($"{at.TotalSeconds,6:0.0}  {what}".TrimEnd())
            .Append('\n');

    private static string Words(Token token) => token.State switch
    {
        TokenState.Free => "free",
        TokenState.Unreadable => $"'{token.Text}'",
        _ when token.Reason.Length > 0 => $"{token.State.Word()} by {token.Node} ({token.Reason})",
        _ when token.Use != TokenUse.Run => $"{token.State.Word()} by {token.Node} ({token.Use.Word()})",
        _ => $"{token.State.Word()} by {token.Node}",
    };
}
