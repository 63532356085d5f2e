namespace MeshNet.Messages;

/// <summary>
/// An edge: a server outside the mesh that forwards its ports to the hosts through WireGuard. Every host repeats the
/// newest record of each name in its own log (docs/internals/design/ingress.md).
/// </summary>
/// <param name="Address">The server's IPv4 address or DNS name.</param>
/// <param name="Key">The server's public key. No host stores the private one.</param>
public sealed record EdgeRecord(string Name, string Address, ushort Port, WireGuardKey Key)
{
    public const ushort DefaultPort = 7951;

    /// <summary>The name is also that of the server's interface.</summary>
    /// <limit of="Hosts" beyond="refused">Characters in an edge's name</limit>
    public const int NameLengthMax = 15;

    /// <limit of="Hosts" beyond="further hosts serve its ports through the others, and cannot connect out through it">
    /// Hosts with a tunnel to an edge
    /// </limit>
    public const int HostsMax = 32;

    /// <summary>Counts how often the name was added.</summary>
    public uint Generation { get; init; }

    public bool IsRemoved { get; init; }

    /// <summary>Counts the changes of <see cref="Hosts"/> within a generation.</summary>
    public uint Revision { get; init; }

    /// <summary>The peers in the newest file that was printed for the server.</summary>
    public ValueArray<EdgeHost> Hosts { get; init; }

    /// <summary>23 bits of the key, from which the hosts derive link names and addresses.</summary>
    public uint Id => (uint)((Key.Bytes[0] << 15) | (Key.Bytes[1] << 7) | (Key.Bytes[2] >> 1));

    /// <summary>The address of the edge's namespace on its veth to the host.</summary>
    public IPAddress PeerAddress => Ipv4.ToAddress(Ipv4.ToUnit(ReservedRange.EdgeLinks.BaseAddress) + (2 * Id));

    public RecordKey LogKey => new(RecordKind.Edge, Name.Aggregate(UInt128.Zero, (all, one) => (all << 8) | one), 0);

    public static bool IsName(string name) => name.Length is > 0 and <= NameLengthMax
        && char.IsAsciiLetterLower(name[0])
        && name.All(one => char.IsAsciiLetterLower(one) || char.IsAsciiDigit(one) || one == '-');

    public static EdgeRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        EdgeRecord edge = new(
            reader.Text(), reader.Text(), PortCodec.Port(reader.Varint()), new(reader.Raw(WireGuardKey.Length)))
        {
            Generation = reader.UInt32Varint(),
            IsRemoved = reader.Boolean(),
            Revision = reader.UInt32Varint(),
        };
        EdgeHost[] hosts = new EdgeHost[reader.Count(bytesEach: WireGuardKey.Length)];
        for (int i = 0; i < hosts.Length; i++)
        {
            hosts[i] = new(reader.Node(), new(reader.Raw(WireGuardKey.Length)), reader.Byte());
        }

        return IsName(edge.Name)
            ? edge with { Hosts = [.. hosts] }
            : throw new WireFormatException("an edge's name is invalid");
    }

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(Name);
        writer.Text(Address);
        writer.Varint(Port);
        writer.Raw(Key.Bytes);
        writer.Varint(Generation);
        writer.Boolean(IsRemoved);
        writer.Varint(Revision);
        writer.Varint((ulong)Hosts.Length);
        foreach (EdgeHost host in Hosts)
        {
            writer.Node(host.Id);
            writer.Raw(host.Key.Bytes);
            writer.Byte(host.Number);
        }

        return writer.ToArray();
    }

    public EdgeHost? Find(NodeId host) => Hosts.FirstOrDefault(one => one.Id == host);

    /// <summary>A removal wins over every renewal, also over those of a host that has not heard of it (I15).</summary>
    public bool Supersedes(EdgeRecord? other)
    {
        if (other is null)
        {
            return true;
        }

        int order = (Generation, IsRemoved, Revision).CompareTo((other.Generation, other.IsRemoved, other.Revision));
        return order > 0 || (order == 0 && Encode().AsSpan().SequenceCompareTo(other.Encode()) > 0);
    }
}

/// <summary>A host in an edge's file.</summary>
/// <param name="Number">From 1. A renewal keeps it, so that the server's old file works until it is replaced.</param>
public sealed record EdgeHost(NodeId Id, WireGuardKey Key, byte Number)
{
    /// <summary>The server's UDP port for this host's WireGuard clients.</summary>
    public int ClientPort => EdgeRecord.DefaultPort + Number;
}
