namespace MeshNet.Messages;

/// <summary>A WireGuard client. Each of its endpoints carries a copy, so it exists for as long as one of them does.</summary>
/// <param name="Number">From 1, unique on its host: the firewall mark and the routing table of its packets.</param>
/// <param name="Expires">In whole seconds, by the wall clock of its host; null: never.</param>
public sealed record ClientRecord(WireGuardKey Key, byte Number, DateTimeOffset? Expires)
{
    /// <summary>The only names and ports that it may reach; empty if it may reach its whole networks.</summary>
    public ValueArray<AllowRule> Destinations { get; init; } = [];

    /// <summary>Completes a record that was read, with the destinations that follow it.</summary>
    internal ClientRecord LimitedTo(ImmutableArray<AllowRule> destinations) =>
        destinations.IsEmpty ? this : this with { Key = Inverted(Key), Destinations = destinations };

    /// <summary>Part of the format, which stores hold: a limited client's key is written inverted.</summary>
    private static WireGuardKey Inverted(WireGuardKey key) => new([.. key.Bytes.ToArray().Select(one => (byte)~one)]);

    internal void Write(WireWriter writer)
    {
        writer.Raw((Destinations.IsEmpty ? Key : Inverted(Key)).Bytes);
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
