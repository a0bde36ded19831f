namespace PcmkKpatch.ToolTests.Published;

/// <summary>What "check" does not say.</summary>
internal sealed partial class CheckTests
{
    [Test]
    [Category("Gate")]
    public void a_healthy_cluster_only_gets_the_word_ready()
    {
        HaveHealthyNodes(silentAnswers: 0);

        Assert.That(Check().Output, Is.EqualTo("Check    ready\n"));
        Assert.That(Check("--all").Output, Does.Contain("\nOthers   n2 checked itself").And.Contain("token.missing"));
    }

    [Test]
    public void it_waits_for_a_node_whose_agent_has_just_started()
    {
        HaveHealthyNodes(silentAnswers: 2);
        var document = _cib.Xml;
        foreach (var operation in document.Descendants("lrm_rsc_op"))
            operation.SetAttributeValue("last-rc-change", DateTimeOffset.UtcNow.ToUnixTimeSeconds());
        document.Save(_cib.Path);

        using var report = Json(null);

        Assert.That(report.RootElement.GetProperty("not_checked").GetArrayLength(), Is.Zero);
    }

    // The nodes have no findings, but publish that only after attrd has been asked that often.
    private void HaveHealthyNodes(int silentAnswers)
    {
        var nothing = new NodeFindings(DateTimeOffset.UtcNow, []).Text;
        _cib.Token = null;
        Want("allow_stranded=pinned\npatch=package\n");
        _box.Tool(
            "attrd_updater",
            $"""
            case $* in *kpatch-findings*) echo >>/run/asked;; *) exit 6;; esac
            [ $(wc -l </run/asked) -gt {silentAnswers} ] || exit 6
            for node in n2 n3; do echo "name=\"kpatch-findings\" host=\"$node\" value=\"{nothing}\""; done
            """);
    }
}
