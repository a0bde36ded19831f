using System.Text.Json.Nodes;
using NUnit.Framework;
using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Tests.Compatibility;

/// <summary>The rules of the migrations. The tool tests open whole records of each release.</summary>
public sealed class RunFormatsTests
{
    private const string Reboot = """ "from":"1","to":"2","default_kernel":"Old","is_reboot_requested":true """;
    private const string BootKernel = """
        {"change":"boot-kernel","from":"1","to":"2","default_kernel":"Old","is_requested":true,"patches_before":""}
        """;

    private const string Nobody = "\"by\":\"\",\"requested\":null";

    [TestCase("null", "[]")]
    [TestCase($$"""{{{Reboot}},"update":null,"patch":null}""", $"[{BootKernel}]")]
    [TestCase(
        $$$"""{{{{Reboot}}},"patch":{"name":"p"},"update":{"id":"u","is_by_hook":false,"skips_reboot":false}}""",
        $$"""[{"change":"install-packages","id":"u",{{Nobody}},"is_undo":false,"leaving_patch":null},"""
            + BootKernel + """,{"change":"load-patch","module":{"name":"p"}}]""")]
    [TestCase(
        $$$"""{{{{Reboot}}},"update":{"id":"u","is_by_hook":true,"skips_reboot":false,"is_tested":false}}""",
        $$"""[{"change":"run-hook","id":"u","running":"1","expected":"2",{{Nobody}}},{{BootKernel}}]""")]
    [TestCase(
        $$$"""{{{{Reboot}}},"update":{"id":"u","is_by_hook":true,"skips_reboot":true}}""",
        $$"""[{"change":"run-hook","id":"u","running":"1","expected":"2",{{Nobody}}}]""")]
    [TestCase($$"""{{{Reboot}},"update":7}""", $"[7,{BootKernel}]")]
    public void a_stored_reboot_becomes_a_list_of_changes(string stored, string changes)
    {
        var run = Migrate($$"""{"new_kernel":{{stored}}}""", 4);

        Assert.That((run["changes"]!.ToJsonString(), run.ContainsKey("new_kernel")), Is.EqualTo((changes, false)));
        Assert.That((int?)run["format"], Is.EqualTo(Run.KnownFormat));
    }

    [TestCase("{}")]
    [TestCase("""{"new_kernel":7}""")]
    public void work_that_is_missing_or_damaged_is_not_guessed(string stored) =>
        Assert.That(Migrate(stored, 4).ContainsKey("changes"), Is.False);

    [Test]
    public void the_node_of_a_trial_becomes_its_only_carrier() => Assert.That(
        Migrate("""{"trial":{"node":"n2","boot":"b","fail_count":1}}""", 3)["trial"]!.ToJsonString(),
        Does.StartWith("""{"carriers":[{"node":"n2","can_answer":true,"boot":"b"}],"starts":[],"""));

    [Test]
    public void a_run_of_the_first_release_gets_nothing_that_you_have_not_allowed()
    {
        const string Policy = """
            {"reboot":"No","approved":null,"min_age":"00:00:00","hook":null,
            "drain_timeout_grows":false,"confirm_timeout_grows":false,"reboot_window":""}
            """;

        var run = Migrate("""{"format":1,"why":"because","policy":{}}""", 1);

        Assert.That(run["policy"]!.ToJsonString(), Is.EqualTo(Policy.ReplaceLineEndings("")));
        Assert.That(((string?)run["reason"], run["changes"]!.ToJsonString()), Is.EqualTo(("because", "[]")));
    }

    private static JsonObject Migrate(string stored, int format)
    {
        var run = JsonNode.Parse(stored)!.AsObject();
        RunFormats.Migrate(run, format);
        return run;
    }
}
