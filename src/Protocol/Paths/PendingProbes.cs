namespace MeshNet.Protocol.Paths;

/// <summary>Numbers probes, and keeps those in flight. An answer counts however late it is, until <paramref name="capacity"/> later probes have displaced its own.</summary>
internal sealed class PendingProbes<T>(ulong lastId, uint capacity)
    where T : class
{
    private readonly Dictionary<uint, T?> _pending = [];

    /// <param name="probe">Null for one that gets no answer.</param>
    /// <returns>Its id. An answer carries the lower 32 bits, which are never those of a <see cref="LinkAck.Hint"/>.</returns>
    public ulong Add(T? probe)
    {
        _pending.Remove((uint)(++lastId - capacity));
        _pending[(uint)lastId] = probe;
        return (uint)lastId == LinkAck.Hint ? Add(probe) : lastId;
    }

    public T? Find(uint id) => _pending.GetValueOrDefault(id);

    public T? Take(uint id) => _pending.Remove(id, out T? probe) ? probe : null;

    public void Clear() => _pending.Clear();
}
