using MeshNet.Actors.Transport;

namespace MeshNet.Simulation.Adapters;

/// <summary>One host's sockets.</summary>
internal sealed class HostNetwork(Underlay underlay, int index, IPEndPoint address) : IPacketNetwork
{
    private readonly SortedDictionary<int, TimeSpan> _streamsDue = [];

    public int Index { get; } = index;

    public IPEndPoint Address { get; set; } = address;

    /// <summary>Null for a host on the internet.</summary>
    public Site? Site { get; set; }

    /// <inheritdoc cref="Placement.IsForwarded"/>
    public bool IsForwarded { get; init; }

    public IPEndPoint Advertised => IsForwarded ? new(Site!.Public, Address.Port) : Address;

    /// <summary>Its site, or the LAN of its second address.</summary>
    public Site? Lan { get; set; }

    public IPAddress? SecondAddress { get; init; }

    /// <summary>On the internet; the advertised one of a host without IPv4.</summary>
    public IPAddress? Ipv6 { get; init; }

    public bool HasIpv4 => !Address.Address.Equals(Ipv6);

    public IPAddress? LanAddress => Site is null ? SecondAddress : Address.Address;

    /// <summary>Its LAN carries nothing from it or to it, though it keeps its address.</summary>
    public bool IsLanDown { get; set; }

    /// <summary>Its firewall has WireGuard's port closed at its address on the LAN.</summary>
    public bool DropsWireGuardOnLan { get; set; }

    /// <summary>As <c>nat.relay</c>.</summary>
    public bool Relays { get; set; } = true;

    /// <summary>As <c>nat.hole-punching</c>.</summary>
    public bool Punches { get; set; } = true;

    /// <summary>As <c>overlay.encrypt-all-paths</c>.</summary>
    public bool EncryptsAll { get; set; }

    public TunnelDevice Tunnel { get; set; } = null!;

    /// <summary>What its daemon reads from its kernel and its settings.</summary>
    public LocalUnderlay Local => new()
    {
        Addresses = [.. new[] { Address.Address, SecondAddress, Ipv6 }.OfType<IPAddress>().Distinct()
            .Select(own => new SubnetAddress(own, own.Equals(LanAddress) ? Lan!.Subnet.PrefixLength : 32))],
        Published = [.. new[] { IsForwarded ? Address.Address : SecondAddress, HasIpv4 ? Ipv6 : null }.OfType<IPAddress>()],
        Relays = Relays,
        Punches = Punches,
        ClearText = new(EncryptsAll, []),
    };

    /// <summary>Null while no daemon runs.</summary>
    public IPacketHandler? Handler { get; private set; }

    public long BytesSent { get; set; }

    public long BytesReceived { get; set; }

    /// <summary>In and out, with headers, and including what its kernel sends and receives.</summary>
    public long WireBytes { get; set; }

    public PacketNetworkStatus Status => PacketNetworkStatus.Empty;

    public bool SharesLanWith(HostNetwork other) => Lan is not null && Lan == other.Lan && !IsLanDown && !other.IsLanDown;

    /// <summary>A host behind NAT takes another router as its default route.</summary>
    public void MoveTo(Site site)
    {
        Site!.Hosts.Remove(Address.Address);
        (Site, Lan, Address) = (site, site, new(site.NewAddress(), Addresses.Port));
        site.Hosts.Add(Address.Address, this);
    }

    public void Start(IPacketHandler handler) => Handler = handler;

    /// <summary>The daemon is gone, or takes no further effect.</summary>
    public void Close() => Handler = null;

    public void SendDatagram(IPEndPoint to, ReadOnlyMemory<byte> packet) => Send(to, PacketKind.Datagram, packet);

    public void SendUnfragmented(IPEndPoint to, ReadOnlyMemory<byte> packet) => SendDatagram(to, packet);

    public void SendStream(IPEndPoint to, ReadOnlyMemory<byte> packet) => Send(to, PacketKind.Stream, packet);

    public TimeSpan StreamsDue(int receiver) => _streamsDue.GetValueOrDefault(receiver);

    public void SetStreamsDue(int receiver, TimeSpan due) => _streamsDue[receiver] = due;

    private void Send(IPEndPoint to, PacketKind kind, ReadOnlyMemory<byte> packet)
    {
        if (Handler is not null)
        {
            underlay.Send(this, to, kind, packet);
        }
    }
}
