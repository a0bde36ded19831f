namespace PcmkKpatch.ToolTests.Published;

/// <summary>A stop always succeeds.</summary>
internal sealed partial class AgentLifeTests
{
    [Test]
    public void a_stop_succeeds_with_bad_parameters_or_without_tools_or_root()
    {
        _box.Act("start");
        Assert.That(_box.Act("stop", ("OCF_RESKEY_patch", "bad")).ExitCode, Is.Zero, "bad parameters");
        Assert.That(_box.Act("stop").ExitCode, Is.Zero, "stopped already");
        _box.Act("start");
        Assert.That(
            _box.Run(["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", _box.Agent, "stop"]).ExitCode,
            Is.Zero,
            "as nobody");
        _box.Mounts = Nothing;
        var bare = _box.Act("stop");
        Assert.That((bare.ExitCode, bare.Errors), Is.EqualTo((0, "")), "nothing installed");
        Assert.That(File.Exists(_box.Runtime("parameters")), Is.False);
    }

    [TestCase(
        "mount --bind $box/run /run && mount -o remount,bind,ro /run && mount --bind $box/lib /var/lib && mount "
            + "-o remount,bind,ro /var/lib")]
    [TestCase("rm -r /run/pcmk-kpatch; mkdir /run/pcmk-kpatch; mkdir /run/pcmk-kpatch/parameters")]
    [TestCase("rm -f /run/pcmk-kpatch/lock; mkdir /run/pcmk-kpatch/lock")]
    [TestCase("rm -rf /run/pcmk-kpatch; touch /run/pcmk-kpatch")]
    [TestCase(
        "rm -f /usr/sbin/attrd_updater; printf '#!/bin/sh\\nkill -9 $$' >/usr/sbin/attrd_updater; chmod +x "
            + "/usr/sbin/attrd_updater")]
    public void a_stop_succeeds_with_missing_or_damaged_files(string trouble)
    {
        _box.Act("start");
        _box.Mounts = trouble;
        var answer = _box.Run(["sh", "-c", "\"$0\" stop <&- >&- 2>&-", _box.Agent]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
    }
}
