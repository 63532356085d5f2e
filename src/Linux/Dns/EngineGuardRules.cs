using MeshNet.Protocol.Dns;

namespace MeshNet.Linux.Dns;

/// <summary>
/// Lets only queries for certain names reach Docker's resolver, at whichever port, and with or without a daemon. The
/// daemon's own queries are no exception, because a container with raw sockets can imitate their mark and their port.
/// </summary>
internal static class EngineGuardRules
{
    // Offsets in bits from the start of the UDP header.
    private const int QuestionCount = 96;
    private const int QuestionName = 160;

    private const int BytesPerMatch = 8;

    /// <param name="awaitsDaemon">There is no other server, so a client should retry during a restart.</param>
    public static string Chains(IPAddress resolver, IEnumerable<string> names, bool awaitsDaemon) => $$"""
        chain engine_names {
            {{string.Concat(names.Select(name => $"{Match(name)} accept\n"))}}
        }
        chain engine_queries {
            meta l4proto udp @th,{{QuestionCount}},16 1 jump engine_names
            {{(awaitsDaemon ? "meta protocol @expected drop" : "")}}
            reject
        }
        chain engine {
            type filter hook input priority filter; policy accept;
            ip daddr {{resolver}} meta l4proto { tcp, udp } goto engine_queries
        }
        """;

    /// <summary>The mask ignores the bit that tells a letter's case.</summary>
    private static string Match(string name)
    {
        byte[] encoded = new byte[DnsName.BytesMax];
        _ = DnsName.TryWrite(name, encoded, out int length);
        IEnumerable<string> matches =
            from chunk in encoded[..length].Chunk(BytesPerMatch).Index()
            let mask = chunk.Item.Select(one => (byte)(char.IsAsciiLetter((char)one) ? 0xdf : 0xff)).ToArray()
            let value = chunk.Item.Zip(mask, (one, kept) => (byte)(one & kept)).ToArray()
            let field = $"@th,{QuestionName + (8 * BytesPerMatch * chunk.Index)},{8 * mask.Length}"
            select $"{field} & 0x{Convert.ToHexStringLower(mask)} == 0x{Convert.ToHexStringLower(value)}";
        return string.Join(' ', matches);
    }
}
