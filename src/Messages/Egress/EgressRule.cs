namespace MeshNet.Messages;

/// <summary>One destination of an egress list, with one range of ports.</summary>
/// <param name="Subnet">Null for any address.</param>
/// <param name="IsInternet">Only public addresses match, and none of the host's own.</param>
/// <param name="Ports">Null for all traffic, pings included.</param>
/// <param name="Exits">The exit hosts in order of preference, joined by '+'; empty for the container's own.</param>
public sealed record EgressRule(IPNetwork? Subnet, bool IsInternet, PortRange? Ports, string Exits = "")
{
    public const string Internet = "internet";

    /// <summary>
    /// The ranges that are not the internet. Outside of 2000::/3 no IPv6 address is, and 6to4 and Teredo addresses
    /// can stand for private IPv4 ones. 168.63.129.16 is Azure's host agent, which gives out a machine's secrets.
    /// </summary>
    public static readonly ImmutableArray<IPNetwork> NotPublic =
    [
        .. ("0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 192.168.0.0/16 "
            + "168.63.129.16/32 224.0.0.0/3 ::/3 2001::/32 2002::/16 4000::/2 8000::/1")
            .Split(' ').Select(IPNetwork.Parse),
    ];

    /// <summary>A <see cref="DomainPattern"/>. The rule then matches only addresses that lookups gave.</summary>
    public string? Name { get; init; }

    /// <param name="local">The public addresses that are not the internet for this host.</param>
    public static bool IsPublic(IPAddress address, IEnumerable<IPNetwork> local) =>
        !address.IsIPv4MappedToIPv6 && !NotPublic.Concat(local).Any(range => Holds(range, address));

    public static IPNetwork Only(IPAddress address) => new(address, address.GetAddressBytes().Length * 8);

    /// <param name="local">The public addresses that are not the internet for this host.</param>
    public bool Covers(IPAddress address, IEnumerable<IPNetwork> local) =>
        Name is null && (Subnet is not { } subnet || Holds(subnet, address))
        && (!IsInternet || IsPublic(address, local));

    public bool CoversName(string name) => Name is not null && DomainPattern.Matches(Name, name);

    /// <returns>A rule for the traffic that both match; null if there is none.</returns>
    public EgressRule? Intersect(EgressRule other)
    {
        IPNetwork? subnet = Subnet ?? other.Subnet;
        if (Subnet is { } one && other.Subnet is { } two)
        {
            if (!Holds(one, two.BaseAddress) && !Holds(two, one.BaseAddress))
            {
                return null;
            }

            subnet = one.PrefixLength > two.PrefixLength ? one : two;
        }

        PortRange? ports = Ports ?? other.Ports;
        if (Ports is { } these && other.Ports is { } those)
        {
            if (!these.Overlaps(those))
            {
                return null;
            }

            ports = new(these.Protocol, Math.Max(these.First, those.First), Math.Min(these.Last, those.Last));
        }

        if ((Name ?? other.Name) is not null)
        {
            string? name = NameWithin(other) ?? other.NameWithin(this);
            return name is null ? null : new(Subnet: null, IsInternet: true, ports) { Name = name };
        }

        bool isInternet = IsInternet || other.IsInternet;
        bool isPrivate = subnet is { } common
            && NotPublic.Any(range => range.PrefixLength <= common.PrefixLength && Holds(range, common.BaseAddress));
        return isInternet && isPrivate ? null : new(subnet, isInternet, ports, Exits.Length > 0 ? Exits : other.Exits);
    }

    /// <summary>The rule as an entry of a list: "internet@edge tcp/25".</summary>
    public override string ToString()
    {
        string destination = Subnet switch
        {
            null => Name ?? Internet,
            { PrefixLength: 0 } when IsInternet => Internet,
            { } single when single == Only(single.BaseAddress) => $"{single.BaseAddress}",
            { } subnet => $"{subnet}",
        };
        string exits = Exits.Length > 0 ? $"@{Exits}" : "";
        return Ports is { } ports ? $"{destination}{exits} {ports.Protocol}/{ports.Numbers}" : destination + exits;
    }

    /// <returns>This rule's name if the other rule allows all of its addresses from this host; else null.</returns>
    private string? NameWithin(EgressRule other) =>
        Name is not null && (other.CoversName(Name) || other is { Name: null, Subnet: null, Exits: "" }) ? Name : null;

    private static bool Holds(IPNetwork subnet, IPAddress address) =>
        subnet.BaseAddress.AddressFamily == address.AddressFamily && subnet.Contains(address);
}
