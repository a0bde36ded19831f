using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "collect" of the published binary, with the real cibadmin and crm_mon on a CIB in a file. The node lab runs it on a
/// cluster.
/// </summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed partial class CollectTests : IDisposable
{
    private readonly Sandbox _box = new("three-nodes");
    private readonly TempFolder _folder = new();

    private string Archive => _folder.At("case.tar.gz");

    public void Dispose()
    {
        _box.Dispose();
        _folder.Dispose();
    }

    [Test]
    public void collect_writes_an_archive_for_root_only_and_lists_missing_parts()
    {
        _box.Lay(_box.State("history/20270105T081715Z-f9.json"), "{}");
        var journal = new JournalFile(_box.State(""));
        journal.Close(Runs.Full with { Reason = "the last one" });
        journal.Write(Runs.InPhase(Phase.Drain));

        var answer = Collect();

        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(answer.Output.Split('\n')[0], Is.EqualTo(Archive));
        Assert.That(File.GetUnixFileMode(Archive), Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Part("run.json"), Does.Contain("\"phase\": \"drain\""));
            Assert.That(Part("files/var/lib/pcmk-kpatch/last.json"), Does.Contain("the last one"));
            Assert.That(Part("files/var/lib/pcmk-kpatch/history/20270105T081715Z-f9.json"), Does.Contain("{}"));
            Assert.That(Part("cluster/crm_mon.xml"), Does.Contain("<node name=\"n1\" id=\"1\" online=\"true\""));
            Assert.That(Part("cluster/quorum.txt"), Does.Contain("Quorate"));
            Assert.That(
                Part("versions.txt"),
                Does.Contain($"pcmk-kpatch: {ThisProgram.Version}").And.Contain("crm_mon: Pacemaker")
                    .And.Contain("kpatch: not installed")
                    .And.Contain("PRETTY_NAME"));
            Assert.That(Part("kernel/state.txt"), Does.Contain("tainted: "));
            Assert.That(
                Part("MANIFEST"),
                Does.Contain($"pcmk-kpatch {ThisProgram.Version} collect on n1")
                    .And.Contain("cluster/cib.xml: complete")
                    .And.Match("cluster/links.txt: missing: corosync-cfgtool: not installed on this node"));
        }
    }

    [Test]
    public void collect_works_without_a_cluster_and_with_failing_tools()
    {
        foreach (var tool in (string[])["cibadmin", "crm_mon", "crm_node", "stonith_admin", "corosync-quorumtool"])
            _box.Tool(tool, "echo 'no cluster here' >&2; exit 102");
        _box.Lay(_box.State("last.json"), "{}");

        var answer = Collect();

        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(
            Part("MANIFEST"),
            Does.Contain("cluster/cib.xml: missing: cibadmin --query: exit code 102: ")
                .And.Not.Contain("no cluster here")
                .And.Contain("status.json: missing"));
        Assert.That(Part("files/var/lib/pcmk-kpatch/last.json"), Is.EqualTo("{}\n"));
    }

    [Test]
    public void an_invalid_cib_is_left_out_of_the_archive()
    {
        _box.Tool("cibadmin", "echo '<cib><nvpair name=\"passwd\" value=\"hunter2\"/>'");

        Collect();

        Unpack();
        Assert.That(Shell.Run("grep", ["-r", "-a", "-l", "hunter2", _folder.At("unpacked")]).Output, Is.Empty);
        Assert.That(Part("MANIFEST"), Does.Contain("cluster/cib.xml: missing: cibadmin: its output does not parse"));
    }

    [Test]
    public void collect_does_not_overwrite_an_existing_file()
    {
        File.WriteAllText(Archive, "mine");
        File.CreateSymbolicLink(_folder.At("link"), _folder.At("nowhere"));
        foreach (var file in (string[])[Archive, _folder.At("link")])
        {
            var answer = _box.Verb("collect", "--output", file);
            Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
            Assert.That(
                answer.Errors,
                Does.Match(
                    "^pcmk-kpatch: .* exists already, and is not overwritten. Name another file, with --output\n$"));
        }

        Assert.That(File.ReadAllText(Archive), Is.EqualTo("mine"));
    }

    [Test]
    public void collect_refuses_a_folder_that_other_users_can_change()
    {
        Directory.CreateDirectory(_folder.At("open"));
        File.SetUnixFileMode(_folder.At("open"), (UnixFileMode)0b111_111_111);

        var answer = _box.Verb("collect", "--output", _folder.At("open/x.tar.gz"));

        Assert.That(
            (answer.ExitCode, Directory.GetFiles(_folder.At("open"))),
            Is.EqualTo((1, Array.Empty<string>())),
            answer.ToString());
        Assert.That(answer.Errors, Does.Contain("can be changed by others than root").And.Contain("--output"));
    }

    [TestCase("/nowhere/x.tar.gz")]
    [TestCase("/")]
    public void collect_refuses_a_missing_folder(string file)
    {
        var answer = _box.Verb("collect", "--output", file);

        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.Contain("there is no such folder"));
    }

    [Test]
    public void the_default_archive_name_has_the_node_and_the_time()
    {
        _box.Mounts = "mkdir /run/tmp; chmod 1777 /run/tmp; mount --bind /run/tmp /var/tmp";

        var answer = _box.Verb("collect");

        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(answer.Output, Does.Match("^/var/tmp/pcmk-kpatch-n1-[0-9]{8}T[0-9]{6}Z.tar.gz\n"));
    }

    private Answer Collect() => _box.Verb("collect", "--output", Archive);

    private string Part(string name)
    {
        Unpack();
        return File.ReadAllText(_folder.At($"unpacked/case/{name}"));
    }

    // With the real tar, as you would do it.
    private void Unpack()
    {
        if (Directory.Exists(_folder.At("unpacked")))
            return;
        Directory.CreateDirectory(_folder.At("unpacked"));
        var answer = Shell.Run("tar", ["-xzf", Archive, "-C", _folder.At("unpacked")]);
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
    }
}
