namespace MeshNet.Messages;

/// <summary>Whether the mesh encrypts the paths between public addresses. The highest stage that any host has published applies to all.</summary>
public enum EncryptionStage : byte
{
    /// <summary>As in a mesh that 0.2.0 founded: two hosts that reach each other use plain VXLAN.</summary>
    Off = 0,

    /// <summary>Those pairs set up their tunnels and probe them, but keep using plain VXLAN.</summary>
    Testing = 1,

    /// <summary>Those pairs use only their tunnels. Every host repeats this stage in its own log, so that it outlives any of them.</summary>
    Required = 2,
}

/// <summary>The stage that a host has published.</summary>
public sealed record EncryptionRecord(EncryptionStage Stage)
{
    public byte[] Encode() => [(byte)Stage];

    public static EncryptionRecord Decode(ReadOnlySpan<byte> bytes) => new((EncryptionStage)new WireReader(bytes).Byte());
}

/// <summary>A host's settings on paths in clear. Those of either end apply to a pair, so that both ends derive the same answer.</summary>
/// <param name="EncryptsAll">None of its paths may be in clear.</param>
/// <param name="Trusted">Public subnets that count as private.</param>
public sealed record ClearTextPolicy(bool EncryptsAll, ValueArray<IPNetwork> Trusted)
{
    /// <limit of="Hosts" beyond="the settings are refused">Entries in <c>overlay.trusted-subnets</c></limit>
    public const int TrustedMax = 32;

    public static readonly ClearTextPolicy Default = new(EncryptsAll: false, []);

    public bool Trusts(IPAddress address) => LocalUnderlay.IsPrivate(address) || Trusted.Any(subnet => subnet.Contains(address));

    internal void Write(WireWriter writer)
    {
        writer.Boolean(EncryptsAll);
        writer.Varint((ulong)Trusted.Length);
        foreach (IPNetwork subnet in Trusted)
        {
            writer.Address(subnet.BaseAddress);
            writer.Byte((byte)subnet.PrefixLength);
        }
    }

    internal static ClearTextPolicy Read(ref WireReader reader)
    {
        bool encryptsAll = reader.Boolean();
        List<IPNetwork> trusted = [];
        for (int left = reader.Count(bytesEach: 6); left > 0; left--)
        {
            string text = string.Create(CultureInfo.InvariantCulture, $"{reader.Address()}/{reader.Byte()}");
            trusted.Add(IPNetwork.TryParse(text, out IPNetwork subnet) ? subnet : throw new WireFormatException($"{text} is not a subnet"));
        }

        return new(encryptsAll, [.. trusted]);
    }
}
