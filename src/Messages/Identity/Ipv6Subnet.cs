using System.Buffers.Binary;

namespace MeshNet.Messages;

/// <summary>The IPv6 subnet of a network. <paramref name="Start"/> is aligned to the prefix.</summary>
public readonly record struct Ipv6Subnet(UInt128 Start, byte PrefixLength)
{
    private const int Bits = 128;

    /// <summary>The first 2^24 places of a subnet, written as the block 0.0.0.0/8.</summary>
    public static readonly Block AllPlaces = new(0, 8);

    /// <summary>
    /// As many places as a network without IPv4 has: who owns a place owns the address there, as who owns an IPv4 address owns its counterpart.
    /// </summary>
    public Block ConcurrencyLimit => new(0, (byte)Math.Max(AllPlaces.PrefixLength, PrefixLength - (Bits - 32)));

    /// <summary>The part of this subnet that a block of its places stands for.</summary>
    public Ipv6Subnet PartAt(Block places) => new(Start + places.Start, (byte)(places.PrefixLength + Bits - 32));

    /// <summary>The part in which those are who have an IPv4 address in a block of one of the subnets.</summary>
    public Ipv6Subnet CounterpartOf(Block block, NetworkSubnets subnets) =>
        new(Start + subnets.PlaceOf(block.Start), (byte)(block.PrefixLength + Bits - 32));

    public IPNetwork ToNetwork() => new(ToAddress(Start), PrefixLength);

    public bool Contains(UInt128 address) => Align(address, PrefixLength) == Start;

    public bool Contains(Ipv6Subnet other) => other.PrefixLength >= PrefixLength && Contains(other.Start);

    public bool Overlaps(Ipv6Subnet other) => Contains(other.Start) || other.Contains(Start);

    /// <summary>
    /// The IPv6 address of whoever has an IPv4 address: the one at the same place in this subnet. So fd00::5 belongs to 10.0.0.5 of
    /// 10.0.0.0/24, and who owns the one owns the other.
    /// </summary>
    public IPAddress Counterpart(uint address, Block subnet) => ToAddress(Start + (address - subnet.Start));

    /// <summary>The same where the network has several subnets of IPv4, which this one is for.</summary>
    public IPAddress Counterpart(uint address, NetworkSubnets subnets) => ToAddress(Start + subnets.PlaceOf(address));

    /// <summary>The IPv4 address whose counterpart an IPv6 address is.</summary>
    public bool TryFind(IPAddress counterpart, Block subnet, out uint address) => TryFind(counterpart, new NetworkSubnets(subnet, []), out address);

    public bool TryFind(IPAddress counterpart, NetworkSubnets subnets, out uint address)
    {
        uint? found = counterpart.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 ? subnets.At(ToUnit(counterpart) - Start) : null;
        address = found ?? 0;
        return found is not null;
    }

    /// <summary>The IPv4 address of whoever has an address of either family on a network; null for an IPv6 address that goes with none.</summary>
    public static uint? HolderOf(IPAddress address, NetworkSubnets subnets, Ipv6Subnet? ipv6) =>
        address.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork ? Ipv4.ToUnit(address)
            : ipv6?.TryFind(address, subnets, out uint holder) == true ? holder
            : null;

    /// <summary>Reads CIDR notation; host bits must be zero, which the framework's own reader would clear.</summary>
    public static bool TryParse(string? text, out Ipv6Subnet subnet)
    {
        subnet = default;
        if (text?.Split('/') is not [var start, var length]
            || !IPAddress.TryParse(start, out IPAddress? address)
            || address.AddressFamily != System.Net.Sockets.AddressFamily.InterNetworkV6
            || address.ScopeId != 0
            || !byte.TryParse(length, NumberStyles.None, CultureInfo.InvariantCulture, out byte prefix)
            || prefix > Bits)
        {
            return false;
        }

        subnet = new(ToUnit(address), prefix);
        return Align(subnet.Start, prefix) == subnet.Start;
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{ToAddress(Start)}/{PrefixLength}");

    /// <summary>The subnet of a prefix length that holds an address.</summary>
    public static Ipv6Subnet Containing(UInt128 address, byte prefixLength) => new(Align(address, prefixLength), prefixLength);

    public static UInt128 ToUnit(IPAddress address) => BinaryPrimitives.ReadUInt128BigEndian(address.GetAddressBytes());

    private static IPAddress ToAddress(UInt128 unit)
    {
        Span<byte> bytes = stackalloc byte[Bits / 8];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, unit);
        return new(bytes);
    }

    private static UInt128 Align(UInt128 address, byte prefixLength) =>
        prefixLength == 0 ? 0 : address & (UInt128.MaxValue << (Bits - prefixLength));
}
