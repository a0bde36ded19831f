using Microsoft.Extensions.Logging;

namespace PcmkKpatch.Worker;

/// <summary>The lines of the worker. A notice adds its fields to the journal entry.</summary>
internal sealed class WorkerLog(IHost host, ILogger log) : IWorkerLog
{
    public void Step(StepResult step, Notice? notice)
    {
        using var scope = notice is null ? null : log.BeginScope(notice);
        var (node, phase) = (host.NameOfNode(), step.Run?.Phase.Word() ?? "");
        if (step.ActionRequired)
            log.ActionRequired(node, step.Message);
        else if (step.After is null && step.Run is null)
            log.NothingToDo(node, step.Message);
        else if (step.After is null)
            log.Ended(node, step.Message);
        else if (step.Message.Length > 0)
            log.Progress(node, phase, phase.Length > 0 ? $": {step.Message}" : step.Message);
        else
            log.Progress(node, phase, notice is null ? "" : $": {notice.Why}");
    }

    public void Announce(Notice notice)
    {
        using var scope = log.BeginScope(notice);
        log.Announce(notice.Node, notice.Why);
    }

    public void Found(string evidence) => log.Found(host.NameOfNode(), evidence);

    public void CannotContinue(string why, TimeSpan pause) =>
        log.CannotContinue(host.NameOfNode(), pause.TotalSeconds, why);

    public void NotPublished(string why) => log.NotPublished(why);

    public void NotNotified(Notice notice, string why) => log.NotNotified(notice.Node, why);

    public void Replaced() => log.Replaced();
}
