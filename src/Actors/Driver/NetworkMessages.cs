namespace MeshNet.Actors.Driver;

/// <summary>What a network's actor knows of its kernel objects, told to the driver after each step, so a status need not wait.</summary>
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
    /// <summary>The MACs of the multicast groups that containers here listen to.</summary>
    public ImmutableArray<MacAddress> Groups { get; init; } = [];

    /// <summary>Why all packets take the overlay's bridge; empty when they need not.</summary>
    public string FastPathError { get; init; } = "";
}

/// <summary>From a network's actor: nothing is left here. <paramref name="Requests"/> shows the driver what is still on its way.</summary>
internal sealed record NetworkIdle(NetworkId Network, long Requests);

/// <summary>To a network's actor: compare the whole plan with the whole kernel.</summary>
/// <param name="IsPeriodic">It is a regular look: the age of left-over links is counted in these.</param>
internal sealed record NetworkLook(bool IsPeriodic);

/// <summary>
/// From the kernel: a link of the network, or an entry that it has to have, was deleted or is not where it belongs, perhaps by ourselves; or a
/// container listens to other multicast groups.
/// </summary>
internal sealed record ObjectsDeleted(NetworkId Network);

/// <summary>Where the container of an endpoint runs that sends more, or less, than the overlay carries now.</summary>
/// <param name="ProcessId">Null when it does not run, or that is not known: the next look asks again.</param>
internal sealed record MisconfiguredFound(EndpointId Endpoint, int? ProcessId);

/// <summary>Where the container of an endpoint runs whose veth is missing, or why that is not known.</summary>
/// <param name="ProcessId">Null when it does not run.</param>
internal sealed record SandboxFound(EndpointId Endpoint, int? ProcessId, string Reason);
