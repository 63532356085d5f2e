namespace MeshNet.Messages;

/// <summary>The ingress ports that a host has opened. Other hosts forward traffic that they cannot serve only to these.</summary>
public sealed record IngressRecord(ImmutableArray<PortRange> Open)
{
    /// <limit of="Hosts" beyond="from further ones, it cannot reach its own containers through another host">IPv6 addresses of a host with IPv6 ingress</limit>
    public const int AddressesMax = 32;

    private const int AddressBytes = 16;

    /// <summary>The ports whose containers it leads IPv6 to from the transit links, whether or not it has opened them.</summary>
    public ImmutableArray<PortRange> Ipv6Ports { get; init; } = [];

    /// <summary>Its own, while it has <see cref="Ipv6Ports"/>. It cannot send replies to these back over a transit link.</summary>
    public ImmutableArray<IPAddress> Ipv6Addresses { get; init; } = [];

    public byte[] Encode()
    {
        WireWriter writer = new();
        Write(writer, Open);
        if (!Ipv6Ports.IsEmpty)
        {
            Write(writer, Ipv6Ports);
            writer.Varint((ulong)Ipv6Addresses.Length);
            foreach (IPAddress address in Ipv6Addresses)
            {
                writer.Raw(address.GetAddressBytes());
            }
        }

        return writer.ToArray();
    }

    public static IngressRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        ImmutableArray<PortRange> open = PortRange.ReadAll(ref reader);
        ImmutableArray<PortRange> ipv6 = reader.AtEnd ? [] : PortRange.ReadAll(ref reader);
        IPAddress[] addresses = new IPAddress[ipv6.IsEmpty ? 0 : reader.Count(AddressBytes)];
        for (int i = 0; i < addresses.Length; i++)
        {
            addresses[i] = new(reader.Raw(AddressBytes));
        }

        return new(open) { Ipv6Ports = ipv6, Ipv6Addresses = [.. addresses] };
    }

    public bool Equals(IngressRecord? other) =>
        other is not null && Open.SequenceEqual(other.Open) && Ipv6Ports.SequenceEqual(other.Ipv6Ports) && Ipv6Addresses.SequenceEqual(other.Ipv6Addresses);

    public override int GetHashCode() => HashCode.Combine(Open.Length, Ipv6Ports.Length);

    private static void Write(WireWriter writer, ImmutableArray<PortRange> ports)
    {
        writer.Varint((ulong)ports.Length);
        foreach (PortRange port in ports)
        {
            port.Write(writer);
        }
    }
}
