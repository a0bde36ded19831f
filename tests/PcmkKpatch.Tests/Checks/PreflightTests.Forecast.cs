using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed partial class PreflightTests
{
    /// <summary>
    /// Answers with what a test sets, by default that everything is fine. The tool of one call, or of all ("*"), can
    /// fail.
    /// </summary>
    private sealed record FakeForecast : IImpactForecast
    {
        public IReplicas Replicas => throw new NotSupportedException();

        public string Failing { get; init; } = "";

        public List<string> Asked { get; init; } = [];

        public FencingView Fenced { get; init; } =
            new()
            {
                Node = "a",
                Enabled = true,
                Devices = [new("ipmi", CanFence: true, Works: true)],
                Watchdog = false,
                History = [],
            };

        public VotesView Counted { get; init; } = new() { Total = 3, Quorum = 2, Own = 1 };

        public Forecast Drained { get; init; } = s_moves;

        public Forecast Lost { get; init; } = s_moves;

        public IReadOnlyList<MoveConstraint> Left { get; init; } = [];

        public IReadOnlyList<FailCount> Failed { get; init; } = [];

        public IReadOnlyList<CloneOrder> Orders { get; init; } = [];

        public FencingView Fencing(string node) => Answer(nameof(Fencing), Fenced, node);

        public VotesView Votes() => Answer(nameof(Votes), Counted);

        public IEnumerable<Forecast> DrainEach(IEnumerable<string> nodes) => nodes.Select(Drain);

        public Forecast Drain(string node) => Answer(nameof(Drain), Drained, $"drain of {node}");

        public MoveTimes MoveTimes(string node) => new(default, default);

        public Forecast Loss(string node) => Answer(nameof(Loss), Lost, node);

        public ClusterConfig Config() => Answer(nameof(Config), Views.Config);

        public IReadOnlyList<MoveConstraint> MoveConstraints() => Answer(nameof(MoveConstraints), Left);

        public IReadOnlyList<CloneOrder> CloneOrders() => Answer(nameof(CloneOrders), Orders);

        public ReturnForecast Return(string node, IReadOnlyDictionary<string, string> attributes) =>
            throw new AssertionException("no gate asks for this");

        public IReadOnlyList<StorageResource> StorageResources() =>
            Answer<IReadOnlyList<StorageResource>>(nameof(StorageResources), []);

        public Outlook Outlook(string node) => new([], []);

        public IReadOnlyList<FailCount> FailCounts() => Answer(nameof(FailCounts), Failed);

        public IReadOnlyList<string> InterruptedByReturn(string node) => [];

        public IReadOnlyList<LastFailure> LastFailures() => [];

        public MonitorSettings Monitor(string resource) => throw new NotSupportedException();

        public LossTimes LossTimes(string node) => throw new AssertionException(nameof(LossTimes));

        private T Answer<T>(string call, T answer, string? node = null)
        {
            if (node is not null)
                Asked.Add(node);
            return Failing == call || Failing == "*" ? throw new ToolFailedException("crm_mon", 102, "sorry") : answer;
        }
    }
}
