using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>
/// A CIB in a file, which Pacemaker's tools read and write without a cluster. They do not lock it, so only one program
/// may change it at a time.
/// </summary>
internal sealed class CibFile : IDisposable
{
    private const string Variable = "CIB_file";

    // The digest that the scheduler expects of a resource without parameters; with another one it would start it again.
    private const string DigestOfNoParameters = "f2317cad3d54cec5d7d7aa7d0bf35cf8";
    private readonly TempFolder _folder = new();
    private readonly bool _isForThisProcess;
    // The CIBs in the folder have smaller call ids.
    private int _calls = 100;

    /// <param name="name">The CIB in the folder Cibs to copy.</param>
    /// <param name="isForThisProcess">
    /// True if the tools that this process starts use it. Then no other test may run at the same time.
    /// </param>
    public CibFile(string name = "three-nodes", bool isForThisProcess = true)
    {
        _isForThisProcess = isForThisProcess;
        Path = _folder.At("cib.xml");
        Load(name);
        if (isForThisProcess)
            Environment.SetEnvironmentVariable(Variable, Path);
    }

    public string Path { get; }

    public string Text => File.ReadAllText(Path);

    public XDocument Xml => XDocument.Load(Path);

    /// <summary>The text of the token. Null if there is none.</summary>
    public string? Token
    {
        get => Value(CibAdmin.TokenId);
        set => SetProperty(CibAdmin.TokenId, value);
    }

    /// <summary>Starts again with a copy of this CIB in the folder Cibs.</summary>
    public void Load(string name) => File.Copy(
        System.IO.Path.Combine(TestContext.CurrentContext.TestDirectory, "Cibs", name + ".xml"), Path, overwrite: true);

    /// <summary>The value of the nvpair with that id. Null if there is none.</summary>
    public string? Value(string id) =>
        (string?)Xml.Descendants("nvpair").SingleOrDefault(e => (string?)e.Attribute("id") == id)?.Attribute("value");

    /// <summary>Sets a value in the property set of pcmk-kpatch. Null deletes it.</summary>
    public void SetProperty(string id, string? value)
    {
        const string SetId = "pcmk-kpatch-properties";
        var document = Xml;
        document.Descendants("nvpair").Where(e => (string?)e.Attribute("id") == id).Remove();
        if (value is not null)
        {
            var config = document.Descendants("crm_config").Single();
            var set = config.Elements().SingleOrDefault(e => (string?)e.Attribute("id") == SetId);
            if (set is null)
            {
                set = new XElement("cluster_property_set", new XAttribute("id", SetId));
                config.Add(set);
            }

            set.Add(Nvpair(id, id, value));
        }

        document.Save(Path);
    }

    /// <summary>Publishes attributes of a node, in the place of older values. Null deletes one.</summary>
    public void Publish(string node, params (string Name, string? Value)[] attributes)
    {
        var document = Xml;
        var set = TransientAttributes(document, node);
        var id = (string)set.Attribute("id")!;
        foreach (var (name, value) in attributes)
        {
            set.Elements().Where(e => (string?)e.Attribute("name") == name).Remove();
            if (value is not null)
                set.Add(Nvpair($"{id}-{name}", name, value));
        }

        document.Save(Path);
    }

    /// <summary>Deletes what pcmk-kpatch published on that node.</summary>
    public void Unpublish(string node)
    {
        var document = Xml;
        TransientAttributes(document, node).Elements()
            .Where(e => ((string)e.Attribute("name")!).StartsWith("kpatch-", StringComparison.Ordinal)).Remove();
        document.Save(Path);
    }

    /// <summary>Puts a piece of XML into the element at that path, such as "configuration/crm_config".</summary>
    public CibFile Add(string where, string xml)
    {
        var document = Xml;
        var element = where.Split('/').Aggregate(document.Root, (e, name) => e?.Element(name))
            ?? throw new ArgumentException($"no {where} in the CIB");
        element.Add(XElement.Parse(xml));
        document.Save(Path);
        return this;
    }

    public CibFile Replace(string old, string with)
    {
        Assert.That(Text, Does.Contain(old), "the CIB of the test does not have what is to be replaced");
        File.WriteAllText(Path, Text.Replace(old, with));
        return this;
    }

    /// <summary>Does what "pcs resource disable" does with a clone.</summary>
    public CibFile Disable(string clone)
    {
        var document = Xml;
        document.Descendants("clone").Single(c => (string?)c.Attribute("id") == clone).AddFirst(XElement.Parse(
            "<meta_attributes id=\"disabled\"><nvpair id=\"disabled-role\" name=\"target-role\" value=\"Stopped\"/>"
                + "</meta_attributes>"));
        document.Save(Path);
        return this;
    }

    /// <summary>Places a hold on all nodes, by anna.</summary>
    public CibFile HoldAll(string reason) => Add(
        "configuration/crm_config",
        "<cluster_property_set id=\"hold\"><nvpair id=\"hold-all\" name=\"kpatch-hold\" "
            + $"value=\"{Hold.Of(null, null, reason, "anna").Text}\"/></cluster_property_set>");

    /// <summary>Gives the agent these parameters, a line each, in the place of those that it has.</summary>
    public CibFile Configure(string parameters)
    {
        var document = Xml;
        var agent = document.Descendants("primitive").Single(p => (string?)p.Attribute("type") == "kpatch");
        agent.Elements("instance_attributes").Remove();
        var set = new XElement("instance_attributes", new XAttribute("id", "kpatch-parameters"));
        var pairs = new List<(string Name, string Value)>();
        foreach (var line in parameters.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var words = line.Split('=', 2);
            pairs.Add((words[0], words[1]));
            set.Add(Nvpair($"kpatch-{words[0]}", words[0], words[1]));
        }

        agent.AddFirst(set);
        // As if the agent had been started with them: else the scheduler would start it again.
        var histories = document.Descendants("lrm_resource").Where(r => (string?)r.Attribute("id") == "kpatch");
        foreach (var operation in histories.Elements("lrm_rsc_op"))
        {
            // The tests' monitors may take 60 s, if they say anything.
            var isMonitor = (string?)operation.Attribute("operation_key") == "kpatch_monitor_10000";
            var saysTimeout = isMonitor && agent.Element("operations") is not null;
            List<(string, string)> known = saysTimeout ? [.. pairs, ("CRM_meta_timeout", "60000")] : pairs;
            operation.SetAttributeValue("op-digest", Digest(known));
        }

        document.Save(Path);
        return this;
    }

    /// <summary>
    /// Writes into the status section that this operation ended like that on that node, after all that was written
    /// before.
    /// </summary>
    public CibFile Ran(string node, string resource, string operation, int exitCode = 0)
    {
        var document = Xml;
        var state = State(document, node);
        var resources = Child(Child(state, "lrm", (string)state.Attribute("id")!), "lrm_resources");
        var history = resources.Elements().SingleOrDefault(e => (string?)e.Attribute("id") == resource);
        if (history is null)
        {
            var template = document
                .Descendants("primitive")
                .FirstOrDefault(e => (string?)e.Attribute("id") == resource.Split(':')[0]);
            history = new XElement(
                "lrm_resource",
                new XAttribute("id", resource),
                new XAttribute("class", "ocf"),
                new XAttribute("provider", "pacemaker"),
                new XAttribute("type", (string?)template?.Attribute("type") ?? "Dummy"));
            resources.Add(history);
        }

        var call = ++_calls;
        var (interval, expected) = (operation == "monitor" ? 10000 : 0, 0);
        if (operation == "probe")
            (operation, expected) = ("monitor", exitCode);
        var good = exitCode == expected;
        var status = good ? 0 : 4;
        var id = $"{resource}_{(good ? "last" : "last_failure")}_{call}";
        var action = $"{call}:1:{expected}:11111111-1111-1111-1111-111111111111";
        history.Add(XElement.Parse($"""
            <lrm_rsc_op id="{id}" operation_key="{resource}_{operation}_{interval}" operation="{operation}"
                interval="{interval}" call-id="{call}" rc-code="{exitCode}" op-status="{status}" last-rc-change="{call}"
                exec-time="1" queue-time="0" crm_feature_set="3.6.0" op-digest="{DigestOfNoParameters}"
                transition-key="{action}" transition-magic="{status}:{exitCode};{action}"/>
            """));
        // Since 3.0, the scheduler only compares the call ids of operations that name the same node.
        foreach (var entry in state.Descendants("lrm_rsc_op"))
            entry.SetAttributeValue("on_node", node);
        document.Save(Path);
        return this;
    }

    /// <summary>
    /// Writes into the status section that every node that has no history of this resource has looked for it, and has
    /// found that it does not run.
    /// </summary>
    public CibFile Probed(string resource)
    {
        foreach (var state in Xml.Descendants("node_state")
                .Where(s =>
                    !s.Descendants("lrm_resource")
                        .Any(r => ((string)r.Attribute("id")!).Split(':')[0] == resource.Split(':')[0]))
                .ToList())
            Ran((string)state.Attribute("uname")!, resource, "probe", 7);
        return this;
    }

    /// <summary>Asserts that Pacemaker finds neither an error nor a warning in the CIB.</summary>
    public void AssertValid()
    {
        var answer = Shell.Run("crm_verify", ["-V", "--xml-file", Path]);
        // Our CIBs must suit older releases too, so they have names that 3.0.2 has deprecated.
        const string OldName = "warning: Support for legacy name 'stonith-";
        var isOnlyOldNames = answer.Errors.Split('\n') is [_, .., "Configuration may need attention", ""] lines
            && lines[..^2].All(line => line.StartsWith(OldName, StringComparison.Ordinal));
        Assert.That(answer.ExitCode, isOnlyOldNames ? Is.EqualTo(78) : Is.Zero, answer.ToString());
    }

    // The scheduler's digest of an operation's parameters (calculate_xml_digest_v1).
    private static string Digest(IEnumerable<(string Name, string Value)> parameters)
    {
        var sorted = parameters.OrderBy(p => p.Name, StringComparer.Ordinal);
        var element = new XElement("parameters", sorted.Select(p => new XAttribute(p.Name, p.Value)));
        var text = element.ToString(SaveOptions.DisableFormatting).Replace(" />", "/>", StringComparison.Ordinal);
#pragma warning disable CA5351 // Pacemaker chose it, and nothing is secured by it.
        return Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes($" {text}\n")));
#pragma warning restore CA5351
    }

    private static XElement State(XDocument document, string node) =>
        document.Descendants("node_state").Single(e => (string?)e.Attribute("uname") == node);

    private static XElement TransientAttributes(XDocument document, string node)
    {
        var state = State(document, node);
        var id = (string)state.Attribute("id")!;
        return Child(Child(state, "transient_attributes", id), "instance_attributes", $"status-{id}");
    }

    private static XElement Nvpair(string id, string name, string value) =>
        new("nvpair", new XAttribute("id", id), new XAttribute("name", name), new XAttribute("value", value));

    private static XElement Child(XElement parent, string name, string? id = null)
    {
        if (parent.Element(name) is { } there)
            return there;
        var child = new XElement(name, id is null ? null : new XAttribute("id", id));
        parent.Add(child);
        return child;
    }

    public void Dispose()
    {
        if (_isForThisProcess)
            Environment.SetEnvironmentVariable(Variable, null);
        _folder.Dispose();
    }
}
