namespace MeshNet.Actors.GatewayBridge;

/// <summary>Settings of the gateway bridges.</summary>
public sealed record GatewaySettings
{
    /// <summary>The resync interval of bridges and rules, which bounds how long drift lasts.</summary>
    public TimeSpan ReconcileInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long our bridge stays after its last container: making it again delays a start by some 10 ms.</summary>
    public TimeSpan Linger { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The first retry delay after a failure. It doubles up to <see cref="RetryDelayMax"/>.</summary>
    public TimeSpan RetryDelayMin { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Also bounds how long a restarted engine waits for its gateway bridge.</summary>
    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Where automatic subnets come from: no gateway bridge may be in it, unless Docker's address pools are.</summary>
    public Block AutomaticPool { get; init; } = new(10u << 24, 8);

    /// <summary>The configured subnet of Docker's gateway bridge; null to choose one.</summary>
    public Block? EngineSubnet { get; init; }

    /// <summary>The IPv6 subnet of Docker's gateway bridge; null for IPv4-only egress.</summary>
    public Ipv6Subnet? EngineIpv6Subnet { get; init; }

    /// <summary>The configured subnet of MeshNet's bridge, used when it is next created; null to choose one.</summary>
    public Block? OwnSubnet { get; init; }

    /// <summary>The IPv6 subnet of MeshNet's bridge; null for IPv4-only egress.</summary>
    public Ipv6Subnet? OwnIpv6Subnet { get; init; }

    internal ReconcilerOptions Reconciler => new(RepairCounters.Gateway, ReconcileInterval) { Retry = new(RetryDelayMin, RetryDelayMax), FollowsFirewall = true };
}
