using NUnit.Framework;

namespace PcmkKpatch.Tests.Cluster;

public sealed class SbdSettingsTests
{
    private static readonly SbdHeader s_header = new(TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(130));

    [TestCase("", 5, 0, true)]
    [TestCase("SBD_WATCHDOG_TIMEOUT=30s|SBD_DELAY_START=no", 30, 0, true)]
    [TestCase("SBD_WATCHDOG_TIMEOUT=30|SBD_DELAY_START=Yes|SBD_DEVICE=", 30, 60, true)]
    [TestCase("SBD_WATCHDOG_TIMEOUT=30|SBD_OPTS=-v -1 50|SBD_DELAY_START=1", 50, 100, true)]
    [TestCase("SBD_WATCHDOG_TIMEOUT=30|SBD_DEVICE=/dev/a; /dev/b|SBD_DELAY_START=yes", 60, 130, false)]
    [TestCase("SBD_OPTS=-d/dev/a|SBD_DELAY_START=2min", 60, 120, false)]
    [TestCase("SBD_DEVICE=/dev/a|SBD_OPTS=-z|SBD_DELAY_START=71", 60, 71, true)]
    [TestCase("SBD_OPTS=-vd '/dev/a'\t-Pz -n zebra -1|SBD_DELAY_START= 1 Min ", 60, 60, true)]
    [TestCase("SBD_DEVICE=/dev/a|SBD_OPTS=-nz|SBD_DELAY_START=2500ms", 60, 2, false)]
    public void the_times_are_those_that_sbd_uses(string file, int watchdog, int delay, bool needsCluster)
    {
        var settings = Settings(file);

        Assert.That(settings.FindWatchdog(() => s_header).TotalSeconds, Is.EqualTo(watchdog));
        Assert.That(settings.FindStartDelay(() => s_header).TotalSeconds, Is.EqualTo(delay));
        Assert.That(settings.NeedsCluster, Is.EqualTo(needsCluster));
    }

    [Test]
    public void a_delay_that_is_no_time_is_an_error() =>
        Assert.Throws<FormatException>(() => Settings("SBD_DELAY_START=soon").FindStartDelay(() => s_header));

    private static SbdSettings Settings(string file) => new(name =>
        file.Split('|').Select(line => line.Split('=', 2)).FirstOrDefault(words => words[0] == name)?[1]);
}
