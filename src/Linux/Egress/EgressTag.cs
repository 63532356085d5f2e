namespace MeshNet.Linux.Egress;

/// <summary>What a link's rules found out about a packet. Replies pass whatever it is, except for a new link.</summary>
internal enum EgressVerdict
{
    /// <summary>The packet is allowed unless its destination is this host.</summary>
    Internet = 1,

    /// <summary>The packet is refused, except in a dry run.</summary>
    Unlisted = 2,

    /// <summary>No exit host serves the packet, so it is refused even in a dry run.</summary>
    Unserved = 3,

    Exit = 4,

    /// <summary>The packet is dropped silently, so that its sender tries again.</summary>
    RepliesOnly = 5,

    NewLink = 6,

    /// <summary>For the bridge's other containers. The host does not take its copy of a broadcast.</summary>
    Neighbours = 7,
}

/// <summary>
/// A verdict travels from the link to the IP hooks in the packet's priority. Unlike the mark, no VPN uses that, and a
/// veth clears what a container has set. The low bits have the link's index, or the exit host's zone.
/// </summary>
internal static class EgressTag
{
    public const int NumberMask = 0xf_ffff;

    private const int VerdictShift = 20;
    private const uint VerdictMask = 0xff70_0000;
    private const uint Expiring = 0x80_0000;
    private const int UsualTtl = 64;

    public static string Number => $"meta priority & 0x{NumberMask:x}";

    public static string IsAny => FieldRange.EgressTag.Match;

    public static string Is(EgressVerdict verdict) => $"meta priority & 0x{VerdictMask:x} == 0x{Of(verdict, 0):x}";

    public static string Set(EgressVerdict verdict, int number) => $"meta priority set 0x{Of(verdict, number):x}";

    /// <summary>
    /// Rules that also lower the TTL to 1, so that the packet is not forwarded while the IP hooks lack their table. For
    /// an exit host, a TTL that is not the usual one, or that after a single-interface gateway, stays for traceroute.
    /// </summary>
    public static string SetExpiring(EgressVerdict verdict, int number)
    {
        string tag = $"meta priority set 0x{Of(verdict, number) | Expiring:x} accept";
        return verdict == EgressVerdict.Exit
            ? $"ip ttl {UsualTtl - 1}-{UsualTtl} ip ttl set 1 {tag}\n{Set(verdict, number)} accept"
            : $"meta protocol ip ip ttl set 1 {tag}\nmeta protocol ip6 ip6 hoplimit set 1 {tag}\ndrop";
    }

    /// <param name="field">"ip ttl" or "ip6 hoplimit".</param>
    public static string Restore(string field) => $"meta priority & 0x{Expiring:x} != 0 {field} set {UsualTtl}";

    private static uint Of(EgressVerdict verdict, int number) =>
        FieldRange.EgressTag.Value | ((uint)verdict << VerdictShift) | (uint)(number & NumberMask);
}
