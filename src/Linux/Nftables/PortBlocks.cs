namespace MeshNet.Linux.Nftables;

/// <summary>
/// Splits a port range into aligned blocks, so that a masked port can be looked up in a hash set. Any range takes at
/// most 104 blocks. Unlike the elements of an interval set, the blocks of two rules may overlap.
/// </summary>
internal static class PortBlocks
{
    public static readonly ImmutableArray<int> Sizes = [1, 16, 256, 4096];

    /// <summary>The nftables expression for the start of the block that a packet's destination port is in.</summary>
    public static string Key(int size) => size == 1 ? "th dport" : $"th dport & {0x10000 - size}";

    public static IEnumerable<(int Start, int Size)> Of(PortRange ports)
    {
        int start = ports.First;
        while (start <= ports.Last)
        {
            int size = Sizes.Last(one => start % one == 0 && start + one - 1 <= ports.Last);
            yield return (start, size);
            start += size;
        }
    }
}
