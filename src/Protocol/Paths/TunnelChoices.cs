namespace MeshNet.Protocol.Paths;

/// <summary>What the choice of paths wants of the WireGuard device. It becomes part of the device's plan, so that the peers have one writer.</summary>
/// <param name="Relays">The relay of each peer whose packets take one.</param>
/// <param name="Dials">The endpoint at which each peer was last dialled.</param>
/// <param name="IsRelay">This host forwards for others.</param>
public sealed record TunnelChoices(ImmutableSortedDictionary<NodeId, NodeId> Relays, ImmutableSortedDictionary<NodeId, PeerDial> Dials, bool IsRelay)
{
    public static readonly TunnelChoices None = new(ImmutableSortedDictionary<NodeId, NodeId>.Empty, ImmutableSortedDictionary<NodeId, PeerDial>.Empty, IsRelay: false);

    /// <summary>When the path in use to each peer last came up.</summary>
    public ImmutableSortedDictionary<NodeId, TimeSpan> Connected { get; init; } = ImmutableSortedDictionary<NodeId, TimeSpan>.Empty;
}
