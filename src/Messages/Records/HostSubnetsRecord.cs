using System.Runtime.InteropServices;
using System.Text;

namespace MeshNet.Messages;

/// <summary>A subnet that is already in use on a host, so that no network of the mesh can have it.</summary>
/// <param name="Holder">What uses it, for display: <c>interface wg0</c>.</param>
public readonly record struct TakenSubnet(Block Subnet, string Holder)
{
    /// <summary>A route this wide acts as a default route, like a VPN's two /1 routes, and takes no subnet.</summary>
    public static bool IsCatchAll(Block destination) => destination.PrefixLength <= 7;

    /// <summary>The holder that is a Docker network. Hosts compare this text, so it must not change.</summary>
    public static string HolderOf(string network, string driver) => $"network {network} (driver {driver})";
}

/// <summary>An IPv6 subnet that is already in use on a host.</summary>
public readonly record struct TakenIpv6Subnet(Ipv6Subnet Subnet, string Holder);

/// <summary>The subnets that a host has routes to, and those of its engine's other networks.</summary>
public sealed record HostSubnetsRecord(ImmutableArray<TakenSubnet> Subnets)
{
    /// <summary>A host with more of them reports the largest ones.</summary>
    /// <limit of="Networks" beyond="the smallest are ignored">Subnets of a host that the mesh avoids, per address family</limit>
    public const int SubnetsMax = 256;

    private const int HolderBytesMax = 256;
    private const int BytesEach = 6;
    private const int Ipv6BytesEach = 18;

    /// <summary>The IPv6 subnets, with the same limit. None if a stored record ends before them.</summary>
    public ImmutableArray<TakenIpv6Subnet> Ipv6 { get; init; } = [];

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Varint((ulong)Subnets.Length);
        foreach (TakenSubnet taken in Subnets)
        {
            writer.Block(taken.Subnet);
            writer.Text(Cut(taken.Holder));
        }

        writer.Varint((ulong)Ipv6.Length);
        foreach (TakenIpv6Subnet taken in Ipv6)
        {
            writer.Ipv6Subnet(taken.Subnet);
            writer.Text(Cut(taken.Holder));
        }

        return writer.ToArray();
    }

    public static HostSubnetsRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        TakenSubnet[] subnets = new TakenSubnet[reader.Count(BytesEach)];
        for (int i = 0; i < subnets.Length; i++)
        {
            subnets[i] = new(reader.Block(), reader.Text(HolderBytesMax));
        }

        // A stored record may end here.
        TakenIpv6Subnet[] ipv6 = new TakenIpv6Subnet[reader.AtEnd ? 0 : reader.Count(Ipv6BytesEach)];
        for (int i = 0; i < ipv6.Length; i++)
        {
            ipv6[i] = new(reader.Ipv6Subnet(), reader.Text(HolderBytesMax));
        }

        return new(ImmutableCollectionsMarshal.AsImmutableArray(subnets)) { Ipv6 = ImmutableCollectionsMarshal.AsImmutableArray(ipv6) };
    }

    /// <summary>Truncates: Docker does not limit network names, and an overlong one would make the whole record unreadable.</summary>
    private static string Cut(string holder)
    {
        int length = 0;
        int bytes = 0;
        foreach (Rune rune in holder.EnumerateRunes())
        {
            bytes += rune.Utf8SequenceLength;
            if (bytes > HolderBytesMax)
            {
                return holder[..length];
            }

            length += rune.Utf16SequenceLength;
        }

        return holder;
    }
}
