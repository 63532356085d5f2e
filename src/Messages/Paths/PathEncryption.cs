namespace MeshNet.Messages;

/// <summary>
/// Whether the paths between public addresses are encrypted where one end runs 0.6.0. The highest stage that any host
/// has published applies to all.
/// </summary>
public enum EncryptionStage : byte
{
    /// <summary>As in a mesh that 0.2.0 founded: two hosts that reach each other use plain VXLAN.</summary>
    Off = 0,

    /// <summary>Those pairs set up their tunnels and probe them, but keep using plain VXLAN.</summary>
    Testing = 1,

    /// <summary>Those pairs use only their tunnels. Every host repeats this stage in its own log, so that it outlives any of them.</summary>
    Required = 2,
}

/// <summary>What a host has published on the move of its paths into WireGuard.</summary>
public sealed record EncryptionRecord(EncryptionStage Stage)
{
    public static readonly EncryptionRecord None = new(EncryptionStage.Off);

    /// <summary>
    /// The paths that 0.6.0 had in clear at an address that the operator has not chosen. Each stays in clear until its
    /// tunnel has answered, so that an upgrade cuts none.
    /// </summary>
    public ValueArray<InheritedPath> Inherited { get; init; }

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Byte((byte)Stage);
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
        EncryptionStage stage = (EncryptionStage)reader.Byte();
        List<InheritedPath> inherited = [];
        for (int left = reader.AtEnd ? 0 : reader.Count(bytesEach: 21); left > 0; left--)
        {
            inherited.Add(new(reader.Node(), reader.Address()));
        }

        return new(stage) { Inherited = [.. inherited] };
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
