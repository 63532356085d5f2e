namespace MeshNet.Protocol.AdminCluster;

/// <summary>The steward's constants.</summary>
public sealed record AdminSupervisorOptions
{
    /// <summary>What leads to a new cluster or a restart must have been so for this long: news of the others is still on its way.</summary>
    public TimeSpan Settle { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a member that hears nothing new may know other members than it should, before its island counts as divided.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(2.5);

    /// <summary>
    /// How long nothing must have changed before Akka.Cluster rests. A host that comes back may have been shut out meanwhile, and hears of it only when it
    /// speaks.
    /// </summary>
    public TimeSpan Calm { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a host that was asked to let this one in has, before another is asked.</summary>
    public TimeSpan JoinTimeout { get; init; } = TimeSpan.FromSeconds(1);
}
