namespace PcmkKpatch.Databases;

/// <summary>The replicas of the cluster's databases.</summary>
internal sealed class Replicas(Func<Cib> cib, Func<CibDocument> document) : IReplicas
{
    public string? ReadParameter(string resource, string name) =>
        cib().FindPrimitive(resource)?.InheritedParameters.WithReferences.FirstOrDefault(pair => pair.Key == name)
            .Value is { Length: > 0 } value ? value : null;

    public DateTimeOffset? ReadStart(string resource, string node) =>
        OperationHistory.ReadStart(document().OpenText(), resource, node);

    public IReadOnlyList<ReplicaState> Ask(ReplicaTool tool, string resource, IReadOnlyList<NodeView> replicas) =>
        [.. Open(tool, resource).Ask(replicas)];

    public CommitRule ReadCommitRule(ReplicaTool tool, string resource, bool isPrimary) =>
        Open(tool, resource).ReadCommitRule(isPrimary);

    // drbdsetup would load the kernel's module. So it only runs if that is loaded, or if the cluster uses it.
    public IReadOnlyList<DrbdResource> ReadDrbd()
    {
        static bool UsesDrbd(CibResource resource) => resource.Agent.StartsWith("ocf:linbit:", StringComparison.Ordinal)
            || resource.InheritedParameters.WithReferences
                .Any(pair => pair.Value.StartsWith("/dev/drbd", StringComparison.Ordinal));
        var mayRun = File.Exists("/proc/drbd")
            || (Tool.Find(Drbdsetup.Name) is not null && cib().Primitives.Any(UsesDrbd));
        return mayRun ? Drbdsetup.ReadAll() : [];
    }

    public bool IsCalledBy(string program, string hook) => hook == program || Fact.IsTrue(() =>
    {
        var text = Files.ReadText(hook);
        var name = string.Join('/', program.Split('/').TakeLast(2));
        var lines = text.Split('\n').Where(line => !line.TrimStart().StartsWith('#'));
        return lines.Any(line => line.Contains(name, StringComparison.Ordinal)) || text == Files.ReadText(program);
    });

    private DatabaseTool Open(ReplicaTool tool, string resource)
    {
        string? Read(string name) => ReadParameter(resource, name);
        return tool switch
        {
            ReplicaTool.PsqlOfPgsql => new Psql(Read, isPaf: false),
            ReplicaTool.PsqlOfPaf => new Psql(Read, isPaf: true),
            ReplicaTool.Drbdsetup => new Drbdsetup(resource, Read),
            ReplicaTool.Mysql => new MysqlClient(resource, Read),
            ReplicaTool.RedisCli => new RedisCli(Read),
            _ => new Sqlcmd(Read),
        };
    }
}
