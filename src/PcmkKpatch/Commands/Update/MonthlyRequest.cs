namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch update --monthly: what the timer runs on each node, every hour.</summary>
internal static class MonthlyRequest
{
    public static int Execute(Services services, UpdateWish wish)
    {
        // Another node does it, while this one is stopped or away for its own update.
        if (Fact.Try(ClusterQuery.ReadConfig).OrNull()?.Policy.OrNull() is not { } policy)
            return Skip("the cluster does not answer on this node, or has no valid resource of the agent");
        var updates = new CibUpdates();
        return MonthlyUpdate.Decide(policy, StoredMemory.ReadLog(), updates.Read(), DateTimeOffset.UtcNow) switch
        {
            MonthlyUpdate.NotNow(var why) => Skip(why),
            MonthlyUpdate.Refused(var issue) => Refuse(issue),
            MonthlyUpdate.Due(var start, var end, var purpose) => new UpdateRequester(
                services, updates, wish with { Window = (start, end), Purpose = purpose, By = MonthlyUpdate.Timer })
            {
                OnRefusal = Tell,
            }.Execute(),
        };

        int Refuse(Issue issue)
        {
            Tell(issue);
            return UpdateReport.Refuse(issue).Print(asJson: false);
        }

        // Nobody reads what the timer prints. What a node has refused is told when the request is withdrawn.
        void Tell(Issue issue)
        {
            var why = RequiredAction.Of(issue, "the monthly update is not requested: ").ToString();
            var notice = new Notice(Event.ActionRequired, services.Host.NameOfNode(), why)
            {
                RememberedAs = "monthly",
                Problem = $"{DateTime.UtcNow:yyyy-MM} {issue.Id}",
            };
            SelfCheckCommand.Announce(notice, policy);
        }
    }

    private static int Skip(string why)
    {
        Terminal.Print($"Nothing to do now: {why}");
        return Exit.NothingToDo;
    }
}
