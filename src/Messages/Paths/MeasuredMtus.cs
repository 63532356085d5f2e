namespace MeshNet.Messages;

/// <summary>The MTUs of one host's paths to the others, in bytes.</summary>
/// <param name="Widest">The MTU of every path that <see cref="Narrow"/> does not list.</param>
public sealed record MeasuredMtus(int Widest)
{
    /// <summary>Bounds the node record. A host with more narrow paths lowers <see cref="Widest"/> instead.</summary>
    public const int NarrowMax = 32;

    /// <summary>No path is known to be narrower than its links.</summary>
    public static readonly MeasuredMtus Unlimited = new(int.MaxValue);

    /// <summary>The paths with a lower MTU, by the host at their other end.</summary>
    public ImmutableSortedDictionary<NodeId, int> Narrow { get; private init; } = ImmutableSortedDictionary<NodeId, int>.Empty;

    public int Smallest => Narrow.Values.Append(Widest).Min();

    /// <param name="widest">The MTU of the paths that are not given, and the limit of those that are.</param>
    public static MeasuredMtus Of(int widest, IReadOnlyDictionary<NodeId, int> paths)
    {
        int limit = paths.Values.Order().Skip(NarrowMax).Append(widest).Min();
        return new(limit) { Narrow = paths.Where(path => path.Value < limit).ToImmutableSortedDictionary() };
    }

    public static MeasuredMtus Read(ref WireReader reader)
    {
        int widest = reader.Int32();
        SortedDictionary<NodeId, int> paths = [];
        for (int left = reader.Count(bytesEach: 17); left > 0; left--)
        {
            paths[reader.Node()] = reader.Int32();
        }

        return Of(widest, paths);
    }

    public int To(NodeId peer) => Narrow.GetValueOrDefault(peer, Widest);

    /// <summary>With no path wider than the link.</summary>
    public MeasuredMtus Within(int link) => Of(Math.Min(Widest, link), Narrow);

    public void Write(WireWriter writer)
    {
        writer.Varint((ulong)Widest);
        writer.Varint((ulong)Narrow.Count);
        foreach ((NodeId peer, int mtu) in Narrow)
        {
            writer.Node(peer);
            writer.Varint((ulong)mtu);
        }
    }

    public bool Equals(MeasuredMtus? other) => other is not null && Widest == other.Widest && Narrow.SequenceEqual(other.Narrow);

    public override int GetHashCode() => HashCode.Combine(Widest, Narrow.Count);
}
