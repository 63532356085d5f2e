namespace MeshNet.Messages;

/// <summary>Inbound traffic that a container's policy allows.</summary>
/// <param name="From">The source MAC; zero: any container of the network. MACs cannot be spoofed (ADR 26).</param>
/// <param name="Protocol"><c>tcp</c>, <c>udp</c> or <c>sctp</c>; empty: everything.</param>
/// <param name="Port">0 where the protocol is empty.</param>
public readonly record struct AllowEntry(MacAddress From, string Protocol, ushort Port) : IComparable<AllowEntry>
{
    public int CompareTo(AllowEntry other) => From.CompareTo(other.From) is not 0 and var from ? from
        : string.CompareOrdinal(Protocol, other.Protocol) is not 0 and var protocol ? protocol
        : Port.CompareTo(other.Port);

    public static bool operator <(AllowEntry left, AllowEntry right) => left.CompareTo(right) < 0;

    public static bool operator >(AllowEntry left, AllowEntry right) => left.CompareTo(right) > 0;

    public static bool operator <=(AllowEntry left, AllowEntry right) => left.CompareTo(right) <= 0;

    public static bool operator >=(AllowEntry left, AllowEntry right) => left.CompareTo(right) >= 0;
}
