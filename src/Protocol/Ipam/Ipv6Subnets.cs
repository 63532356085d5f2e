namespace MeshNet.Protocol.Ipam;

/// <summary>
/// IPv6 subnets for networks, and why one cannot be had. Nobody has to own one: each address in it goes with an IPv4 address, and that one
/// has an owner.
/// </summary>
public sealed class Ipv6Subnets(MeshContext context)
{
    private const byte AutomaticPrefix = 64;

    /// <summary>The smallest subnet with a place for a container, beside the first, the last and the gateway's.</summary>
    private const byte PrefixMax = 126;

    /// <summary>Some host may have a route to a good part of all unique local addresses. It has none to all of them.</summary>
    private const int DrawsMax = 16;

    /// <summary>The smallest packet that every IPv6 link carries (RFC 8200, 5). A kernel switches IPv6 off on a link that carries less.</summary>
    public const int MtuMin = 1280;

    /// <summary>Unique local addresses (RFC 4193): 56 random bits are as good as unique, so no host has to be asked.</summary>
    private static readonly Ipv6Subnet s_uniqueLocal = new((UInt128)0xfd << 120, 8);

    /// <summary>What containers can have: global unicast and unique local addresses.</summary>
    private static readonly ImmutableArray<Ipv6Subnet> s_usable = [new((UInt128)1 << 125, 3), new((UInt128)0xfc << 120, 7)];

    /// <summary>IpamDriver.RequestPool for IPv6. Which network it is for is told when that is bound, so nothing is kept.</summary>
    public void Request(long request, RequestPool asked)
    {
        if (Choose(asked.Pool, out Ipv6Subnet subnet) is { } reason)
        {
            context.Outbox.Refuse(request, reason);
        }
        else
        {
            context.Outbox.Reply(request, new Ipv6PoolGranted(subnet));
        }
    }

    /// <summary>Finds the IPv6 subnet of a network that is being made.</summary>
    /// <param name="wanted">CIDR notation, or empty for a new one; null: the network carries only IPv4.</param>
    /// <param name="pool">Its IPv4 subnet and gateway.</param>
    /// <param name="gateway">The IPv6 gateway that Docker shows; null where there is none.</param>
    /// <param name="mtu">What the network asks for, in bytes; 0: what the underlay carries.</param>
    /// <returns>Null, or why there is none, as a sentence.</returns>
    public string? Find(string? wanted, ProvisionalPool pool, IPAddress? gateway, int mtu, out Ipv6Subnet? subnet)
    {
        subnet = null;
        if (wanted is null)
        {
            return null;
        }

        if ((Choose(wanted, out Ipv6Subnet chosen) ?? Error(chosen, pool, mtu)) is { } reason)
        {
            return reason;
        }

        subnet = chosen;
        IPAddress counterpart = chosen.Counterpart(pool.Gateway, pool.Subnet);
        return gateway?.Equals(counterpart) != false
            ? null
            : $"the gateways {Ipv4.ToText(pool.Gateway)} and {gateway} are not at the same place in their subnets: leave out --gateway, or give "
                + $"--subnet {chosen} --gateway {counterpart}";
    }

    /// <summary>Finds the subnet of a network that is to carry only IPv6, and the places of its addresses.</summary>
    /// <param name="wanted">CIDR notation, or empty for a new one.</param>
    /// <param name="gateway">The gateway that Docker shows; null where there is none.</param>
    /// <returns>Null, or why there is none, as a sentence.</returns>
    public string? FindAlone(string wanted, IPAddress? gateway, out Ipv6Subnet subnet, out uint gatewayPlace)
    {
        gatewayPlace = 1;
        if (Choose(wanted, out subnet) is { } reason)
        {
            return reason;
        }

        return subnet.PrefixLength > PrefixMax ? $"subnet {subnet} has no room for containers: choose a larger one, such as a /64"
            : gateway is not null && !subnet.TryFind(gateway, subnet.ConcurrencyLimit, out gatewayPlace)
                ? $"the gateway {gateway} is not among the first {subnet.ConcurrencyLimit.Size} addresses of {subnet}: leave out --gateway, or choose a lower one"
            : null;
    }

    private string? Choose(string wanted, out Ipv6Subnet subnet)
    {
        if (wanted.Length == 0)
        {
            subnet = Draw();
            return null;
        }

        if (!Ipv6Subnet.TryParse(wanted, out subnet))
        {
            return $"'{wanted}' is not an IPv6 subnet: write it like fd12:3456:789a:1::/64, with only zeros behind the prefix";
        }

        Ipv6Subnet found = subnet;
        return s_usable.Any(usable => usable.Contains(found.Start) && found.PrefixLength >= usable.PrefixLength)
            ? null
            : $"subnet {subnet} is not for containers: choose one in fd00::/8, or leave it out";
    }

    /// <summary>A subnet at random that overlaps nothing; the last one drawn, if all did.</summary>
    private Ipv6Subnet Draw()
    {
        Ipv6Subnet subnet = default;
        for (int draw = 0; draw < DrawsMax; draw++)
        {
            UInt128 random = context.Random.NextUInt128() >> s_uniqueLocal.PrefixLength;
            subnet = Ipv6Subnet.Containing(s_uniqueLocal.Start | random, AutomaticPrefix);
            if (Overlap(subnet) is null)
            {
                break;
            }
        }

        return subnet;
    }

    private string? Error(Ipv6Subnet subnet, ProvisionalPool pool, int mtu)
    {
        if (UInt128.One << Math.Min(64, 128 - subnet.PrefixLength) < pool.Subnets.ConcurrencyLimit)
        {
            return $"subnet {subnet} has fewer addresses than {string.Join(", ", pool.Subnets.All)}, and each container gets one of both: choose a larger "
                + "IPv6 subnet, such as a /64";
        }

        if (mtu is > 0 and < MtuMin)
        {
            return $"IPv6 needs an MTU of at least {MtuMin} bytes, not {mtu}: leave out --ipv6, or choose another -o mtu";
        }

        return Overlap(subnet);
    }

    /// <summary>Which network of the mesh, or what else on a host, has a part of the subnet already.</summary>
    private string? Overlap(Ipv6Subnet subnet)
    {
        foreach ((NodeId node, NodeRecord record) in context.Table.Nodes)
        {
            if (record.Vtep.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 && subnet.Contains(Ipv6Subnet.ToUnit(record.Vtep)))
            {
                return $"subnet {subnet} overlaps the underlay: {context.Table.NameOf(node)} has the address {record.Vtep} in it: choose another --subnet";
            }
        }

        foreach ((NodeId node, HostSubnetsRecord taken) in context.Table.Taken)
        {
            if (taken.Ipv6.FirstOrDefault(other => other.Subnet.Overlaps(subnet)) is { Holder: { } holder } found)
            {
                return $"subnet {subnet} overlaps {found.Subnet} of {holder} on {context.Table.NameOf(node)}: choose another --subnet";
            }
        }

        return context.Table.Overlapping(subnet).FirstOrDefault(other => !other.Closing) is { } rival
            ? $"subnet {subnet} overlaps {rival.Record.Ipv6} of network {rival.Record.Name}: choose another --subnet"
            : null;
    }
}
