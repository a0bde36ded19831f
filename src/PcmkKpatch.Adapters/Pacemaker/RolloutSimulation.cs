using System.Text;
using System.Xml;

namespace PcmkKpatch.Pacemaker;

/// <summary>The run of one node in a simulated rollout.</summary>
/// <param name="Node">The node.</param>
/// <param name="Interrupted">A service for each time that it stops or is demoted.</param>
/// <param name="Before">Where the services run before the drain.</param>
/// <param name="Arrivals">The services that the drain moves, and their new nodes.</param>
internal sealed record SimulatedRun(
    string Node, IReadOnlyList<string> Interrupted, ServiceMap Before,
    IReadOnlyList<(string Service, string Node)> Arrivals);

/// <summary>
/// Plays a whole rollout with crm_simulate: one node after the other is drained and returns to service. It knows no
/// failures, and no agents that change their own scores.
/// </summary>
internal sealed class RolloutSimulation : IDisposable
{
    private const string Name = "crm_simulate";

    // If a stopped resource keeps a group from starting, the group's monitors are planned, but never run. crm_simulate
    // calls that an error. It has carried out everything else, and its files are complete (seen with Pacemaker 2.1.5).
    private const string Unfinished = "An invalid transition was produced";

    // A transition that follows from another one. More than a few in a row mean that it does not come to rest.
    private const int MostTransitions = 10;

    private readonly ScratchFolder _scratch = new();
    private readonly ClusterView _before;
    private CibDocument _cib;
    private ServiceMap _services;

    /// <param name="cib">The CIB now.</param>
    /// <param name="view">The cluster now.</param>
    public RolloutSimulation(CibDocument cib, ClusterView view) =>
        (_cib, _before, _services) = (cib, view, ServiceMap.Of(view));

    /// <summary>Plays one run after the other, in their likely order.</summary>
    /// <param name="nodes">The nodes that are drained.</param>
    /// <param name="order">The parameter "order".</param>
    /// <param name="token">The token now. Null if there is none.</param>
    public IEnumerable<SimulatedRun> Play(IEnumerable<string> nodes, Order order, Token? token)
    {
        var left = nodes.ToHashSet();
        Func<IEnumerable<string>, IEnumerable<Forecast>>? drainEach =
            NextNode.NeedsForecasts(_before, left) ? DrainEach : null;
        while (left.Count > 0)
        {
            var node = NextNode.Choose(order, token, left, _services, drainEach);
            // From now on, each run that ends chooses the next node.
            token = null;
            drainEach = DrainEach;
            var (before, interrupted, arrivals) = (_services, new List<string>(), new List<(string, string)>());
            foreach (var plan in Apply(copy => copy.SetStandby(node), node))
            {
                arrivals.AddRange(_services.FindArrivals(plan));
                Note(plan, interrupted);
            }

            foreach (var plan in Apply(copy => copy.ClearStandby(node), node))
                Note(plan, interrupted);
            left.Remove(node);
            yield return new SimulatedRun(node, interrupted, before, [.. arrivals.Distinct()]);
        }
    }

    public void Dispose() => _scratch.Dispose();

    private void Note(Forecast plan, List<string> interrupted)
    {
        interrupted.AddRange(_services.FindInterrupted(plan));
        _services = _services.After(plan);
    }

    private IEnumerable<Forecast> DrainEach(IEnumerable<string> nodes)
    {
        using var simulation = new Simulation(() => _cib);
        foreach (var forecast in simulation.DrainEach(nodes))
            yield return forecast;
    }

    // Changes the standby of a node, and carries out what follows, one transition after the other, until the cluster is
    // at rest.
    private IEnumerable<Forecast> Apply(Action<CibCopy> change, string node)
    {
        var (input, output, graph) = (_scratch.At("before.xml"), _scratch.At("after.xml"), _scratch.At("graph.xml"));
        File.Delete(input);
        using (var copy = new CibCopy(_cib, input))
            change(copy);
        for (var transition = 0; transition < MostTransitions; transition++)
        {
            string[] files = ["--xml-file", input, "--save-output", output, "--save-graph", graph];
            Simulate(["--quiet", "--simulate", .. files]);
            IReadOnlyList<PlannedAction> actions;
            using (var text = File.OpenText(graph))
                actions = Graph.Read(text);
            var plan = Forecast.OfDrain(node, [], actions);
            _cib = new CibDocument(MovePromotionScores(File.ReadAllBytes(output), plan));
            File.WriteAllBytes(input, _cib.Text.ToArray());
            yield return plan;
            if (!actions.Any(action => action.Operation is "start" or "stop" or "promote" or "demote" or "migrate_to"))
                yield break;
        }
    }

    // 2.0 prints the text as output, later releases as an error.
    private static void Simulate(string[] arguments)
    {
        var answer = Tool.TryRun(Name, arguments);
        if (answer.ExitCode != 0 && !(answer.Output + answer.Errors).Contains(Unfinished, StringComparison.Ordinal))
            throw Tool.Failed(Name, arguments, answer);
    }

    // The agent gives the promoted instance the highest score. No agent runs here, so without this the role would move
    // back as soon as its old node returns.
    private static byte[] MovePromotionScores(byte[] cib, Forecast plan)
    {
        var moves = plan.Promotions.Join(
            plan.Demotions, to => to.Resource, from => from.Resource,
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

    private static XmlElement? ScoreOf(XmlDocument document, string resource, string node) =>
        document.GetElementsByTagName("node_state").OfType<XmlElement>()
            .Where(state => state.GetAttribute("uname") == node)
            .SelectMany(state => state.GetElementsByTagName("nvpair").OfType<XmlElement>())
            .FirstOrDefault(pair => pair.GetAttribute("name") == $"master-{resource.Split(':')[0]}");
}
