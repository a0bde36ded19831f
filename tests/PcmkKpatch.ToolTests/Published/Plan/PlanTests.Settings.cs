namespace PcmkKpatch.ToolTests.Published;

/// <summary>Settings of the agent that would have no effect.</summary>
internal sealed partial class PlanTests
{
    [Test]
    public void a_misspelt_window_refuses_the_rollout()
    {
        Want($"{Parameters}Window=Sat 03:00-04:00\n");

        var answer = Plan();

        Assert.That(answer.ExitCode, Is.EqualTo(2), answer.ToString());
        Assert.That(answer.Output, Does.Contain("The nearest one is window (agent.parameter-unknown)"));
    }

    [Test]
    public void tracing_the_agent_refuses_nothing()
    {
        Want($"{Parameters}trace_ra=1\n");

        Assert.That(Ids(Json(), 0), Is.Empty);
    }
}
