namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>All laws except the last one, <see cref="Ending"/>.</summary>
internal sealed class LawBook(World world)
{
    private readonly WorldMarks _marks = new(world);
    private Transcript? _transcript;
    private readonly Law[] _laws = world.Options.IsClusterInFile ? [] :
    [
        new OneNodeAtATime(world),
        new StandbyHasToken(world),
        new StandbyIsConfigured(world),
        new DrainedBeforeLoad(world),
        new CompleteCluster(world),
        new AdministratorsStandby(world),
        new OnlyMembersWrite(world),
        new BansEnd(world),
        new NoSecondLoad(world),
        new OneNodeOnly(world),
        new ReportSaysEnough(world),
        new NoLessProtected(world),
        new FailureHalts(world),
        new BlameIsTrue(world),
        new UnhealthyNodeStaysDrained(world),
        new PatchedIsRead(world),
        new PersistedIsVerified(world),
        new RebootIsConfigured(world),
        new RehearsalChangesNothing(world),
        new NoFenceByLockspace(world),
        new StorageIsBack(world),
        new NoServiceDown(world),
        new NoDelayedServices(world),
        new UpdatedOutside(world),
        new HookIsBalanced(world),
        new NoSecretLeaves(world),
        new NoDataLost(world),
        new NoStalePrimary(world),
    ];

    public void CheckWorld()
    {
        foreach (var law in _laws)
            law.CheckWorld();
    }

    public void TimePasses(TimeSpan until)
    {
        foreach (var law in _laws)
            law.TimePasses(until);
    }

    /// <summary>How often things happened in this world.</summary>
    public IReadOnlyDictionary<string, int> Marks => _marks.Marks;

    public void Mark(string mark) => _marks.Mark(mark);

    /// <summary>Records everything that happens from now on.</summary>
    public Transcript StartTranscript() => _transcript = new Transcript(world);

    public void TickBegins(SimNode node) => Each(law => law.TickBegins(node));

    public void Loading(SimNode node, PatchModule module) => Each(law => law.Loading(node, module));

    public void Journalled(SimNode node, Run run) => Each(law => law.Journalled(node, run));

    public void Closing(SimNode node, Run? run) => Each(law => law.Closing(node, run));

    public void TokenChanges(SimNode node, Partition partition, Token to)
    {
        Each(law => law.TokenChanges(node, partition, partition.Cib.ParsedToken, to));
    }

    public void TokenTakenAway(Token token) => Each(law => law.TokenTakenAway(token));

    public void TokenOverwritten(Token token) => Each(law => law.TokenOverwritten(token));

    public void TransientChanges(SimNode node, Partition partition, string? to, Writer by) =>
        Each(law => law.TransientChanges(node, partition, to, by));

    public void WritesToCib(SimNode node) => Each(law => law.WritesToCib(node));

    public void WritesAttribute(SimNode node) => Each(law => law.WritesAttribute(node));

    public void ReadingStandby(SimNode node) => Each(law => law.ReadingStandby(node));

    public void HookCalled(SimNode node, HookCall call) => Each(law => law.HookCalled(node, call));

    public void StandbyAsked(SimNode node, bool set) => Each(law => law.StandbyAsked(node, set));

    public void PermanentChanges(SimNode node, string? to, Writer by) =>
        Each(law => law.PermanentChanges(node, to, by));

    public void Harmed(SimNode node) => Each(law => law.Harmed(node));

    public void PoweredOff(SimNode node) => Each(law => law.PoweredOff(node));

    public void Boots(SimNode node) => Each(law => law.Boots(node));

    public void WorkerKilled(SimNode node) => Each(law => law.WorkerKilled(node));

    public void ResourceChanges(SimNode node, string resource, string? role) =>
        Each(law => law.ResourceChanges(node, resource, role));

    public void AbortRequested(SimNode node) => Each(law => law.AbortRequested(node));

    public void QuarantineCleared(SimNode node) => Each(law => law.QuarantineCleared(node));

    public void OnProbation(SimNode node, TimeSpan until) => Each(law => law.OnProbation(node, until));

    public void Persisted(SimNode node, PatchModule module) => Each(law => law.Persisted(node, module));

    public void StandbyLands(SimNode node, string? run) => Each(law => law.StandbyLands(node, run));

    public void StatePublished(SimNode node, string state) => Each(law => law.StatePublished(node, state));

    public void LoadedAtBoot(SimNode node, PatchModule module) => Each(law => law.LoadedAtBoot(node, module));

    public void HasBooted(SimNode node) => Each(law => law.HasBooted(node));

    public void RestoreFailed(SimNode node) => Each(law => law.RestoreFailed(node));

    public void DeletesPatch(SimNode node, string path) => Each(law => law.DeletesPatch(node, path));

    public void SelfChecked(SimNode node) => Each(law => law.SelfChecked(node));

    public void RehearsalRequested(RehearsalRequest? request) => _transcript?.RehearsalRequested(request);

    public void AsksForPackages(SimNode node) => Each(law => law.AsksForPackages(node));

    public void Rebooting(SimNode node) => Each(law => law.Rebooting(node));

    public void Leaving(SimNode node) => Each(law => law.Leaving(node));

    public void Installing(SimNode node, PreparedUpdate update) => Each(law => law.Installing(node, update));

    public void Joining(SimNode node) => Each(law => law.Joining(node));

    public void UpdateChanges(SimNode node, UpdateRequest from, UpdateRequest? to) =>
        Each(law => law.UpdateChanges(node, from, to));

    private void Each(Action<Law> tell)
    {
        foreach (var law in _laws)
            tell(law);
        tell(_marks);
        if (_transcript is not null)
            tell(_transcript);
    }
}
