using System.Text.Json.Nodes;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Interface;

/// <summary>
/// A script or a cluster that works with a release must work with every later one. The folder Recorded has the
/// interface of each release. Never change those files: add what is missing to src/PcmkKpatch.Core/Compatibility.
/// </summary>
internal sealed class InterfaceTests
{
    private const string First = "ea0d886";
    private const string Second = "7463dd3f";

    private static readonly string[] s_kinds =
    [
        "action", "alert", "command", "default", "event", "exit", "issue", "json", "message-id", "metric", "option",
        "outcome", "parameter", "phase", "usage", "value", "variable", "verdict",
    ];

    private static readonly string[] s_releases =
    [
        .. Directory.GetFiles(Items.Folder).Select(file => Path.GetFileNameWithoutExtension(file))
            .Except(["samples", "conflicts", "retired"]).Order(StringComparer.Ordinal),
    ];

    private static readonly Lazy<HashSet<string>> s_current =
        new(() => CurrentProgram.Read([.. s_releases.SelectMany(Items.Read).Distinct()]));

    [TestCaseSource(nameof(s_releases))]
    public void nothing_of_a_release_has_gone_away(string release)
    {
        var promised = Items.Read(release).Except(release == First ? Items.Read("conflicts") : []).ToList();

        Assert.That(promised.Select(Items.KindOf).Distinct(), Is.EquivalentTo(s_kinds));
        var gone = promised.Except(Items.Read("retired")).Where(item => !IsKept(item));
        Assert.That(string.Join('\n', gone), Is.Empty);
    }

    [Test]
    public void a_conflict_is_an_item_of_the_first_release_that_the_second_one_had_changed()
    {
        var conflicts = Items.Read("conflicts");

        Assert.That(conflicts, Is.Unique.And.SubsetOf(Items.Read(First)));
        Assert.That(conflicts.Intersect(Items.Read(Second)), Is.Empty);
        Assert.That(conflicts.Where(IsKept), Is.Empty);
    }

    // Otherwise it would be enough to replace a member by null.
    [Test]
    public void all_members_and_metrics_of_later_releases_have_data() => Assert.That(
        s_releases.Except([First]).SelectMany(Items.Read).Except(s_current.Value),
        Is.EquivalentTo(Items.Read("retired").Intersect(Items.Read(Second))));

    [TestCaseSource(nameof(s_releases))]
    public void no_setting_of_a_release_refuses_a_run_or_is_an_error(string release)
    {
        var issues = Items.Of("value", Items.Read(release)).Select(setting => setting.Split('=', 2))
            .Select(pair => new Dictionary<string, string> { [pair[0]] = pair[1] })
            .SelectMany(parameters => ParameterChecks.Check(new() { Id = "kpatch", Parameters = parameters }));

        Assert.That(issues.Where(issue => issue.Severity == Severity.Error), Is.Empty);
    }

    // ManagedCode says what a report can have. This shows that the native program prints the report in that way.
    [TestCase("status")]
    [TestCase("plan")]
    [TestCase("check")]
    [TestCase("inspect", "/usr/lib/os-release")]
    [TestCase("rehearse", "--node", "n9")]
    public void the_program_prints_the_members_of_all_releases(params string[] words)
    {
        var json = JsonNode.Parse(new NativePrograms(Sources.Path("out")).Print([.. words, "--json"]))!;
        var paths = Items.Of(words[0], Items.Of("json", s_releases.SelectMany(Items.Read)))
            .Select(item => item.Split(' ')[0].Replace("[]", ".[]").Split('.')[1..]).ToList();

        Assert.That(paths, Is.Not.Empty);
        Assert.That(paths.Where(path => !Has(json, path)).Select(path => string.Join('.', path)), Is.Empty);
    }

    [Test]
    public void the_program_prints_the_metrics_of_the_first_release() => Assert.That(
        Items.OfMetrics(new NativePrograms(Sources.Path("out")).Print("metrics")),
        Is.SupersetOf((string[])["metric pcmk_kpatch_attention", $"metric pcmk_kpatch_failed_loads{Items.NoData}"]));

    [Test]
    public void the_hold_commands_of_the_first_release_mean_all_nodes()
    {
        using var box = new Sandbox("three-nodes");
        box.Dc("S_IDLE");

        Assert.That(box.Verb("hold", "--reason", "freeze").ExitCode, Is.Zero);
        Assert.That(box.Verb("hold", "n2").ExitCode, Is.Zero);
        Assert.That(box.Verb("hold", "--list").Output, Does.Contain("every node by root: freeze\n"));
        Assert.That(box.Verb("hold", "--clear").ExitCode, Is.Zero);
        Assert.That(box.Verb("hold", "--list").Output, Is.EqualTo("n2 by root\n"));
    }

    // tests/record-interface runs this with the tree of a release. Otherwise it shows that this tree could be recorded.
    [Test]
    [Category("Long")]
    public void the_interface_can_be_recorded()
    {
        var tree = Environment.GetEnvironmentVariable("PCMK_KPATCH_RELEASE_TREE");
        var items = new ReleaseTree(tree ?? Sources.Path()).Read();

        Assert.That(items.Select(Items.KindOf).Distinct(), Is.EquivalentTo(s_kinds));
        if (tree is not null)
            File.WriteAllLines(Path.Combine(Items.Folder, $"{Path.GetFileName(tree)}.txt"), items);
    }

    // If a member or a metric has no data, it has no members or labels either.
    private static bool IsKept(string item) => s_current.Value.Contains(item) || s_current.Value
        .Where(kept => kept.EndsWith(Items.NoData)).Select(kept => kept[..^Items.NoData.Length])
        .Any(name => item == name || (item.StartsWith(name) && item[name.Length] is ' ' or '.' or '['));

    // Below null and in an empty array there is nothing to miss.
    private static bool Has(JsonNode? node, string[] path) => (node, path) switch
    {
        (null, _) or (_, []) => true,
        (JsonArray elements, ["[]", .. var rest]) => elements.All(element => Has(element, rest)),
        (JsonObject members, ["*", .. var rest]) => members.All(member => Has(member.Value, rest)),
        (JsonObject members, [var name, .. var rest]) => members.ContainsKey(name) && Has(members[name], rest),
        _ => false,
    };
}
