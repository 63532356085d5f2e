namespace MeshNet.Messages;

/// <summary>A host's WireGuard parameters for encrypted networks.</summary>
/// <param name="Key">Its WireGuard public key; null while the mesh has no encrypted network, or after an error.</param>
/// <param name="Port">The UDP port of that device.</param>
/// <param name="Error">Why the host cannot use encrypted networks, and the remedy; empty if it can.</param>
public sealed record TunnelRecord(WireGuardKey? Key, ushort Port, string Error)
{
    /// <summary>Part of the format: a stored record may have this text before the error.</summary>
    private const string Marker = "its version has just changed: try again in a second";

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Boolean(Key is not null);
        if (Key is not null)
        {
            writer.Raw(Key.Bytes);
        }

        writer.Varint(Port);
        writer.Text(Error);
        return writer.ToArray();
    }

    public static TunnelRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        TunnelRecord record = new(
            reader.Boolean() ? new WireGuardKey(reader.Raw(WireGuardKey.Length)) : null,
            PortCodec.Port(reader.Varint()),
            reader.Text());
        return record.Error == Marker && !reader.AtEnd ? record with { Error = reader.Text() } : record;
    }
}
