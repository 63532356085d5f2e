namespace MeshNet.Messages;

/// <summary>A local endpoint's veth: one end a port of the overlay's bridge, the other the container's interface.</summary>
/// <param name="Address">The container's address within the network's subnet.</param>
/// <param name="Mac">The MAC of the container's end.</param>
public sealed record OverlayLink(EndpointId Endpoint, uint Address, MacAddress Mac)
{
    /// <summary>The name of the bridge port.</summary>
    public string Name => OverlayLinks.NameOf(Endpoint);

    /// <summary>The traffic that the container's policy allows besides replies; null: everything.</summary>
    public ValueArray<AllowEntry>? AllowEntries { get; init; }

    /// <summary>The connections that <see cref="AllowEntries"/> admit are counted.</summary>
    public bool IsWatched { get; init; }
}

/// <summary>A veth of ours whose one end is a port of an overlay's bridge, as the kernel has it.</summary>
/// <param name="IsWaiting">The other end is in the host's namespace, so no container uses it; if false, some sandbox holds it.</param>
/// <param name="Mtu">The container's MTU; 0 if it was not read.</param>
public sealed record OverlayPort(string Name, bool IsWaiting, int Mtu = 0);

/// <summary>Deterministic names for veths, so that they can be found without stored state: a prefix and nine digits (36 bits) of the endpoint's id.</summary>
public static class OverlayLinks
{
    /// <summary>The name prefix of the host's end of its own endpoint's veth.</summary>
    public const string HostPrefix = "mnh";

    /// <summary>The name prefix of the end of a WireGuard client's veth that is in the clients' namespace.</summary>
    public const string ClientPrefix = "mnu";

    public const string Prefix = "mn";
    private const int Digits = 9;

    /// <summary>Until Docker renames the container's end, both ends have this name.</summary>
    public static string NameOf(EndpointId endpoint) => NameOf(endpoint, Prefix);

    public static string NameOf(EndpointId endpoint, string prefix) => prefix + endpoint.ToString()[..Digits];

    public static string HostEndOf(EndpointId endpoint) => NameOf(endpoint, HostPrefix);

    public static bool IsName(string name, string prefix = Prefix) =>
        name.Length == prefix.Length + Digits && name.StartsWith(prefix, StringComparison.Ordinal) && name.Skip(prefix.Length).All(char.IsAsciiHexDigitLower);
}

/// <summary>To the driver: create the overlay, and a veth for Docker to move. Answer: <see cref="LinkReady"/> or a refusal.</summary>
public sealed record PrepareLink(NetworkId Network, OverlayLink Link);

/// <summary>
/// To the driver: the same for a container that Docker started without us: <c>eth0</c> is made inside the namespace of
/// <paramref name="ProcessId"/>, with its address, and up. Answer: <see cref="LinkReady"/> or <see cref="Refused"/>.
/// </summary>
public sealed record AttachLink(NetworkId Network, OverlayLink Link, int ProcessId);

/// <param name="InterfaceName">The name of the container's end while in the host's namespace: Docker's <c>SrcName</c>.</param>
public sealed record LinkReady(EndpointId Endpoint, string InterfaceName)
{
    /// <inheritdoc cref="NetworkRecord.HasNatGateway"/>
    public bool HasNatGateway { get; init; }

    /// <summary>The network's subnets other than the container's own; they are on-link too.</summary>
    public ImmutableArray<Block> OtherSubnets { get; init; } = [];

    /// <summary>The container's IPv6 gateway for egress; null unless the network is routed and has IPv6.</summary>
    public IPAddress? Ipv6Gateway { get; init; }
}

/// <summary>To the driver: remove the endpoint's veth, and the overlay after the last one. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record RemoveLink(NetworkId Network, EndpointId Endpoint);

/// <summary>Inbound traffic that a container's policy allows.</summary>
/// <param name="From">The source MAC; zero: any container of the network. MACs cannot be spoofed.</param>
/// <param name="Protocol"><c>tcp</c>, <c>udp</c> or <c>sctp</c>; empty: everything.</param>
/// <param name="Port">0 where the protocol is empty.</param>
public readonly record struct AllowEntry(MacAddress From, string Protocol, ushort Port) : IComparable<AllowEntry>
{
    /// <summary>How many ports follow <see cref="Port"/> in a range; 0 for a single port.</summary>
    public ushort Further { get; init; }

    /// <summary>An address or subnet behind <see cref="From"/>, which is then a routed network's gateway.</summary>
    public string? Source { get; init; }

    public PortRange Ports => new(Protocol, Port, (ushort)(Port + Further));

    public int CompareTo(AllowEntry other) => From.CompareTo(other.From) is not 0 and var from ? from
        : string.CompareOrdinal(Protocol, other.Protocol) is not 0 and var protocol ? protocol
        : string.CompareOrdinal(Source, other.Source) is not 0 and var source ? source
        : (Port, Further).CompareTo((other.Port, other.Further));

    public static bool operator <(AllowEntry left, AllowEntry right) => left.CompareTo(right) < 0;

    public static bool operator >(AllowEntry left, AllowEntry right) => left.CompareTo(right) > 0;

    public static bool operator <=(AllowEntry left, AllowEntry right) => left.CompareTo(right) <= 0;

    public static bool operator >=(AllowEntry left, AllowEntry right) => left.CompareTo(right) >= 0;
}
