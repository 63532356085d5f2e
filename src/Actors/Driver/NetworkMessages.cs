namespace MeshNet.Actors.Driver;

/// <summary>A network actor's state, pushed to the driver after each step so that a status request never waits.</summary>
/// <param name="Plan">Null while there is none; <paramref name="Error"/> says why.</param>
/// <param name="Notes">What is being done for endpoints whose veth is missing.</param>
internal sealed record NetworkSnapshot(
    NetworkId Network,
    NetworkPlan? Plan,
    string Error,
    ImmutableArray<KernelFault> Faults,
    ImmutableSortedSet<string> UnknownPorts,
    ImmutableSortedDictionary<EndpointId, string> Notes,
    DriverCounters Counters,
    string LastRepair)
{
    /// <summary>The MACs of the multicast groups that local containers have joined.</summary>
    public ImmutableArray<MacAddress> Groups { get; init; } = [];

    /// <summary>Why the eBPF fast path is off; empty if it is on.</summary>
    public string FastPathError { get; init; } = "";
}

/// <summary>From a network's actor: nothing is left. <paramref name="Requests"/> lets the driver detect requests in flight.</summary>
internal sealed record NetworkIdle(NetworkId Network, long Requests);

/// <summary>To a network's actor: run a full reconcile.</summary>
/// <param name="IsPeriodic">A periodic resync. The age of leftover links is counted in these.</param>
internal sealed record ResyncOverlay(bool IsPeriodic);

/// <summary>From the kernel: one of the network's links or entries was deleted or moved, possibly by the driver itself, or a container's multicast groups changed.</summary>
internal sealed record ObjectsDeleted(NetworkId Network);

/// <summary>The process of a container whose MTU differs from the overlay's.</summary>
/// <param name="ProcessId">Null if it is not running or unknown; the next resync retries.</param>
internal sealed record MisconfiguredFound(EndpointId Endpoint, int? ProcessId);

/// <summary>The process of a container whose veth is missing, or why it was not found.</summary>
/// <param name="ProcessId">Null when it does not run.</param>
internal sealed record SandboxFound(EndpointId Endpoint, int? ProcessId, string Reason);
