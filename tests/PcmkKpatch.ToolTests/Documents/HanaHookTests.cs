using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Documents;

/// <summary>The hook in docs/your-cluster.md, with the real crm_resource and scheduler.</summary>
internal sealed class HanaHookTests
{
    // No cluster carries out what the scheduler plans.
    private const string Cluster = """
        settle() { for _ in 1 2; do crm_simulate -Q -S -x "$CIB_file" -O "$CIB_file" >/dev/null || return; done; }
        crm_resource() { if [ "$1" = --wait ]; then settle; else command crm_resource "$@"; fi; }
        settle
        """;

    private readonly string _hook = Sources.Text("docs", "your-cluster.md").Split("```sh\n")[2].Split("```")[0]
        .Replace("cln_SAPHanaCon_RH1_HDB02", "sapdb", StringComparison.Ordinal);

    // The agent's demote leaves HANA running: saphana_demote_clone() in github.com/SUSE/SAPHanaSR.
    [Test]
    public void the_old_primary_is_stopped_and_not_only_demoted()
    {
        using var cib = new CibFile("hana-no-register");

        Call("before-drain", "oak");
        Assert.That(FindInstances(), Is.EqualTo("elm Promoted"));

        Call("before-return", "oak");
        Assert.That(cib.Text, Does.Not.Contain("cli-ban"));
        Call("after-return", "oak");
    }

    [Test]
    public void nothing_is_moved_for_the_secondary()
    {
        using var cib = new CibFile("hana-no-register");

        Call("before-drain", "elm");

        Assert.That(FindInstances(), Is.EqualTo("elm Unpromoted, oak Promoted"));
    }

    private void Call(string argument, string node)
    {
        var answer = Shell.Script($"export PCMK_KPATCH_NODE={node}\n{Cluster}\n{_hook}", argument);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
    }

    private static string FindInstances() => string.Join(", ", CrmMon.Ask().Resources
        .Where(resource => resource is { Id: "hana", Active: true })
        .Select(resource => $"{resource.Nodes[0]} {resource.Role}").Order(StringComparer.Ordinal));
}
