namespace MeshNet.Messages;

/// <summary>Answer: the current <see cref="MeshView"/>.</summary>
public sealed record GetMeshView : IMeshRequest
{
    public static readonly GetMeshView Instance = new();
}

/// <summary>Who owns which part of a network's subnet, or of the automatic pool. Answer: <see cref="AddressSpaceReport"/>.</summary>
/// <param name="NetworkName">A network, or empty for the automatic pool.</param>
public sealed record GetAddressSpace(string NetworkName) : IMeshRequest;

/// <summary>A space and its blocks in the order of their addresses.</summary>
public sealed record AddressSpaceReport(string Space, Block Root, ImmutableArray<OwnedBlock> Blocks)
{
    /// <summary>The IPv6 subnet, if the blocks are offsets into one.</summary>
    public Ipv6Subnet? Ipv6 { get; init; }
}

/// <param name="Used">How many units of the block are in use or recently released, as far as this node's replica knows.</param>
/// <param name="RecentlyReleased">How many of them were recently released and are reused last.</param>
public sealed record OwnedBlock(Block Block, NodeId Owner, string OwnerName, ulong Version, ulong Used, ulong RecentlyReleased)
{
    /// <summary>Its reserved addresses, each with its purpose: <c>10.50.0.1 gateway</c>.</summary>
    public ImmutableArray<string> Reserved { get; init; } = [];
}

/// <summary>Answer: <see cref="EpochReport"/>.</summary>
public sealed record GetEpoch : IMeshRequest
{
    public static readonly GetEpoch Instance = new();
}

/// <summary>The current epoch, for <c>meshnet node ls</c>.</summary>
/// <param name="Number">0 while this node has not heard of any.</param>
public sealed record EpochReport(
    ulong Number, ImmutableSortedSet<NodeId> Voters, ImmutableArray<RemovalReport> Removals)
{
    /// <summary>A removed host may be told so without ever getting the epoch that has its removal.</summary>
    public bool IsSelfRemoved { get; init; }

    /// <summary>The hosts that are locked out, but whose removal no majority has decided yet.</summary>
    public ImmutableArray<NodeId> Undecided { get; init; } = [];

    /// <summary>A majority has decided the host's removal. Membership may still list it, as dead.</summary>
    public bool IsRemoved(NodeId host) => Removals.Any(removal => removal.Node == host);
}

/// <summary>The progress of a removal.</summary>
/// <param name="Successor">The name of the host that takes the blocks and networks over, or has done so.</param>
/// <param name="Settled">The successor has taken them.</param>
/// <param name="WaitsFor">What is missing until then, each as a phrase.</param>
public sealed record RemovalReport(NodeId Node, string Name, ulong Epoch, string By, string Successor, bool Settled, ImmutableArray<string> WaitsFor);
