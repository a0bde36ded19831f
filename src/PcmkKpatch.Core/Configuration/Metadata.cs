using System.Security;
using System.Text;

namespace PcmkKpatch.Core.Configuration;

/// <summary>
/// The agent's metadata. The schemas of pcs, of the OCF specification and of both versions of resource-agents accept
/// it. So it has no reload-agent, no "reloadable" and no "select".
/// </summary>
public static class Metadata
{
    private const string LongDescription =
        """
        Loads kernel live patches (kpatch) on the nodes of the cluster, one node at a time.

        If a live patch for the running kernel is available and not loaded yet, the agent puts the node in standby,
        loads and checks the patch, ends the standby and waits until all resources are active again. Then the next
        node follows. If something fails, the rollout halts on all nodes until you fix the cause and run
        "pcmk-kpatch resume".

        Create the resource as a clone, so that it runs on every node:

            pcs resource create kpatch ocf:pcmk:kpatch clone

        This does not change anything yet. To see beforehand what would happen, run "pcmk-kpatch check",
        "pcmk-kpatch plan" and "pcmk-kpatch rehearse". Then allow the rollout with "pcmk-kpatch resume", and follow
        it with "pcmk-kpatch status". pcmk-kpatch(8) describes all commands.

        The most useful parameters are listed first. Most clusters need no others.
        """;

    private static readonly Operation[] s_operations =
    [
        new("start", TimeoutSeconds: 60),
        new("stop", TimeoutSeconds: 60),
        new("monitor", TimeoutSeconds: 60, IntervalSeconds: 30),
        new("meta-data", TimeoutSeconds: 30),
        new("validate-all", TimeoutSeconds: 30),
    ];

    /// <summary>The recommended interval of the monitor.</summary>
    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(Find("monitor").IntervalSeconds!.Value);

    /// <summary>The recommended timeout of an operation.</summary>
    public static TimeSpan Timeout(string operation) => TimeSpan.FromSeconds(Find(operation).TimeoutSeconds);

    /// <summary>The XML document for that version of the agent.</summary>
    public static string Of(string version)
    {
        var xml = new StringBuilder();
        xml.Append(
            $"""
            <?xml version="1.0"?>
            <!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
            <resource-agent name="kpatch" version="{version}">
              <version>1.1</version>
              <longdesc lang="en">
            {SecurityElement.Escape(LongDescription)}
              </longdesc>
              <shortdesc lang="en">Loads kernel live patches on all nodes, one at a time</shortdesc>
              <parameters>

            """);
        foreach (var parameter in Parameters.All.Concat(Stored.FormerParameters.Declare()))
            AddParameter(xml, parameter);
        xml.Append("  </parameters>\n  <actions>\n");
        foreach (var operation in s_operations)
            AddOperation(xml, operation);
        xml.Append("  </actions>\n</resource-agent>\n");
        return xml.ToString();
    }

    private static void AddParameter(StringBuilder xml, Parameter parameter) => xml.Append(
        $"""
            <parameter name="{parameter.Name}" unique="0" required="0">
              <longdesc lang="en">{SecurityElement.Escape(parameter.Description)}</longdesc>
              <shortdesc lang="en">{SecurityElement.Escape(parameter.Brief)}</shortdesc>
              <content type="string" default="{parameter.Default}"/>
            </parameter>

        """);

    private static void AddOperation(StringBuilder xml, Operation operation)
    {
        xml.Append($"    <action name=\"{operation.Name}\" timeout=\"{operation.TimeoutSeconds}s\"");
        if (operation.IntervalSeconds is { } interval)
            xml.Append($" interval=\"{interval}s\" depth=\"0\"");
        xml.Append("/>\n");
    }

    private static Operation Find(string name) => s_operations.First(operation => operation.Name == name);

    private sealed record Operation(string Name, int TimeoutSeconds, int? IntervalSeconds = null);
}

/// <summary>The result of an agent's operation: OCF Resource Agent API 1.1, and 190 of Pacemaker.</summary>
public enum ExitCode
{
    /// <summary>Success. For monitor: the resource is active on this node.</summary>
    Success = 0,

    /// <summary>The operation failed.</summary>
    Generic = 1,

    /// <summary>
    /// This node does not accept a parameter. Another one may: it can have other time zones, or a newer version.
    /// </summary>
    BadParameters = 2,

    /// <summary>The agent has no such operation.</summary>
    Unimplemented = 3,

    /// <summary>The agent does not run as root, or others than root can change one of your programs.</summary>
    Permission = 4,

    /// <summary>Required software is not installed on this node.</summary>
    NotInstalled = 5,

    /// <summary>The resource is not active on this node.</summary>
    NotRunning = 7,

    /// <summary>The resource is active, and you must act. Pacemaker says so and does not recover it.</summary>
    Degraded = 190,
}
