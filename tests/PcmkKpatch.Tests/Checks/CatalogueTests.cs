using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class CatalogueTests
{
    [Test]
    public void every_field_is_named_like_its_id()
    {
        static string NameOf(string id) =>
            string.Concat(id.Split('.', '-').Select(word => char.ToUpperInvariant(word[0]) + word[1..]));
        var fields = typeof(Catalogue)
            .GetFields()
            .Select(field => (field.Name, Kind: field.GetValue(null) as IssueKind))
            .ToList();

        Assert.That(
            fields,
            Has.Count.GreaterThan(150)
                .And.All.Matches<(string Name, IssueKind? Kind)>(f => f.Name == NameOf(f.Kind!.Id)));
    }

    [Test]
    public void every_issue_says_what_to_do() =>
        Assert.That(Catalogue.All.Where(kind => kind.Remedy.Length == 0 && kind.Command is null), Is.Empty);

    [Test]
    public void a_command_that_stops_the_cluster_says_so_and_always_starts_it_again()
    {
        var stopping = Catalogue.All
            .Where(kind => kind.Command?.Contains("pcs cluster stop", StringComparison.Ordinal) == true).ToList();

        Assert.That(stopping, Is.Not.Empty);
        Assert.That(stopping.Select(kind => kind.Remedy), Has.All.Contain("stops all services"));
        Assert.That(stopping.Select(kind => kind.Command), Has.All.Match("; pcs cluster start --all$"));
    }

    // The command would delete what is set. A placeholder has that, too.
    [Test]
    public void no_remedy_gives_a_complete_list_for_a_parameter() =>
        Assert.That(Catalogue.All.Select(kind => kind.Remedy), Has.None.Match(" (gates|allow_stranded)=[^…{]"));

    // "dnf config-manager" cannot add to a list.
    [Test]
    public void a_command_that_replaces_the_excluded_packages_says_so()
    {
        var replacing = Catalogue.All
            .Where(kind => kind.Command?.Contains("excludepkgs=", StringComparison.Ordinal) == true).ToList();

        Assert.That(replacing, Is.Not.Empty);
        Assert.That(replacing.Select(kind => kind.Remedy), Has.All.Contain("replaces the excludepkgs"));
    }

    [TestCase("docs/getting-started.md", "    # ")]
    [TestCase("rpm/dist/usr/lib/systemd/catalog/pcmk-kpatch.catalog", "    ")]
    public void a_patch_is_installed_with_the_same_command_everywhere(string file, string prompt) => Assert.That(
        Sources.Text(file), Does.Contain($"{prompt}{Catalogue.HowToInstallPatch}\n"));

    // dnf may install its kernel too, and that cannot boot without its scriptlets.
    [Test]
    public void a_remedy_that_installs_a_patch_runs_the_scriptlets()
    {
        string[] orders = ["install the patch", "install a newer ", "install its package"];
        var installing = Catalogue.All
            .Select(kind => $"{kind.Remedy} {kind.Command}")
            .Where(remedy => orders.Any(order => remedy.Contains(order, StringComparison.Ordinal)))
            .ToList();

        Assert.That(installing, Has.Count.GreaterThan(5).And.None.Contain("tsflags=noscripts"));
    }

    [Test]
    public void placeholders_are_filled_in_everywhere()
    {
        var issue = new IssueKind("a.b", "{node} is down", "see {page}") { Command = "start {node}" }.With(
            "node1", "docs");

        Assert.That((issue.Why, issue.Remedy, issue.Command), Is.EqualTo(("node1 is down", "see docs", "start node1")));
    }

    [TestCase(true, "n1, n2, n3, n4 …")]
    [TestCase(false, "n1, n2, n3, n4, n5, n6")]
    public void a_long_list_is_only_shortened_if_the_issue_allows_that(bool shortens, string why) =>
        Assert.That(
            new IssueKind("a.b", "{nodes}") { ShortensLists = shortens }
                .With(Enumerable.Range(1, 6).Select(i => $"n{i}").ToList()).Why,
            Is.EqualTo(why));

    [Test]
    public void the_start_state_is_not_taken_for_the_node() =>
        Assert.That(Catalogue.RebootStartState.With("node1", "online").Why, Does.Contain("start_state=online"));

    [Test]
    public void a_missing_value_is_a_programming_error() =>
        Assert.That(() => Catalogue.ClusterPending.With(), Throws.ArgumentException);

    [Test]
    public void an_id_of_another_version_refuses() =>
        Assert.That(GateLevels.Default.LevelOf(new Issue("new.issue", "", "")), Is.EqualTo(GateLevel.Refuse));
}
