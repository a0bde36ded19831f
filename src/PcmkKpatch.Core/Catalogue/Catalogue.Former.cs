namespace PcmkKpatch.Core;

// Settings that an earlier release had. They are accepted, but their features are gone.
public static partial class Catalogue
{
    public static readonly IssueKind AgentParameterFormer = new(
        "agent.parameter-former",
        "the parameter {name} has no effect any more: {instead}",
        "remove it when all nodes are upgraded")
    { Command = "{command}", Severity = Severity.Warning };

    public static readonly IssueKind AgentValueFormer = new(
        "agent.value-former",
        "{setting} is a setting of an earlier release: {meaning}",
        "if you agree with that, change the parameter")
    { Command = "{command}", Severity = Severity.Warning };
}
