using System.Text;
using System.Xml;

namespace PcmkKpatch.Databases;

/// <summary>
/// Some agents only give a replica its promotion score after the primary has stopped. The scheduler cannot foresee
/// that, so it is asked again with those scores. It then also tells what cannot follow the new primary.
/// </summary>
internal static class Elections
{
    /// <param name="first">What the scheduler plans for the CIB as it is.</param>
    /// <param name="readView">Only called if a primary would have no successor.</param>
    /// <param name="cib">The CIB.</param>
    /// <param name="ask">Asks the question that has led to <paramref name="first"/>.</param>
    public static Forecast Follow(
        Forecast first, Func<ClusterView> readView, Func<CibDocument> cib, Func<Simulation, Forecast> ask)
    {
        var lost = first.Demotions.Select(one => one.Resource).Except(first.Promotions.Select(one => one.Resource));
        if (!lost.Any() || FindScores([.. lost], readView()) is not { Count: > 0 } scores)
            return first;
        using var simulation = new Simulation(() => WithScores(cib(), scores));
        return ask(simulation) with { Pending = first.Pending };
    }

    // The old primary gets the highest score, so that it keeps its role for as long as its node is in service.
    private static List<Score> FindScores(List<string> resources, ClusterView view) =>
    [
        .. from primary in view.Resources
           where primary.Promoted && resources.Contains(primary.Id)
           let candidates = AgentProfile.Of(primary).FindCandidates(primary, view)
           where candidates.Count > 0
           from node in candidates.Concat(primary.Nodes)
           select new Score(node, $"master-{primary.Id}", candidates.Contains(node) ? "100" : "INFINITY"),
    ];

    private static CibDocument WithScores(CibDocument cib, List<Score> scores)
    {
        using var text = cib.OpenText();
        var document = Pacemaker.XmlText.Load(CibAdmin.Name, text);
        foreach (var state in document["cib"]!["status"].Children("node_state"))
        {
            foreach (var score in scores.Where(score => score.Node == state.GetAttribute("uname")))
                Write(state, score);
        }

        return new CibDocument(Encoding.UTF8.GetBytes(document.OuterXml));
    }

    private static void Write(XmlElement state, Score score)
    {
        var id = $"status-{state.GetAttribute("id")}";
        XmlElement Add(XmlElement parent, string name, string ownId)
        {
            var added = (XmlElement)parent.AppendChild(state.OwnerDocument.CreateElement(name))!;
            added.SetAttribute("id", ownId);
            return added;
        }

        var all = state["transient_attributes"] ?? Add(state, "transient_attributes", state.GetAttribute("id"));
        var set = all["instance_attributes"] ?? Add(all, "instance_attributes", id);
        var pair = set.Children().FirstOrDefault(old => old.GetAttribute("name") == score.Name)
            ?? Add(set, "nvpair", $"{id}-{score.Name}");
        pair.SetAttribute("name", score.Name);
        pair.SetAttribute("value", score.Value);
    }

    private sealed record Score(string Node, string Name, string Value);
}
