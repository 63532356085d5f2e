using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Netlink;
using MeshNet.Node.Api;
using MeshNet.Node.Configuration;

namespace MeshNet.Node.Underlay;

/// <summary>This host's place in the underlay: the address that the others reach it at, and what carries it.</summary>
/// <param name="Address">Where the others reach this host.</param>
/// <param name="LinkName">The interface that has this host's own address.</param>
/// <param name="LinkMtu">What that interface carries, in bytes, or what the settings say.</param>
public sealed record UnderlayLink(IPEndPoint Address, string LinkName, int LinkMtu)
{
    /// <summary>The address that this host itself has: another one where something on the way translates it.</summary>
    public IPAddress Own { get; init; } = Address.Address;

    /// <summary>What passes to all other hosts, in bytes.</summary>
    public int Mtu { get; init; } = LinkMtu;

    /// <summary>The interface's; null where it is not Ethernet.</summary>
    public MacAddress? Mac { get; init; }

    /// <summary>The settings say what passes, so nothing is to be measured.</summary>
    public bool IsMtuGiven { get; init; }

    /// <summary>What is wrong with the settings; null for nothing.</summary>
    public string? Problem { get; init; }

    /// <inheritdoc cref="LastUnderlay.Joined"/>
    public IPAddress? Joined { get; init; }

    /// <inheritdoc cref="LastUnderlay.Secondaries"/>
    public ImmutableArray<IPAddress> Secondaries { get; init; } = [];

    /// <summary>What the next start has to know of this.</summary>
    public LastUnderlay Last => new(Own, LinkName, Mtu < LinkMtu ? Mtu : null) { Joined = Joined, Secondaries = Secondaries };

    /// <summary>Where a path carries less than the link, as was measured.</summary>
    public UnderlayLink Narrowed(int path) => IsMtuGiven ? this : this with { Mtu = Math.Min(LinkMtu, path) };

    /// <summary>An address to begin with: for an init or a join.</summary>
    /// <param name="advertise">An address with or without a port; empty: the configured one, else the one that the routes choose.</param>
    /// <param name="contact">The host that is joined, to which the routes lead from some address of this one; null: the default route decides.</param>
    /// <param name="settings">The settings.</param>
    /// <exception cref="ControlException">The address is not one of this host's, or there is none to choose.</exception>
    public static UnderlayLink Find(string advertise, IPAddress? contact, MeshNetSettings settings)
    {
        using HostView host = new();
        IPEndPoint? given = Parse(advertise);
        ushort port = PortOf(given, settings);
        if ((given?.Address ?? settings.Advertise) is not { } wanted)
        {
            HostAddress chosen = (contact is null ? null : host.SourceTo(contact)) ?? UnderlayChoice.Reachable(host.Network.SuggestAdvertised())
                ?? throw ControlException.BadRequest("this host has no default route, so no address can be chosen: give one with --advertise");
            return Of(chosen, port, settings);
        }

        string text = given is null ? $"meshnet.advertise, {wanted}," : $"--advertise {wanted}";
        return host.Network.Find(wanted) is { } found
            ? Of(found, port, settings)
            : throw ControlException.BadRequest(
                $"{text} is not an address of this host (see: ip address). If its address is translated on the way, set meshnet.advertise-external to that one");
    }

    /// <summary>
    /// The address to go on with, after a restart or a change of this host's addresses: of those given, the first that this host has; else
    /// the one of the join; else the last one; else one that has replaced it on its interface.
    /// </summary>
    /// <param name="advertise">What the init or join was given, or empty. Once it is gone, the configured one is what is meant.</param>
    /// <param name="last">Where this host was reached.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="listening">The family that gossip listens in already; null for none.</param>
    /// <returns>Null while this host has none.</returns>
    public static UnderlayLink? Resume(string advertise, LastUnderlay? last, MeshNetSettings settings, AddressFamily? listening)
    {
        using HostView host = new();
        IEnumerable<HostAddress> addresses = host.Network.ListAddresses();
        if (listening is { } family)
        {
            addresses = addresses.Where(address => address.Address.AddressFamily == family);
            settings = settings with { Advertise = settings.Advertise?.AddressFamily == family ? settings.Advertise : null };
        }

        return Resume(advertise, last, settings, new UnderlayChoice([.. addresses], host.Network.SuggestAdvertised));
    }

    internal static UnderlayLink? Resume(string advertise, LastUnderlay? last, MeshNetSettings settings, UnderlayChoice choice)
    {
        IPEndPoint? given = Parse(advertise);
        HostAddress? chosen = choice.Resume([.. new[] { given?.Address, settings.Advertise }.OfType<IPAddress>()], last);
        if (chosen is null)
        {
            return null;
        }

        bool isWrong = settings.Advertise is { } configured && choice.Find(configured) is null;
        IPAddress? joined = last?.Joined ?? last?.Address;
        return Of(chosen, PortOf(given, settings), settings) with
        {
            Joined = chosen.Address.Equals(joined) || chosen.Address.AddressFamily != joined?.AddressFamily ? null : joined,
            Secondaries = choice.Secondaries(chosen),
            Problem = isWrong
                ? $"meshnet.advertise is {settings.Advertise}, which is not an address of this host, so the others reach it at "
                    + $"{chosen.Address}: set it to one that 'ip address' shows, or leave it empty, and reload the daemon"
                : null,
        };
    }

    private static UnderlayLink Of(HostAddress chosen, ushort port, MeshNetSettings settings)
    {
        IPAddress reached = settings.AdvertiseExternal ?? chosen.Address;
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
        : throw ControlException.BadRequest($"--advertise {advertise} is not an IP address, with or without a port");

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

        /// <summary>The address that packets to another host come from; null where there is no route, or others cannot reach it.</summary>
        public HostAddress? SourceTo(IPAddress contact)
        {
            try
            {
                return Network.Find(Network.FindSource(contact).Address);
            }
            catch (NetlinkException)
            {
                // The join says what it could not reach; the address is chosen as if nobody had been named.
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

/// <summary>Where this host was reached last.</summary>
/// <param name="Address">The address.</param>
/// <param name="LinkName">The interface that had the address.</param>
/// <param name="PathMtu">What passed to all other hosts, in bytes, where that was less than the interface carries; else null.</param>
public sealed record LastUnderlay(IPAddress Address, string LinkName, int? PathMtu = null)
{
    private const char Separator = ' ';

    /// <summary>The address of the init or join, to which this host returns when it is back; null while that is <see cref="Address"/>.</summary>
    public IPAddress? Joined { get; init; }

    /// <summary>The static addresses that the interface had besides. They may be floating ones, so this host never moves to them.</summary>
    public ImmutableArray<IPAddress> Secondaries { get; init; } = [];

    public bool Equals(LastUnderlay? other) =>
        other is not null && ToString() == other.ToString() && Equals(Joined, other.Joined) && Secondaries.SequenceEqual(other.Secondaries);

    public override int GetHashCode() => Address.GetHashCode();

    public override string ToString() =>
        $"{Address}{Separator}{LinkName}" + (PathMtu is { } mtu ? string.Create(CultureInfo.InvariantCulture, $"{Separator}{mtu}") : "");

    /// <summary>Null for what is not one.</summary>
    public static LastUnderlay? Parse(string text) =>
        text.Split(Separator) is [var address, { Length: > 0 } link, .. { Length: <= 1 } rest]
        && IPAddress.TryParse(address, out IPAddress? parsed)
            ? new(parsed, link, rest is [var path] ? ParseMtu(path) : null)
            : null;

    private static int? ParseMtu(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort mtu) && mtu >= PathMtus.BytesMin
            ? mtu
            : null;
}
