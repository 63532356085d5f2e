namespace MeshNet.Protocol.Membership;

/// <summary>The open suspicions, by member and by due time, because a rack that fails opens hundreds and every input asks which is next.</summary>
internal sealed class Suspicions
{
    private readonly Dictionary<NodeId, Suspicion> _open = [];
    private readonly SortedSet<(TimeSpan Due, NodeId Id)> _byDue = [];

    public TimeSpan? NextDue => _byDue.Count == 0 ? null : _byDue.Min.Due;

    public Suspicion? Find(NodeId id) => _open.GetValueOrDefault(id);

    /// <summary>The member whose suspicion is due first, if it is due by then.</summary>
    public NodeId? DueBy(TimeSpan time) => NextDue <= time ? _byDue.Min.Id : null;

    public void Add(NodeId id, Suspicion suspicion)
    {
        _open.Add(id, suspicion);
        _byDue.Add((suspicion.NextDue, id));
    }

    public void Remove(NodeId id)
    {
        if (_open.Remove(id, out Suspicion? suspicion))
        {
            _byDue.Remove((suspicion.NextDue, id));
        }
    }

    /// <summary>The only way to change an open suspicion, since that moves its due time.</summary>
    public void Change(NodeId id, Action<Suspicion> change)
    {
        Suspicion suspicion = _open[id];
        _byDue.Remove((suspicion.NextDue, id));
        change(suspicion);
        _byDue.Add((suspicion.NextDue, id));
    }

    public void Postpone(TimeSpan by)
    {
        foreach ((_, NodeId id) in _byDue.ToList())
        {
            Change(id, suspicion => suspicion.Postpone(by));
        }
    }
}
