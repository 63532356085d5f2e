using MeshNet.Contracts;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Netlink;
using MeshNet.Linux.RtNetlink;

namespace MeshNet.Hosting.Underlay;

/// <summary>This host's underlay address, interface and MTU. The settings that it is made from have an address in <c>advertise-external</c>, never a name.</summary>
/// <param name="Address">The advertised address.</param>
/// <param name="LinkName">The interface that has this host's own address.</param>
/// <param name="LinkMtu">The interface's MTU, or the configured one.</param>
public sealed record UnderlayLink(IPEndPoint Address, string LinkName, int LinkMtu)
{
    /// <summary>The local address, which differs from the advertised one behind NAT.</summary>
    public IPAddress Own { get; init; } = Address.Address;

    /// <summary>The path MTUs to the other hosts.</summary>
    public MeasuredMtus Paths { get; init; } = new(LinkMtu);

    /// <summary>The MTU of the widest path.</summary>
    public int Mtu => Paths.Widest;

    /// <summary>The interface's MAC; null if it is not Ethernet.</summary>
    public MacAddress? Mac { get; init; }

    /// <summary>The MTU is configured, so path MTU discovery is off.</summary>
    public bool IsMtuGiven { get; init; }

    /// <summary>A configuration error; null for none.</summary>
    public Problem? Problem { get; init; }

    /// <summary>Tells the operator of an init that there were other addresses to choose from; empty if there were none.</summary>
    public string ChoiceNote { get; init; } = "";

    /// <inheritdoc cref="LastUnderlay.Joined"/>
    public IPAddress? Joined { get; init; }

    /// <summary>The private subnet of the init or join, or none.</summary>
    public ValueArray<IPNetwork> JoinedOver { get; init; } = [];

    /// <inheritdoc cref="LastUnderlay.Secondaries"/>
    public ImmutableArray<IPAddress> Secondaries { get; init; } = [];

    /// <summary>All addresses of this host, for the choice of paths.</summary>
    public LocalUnderlay Local { get => field with { Own = Own }; init; } = new();

    /// <inheritdoc cref="LastUnderlay.FollowsRoute"/>
    public bool FollowsRoute { get; init; }

    /// <summary>The state to persist for the next start.</summary>
    public LastUnderlay Last => new(Own, LinkName, Paths.Smallest < LinkMtu ? Paths : null)
    {
        Joined = Joined,
        JoinedOver = JoinedOver,
        Secondaries = Secondaries,
        FollowsRoute = FollowsRoute,
    };

    /// <summary>What this host publishes. The operator has also chosen an external address that is private.</summary>
    public NodeRecord Describe(string name)
    {
        ValueArray<IPNetwork> external = Own.Equals(Address.Address) ? [] : JoinedSubnets.Only(Address.Address);
        return new(name, Address.Address, Paths.Smallest, ProductVersion.Text)
        {
            Mac = Mac,
            PathMtus = Paths,
            JoinedOver = [.. JoinedOver, .. external],
        };
    }

    /// <summary>Takes over the measured path MTUs.</summary>
    public UnderlayLink Narrowed(MeasuredMtus paths) => IsMtuGiven ? this : this with { Paths = paths.Within(LinkMtu) };

    /// <summary>Chooses the address for an init or join.</summary>
    /// <param name="advertise">An address with or without a port, an interface or a subnet; empty: the configured one, else the one that the routes choose.</param>
    /// <param name="contact">The member to join, whose route determines the source address; null: use the default route.</param>
    /// <param name="settings">The settings.</param>
    /// <exception cref="ControlException">The address is not one of this host's, or there is none to choose.</exception>
    public static UnderlayLink Find(string advertise, IPAddress? contact, MeshNetSettings settings)
    {
        // Only for a new choice: an address that an earlier version has stored in such a form stays valid.
        if (IPEndPoint.TryParse(advertise, out _) && AddressText.EndPoint(advertise) is null)
        {
            throw ControlException.BadRequest($"--advertise {advertise} is not an IP address of four decimal numbers{AddressText.Hint(advertise)}");
        }

        using HostView host = new();
        if ((advertise.Length == 0 ? settings.AdvertisePattern : AddressPattern.Parse(advertise)) is { } pattern)
        {
            string source = advertise.Length == 0 ? $"{pattern.Origin}: meshnet.advertise, {pattern.Text}," : $"--advertise {advertise}";
            HostAddress match = pattern.Choose(host.Network.ListAddresses())
                ?? throw ControlException.BadRequest($"{source} matches no address of this host: give an address, interface or subnet that 'ip address' shows");
            return Enter(match, PortOf(null, settings));
        }

        IPEndPoint? given = Parse(advertise);
        ushort port = PortOf(given, settings);
        if ((given?.Address ?? settings.Advertise) is not { } wanted)
        {
            if (contact is not null && host.SourceTo(contact) is { } source)
            {
                return Enter(source, port);
            }

            (HostAddress chosen, string note) = new UnderlayChoice(host.Network.ListAddresses(), host.Network.SuggestOutsideVpn).First()
                ?? throw ControlException.BadRequest("this host has no default route, so no address can be chosen: give one with --advertise");
            return Enter(chosen, port) with { ChoiceNote = note };
        }

        string text = given is null ? $"meshnet.advertise, {wanted}," : $"--advertise {wanted}";
        return host.Network.Find(wanted) is { } found
            ? Enter(found, port)
            : throw ControlException.BadRequest(
                $"{text} is not an address of this host (see: ip address). If the host is behind 1:1 NAT, give its public address with --advertise-external");

        UnderlayLink Enter(HostAddress own, ushort at) => Of(own, at, settings) with
        {
            JoinedOver = JoinedSubnets.AtEntry(own, contact, hasExternal: settings.AdvertiseExternal is not null),
        };
    }

    /// <summary>
    /// Chooses the address after a restart or an address change: the first given one that this host has; else that of the join; else the last one; else its replacement
    /// on the same interface.
    /// </summary>
    /// <param name="advertise">The address given to init or join, or empty. If it is gone, the configured one applies.</param>
    /// <param name="last">The last underlay address.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="listening">The gossip socket's address family; null if it is not open.</param>
    /// <returns>Null while this host has none.</returns>
    public static UnderlayLink? Resume(string advertise, LastUnderlay? last, MeshNetSettings settings, AddressFamily? listening)
    {
        using HostView host = new();
        IReadOnlyList<HostAddress> all = host.Network.ListAddresses();
        IEnumerable<HostAddress> addresses = all;
        if (listening is { } family)
        {
            addresses = addresses.Where(address => address.Address.AddressFamily == family);
            settings = settings with { Advertise = settings.Advertise?.AddressFamily == family ? settings.Advertise : null };
        }

        UnderlayChoice choice = new([.. addresses], host.Network.SuggestOutsideVpn);
        UnderlayLink? link = Resume(advertise, last, settings, choice);

        // A firewall admits answers only to the address that packets leave from, which may be a temporary one (RFC 8981).
        IPAddress? leaving = host.SourceTo(HostNetwork.Anywhere(AddressFamily.InterNetworkV6))?.Address;
        return link is null ? null : link with { Local = OtherAddresses.Describe([.. all.OrderBy(address => !address.Address.Equals(leaving))], link, settings) };
    }

    internal static UnderlayLink? Resume(string advertise, LastUnderlay? last, MeshNetSettings settings, UnderlayChoice choice)
    {
        IPEndPoint? given = Parse(advertise);
        HostAddress? chosen = choice.Resume([.. new[] { given?.Address, settings.Advertise, choice.Match(settings.AdvertisePattern, last) }.OfType<IPAddress>()], last);
        if (chosen is null)
        {
            return null;
        }

        bool isWrong = settings.Advertise is { } configured ? choice.Find(configured) is null : settings.AdvertisePattern is { } pattern && choice.Match(pattern, null) is null;
        IPAddress? joined = last?.Joined ?? last?.Address;
        return Of(chosen, PortOf(given, settings), settings) with
        {
            Joined = chosen.Address.Equals(joined) || chosen.Address.AddressFamily != joined?.AddressFamily ? null : joined,
            JoinedOver = JoinedSubnets.Widen(last?.JoinedOver ?? JoinedSubnets.Only(joined ?? chosen.Address), chosen),
            Secondaries = choice.Secondaries(chosen),
            FollowsRoute = last?.FollowsRoute == true,
            Problem = isWrong ? UnderlayProblems.AdvertiseMissing.Raise("", (configured: settings.AdvertisePattern?.Text ?? $"{settings.Advertise}", address: $"{chosen.Address}"))
                : null,
        };
    }

    private static UnderlayLink Of(HostAddress chosen, ushort port, MeshNetSettings settings)
    {
        IPAddress reached = settings.AdvertiseExternal is { } external ? IPAddress.Parse(external) : chosen.Address;
        return reached.AddressFamily != chosen.Address.AddressFamily
            ? throw ControlException.BadRequest(
                $"meshnet.advertise-external is {reached}, but this host has {chosen.Address}: set meshnet.advertise to its IPv4 address")
            : new(new IPEndPoint(reached, port), chosen.LinkName, settings.UnderlayMtu ?? chosen.Mtu)
            {
                Own = chosen.Address,
                IsMtuGiven = settings.UnderlayMtu is not null,
                Mac = chosen.Mac,
            };
    }

    private static IPEndPoint? Parse(string advertise) =>
        advertise.Length == 0 ? null
        : IPEndPoint.TryParse(advertise, out IPEndPoint? given) ? given
        : throw ControlException.BadRequest($"--advertise {advertise} is not an IP address, with or without a port, nor an interface or a subnet");

    private static ushort PortOf(IPEndPoint? given, MeshNetSettings settings) =>
        given is { Port: not 0 } ? (ushort)given.Port : (ushort)settings.GossipPort;

    /// <summary>This host's interfaces, as they are now.</summary>
    private sealed class HostView : IDisposable
    {
        private readonly NetworkNamespace _current = NetworkNamespace.OpenCurrent();
        private readonly RoutingNetlink _netlink;

        public HostView()
        {
            _netlink = RoutingNetlink.Open(_current);
            Network = new(_netlink);
        }

        public HostNetwork Network { get; }

        /// <summary>The source address for another host; null if there is no route or others cannot reach it.</summary>
        public HostAddress? SourceTo(IPAddress contact)
        {
            try
            {
                return Network.Find(Network.FindSource(contact).Address);
            }
            catch (NetlinkException)
            {
                // Fall back to the default route; the join then reports the unreachable contact.
                return null;
            }
        }

        public void Dispose()
        {
            _netlink.Dispose();
            _current.Dispose();
        }
    }
}
