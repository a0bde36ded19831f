using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class RemediesTests
{
    private static readonly DateTimeOffset s_now = Views.Run.Started;
    private static readonly Remedies s_fresh = new(Views.Cluster, [], [], Token: null);
    private static readonly Issue s_halted = Catalogue.TokenHalted.With("a", "noon", "it went down");

    [TestCase("", true)]
    [TestCase("a", true)]
    [TestCase("a b", false)]
    public void a_rehearsal_is_advised_until_all_nodes_have_had_one(string rehearsed, bool isAdvised)
    {
        var view = rehearsed.Split(' ').Aggregate(
            Views.Cluster, (all, name) => all.With(name, n => n.Publishing((AttributeNames.Rehearsal, "1 rehearsed"))));

        var remedy = (s_fresh with { View = view }).Fit(Catalogue.TokenMissing.With()).Remedy;

        Assert.That(remedy.Contains("pcmk-kpatch rehearse"), Is.EqualTo(isAdvised));
        Assert.That(remedy, Does.EndWith("pcmk-kpatch resume").And.Not.Contain("report"));
    }

    [TestCase(Verdict.Patched, false)]
    [TestCase(Verdict.Unhealthy, true)]
    public void the_report_is_only_advised_after_a_failed_run(Verdict verdict, bool isAdvised)
    {
        var remedy = After(verdict).Fit(Catalogue.TokenMissing.With()).Remedy;

        Assert.That((remedy.Contains("report"), remedy.Contains("rehearse")), Is.EqualTo((isAdvised, false)));
    }

    [TestCase("abcd", true)]
    [TestCase("other", false)]
    public void after_a_crash_you_learn_where_to_look_and_which_patch_is_out(string build, bool isNamed)
    {
        var crashed = After(Verdict.NodeDown) with { Quarantines = [new("a", "b", "kpatch_1_1", build, s_now)] };

        var remedy = crashed.Fit(s_halted).Remedy;

        Assert.That(remedy, Does.Contain("journalctl -k -b -1").And.EndWith("pcmk-kpatch resume"));
        Assert.That(remedy.Contains("kpatch_1_1"), Is.EqualTo(isNamed));
    }

    [Test]
    public void another_halt_keeps_its_advice() =>
        Assert.That(After(Verdict.Stalled).Fit(s_halted), Is.EqualTo(s_halted));

    [TestCase(true, "freeze")]
    [TestCase(false, "stop")]
    public void only_one_quorum_policy_is_advised(bool hasGfs2, string policy)
    {
        List<Issue> issues = [Catalogue.QuorumIgnored.With()];
        if (hasGfs2)
            issues.Add(Catalogue.StorageNoQuorumPolicy.With("ignore"));

        Assert.That(Remedies.WithOneQuorumPolicy(issues).Select(issue => issue.Command), Has.All.EndWith(policy));
    }

    [Test]
    public void after_a_rehearsal_a_patch_is_only_installed_once([Values] bool isInstalled) =>
        Assert.That(Remedies.AfterRehearsal(isInstalled).Contains("dnf"), Is.EqualTo(!isInstalled));

    private static Remedies After(Verdict verdict) => s_fresh with
    {
        Histories = [new("a", [RunSummary.Of(Views.Run with { Verdict = verdict, Patch = Views.Module })])],
        Token = Token.Halted("a", Views.Run.Id, "b", s_now, "it went down"),
    };
}
