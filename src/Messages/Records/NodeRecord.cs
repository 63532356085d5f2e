namespace MeshNet.Messages;

/// <summary>What a node publishes about itself.</summary>
/// <param name="Name">The host's name, for display.</param>
/// <param name="Vtep">Where VXLAN packets for it go.</param>
/// <param name="UnderlayMtu">The smallest MTU of its paths to the other hosts, 576 … 65535.</param>
/// <param name="Version">The MeshNet version that it runs.</param>
public sealed record NodeRecord(string Name, IPAddress Vtep, int UnderlayMtu, string Version)
{
    /// <summary>The MAC of the interface that has <see cref="Vtep"/>; null where that is not Ethernet. An earlier version does not write it.</summary>
    public MacAddress? Mac { get; init; }

    /// <summary>The writer's capabilities. Every version rewrites this record at startup, but leaves records that it does not know.</summary>
    public ProtocolRevision Revision { get; init; } = ProtocolRevision.PortOwners;

    /// <summary>Null if an earlier version wrote the record.</summary>
    public MeasuredMtus? PathMtus { get; init; }

    /// <summary>
    /// The private subnets over which the operator joined this host, where its paths may be in clear (I12). Null if
    /// 0.6.0 wrote the record. It is encoded only after <see cref="PathMtus"/>.
    /// </summary>
    public ValueArray<IPNetwork>? JoinedOver { get; init; }

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(Name);
        writer.Address(Vtep);
        writer.Varint((ulong)UnderlayMtu);
        writer.Text(Version);
        if (Revision >= ProtocolRevision.HostMac)
        {
            writer.Boolean(Mac is not null);
            writer.Raw(Mac?.ToArray() ?? []);
        }

        if (Revision > ProtocolRevision.HostMac)
        {
            writer.Byte((byte)Revision);
            PathMtus?.Write(writer);
            if (PathMtus is not null && JoinedOver is { } subnets)
            {
                SubnetList.Write(writer, subnets);
            }
        }

        return writer.ToArray();
    }

    public static NodeRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        NodeRecord record = new(reader.Text(), reader.Address(), reader.Int32(), reader.Text());
        return reader.AtEnd ? record with { Revision = ProtocolRevision.First } : record with
        {
            Mac = reader.Boolean() ? new MacAddress(reader.Raw(MacAddress.Length)) : null,
            Revision = reader.AtEnd ? ProtocolRevision.HostMac : (ProtocolRevision)reader.Byte(),
            PathMtus = reader.AtEnd ? null : MeasuredMtus.Read(ref reader),
            JoinedOver = reader.AtEnd ? null : SubnetList.Read(ref reader),
        };
    }
}

/// <summary>A daemon's capabilities; each revision includes those before it. The first two are inferred from the node record's length.</summary>
public enum ProtocolRevision : byte
{
    /// <summary>It does not support encrypted networks.</summary>
    First = 0,

    /// <summary>It supports encrypted networks if it keeps a <see cref="TunnelRecord"/>.</summary>
    HostMac = 1,

    /// <summary>It supports encrypted networks, and decrypts packets with synthetic nonces.</summary>
    SyntheticNonces = 2,

    /// <summary>It reaches hosts behind NAT, and keeps its <see cref="PathsRecord"/> current.</summary>
    NatTraversal = 3,

    /// <summary>Version 0.3.0: it follows the mesh's rule on paths in clear.</summary>
    Sites = 4,

    /// <summary>
    /// Version 0.4.0: each of its tunnels has a preshared key of its own, it repeats lock-outs and revocations, and it
    /// answers a <see cref="KeyRequest"/>.
    /// </summary>
    PairKeys = 5,

    /// <summary>Version 0.5.0: it knows the network option <c>single-interface</c>.</summary>
    SingleInterface = 6,

    /// <summary>Version 0.6.0: it unmasks forwarded ingress, and gives it only to containers that ask for it.</summary>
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
