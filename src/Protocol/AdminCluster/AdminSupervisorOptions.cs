namespace MeshNet.Protocol.AdminCluster;

/// <summary>Timing of the admin cluster supervisor.</summary>
public sealed record AdminSupervisorOptions
{
    /// <summary>How long the reason to found a cluster or restart must persist, since gossip may still be in flight.</summary>
    public TimeSpan Settle { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long an unchanged member list may differ from the expected one before the partition counts as split.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(2.5);

    /// <summary>Time without changes before Akka.Cluster may idle. A returning host may have been evicted meanwhile, and finds out only when it sends.</summary>
    public TimeSpan Calm { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Timeout of one join attempt, after which another host is tried.</summary>
    public TimeSpan JoinTimeout { get; init; } = TimeSpan.FromSeconds(1);
}
