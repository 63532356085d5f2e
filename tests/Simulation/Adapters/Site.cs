namespace MeshNet.Simulation.Adapters;

/// <summary>A LAN and its router, which lets in only the answers to datagrams that went out, from the very address and port that they went to. It does not hairpin.</summary>
internal sealed class Site(int number, Router router)
{
    private const int FirstFreePort = 20_000;

    private static readonly TimeSpan MappingLife = TimeSpan.FromSeconds(30);

    private readonly List<Mapping> _mappings = [];
    private int _lastPort = FirstFreePort;
    private int _lastHost;
    private int _leases;

    public Router Router => router;

    /// <summary>All sites behind NAT use the same.</summary>
    public IPNetwork Subnet { get; } = new(new(router == Router.Firewall ? [198, 51, (byte)number, 0] : [192, 168, 1, 0]), 24);

    /// <summary>The address that its hosts share behind NAT.</summary>
    public IPAddress Public => new([198, 18, (byte)number, (byte)(1 + _leases)]);

    public Dictionary<IPAddress, HostNetwork> Hosts { get; } = [];

    /// <summary>The host to which the router forwards the gossip port, or all ports if it <see cref="HostNetwork.IsForwarded"/>.</summary>
    public HostNetwork? Forwarded { get; set; }

    public IPAddress NewAddress() => Ipv4.ToAddress(Ipv4.ToUnit(Subnet.BaseAddress) + (uint)++_lastHost);

    /// <summary>Whether the internet routes an address to this site.</summary>
    public bool Has(IPAddress address) => router == Router.Firewall ? Subnet.Contains(address) : Public.Equals(address);

    public void ForgetMappings() => _mappings.Clear();

    public void ChangePublicAddress()
    {
        _leases++;
        ForgetMappings();
    }

    /// <returns>The source that the packet has on the internet.</returns>
    public IPEndPoint Leave(TimeSpan now, IPEndPoint inside, IPEndPoint remote, bool isStream)
    {
        if (isStream)
        {
            return router == Router.Firewall ? inside : new(Public, inside.Port);
        }

        _mappings.RemoveAll(mapping => now - mapping.UsedAt >= MappingLife);
        Mapping? used = _mappings.Find(mapping => mapping.Inside.Equals(inside) && mapping.Remote.Equals(remote));
        if (used is null)
        {
            _mappings.Add(used = new(inside, router == Router.Firewall ? inside : new(Public, PortFor(inside, remote)), remote));
        }

        used.UsedAt = now;
        return used.Outside;
    }

    /// <returns>The destination that the packet has on the LAN; null if the router drops it.</returns>
    public IPEndPoint? Enter(TimeSpan now, IPEndPoint remote, IPEndPoint outside, bool isStream)
    {
        if (!isStream && _mappings.Find(mapping => mapping.Outside.Equals(outside) && mapping.Remote.Equals(remote) && now - mapping.UsedAt < MappingLife) is { } used)
        {
            used.UsedAt = now;
            return used.Inside;
        }

        IPEndPoint? inside = Forwards(outside.Port) ? new(Forwarded!.Address.Address, outside.Port) : null;
        if (inside is not null && !isStream && Forwarded!.IsForwarded)
        {
            _mappings.Add(new(inside, outside, remote) { UsedAt = now });
        }

        return inside;
    }

    private bool Forwards(int port) => Forwarded is not null && (port == Addresses.Port || (Forwarded.IsForwarded && port < FirstFreePort));

    private int PortFor(IPEndPoint inside, IPEndPoint remote)
    {
        if (Forwarded is { IsForwarded: true })
        {
            // As Linux does: whoever sends to a remote first keeps its port, even one that is forwarded to another host.
            return _mappings.Exists(mapping => mapping.Outside.Port == inside.Port && mapping.Remote.Equals(remote)) ? ++_lastPort : inside.Port;
        }

        bool isTaken = _mappings.Exists(mapping => mapping.Outside.Port == inside.Port) || (Forwards(inside.Port) && !inside.Address.Equals(Forwarded!.Address.Address));
        return router == Router.Symmetric ? ++_lastPort : _mappings.Find(mapping => mapping.Inside.Equals(inside))?.Outside.Port ?? (isTaken ? ++_lastPort : inside.Port);
    }

    private sealed class Mapping(IPEndPoint inside, IPEndPoint outside, IPEndPoint remote)
    {
        public IPEndPoint Inside => inside;

        public IPEndPoint Outside => outside;

        public IPEndPoint Remote => remote;

        public TimeSpan UsedAt { get; set; }
    }
}

internal enum Router
{
    /// <summary>A NAT that gives a socket one public port for all destinations: its own, if that is free.</summary>
    Cone,

    /// <summary>A NAT that gives it another for each.</summary>
    Symmetric,

    /// <summary>No NAT: its hosts have public addresses.</summary>
    Firewall,
}
