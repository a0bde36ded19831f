namespace PcmkKpatch.Core.Steps;

/// <summary>How the node that waits for a trial asks the changed nodes.</summary>
internal sealed class TrialTalk(ITrials trials)
{
    /// <summary>Asks, unless that question stands. An attribute daemon that is restarted may forget it.</summary>
    /// <param name="run">The run that waits.</param>
    /// <param name="question">Its question.</param>
    /// <param name="needsAnswer">If not, an earlier question of this run is enough.</param>
    /// <returns>The last answer of each node to this run.</returns>
    public Dictionary<string, TrialAnswer> Ask(Run run, TrialQuestion question, bool needsAnswer = true)
    {
        var messages = trials.ReadMessages();
        var asked = messages.GetValueOrDefault(run.Node, "");
        if (needsAnswer ? asked != question.Text : TrialQuestion.Parse(asked)?.Run != question.Run)
            trials.Send(question.Text);
        return messages.Select(message => (Node: message.Key, Answer: TrialAnswer.Parse(message.Value)))
            .Where(one => one.Answer?.Run == question.Run).ToDictionary(one => one.Node, one => one.Answer!);
    }

    /// <summary>Why these answers end the trial. Null if they do not.</summary>
    public static Ending? FindEnd(Trial trial, Dictionary<string, TrialAnswer> answers)
    {
        foreach (var (node, _, boot) in trial.Carriers)
        {
            if (answers.GetValueOrDefault(node) is not { } answer)
                continue;
            if (answer.Problem is { } problem)
                return Ending.OfTrial(trial, node, "became unhealthy", problem);
            if (!answer.HasSubject || (boot.Length > 0 && answer.Boot != boot))
                return new(Verdict.Refused, $"{node} has rebooted, or does not have {trial.Subject} any more");
        }

        return null;
    }
}
