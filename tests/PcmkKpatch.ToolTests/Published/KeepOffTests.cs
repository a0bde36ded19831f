using System.Globalization;
using System.Xml.Linq;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "keep-off" of the published binary, which the package calls before it is removed and after it is installed, on the
/// CIB of three nodes. The script in the place of crmadmin stops the agent on n1 if the constraint is there, as the
/// cluster would.
/// </summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class KeepOffTests : IDisposable
{
    private const string Constraint = "pcmk-kpatch-removed-n1";
    private readonly Sandbox _box = new("forecast");
    private readonly CibFile _cib;

    public KeepOffTests()
    {
        _cib = _box.Cib;
        _box.Lay(_box.Runtime("../systemd/system/booted"), "");
        Cluster("active");
        _box.Tool("crm_resource", "echo \"$@\" >>/run/refreshed");
        Controller("");
    }

    public void Dispose() => _box.Dispose();

    // rpm before 4.17 starts scriptlets like this.
    [Test]
    public void keep_off_works_if_all_signals_are_blocked()
    {
        var answer = _box.Run(["env", "--block-signal", _box.Program, "keep-off"]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
    }

    [Test]
    [Category("Gate")]
    public void keep_off_bans_the_agent_from_this_node_until_it_is_lifted()
    {
        var answer = KeepOff();
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Assert.That(answer.Errors, Does.Contain(Constraint).And.Contain("pcs resource delete kpatch"));
        var constraint = Constraints().Single();
        Assert.That(
            constraint.Attributes().Select(a => $"{a.Name}={a.Value}"),
            Is.SupersetOf((string[])[$"id={Constraint}", "rsc=kpatch-clone", "node=n1", "score=-INFINITY"]));
        _cib.AssertValid();
        var refreshed = File.ReadAllText(_box.Runtime("../refreshed"));
        Assert.That(refreshed, Is.EqualTo("--refresh --resource kpatch --node n1\n"));

        foreach (var (id, node) in ((string, string)[])[("pcmk-kpatch-removed-n2", "n2"), ("yours", "n1")])
        {
            var other = $"<rsc_location id=\"{id}\" rsc=\"kpatch-clone\" node=\"{node}\" score=\"-INFINITY\"/>";
            _cib.Add("configuration/constraints", other);
        }

        Assert.That(KeepOff("--lift").ExitCode, Is.Zero);
        var left = Constraints().Select(c => (string?)c.Attribute("id"));
        Assert.That(left, Is.EqualTo((string[])["pcmk-kpatch-removed-n2", "yours"]), "others' constraints stay");
    }

    // If the node reboots meanwhile, the package stays installed, and nothing deletes the constraint.
    [Test]
    public void keep_off_bans_the_agent_for_ten_minutes_until_it_has_stopped()
    {
        Controller($"grep -q {Constraint} {_cib.Path} && cp -n {_cib.Path} /run/waiting");
        var now = DateTimeOffset.UtcNow;
        Assert.That(KeepOff().ExitCode, Is.Zero);
        var constraint = Constraints(XDocument.Load(_box.Runtime("../waiting"))).Single();
        Assert.That((string?)constraint.Attribute("node"), Is.Null, "it is no lasting constraint");
        var end = (string)constraint.Descendants("date_expression").Single().Attribute("end")!;
        Assert.That(
            DateTimeOffset.Parse(end, CultureInfo.InvariantCulture),
            Is.InRange(now.AddMinutes(9), now.AddMinutes(12)));
    }

    [Test]
    public void lift_also_deletes_the_constraint_of_an_interrupted_keep_off()
    {
        _cib.Add(
            "configuration/constraints",
            $"""
            <rsc_location id="{Constraint}-temporary" rsc="kpatch-clone">
                <rule id="r" score="-INFINITY"><expression id="e" attribute="#uname" operation="eq" value="n1"/></rule>
            </rsc_location>
            """);
        Assert.That(KeepOff("--lift").ExitCode, Is.Zero);
        Assert.That(Constraints(), Is.Empty);
    }

    [Test]
    public void keep_off_changes_nothing_while_services_are_moving()
    {
        Controller($"""
            echo >>/run/questions
            if [ $(wc -l </run/questions) -le 2 ]; then
                grep -c {Constraint} {_cib.Path} >>/run/constraints
                echo 'Controller on n2 in state S_TRANSITION_ENGINE: ok'
                exit
            fi
            """);
        Assert.That(KeepOff().ExitCode, Is.Zero);
        Assert.That(File.ReadAllText(_box.Runtime("../constraints")), Is.EqualTo("0\n0\n"));
        Assert.That(Constraints(), Has.Count.EqualTo(1));
    }

    [Test]
    public void keep_off_finds_a_resource_made_from_a_template()
    {
        const string Agent = "class=\"ocf\" provider=\"pcmk\" type=\"kpatch\"/>";
        _cib.Replace($"<primitive id=\"kpatch\" {Agent}", "<primitive id=\"kpatch\" template=\"live\"/>");
        _cib.Add("configuration/resources", $"<template id=\"live\" {Agent}");
        Assert.That(KeepOff().ExitCode, Is.Zero);
        Assert.That(Constraints(), Has.Count.EqualTo(1));
    }

    [Test]
    [Category("Gate")]
    public void keep_off_is_refused_during_a_run()
    {
        var folder = Directory.CreateDirectory(_box.State(""));
        new JournalFile(folder.FullName).Write(Runs.InPhase(Phase.Load));
        AssertRefuses("a run is under way on this node (phase load). Type pcmk-kpatch abort");

        File.WriteAllText(_box.State("run.journal"), "not a journal");
        AssertRefuses("is damaged. Type pcmk-kpatch abort");
    }

    [Test]
    public void keep_off_is_refused_if_the_agent_is_unmanaged()
    {
        const string Unmanaged = "<nvpair id=\"m-m\" name=\"is-managed\" value=\"false\"/>";
        const string Clone = "<clone id=\"kpatch-clone\">";
        _cib.Replace(Clone, $"{Clone}<meta_attributes id=\"m\">{Unmanaged}</meta_attributes>");
        AssertRefuses("unmanaged or in maintenance mode");
    }

    [Test]
    public void keep_off_is_refused_without_quorum()
    {
        _box.WithoutQuorum();
        AssertRefuses("without quorum");
    }

    [Test]
    public void keep_off_deletes_its_constraint_if_the_cluster_fails_meanwhile()
    {
        _box.Tool("crmadmin", $"grep -q {Constraint} {_cib.Path} || echo 'Controller on n2 in state S_IDLE: ok'");
        AssertRefuses("it is not known whether the agent is stopped");
    }

    [Test]
    public void keep_off_is_refused_if_systemd_does_not_answer()
    {
        _box.Tool("systemctl", "exit 1");
        Assert.That(KeepOff().ExitCode, Is.EqualTo(1));
    }

    [Test]
    public void the_package_can_be_removed_while_the_cluster_is_stopped()
    {
        Cluster("inactive");
        foreach (var tool in (string[])["cibadmin", "crm_mon", "crm_node"])
            _box.Tool(tool, "sleep 60");
        Assert.That(KeepOff().ExitCode, Is.Zero);
        _box.Lay(_box.State("run.journal"), "not a journal");
        Assert.That(KeepOff().ExitCode, Is.Zero, "the cluster was destroyed");
        _box.Lay(_box.Library("pacemaker/cib/cib.xml"), _cib.Text);
        AssertRefuses("after the cluster is started here");
    }

    [Test]
    public void installing_while_the_cluster_is_stopped_explains_how_to_lift_the_ban()
    {
        Cluster("inactive");
        _box.Lay(_box.Library("pacemaker/cib/cib.xml"), _cib.Text);
        Assert.That(KeepOff("--lift"), Is.EqualTo(new Answer(0, "", "")));
        _box.Lay(_box.Library("pacemaker/cib/cib.xml"), _cib.Text + $"<rsc_location id=\"{Constraint}\"/>");
        Assert.That(KeepOff("--lift").Errors, Does.Contain("type pcmk-kpatch keep-off --lift here"));
    }

    private Answer KeepOff(params string[] options) => _box.Verb(["keep-off", .. options]);

    private void Controller(string first)
    {
        const string Stopped = "s/\"kpatch_start_0\" operation=\"start\"/\"kpatch_stop_0\" operation=\"stop\"/";
        _box.Tool("crmadmin", $"""
            {first}
            if grep -q {Constraint} {_cib.Path}; then
                sed -i '/<node_state.* uname="n1"/,/<.node_state>/{Stopped}' {_cib.Path}
            fi
            echo 'Controller on n2 in state S_IDLE: ok'
            """);
    }

    private void Cluster(string state) => _box.Tool("systemctl", $"echo {state}; echo inactive; [ {state} = active ]");

    private void AssertRefuses(string why)
    {
        var answer = KeepOff();
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.StartWith("pcmk-kpatch: the package cannot be removed now: ").And.Contain(why));
        Assert.That(Constraints(), Is.Empty);
    }

    private List<XElement> Constraints() => Constraints(_cib.Xml);

    private static List<XElement> Constraints(XDocument cib) =>
        [.. cib.Descendants("rsc_location").Where(c => (string?)c.Attribute("rsc") is "kpatch-clone")];
}
