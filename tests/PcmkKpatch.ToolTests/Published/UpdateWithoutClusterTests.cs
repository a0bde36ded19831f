using System.Text.Json.Nodes;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>A playbook repeats "update" while its node shuts down.</summary>
internal sealed class UpdateWithoutClusterTests
{
    [Test]
    public void the_result_is_json_even_if_the_cluster_does_not_answer()
    {
        using var box = new Sandbox();
        box.Tool("crm_node", "echo n1");
        box.Tool("cibadmin", "echo 'Could not connect to the CIB: Transport endpoint is not connected' >&2; exit 102");

        var answer = box.Verb("update", "--yes", "--wait", "--json");

        Assert.That(answer.ExitCode, Is.EqualTo(1), answer.ToString());
        Assert.That((string?)JsonNode.Parse(answer.Output)!["result"], Is.EqualTo("unknown"));
    }
}
