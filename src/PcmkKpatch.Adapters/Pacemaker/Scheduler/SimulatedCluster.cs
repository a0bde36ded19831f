using System.Text;
using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>
/// A CIB in which crm_simulate carries out what the scheduler plans. It knows no failures, and no agents that change
/// their own scores.
/// </summary>
/// <param name="cib">The CIB at the start.</param>
/// <param name="plannedAnyway">What the scheduler plans for it without a change.</param>
/// <param name="budget">Limits the simulations.</param>
internal sealed class SimulatedCluster(
    CibDocument cib, IReadOnlyList<PlannedAction> plannedAnyway, SimulationBudget budget) : IDisposable
{
    private const string Name = "crm_simulate";

    // If a stopped resource keeps a group from starting, the group's monitors are planned, but never run. crm_simulate
    // calls that an error. It has carried out everything else, and its files are complete (seen with Pacemaker 2.1.5).
    private const string Unfinished = "An invalid transition was produced";

    // A transition that follows from another one. More than a few in a row mean that it does not come to rest.
    private const int MostTransitions = 10;

    private readonly ScratchFolder _scratch = new();
    private ILookup<(string, string), PlannedAction> _previous = ByPlace(plannedAnyway);

    /// <summary>The CIB after the last transition.</summary>
    public CibDocument Cib { get; private set; } = cib;

    /// <summary>Makes the change, and carries out each transition until the cluster is at rest.</summary>
    /// <returns>The actions of each transition that moves something. Null if the budget was not enough.</returns>
    public List<IReadOnlyList<PlannedAction>>? Apply(Action<CibCopy> change)
    {
        var (input, output, graph) = (_scratch.At("before.xml"), _scratch.At("after.xml"), _scratch.At("graph.xml"));
        File.Delete(input);
        using (var copy = new CibCopy(Cib, input))
            change(copy);
        var transitions = new List<IReadOnlyList<PlannedAction>>();
        while (transitions.Count < MostTransitions)
        {
            if (!TrySimulate(["--simulate", "--xml-file", input, "--save-output", output, "--save-graph", graph]))
                return null;
            using var text = File.OpenText(graph);
            var actions = FindNew(Graph.Read(text), isFirst: transitions.Count == 0);
            Cib = new CibDocument(MovePromotionScores(File.ReadAllBytes(output), actions));
            if (actions.Count == 0)
                break;
            File.WriteAllBytes(input, Cib.Text.ToArray());
            transitions.Add(actions);
        }

        return transitions;
    }

    public void Dispose() => _scratch.Dispose();

    // A simulated cluster with bundles may never come to rest: every transition restarts the same containers (seen with
    // Pacemaker 2.1.5). So what the last transition did already does not count, nor does a restart after the first.
    private List<PlannedAction> FindNew(IReadOnlyList<PlannedAction> actions, bool isFirst)
    {
        static bool IsRestart(IEnumerable<PlannedAction> same) =>
            same.Any(action => action.Operation == "stop") && same.Any(action => action.Operation == "start");
        var before = _previous;
        _previous = ByPlace(actions);
        return
        [
            .. _previous.Where(same => !same.ToHashSet().SetEquals(before[same.Key]) && (isFirst || !IsRestart(same)))
                .SelectMany(same => same),
        ];
    }

    private static ILookup<(string, string), PlannedAction> ByPlace(IEnumerable<PlannedAction> actions) => actions
        .Where(action => action.Operation
            is "start" or "stop" or "promote" or "demote" or "migrate_to" or "migrate_from" or PlannedAction.Fence)
        .ToLookup(action => (action.Resource, action.Node));

    // False if the budget is not enough.
    private bool TrySimulate(string[] options)
    {
        if (!budget.TryTake())
            return false;
        string[] arguments = ["--quiet", .. options];
        var deadline = budget.Deadline;
        try
        {
            // 2.0 prints the text as output, later releases as an error.
            var answer = Tool.TryRun(Name, arguments, deadline);
            if (answer.ExitCode != 0 && !answer.Says(Unfinished))
                throw Tool.Failed(Name, arguments, answer);
            return true;
        }
        catch (ToolFailedException e) when (e.TooSlow && deadline is not null)
        {
            return false;
        }
    }

    // The agent gives the promoted instance the highest score. No agent runs here, so without this the role would move
    // back as soon as its old node returns.
    private static byte[] MovePromotionScores(byte[] cib, List<PlannedAction> actions)
    {
        var moves = actions.Where(action => action.Operation == "promote").Join(
            actions.Where(action => action.Operation == "demote"), to => to.Resource, from => from.Resource,
            (to, from) => new Move(to.Resource, from.Node, to.Node)).ToList();
        if (moves.Count == 0)
            return cib;
        using var text = new StringReader(Encoding.UTF8.GetString(cib));
        var document = XmlText.Load(Name, text);
        foreach (var (resource, from, to) in moves)
        {
            if (ScoreOf(document, resource, from) is not { } old || ScoreOf(document, resource, to) is not { } own)
                continue;
            var score = old.GetAttribute("value");
            old.SetAttribute("value", own.GetAttribute("value"));
            own.SetAttribute("value", score);
        }

        return Encoding.UTF8.GetBytes(document.OuterXml);
    }

    // PAF's score is a permanent attribute. A transient one overrides that, and comes later in the CIB.
    private static XmlElement? ScoreOf(XmlDocument document, string resource, string node) =>
        document.GetElementsByTagName("*").OfType<XmlElement>()
            .Where(owner => owner.Name is "node" or "node_state" && owner.GetAttribute("uname") == node)
            .SelectMany(owner => owner.GetElementsByTagName("nvpair").OfType<XmlElement>())
            .LastOrDefault(pair => pair.GetAttribute("name") == $"master-{resource.Split(':')[0]}");
}
