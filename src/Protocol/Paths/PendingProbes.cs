namespace MeshNet.Protocol.Paths;

/// <summary>Numbers probes, and keeps those in flight. An answer counts however late it is, until <see cref="Capacity"/> later probes have displaced its own.</summary>
internal sealed class PendingProbes(ulong lastId)
{
    private const uint Capacity = 2048;

    private readonly Dictionary<uint, SentProbe> _pending = [];

    /// <param name="probe">Null for one that gets no answer.</param>
    /// <returns>Its id. An answer carries the lower 32 bits, which are never those of a <see cref="LinkAck.Hint"/>.</returns>
    public ulong Add(SentProbe? probe)
    {
        _pending.Remove((uint)(++lastId - Capacity));
        if ((uint)lastId == LinkAck.Hint)
        {
            return Add(probe);
        }

        if (probe is not null)
        {
            _pending[(uint)lastId] = probe;
        }

        return lastId;
    }

    public SentProbe? Find(uint id) => _pending.GetValueOrDefault(id);

    public SentProbe? Take(uint id) => _pending.Remove(id, out SentProbe? probe) ? probe : null;

    public void Clear() => _pending.Clear();
}

/// <param name="To">Of a link probe, unless a relay carries it.</param>
internal sealed record SentProbe(NodeId Target, IPEndPoint? To, TimeSpan SentAt)
{
    /// <summary>Called with the time of the answer; null for a link probe, whose answer says more.</summary>
    public Action<TimeSpan>? Answered { get; init; }
}
