namespace MeshNet.Messages;

/// <summary>Everything that this node's replica knows, at one moment. Published on the event stream after each change.</summary>
/// <param name="Bindings">This engine's network ids and the mesh's networks that they stand for.</param>
/// <param name="Conflicts">Sentences about names, MACs and subnets that two hosts took at once: who lost, and what to do (R16).</param>
/// <param name="Revision">Rises with each published view of one daemon's life.</param>
public sealed record MeshView(
    ulong Revision,
    NodeId Self,
    ImmutableSortedDictionary<NodeId, NodeRecord> Nodes,
    ImmutableSortedDictionary<NetworkId, NetworkView> Networks,
    ImmutableSortedDictionary<string, NetworkId> Bindings,
    ImmutableArray<string> Conflicts)
{
    /// <summary>Since its start this daemon has had all that another host had, or is alone; before that the view may lack some.</summary>
    public bool IsSynced { get; init; } = true;

    /// <summary>The subnets that are already in use on a host, by host.</summary>
    public ImmutableSortedDictionary<NodeId, HostSubnetsRecord> Taken { get; init; } =
        ImmutableSortedDictionary<NodeId, HostSubnetsRecord>.Empty;

    /// <summary>The bridges that a host exports, by host.</summary>
    public ImmutableSortedDictionary<NodeId, ImmutableArray<ExportedBridge>> Bridges { get; init; } =
        ImmutableSortedDictionary<NodeId, ImmutableArray<ExportedBridge>>.Empty;

    /// <summary>The ports that a host has opened for services, by host.</summary>
    public ImmutableSortedDictionary<NodeId, ImmutableArray<PortRange>> Ingress { get; init; } =
        ImmutableSortedDictionary<NodeId, ImmutableArray<PortRange>>.Empty;

    /// <summary>How each host takes part in encrypted networks.</summary>
    public ImmutableSortedDictionary<NodeId, TunnelRecord> Tunnels { get; init; } = ImmutableSortedDictionary<NodeId, TunnelRecord>.Empty;

    /// <summary>What the mesh seals with now: two hosts of encrypted networks prove to each other that they have it.</summary>
    public ClusterSecret? Secret { get; init; }
}

/// <summary>One network as this replica has it. Kernel, DNS and engine follow the whole of it, never deltas (R10).</summary>
/// <param name="Closing">It is being deleted: no new endpoints; the ones that live stay until they end (R13).</param>
/// <param name="NameLoses">Another network of this name has the better claim: this one takes no new endpoints (R16).</param>
public sealed record NetworkView(
    NetworkId Id,
    NetworkRecord Record,
    NodeId Creator,
    bool Closing,
    bool NameLoses,
    SharedDictionary<EndpointId, EndpointView> Endpoints)
{
    /// <summary>Only its addresses are ours: see <see cref="NetworkTraits.IpamOnly"/>.</summary>
    public bool IsIpamOnly => Record.Traits.HasFlag(NetworkTraits.IpamOnly);

    public bool IsEncrypted => Record.Traits.HasFlag(NetworkTraits.Encrypted);

    /// <summary>What sentences call it.</summary>
    public string Title => IsIpamOnly ? $"another driver's network ({Record.Subnet})" : $"network {Record.Name} ({Record.Subnets})";

    /// <summary>The containers that refer to it, running or not, by host (R13).</summary>
    public ImmutableSortedDictionary<NodeId, NetworkUse> Uses { get; init; } = ImmutableSortedDictionary<NodeId, NetworkUse>.Empty;

    /// <summary>The multicast groups that containers listen to, by host.</summary>
    public ImmutableSortedDictionary<NodeId, ImmutableArray<MacAddress>> Listening { get; init; } =
        ImmutableSortedDictionary<NodeId, ImmutableArray<MacAddress>>.Empty;

    /// <summary>What became of a network's endpoints between two views. Null is a view without the network.</summary>
    public static IReadOnlyList<ItemChange<EndpointId, EndpointView>> EndpointChanges(NetworkView? former, NetworkView? now) =>
        ReferenceEquals(former?.Endpoints, now?.Endpoints) ? [] : (now?.Endpoints ?? EndpointView.None).ChangesSince(former?.Endpoints ?? EndpointView.None);
}

/// <summary>An endpoint as the replica has it: whose it is, and its record.</summary>
/// <param name="Owner">The node on whose host the container runs.</param>
/// <param name="Encoded">The record as it is in the log: a mesh has very many of them, and a host looks at few.</param>
public sealed record EndpointView(EndpointId Id, NodeId Owner, byte[] Encoded)
{
    public static readonly SharedDictionary<EndpointId, EndpointView> None = new(endpoint => endpoint.Id);

    public EndpointView(EndpointId id, NodeId owner, EndpointRecord record)
        : this(id, owner, record.Encode())
    {
    }

    /// <summary>Decoded anew for each who asks.</summary>
    public EndpointRecord Record
    {
        get => EndpointRecord.Decode(Encoded);
        init => Encoded = value.Encode();
    }

    /// <inheritdoc cref="EndpointRecord.Name"/>
    public string Name => EndpointRecord.NameOf(Encoded);

    /// <inheritdoc cref="EndpointRecord.Address"/>
    public uint Address => EndpointRecord.AddressOf(Encoded);

    /// <inheritdoc cref="EndpointRecord.Mac"/>
    public MacAddress Mac => EndpointRecord.MacOf(Encoded);

    /// <summary>Another endpoint of this name has the smaller stamp: this one does not answer to it (R16).</summary>
    public bool NameLoses { get; init; }

    /// <summary>Membership has declared its host dead. It keeps its address and its FDB entries, because only the daemon may be down (I2).</summary>
    public bool IsOnDeadHost { get; init; }

    /// <summary>Who has its address or its MAC, and so gets its packets; null where it has both itself.</summary>
    public Rival? Rival { get; init; }

    /// <summary>Of those that claim its address it is the one that has it (R10).</summary>
    public bool HasAddress => Rival is not { HasAddress: true };

    /// <summary>What sentences call it.</summary>
    public string Title => Name is { Length: > 0 } name ? name : Id.ToString()[..12];

    public bool Equals(EndpointView? other) =>
        other is not null && (Id, Owner, NameLoses, IsOnDeadHost, Rival) == (other.Id, other.Owner, other.NameLoses, other.IsOnDeadHost, other.Rival)
            && Encoded.AsSpan().SequenceEqual(other.Encoded);

    public override int GetHashCode() => Id.GetHashCode();
}

/// <summary>An endpoint that has what another claims too.</summary>
/// <param name="Title">What sentences call it.</param>
/// <param name="HasAddress">It has the other's address; else only the MAC (R16).</param>
public sealed record Rival(string Title, bool HasAddress);
