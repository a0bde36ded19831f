namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch rehearse: a whole rollout without a load. The request is in the CIB, and each node goes through it by
/// itself, in its turn. This command asks you first, places the request, shows the progress, and removes the request.
/// </summary>
/// <param name="plan">Gives the plan of the named node, or of all.</param>
internal sealed class RehearseCommand(ICluster cluster, ITokenStore tokens, Func<string?, PlanReport> plan)
{
    private const string HowToFollow = "To see it: pcmk-kpatch rehearse --follow";
    private const string HowToCancel = "To cancel it: pcmk-kpatch rehearse --cancel";

    public static Subcommand Define(Services services)
    {
        var node = Subcommand.Text("--node", "NODE", "Only this node");
        var yes = Subcommand.Flag("--yes", "Do not ask before it begins");
        var follow = Subcommand.Flag("--follow", "Show the rehearsal that is under way");
        var cancel = Subcommand.Flag("--cancel", "Cancel it. A node that is in it returns to service");
        var json = Subcommand.Json();
        var command = new Subcommand(
            CommandGroup.Everyday, "rehearse", "go through a whole rollout without loading the patch",
            [node, yes, follow, cancel, json],
            parsed =>
            {
                PlanReport Plan(string? asked) => PlanCommand.ReportOf(services, asked, PlanPurpose.Rehearsal);
                var rehearse = new RehearseCommand(services.Cluster, services.Tokens, Plan);
                if (parsed.GetValue(cancel))
                    return rehearse.Cancel();
                return parsed.GetValue(follow)
                    ? rehearse.Follow(parsed.GetValue(json))
                    : rehearse.Begin(parsed.GetValue(node), parsed.GetValue(yes), parsed.GetValue(json));
            })
        {
            Description = "Drains each node in its turn and returns it to service, as a rollout does, but loads "
                + "nothing. It names the nodes and asks before it begins. Holds, windows and blackouts do not prevent "
                + "it. Ctrl-C does not stop the rehearsal. Exit code 2 means that a node failed, or that the rehearsal "
                + "was refused.",
            Example = "pcmk-kpatch rehearse --node node2",
        };
        return command.Alone(cancel, json, follow, node, yes).Alone(follow, node, yes);
    }

    private int Cancel()
    {
        if (CibRehearsals.ReadRequest() is not { } request)
        {
            Terminal.Print("there is no rehearsal");
            return Exit.NothingToDo;
        }

        if (request.IsUnreadable)
            return Terminal.Refuse(Unreadable(request));
        if (OperatorAction.WhyNotHere() is { } why)
            return Terminal.Refuse(why);
        Cancel(request);
        if (tokens.Read() is { IsRehearsal: true } token)
            Terminal.Print($"{token.Node} is still in it and returns to service by itself: pcmk-kpatch status");
        return Exit.NothingToDo;
    }

    /// <summary>Deletes the request, and says so.</summary>
    public static void Cancel(RehearsalRequest request)
    {
        CibRehearsals.Delete(request);
        Terminal.Print($"cancelled: the rehearsal {request.Id} of {string.Join(", ", request.Nodes)}, requested by "
            + $"{request.By} at {request.Since}");
    }

    private int Follow(bool json) => CibRehearsals.ReadRequest() switch
    {
        null => Terminal.Refuse("there is no rehearsal"),
        { IsUnreadable: true } request => Terminal.Refuse(Unreadable(request)),
        var request when request.IsExpired(DateTimeOffset.UtcNow) && tokens.Read() is not { IsRehearsal: true } =>
            Terminal.Refuse(Stale(request)),
        var request => Follow(request, json),
    };

    private int Begin(string? node, bool isConfirmed, bool json)
    {
        var other = CibRehearsals.ReadRequest();
        if (other is not null && !IsOver(other))
            return Terminal.Refuse(UnderWay(other));
        var planned = plan(node);
        var refused = RehearsalRefusals.Find(planned, cluster.Read(), ThisProgram.Version).ToList();
        if (refused.Count > 0)
        {
            return Print(new RehearsalReport
            {
                Outcome = RehearsalReport.IsRefused,
                Summary = "the rehearsal did not begin. Fix these problems first:",
                Refused = refused,
            }, json);
        }

        var nodes = planned.Nodes.Where(one => one.NotPatched is null).Select(one => one.Name).ToList();
        var id = Guid.NewGuid().ToString("N")[..12];
        var request = RehearsalRequest.Of(id, nodes, Caller.Name, DateTimeOffset.UtcNow);
        if (request.IsUnreadable)
            return Terminal.Refuse("the nodes' names are too long for one request. Rehearse one by one, with --node");
        var progress = json ? Console.Error : Console.Out;
        Announce(nodes, planned, progress);
        if (!isConfirmed && !Confirmation.Ask(progress))
            return Confirmation.RefuseWithout();
        if (other is not null)
            CibRehearsals.Delete(other);
        if (!CibRehearsals.Place(request))
            return Terminal.Refuse($"another rehearsal has just begun. {HowToFollow}");
        progress.WriteLine($"rehearsal {request.Id} has begun");
        return Follow(request, json);
    }

    // After Ctrl-C, nobody has removed the request of a rehearsal that has ended since.
    private bool IsOver(RehearsalRequest request) =>
        !request.IsUnreadable && RehearsalOutcome.FindOpen(request, cluster.Read()).Count == 0;

    private void Announce(IReadOnlyList<string> nodes, PlanReport planned, TextWriter progress)
    {
        void Say(string line) => progress.WriteLine(Terminal.Show(line));
        var isDrained = planned.Nodes.Any(node => node.NotPatched is null && node.DrainedBy != DrainMode.None);
        var effect = DescribeEffect(planned.Interruptions);
        Say(isDrained
            ? $"this drains {string.Join(", then ", nodes)}. {effect}. Each node returns to service before the next "
                + "one is drained, and no patch is loaded"
            : "drain=none: no resource moves, so this does not test a failover. No patch is loaded");
        foreach (var left in planned.Nodes.Where(node => node.NotPatched is not null))
            Say($"not rehearsed: {left.Name}: {left.NotPatched}");
        var (holds, now) = (new CibHolds().ReadAll().OfNodes, ThisHost.Now());
        foreach (var hold in nodes.SelectMany(node => ScheduleChecks.CheckHolds(holds, node, now)).Distinct())
            Say($"this does not prevent the rehearsal: {hold.Why}");
        if (!planned.When.Now)
            Say($"this does not prevent the rehearsal: no real run may begin now ({planned.When.Summary})");
        if (planned.Update is { } update)
            Say($"{update.Summary}. The rehearsal tests its transaction, but installs nothing");
        var due = planned.Nodes.Where(node => node is { Due: true, Update: null }).Select(node => node.Name).ToList();
        if (due.Count == 0)
            return;
        var when = tokens.Read() is null
            ? "It is loaded after you allow the rollout: pcmk-kpatch resume"
            : "It is loaded after the rehearsal. To prevent that on a node: pcmk-kpatch hold NODE";
        Say($"a patch is due on {string.Join(", ", due)}. {when}");
    }

    private static string DescribeEffect(IReadOnlyList<ServiceInterruptions>? interruptions) => interruptions switch
    {
        null => "Their resources move to other nodes, or stop",
        [] => "No service is interrupted",
        var services => $"Interruptions: {string.Join(", ", services)}",
    };

    private int Follow(RehearsalRequest request, bool json)
    {
        var progress = json ? Console.Error : Console.Out;
        var follower = new RehearsalFollower(cluster, tokens, request, progress, IsPatchInstalled);
        return follower.Follow() is { } report
            ? Print(report, json)
            : Terminal.Refuse($"the rehearsal continues. {HowToFollow}. {HowToCancel}");
    }

    // With patch=package, a run installs it.
    private static bool IsPatchInstalled() => Fact.IsTrue(() =>
    {
        var kernel = new SysKernel();
        return ClusterQuery.ReadConfig().Policy.OrNull()?.Patch is { } patch
            && (Parameters.IsPackage(patch) || kernel.Choose(patch, kernel.ReadBriefly().Release) is PatchChoice.Found);
    });

    private static int Print(RehearsalReport report, bool json)
    {
        if (json)
            Terminal.PrintJson(report, CommandJson.Default.RehearsalReport);
        else
            report.Print();
        return report.Outcome switch
        {
            RehearsalReport.Good => Exit.NothingToDo,
            RehearsalReport.Cancelled => Exit.NotDone,
            _ => Exit.ActionRequired,
        };
    }

    private static string UnderWay(RehearsalRequest other)
    {
        if (other.IsUnreadable)
            return Unreadable(other);
        return other.IsExpired(DateTimeOffset.UtcNow)
            ? Stale(other)
            : $"there is a rehearsal already, requested by {other.By} at {other.Since}. {HowToFollow}. {HowToCancel}";
    }

    private static string Unreadable(RehearsalRequest request) =>
        $"this version cannot read the request for a rehearsal: {request.Text}. Another node runs a newer pcmk-kpatch: "
            + "upgrade this node. If no version wrote that request, delete it: cibadmin --delete --xpath "
            + $"\"//nvpair[@id='{CibAdmin.RehearsalId}']\"";

    private static string Stale(RehearsalRequest request) =>
        $"the rehearsal that {request.By} requested at {request.Since} is too old to begin. {HowToCancel}";
}

/// <summary>What prevents a rehearsal: everything in its plan, and nodes that would not take part.</summary>
internal static class RehearsalRefusals
{
    // Then it is started on no node.
    private static readonly string[] s_agentStopped = [Catalogue.AgentNone.Id, Catalogue.AgentDisabled.Id];

    /// <param name="plan">The plan.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="version">The version of pcmk-kpatch on this node.</param>
    public static IEnumerable<Issue> Find(PlanReport plan, ClusterView view, string version)
    {
        foreach (var refusal in plan.Join(GateLevel.Refuse))
        {
            yield return refusal.Id == Catalogue.TokenHalted.Id
                ? refusal with { Remedy = TokenChecks.HowToRehearseAgain }
                : refusal;
        }

        var withoutAgent = plan.Nodes.Where(node => node.NotPatched is null)
            .Where(node => node.Name == plan.LocalNode ? !plan.AgentStarted : node.State is null)
            .Select(node => new Finding(Catalogue.RehearsalNoAgent.With(node.Name), node.Name));
        var list = new FindingList(view.Nodes);
        if (!plan.Refused.Any(refusal => s_agentStopped.Contains(refusal.Id)))
        {
            foreach (var issue in list.Join(withoutAgent, localNode: null))
                yield return issue;
        }

        foreach (var issue in CheckVersions(view, version))
            yield return issue;
        if (plan.Refused.Count == 0 && plan.Nodes.All(node => node.NotPatched is not null))
        {
            var reasons = plan.Nodes.Select(node => $"{node.Name}: {node.NotPatched}").ToList();
            yield return Catalogue.RehearsalNoNode.With(reasons);
        }
    }

    // An older version ignores a rehearsal, and may load a patch meanwhile. So every node with the agent counts.
    private static IEnumerable<Issue> CheckVersions(ClusterView view, string version)
    {
        var others = view.Nodes.Where(node => node is { IsMember: true, Online: true } && node.Name != view.LocalNode);
        foreach (var node in others)
        {
            var published = node[AttributeNames.Product];
            if (node.State.Length > 0 && published != version)
            {
                var known = published.Length > 0 ? published : "of an unknown version";
                yield return Catalogue.RehearsalVersion.With(node.Name, known, view.LocalNode, version);
            }
        }
    }
}
