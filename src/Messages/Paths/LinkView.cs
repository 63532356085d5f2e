namespace MeshNet.Messages;

/// <summary>To the transport: this host's addresses and its settings for NAT traversal. Idempotent.</summary>
public sealed record LocalUnderlay
{
    private static readonly ImmutableArray<IPNetwork> s_private =
        [.. new[] { "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "127.0.0.0/8", "fc00::/7" }.Select(IPNetwork.Parse)];

    /// <summary>The address that VXLAN sends from, which differs from the advertised one behind 1:1 NAT; null for the advertised one.</summary>
    public IPAddress? Own { get; init; }

    /// <summary>Every address of this host.</summary>
    public ValueArray<SubnetAddress> Addresses { get; init; } = [];

    /// <summary>Those that other hosts may try beside the advertised one.</summary>
    public ValueArray<IPAddress> Published { get; init; } = [];

    /// <inheritdoc cref="PathsRecord.Relays"/>
    public bool Relays { get; init; } = true;

    /// <inheritdoc cref="PathsRecord.Punches"/>
    public bool Punches { get; init; } = true;

    public ClearTextPolicy ClearText { get; init; } = ClearTextPolicy.Default;

    /// <summary>The internet does not route it (RFC 1918, RFC 6598, RFC 4193).</summary>
    public static bool IsPrivate(IPAddress address) => s_private.Any(range => range.Contains(address));

    public bool Has(IPAddress address) => IPAddress.IsLoopback(address) || Addresses.Any(own => own.Address.Equals(address));

    /// <summary>Whether it is in one of this host's subnets.</summary>
    public bool IsOnLink(IPAddress address) => Addresses.Any(own => own.Subnet.Contains(address));
}

/// <summary>What the link probes have found out about this host's paths.</summary>
/// <param name="PublicAddress">Where a member sees this host's packets come from; null unless that is an address which it does not have.</param>
/// <param name="Links">As in <see cref="PathsRecord.Links"/>.</param>
/// <param name="Silent">The members that are not alive; empty while all members are open.</param>
public sealed record LinkView(
    Inbound Inbound, IPAddress? PublicAddress, LocalUnderlay Underlay, ImmutableSortedDictionary<NodeId, PeerLink> Links, ImmutableSortedSet<NodeId> Silent)
{
    public bool Equals(LinkView? other) =>
        other is not null && Inbound == other.Inbound && Equals(PublicAddress, other.PublicAddress) && Underlay.Equals(other.Underlay)
            && Links.SequenceEqual(other.Links) && Silent.SequenceEqual(other.Silent);

    public override int GetHashCode() => HashCode.Combine(Inbound, Links.Count);
}
