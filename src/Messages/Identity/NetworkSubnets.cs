namespace MeshNet.Messages;

/// <summary>One of the IPv4 subnets of a network.</summary>
/// <param name="Gateway">Its gateway address: reserved on every host.</param>
/// <param name="Range">Docker's <c>--ip-range</c> in it; null: all of it.</param>
public readonly record struct NetworkSubnet(Block Subnet, uint Gateway, Block? Range = null)
{
    /// <summary>Where containers get addresses that ask for none.</summary>
    public Block Open => Range ?? Subnet;

    /// <summary>No container gets these.</summary>
    public IEnumerable<uint> Reserved => [Subnet.Start, Subnet.Last, Gateway];
}

/// <summary>
/// Where the addresses of a network are: in one subnet, or in several. Each address has a place, counted through all of them, and those of a
/// further subnet begin at a multiple of its size.
/// </summary>
public readonly record struct NetworkSubnets(Block First, ImmutableArray<NetworkSubnet> Further)
{
    public IEnumerable<Block> All => Further.Select(further => further.Subnet).Prepend(First);

    /// <summary>How many places there are; some of them may be between two subnets.</summary>
    public ulong ConcurrencyLimit => Further.Aggregate(First.Size, (end, further) => Begin(end, further.Subnet) + further.Subnet.Size);

    /// <summary>The subnet that an address is in.</summary>
    public Block? Holding(uint address)
    {
        if (First.Contains(address))
        {
            return First;
        }

        foreach (NetworkSubnet further in Further)
        {
            if (further.Subnet.Contains(address))
            {
                return further.Subnet;
            }
        }

        return null;
    }

    /// <summary>The place of an address of the network.</summary>
    public ulong PlaceOf(uint address)
    {
        ulong end = First.Size;
        foreach (NetworkSubnet further in First.Contains(address) ? [] : Further)
        {
            ulong begin = Begin(end, further.Subnet);
            if (further.Subnet.Contains(address))
            {
                return begin + (address - further.Subnet.Start);
            }

            end = begin + further.Subnet.Size;
        }

        return address - First.Start;
    }

    /// <summary>The address at a place; null where there is none.</summary>
    public uint? At(UInt128 place)
    {
        ulong end = First.Size;
        if (place < end)
        {
            return First.Start + (uint)place;
        }

        foreach (NetworkSubnet further in Further)
        {
            ulong begin = Begin(end, further.Subnet);
            end = begin + further.Subnet.Size;
            if (place >= begin && place < end)
            {
                return further.Subnet.Start + (uint)(place - begin);
            }
        }

        return null;
    }

    private static ulong Begin(ulong end, Block subnet) => (end + subnet.Size - 1) / subnet.Size * subnet.Size;
}
