namespace MeshNet.Messages;

/// <summary>The ingress ports that a host has opened. Other hosts forward traffic that they cannot serve only to these.</summary>
public sealed record IngressRecord(ValueArray<PortRange> Open)
{
    /// <limit of="Hosts" beyond="from further ones, it cannot reach its own containers through another host">IPv6 addresses of a host with IPv6 ingress</limit>
    public const int AddressesMax = 32;

    /// <limit of="Hosts" beyond="only the host itself shows the rest">
    /// Unserved ingress ports that a host reports to the others
    /// </limit>
    public const int FindingsMax = 128;

    private const int AddressBytes = 16;

    /// <summary>The ports whose containers it leads IPv6 to from the transit links, whether or not it has opened them.</summary>
    public ValueArray<PortRange> Ipv6Ports { get; init; } = [];

    /// <summary>Its own, while it has <see cref="Ipv6Ports"/>. It cannot send replies to these back over a transit link.</summary>
    public ValueArray<IPAddress> Ipv6Addresses { get; init; } = [];

    /// <summary>What keeps the host's containers from serving their ports.</summary>
    public ValueArray<IngressFinding> Findings { get; init; } = [];

    public byte[] Encode()
    {
        WireWriter writer = new();
        Write(writer, Open);
        if (!Ipv6Ports.IsEmpty || !Findings.IsEmpty)
        {
            Write(writer, Ipv6Ports);
        }

        if (!Ipv6Ports.IsEmpty)
        {
            writer.Varint((ulong)Ipv6Addresses.Length);
            foreach (IPAddress address in Ipv6Addresses)
            {
                writer.Raw(address.GetAddressBytes());
            }
        }

        if (!Findings.IsEmpty)
        {
            IngressFinding.WriteAll(writer, Findings);
        }

        return writer.ToArray();
    }

    public static IngressRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        ImmutableArray<PortRange> open = PortCodec.ReadAll(ref reader);
        ImmutableArray<PortRange> ipv6 = reader.AtEnd ? [] : PortCodec.ReadAll(ref reader);
        IPAddress[] addresses = new IPAddress[ipv6.IsEmpty ? 0 : reader.Count(AddressBytes)];
        for (int i = 0; i < addresses.Length; i++)
        {
            addresses[i] = new(reader.Raw(AddressBytes));
        }

        ImmutableArray<IngressFinding> findings = reader.AtEnd ? [] : IngressFinding.ReadAll(ref reader);
        return new(open) { Ipv6Ports = ipv6, Ipv6Addresses = [.. addresses], Findings = findings };
    }

    private static void Write(WireWriter writer, ImmutableArray<PortRange> ports)
    {
        writer.Varint((ulong)ports.Length);
        foreach (PortRange port in ports)
        {
            port.Write(writer);
        }
    }
}
