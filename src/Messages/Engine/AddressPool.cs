namespace MeshNet.Messages;

/// <summary>An entry of dockerd's <c>default-address-pools</c>: the operator's choice of where local bridges get their subnets.</summary>
/// <param name="Size">The prefix length of a subnet.</param>
public sealed record AddressPool(Block Base, int Size)
{
    /// <summary>Bounds a search: a /8 can be cut into millions of subnets.</summary>
    private const ulong SubnetsMax = 4096;

    /// <summary>The smallest subnet with room for a gateway and a container.</summary>
    private const int PrefixMax = 30;

    /// <param name="fromEnd">Starts at the end that Docker reaches last.</param>
    public IEnumerable<Block> Subnets(bool fromEnd)
    {
        Block first = new(Base.Start, (byte)Math.Max(Base.PrefixLength, Math.Min(Size, PrefixMax)));
        ulong count = Base.Size / first.Size;
        for (ulong index = 0; index < Math.Min(count, SubnetsMax); index++)
        {
            yield return first with { Start = (uint)(Base.Start + ((fromEnd ? count - 1 - index : index) * first.Size)) };
        }
    }
}
