namespace MeshNet.Protocol.AdminCluster;

/// <summary>Timing of the admin cluster supervisor. The defaults are those of a small mesh, and <see cref="For"/> gives those of a larger one.</summary>
public sealed record AdminSupervisorOptions
{
    /// <summary>Beyond a small mesh, so many more hosts add one <see cref="GossipInterval"/>.</summary>
    private const double HostsPerStep = 8;

    private const double StepsMax = 59;

    /// <summary>Gossip rounds in which a change reaches all members of a large cluster, with a wide margin.</summary>
    private const int SpreadRounds = 30;

    /// <summary>How long the reason to found a cluster or restart must persist, since gossip may still be in flight.</summary>
    public TimeSpan Settle { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long an unchanged member list may differ from the expected one before the partition counts as split.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(2.5);

    /// <summary>Time without changes before Akka.Cluster may idle. A returning host may have been evicted meanwhile, and finds out only when it sends.</summary>
    public TimeSpan Calm { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Timeout of one join attempt, after which another host is tried.</summary>
    public TimeSpan JoinTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a dead host stays a member if nobody waits to join. A downed one must restart its admin system, even if it was only slow.</summary>
    public TimeSpan DownGrace { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The period of Akka.Cluster's gossip and leader actions while it converges. It cannot be shorter than admin.conf sets it.</summary>
    public TimeSpan GossipInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Their period in a calm cluster, and during a hold-down. A round costs 1.6 kB even in a pair. The link heartbeat
    /// is slowed down too, and every version closes a link that was silent for ten minutes (admin.conf).
    /// </summary>
    public TimeSpan IdleInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long the supervisor does nothing after a host came or went, or after it was woken late itself. Zero in a small mesh.</summary>
    public TimeSpan HoldDown { get; init; }

    /// <summary>
    /// Akka.Cluster's gossip carries the whole member list, and each announcement goes to every host. Times that grow with the mesh keep a host's load the same.
    /// </summary>
    public AdminSupervisorOptions For(int hosts)
    {
        double steps = Math.Clamp((hosts - SmallMesh.MembersMax) / HostsPerStep, 0, StepsMax);
        return this with
        {
            Settle = Settle * (1 + steps),
            Timeout = Timeout + (GossipInterval * SpreadRounds * steps),
            Calm = Calm + (Settle * steps),
            JoinTimeout = JoinTimeout * (1 + steps),
            GossipInterval = GossipInterval * (1 + steps),
            HoldDown = Settle * steps,
        };
    }
}
