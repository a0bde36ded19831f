namespace PcmkKpatch.Core;

public static partial class Catalogue
{
    // Parameters that name something that is not there

    public static readonly IssueKind AgentNameUnknown = new(
        "agent.name-unknown",
        "{parameter} names {name}, but this cluster has no such {kind}",
        "{hint} Then set the whole list again: pcs resource update {resource} {parameter}=…")
    { Severity = Severity.Warning, Level = GateLevel.Warn };

    public static readonly IssueKind AgentProgram = new(
        "agent.program",
        "your program for {parameter} cannot be run: {problem}",
        "fix that, or correct the parameter {parameter}. The program must be on every node")
    { ActionRequired = true };
}
