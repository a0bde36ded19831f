using System.Text.Json.Nodes;
using NUnit.Framework;
using PcmkKpatch.Core.Compatibility;

namespace PcmkKpatch.Tests.Compatibility;

public sealed class FormerOutputTests
{
    [TestCase("status", "{'quorum':true}", "{'quorum':true,'failures':null}")]
    [TestCase("inspect", "{'signed':true}", "{'signed':true,'signer':null,'signer_key':null}")]
    [TestCase(
        "rehearse", "{'nodes':[{'return_seconds':1.5}]}", "{'nodes':[{'return_seconds':1.5,'home_seconds':1.5}]}")]
    [TestCase(
        "report",
        "{'rollouts':[{'runs':[{'times_postponed':2}]},{'runs':[]}]}",
        "{'rollouts':[{'runs':[{'times_postponed':2,'tries':2,'record':null}]},{'runs':[]}]}")]
    [TestCase(
        "check",
        "{'local_node':'a','nodes':[{'name':'a','member':true},{'name':'b','member':true},{'name':'r','member':false}]}",
        "{'local_node':'a','nodes':[{'name':'a','member':true,'looked_at':true},{'name':'b','member':true,"
            + "'looked_at':false},{'name':'r','member':false,'looked_at':false}],'ask_also_on':['b']}")]
    [TestCase(
        "plan",
        "{'order_parameter':'b','when':{'summary':'now'},'nodes':[{'crash':null}]}",
        "{'order_parameter':'b','when':{'summary':'now','said':'now'},"
            + "'nodes':[{'crash':null,'death':null,'failed_stops':null}],'order_is_set':true,'failures':null}")]
    [TestCase(
        "plan",
        "{'order_parameter':'','nodes':[{'drain':{'other_moves':[1]},'crash':{'other_moves':[2]}}]}",
        "{'order_parameter':'','nodes':[{'drain':{'other_moves':[1],'elsewhere':[1]},"
            + "'crash':{'other_moves':[2],'elsewhere':[2]},'death':{'other_moves':[2],'elsewhere':[2]},"
            + "'failed_stops':null}],'order_is_set':false,'failures':null}")]
    public void the_json_has_the_former_members_after_those_of_today(string command, string today, string expected)
    {
        var json = FormerJson.AddTo(command, today.Replace('\'', '"'));

        Assert.That(JsonNode.Parse(json)!.ToJsonString().Replace('"', '\''), Is.EqualTo(expected));
    }

    // A script may read the JSON with grep.
    [TestCase(@"""2030-03-01T06:00:00+01:00""")]
    [TestCase(@"""6.12.48\u002Bdeb13""")]
    [TestCase(@"""1\\u002B01:00""")]
    [TestCase(@"""Gr\u00F6\u00DFe \u001B[2J \u0027a\u0027""")]
    [TestCase("0.30000000000000004")]
    public void a_value_is_written_as_before(string value) => Assert.That(
        FormerJson.AddTo("status", $"{{\n  \"a\": {value}\n}}"),
        Is.EqualTo($"{{\n  \"a\": {value},\n  \"failures\": null\n}}"));

    [Test]
    public void the_former_metrics_have_the_samples_of_those_of_today()
    {
        const string Today = "# TYPE pcmk_kpatch_action_required gauge\npcmk_kpatch_action_required 1\n"
            + "pcmk_kpatch_action_required_info{reason=\"see pcmk_kpatch_action_required\"} 1\n";

        var text = FormerMetrics.AddTo(Today);

        Assert.That(text, Does.StartWith(Today));
        Assert.That(
            WithoutHelp(text[Today.Length..]),
            Is.EqualTo((string[])
            [
                "# TYPE pcmk_kpatch_attention gauge",
                "pcmk_kpatch_attention 1",
                "# TYPE pcmk_kpatch_attention_info gauge",
                "pcmk_kpatch_attention_info{reason=\"see pcmk_kpatch_action_required\"} 1",
                "# TYPE pcmk_kpatch_failed_loads gauge",
            ]));
    }

    [Test]
    public void a_former_metric_is_missing_if_that_of_today_is() => Assert.That(
        FormerMetrics.AddTo("pcmk_kpatch_action_required 0\n"),
        Does.Contain("\npcmk_kpatch_attention 0\n").And.Not.Contain("attention_info"));

    private static IEnumerable<string> WithoutHelp(string text) =>
        text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !line.StartsWith("# HELP "));
}
