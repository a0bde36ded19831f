namespace PcmkKpatch.Core.Steps;

/// <summary>One boot of this node.</summary>
/// <param name="Boot">Its id.</param>
/// <param name="At">When this was noted: while it ran, or after its crash.</param>
/// <param name="Patches">The name and the build id of each patch in force.</param>
public sealed record BootNote(string Boot, DateTimeOffset At, IReadOnlyList<(string Name, string Build)> Patches)
{
    public string Text => $"boot={CibText.Escape(Boot)} at={CibText.Of(At)} patches={CibText.Pairs(Patches)}";

    public static BootNote? Parse(string? text) => new CibWords((text ?? "").TrimEnd().Split(' ')) is var words
        && (words.Text("boot"), words.Moment("at")) is ({ } boot, { } at)
            ? new(boot, at, words.Pairs("patches"))
            : null;
}

/// <summary>What this node knows about the ends of its boots.</summary>
public interface IBootNotes
{
    /// <summary>The boot that has not been shut down in order. Null if there is none.</summary>
    BootNote? ReadOpen();

    /// <summary>An orderly shutdown deletes the note.</summary>
    void Open(BootNote note);

    /// <summary>The last boots that have ended in a crash, the oldest first.</summary>
    IReadOnlyList<BootNote> ReadCrashes();

    void WriteCrashes(IReadOnlyList<BootNote> crashes);

    /// <summary>kdump or pstore has a record of a panic that is newer than that.</summary>
    bool HasPanicSince(DateTimeOffset time);
}

/// <summary>
/// A patch may crash its node long after its probation, and would then be loaded at each boot. A power cut or a fence
/// looks like such a crash, so only the kernel's own record counts against the patch.
/// </summary>
public sealed class CrashLog(IBootNotes notes, NodePorts ports, Func<Moment> clock)
{
    /// <summary>Notes how the last boot has ended. This comes before a patch is loaded, and may be repeated.</summary>
    public void NoteLastBoot()
    {
        var crashes = notes.ReadCrashes();
        if (notes.ReadOpen() is not { } last || last.Boot == ports.Host.BootId
            || crashes.Any(crash => crash.Boot == last.Boot))
            return;
        crashes = [.. crashes.TakeLast(1), last with { At = clock().Wall }];
        if (FindRepeated(crashes) is not null && notes.HasPanicSince(last.At))
        {
            foreach (var (name, build) in last.Patches)
                ports.Probation.Quarantine(new(last.Boot, name, build));
        }

        notes.WriteCrashes(crashes);
    }

    /// <summary>Notes which patches are in force in this boot.</summary>
    public void NoteThisBoot()
    {
        NoteLastBoot();
        var kernel = ports.Kernel.Read();
        var patches = kernel.Patches.Where(one => kernel.NamesInForce.Contains(one.Name) && one.BuildId is not null);
        var note = new BootNote(ports.Host.BootId, clock().Wall, [.. patches.Select(one => (one.Name, one.BuildId!))]);
        if (notes.ReadOpen() is not { } open || open.Boot != note.Boot || !open.Patches.SequenceEqual(note.Patches))
            notes.Open(note);
    }

    /// <summary>Null unless the node has crashed twice within a day, and the second time was within the last.</summary>
    public RepeatedCrash? FindRepeated() => FindRepeated(notes.ReadCrashes());

    private RepeatedCrash? FindRepeated(IReadOnlyList<BootNote> crashes) => crashes is [.., var first, var second]
        && first.Patches.SequenceEqual(second.Patches) && (second.At - first.At).Duration() < ChangeWatch.Lasts
        && (clock().Wall - second.At).Duration() < ChangeWatch.Lasts
            ? new(first.At, second.At, [.. second.Patches.Select(patch => patch.Name)])
            : null;
}
