namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// One law of the design. It is checked by the true state of the world, not by what a port returned. A law
/// overrides the events that it needs. Each event comes before its effect.
/// </summary>
internal abstract class Law(World world)
{
    protected World World { get; } = world;

    /// <summary>Called after every port call and every event.</summary>
    public virtual void CheckWorld()
    {
    }

    /// <summary>The clock is about to jump, and nothing happens in between. Check limits of durations here.</summary>
    public virtual void TimePasses(TimeSpan until)
    {
    }

    public virtual void TickBegins(SimNode node)
    {
    }

    public virtual void Loading(SimNode node, PatchModule module)
    {
    }

    public virtual void Journalled(SimNode node, Run run)
    {
    }

    public virtual void Closing(SimNode node, Run? run)
    {
    }

    /// <summary>The program on this node changes the token.</summary>
    public virtual void TokenChanges(SimNode node, Partition partition, Token from, Token to)
    {
    }

    /// <summary>An administrator takes the token from its holder.</summary>
    public virtual void TokenTakenAway(Token token)
    {
    }

    /// <summary>
    /// An administrator overwrites the token while a run holds it, by hand or with an old CIB. The run cannot know that
    /// before it reads the token again.
    /// </summary>
    public virtual void TokenOverwritten(Token token) => TokenTakenAway(token);

    public virtual void TransientChanges(SimNode node, Partition partition, string? to, Writer by)
    {
    }

    public virtual void PermanentChanges(SimNode node, string? to, Writer by)
    {
    }

    public virtual void PoweredOff(SimNode node)
    {
    }

    public virtual void Boots(SimNode node)
    {
    }

    public virtual void WorkerKilled(SimNode node)
    {
    }

    /// <summary>The cluster starts a resource in this role, or stops it if the role is null.</summary>
    public virtual void ResourceChanges(SimNode node, string resource, string? role)
    {
    }

    public virtual void AbortRequested(SimNode node)
    {
    }

    public virtual void QuarantineCleared(SimNode node)
    {
    }

    /// <summary>
    /// The run has ended with the patch in force. If the node crashes before this time, the patch is blamed.
    /// </summary>
    public virtual void OnProbation(SimNode node, TimeSpan until)
    {
    }

    /// <summary>The patch will be loaded at boot from now on.</summary>
    public virtual void Persisted(SimNode node, PatchModule module)
    {
    }

    /// <summary>The program on this node changes the CIB.</summary>
    public virtual void WritesToCib(SimNode node)
    {
    }

    public virtual void WritesAttribute(SimNode node)
    {
    }

    /// <summary>The program reads the standby of its node.</summary>
    public virtual void ReadingStandby(SimNode node)
    {
    }

    /// <summary>The program sets or deletes the standby of its node.</summary>
    public virtual void StandbyAsked(SimNode node, bool set)
    {
    }

    /// <summary>A change of the node's standby that the program asked for reaches the CIB.</summary>
    /// <param name="node">The node.</param>
    /// <param name="run">The run that asked for it.</param>
    public virtual void StandbyLands(SimNode node, string? run)
    {
    }

    /// <summary>A run changes the attribute that says what its node is doing.</summary>
    public virtual void StatePublished(SimNode node, string state)
    {
    }

    /// <summary>kpatch.service loads the patch.</summary>
    public virtual void LoadedAtBoot(SimNode node, PatchModule module)
    {
    }

    /// <summary>The units have run that come before the cluster.</summary>
    public virtual void HasBooted(SimNode node)
    {
    }

    /// <summary>A fault has ended the program that restores the former patch at boot.</summary>
    public virtual void RestoreFailed(SimNode node)
    {
    }

    /// <summary>The program deletes a patch that would be loaded at boot.</summary>
    public virtual void DeletesPatch(SimNode node, string path)
    {
    }

    /// <summary>The node has checked itself.</summary>
    public virtual void SelfChecked(SimNode node)
    {
    }

    /// <summary>The program asks dnf for the newest patch, which may take minutes.</summary>
    public virtual void AsksForPackages(SimNode node)
    {
    }

    /// <summary>The program reboots the node.</summary>
    public virtual void Rebooting(SimNode node)
    {
    }

    /// <summary>The program stops the cluster on the node, for an update.</summary>
    public virtual void Leaving(SimNode node)
    {
    }

    /// <summary>dnf begins to change the packages of the node.</summary>
    public virtual void Installing(SimNode node, PreparedUpdate update)
    {
    }

    /// <summary>The cluster software starts on the node.</summary>
    public virtual void HookCalled(SimNode node, HookCall call)
    {
    }

    /// <summary>A bad change harms a service or the kernel there.</summary>
    public virtual void Harmed(SimNode node)
    {
    }

    public virtual void Joining(SimNode node)
    {
    }

    /// <summary>The program on this node changes the request for an update.</summary>
    public virtual void UpdateChanges(SimNode node, UpdateRequest from, UpdateRequest? to)
    {
    }

    protected void Violated(string how) => throw new LawViolatedException(GetType().Name, how, World.Trace.ToString());

    /// <summary>True if the token in the node's partition names the run in the node's journal.</summary>
    protected static bool HoldsToken(SimNode node) =>
        node.Partition is { } partition && HoldsToken(node, partition.Cib);

    protected static bool HoldsToken(SimNode node, Cib cib) =>
        cib.ParsedToken is { } token && token.IsHeldOn(node.Name)
        && (node.Disk.Journal is null || node.Disk.Journal.Id == token.Run);
}
