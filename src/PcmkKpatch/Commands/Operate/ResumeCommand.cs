namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch resume: allows a rollout to begin, or to continue after it was halted.</summary>
internal sealed class ResumeCommand(ITokenStore tokens, IHost host)
{
    public static Subcommand Define(Services services) => new(
        CommandGroup.Everyday, "resume", "allow the rollout to begin, or to continue after a halt", [],
        _ => new ResumeCommand(services.Tokens, services.Host).Execute())
    {
        Description = "Allows the first rollout, or lets a halted one continue on all nodes. Run it on any node after "
            + "you have fixed the cause. A quarantine stays, but needs no action afterwards.",
        Example = "pcmk-kpatch resume",
    };

    public int Execute()
    {
        var token = tokens.Read();
        if (OperatorAction.WhyNotHere() is { } why)
            return Terminal.Refuse(why);
        var plan = OperatorRules.Resume(token, LacksAgent, CibRehearsals.ReadRequest);
        if (plan.Refusal is { } refusal)
            return Terminal.Refuse(refusal);
        var crashes = ClusterQuery.ReadStandings().Values.Select(standing => standing.Crashes?.Id).OfType<string>();
        new Halts(new CibHalts()).Resume(token, CibAdmin.QueryOurs().Quarantines.Select(one => one.Id).Concat(crashes));
        if (plan.Next is null)
            return Report("The rollout is not halted", isHalted: false);
        if (plan.Cancels is { } request)
            RehearseCommand.Cancel(request);
        if (!tokens.Swap(token, plan.Next))
            return Terminal.Refuse("the rollout has just changed. Look at pcmk-kpatch status, and try again");
        return token is null ? ReportFirst() : ReportResumed(token);
    }

    private static bool LacksAgent() => Fact.Try(ClusterQuery.ReadConfig).OrNull() is { Agents: [] };

    private int ReportFirst()
    {
        OperatorAction.Announce(host, Event.RolloutResumed, "the rollout may begin");
        return Report(
            "The rollout may begin. Each node loads its patch in its turn: pcmk-kpatch status --watch",
            isHalted: false);
    }

    private int ReportResumed(Token halted)
    {
        var since = $"halted since {halted.Since}: {halted.Reason}";
        OperatorAction.Announce(host, Event.RolloutResumed, $"the rollout may continue; it was {since}");
        return Report($"The rollout may continue. It was {since}", isHalted: true);
    }

    // A run needs more than the token. If the rest cannot be read, "status" says so.
    private static int Report(string done, bool isHalted)
    {
        Terminal.Print(done);
        if (Fact.Try(CibAdmin.QueryOurs).IsKnown(out var ours, out _))
        {
            foreach (var hold in ours.Holds.Where(stored => stored.Hold.InForce(DateTimeOffset.UtcNow)))
            {
                Terminal.Print($"still held: {HoldStatus.Of(hold)}");
                Terminal.Print($"To remove the hold: {Hold.HowToClear(hold.Node)}");
            }

            if (ours.Quarantines.Count > 0)
                Terminal.Print("No node loads a patch that crashed a node. To see them: pcmk-kpatch quarantine");
        }

        if (!Fact.Try(ClusterQuery.ReadConfig).IsKnown(out var config, out _))
            return Exit.NothingToDo;
        var last = Fact.Try(JournalFile.OfThisNode.ReadLast).OrNull();
        var policy = config.Policy.OrNull() ?? Parameters.Defaults;
        if (Adviser.DescribeStart(policy, last, DateTimeOffset.UtcNow, Work.None) is { } at)
            Terminal.Print($"No maintenance window lets a run begin now. The next one can begin {at}");
        if (AgentChecks.FindWhyStopped(config) is { } stopped)
            Terminal.Print($"But {stopped.Why}. Type: {stopped.Command}");
        else if (FindWrongParameter(config) is { } wrong)
            Terminal.Print($"But no run starts: {wrong.Why}. To do: {wrong.Remedy}: {wrong.Command}");
        // The next node is about to be drained, and a cleanup would delay its services.
        else if (isHalted && config.Agents is [var agent, ..])
            Terminal.Print($"After the rollout, clear old errors: pcs resource cleanup {agent.Whole.AsWord()}");
        return Exit.NothingToDo;
    }

    // With a parameter that is not valid, the agent cannot be started.
    private static Issue? FindWrongParameter(ClusterConfig config) => AgentChecks.Check(Fact.Known(config), view: null)
        .FirstOrDefault(issue => issue.Id == Catalogue.AgentParameter.Id);
}
