namespace MeshNet.Messages;

/// <summary>What a node publishes about itself.</summary>
/// <param name="Name">The host's name, for display.</param>
/// <param name="Vtep">Where VXLAN packets for it go.</param>
/// <param name="UnderlayMtu">The smallest MTU of its paths to the other hosts, 576 … 65535.</param>
/// <param name="Version">The MeshNet version that it runs.</param>
public sealed record NodeRecord(string Name, IPAddress Vtep, int UnderlayMtu, string Version)
{
    /// <summary>Part of the format: 0.7.0 takes a host that writes a lower number for too old.</summary>
    private const byte Revision = 7;

    /// <summary>The MAC of the interface that has <see cref="Vtep"/>; null where that is not Ethernet.</summary>
    public MacAddress? Mac { get; init; }

    /// <summary>The host runs a version before 0.7.0, so no container traffic is exchanged with it.</summary>
    public bool IsTooOld { get; private init; }

    public MeasuredMtus PathMtus { get; init; } = new(UnderlayMtu);

    /// <summary>The private subnets over which it was joined, where its paths may be in clear (I12).</summary>
    public ValueArray<IPNetwork> JoinedOver { get; init; } = [];

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(Name);
        writer.Address(Vtep);
        writer.Varint((ulong)UnderlayMtu);
        writer.Text(Version);
        writer.Boolean(Mac is not null);
        writer.Raw(Mac?.ToArray() ?? []);
        writer.Byte(Revision);
        PathMtus.Write(writer);
        SubnetList.Write(writer, JoinedOver);
        return writer.ToArray();
    }

    public static NodeRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        NodeRecord record = new(reader.Text(), reader.Address(), reader.Int32(), reader.Text());
        MacAddress? mac = !reader.AtEnd && reader.Boolean() ? new MacAddress(reader.Raw(MacAddress.Length)) : null;
        if (!reader.AtEnd)
        {
            // The revision does not tell 0.6.0 from 0.7.0. Only the subnets at the end do.
            reader.Byte();
        }

        return record with
        {
            Mac = mac,
            PathMtus = reader.AtEnd ? record.PathMtus : MeasuredMtus.Read(ref reader),
            IsTooOld = reader.AtEnd,
            JoinedOver = reader.AtEnd ? [] : SubnetList.Read(ref reader),
        };
    }
}

/// <summary>The header record of a log: tombstones up to <paramref name="Floor"/> are collected everywhere (R8).</summary>
public sealed record LogHead(LogVersion Floor)
{
    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Version(Floor);
        return writer.ToArray();
    }

    public static LogHead Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.Version());
    }
}
