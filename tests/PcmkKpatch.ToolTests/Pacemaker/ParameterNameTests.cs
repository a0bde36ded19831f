using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>A misspelt parameter is found wherever the CIB has it.</summary>
internal sealed class ParameterNameTests
{
    private const string Agent = "<primitive id=\"kpatch\" class=\"ocf\" provider=\"pcmk\" type=\"kpatch\"";

    [TestCase("<instance_attributes id='a'><nvpair id='b' name='Soak' value='1h'/></instance_attributes>", "unknown")]
    [TestCase("<instance_attributes id-ref='hana-p'/>", "unknown")]
    [TestCase("<instance_attributes id='a'><nvpair id-ref='hana-p-SID'/></instance_attributes>", "unknown")]
    [TestCase("<instance_attributes id='a'><nvpair id-ref='hana-p-SID' name='order'/></instance_attributes>", null)]
    [TestCase("<meta_attributes id='a'><nvpair id='b' name='soak' value='1h'/></meta_attributes>", "misplaced")]
    public void a_name_without_effect_is_found(string set, string? kind)
    {
        using var cib = new CibFile("hana-no-register").Replace($"{Agent}/>", $"{Agent}>{set}</primitive>");
        using var forecast = new PacemakerForecast();

        var ids = ParameterChecks.CheckNames(forecast.Config().Agents.Single()).Select(issue => issue.Id).Distinct();

        Assert.That(ids.SingleOrDefault(), Is.EqualTo(kind is null ? null : $"agent.parameter-{kind}"));
    }
}
