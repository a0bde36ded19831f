namespace PcmkKpatch.Pacemaker;

/// <summary>
/// The agent's entry under "Failed Resource Actions" for this node. Pacemaker makes it when a monitor or a probe
/// answers "degraded", and never removes it by itself. Both changes also set the cluster property last-lrm-refresh, so
/// they go through <see cref="CibWriter"/>.
/// </summary>
internal static class FailedAction
{
    public static bool Exists => File.Exists(Paths.Degraded);

    public static void Note() => Files.Write(Paths.Degraded, "");

    /// <summary>Has the cluster probe the agent on this node.</summary>
    /// <exception cref="ToolFailedException">It has failed, or this node must not write.</exception>
    public static void Probe(string resource) => Run("--refresh", resource);

    /// <summary>Removes the entry. The cluster then probes the agent, but does not restart it.</summary>
    /// <exception cref="ToolFailedException">It has failed, or this node must not write.</exception>
    public static void CleanUp(string resource)
    {
        Run("--cleanup", resource);
        File.Delete(Paths.Degraded);
    }

    private static void Run(string what, string resource) =>
        CibWriter.DeleteHistory(what, $"--resource={resource}", $"--node={CrmNode.LocalName()}");
}
