using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// The metadata that the published agent prints. pcs asks for it without HOME, and ocf-tester as nobody. ocf-tester
/// also checks it against the DTD, and the node lab against the schema of pcs.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class MetadataTests : IDisposable
{
    private const string Schemas = "/usr/share/resource-agents";
    private static readonly string s_metadata = Metadata.Of(ThisProgram.Version);
    private readonly Sandbox _box = new();

    public void Dispose() => _box.Dispose();

    [Test]
    public void the_metadata_follows_the_resource_agent_schema()
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder.At("metadata.xml"), s_metadata);
        // The document names its DTD by a relative path.
        File.Copy($"{Schemas}/ra-api-1.dtd", folder.At("ra-api-1.dtd"));
        string[] arguments = ["--noout", "--nonet", "--relaxng", $"{Schemas}/metadata.rng", folder.At("metadata.xml")];
        var answer = Shell.Run("xmllint", arguments);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
    }

    [Test]
    public void the_metadata_does_not_depend_on_the_user_or_the_environment()
    {
        const string Script = "exec setpriv --reuid=nobody --regid=nogroup --clear-groups \"$0\" meta-data <&- 2>&-";
        Assert.That(
            _box.Run(["sh", "-c", Script, _box.Agent]).Output,
            Is.EqualTo(s_metadata),
            "as nobody, without standard input and standard error");
        string[] wrong = ["OCF_RESKEY_patch=bad", "HOME=/nowhere", "LC_ALL=tr_TR.UTF-8", "PATH=/nowhere"];
        var answer = _box.Run(["env", .. wrong, _box.Agent, "meta-data"]);
        Assert.That(answer.Output, Is.EqualTo(s_metadata), "with wrong variables");
        _box.Mounts =
            "mkdir $box/empty; for d in /var/lib /run /usr/sbin /usr/bin; do mount --bind $box/empty $d; done";
        Assert.That(_box.Act("meta-data").Output, Is.EqualTo(s_metadata), "with nothing installed");
    }

    // Any answer is useless then, but a core dump would be worse.
    [TestCase(">/dev/full")]
    [TestCase(">&-")]
    [TestCase("| true")]
    public void metadata_that_cannot_be_written_causes_no_crash(string redirection)
    {
        var answer = _box.Run(["sh", "-c", $"\"$0\" meta-data {redirection}", _box.Agent]);
        Assert.That(answer.ExitCode, Is.LessThan(128), answer.ToString());
        Assert.That(answer.Errors, Does.Not.Contain("   at "), "no stack trace");
    }
}
