using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Updates;

/// <summary>Our hook for apt, with the real apt and dpkg. Their database and repository are in a folder.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class AptHookTests : IDisposable
{
    // "offer NAME VERSION [DEPENDENCY]" replaces that package in the repository.
    private const string Functions = """
        set -e; cd "$1"
        export APT_CONFIG=$1/apt.conf DPKG_ADMINDIR=$1/dpkg PCMK_KPATCH_TASK=request PATH=/usr/sbin:/usr/bin
        offer() {
            rm -f debs/$1_*; mkdir -p $1/DEBIAN
            printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: x\nDescription: x\n' $1 $2 \
                >$1/DEBIAN/control
            [ -z "${3:-}" ] || echo Depends: $3 >>$1/DEBIAN/control
            dpkg-deb --build $1 debs
            for deb in debs/*.deb; do
                dpkg-deb --field $deb
                printf 'Filename: %s\nSize: %s\n' ${deb#*/} $(stat -c %s $deb)
                printf 'SHA256: %s\n\n' $(sha256sum <$deb | cut -c -64)
            done >debs/Packages
        }

        """;

    private static readonly string s_hook = Sources.Path("rpm/dist/usr/share/pcmk-kpatch/hooks/apt");
    private readonly TempFolder _folder = new();

    [SetUp]
    public void DownloadBeforeTheDrain()
    {
        File.WriteAllText(_folder.At("apt.conf"), $$"""
            Dir "{{_folder.Path}}";
            Dir::State::status "{{_folder.At("dpkg/status")}}";
            APT::Sandbox::User "root";
            DPkg::Post-Invoke { "echo $NEEDRESTART_SUSPEND >{{_folder.At("suspended")}}"; };
            """);
        Run($"""
            mkdir -p debs dpkg etc/apt/apt.conf.d etc/apt/preferences.d var/lib/apt var/cache/apt var/log/apt
            echo 'deb [trusted=yes] {WebServer.UrlOf(_folder.At("debs"))} ./' >etc/apt/sources.list
            offer app 1; dpkg --install debs/app_1_all.deb
            offer app 2; {s_hook} before-drain
            """);
    }

    [TestCase(":", 2, TestName = "nothing happens")]
    [TestCase("rm -r debs", 2, TestName = "the repository is gone")]
    [TestCase("apt-get clean", 2, TestName = "the downloads are deleted")]
    [TestCase("offer app 3; apt-get update", 3, TestName = "apt finds a newer version")]
    [TestCase("apt-get clean; offer app 3", 3, TestName = "the version is gone from the cache and the repository")]
    [TestCase(
        "offer lib 1; offer app 3 lib; apt-get update; dpkg --unpack debs/app_3_all.deb",
        3,
        TestName = "an interrupted upgrade has left a package without its dependency")]
    public void the_node_is_upgraded_whatever_happens_during_the_drain(string meanwhile, int version)
    {
        Run(meanwhile);

        Run($"{s_hook} drained");

        Assert.That(ReadInstalled(), Is.EqualTo($"{version} installed"));
        Assert.That(File.ReadAllText(_folder.At("suspended")), Is.EqualTo("1\n"), "needrestart would restart our unit");
    }

    [Test]
    public void a_download_that_fails_changes_nothing_and_can_be_repeated()
    {
        Run($"apt-get clean; mv debs away; if {s_hook} drained; then exit 1; fi");
        Assert.That(ReadInstalled(), Is.EqualTo("1 installed"));

        Run($"mv away debs; {s_hook} drained");

        Assert.That(ReadInstalled(), Is.EqualTo("2 installed"));
    }

    [Test]
    public void a_package_that_cannot_be_configured_fails_each_call()
    {
        Run("printf '#!/bin/sh\\nexit 1\\n' >app/DEBIAN/postinst; chmod 755 app/DEBIAN/postinst; offer app 3");

        Run($"{s_hook} before-drain; if {s_hook} drained || {s_hook} drained; then exit 1; fi");

        Assert.That(ReadInstalled(), Is.EqualTo("3 half-configured"));
    }

    [Test]
    public void a_package_whose_dependency_is_gone_is_not_removed()
    {
        Run($"offer app 3 lib; apt-get update; dpkg --unpack debs/app_3_all.deb; if {s_hook} drained; then exit 1; fi");

        Assert.That(ReadInstalled(), Is.EqualTo("3 unpacked"));
    }

    [Test]
    public void a_configuration_file_that_you_have_changed_stays()
    {
        var text = Run($"""
            mkdir -p app$PWD; echo $PWD/app.conf >app/DEBIAN/conffiles
            echo 3 >app$PWD/app.conf; offer app 3; dpkg --install debs/app_3_all.deb
            echo yours >app.conf
            echo 4 >app$PWD/app.conf; offer app 4; {s_hook} before-drain; {s_hook} drained
            cat app.conf
            """);

        Assert.That((ReadInstalled(), text.TrimEnd().Split('\n')[^1]), Is.EqualTo(("4 installed", "yours")));
    }

    public void Dispose() => _folder.Dispose();

    private string ReadInstalled() => Run("dpkg-query --show --showformat '${Version} ${db:Status-Status}' app");

    private string Run(string script)
    {
        var answer = Shell.Script(Functions + script, _folder.Path);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return answer.Output;
    }
}
