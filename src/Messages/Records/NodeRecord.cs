namespace MeshNet.Messages;

/// <summary>What a node publishes about itself.</summary>
/// <param name="Name">The host's name, for display.</param>
/// <param name="Vtep">Where VXLAN packets for it go.</param>
/// <param name="UnderlayMtu">The smallest MTU of its paths to the other hosts, 576 … 65535.</param>
/// <param name="Version">The MeshNet version that it runs.</param>
public sealed record NodeRecord(string Name, IPAddress Vtep, int UnderlayMtu, string Version)
{
    /// <summary>The MAC of the interface that has <see cref="Vtep"/>; null where that is not Ethernet.</summary>
    public MacAddress? Mac { get; init; }

    /// <summary>The writer's capabilities. Every version rewrites this record at startup, but leaves records that it does not know.</summary>
    public ProtocolRevision Revision { get; init; } = ProtocolRevision.PortOwners;

    /// <summary>The host runs a version before 0.6.0, so no container traffic is exchanged with it.</summary>
    public bool IsTooOld => Revision < ProtocolRevision.PortOwners;

    public MeasuredMtus PathMtus { get; init; } = new(UnderlayMtu);

    /// <summary>
    /// The private subnets over which the operator joined this host, where its paths may be in clear (I12). Null if
    /// 0.6.0 wrote the record.
    /// </summary>
    public ValueArray<IPNetwork>? JoinedOver { get; init; }

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(Name);
        writer.Address(Vtep);
        writer.Varint((ulong)UnderlayMtu);
        writer.Text(Version);
        writer.Boolean(Mac is not null);
        writer.Raw(Mac?.ToArray() ?? []);
        writer.Byte((byte)Revision);
        PathMtus.Write(writer);
        if (JoinedOver is { } subnets)
        {
            SubnetList.Write(writer, subnets);
        }

        return writer.ToArray();
    }

    public static NodeRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        NodeRecord record = new(reader.Text(), reader.Address(), reader.Int32(), reader.Text());
        return record with
        {
            Mac = !reader.AtEnd && reader.Boolean() ? new MacAddress(reader.Raw(MacAddress.Length)) : null,
            Revision = reader.AtEnd ? ProtocolRevision.Unstated : (ProtocolRevision)reader.Byte(),
            PathMtus = reader.AtEnd ? record.PathMtus : MeasuredMtus.Read(ref reader),
            JoinedOver = reader.AtEnd ? null : SubnetList.Read(ref reader),
        };
    }
}

/// <summary>A daemon's capabilities; each revision includes those before it.</summary>
public enum ProtocolRevision : byte
{
    /// <summary>Version 0.1.0 writes none.</summary>
    Unstated = 0,

    /// <summary>Version 0.6.0, the oldest that shares a mesh with this one.</summary>
    PortOwners = 7,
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
