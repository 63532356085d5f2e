namespace MeshNet.Messages;

/// <summary>A Paxos ballot: one attempt to decide an epoch. The start epoch keeps it unique, even after a crash.</summary>
public readonly record struct Ballot(ulong Round, NodeId Node, uint Start) : IComparable<Ballot>
{
    /// <summary>Lower than every real ballot.</summary>
    public static readonly Ballot None;

    public void Write(WireWriter writer)
    {
        writer.Varint(Round);
        writer.Node(Node);
        writer.Varint(Start);
    }

    public static Ballot Read(ref WireReader reader) => new(reader.Varint(), reader.Node(), reader.UInt32Varint());

    public int CompareTo(Ballot other) =>
        Round != other.Round ? Round.CompareTo(other.Round)
        : Node != other.Node ? Node.CompareTo(other.Node)
        : Start.CompareTo(other.Start);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Round}/{Node.ToShortString()}/{Start}");

    public static bool operator <(Ballot left, Ballot right) => left.CompareTo(right) < 0;

    public static bool operator >(Ballot left, Ballot right) => left.CompareTo(right) > 0;

    public static bool operator <=(Ballot left, Ballot right) => left.CompareTo(right) <= 0;

    public static bool operator >=(Ballot left, Ballot right) => left.CompareTo(right) >= 0;
}
