using System.Text;

namespace PcmkKpatch.Updates;

/// <summary>
/// The units that systemd stops together with the cluster, such as dlm and corosync-notifyd. It does not start them
/// again with the cluster, so a file has those that ran.
/// </summary>
internal static class DependentUnits
{
    private const string Note = Paths.Updates + "/stopped.units";

    // A stop is passed on along these dependencies: see systemd.unit(5). systemctl omits one that it does not know.
    private static readonly string[] s_links =
        ["RequiredBy", "RequisiteOf", "BoundBy", "ConsistsOf", "PropagatesStopTo"];

    /// <summary>Notes what runs now, and would stop with these units.</summary>
    public static void NoteRunning(IReadOnlyList<string> units)
    {
        var seen = units.ToHashSet(StringComparer.Ordinal);
        var running = new List<string>();
        for (var next = units; next.Count > 0;)
        {
            var found = Show(next, ["ActiveState", .. s_links]);
            running.AddRange(found.Where(IsRunning).SelectMany(unit => unit["Id"]));
            next = [.. found.SelectMany(unit => s_links.SelectMany(link => unit[link])).Where(seen.Add)];
        }

        RootOnly.CreateFolder(Paths.Updates);
        Files.WriteDurably(Note, Encoding.UTF8.GetBytes(string.Join('\n', running.Except(units))));
    }

    /// <summary>The noted units that can be started. sbd refuses that, and an update may remove a unit.</summary>
    public static IReadOnlyList<string> ReadNoted()
    {
        var noted = Files.ReadIfThere(Note, Files.ReadSmall)?.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (noted is null or [])
            return [];
        var units = Show(noted, ["LoadState", "CanStart"]);
        return [.. units.Where(CanStart).SelectMany(unit => unit["Id"])];
    }

    public static void Forget() => Files.Delete(Note);

    private static bool IsRunning(ILookup<string, string> unit) =>
        unit["ActiveState"].Any(state => state is "active" or "activating" or "reloading");

    private static bool CanStart(ILookup<string, string> unit) =>
        unit["LoadState"].Contains("loaded") && unit["CanStart"].Contains("yes");

    // The words of each property, for each unit. An empty line separates the units.
    private static List<ILookup<string, string>> Show(IReadOnlyList<string> units, string[] properties)
    {
        var output = Tool.Run("systemctl", ["show", $"--property=Id,{string.Join(',', properties)}", "--", .. units]);
        return [.. output.Split("\n\n").Select(Parse)];
    }

    private static ILookup<string, string> Parse(string unit) => (
        from line in unit.Split('\n')
        let pair = line.Split('=', 2)
        from word in pair[^1].Split(' ', StringSplitOptions.RemoveEmptyEntries)
        select (Name: pair[0], Word: Unquote(word))).ToLookup(one => one.Name, one => one.Word, StringComparer.Ordinal);

    // In a list, systemctl quotes a name with a backslash as a shell would: "mnt-a\\x2db.mount".
    private static string Unquote(string word) =>
        word is ['"', .. var name, '"'] ? name.Replace(@"\\", @"\", StringComparison.Ordinal) : word;
}
