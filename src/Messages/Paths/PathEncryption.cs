namespace MeshNet.Messages;

/// <summary>What a host has published on the move of its paths into WireGuard.</summary>
/// <param name="Inherited">
/// The paths that were in clear before the upgrade to 0.7.0, at an address that the operator has not chosen. Each stays
/// in clear until its tunnel has answered, so that an upgrade cuts none.
/// </param>
public sealed record EncryptionRecord(ValueArray<InheritedPath> Inherited)
{
    /// <summary>The first byte. With this value, 0.7.0 has no public path in clear to a still older host.</summary>
    private const byte Required = 2;

    public static readonly EncryptionRecord None = new([]);

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Byte(Required);
        if (!Inherited.IsEmpty)
        {
            writer.Varint((ulong)Inherited.Length);
        }

        foreach (InheritedPath path in Inherited)
        {
            writer.Node(path.Peer);
            writer.Address(path.Own);
        }

        return writer.ToArray();
    }

    public static EncryptionRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        reader.Byte();
        List<InheritedPath> inherited = [];
        for (int left = reader.AtEnd ? 0 : reader.Count(bytesEach: 21); left > 0; left--)
        {
            inherited.Add(new(reader.Node(), reader.Address()));
        }

        return new([.. inherited]);
    }
}

/// <param name="Own">The address that the record's host has on its path to the peer.</param>
public sealed record InheritedPath(NodeId Peer, IPAddress Own);

/// <summary>A host's settings on paths in clear. Those of either end apply to a pair, so that both ends derive the same answer.</summary>
/// <param name="EncryptsAll">None of its paths may be in clear.</param>
/// <param name="Trusted">Subnets in which its paths may be in clear.</param>
public sealed record ClearTextPolicy(bool EncryptsAll, ValueArray<IPNetwork> Trusted)
{
    /// <limit of="Hosts" beyond="the settings are refused">Entries in <c>overlay.trusted-subnets</c></limit>
    public const int TrustedMax = 32;

    public static readonly ClearTextPolicy Default = new(EncryptsAll: false, []);

    internal void Write(WireWriter writer)
    {
        writer.Boolean(EncryptsAll);
        SubnetList.Write(writer, Trusted);
    }

    internal static ClearTextPolicy Read(ref WireReader reader) => new(reader.Boolean(), SubnetList.Read(ref reader));
}
