namespace MeshNet.Protocol.Ipam;

/// <summary>Finds the networks that overlap a subnet, without a full scan. IPv4 subnets occupy the top 32 bits.</summary>
internal sealed class SubnetIndex
{
    private readonly SortedSet<(UInt128 Start, byte PrefixLength, UInt128 Network)> _subnets = [];

    /// <summary>Every prefix length ever added; there are few.</summary>
    private readonly SortedSet<byte> _prefixLengths = [];

    public static Ipv6Subnet Widen(Block subnet) => new((UInt128)subnet.Start << 96, subnet.PrefixLength);

    public void Add(Ipv6Subnet subnet, NetworkId network)
    {
        _subnets.Add((subnet.Start, subnet.PrefixLength, network.Value));
        _prefixLengths.Add(subnet.PrefixLength);
    }

    public void Remove(Ipv6Subnet subnet, NetworkId network) => _subnets.Remove((subnet.Start, subnet.PrefixLength, network.Value));

    /// <summary>Two subnets overlap only if one contains the other: returns the supernets, then the subnets.</summary>
    public IEnumerable<NetworkId> Overlapping(Ipv6Subnet subnet) => _prefixLengths
        .Where(length => length < subnet.PrefixLength)
        .Select(length => (Start: subnet.Start & ~HostBits(length), Length: length))
        .SelectMany(outer => _subnets.GetViewBetween((outer.Start, outer.Length, UInt128.MinValue), (outer.Start, outer.Length, UInt128.MaxValue)))
        .Concat(_subnets.GetViewBetween(
            (subnet.Start, subnet.PrefixLength, UInt128.MinValue), (subnet.Start | HostBits(subnet.PrefixLength), byte.MaxValue, UInt128.MaxValue)))
        .Select(found => new NetworkId(found.Network));

    private static UInt128 HostBits(byte prefixLength) => prefixLength >= 128 ? UInt128.Zero : UInt128.MaxValue >> prefixLength;
}
