namespace MeshNet.Messages;

/// <summary>What a host has found out about its paths to the others. A host with nothing to say beyond <see cref="Default"/> may have no record.</summary>
public sealed record PathsRecord(Inbound Inbound)
{
    /// <summary>How many addresses a host publishes beside its advertised one.</summary>
    public const int AddressesMax = 6;

    public static readonly PathsRecord Default = new(Inbound.Open);

    /// <summary>It forwards the containers' packets of other hosts.</summary>
    public bool Relays { get; init; } = true;

    /// <summary>It takes part in hole punching.</summary>
    public bool Punches { get; init; } = true;

    /// <summary>Its addresses beside the advertised one, of both families.</summary>
    public ImmutableArray<IPAddress> Addresses { get; init; } = [];

    /// <summary>The addresses at which peers have answered its probes. An open host lists none that is the advertised one of another open host.</summary>
    public ImmutableSortedDictionary<NodeId, PeerLink> Links { get; init; } = ImmutableSortedDictionary<NodeId, PeerLink>.Empty;

    /// <summary>
    /// The tunnelled peers that it reaches without a relay, and where it sees their WireGuard port. A host that is not open lists only ports that no open host sees.
    /// </summary>
    public ImmutableSortedDictionary<NodeId, IPEndPoint> Tunnels { get; init; } = ImmutableSortedDictionary<NodeId, IPEndPoint>.Empty;

    /// <summary>What passes its tunnels without a relay, plus WireGuard's overhead, so that the values compare with those of plain paths.</summary>
    public MeasuredMtus TunnelMtus { get; init; } = MeasuredMtus.Unlimited;

    public ClearTextPolicy ClearText { get; init; } = ClearTextPolicy.Default;

    public bool Equals(PathsRecord? other) =>
        other is not null && (Inbound, Relays, Punches, TunnelMtus, ClearText) == (other.Inbound, other.Relays, other.Punches, other.TunnelMtus, other.ClearText)
            && Addresses.SequenceEqual(other.Addresses) && Links.SequenceEqual(other.Links) && Tunnels.SequenceEqual(other.Tunnels);

    public override int GetHashCode() => HashCode.Combine(Inbound, Links.Count, Tunnels.Count);

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Byte((byte)Inbound);
        writer.Boolean(Relays);
        writer.Boolean(Punches);
        writer.Varint((ulong)Addresses.Length);
        foreach (IPAddress address in Addresses)
        {
            writer.Address(address);
        }

        writer.Varint((ulong)Links.Count);
        foreach ((NodeId peer, PeerLink link) in Links)
        {
            writer.Node(peer);
            writer.Address(link.Local);
            writer.SocketAddress(link.Remote);
            writer.Boolean(link.IsPlain);
        }

        writer.Varint((ulong)Tunnels.Count);
        foreach ((NodeId peer, IPEndPoint seen) in Tunnels)
        {
            writer.Node(peer);
            writer.SocketAddress(seen);
        }

        TunnelMtus.Write(writer);
        if (ClearText != ClearTextPolicy.Default)
        {
            ClearText.Write(writer);
        }

        return writer.ToArray();
    }

    public static PathsRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        PathsRecord record = new((Inbound)reader.Byte()) { Relays = reader.Boolean(), Punches = reader.Boolean() };
        List<IPAddress> addresses = [];
        for (int left = reader.Count(bytesEach: 5); left > 0; left--)
        {
            addresses.Add(reader.Address());
        }

        ImmutableSortedDictionary<NodeId, PeerLink>.Builder links = record.Links.ToBuilder();
        for (int left = reader.Count(bytesEach: 16); left > 0; left--)
        {
            links[reader.Node()] = new(reader.Address(), reader.SocketAddress(), reader.Boolean());
        }

        ImmutableSortedDictionary<NodeId, IPEndPoint>.Builder tunnels = record.Tunnels.ToBuilder();
        for (int left = reader.Count(bytesEach: 16); left > 0; left--)
        {
            tunnels[reader.Node()] = reader.SocketAddress();
        }

        MeasuredMtus mtus = reader.AtEnd ? MeasuredMtus.Unlimited : MeasuredMtus.Read(ref reader);
        record = record with { ClearText = reader.AtEnd ? ClearTextPolicy.Default : ClearTextPolicy.Read(ref reader) };
        return record with { Addresses = [.. addresses], Links = links.ToImmutable(), Tunnels = tunnels.ToImmutable(), TunnelMtus = mtus };
    }
}

/// <summary>A path without a relay on which a peer has answered.</summary>
/// <param name="Local">The address from which the peer sees this host's packets come.</param>
/// <param name="Remote">The peer's gossip port.</param>
/// <param name="IsPlain">It crosses no NAT, and the operator chose it or it is private, so it may carry VXLAN without WireGuard.</param>
public sealed record PeerLink(IPAddress Local, IPEndPoint Remote, bool IsPlain);
