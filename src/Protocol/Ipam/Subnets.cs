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

    /// <summary>The first sixteenth of the pool is used last: Swarm has the same default pool, starts at its first address, and ignores other users of it.</summary>
    private uint _cursor = context.Settings.AutomaticPool.Start + (uint)(context.Settings.AutomaticPool.Size / 16);

    /// <summary>Finds a subnet, owned where it must be (R17), and calls <paramref name="done"/> with it or with a reason.</summary>
    public void Obtain(string wanted, Action<Block?, string> done)
    {
        if (wanted.Length == 0)
        {
            ObtainAutomatic(done);
            return;
        }

        if (Check(wanted, out Block subnet) is { } reason)
        {
            done(null, reason);
            return;
        }

        if (!context.Settings.AutomaticPool.Contains(subnet))
        {
            done(subnet, "");
            return;
        }

        context.Requester.Acquire(SpaceId.AutomaticPool, subnet, subnet.PrefixLength, context.Now, refusal =>
        {
            if (refusal is null)
            {
                Pool.Use(subnet);
                done(subnet, "");
            }
            else
            {
                done(null, $"subnet {subnet} is in the automatic pool {context.Settings.AutomaticPool} and not available: {refusal}");
            }
        });
    }

    /// <summary>
    /// The error if a subnet overlaps a host's underlay address or local subnets. Other drivers may still use it: a macvlan network has the subnet of the link that
    /// it is on.
    /// </summary>
    public string? Error(Block subnet)
    {
        foreach ((NodeId node, NodeRecord record) in context.Table.Nodes)
        {
            if (record.Vtep.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork && subnet.Contains(Ipv4.ToUnit(record.Vtep)))
            {
                return $"subnet {subnet} overlaps the underlay: {context.Table.NameOf(node)} has the address {record.Vtep} in it: choose another --subnet";
            }
        }

        foreach ((NodeId node, HostSubnetsRecord taken) in context.Table.Taken)
        {
            foreach (TakenSubnet other in taken.Subnets)
            {
                if (other.Subnet.Overlaps(subnet))
                {
                    return $"subnet {subnet} overlaps {other.Subnet} of {other.Holder} on {context.Table.NameOf(node)}: choose another --subnet";
                }
            }
        }

        return null;
    }

    /// <summary>The same for all subnets of a network.</summary>
    public string? Error(NetworkSubnets subnets) => subnets.All.Select(Error).FirstOrDefault(error => error is not null);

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
        foreach (Block subnet in subnets.All.Where(context.Settings.AutomaticPool.Contains))
        {
            Pool.Use(subnet);
        }
    }

    /// <summary>The search for the next automatic subnet continues after this one, unless it is already further on.</summary>
    public void ResumeAfter(Block subnet) => _cursor = Math.Max(_cursor, subnet.Last + 1);

    private FreeSpace Pool => context.Ledger.Space(SpaceId.AutomaticPool);

    private void ObtainAutomatic(Action<Block?, string> done)
    {
        byte prefix = context.Settings.AutomaticPrefix;
        context.Requester.Acquire(SpaceId.AutomaticPool, null, prefix, context.Now, refusal =>
        {
            if (refusal is not null)
            {
                done(null, $"no /{prefix} is free in the automatic pool {context.Settings.AutomaticPool} ({refusal}): choose a subnet with --subnet");
                return;
            }

            if (NextAutomatic(prefix) is not { } subnet)
            {
                done(null, $"every free /{prefix} in this host's share of {context.Settings.AutomaticPool} overlaps a subnet that a host of the mesh uses "
                    + "already: choose a subnet with --subnet");
                return;
            }

            _cursor = subnet.Last + 1;
            Pool.Use(subnet);
            done(subnet, "");
        });
    }

    /// <summary>The next free subnet that overlaps nothing. Each attempt continues after the last, and their number is bounded.</summary>
    private Block? NextAutomatic(byte prefix)
    {
        const int AttemptsMax = 4096;
        uint from = _cursor;
        for (int attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (Pool.FindFree(prefix, from) is not { } subnet)
            {
                return null;
            }

            if ((Special(subnet) ?? Overlap(subnet) ?? Error(subnet)) is null)
            {
                return subnet;
            }

            from = subnet.Last + 1;
        }

        return null;
    }

    private string? Check(string text, out Block subnet)
    {
        if (!Block.TryParse(text, out subnet))
        {
            return $"'{text}' is not an IPv4 subnet in CIDR notation: write it like 10.50.0.0/24{AddressText.Hint(text)}";
        }

        if (subnet.PrefixLength is < PrefixMin or > PrefixMax)
        {
            return $"subnet {subnet} has an unusable size: choose /{PrefixMin} to /{PrefixMax}";
        }

        return Special(subnet) ?? Overlap(subnet);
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

    private string? Overlap(Block subnet) => context.Table.OpenOverlapping(subnet) is { } network
        ? $"subnet {subnet} overlaps {network.Title}, created on {context.Table.NameOf(network.Creator)}: choose another --subnet, or remove that one"
        : null;
}
