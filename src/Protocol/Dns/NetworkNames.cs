using MeshNet.Protocol.Networks;

namespace MeshNet.Protocol.Dns;

/// <summary>
/// The names of one network's containers: a container answers to its name, its aliases and the first twelve digits of its id, as
/// Docker's own resolver has it. A pure function of the replica (R10); the index is made at the first look-up, since most views
/// are replaced before anybody asks.
/// </summary>
public sealed class NetworkNames
{
    /// <summary>As in Docker's Swarm: <c>tasks.web</c> is every container that answers to <c>web</c>, however the network answers.</summary>
    private const string AllOf = "tasks.";

    private readonly NetworkView _view;
    private readonly bool _answersOne;
    private readonly NameIndex _former;
    private readonly Lazy<NameIndex> _index;

    /// <summary>Auxiliary addresses by their names in lower case.</summary>
    private readonly ImmutableSortedDictionary<NameText, Auxiliary> _auxiliary;

    // Answers that have to be put together are kept: one for each address, and the latest for each name. Of two threads' one may be lost.
    private ImmutableSortedDictionary<uint, string> _pointers = ImmutableSortedDictionary<uint, string>.Empty;
    private ImmutableSortedDictionary<NameText, Served> _served = ImmutableSortedDictionary.Create<NameText, Served>(NameText.Order);

    /// <param name="former">The names of the same network in an earlier view: what has not changed since is taken over.</param>
    public NetworkNames(NetworkView view, NetworkNames? former = null)
    {
        NameIndex known = former is null ? NameIndex.Empty : former._index.IsValueCreated ? former._index.Value : former._former;
        _view = view;
        Name = NameComparer.Fold(view.Record.Name);
        _answersOne = DriverOptions.Of(view.Record.Options).EndpointMode == EndpointMode.One;
        _former = known;
        _index = new(() => known.Next(view.Endpoints));
        _auxiliary = view.Record.Excluded.DistinctBy(excluded => NameComparer.Fold(excluded.Name))
            .ToImmutableSortedDictionary(excluded => (NameText)NameComparer.Fold(excluded.Name), excluded => new Auxiliary(excluded.Address), NameText.Order);
    }

    public NetworkId Id => _view.Id;

    /// <summary>In lower case.</summary>
    public string Name { get; }

    public bool Internal => _view.Record.Internal;

    public NetworkRecord Record => _view.Record;

    public bool Holds(uint address) => Record.HasIpv4 && Record.Ipv4Subnets.Holding(address) is not null;

    /// <summary>The same for either family.</summary>
    public bool Holds(ReverseName asked) => asked.IsIpv6
        ? Record.Ipv6?.Contains(asked.Address) == true
        : Holds((uint)asked.Address);

    /// <summary>The addresses of all that answer to the name; empty where nobody does.</summary>
    /// <param name="name">In lower case, without the network's.</param>
    public ImmutableArray<uint> Find(NameText name)
    {
        ImmutableArray<uint> addresses = _index.Value[name].Addresses;
        return addresses.IsEmpty && name.Span.StartsWith(AllOf, StringComparison.Ordinal) ? _index.Value[name[AllOf.Length..]].Addresses : addresses;
    }

    /// <summary>Names that containers share and that the network has an auxiliary address for, in the order of the addresses.</summary>
    public ImmutableArray<VirtualIp> VirtualIps => _auxiliary.IsEmpty ? [] :
    [
        .. _auxiliary.Select(auxiliary => new VirtualIp(auxiliary.Value.Address, _index.Value[auxiliary.Key].Addresses))
            .Where(address => !address.Containers.IsEmpty).OrderBy(address => address.Address),
    ];

    /// <summary>What is said to who asks for the addresses of a name that <see cref="Find"/> finds.</summary>
    public NameAnswer Answer(NameText name) =>
        !Record.HasIpv4 ? NameAnswer.NoData
        : _auxiliary.TryGetValue(name, out Auxiliary? auxiliary) && IsContainers(name) ? auxiliary.Answer
        : OfContainers(name);

    /// <summary>The same for their IPv6 addresses. Virtual addresses are IPv4: whoever asks here gets the containers' own.</summary>
    public NameAnswer AnswerIpv6(NameText name) => Record.Ipv6 is null ? NameAnswer.NoData : OfContainers(name) with { Ipv6Network = Record };

    /// <summary>Those of a name that serve a port.</summary>
    public NameAnswer Serving(NameText name, ServiceName service)
    {
        if (!_served.TryGetValue(name, out Served? served) || served.Port != service.Port || served.Protocol != service.Protocol)
        {
            served = FindServing(name, service.Protocol.ToString(), service.Port);
            _served = _served.SetItem(name.ToString(), served);
        }

        return served.Hosts.IsEmpty ? NameAnswer.NoData : NameAnswer.ServedBy(served.Hosts, service.Port);
    }

    /// <summary>False: nobody holds the address.</summary>
    /// <param name="name">The holder's name with the network's, empty while none is known.</param>
    public bool TryFindHolder(ReverseName asked, out string name)
    {
        uint? address = !Holds(asked) ? null
            : asked.IsIpv6 ? Record.Ipv4Subnets.At(asked.Address - Record.Ipv6!.Value.Start)
            : (uint)asked.Address;
        string? pointer = address is null ? null : PointerTo(address.Value);
        name = pointer ?? "";
        return pointer is not null;
    }

    /// <summary>All that leads to an endpoint, its container's name first; in lower case.</summary>
    public ImmutableArray<string> NamesOf(EndpointView endpoint) =>
        [.. NameIndex.NamesOf(endpoint).Where(name => Find(name).Contains(endpoint.Address))];

    private bool IsContainers(NameText name) => !_index.Value[name].Addresses.IsEmpty;

    private NameAnswer OfContainers(NameText name) =>
        (_answersOne && IsContainers(name) ? NameAnswer.OneOf(Find(name)) : NameAnswer.Of(Find(name))) with { IsEarly = _index.Value[name].AreJoining };

    private Served FindServing(NameText name, string protocol, ushort port) => new(protocol, port,
    [
        .. Find(name).Select(_index.Value.HolderOf).OfType<EndpointView>()
            .Where(holder => holder.Record.Ports.Any(ports => ports.Contains(protocol, port)))
            .Select(holder => PointerTo(holder.Address)!).Where(pointer => pointer.Length > 0),
    ]);

    /// <summary>The name that an address leads to; empty while none is known, or none that DNS can carry; null where nobody holds it.</summary>
    private string? PointerTo(uint address)
    {
        if (!_pointers.TryGetValue(address, out string? pointer) && NamesAt(address) is { } names)
        {
            pointer = names.Select(name => $"{name}.{Name}").FirstOrDefault(DnsName.IsValid, "");
            _pointers = _pointers.SetItem(address, pointer);
        }

        return pointer;
    }

    private IEnumerable<string>? NamesAt(uint address)
    {
        if (_index.Value.HolderOf(address) is { } holder)
        {
            return NameIndex.NamesOf(holder);
        }

        foreach ((NameText name, Auxiliary auxiliary) in _auxiliary)
        {
            if (auxiliary.Address == address && IsContainers(name))
            {
                return [name.ToString()];
            }
        }

        return null;
    }

    private sealed record Auxiliary(uint Address)
    {
        public NameAnswer Answer { get; } = NameAnswer.Of([Address]);
    }

    private sealed record Served(string Protocol, ushort Port, ImmutableArray<string> Hosts);
}
