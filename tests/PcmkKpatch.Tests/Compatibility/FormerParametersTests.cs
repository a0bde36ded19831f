using NUnit.Framework;
using PcmkKpatch.Tests.Checks;

namespace PcmkKpatch.Tests.Compatibility;

public sealed class FormerParametersTests
{
    [TestCase("drain", "health", "standby")]
    [TestCase("rollback", "unload", "none")]
    [TestCase("persist", "yes", "auto")]
    [TestCase("order", "fewest", "")]
    [TestCase("gates", "kernel.kprobes=off", "")]
    [TestCase("gates", "fleet.unknown = refuse, kernel.kprobes-unknown=warn", "")]
    [TestCase("gates", "kernel.kprobes=warn, fencing.disabled=warn", "fencing.disabled=warn")]
    [TestCase("gates", "dlm.drain=off,fleet.unknown=off,fencing.recent=off", "dlm.drain=off,fencing.recent=off")]
    public void a_former_value_gets_a_safe_meaning_and_check_says_so(string name, string former, string today)
    {
        var issue = ParameterChecks.Check(With(name, former)).Expect("warning agent.value-former")[0];

        Assert.That(Parse(name, former), Is.Not.Null.And.EqualTo(Parse(name, today)));
        Assert.That(issue.Command, Is.EqualTo($"pcs resource update kpatch {name}={today}"));
        Assert.That(ParameterChecks.CheckNames(With(name, former)), Is.Empty, "it refuses no run");
    }

    [Test]
    public void the_worker_gets_the_value_in_the_words_of_today() => Assert.That(
        Parameters.Text(name => name == "drain" ? "health" : null), Does.Contain("\ndrain=standby\n"));

    [TestCase("fence_quiet", "0")]
    [TestCase("max_failures", "3")]
    [TestCase("max_skew", "30d")]
    [TestCase("quarantine_scope", "node")]
    [TestCase("write_probe", "true")]
    public void a_former_parameter_changes_nothing_and_check_says_so(string name, string value)
    {
        var issue = ParameterChecks.Check(With(name, value)).Expect("warning agent.parameter-former")[0];

        Assert.That(Parse(name, value), Is.EqualTo(Parameters.Defaults));
        Assert.That(issue.Command, Is.EqualTo($"pcs resource update kpatch {name}="));
        Assert.That(ParameterChecks.CheckNames(With(name, value)), Is.Empty, "it refuses no run");
    }

    [TestCase("drain", "none")]
    [TestCase("reboot", "yes")]
    [TestCase("order", "fewest,node2")]
    [TestCase("allow_stranded", "health")]
    [TestCase("gates", "fencing.disabled=warn, drain.failcount=refuse")]
    public void a_value_of_today_stays_as_it_is(string name, string value)
    {
        Assert.That(Parameters.Text(asked => asked == name ? value : null), Does.Contain($"{name}={value}\n"));
        Assert.That(ParameterChecks.Check(With(name, value)), Is.Empty);
    }

    [TestCase("kernel.kprobes")]
    [TestCase("kernel.kprobes=maybe")]
    [TestCase("kernel.kprobes=off, token.held=off")]
    public void a_former_gate_does_not_hide_a_mistake(string gates) =>
        ParameterChecks.Check(With("gates", gates)).Expect("agent.parameter");

    private static Policy? Parse(string name, string value) =>
        Parameters.Parse(asked => asked == name ? value : null, out _);

    private static AgentDefinition With(string name, string value) =>
        new() { Id = "kpatch", Parameters = new Dictionary<string, string> { [name] = value } };
}
