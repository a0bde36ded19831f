namespace PcmkKpatch.Tests.Simulation;

/// <summary>The port for the journal on a node's disk.</summary>
internal sealed partial class SimPorts : IJournal
{
    JournalEntry IJournal.Read() =>
        Call("Journal.Read", () => new JournalEntry(node.Disk.Journal, node.Disk.Damaged ? "damaged" : null));

    void IJournal.Write(Run run) => Call("Journal.Write", () =>
    {
        // The disk may be full. Only the space that was used before the token was taken is guaranteed.
        if (run.Phase == Phase.Acquire)
            node.Disk.JournalCapacity = Math.Max(node.Disk.JournalCapacity, run.ResourceBaseline.Count);
        node.Disk.HasRefusedJournal = run.ResourceBaseline.Count > node.Disk.JournalCapacity;
        if (node.Disk.HasRefusedJournal)
            throw new ToolFailedException("run.journal", null, "simulated: no room for so many resources");
        world.Laws.Journalled(node, run);
        node.Disk.Journal = run;
        node.Disk.Damaged = false;
    });

    void IJournal.Close(Run? run) => Call("Journal.Close", () =>
    {
        world.Laws.Closing(node, run);
        if (run is { Rehearsal: null })
        {
            node.Disk.KeepEnded(run);
        }
        else if (run is not null && RehearsalNotes.IsCompleted(run))
        {
            node.Disk.Rehearsed = RehearsalNotes.Keep(node.Disk.Rehearsed, run);
        }

        node.Disk.Journal = null;
        node.Disk.JournalCapacity = 0;
        node.Disk.Damaged = false;
    });

    void IJournal.Keep(Run ended) => Call("Journal.Keep", () => node.Disk.KeepEnded(ended));

    Run? IJournal.ReadLast() => Call("Journal.ReadLast", () => node.Disk.Last);

    string? IJournal.FindUnreadable() => Call("Journal.FindUnreadable", () => node.Disk.Unknown);

    IReadOnlyList<Run> IJournal.ReadRehearsals() => Call("Journal.ReadRehearsals", () => node.Disk.Rehearsed);
}
