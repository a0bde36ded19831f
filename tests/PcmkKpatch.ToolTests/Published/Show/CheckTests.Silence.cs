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
        HaveNewAgents();

        using var report = Json(null);

        Assert.That(report.RootElement.GetProperty("not_checked").GetArrayLength(), Is.Zero);
    }

    [Test]
    public void what_it_knows_comes_before_the_wait_and_only_once()
    {
        HaveNewAgents();
        Etc("end-of-life", "kernel newest 2030-01-01\n");

        var output = Check().Output;

        Assert.That(output, Does.Match(@"(?s)^Waiting .*n2, n3\n.*\(end-of-life.unknown\).*\nCheck    ready, but"));
        Assert.That(output.Split("end-of-life.unknown"), Has.Length.EqualTo(2));
    }

    [Test]
    public void a_warning_that_the_awaited_nodes_share_is_shown_once()
    {
        HaveNewAgents(Catalogue.ClockUnsynchronized.With());
        _box.Tool("timedatectl", "echo no");

        var output = Check().Output;

        Assert.That(output, Does.StartWith("Waiting ").And.Contain("n1, n2, n3: "));
        Assert.That(output.Split("clock.unsynchronized"), Has.Length.EqualTo(2), output);
    }

    private void HaveNewAgents(params Issue[] found)
    {
        HaveHealthyNodes(silentAnswers: 6, found);
        var document = _cib.Xml;
        foreach (var operation in document.Descendants("lrm_rsc_op"))
            operation.SetAttributeValue("last-rc-change", DateTimeOffset.UtcNow.ToUnixTimeSeconds());
        document.Save(_cib.Path);
    }

    // The nodes publish their findings only after attrd has been asked that often.
    private void HaveHealthyNodes(int silentAnswers, params Issue[] found)
    {
        var findings = new NodeFindings(DateTimeOffset.UtcNow, found).Text;
        _cib.Token = null;
        Want("allow_stranded=pinned\npatch=package\n");
        HaveAttributes(
            $"""
            case $* in *kpatch-findings*) echo >>/run/asked;; *) exit 6;; esac
            [ $(wc -l </run/asked) -gt {silentAnswers} ] || exit 6
            for node in n2 n3; do echo "name=\"kpatch-findings\" host=\"$node\" value=\"{findings}\""; done
            """);
    }

    // Each node reports that nothing is due. The script answers all other questions.
    private void HaveAttributes(string script)
    {
        var report = new NodeReport(new Possession(Release, [])) { Due = DueKinds.None, Product = ThisProgram.Version };
        _box.Tool("attrd_updater", $"""
            case $* in *kpatch-report*)
                printf 'name="kpatch-report" host="%s" value="{report.Text}"\n' n1 n2 n3; exit
            esac
            {script}
            """);
    }
}
