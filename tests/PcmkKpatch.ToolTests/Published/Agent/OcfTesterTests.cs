using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// The published agent with ocf-tester, which needs no cluster. It reads the metadata as nobody and checks them against
/// the DTD, and calls validate-all, start, monitor and stop, also repeatedly and in the wrong order.
/// </summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class OcfTesterTests : IDisposable
{
    private readonly Sandbox _box = new();

    public void Dispose() => _box.Dispose();

    [Test]
    public void ocf_tester_passes()
    {
        // It is a script in the real /usr/sbin.
        var script = Path.GetFileName(Shell.Installed("ocf-tester"));
        var box = Path.GetDirectoryName(Path.GetDirectoryName(_box.Agent))!;
        var answer = _box.Run(
            ["sh", $"{box}/real/{script}", "-v", "-n", "kpatch", "-o", "drain_timeout=90s", _box.Agent],
            ("PATH", "/usr/sbin:/usr/bin"),
            ("HOME", "/"));
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(answer.Output, Does.Contain("passed all tests"));
        // Lines with a star are complaints, or name optional actions that the agent does not have.
        Assert.That(
            answer.Output.Split('\n').Where(line => line.StartsWith('*') && !line.Contains("(optional)")), Is.Empty);
    }
}
