namespace MeshNet.Messages;

/// <summary>A snapshot of this node's replica. Published on the event stream after each change.</summary>
/// <param name="Bindings">This engine's network ids and the mesh's networks that they are bound to.</param>
/// <param name="Conflicts">Names, MACs and subnets that two hosts claimed concurrently: which lost, and the remedy (R16).</param>
/// <param name="Revision">Rises with each view published since the daemon started.</param>
public sealed record MeshView(
    ulong Revision,
    NodeId Self,
    ImmutableSortedDictionary<NodeId, NodeRecord> Nodes,
    ImmutableSortedDictionary<NetworkId, NetworkView> Networks,
    ImmutableSortedDictionary<string, NetworkId> Bindings,
    ImmutableArray<Problem> Conflicts)
{
    public static readonly ImmutableSortedDictionary<string, ServiceChoice> NoChoices =
        ImmutableSortedDictionary.Create<string, ServiceChoice>(NameComparer.Instance);

    /// <summary>The operator's choices, by service. The same instance until one changes.</summary>
    public ImmutableSortedDictionary<string, ServiceChoice> Choices { get; init; } = NoChoices;

    /// <summary>Since startup this daemon has fully synced with a peer, or it has none. Until then the view may be incomplete.</summary>
    public bool IsSynced { get; init; } = true;

    /// <summary>
    /// A host was locked out or removed while the view is not synced, and its kernel entries must go.
    /// </summary>
    public bool HasUnsyncedLockout { get; init; }

    /// <summary>
    /// Kernel entries that the view lacks stay, because a crash may have lost their records.
    /// </summary>
    public bool KeepsUnknown => !IsSynced && !HasUnsyncedLockout;

    public RejoinStage Rejoin { get; init; }

    /// <summary>This host has just taken its id in a rejoin, and its daemon has not restarted since.</summary>
    public bool HasNewId { get; init; }

    /// <summary>Networks that a user has just removed from this engine, and may be about to create again.</summary>
    public ImmutableSortedSet<NetworkId> Withheld { get; init; } = [];

    /// <summary>The subnets that are already in use on a host, by host.</summary>
    public ImmutableSortedDictionary<NodeId, HostSubnetsRecord> Taken { get; init; } =
        ImmutableSortedDictionary<NodeId, HostSubnetsRecord>.Empty;

    /// <summary>The bridges that a host exports, by host.</summary>
    public ImmutableSortedDictionary<NodeId, ImmutableArray<ExportedBridge>> Bridges { get; init; } =
        ImmutableSortedDictionary<NodeId, ImmutableArray<ExportedBridge>>.Empty;

    /// <summary>The ports that a host has opened for services, by host.</summary>
    public ImmutableSortedDictionary<NodeId, IngressRecord> Ingress { get; init; } = ImmutableSortedDictionary<NodeId, IngressRecord>.Empty;

    /// <summary>How each host takes part in encrypted networks.</summary>
    public ImmutableSortedDictionary<NodeId, TunnelRecord> Tunnels { get; init; } = ImmutableSortedDictionary<NodeId, TunnelRecord>.Empty;

    /// <summary>What each host has found out about its paths. <see cref="HostPaths"/> interprets them.</summary>
    public ImmutableSortedDictionary<NodeId, PathsRecord> Paths { get; init; } = ImmutableSortedDictionary<NodeId, PathsRecord>.Empty;

    /// <summary>What each host has published on the encryption of paths. <see cref="PathPrivacy"/> interprets it.</summary>
    public ImmutableSortedDictionary<NodeId, EncryptionRecord> Encryption { get; init; } =
        ImmutableSortedDictionary<NodeId, EncryptionRecord>.Empty;

    /// <summary>The current mesh key, which a peer without an entry in <see cref="TunnelSecrets"/> must have.</summary>
    public ClusterSecret? Secret { get; init; }

    /// <summary>For each peer, the secret from which the preshared keys of its tunnels derive.</summary>
    public ImmutableSortedDictionary<NodeId, ClusterSecret> TunnelSecrets { get; init; } =
        ImmutableSortedDictionary<NodeId, ClusterSecret>.Empty;

    public ImmutableSortedDictionary<NodeId, AttributesRecord> Attributes { get; init; } =
        ImmutableSortedDictionary<NodeId, AttributesRecord>.Empty;

    /// <summary>The edges that are not removed, by name.</summary>
    public ValueArray<EdgeRecord> Edges { get; init; }

    public EdgeRecord? EdgeNamed(string name) =>
        Edges.FirstOrDefault(edge => edge.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <returns>Empty if the host has no such attribute, or is not a member.</returns>
    public string AttributeOf(NodeId host, string name) =>
        Nodes.ContainsKey(host)
            ? Attributes.GetValueOrDefault(host, AttributesRecord.None).Values.GetValueOrDefault(name, "")
            : "";

    public HostDrain DrainOf(NodeId host) => HostDrain.Parse(AttributeOf(host, HostDrain.Attribute));
}

/// <summary>One network as this replica has it. Kernel, DNS and engine follow the whole of it, never deltas (R10).</summary>
/// <param name="Owner">The host whose log has the record: its creator, or a successor once that has gone.</param>
/// <param name="Closing">It is being deleted: no new endpoints; the ones that live stay until they end (R13).</param>
/// <param name="NameLoses">It lost a name conflict with another network and takes no new endpoints (R16).</param>
public sealed record NetworkView(
    NetworkId Id,
    NetworkRecord Record,
    NodeId Owner,
    bool Closing,
    bool NameLoses,
    SharedDictionary<EndpointId, EndpointView> Endpoints)
{
    /// <summary>Only its addresses are ours: see <see cref="NetworkTraits.IpamOnly"/>.</summary>
    public bool IsIpamOnly => Record.Traits.HasFlag(NetworkTraits.IpamOnly);

    public bool IsEncrypted => Record.Traits.HasFlag(NetworkTraits.Encrypted);

    /// <summary>Its subnet overlaps that of an earlier network, so it takes no new endpoints (R16).</summary>
    public bool SubnetLoses { get; init; }

    /// <summary>The name of the host that created it, if that has left or was removed; else null.</summary>
    public string? DepartedCreator => Record.Creator is { } creator && creator.Id != Owner ? creator.Name : null;

    /// <summary>Its name in messages.</summary>
    public string Title => IsIpamOnly ? $"another driver's network ({Record.Subnet})" : $"network {Record.Name} ({Record.Subnets})";

    /// <summary>The containers that refer to it, running or not, by host (R13).</summary>
    public ImmutableSortedDictionary<NodeId, NetworkUse> Uses { get; init; } = ImmutableSortedDictionary<NodeId, NetworkUse>.Empty;

    /// <inheritdoc cref="MeshView.Choices"/>
    public ImmutableSortedDictionary<string, ServiceChoice> Choices { get; init; } = MeshView.NoChoices;

    /// <summary>The hosts with a container that refers to it.</summary>
    public IEnumerable<NodeId> Users => Uses.Where(use => use.Value.HasContainers).Select(use => use.Key);

    /// <summary>The multicast groups that containers listen to, by host.</summary>
    public ImmutableSortedDictionary<NodeId, ImmutableArray<MacAddress>> Listening { get; init; } =
        ImmutableSortedDictionary<NodeId, ImmutableArray<MacAddress>>.Empty;

    /// <summary>The virtual IPs that labels ask for, oldest first. The same instance until they change.</summary>
    public ImmutableArray<VirtualIpRecord> VirtualIps { get; init; } = [];

    /// <summary>The auxiliary addresses, then <see cref="VirtualIps"/>. DNS answers with a name's first.</summary>
    public IEnumerable<(uint Address, string Name)> NamedAddresses =>
        Record.Excluded.Concat(VirtualIps.Select(vip => (vip.Address, vip.Name)));

    public static bool HaveSameServices(NetworkView? former, NetworkView? now) =>
        ReferenceEquals(former?.Choices ?? MeshView.NoChoices, now?.Choices ?? MeshView.NoChoices)
        && (ReferenceEquals(former?.Uses, now?.Uses) || ServicesOf(former).SequenceEqual(ServicesOf(now)));

    /// <summary>Whether the services of any network, or the choices for them, differ between two views.</summary>
    public static bool HaveServicesChanged(MeshView? former, MeshView now) =>
        now.Networks.ChangedSince(former?.Networks).Any(id =>
            !HaveSameServices(former?.Networks.GetValueOrDefault(id), now.Networks.GetValueOrDefault(id)));

    private static IEnumerable<(NodeId, bool, NodeId?, ListedService)> ServicesOf(NetworkView? network) =>
        from use in network?.Uses ?? ImmutableSortedDictionary<NodeId, NetworkUse>.Empty
        from service in use.Value.Services
        select (use.Key, use.Value.HasContainers, use.Value.Replaces, service);

    /// <summary>The changes to a network's endpoints between two views. Null means a view without the network.</summary>
    public static IReadOnlyList<ItemChange<EndpointId, EndpointView>> EndpointChanges(NetworkView? former, NetworkView? now) =>
        ReferenceEquals(former?.Endpoints, now?.Endpoints) ? [] : (now?.Endpoints ?? EndpointView.None).ChangesSince(former?.Endpoints ?? EndpointView.None);
}

/// <summary>An endpoint as the replica has it: its owner and its record.</summary>
/// <param name="Owner">The node on whose host the container runs.</param>
/// <param name="Encoded">The encoded record from the log: a mesh has very many, and a host decodes few.</param>
public sealed record EndpointView(EndpointId Id, NodeId Owner, byte[] Encoded)
{
    public static readonly SharedDictionary<EndpointId, EndpointView> None = new(endpoint => endpoint.Id);

    public EndpointView(EndpointId id, NodeId owner, EndpointRecord record)
        : this(id, owner, record.Encode())
    {
    }

    /// <summary>Decoded on every access.</summary>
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

    /// <summary>The endpoint is the host's own, not a container's.</summary>
    public bool IsHost => Record.Kind == EndpointKind.Host;

    public bool IsClient => Record.Kind == EndpointKind.Client;

    /// <summary>Docker knows the endpoint.</summary>
    public bool IsContainer => Record.Kind is not (EndpointKind.Host or EndpointKind.Client);

    /// <inheritdoc cref="EndpointHealth.Exited"/>
    public bool HasExited => Record.Health == EndpointHealth.Exited;

    /// <summary>It lost a name conflict to an endpoint with a smaller stamp, so the name does not resolve to it (R16).</summary>
    public bool NameLoses { get; init; }

    /// <summary>Membership has declared its host dead. It keeps its address and its FDB entries, because only the daemon may be down (I2).</summary>
    public bool IsOnDeadHost { get; init; }

    /// <summary>It or its host is drained, so it gets only the requests that no other container can serve.</summary>
    public bool IsDrained { get; init; }

    /// <summary>The endpoint that won its address or MAC, and so gets its packets; null if it lost neither.</summary>
    public Rival? Rival { get; init; }

    /// <summary>No other endpoint has won its address (R10).</summary>
    public bool HasAddress => Rival is not { HasAddress: true };

    /// <summary>Its name in messages.</summary>
    public string Title => Name is { Length: > 0 } name ? name : Id.ToString()[..12];

    public bool Equals(EndpointView? other) =>
        other is not null && (Id, Owner, NameLoses, IsOnDeadHost, Rival) == (other.Id, other.Owner, other.NameLoses, other.IsOnDeadHost, other.Rival)
            && IsDrained == other.IsDrained && Encoded.AsSpan().SequenceEqual(other.Encoded);

    public override int GetHashCode() => Id.GetHashCode();
}

/// <summary>The endpoint that won an address or MAC conflict.</summary>
/// <param name="Title">Its name in messages.</param>
/// <param name="HasAddress">It won the address; otherwise only the MAC (R16).</param>
public sealed record Rival(string Title, bool HasAddress);
