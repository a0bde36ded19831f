using System.Runtime.InteropServices;

namespace PcmkKpatch.Commands;

/// <summary>
/// Shows a rehearsal until it has ended, and then removes its request. The nodes do not need it: you can stop it with
/// Ctrl-C and start another one.
/// </summary>
/// <param name="progress">Gets a line for every change.</param>
/// <param name="isPatchInstalled">Asks whether you have installed a patch already.</param>
internal sealed class RehearsalFollower(
    ICluster cluster, ITokenStore tokens, RehearsalRequest request, TextWriter progress, Func<bool> isPatchInstalled)
{
    // A node publishes its result a moment after it has released the token.
    private const int ReadsUntilBelieved = 10;
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private readonly RehearsalProgress _progress = new(request);
    private readonly Dictionary<string, string> _shown = [];
    private readonly TimeSpan _began = ThisHost.Now().Uptime;

    /// <summary>Returns null after Ctrl-C.</summary>
    public RehearsalReport? Follow()
    {
        using var stop = new CancellationTokenSource();
        using var onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, context =>
        {
            context.Cancel = true;
            stop.Cancel();
        });
        for (var ended = 0; !stop.IsCancellationRequested; stop.Token.WaitHandle.WaitOne(s_interval))
        {
            try
            {
                // Read the request and the token before the cluster, so that the nodes' results are never older than
                // both.
                var (requestNow, token) = (CibRehearsals.ReadRequest(), tokens.Read());
                var view = cluster.Read();
                var end = _progress.Update(requestNow, token, view, DateTimeOffset.UtcNow);
                ShowNodes(view);
                ended = end == RehearsalEnd.Running ? 0 : ended + 1;
                if (end != RehearsalEnd.Done && ended < ReadsUntilBelieved)
                    continue;
                if (requestNow == request)
                    CibRehearsals.Delete(request);
                return Report(end, tokens.Read());
            }
            catch (ToolFailedException e)
            {
                // The next read may succeed; the rehearsal does not depend on it. Ctrl-C also stops the tools.
                if (!stop.IsCancellationRequested)
                    Show("", $"the cluster does not answer: {e.Message}");
            }
        }

        return null;
    }

    private void ShowNodes(ClusterView view)
    {
        foreach (var node in request.Nodes)
        {
            var state = NodeState.Parse(view.Node(node)?.State ?? "");
            if (_progress.OutcomeOn(node) is not null)
                Show(node, "has ended");
            else if (IsNews(state))
                Show(node, Describe(state));
        }
    }

    private static string Describe(NodeState state) => state switch
    {
        { Text.Length: > 0, RunPhase: null } => NodeState.WithoutRemedy(state.Text),
        { RunPhase: Phase.Gate or Phase.BeforeDrain or Phase.Standby or Phase.Drain } => "is being drained",
        { RunPhase: Phase.BeforeReturn or Phase.Unstandby or Phase.Confirm } => "returns to service",
        { RunPhase: Phase.Parked } => "is parked",
        { RunPhase: null } => state.Word,
        _ => "is being watched",
    };

    // The report has each result. And one without an outcome is that of an earlier run or rehearsal.
    private static bool IsNews(NodeState state) => state.Word is not ("" or "idle" or "due")
        && !state.IsWaitingForPermission && (state.RunPhase is not null || EnumText.Parse<Verdict>(state.Word) is null);

    private void Show(string node, string what)
    {
        if (_shown.GetValueOrDefault(node) == what)
            return;
        _shown[node] = what;
        var seconds = (ThisHost.Now().Uptime - _began).TotalSeconds;
        progress.WriteLine(Terminal.Show($"{seconds,5:0} s  {node}  {what}"));
        progress.Flush();
    }

    private RehearsalReport Report(RehearsalEnd end, Token? token)
    {
        var report = new RehearsalReport
        {
            Id = request.Id,
            Outcome = RehearsalReport.Good,
            Summary = $"succeeded on {string.Join(", ", request.Nodes)}; no patch was loaded",
            Nodes = [.. request.Nodes.Select(node => RehearsedNode.Of(node, _progress.OutcomeOn(node)))],
        };
        var problems = Problems().ToList();
        if (end == RehearsalEnd.Cancelled)
            report = report with { Outcome = RehearsalReport.Cancelled, Summary = "it was cancelled" };
        else if (problems.Count > 0)
        {
            report = report with
            {
                Outcome = RehearsalReport.Failed,
                Summary = string.Join("; ", problems),
                WhatToDo = "fix the cause, and rehearse again",
            };
        }

        if (token is null && report.Outcome == RehearsalReport.Good)
            return report with { WhatToDo = Step.Join(Adviser.ListStepsAfterRehearsal(isPatchInstalled())) };
        if (token is not { State: TokenState.Halted or TokenState.Parked })
            return report;
        return report with
        {
            Summary = $"{report.Summary}; the rollout is halted by {token.Node}: {token.Reason}",
            WhatToDo = token.State == TokenState.Parked
                ? "see what to do: pcmk-kpatch status"
                : TokenChecks.HowToRehearseAgain,
        };
    }

    private IEnumerable<string> Problems()
    {
        var failed = request.Nodes.Where(node => _progress.OutcomeOn(node) is { IsGood: false }).ToList();
        if (failed.Count > 0)
            yield return $"it failed on {string.Join(", ", failed)}";
        var absent = request.Nodes.Where(node => _progress.OutcomeOn(node) is null).ToList();
        if (absent.Count > 0)
            yield return $"{string.Join(", ", absent)} did not take part";
    }
}
