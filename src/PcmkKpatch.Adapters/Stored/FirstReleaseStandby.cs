using PcmkKpatch.Core.Stored;

namespace PcmkKpatch.Stored;

/// <summary>The transient attributes with which the first release has drained this node.</summary>
internal static class FirstReleaseStandby
{
    /// <summary>Adds them to the standby that was read. After the next boot, this starts no tool any more.</summary>
    public static Standby AddTo(Standby stored, string node) =>
        FirstReleaseFiles.MayHaveMarks ? Read(stored, node).AsStandby() : stored;

    /// <summary>Deletes them, and no other attribute.</summary>
    /// <returns>False if there was none.</returns>
    public static bool Clear(string node)
    {
        List<string> names = FirstReleaseFiles.MayHaveMarks ? [.. Read(CibAdmin.QueryStandby(node), node).Names] : [];
        foreach (var name in names)
            CibWriter.Run("crm_attribute", ["--node", node, "--lifetime", "reboot", "--name", name, "--delete"]);
        return names.Count > 0;
    }

    private static FirstReleaseMarks Read(Standby stored, string node)
    {
        const string Health = $"nvpair[@name='{FirstReleaseMarks.HealthAttribute}' and @value!='']";
        return new(stored, CibAdmin.Has($"/cib/status/node_state[@uname=\"{node}\"]/transient_attributes/*/{Health}"));
    }
}
