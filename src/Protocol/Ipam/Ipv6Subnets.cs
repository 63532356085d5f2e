using MeshNet.Protocol.Networks;

namespace MeshNet.Protocol.Ipam;

/// <summary>Chooses and validates networks' IPv6 subnets. They need no ownership: each address is paired with an IPv4 address, which has an owner.</summary>
public sealed class Ipv6Subnets(MeshContext context)
{
    private const byte AutomaticPrefix = 64;

    /// <summary>The smallest subnet with room for a container besides the first, last and gateway addresses.</summary>
    private const byte PrefixMax = 126;

    /// <summary>Bounds the random draws: a host may have a route to much of the ULA space, but not to all of it.</summary>
    private const int DrawsMax = 16;

    /// <summary>The minimum IPv6 MTU (RFC 8200, 5). The kernel disables IPv6 on a link with a smaller one.</summary>
    public const int MtuMin = 1280;

    /// <summary>Unique local addresses (RFC 4193): 56 random bits are as good as unique, so no host has to be asked.</summary>
    private static readonly Ipv6Subnet s_uniqueLocal = new((UInt128)0xfd << 120, 8);

    /// <summary>What containers can have: global unicast and unique local addresses.</summary>
    private static readonly ImmutableArray<Ipv6Subnet> s_usable = [new((UInt128)1 << 125, 3), new((UInt128)0xfc << 120, 7)];

    /// <summary>The latest automatic subnets. Docker passes one back as if the user had chosen it.</summary>
    private readonly List<Ipv6Subnet> _automatic = [];

    /// <summary>Whether a new network's subnet is automatic, as its trait.</summary>
    public NetworkTraits TakeTraits(Ipv6Subnet? subnet) =>
        _automatic.RemoveAll(one => one == subnet) > 0 ? NetworkTraits.AnyIpv6Subnet : NetworkTraits.None;

    /// <summary>Whether Docker has this automatic subnet for a network that it is still creating.</summary>
    public bool IsGranted(Ipv6Subnet subnet) => _automatic.Contains(subnet);

    /// <summary>IpamDriver.RequestPool for IPv6. The subnet is passed again when the network is bound.</summary>
    /// <param name="likely">The subnet of the network that is probably being created again.</param>
    public void Request(long request, RequestPool asked, Ipv6Subnet? likely)
    {
        if (asked.Pool.Length == 0)
        {
            context.Outbox.Reply(request, new Ipv6PoolGranted(ChooseAutomatic(likely)));
        }
        else if (Choose(asked.Pool, out Ipv6Subnet subnet) is { } reason)
        {
            context.Outbox.Refuse(request, reason, RefusalCode.SubnetUnavailable);
        }
        else
        {
            context.Outbox.Reply(request, new Ipv6PoolGranted(subnet));
        }
    }

    public Ipv6Subnet ChooseAutomatic(Ipv6Subnet? preferred) =>
        NoteAutomatic(preferred is { PrefixLength: AutomaticPrefix } subnet ? subnet : Draw(AutomaticPrefix));

    /// <summary>Finds the IPv6 subnet of a network that is being made.</summary>
    /// <param name="wanted">CIDR notation, or empty for a new one; null: the network carries only IPv4.</param>
    /// <param name="pool">Its IPv4 subnet and gateway.</param>
    /// <param name="gateway">The IPv6 gateway that Docker shows; null where there is none.</param>
    /// <param name="mtu">The requested MTU in bytes; 0 derives it from the underlay.</param>
    /// <param name="yielding">A holder of hosts' subnets that does not count.</param>
    /// <returns>Null, or why there is none, as a sentence.</returns>
    public string? Find(
        string? wanted, ProvisionalPool pool, IPAddress? gateway, int mtu, out Ipv6Subnet? subnet,
        WithheldMirrors? withheld = null, string? yielding = null)
    {
        subnet = null;
        if (wanted is null)
        {
            return null;
        }

        if ((Choose(wanted, out Ipv6Subnet chosen)
            ?? Error(chosen, pool, mtu) ?? Overlap(chosen, withheld, yielding)) is { } reason)
        {
            return reason;
        }

        subnet = chosen;
        IPAddress counterpart = chosen.Counterpart(pool.Gateway, pool.Subnet);
        return gateway?.Equals(counterpart) != false
            ? null
            : $"the gateways {Ipv4.ToText(pool.Gateway)} and {gateway} are not at the same offset in their subnets: leave out --gateway, or give "
                + $"--subnet {chosen} --gateway {counterpart}";
    }

    /// <summary>Finds the subnet of an IPv6-only network, and its gateway's offset.</summary>
    /// <param name="wanted">CIDR notation, or empty for a new one.</param>
    /// <param name="gateway">The gateway that Docker shows; null where there is none.</param>
    /// <returns>Null, or why there is none, as a sentence.</returns>
    public string? FindIpv6Only(string wanted, IPAddress? gateway, out Ipv6Subnet subnet, out uint gatewayOffset)
    {
        gatewayOffset = 1;
        if (Choose(wanted, out subnet) is { } reason)
        {
            return reason;
        }

        return subnet.PrefixLength > PrefixMax ? $"subnet {subnet} has no room for containers: choose a larger one, such as a /64"
            : gateway is not null && !subnet.TryFind(gateway, subnet.Offsets, out gatewayOffset)
                ? $"the gateway {gateway} is not among the first {subnet.Offsets.Size} addresses of {subnet}: leave out --gateway, or choose a lower one"
            : null;
    }

    private string? Choose(string wanted, out Ipv6Subnet subnet)
    {
        if (wanted.Length == 0)
        {
            subnet = NoteAutomatic(Draw(AutomaticPrefix));
            return null;
        }

        if (!Ipv6Subnet.TryParse(wanted, out subnet))
        {
            return $"'{wanted}' is not an IPv6 subnet: write it like fd12:3456:789a:1::/64";
        }

        // Docker's way to ask for an automatic subnet of a given size: ::/64.
        if (subnet.Start == UInt128.Zero && subnet.PrefixLength > s_uniqueLocal.PrefixLength)
        {
            subnet = NoteAutomatic(Draw(subnet.PrefixLength));
            return null;
        }

        Ipv6Subnet found = subnet;
        return s_usable.Any(usable => usable.Contains(found.Start) && found.PrefixLength >= usable.PrefixLength)
            ? null
            : $"subnet {subnet} cannot be used for containers: choose one in fd00::/8, or leave it out";
    }

    private Ipv6Subnet NoteAutomatic(Ipv6Subnet subnet)
    {
        const int CreationsMax = 256;
        _automatic.Add(subnet);
        _automatic.RemoveRange(0, Math.Max(0, _automatic.Count - CreationsMax));
        return subnet;
    }

    /// <summary>A subnet at random that overlaps nothing; the last one drawn, if all did.</summary>
    public Ipv6Subnet Draw(byte prefix)
    {
        Ipv6Subnet subnet = default;
        for (int draw = 0; draw < DrawsMax; draw++)
        {
            UInt128 random = context.Random.NextUInt128() >> s_uniqueLocal.PrefixLength;
            subnet = Ipv6Subnet.Containing(s_uniqueLocal.Start | random, prefix);
            if (Overlap(subnet) is null)
            {
                break;
            }
        }

        return subnet;
    }

    private static string? Error(Ipv6Subnet subnet, ProvisionalPool pool, int mtu)
    {
        if (UInt128.One << Math.Min(64, 128 - subnet.PrefixLength) < pool.Subnets.OffsetCount)
        {
            return $"subnet {subnet} has fewer addresses than {string.Join(", ", pool.Subnets.All)}, and each container gets one of both: choose a larger "
                + "IPv6 subnet, such as a /64";
        }

        if (mtu is > 0 and < MtuMin)
        {
            return $"IPv6 needs an MTU of at least {MtuMin} bytes, not {mtu}: leave out --ipv6, or choose another -o mtu";
        }

        return null;
    }

    /// <summary>Describes the mesh network or host subnet that overlaps this one, if any.</summary>
    /// <param name="withheld">Given while the network's name is unknown.</param>
    public string? Overlap(Ipv6Subnet subnet, WithheldMirrors? withheld = null, string? yielding = null)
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
            IEnumerable<TakenIpv6Subnet> held = taken.Ipv6.Where(other => other.Holder != yielding);
            if (held.FirstOrDefault(other => other.Subnet.Overlaps(subnet)) is { Holder: { } holder } found)
            {
                return $"subnet {subnet} overlaps {found.Subnet} of {holder} on {context.Table.NameOf(node)}: choose another --subnet";
            }
        }

        return context.Table.Overlapping(subnet).FirstOrDefault(
            other => !other.Closing && withheld?.MayBeRecreated(other, subnet.ToNetwork()) != true) is { } rival
            ? $"subnet {subnet} overlaps {rival.Record.Ipv6} of network {rival.Record.Name}: choose another --subnet"
            : null;
    }
}
