namespace MeshNet.Protocol.Ipam;

/// <summary>A subnet that Docker has asked for and no network has bound yet (R15). Its id becomes the network's.</summary>
/// <param name="FromPool">The subnet is out of the automatic pool.</param>
public sealed record ProvisionalPool(NetworkId Id, Block Subnet, uint Gateway, bool FromPool)
{
    /// <summary>Docker's <c>--ip-range</c>; null: the whole subnet.</summary>
    public Block? Range { get; init; }

    /// <summary>The new network's additional subnets, each of which began as a separate pool.</summary>
    public ImmutableArray<NetworkSubnet> Further { get; init; } = [];

    /// <summary>No subnet was asked for. Not stored: a pool lives for milliseconds.</summary>
    public bool IsAutomatic { get; init; }

    public NetworkSubnets Subnets => new(Subnet, Further);

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Block(Subnet);
        writer.UInt32(Gateway);
        writer.Boolean(FromPool);
        if (Range is not null || !Further.IsEmpty)
        {
            writer.Block(Range ?? Subnet);
        }

        if (!Further.IsEmpty)
        {
            writer.Subnets(Further);
        }

        return writer.ToArray();
    }

    public static ProvisionalPool Decode(NetworkId id, ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        ProvisionalPool pool = new(id, reader.Block(), reader.UInt32(), reader.Boolean());
        Block range = reader.AtEnd ? pool.Subnet : reader.Block();
        return pool with { Range = range == pool.Subnet ? null : range, Further = reader.AtEnd ? [] : reader.Subnets() };
    }
}
