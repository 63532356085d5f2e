namespace MeshNet.Messages;

/// <summary>One of the IPv4 subnets of a network.</summary>
/// <param name="Gateway">Its gateway address: reserved on every host.</param>
/// <param name="Range">Docker's <c>--ip-range</c> in it; null: all of it.</param>
public readonly record struct NetworkSubnet(Block Subnet, uint Gateway, Block? Range = null)
{
    /// <summary>The range for automatically assigned addresses.</summary>
    public Block Open => Range ?? Subnet;

    /// <summary>Addresses that are never assigned.</summary>
    public IEnumerable<uint> Reserved => [Subnet.Start, Subnet.Last, Gateway];
}

/// <summary>
/// The IPv4 subnets of a network. Each address has an offset ("place") counted across all of them; the offsets of each additional subnet begin at a multiple of its
/// size.
/// </summary>
public readonly record struct NetworkSubnets(Block First, ImmutableArray<NetworkSubnet> Further)
{
    public IEnumerable<Block> All => Further.Select(further => further.Subnet).Prepend(First);

    /// <summary>The number of offsets, including any gaps between subnets.</summary>
    public ulong OffsetCount => Further.Aggregate(First.Size, (end, further) => Begin(end, further.Subnet) + further.Subnet.Size);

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

    /// <summary>The offset of an address of the network.</summary>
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

    /// <summary>The address at an offset; null if there is none.</summary>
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
