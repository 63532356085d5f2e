using MeshNet.Actors.Transport;
using MeshNet.Deterministic;

namespace MeshNet.Simulation.Adapters;

/// <summary>The network between the hosts: delays, loses, doubles, reorders and damages what it carries, and can be cut one way.</summary>
internal sealed class Underlay(DeterministicLoop loop, SplitMix64 random)
{
    /// <summary>Ethernet, IPv4 and UDP.</summary>
    public const int HeaderBytes = 42;

    private readonly Dictionary<IPAddress, HostNetwork> _hosts = [];
    private readonly HashSet<(int From, int To)> _cuts = [];

    public Weather Weather { get; set; } = Weather.Calm;

    /// <summary>What a host that is not in here sends and gets is not delayed further.</summary>
    public SortedDictionary<int, TimeSpan> Clogged { get; } = [];

    public long Packets { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>In bytes.</summary>
    public int LargestPacket { get; private set; }

    public int InFlight { get; private set; }

    public int InFlightMax { get; private set; }

    /// <summary>By number; none in a flat world.</summary>
    public SortedDictionary<int, Site> Sites { get; } = [];

    /// <param name="place">Null in a flat world.</param>
    public HostNetwork Add(int index, Placement? place)
    {
        Site? lan = place is null or { Site: 0 } ? null : Sites[place.Site] = Sites.GetValueOrDefault(place.Site) ?? new(place.Site, place.Router ?? Router.Cone);
        IPAddress? onLan = lan?.NewAddress();
        IPAddress? ipv6 = place?.HasIpv6 == true ? Addresses.Ipv6Of(index) : null;
        IPEndPoint advertised = place?.HasIpv4 == false ? new(ipv6!, Addresses.Port) : Addresses.Of(index, isPublic: place is not null);
        HostNetwork host = place?.Router is null
            ? new(this, index, advertised) { Lan = lan, SecondAddress = onLan, Ipv6 = ipv6 }
            : new(this, index, new(onLan!, Addresses.Port)) { Lan = lan, Site = lan, IsForwarded = place.IsForwarded };
        if (host.IsForwarded)
        {
            lan!.Forwarded = host;
        }

        (host.Site?.Hosts ?? _hosts).Add(host.Address.Address, host);
        if (ipv6 is not null)
        {
            _hosts[ipv6] = host;
        }

        if (host.SecondAddress is { } second)
        {
            lan!.Hosts.Add(second, host);
        }

        return host;
    }

    /// <summary>Each of two hosts gets the address that was the other's, as leases that ran out may have it.</summary>
    public void Exchange(HostNetwork one, HostNetwork other)
    {
        (one.Address, other.Address) = (other.Address, one.Address);
        (_hosts[one.Address.Address], _hosts[other.Address.Address]) = (one, other);
    }

    /// <summary>A host gets an address that nobody has.</summary>
    public void Move(HostNetwork host, IPEndPoint address)
    {
        Dictionary<IPAddress, HostNetwork> hosts = host.Site?.Hosts ?? _hosts;
        hosts.Remove(host.Address.Address);
        host.Address = address;
        hosts.Add(address.Address, host);
    }

    public void Cut(int from, int to) => _cuts.Add((from, to));

    /// <summary>Nothing is cut between two hosts, in either direction.</summary>
    public bool IsOpen(int one, int other) => !_cuts.Contains((one, other)) && !_cuts.Contains((other, one));

    public void HealCuts() => _cuts.Clear();

    public void Send(HostNetwork from, IPEndPoint to, PacketKind kind, ReadOnlyMemory<byte> packet)
    {
        Packets++;
        Bytes += packet.Length;
        LargestPacket = Math.Max(LargestPacket, packet.Length);
        from.BytesSent += packet.Length;
        from.WireBytes += HeaderBytes + packet.Length;
        if (Route(from, Addresses.Port, to, kind == PacketKind.Stream) is not var (receiver, source))
        {
            return;
        }

        TimeSpan delay = Delay(from, receiver);
        byte[] bytes = packet.ToArray();
        if (kind == PacketKind.Stream)
        {
            // TCP repeats what is lost and keeps the order of one connection.
            delay += Happens(Weather.Lost) ? TimeSpan.FromMilliseconds(200) : TimeSpan.Zero;
            TimeSpan due = loop.Now + delay;
            due = due > from.StreamsDue(receiver.Index) ? due : from.StreamsDue(receiver.Index);
            from.SetStreamsDue(receiver.Index, due);
            Deliver(source, receiver, kind, bytes, due - loop.Now);
            return;
        }

        if (Happens(Weather.Lost))
        {
            return;
        }

        if (Happens(Weather.Doubled))
        {
            Deliver(source, receiver, kind, bytes, delay + Delay());
        }

        if (Happens(Weather.DoubledLate))
        {
            Deliver(source, receiver, kind, bytes, delay + Weather.Late);
        }

        if (Happens(Weather.Corrupted))
        {
            bytes = [.. bytes];
            bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
        }

        Deliver(source, receiver, kind, bytes, delay);
    }

    /// <summary>Carries a datagram between two kernels. They drop what is doubled or damaged.</summary>
    public void Carry(HostNetwork from, int port, IPEndPoint to, int bytes, Action<HostNetwork, IPEndPoint> arrive)
    {
        from.WireBytes += HeaderBytes + bytes;
        if (Route(from, port, to, isStream: false) is var (receiver, source)
            && !(receiver.DropsWireGuardOnLan && port == receiver.Tunnel.Port && to.Address.Equals(receiver.LanAddress))
            && !Happens(Weather.Lost + Weather.Corrupted))
        {
            receiver.WireBytes += HeaderBytes + bytes;
            loop.Schedule(Delay(from, receiver), () => arrive(receiver, source));
        }
    }

    /// <summary>Takes a packet through the routers on its way, to the socket that listens on the sender's own port.</summary>
    /// <returns>Null if it gets nowhere.</returns>
    private (HostNetwork Receiver, IPEndPoint Source)? Route(HostNetwork from, int port, IPEndPoint to, bool isStream)
    {
        HostNetwork? receiver;
        IPEndPoint source = new(from.Address.Address, port);
        IPEndPoint? inside = to;
        if (to.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6)
        {
            (receiver, source) = from.Ipv6 is null ? (null, source) : (_hosts.GetValueOrDefault(to.Address), new IPEndPoint(from.Ipv6, port));
        }
        else if (!from.HasIpv4)
        {
            receiver = null;
        }
        else if (from.Lan?.Subnet.Contains(to.Address) == true)
        {
            source = new(from.LanAddress!, port);
            receiver = from.Lan.Hosts.GetValueOrDefault(to.Address) is { } neighbour && from.SharesLanWith(neighbour) ? neighbour : null;
        }
        else
        {
            source = from.Site?.Leave(loop.Now, source, to, isStream) ?? source;
            if (!_hosts.TryGetValue(to.Address, out receiver) && Sites.Values.FirstOrDefault(site => site != from.Site && site.Has(to.Address)) is { } site)
            {
                inside = site.Enter(loop.Now, source, to, isStream);
                receiver = inside is null ? null : site.Hosts.GetValueOrDefault(inside.Address);
            }
        }

        return receiver is null || inside?.Port != port || _cuts.Contains((from.Index, receiver.Index)) ? null : (receiver, source);
    }

    private void Deliver(IPEndPoint source, HostNetwork receiver, PacketKind kind, byte[] bytes, TimeSpan delay)
    {
        InFlight++;
        InFlightMax = Math.Max(InFlightMax, InFlight);
        loop.Schedule(delay, () =>
        {
            InFlight--;
            receiver.BytesReceived += bytes.Length;
            receiver.WireBytes += HeaderBytes + bytes.Length;
            receiver.Handler?.Receive(kind, source, bytes);
        });
    }

    private TimeSpan Delay(HostNetwork from, HostNetwork to) => Delay() + Clogged.GetValueOrDefault(from.Index) + Clogged.GetValueOrDefault(to.Index);

    private TimeSpan Delay()
    {
        long span = (Weather.DelayMax - Weather.DelayMin).Ticks;
        return span <= 0 ? Weather.DelayMin : Weather.DelayMin + TimeSpan.FromTicks((long)(random.NextFraction() * span));
    }

    private bool Happens(int perThousand) => perThousand > 0 && random.Next(1000) < perThousand;
}
