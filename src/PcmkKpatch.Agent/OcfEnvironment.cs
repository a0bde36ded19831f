using System.Globalization;

namespace PcmkKpatch.Ocf;

/// <summary>What Pacemaker tells an agent through its environment.</summary>
internal static class OcfEnvironment
{
    /// <summary>Called by crm_resource --force-…, which is what pcs resource debug-… runs.</summary>
    public static bool IsDebugStart => Read("PCMK_service") == "crm_resource";

    /// <summary>Called by the executor of a remote or guest node. Pacemaker 2.0 to 3.0 use this name.</summary>
    public static bool IsByRemoteExecutor => Read("PCMK_service") == "pacemaker-remoted";

    /// <summary>
    /// The cluster asks whether the agent is started here: after a start, or because it lost its record of this node.
    /// Only a recurring monitor has an interval: pcmk__unpack_action_meta() in lib/pengine/pe_actions.c.
    /// </summary>
    public static bool IsProbe => Read("OCF_RESKEY_CRM_meta_interval") is null or "0";

    /// <summary>This node's name in the cluster.</summary>
    public static string Node => Read("OCF_RESKEY_CRM_meta_on_node") ?? Environment.MachineName;

    /// <summary>The id of the agent's resource, without the number of its instance. Null if it is not known.</summary>
    public static string? Resource => Read("OCF_RESOURCE_INSTANCE")?.Split(':')[0];

    /// <summary>How long the operation may take; null if Pacemaker does not say.</summary>
    public static TimeSpan? Timeout
    {
        get
        {
            var text = Read("OCF_RESKEY_CRM_meta_timeout");
            return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
                ? TimeSpan.FromMilliseconds(milliseconds)
                : null;
        }
    }

    /// <summary>Reads the parameters. If one of them is wrong, returns null and the errors.</summary>
    public static Policy? ReadPolicy(out IReadOnlyList<string> errors) => Parameters.Parse(ReadParameter, out errors);

    /// <summary>The administrator's value of a parameter; null if it is not set.</summary>
    public static string? ReadParameter(string name) => Read("OCF_RESKEY_" + name);

    private static string? Read(string name) => Environment.GetEnvironmentVariable(name);
}
