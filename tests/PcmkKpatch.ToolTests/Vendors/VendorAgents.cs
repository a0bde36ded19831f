using System.Xml.Linq;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Vendors;

/// <summary>
/// The controller and the agents of a cluster in a file. crm_simulate carries out each transition. The attributes that
/// the agents then set are modelled from their sources.
/// </summary>
internal sealed class VendorAgents(CibFile cib, Func<DateTimeOffset> clock)
{
    // The promotion scores of a primary and of a replica that has caught up.
    private static readonly Dictionary<string, (string Primary, string? Replica)> s_scores = new()
    {
        ["ag"] = ("20", "10"),
        ["agv2"] = ("20", "10"),
        ["drbd"] = ("10000", "10000"),
        ["mariadb"] = ("100", null),
        ["mysql"] = ("3601", "3600"),
        ["pgsql"] = ("1000", "-INFINITY"),
        ["pgsqlms"] = ("1001", "1000"),
        ["SAPHana"] = ("150", "100"),
        ["SAPHanaController"] = ("150", "100"),
    };

    private readonly HashSet<string> _operations = [];
    private string? _ascsNode;

    /// <summary>How often ERS has ended itself.</summary>
    public int ErsFailures { get; private set; }

    /// <summary>The nodes on which an agent can elect itself.</summary>
    public List<string> Voters { get; } = ["n1", "n2", "n3"];

    /// <summary>Returns when neither the scheduler nor an agent has anything left to do.</summary>
    public void BringToRest()
    {
        for (var transition = 0; transition < 20; transition++)
        {
            var hasActed = Simulate();
            var before = cib.Text;
            var resources = CrmMon.Ask().Resources;
            foreach (var instances in resources.GroupBy(resource => resource.Id))
                Act([.. instances], resources);
            if (!hasActed && cib.Text == before)
                return;
        }

        Assert.Fail("the cluster does not come to rest");
    }

    private void Act(List<ResourceView> instances, IReadOnlyList<ResourceView> all)
    {
        var (id, type) = (instances[0].Id, instances[0].Agent.Split(':')[^1]);
        foreach (var node in cib.Xml.Descendants("node").Select(node => (string)node.Attribute("uname")!))
        {
            var here = instances.Find(instance => instance.Active && instance.Nodes.Contains(node));
            if (s_scores.TryGetValue(type, out var scores))
            {
                var isElected = type is "mariadb" or "pgsql" && !instances.Exists(one => one.Promoted)
                    && Voters.Contains(node) && here == instances.Find(one => one.Active);
                var score = here is { Promoted: true } || isElected ? scores.Primary : scores.Replica;
                Set(node, $"master-{id}", here is null ? null : score);
            }

            if (type is "SAPHana" or "SAPHanaController")
                ReportOfHana(node, here);
            if (type == "pgsql")
                Set(node, $"{id}-data-status", DescribePgsql(here));
            if (type == "attribute")
                Set(node, id, here is null ? null : "true");
            if (id == "ers")
                Set(node, "runs_ers_RH1", here is null ? "0" : "1");
        }

        if (id == "ascs" && instances[0].Nodes is [var arrived])
            TakeLocks(arrived, all.Single(resource => resource.Id == "ers"));
    }

    private static string DescribePgsql(ResourceView? instance) => instance switch
    {
        null => "DISCONNECT",
        { Promoted: true } => "LATEST",
        _ => "STREAMING|ASYNC",
    };

    private void ReportOfHana(string node, ResourceView? instance)
    {
        var state = instance switch { null => "SFAIL", { Promoted: true } => "PRIM", _ => "SOK" };
        var document = cib.Xml;
        var site = $"_DC{node[1..]}";
        var reports = document.Descendants("crm_config").Descendants("nvpair")
            .Where(pair => NameOf(pair).EndsWith(site, StringComparison.Ordinal))
            .Concat(FindAttributes(document, node, "hana_rh1_sync_state"))
            .Where(pair => (string?)pair.Attribute("value") != state).ToList();
        reports.ForEach(pair => pair.SetAttributeValue("value", state));
        if (reports.Count > 0)
            document.Save(cib.Path);
    }

    // With ENSA1, a rule lets ASCS follow ERS, and ERS ends itself when ASCS has taken its locks.
    private void TakeLocks(string node, ResourceView ers)
    {
        var hasArrived = _ascsNode is not null && _ascsNode != node;
        _ascsNode = node;
        if (!hasArrived || !ers.Nodes.Contains(node) || !cib.Text.Contains("attribute=\"runs_ers_RH1\""))
            return;
        ErsFailures++;
        Simulate($"--op-inject=ers_monitor_20000@{node}=7");
        Set(node, "last-failure-ers#monitor_20000", $"{clock().ToUnixTimeSeconds()}");
    }

    private void Set(string node, string name, string? value)
    {
        if ((string?)FindAttributes(cib.Xml, node, name).SingleOrDefault()?.Attribute("value") == value)
            return;
        var document = cib.Xml;
        // The id of a fail count is not its name.
        if (FindAttributes(document, node, name).SingleOrDefault() is { } pair && value is not null)
        {
            pair.SetAttributeValue("value", value);
            document.Save(cib.Path);
        }
        else
        {
            cib.Publish(node, (name, value));
        }
    }

    // True if an operation has run. It gets the time of the simulated clock. The first ones are an hour old.
    private bool Simulate(params string[] options)
    {
        var answer = Shell.Run("crm_simulate", ["-Q", "-S", "-x", cib.Path, "-O", cib.Path, .. options]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        var (document, count) = (cib.Xml, _operations.Count);
        var time = clock().AddHours(count == 0 ? -1 : 0).ToUnixTimeSeconds();
        foreach (var operation in document.Descendants("lrm_rsc_op"))
        {
            var node = operation.Ancestors("node_state").Single().Attribute("uname");
            if (_operations.Add($"{node} {operation.Attribute("id")} {operation.Attribute("call-id")}"))
                operation.SetAttributeValue("last-rc-change", time);
        }

        document.Save(cib.Path);
        return _operations.Count > count;
    }

    private static IEnumerable<XElement> FindAttributes(XDocument document, string node, string name) =>
        document.Descendants("node_state").Where(state => (string?)state.Attribute("uname") == node)
            .Descendants("nvpair").Where(pair => NameOf(pair) == name);

    private static string NameOf(XElement pair) => (string)pair.Attribute("name")!;
}
