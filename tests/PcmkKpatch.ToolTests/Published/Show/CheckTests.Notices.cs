using System.Text.Json;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>What a node reports when it checks itself.</summary>
internal sealed partial class CheckTests
{
    // The packages of n2 change again, but the problem is the same.
    [Test]
    public void different_packages_are_reported_once()
    {
        const string Sent = "--setenv=PCMK_KPATCH_EVENT=nodes-differ";
        _box.Tool("attrd_updater", "exit 0");
        Want("allow_stranded=pinned\nnotify=/usr/bin/true\n");
        var since = DateTimeOffset.UtcNow.AddDays(-8).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'");
        foreach (var digest in (string[])["22222222", "33333333"])
        {
            foreach (var node in (string[])["n1", "n2", "n3"])
            {
                var packages = $"rpm={(node == "n2" ? digest : "11111111")} kernel={Release}";
                _cib.Publish(node, ("kpatch-packages", packages), ("kpatch-since", $"packages={since}"));
            }

            Run("self-check");
        }

        Assert.That(_box.Started().Split('\n'), Has.Exactly(1).EqualTo(Sent));
        Assert.That(File.ReadAllText(_box.Runtime("facts")), Does.Contain("packages-differ True\n"));
    }

    [Test]
    public void a_repository_that_has_failed_for_more_than_a_week_is_reported_once()
    {
        const string Sent = "--setenv=PCMK_KPATCH_EVENT=action-required";
        _box.Tool("attrd_updater", "exit 0");
        Want("allow_stranded=pinned\npatch=package\nnotify=/usr/bin/true\n");
        LetDnfFail(TimeSpan.FromDays(6));
        var answer = Run("self-check");
        Assert.That(_box.Started(), Does.Not.Contain(Sent), answer.ToString());

        LetDnfFail(TimeSpan.FromDays(8));
        answer = Run("self-check");
        Run("self-check");
        Assert.That(_box.Started().Split('\n'), Has.Exactly(1).EqualTo(Sent), answer.ToString());
        Assert.That(Found(), Does.Contain("warning kernel.patches-unknown"));
        Assert.That(Run("metrics").Output, Does.Contain("pcmk_kpatch_unknown{what=\"patch\"} 1\n"));
    }

    // Each node opens its maintenance window by its own clock. So "check" on any node must show this.
    [Test]
    public void a_node_publishes_that_its_clock_is_not_synchronized()
    {
        _box.Tool("timedatectl", "echo no");
        _box.Tool("attrd_updater", "printf '%s\\n' \"$*\" >>/run/pcmk-kpatch/sent");
        var answer = Run("self-check");
        Assert.That(
            File.ReadAllText(_box.Runtime("sent")),
            Does.Match(@"kpatch-findings .*clock\.unsynchronized"),
            answer.ToString());
        _box.Tool("attrd_updater", "exit 0");
        Assert.That(Found(), Has.Exactly(1).EqualTo("warning clock.unsynchronized"));
    }

    private void LetDnfFail(TimeSpan time)
    {
        var now = ThisHost.Now().Uptime;
        var answer = new PackageAnswer(Release) { Answered = now - time, Failed = now };
        _box.Lay(_box.Runtime("package"), JsonSerializer.Serialize(answer, Records.Default.PackageAnswer));
    }
}
