namespace MeshNet.Messages;

/// <summary>
/// How a host takes part in encrypted networks. A host whose version knows none has no such record, or one that a later version left behind.
/// </summary>
/// <param name="Key">Of its WireGuard device; null while the mesh has no encrypted network, or there is an obstacle.</param>
/// <param name="Port">The UDP port of that device.</param>
/// <param name="Error">Why the host can have no such network, and what to do about it; empty where it can.</param>
public sealed record TunnelRecord(WireGuardKey? Key, ushort Port, string Error)
{
    /// <summary>
    /// Stands where earlier versions expect the obstacle, which they read only of their own host. One that knows encryption therefore replaces the
    /// record at its start, and one that does not leaves it: so the others can tell which kind a host has gone back to.
    /// </summary>
    private const string Marker = "its version has just changed: try again in a second";

    /// <summary>Written by a version that states its <see cref="ProtocolRevision"/>, and void once the host's node record states none.</summary>
    public bool NeedsRevision { get; init; } = true;

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Boolean(Key is not null);
        if (Key is not null)
        {
            writer.Raw(Key.Bytes);
        }

        writer.Varint(Port);
        if (NeedsRevision)
        {
            writer.Text(Marker);
        }

        writer.Text(Error);
        return writer.ToArray();
    }

    public static TunnelRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        TunnelRecord record = new(
            reader.Boolean() ? new WireGuardKey(reader.Raw(WireGuardKey.Length)) : null,
            PortRange.Port(reader.Varint()),
            reader.Text());
        return record.Error == Marker && !reader.AtEnd ? record with { Error = reader.Text() } : record with { NeedsRevision = false };
    }
}
