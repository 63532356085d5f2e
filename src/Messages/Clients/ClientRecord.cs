namespace MeshNet.Messages;

/// <summary>A WireGuard client. Each of its endpoints carries a copy, so it exists for as long as one of them does.</summary>
/// <param name="Number">From 1, unique on its host: the firewall mark and the routing table of its packets.</param>
/// <param name="Expires">In whole seconds, by the wall clock of its host; null: never.</param>
public sealed record ClientRecord(WireGuardKey Key, byte Number, DateTimeOffset? Expires)
{
    internal void Write(WireWriter writer)
    {
        writer.Raw(Key.Bytes);
        writer.Byte(Number);
        writer.Varint((ulong)(Expires?.ToUnixTimeSeconds() ?? 0));
    }

    internal static ClientRecord Read(ref WireReader reader) => new(new(reader.Raw(WireGuardKey.Length)), reader.Byte(), reader.Varint() switch
    {
        0 => null,
        var seconds when seconds <= (ulong)DateTimeOffset.MaxValue.ToUnixTimeSeconds() => DateTimeOffset.FromUnixTimeSeconds((long)seconds),
        var seconds => throw new WireFormatException($"the expiry {seconds} is out of range"),
    });
}
