namespace MeshNet.Protocol.Paths;

/// <summary>Numbers probes, and keeps those in flight. An answer counts however late it is, until <see cref="Capacity"/> later probes have displaced its own.</summary>
internal sealed class PendingProbes(ulong lastId)
{
    private const uint Capacity = 2048;

    private readonly Dictionary<uint, SentProbe> _pending = [];

    /// <summary>An answer carries the lower 32 bits of the id, which are never those of a <see cref="LinkAck.Hint"/>.</summary>
    public ulong NextId()
    {
        _pending.Remove((uint)(++lastId - Capacity));
        return (uint)lastId == LinkAck.Hint ? NextId() : lastId;
    }

    public void Add(SentProbe sent) => _pending[(uint)sent.Probe.Id] = sent;

    public SentProbe? Find(uint id) => _pending.GetValueOrDefault(id);

    public SentProbe? Take(uint id) => _pending.Remove(id, out SentProbe? probe) ? probe : null;

    public void Clear() => _pending.Clear();
}

/// <param name="Answered">Called with the time of the answer; null on a link, where the answer is a <see cref="LinkAck"/>.</param>
internal sealed record SentProbe(PathProbe Probe, TimeSpan SentAt, Action<TimeSpan>? Answered);
