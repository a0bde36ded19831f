using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class GateLevelsTests
{
    private static readonly Dictionary<string, GateLevel> s_settable =
        Catalogue.All.Where(kind => kind.IsSettable).ToDictionary(kind => kind.Id, kind => kind.Level);

    // Administrators who have set a level rely on its name.
    private static readonly Dictionary<string, GateLevel> s_promised = new()
    {
        ["fencing.disabled"] = GateLevel.Refuse,
        ["fencing.no-device"] = GateLevel.Refuse,
        ["fencing.device-failed"] = GateLevel.Refuse,
        ["fencing.recent"] = GateLevel.Refuse,
        ["fencing.unknown"] = GateLevel.Refuse,
        ["replica.needed"] = GateLevel.Refuse,
        ["replica.unchecked"] = GateLevel.Warn,
        ["hana.no-register"] = GateLevel.Refuse,
        ["hana.scale-out"] = GateLevel.Refuse,
        ["hana.takeover"] = GateLevel.Warn,
        ["pgsql.lock-file"] = GateLevel.Refuse,
        ["reboot.no-rollback"] = GateLevel.Warn,
        ["reboot.qdevice-disabled"] = GateLevel.Refuse,
        ["reboot.shutdown-lock"] = GateLevel.Refuse,
        ["replica.stale"] = GateLevel.Refuse,
        ["service.failing"] = GateLevel.Refuse,
        ["survivable.quorum"] = GateLevel.Refuse,
        ["survivable.stranded"] = GateLevel.Refuse,
        ["fencing.last-failed"] = GateLevel.Refuse,
        ["survivable.capacity"] = GateLevel.Refuse,
        ["survivable.unknown"] = GateLevel.Refuse,
        ["kernel.patch-unsupported"] = GateLevel.Warn,
        ["drain.blocked"] = GateLevel.Refuse,
        ["drain.orphaned"] = GateLevel.Refuse,
        ["drain.unmanaged"] = GateLevel.Refuse,
        ["drain.interleave"] = GateLevel.Refuse,
        ["drain.leftover-constraint"] = GateLevel.Warn,
        ["drain.failcount"] = GateLevel.Warn,
        ["dlm.drain"] = GateLevel.Refuse,
        ["kernel.next-without-patches"] = GateLevel.Warn,
        ["reboot.again"] = GateLevel.Refuse,
        ["reboot.loader"] = GateLevel.Refuse,
        ["reboot.passphrase"] = GateLevel.Refuse,
        ["reboot.mount"] = GateLevel.Refuse,
        ["reboot.cluster-blocked"] = GateLevel.Refuse,
        ["reboot.managed"] = GateLevel.Refuse,
        ["reboot.other-kernel"] = GateLevel.Refuse,
        ["reboot.kernel-incomplete"] = GateLevel.Refuse,
        ["reboot.unknown"] = GateLevel.Refuse,
        ["reboot.wait-for-all"] = GateLevel.Refuse,
        ["reboot.without-patch"] = GateLevel.Warn,
        ["reboot.modules-missing"] = GateLevel.Warn,
        ["reboot.modules-needed"] = GateLevel.Refuse,
        ["reboot.modules-unknown"] = GateLevel.Refuse,
        ["reboot.new-kernel"] = GateLevel.Refuse,
        ["reboot.no-way-back"] = GateLevel.Warn,
        ["reboot.changed"] = GateLevel.Refuse,
        ["reboot.twice"] = GateLevel.Refuse,
        ["reboot.cluster-disabled"] = GateLevel.Refuse,
        ["reboot.unit-enabled"] = GateLevel.Refuse,
        ["drain.volume-held"] = GateLevel.Refuse,
        ["drain.volume-unknown"] = GateLevel.Refuse,
        ["fleet.kernel-drift"] = GateLevel.Warn,
        ["fleet.package-drift"] = GateLevel.Warn,
        ["fleet.patch-drift"] = GateLevel.Warn,
        ["fleet.version-drift"] = GateLevel.Warn,
        ["fleet.oldest-alone"] = GateLevel.Warn,
        ["kernel.unsupported"] = GateLevel.Warn,
        ["kernel.support-unknown"] = GateLevel.Warn,
    };

    [Test]
    public void these_issues_are_settable_and_have_these_default_levels() =>
        Assert.That(s_settable, Is.EquivalentTo(s_promised));

    [Test]
    public void each_settable_issue_accepts_every_level([Values] GateLevel level)
    {
        foreach (var id in s_settable.Keys)
            Assert.That(Read($"{id}={level.Word()}").LevelOf(Refused(id)), Is.EqualTo(level), id);
    }

    [TestCase("")]
    [TestCase("  ")]
    public void without_settings_the_defaults_apply(string text)
    {
        var levels = Read(text);

        Assert.That(s_settable.Keys.ToDictionary(id => id, id => levels.LevelOf(Refused(id))), Is.EqualTo(s_settable));
    }

    [Test]
    public void issues_that_are_not_named_keep_their_level()
    {
        var levels = Read(" fencing.disabled = warn ,drain.failcount=refuse");

        string[] ids = ["fencing.disabled", "drain.failcount", "fencing.no-device", "drain.leftover-constraint"];
        Assert.That(
            ids.Select(id => levels.LevelOf(Refused(id))),
            Is.EqualTo((GateLevel[])[GateLevel.Warn, GateLevel.Refuse, GateLevel.Refuse, GateLevel.Warn]));
    }

    [TestCase("cluster.quorum")]
    [TestCase("cluster.quorum-membership")]
    [TestCase("cluster.dc")]
    [TestCase("cluster.member-offline")]
    [TestCase("cluster.unclean")]
    [TestCase("cluster.pending")]
    [TestCase("cluster.maintenance")]
    [TestCase("fencing.pending")]
    [TestCase("drain.forecast-fence")]
    [TestCase("drain.failed-elsewhere")]
    [TestCase("drain.forecast-busy")]
    [TestCase("drain.forecast-unknown")]
    [TestCase("drain.stranded")]
    [TestCase("drain.unknown")]
    [TestCase("drain.active")]
    [TestCase("drain.lockspace")]
    [TestCase("dlm.unmanaged")]
    [TestCase("dlm.unknown")]
    [TestCase("fleet.away")]
    [TestCase("fleet.standby")]
    [TestCase("patch.unsigned")]
    [TestCase("patch.quarantined")]
    [TestCase("patch.quarantined-elsewhere")]
    [TestCase("kernel.transition")]
    [TestCase("schedule.postponed")]
    [TestCase("schedule.window")]
    [TestCase("schedule.hold")]
    [TestCase("schedule.hold-all")]
    [TestCase("schedule.hold-unknown")]
    [TestCase("health.check")]
    [TestCase("gate.command")]
    [TestCase("release.online")]
    public void issues_that_protect_the_laws_cannot_be_set_and_always_refuse(string id)
    {
        Assert.That(GateLevels.Parse($"{id}=off", out var error), Is.Null);
        Assert.That(error, Does.StartWith($"\"{id}\" cannot be set").And.Contain("fencing.no-device"));
        Assert.That(GateLevels.Default.LevelOf(Refused(id)), Is.EqualTo(GateLevel.Refuse));
    }

    // With notes only, "check" says that the cluster is ready.
    [TestCase("schedule.hold", Severity.Note)]
    [TestCase("schedule.hold-all", Severity.Note)]
    [TestCase("token.missing", Severity.Note)]
    [TestCase("schedule.hold-unknown", Severity.Error)]
    [TestCase("schedule.record-unknown", Severity.Error)]
    public void a_refusal_is_only_a_note_if_you_need_not_fix_anything(string id, Severity severity) =>
        Assert.That(GateLevels.Default.Weigh(Refused(id))!.Severity, Is.EqualTo(severity));

    [TestCase("drain.blocked")]
    [TestCase("drain.orphaned")]
    [TestCase("drain.unmanaged")]
    public void a_resource_that_cannot_move_refuses_if_the_node_must_be_drained(string id)
    {
        var policy = Parameters.Defaults with { Gates = $"{id}=off" };

        Assert.That(policy.Levels(DrainMode.Standby).LevelOf(Refused(id)), Is.EqualTo(GateLevel.Refuse));
        Assert.That(policy.Levels(DrainMode.None).LevelOf(Refused(id)), Is.EqualTo(GateLevel.Off));
    }

    [TestCase("survivable.quorum")]
    [TestCase("survivable.unknown")]
    [TestCase("fleet.oldest-alone")]
    public void what_only_a_crash_would_risk_always_refuses_a_reboot(string id)
    {
        var policy = Parameters.Defaults with { Gates = $"{id}=off" };

        Assert.That(
            policy.Levels(DrainMode.Standby, reboots: true).LevelOf(Refused(id)), Is.EqualTo(GateLevel.Refuse));
        Assert.That(policy.Levels(DrainMode.Standby).LevelOf(Refused(id)), Is.EqualTo(GateLevel.Off));
    }

    [TestCase("fencing.disabled", "\"fencing.disabled\" is not")]
    [TestCase("warn", "\"warn\" is not")]
    [TestCase("fencing.disabled=warn=off", "\"fencing.disabled=warn=off\" is not")]
    [TestCase("fencing.disabled=", "\"\" is not refuse, warn or off")]
    [TestCase("fencing.disabled=ignore", "\"ignore\" is not refuse, warn or off")]
    [TestCase("fencing.disabled=2", "\"2\" is not refuse, warn or off")]
    [TestCase("fencing.disabled=off\u202e", "\"off?\" is not refuse, warn or off")]
    [TestCase("fencing.disabled=refuse, fencing.disabled=off", "\"fencing.disabled\" is set twice")]
    [TestCase(",", "it has nothing but separators")]
    [TestCase("fencing.disable=warn", "\"fencing.disable\" cannot be set. Did you mean fencing.disabled?")]
    [TestCase("fencing.disabled=off\0", "it contains a control character")]
    public void a_malformed_value_is_reported_with_the_correct_syntax(string text, string why)
    {
        Assert.That(GateLevels.Parse(text, out var error), Is.Null);
        Assert.That(error, Does.StartWith(why).And.Contain("write for example"));
    }

    [TestCase("=off")]
    [TestCase("fencing=off")]
    [TestCase("fencing.*=off")]
    [TestCase("*=off")]
    [TestCase("fencing.disabled.=off")]
    public void other_names_are_not_accepted(string text)
    {
        Assert.That(GateLevels.Parse(text, out var error), Is.Null);
        Assert.That(error, Does.StartWith($"\"{text.Split('=')[0]}\" cannot be set"));
    }

    [Test]
    public void a_list_that_does_not_fit_in_the_journal_is_refused()
    {
        Assert.That(GateLevels.Parse(new string(' ', 4001), out var error), Is.Null);
        Assert.That(error, Is.EqualTo("it is longer than 4000 characters"));
    }

    private static GateLevels Read(string text)
    {
        var levels = GateLevels.Parse(text, out var error);
        Assert.That(error, Is.Null);
        return levels!;
    }

    private static Issue Refused(string id) => new(id, "why", "remedy");
}
