namespace PcmkKpatch.Core.Ports;

public interface ICluster
{
    /// <param name="asksDc">
    /// Also ask the DC whether it is idle. It logs each question, so a node that may wait for days does not ask.
    /// </param>
    ClusterView Read(bool asksDc = true);

    /// <summary>The standby attributes of this node.</summary>
    Standby ReadStandby();

    /// <summary>Puts this node in our standby. Read it back to see whether it worked.</summary>
    void SetStandby();

    /// <summary>Ends the permanent standby of this node. The caller has made sure that it is ours.</summary>
    void ClearStandby();

    /// <summary>
    /// Makes the cluster's CIB newer than the one that this node will have after a reboot or a crash. A later change
    /// of the configuration undoes that, unless the node has left by then.
    /// </summary>
    void BumpCibVersion();

    /// <summary>How long each resource was down that has moved to another node since then.</summary>
    IReadOnlyList<Downtime> ReadDowntimes(DateTimeOffset since);
}

/// <summary>The one token of the cluster. The node that has it may change itself.</summary>
public interface ITokenStore
{
    /// <summary>Null if there is none. Then no rollout is allowed.</summary>
    Token? Read();

    /// <summary>Replaces the token in one atomic step. Null stands for no token.</summary>
    /// <returns>
    /// False if the cluster had another token than <paramref name="from"/>. Then nothing was changed.
    /// </returns>
    bool Swap(Token? from, Token? to);

    /// <summary>
    /// The same at the end of a run. It also publishes the run, unless it is a rehearsal, in the same change: the DC
    /// sleeps for a second after each one.
    /// </summary>
    bool Release(Token? from, Token? to, Run ended) => Swap(from, to);
}

public interface IHoldStore
{
    HoldsView ReadAll();

    /// <summary>
    /// The build ids that were quarantined when this node last saw the cluster. This also works at boot, and does not
    /// throw.
    /// </summary>
    IReadOnlyCollection<string> ReadLastKnownQuarantines();

    /// <summary>Quarantines a patch that has crashed another node, unless that crash is known already.</summary>
    void Quarantine(Quarantine quarantine);
}

public interface IRehearsalStore
{
    /// <summary>The requested rehearsal. Null if there is none.</summary>
    RehearsalRequest? Read();
}

/// <summary>Predicts the effect of draining or losing a node, and what else matters for that.</summary>
public interface IImpactForecast
{
    IReplicas Replicas { get; }

    /// <summary>How that node would be fenced, and which nodes were fenced recently.</summary>
    FencingView Fencing(string node);

    /// <summary>The votes in the membership of this node.</summary>
    VotesView Votes();

    /// <summary>Starts to predict the drain and the loss of that node. Does not wait, and does not throw.</summary>
    void Prepare(string node) { }

    Forecast Drain(string node);

    /// <summary>
    /// The effect of draining each of these nodes alone, one after the other. It ends early if the simulations take
    /// too long together, and is empty if there is no time for two nodes.
    /// </summary>
    IEnumerable<Forecast> DrainEach(IEnumerable<string> nodes);

    Forecast Loss(string node);

    MoveTimes MoveTimes(string node);

    /// <summary>What the scheduler plans now, and what it would plan if that node was not in standby.</summary>
    /// <param name="node">The drained node.</param>
    /// <param name="attributes">
    /// The attributes that it had before its drain. Agents delete them when they stop, for example promotion scores,
    /// and set them again after their start. Without them, the scheduler would only plan the first step.
    /// </param>
    ReturnForecast Return(string node, IReadOnlyDictionary<string, string> attributes);

    /// <summary>Reads the CIB again, and asks the scheduler. So only call it if a service is down.</summary>
    /// <param name="node">This node.</param>
    Outlook Outlook(string node);

    /// <summary>The services that move if that node is drained, returns, and its replicas have caught up.</summary>
    IReadOnlyList<string> InterruptedByReturn(string node);

    /// <summary>How this agent, and what it depends on, is configured in the CIB.</summary>
    ClusterConfig Config();

    /// <summary>The constraints that "pcs resource move" and "ban" left behind.</summary>
    IReadOnlyList<MoveConstraint> MoveConstraints();

    /// <summary>The clones that restart on all nodes when another clone starts on one of them.</summary>
    IReadOnlyList<CloneOrder> CloneOrders();

    IReadOnlyList<FailCount> FailCounts();

    IReadOnlyList<LastFailure> LastFailures();

    MonitorSettings Monitor(string resource);

    /// <summary>The resources that lock storage together with other nodes.</summary>
    IReadOnlyList<StorageResource> StorageResources();

    /// <summary>How long it takes until the cluster has removed that node after a crash. Does not throw.</summary>
    LossTimes LossTimes(string node);
}
