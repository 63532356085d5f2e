namespace MeshNet.Linux.Routes;

/// <summary>A route.</summary>
/// <param name="Destination">0.0.0.0/0 or ::/0 for the default route.</param>
public sealed record Route(IPNetwork Destination)
{
    /// <summary>The kernel's largest route MTU.</summary>
    public const int UnlimitedMtu = 65_520;

    /// <summary>Null for the main table.</summary>
    public uint? Table { get; init; }

    /// <summary>The next hop; null when the destination is on the link itself.</summary>
    public IPAddress? Gateway { get; init; }

    /// <summary>The link to send on. The kernel finds it when there is a gateway.</summary>
    public int? LinkIndex { get; init; }

    /// <summary>The source address that packets get when the sender chose none.</summary>
    public IPAddress? PreferredSource { get; init; }

    /// <summary>Among equal routes the lowest wins.</summary>
    public uint? Metric { get; init; }

    /// <summary>Null: the link's.</summary>
    public int? Mtu { get; init; }

    /// <summary>A return path's MTU exceeds its link's, and path MTU discovery must not lower it.</summary>
    public bool LocksMtu => Mtu == UnlimitedMtu || TransitAddresses.V6.ReturnPaths.Contains(Destination.BaseAddress);

    /// <summary>Treat the gateway as on-link, although no subnet of the link contains it.</summary>
    public bool OnLink { get; init; }

    /// <summary>MeshNet made the route, as its routing protocol number shows.</summary>
    public bool IsOurs { get; init; }

    /// <summary>The route comes from a router advertisement.</summary>
    public bool IsAdvertised { get; init; }

    /// <summary>The type of a reject route, as ip-route names it: blackhole, unreachable or prohibit. Null for a unicast route.</summary>
    public string? Refusal { get; init; }

    /// <summary>The route delivers to the namespace's own sockets, as if the destination were its address.</summary>
    public bool IsLocal { get; init; }

    public bool IsDefault => Destination.PrefixLength == 0;

    /// <summary>The route leads to an IPv4 subnet that no network may overlap.</summary>
    public bool TakesIpv4Subnet => Destination.BaseAddress.AddressFamily == AddressFamily.InterNetwork
        && !TakenSubnet.IsCatchAll(Block.Of(Destination));

    /// <summary>In ip-route syntax: "0.0.0.0/0 via 10.0.0.1 dev 3".</summary>
    public override string ToString()
    {
        string via = Gateway is null ? "" : $" via {Gateway}";
        string device = LinkIndex is null ? "" : $" dev {LinkIndex}";
        string metric = Metric is null ? "" : $" metric {Metric}";
        return $"{Destination}{via}{device}{metric}{(Mtu is null ? "" : $" mtu {Mtu}")}";
    }
}

/// <summary>The result of a route lookup.</summary>
/// <param name="LinkIndex">The link that it goes out on.</param>
/// <param name="Source">The address that it comes from.</param>
/// <param name="Gateway">The next hop; null when the destination is on the link.</param>
public sealed record RouteLookup(int LinkIndex, IPAddress Source, IPAddress? Gateway);
