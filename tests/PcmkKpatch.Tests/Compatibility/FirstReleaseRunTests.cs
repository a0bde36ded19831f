using System.Text.Json.Nodes;
using NUnit.Framework;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Tests.Compatibility;

/// <summary>The tool tests read whole records that the real program wrote.</summary>
public sealed class FirstReleaseRunTests
{
    private static readonly Moment s_now = new(Views.Run.Started, TimeSpan.FromHours(1));

    [TestCase("""{"phase":"Soak","verdict":"NotSettled"}""", """{"phase":"soak","verdict":"resources-missing"}""")]
    [TestCase("""{"timeline":[{"phase":"Gate"}]}""", """{"timeline":[{"phase":"gate"}]}""")]
    [TestCase("""{"halt_owed":true}""", """{"token_release":"WaitsToHalt"}""")]
    [TestCase("""{"halt_owed":true,"giving_back":true}""", """{"token_release":"Begun"}""")]
    [TestCase("""{"marks_in_flight":["Standby"]}""", """{"is_standby_pending":true}""")]
    [TestCase("""{"policy":{"drain":"Health"}}""", """{"is_standby_pending":true,"policy":{"drain":"None"}}""")]
    [TestCase(
        """{"phase":"Rollback","policy":{"rollback":"Unload"}}""",
        """{"phase":"parked","policy":{"rollback":"None"}}""")]
    [TestCase(
        """{"policy":{"persist":"Yes","order":"fewest","max_skew":"0"}}""",
        """{"policy":{"persist":"Auto","order":""}}""")]
    [TestCase("""{"patch":{"signer":"vendor"}}""", """{"patch":{"is_signed":true}}""")]
    [TestCase("""{"patches_before":["a 1 True","b 2 False"]}""", """{"patch_baseline":["a"]}""")]
    [TestCase("""{"moves":{"home":"00:00:02"}}""", """{"drain_record":{"return_time":"00:00:02"}}""")]
    [TestCase(
        """{"before":{"db":{"nodes":null}}}""",
        """{"resource_baseline":{"db":{"nodes":[],"score":null,"fail_count":0,"behind":[]}}}""")]
    [TestCase("""{"unknown":1,"policy":7,"phase":"Later"}""", """{"unknown":1,"policy":7,"phase":"Later"}""")]
    public void members_get_the_names_and_words_of_today(string old, string today)
    {
        var run = JsonNode.Parse(old)!.AsObject();
        (run["format"], run["why"]) = (1, "");

        FirstReleaseRun.Translate(run);

        foreach (var (name, value) in JsonNode.Parse(today)!.AsObject())
            Assert.That(run[name]?.ToJsonString(), Is.EqualTo(value!.ToJsonString()), name);
        Assert.That(FirstReleaseRun.IsOne(run), Is.False);
    }

    [TestCase("""{"format":1,"reason":"","phase":"Soak"}""")]
    [TestCase("""{"format":3,"why":""}""")]
    [TestCase("[]")]
    public void the_record_of_another_version_is_not_changed(string text)
    {
        var record = JsonNode.Parse(text)!;

        FirstReleaseRun.Translate(record);

        Assert.That(record.ToJsonString(), Is.EqualTo(text));
    }

    [TestCase(Phase.Gate, Phase.Release)]
    [TestCase(Phase.Standby, Phase.Unstandby)]
    [TestCase(Phase.Drain, Phase.Unstandby)]
    [TestCase(Phase.Install, Phase.Unstandby)]
    public void a_run_ends_if_its_load_has_not_begun(Phase phase, Phase next)
    {
        var run = FirstReleaseRun.TakeOver(Views.Run with { Phase = phase }, Views.Run.Boot, s_now);

        Assert.That((run.Phase, run.Verdict, run.PhaseSince), Is.EqualTo((next, Verdict.Refused, s_now.Uptime)));
    }

    [TestCase(Phase.Acquire, "b")]
    [TestCase(Phase.Load, "b")]
    [TestCase(Phase.Soak, "b")]
    [TestCase(Phase.Parked, "b")]
    [TestCase(Phase.Drain, "a later boot")]
    public void any_other_run_continues(Phase phase, string boot)
    {
        var run = Views.Run with { Phase = phase };

        Assert.That(FirstReleaseRun.TakeOver(run, boot, s_now), Is.SameAs(run));
    }

    [Test]
    public void no_patch_is_loaded_on_a_node_that_the_health_attribute_has_drained()
    {
        var policy = Parameters.Defaults with { Drain = DrainMode.None };
        var run = Views.Run with { Phase = Phase.Load, Policy = policy, IsStandbyPending = true };

        Assert.That(FirstReleaseRun.TakeOver(run, run.Boot, s_now).Phase, Is.EqualTo(Phase.Reverse));
    }

    [TestCase("now", true, false, ForgottenProbation.Continues)]
    [TestCase("now", true, true, ForgottenProbation.IsOver)]
    [TestCase("earlier", true, false, ForgottenProbation.IsOver)]
    [TestCase("earlier", false, true, ForgottenProbation.IsQuarantined)]
    public void a_forgotten_probation_only_counts_as_a_crash_if_its_run_never_ended(
        string boot, bool hasEnded, bool hasNewer, ForgottenProbation fate)
    {
        var probation = new PatchProbation(boot, "p", "abc1") { EndsAt = hasEnded ? TimeSpan.FromHours(1) : null };

        Assert.That(FirstReleaseProbation.CheckForgotten(probation, "now", hasNewer), Is.EqualTo(fate));
    }
}
