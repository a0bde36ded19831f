namespace PcmkKpatch.Core.Schedule;

/// <summary>
/// The nodes that the parameter "order" names, in their order. All others follow as <see cref="NextNode"/> chooses.
/// </summary>
public sealed class Order
{
    private const string Example = "node names such as \"node3,node1\"";

    private readonly IReadOnlyList<string> _named;

    private Order(IReadOnlyList<string> named) => _named = named;

    /// <summary>Reads the parameter "order".</summary>
    /// <param name="text">A list of node names, or nothing.</param>
    /// <param name="error">What is wrong with which part, and what to write; null if the text is valid.</param>
    public static Order? Parse(string text, out string? error)
    {
        var named = new List<string>();
        error = Lists.Read(text, Lists.BetweenNames, Example, part => Add(part, named));
        return error is null ? new Order(named) : null;
    }

    /// <summary>The first named node among these; null if none of them is named.</summary>
    public string? First(IReadOnlyCollection<string> nodes) => FindNamed(nodes).FirstOrDefault();

    /// <summary>The named nodes among these come first. The others keep their order.</summary>
    public IEnumerable<string> Sort(IReadOnlyCollection<string> nodes) => FindNamed(nodes).Union(nodes);

    /// <summary>The names that match no member of the cluster.</summary>
    public IEnumerable<string> FindUnknown(ClusterView view) => _named.Where(name =>
        Names.FindNode(name, view.Nodes.Where(node => node.IsMember).Select(node => node.Name)) is null);

    /// <summary>One sentence for each named node that is not in the cluster.</summary>
    public IEnumerable<string> Problems(ClusterView view) => FindUnknown(view).Select(name =>
        $"order={this}: {AdminText.Quote(name)} is not a member of this cluster; crm_node -l lists the names");

    /// <summary>The parameter in the form that every release reads.</summary>
    public override string ToString() => string.Join(',', _named);

    private IEnumerable<string> FindNamed(IReadOnlyCollection<string> nodes) =>
        _named.Select(name => Names.FindNode(name, nodes)).OfType<string>();

    // Of two places, it is not clear which one you meant.
    private static string? Add(string name, List<string> named)
    {
        if (named.Contains(name))
            return $"{AdminText.Quote(name)} appears twice";
        named.Add(name);
        return null;
    }
}
