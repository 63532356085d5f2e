namespace MeshNet.Protocol.Ownership;

/// <summary>The lifecycle of an address that this host owns (R4): free → reserved → bound → held → free.</summary>
public enum AddressPhase : byte
{
    /// <summary>Docker has asked for it and not yet made an endpoint of it.</summary>
    Reserved = 1,

    /// <summary>An endpoint has it.</summary>
    Bound = 2,

    /// <summary>Recently released, so reused last.</summary>
    Held = 3,

    /// <summary>Kept for the container that had it: another gets it only when no host has a free one.</summary>
    Kept = 4,
}

/// <param name="Endpoint">The endpoint that it is bound to.</param>
/// <param name="Until">When a reservation lapses or a hold ends.</param>
/// <param name="Container">The engine's id of the container that has it or had it last; empty where that is not known.</param>
/// <param name="ByLabel">That container is attached by its label.</param>
public sealed record AddressState(AddressPhase Phase, EndpointId Endpoint, TimeSpan Until, string Container = "", bool ByLabel = false)
{
    /// <summary>That container's name when it stopped, or when the address was reserved; empty if unknown.</summary>
    public string Name { get; init; } = "";

    /// <summary>When the hold began. It is not stored, and so is zero for a hold from before this start.</summary>
    public TimeSpan ReleasedAt { get; init; }
}
