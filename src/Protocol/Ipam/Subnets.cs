using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Ipam;

/// <summary>Allocates networks' subnets from the automatic pool, or validates the one that the user gave.</summary>
public sealed class Subnets(MeshContext context)
{
    /// <summary>The smallest subnet that holds a network, a broadcast, a gateway address and one container.</summary>
    private const int PrefixMax = 30;

    private const int PrefixMin = 8;

    /// <summary>Special-purpose ranges, which containers cannot use.</summary>
    private static readonly ImmutableArray<(Block Block, string Use)> s_special =
    [
        (new(0x00000000, 8), "kept for \"this network\""),
        (new(0x7F000000, 8), "loopback"),
        (new(0xA9FE0000, 16), "link-local"),
        (new(0xE0000000, 4), "multicast"),
        (new(0xF0000000, 4), "reserved"),
    ];

    private AutomaticSubnets Automatic => field ??= new(context, Obstacle);

    public static bool IsAutomatic(string subnet) => subnet.Length == 0 || SizeAlone(subnet) is not null;

    /// <summary>Docker's way to ask for an automatic subnet of a given size: <c>--subnet 0.0.0.0/26</c>.</summary>
    /// <returns>The prefix length; null for any other text.</returns>
    public static byte? SizeAlone(string text) => Block.TryParse(text, out Block subnet) && subnet.Start == 0 ? subnet.PrefixLength : null;

    /// <summary>
    /// Finds a subnet, and calls <paramref name="done"/> with it or with a reason. A fixed one needs no other host,
    /// even in the automatic pool: a conflict over it is decided like one over a name (R16).
    /// </summary>
    /// <param name="withheld">Given while the network's name is unknown.</param>
    public void Obtain(string wanted, Action<Block?, string> done, WithheldMirrors? withheld = null)
    {
        if ((wanted.Length == 0 ? context.Settings.AutomaticPrefix : SizeAlone(wanted)) is { } prefix and >= PrefixMin and <= PrefixMax)
        {
            Automatic.Obtain(prefix, done);
            return;
        }

        if ((Check(wanted, out Block subnet) ?? Overlap(subnet, withheld)) is { } reason)
        {
            done(null, reason);
            return;
        }

        Load(new(subnet, []));
        done(subnet, "");
    }

    /// <summary>
    /// The error if a subnet overlaps a host's underlay address or local subnets. Other drivers may still use it: a macvlan network has the subnet of the link that
    /// it is on.
    /// </summary>
    /// <param name="yielding">A holder that does not count.</param>
    public string? Error(Block subnet, string? yielding = null) => OnHosts(subnet, yielding) is { } other
        ? $"subnet {subnet} overlaps {other.Description}: choose another --subnet"
        : null;

    /// <summary>The same for all subnets of a network.</summary>
    public string? Error(NetworkSubnets subnets, string? yielding = null) =>
        subnets.All.Select(subnet => Error(subnet, yielding)).FirstOrDefault(error => error is not null);

    /// <summary>Whether a subnet could be chosen automatically now, if this host owned it.</summary>
    public bool IsAvailable(Block subnet) => Automatic.MayChoose(subnet) && Obstacle(subnet) is null;

    /// <summary>Publishes the subnets of this host's routes and of its engine's other networks.</summary>
    public void Describe(long request, DescribeHostSubnets asked)
    {
        context.Journal.Put(RecordKey.HostSubnets, asked.Taken.Encode());
        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public void GiveBack(NetworkSubnets subnets)
    {
        foreach (Block subnet in subnets.All)
        {
            Pool.Unuse(subnet);
        }
    }

    /// <summary>Marks stored subnets as used in the automatic pool.</summary>
    public void Load(NetworkSubnets subnets)
    {
        foreach (Block subnet in subnets.All.Where(Automatic.MayChoose))
        {
            Pool.Use(subnet);
        }
    }

    /// <inheritdoc cref="AutomaticSubnets.ResumeAfter"/>
    public void ResumeAfter(Block subnet) => Automatic.ResumeAfter(subnet);

    private FreeSpace Pool => context.Ledger.Space(SpaceId.AutomaticPool);

    private SubnetObstacle? Obstacle(Block subnet) =>
        OnHosts(subnet)
        ?? s_special.Where(special => special.Block.Overlaps(subnet)).Select(special => new SubnetObstacle(special.Block, $"{special.Block}, which is {special.Use}"))
            .FirstOrDefault()
        ?? (context.Table.OpenOverlapping(subnet) is { } network ? new(network.Record.Ipv4Subnets.All.FirstOrDefault(subnet.Overlaps, subnet), network.Title) : null);

    /// <summary>A host's underlay address in the subnet, or else a local subnet of a host that overlaps it.</summary>
    private SubnetObstacle? OnHosts(Block subnet, string? yielding = null)
    {
        foreach ((NodeId node, NodeRecord record) in context.Table.Nodes)
        {
            if (record.Vtep.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork && subnet.Contains(Ipv4.ToUnit(record.Vtep)))
            {
                return new(Block.Single(Ipv4.ToUnit(record.Vtep)), $"the underlay: {context.Table.NameOf(node)} has the address {record.Vtep} in it");
            }
        }

        foreach ((NodeId node, HostSubnetsRecord taken) in context.Table.Taken)
        {
            foreach (TakenSubnet other in taken.Subnets)
            {
                if (other.Subnet.Overlaps(subnet) && other.Holder != yielding)
                {
                    return new(other.Subnet, $"{other.Subnet} of {other.Holder} on {context.Table.NameOf(node)}");
                }
            }
        }

        return null;
    }

    private static string? Check(string text, out Block subnet)
    {
        if (!Block.TryParse(text, out subnet))
        {
            return $"'{text}' is not an IPv4 subnet in CIDR notation: write it like 10.50.0.0/24{AddressText.Hint(text)}";
        }

        if (subnet.PrefixLength is < PrefixMin or > PrefixMax)
        {
            return $"subnet {subnet} has an unusable size: choose /{PrefixMin} to /{PrefixMax}";
        }

        return Special(subnet);
    }

    private static string? Special(Block subnet)
    {
        foreach ((Block block, string use) in s_special)
        {
            if (block.Overlaps(subnet))
            {
                return $"subnet {subnet} is in {block}, which is {use}: choose one in 10.0.0.0/8, 172.16.0.0/12 or 192.168.0.0/16";
            }
        }

        return null;
    }

    public string? Overlap(Block subnet, WithheldMirrors? withheld = null) => context.Table.Overlapping(subnet)
        .FirstOrDefault(other => !other.Closing && withheld?.MayBeRecreated(other, subnet.ToNetwork()) != true) is { } network
        ? $"subnet {subnet} overlaps {network.Title}, created on {context.Table.CreatedOn(network)}: choose another --subnet, or remove that one"
        : null;
}
