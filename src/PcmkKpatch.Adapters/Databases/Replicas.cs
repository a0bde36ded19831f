namespace PcmkKpatch.Databases;

/// <summary>The replicas of the cluster's databases.</summary>
internal sealed class Replicas(Func<Cib> cib, Func<CibDocument> document) : IReplicas
{
    public string? ReadParameter(string resource, string name) =>
        cib().FindPrimitive(resource)?.InheritedParameters.WithReferences.FirstOrDefault(pair => pair.Key == name)
            .Value is { Length: > 0 } value ? value : null;

    public DateTimeOffset? ReadStart(string resource, string node) =>
        OperationHistory.ReadStart(document().OpenText(), resource, node);

    public IReadOnlyList<string> Ask(ReplicaTool tool, string resource, IReadOnlyList<NodeView> replicas)
    {
        var database = new DatabaseTools(resource, name => ReadParameter(resource, name), replicas);
        var caughtUp = tool switch
        {
            ReplicaTool.PsqlOfPgsql => database.AskPgsql(),
            ReplicaTool.PsqlOfPaf => database.AskPaf(),
            ReplicaTool.Drbdsetup => database.AskDrbd(),
            ReplicaTool.Mysql => database.AskMysql(),
            ReplicaTool.RedisCli => database.AskRedis(),
            _ => database.AskSqlServer(),
        };
        return [.. caughtUp.Select(replica => replica.Name)];
    }

    public bool IsCalledBy(string program, string hook) => hook == program || Fact.IsTrue(() =>
    {
        var text = Files.ReadText(hook);
        var name = string.Join('/', program.Split('/').TakeLast(2));
        var lines = text.Split('\n').Where(line => !line.TrimStart().StartsWith('#'));
        return lines.Any(line => line.Contains(name, StringComparison.Ordinal)) || text == Files.ReadText(program);
    });
}
