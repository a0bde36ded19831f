using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Documents;

/// <summary>The short programs that the manual asks you to copy.</summary>
internal sealed class ScriptTests
{
    [TestCase("rollout-halted", "-s kpatch: rollout-halted on oak root\n$(why)\nnow\nTo do: run pcmk-kpatch status")]
    [TestCase("worker-stuck", "-s kpatch: worker-stuck on oak root\n")]
    [TestCase("node-drained", "no mail")]
    public void the_notify_program_only_mails_what_you_must_know(string happened, string mailed)
    {
        var answer = Shell.Script($$"""
            mail() { echo "$@"; cat; }
            PCMK_KPATCH_EVENT=$1 PCMK_KPATCH_NODE=oak PCMK_KPATCH_WHY='$(why)' PCMK_KPATCH_WHEN=now
            {{ReadFirstScript("monitoring.md")}}
            echo no mail
            """, happened);

        Assert.That(answer.Output, Does.StartWith(mailed), answer.ToString());
    }

    [TestCase(":", 0, TestName = "the file system is not mounted")]
    [TestCase("mount -t tmpfs tmpfs data", 0, TestName = "the file system can be written")]
    [TestCase("mount -t tmpfs -o ro tmpfs data", 1, TestName = "the file system is read-only")]
    [TestCase("mount -t tmpfs tmpfs data; ln -s ../other data/.can-write.$(uname -n)", 0, TestName = "a link is there")]
    public void the_health_check_writes_only_its_own_file(string prepare, int exitCode)
    {
        using var folder = new TempFolder();
        Directory.CreateDirectory(folder.At("data"));
        File.WriteAllText(folder.At("other"), "yours");
        var script = ReadFirstScript("your-cluster.md").Replace("/srv/data", "data", StringComparison.Ordinal);

        var answer = Shell.Script("cd \"$1\" && unshare --mount sh -c \"$2\"", folder.Path, $"{prepare}\n{script}");

        Assert.That(answer.ExitCode, Is.EqualTo(exitCode), answer.ToString());
        Assert.That(answer.Output, Is.EqualTo(exitCode == 0 ? "" : "cannot write to data\n"));
        Assert.That(File.ReadAllText(folder.At("other")), Is.EqualTo("yours"));
    }

    private static string ReadFirstScript(string page) =>
        Sources.Text("docs", page).Split("```sh\n")[1].Split("```")[0];
}
