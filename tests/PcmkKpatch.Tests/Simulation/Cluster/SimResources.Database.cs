namespace PcmkKpatch.Tests.Simulation;

/// <summary>The promotable resource "db".</summary>
internal sealed partial class SimResources
{
    /// <summary>It lets the cluster promote any replica, also one that lags.</summary>
    public const string Mysql = "ocf:heartbeat:mysql";

    /// <summary>It holds no data.</summary>
    public const string Stateful = "ocf:pacemaker:Stateful";

    public string DatabaseAgent { get; set; } = Stateful;
}
