using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;
using static PcmkKpatch.ToolTests.Compatibility.FirstReleaseSamples;

namespace PcmkKpatch.ToolTests.Compatibility;

/// <summary>The published programs on a node that the first release has left.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
internal sealed class FirstReleaseNodeTests : IDisposable
{
    private const string Crashed = "66fe4fbb701dac77afb0e895242e4be0e23549f7";
    private readonly Sandbox _box = new("three-nodes");

    public FirstReleaseNodeTests()
    {
        _box.Dc("S_IDLE");
        _box.Tool("attrd_updater", "exit 0");
        Put("since", "since");
    }

    public void Dispose() => _box.Dispose();

    [Test]
    [Category("Gate")]
    public void the_agent_still_runs_after_the_upgrade_and_starts_the_worker()
    {
        _box.Lay(_box.Runtime("wanted"), "patch=installed\n");

        var answer = _box.Act("monitor");

        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(_box.Started(), Does.Contain("pcmk-kpatch-run.service"));
        Assert.That(File.Exists(_box.Runtime("wanted")), Is.False, "an old worker that waits must end");
        Assert.That(File.ReadAllText(_box.State("first-seen")), Does.Contain("version 2026-11-27T07:04:49Z"));
    }

    [Test]
    public void a_stop_right_after_the_upgrade_stops_the_agent()
    {
        _box.Lay(_box.Runtime("wanted"), "patch=installed\n");

        Assert.That((_box.Act("stop").ExitCode, _box.Probe().ExitCode), Is.EqualTo((0, 7)));
    }

    [Test]
    public void an_agent_that_the_second_release_has_stopped_stays_stopped()
    {
        _box.Lay(_box.Runtime("wanted"), "patch=installed\n");
        _box.Lay(_box.Runtime("last-parameters"), "patch=installed\n");

        Assert.That(_box.Probe().ExitCode, Is.EqualTo(7));
    }

    [Test]
    public void the_worker_converts_the_files_and_keeps_the_originals()
    {
        Put("last.json", "last.down.json");
        Put("rehearsed.json", "rehearsed.json");
        Put($"quarantine/{Crashed}.json", "quarantine.json");

        Assert.That(_box.Verb("run").ExitCode, Is.Zero);

        Assert.That(File.Exists(_box.State("since")), Is.False);
        Assert.That(new EndedRuns(_box.State("")).Rehearsals().Single().Verdict, Is.EqualTo(Verdict.Rehearsed));
        Assert.That(File.ReadAllBytes(_box.State("first-release/last.json")), Is.EqualTo(Read("last.down.json")));
        Assert.That(File.ReadAllBytes(_box.State("first-release/rehearsed.json")), Is.EqualTo(Read("rehearsed.json")));
        Assert.That(_box.Verb("quarantine").Output, Does.Contain(Crashed).And.Contain("noted"));
    }

    [TestCase("attempt.probation", false, true)]
    [TestCase("attempt.load", false, true)]
    [TestCase("attempt.probation", true, false)]
    [TestCase("attempt.load", true, true)]
    public void a_probation_of_an_earlier_boot_is_a_crash_unless_the_second_release_has_forgotten_it(
        string sample, bool hadSecondRelease, bool isQuarantined)
    {
        Put("attempt", sample);
        if (hadSecondRelease)
            Put("first-seen", "since");
        _box.Tool("systemctl", "exit 0");

        Assert.That(_box.Verb("run").ExitCode, Is.Zero);

        Assert.That(_box.Verb("quarantine").Output.Contains("crashed with it"), Is.EqualTo(isQuarantined));
        Assert.That(File.Exists(_box.State("attempt")), Is.False);
        Assert.That(File.ReadAllBytes(_box.State("first-release/attempt")), Is.EqualTo(Read(sample)));
    }

    [Test]
    public void an_orderly_shutdown_ends_the_old_probation()
    {
        var boot = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
        Put("attempt", "attempt.probation");
        var path = _box.State("attempt");
        _box.Lay(path, File.ReadAllText(path).Replace("5c5de8f7-2b00-45c9-b244-bf4eb0581efd", boot));

        Assert.That((_box.Verb("end-probation").ExitCode, File.Exists(path)), Is.EqualTo((0, false)));
    }

    [Test]
    public void the_upgrade_starts_the_worker()
    {
        _box.Lay(_box.Runtime("../systemd/system/marker"), "");
        _box.Tool("systemctl", "[ $1 != is-active ] || printf 'active\\ninactive\\n'; echo \"$*\" >>/run/asked");

        var answer = _box.Verb("migrate");

        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")));
        Assert.That(File.ReadAllLines(_box.Runtime("../asked")), Has.Some.Match("^start .*pcmk-kpatch-run.service"));
        Assert.That(File.Exists(_box.State("first-seen")), Is.True);
    }

    [Test]
    public void the_worker_converts_a_token_that_a_run_has_and_deletes_the_guard()
    {
        AddToken("parked node=n2 run=r boot=b since=2026-01-31T22:15:00Z why=stuck");

        Assert.That(_box.Verb("run").ExitCode, Is.Zero);

        Assert.That(Token.Parse(_box.Cib.Token!).IsHeldBy("n2", "r"), Is.True);
        Assert.That(_box.Cib.Text, Does.Not.Contain("pcmk-kpatch-upgrade"));
        Assert.That(File.ReadAllText(_box.State("first-release/properties.xml")), Does.Contain("Z why=stuck"));
    }

    [Test]
    public void the_token_is_not_converted_beside_an_old_node()
    {
        // The version of a node only counts while its agent runs.
        const string Agent = """<primitive id="kpatch" class="ocf" provider="pcmk" type="kpatch"/>""";
        _box.Cib.Add("configuration/resources", $"""<clone id="kpatch-clone">{Agent}</clone>""")
            .Ran("n2", "kpatch", "start");
        _box.Cib.Publish("n2", ("kpatch-product", "0.1.0"), ("kpatch-state", "idle"));
        AddToken("free");
        var before = _box.Cib.Text;

        Assert.That((_box.Verb("run").ExitCode, _box.Cib.Text), Is.EqualTo((0, before)));
        Assert.That(_box.Verb("status").Output, Does.Contain("(upgrade.nodes-left)"));
    }

    [Test]
    public void a_node_without_quorum_writes_nothing()
    {
        AddToken("free");
        _box.WithoutQuorum();
        var before = _box.Cib.Text;

        Assert.That((_box.Verb("run").ExitCode, _box.Cib.Text), Is.EqualTo((0, before)));
    }

    [Test]
    public void the_worker_is_started_even_if_systemd_has_only_known_the_old_unit()
    {
        _box.Tool(
            "systemctl", "case $1 in daemon-reload) touch /run/known;; start) [ -e /run/known ] || exit 5;; esac");

        var answer = _box.Act("start");

        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")));
        Assert.That(File.Exists(_box.Runtime("../known")), Is.True);
    }

    [TestCase("kpatch.service.d/pcmk-kpatch.conf.in", "=!")]
    [TestCase("pcmk-kpatch-run.service.in", "=|")]
    public void the_units_know_the_old_probation(string unit, string condition) => Assert.That(
        File.ReadAllLines(Sources.Path("rpm/dist/usr/lib/systemd/system", unit)),
        Has.Member($"ConditionPathExists{condition}/var/lib/pcmk-kpatch/attempt"));

    // The worker first looks at the CIB on the disk.
    private void AddToken(string text)
    {
        _box.Cib.Add("configuration/crm_config", Set((CibAdmin.TokenId, text)));
        _box.Cib.Add("configuration/crm_config", GuardSet);
        _box.Lay(_box.Library("pacemaker/cib/cib.xml"), _box.Cib.Text);
    }

    private void Put(string name, string sample)
    {
        _box.Lay(_box.State(name), "");
        File.WriteAllBytes(_box.State(name), Read(sample));
    }
}
