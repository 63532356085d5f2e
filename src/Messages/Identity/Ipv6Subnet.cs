using System.Buffers.Binary;

namespace MeshNet.Messages;

/// <summary>The IPv6 subnet of a network. <paramref name="Start"/> is aligned to the prefix.</summary>
public readonly record struct Ipv6Subnet(UInt128 Start, byte PrefixLength)
{
    private const int Bits = 128;

    /// <summary>The first 2^24 offsets ("places") of a subnet, written as the block 0.0.0.0/8.</summary>
    public static readonly Block AllOffsets = new(0, 8);

    /// <summary>The offsets that an IPv6-only network allocates from. Owning an offset, like owning an IPv4 address, implies owning the matching IPv6 address.</summary>
    public Block Offsets => new(0, (byte)Math.Max(AllOffsets.PrefixLength, PrefixLength - (Bits - 32)));

    /// <summary>The part of this subnet that a block of offsets maps to.</summary>
    public Ipv6Subnet PartAt(Block places) => new(Start + places.Start, (byte)(places.PrefixLength + Bits - 32));

    /// <summary>The part of this subnet that an IPv4 block of one of the network's subnets maps to.</summary>
    public Ipv6Subnet CounterpartOf(Block block, NetworkSubnets subnets) =>
        new(Start + subnets.PlaceOf(block.Start), (byte)(block.PrefixLength + Bits - 32));

    public IPNetwork ToNetwork() => new(ToAddress(Start), PrefixLength);

    public bool Contains(UInt128 address) => Align(address, PrefixLength) == Start;

    public bool Contains(Ipv6Subnet other) => other.PrefixLength >= PrefixLength && Contains(other.Start);

    public bool Overlaps(Ipv6Subnet other) => Contains(other.Start) || other.Contains(Start);

    /// <summary>
    /// The IPv6 address paired with an IPv4 address: the one at the same offset in this subnet. So 10.0.0.5 of 10.0.0.0/24 maps to fd00::5, and the owner of one
    /// owns the other.
    /// </summary>
    public IPAddress Counterpart(uint address, Block subnet) => ToAddress(Start + (address - subnet.Start));

    /// <summary>The IPv6 address paired with an IPv4 address, for a network with several IPv4 subnets.</summary>
    public IPAddress Counterpart(uint address, NetworkSubnets subnets) => ToAddress(Start + subnets.PlaceOf(address));

    /// <summary>Finds the IPv4 address paired with an IPv6 address.</summary>
    public bool TryFind(IPAddress counterpart, Block subnet, out uint address) => TryFind(counterpart, new NetworkSubnets(subnet, []), out address);

    public bool TryFind(IPAddress counterpart, NetworkSubnets subnets, out uint address)
    {
        uint? found = counterpart.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 ? subnets.At(ToUnit(counterpart) - Start) : null;
        address = found ?? 0;
        return found is not null;
    }

    /// <summary>Maps an address of either family to the endpoint's IPv4 address; null for an IPv6 address that is paired with none.</summary>
    public static uint? HolderOf(IPAddress address, NetworkSubnets subnets, Ipv6Subnet? ipv6) =>
        address.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork ? Ipv4.ToUnit(address)
            : ipv6?.TryFind(address, subnets, out uint holder) == true ? holder
            : null;

    /// <summary>Reads CIDR notation; host bits must be zero, whereas .NET's parser would clear them.</summary>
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
