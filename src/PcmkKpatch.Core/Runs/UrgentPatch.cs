namespace PcmkKpatch.Core.Runs;

/// <summary>The patch that you have told not to wait for a window.</summary>
/// <param name="Build">Its build id.</param>
/// <param name="Until">A node that returns after this waits again, because you no longer expect a failover.</param>
public sealed record UrgentPatch(string Build, DateTimeOffset Until)
{
    public static readonly TimeSpan Lasts = TimeSpan.FromDays(1);

    /// <summary>The exact text in the CIB.</summary>
    public string Text => $"urgent v1 build={CibText.Escape(Build)} until={CibText.Of(Until)}";

    /// <summary>Null for any other text.</summary>
    public static UrgentPatch? Parse(string? text)
    {
        var words = new CibWords((text ?? "").Split(' '));
        var urgent = new UrgentPatch(words.Text("build") ?? "", words.Moment("until") ?? default);
        return urgent.Text == text ? urgent : null;
    }

    public bool Covers(PatchModule patch, DateTimeOffset now) => patch.IsBuild(Build) && now < Until;
}
