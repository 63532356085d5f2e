using MeshNet.Protocol.Ipam;

namespace MeshNet.Protocol.Tests.Ipam;

public sealed class SubnetIndexTests
{
    [Fact]
    public void The_index_finds_what_a_comparison_with_all_finds()
    {
        SplitMix64 random = new(1);
        Block[] subnets = [.. Enumerable.Range(0, 300).Select(_ => Block.Containing(0x0A000000 + (uint)random.Next(1 << 16), (byte)(16 + random.Next(17))))];
        SubnetIndex index = new();
        for (int number = 0; number < subnets.Length; number++)
        {
            index.Add(SubnetIndex.Widen(subnets[number]), new((UInt128)number));
            if (number % 3 == 0)
            {
                index.Remove(SubnetIndex.Widen(subnets[number]), new((UInt128)number));
            }
        }

        Assert.All(subnets, subnet => Assert.Equal(
            Enumerable.Range(0, subnets.Length).Where(number => number % 3 != 0 && subnets[number].Overlaps(subnet)),
            index.Overlapping(SubnetIndex.Widen(subnet)).Select(network => (int)network.Value).Order()));
    }
}
