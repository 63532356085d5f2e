namespace MeshNet.Protocol.Endpoints;

/// <summary>
/// Chooses the record that a table shows if several logs have one endpoint (R10). That happens when a host joins again
/// under a new id, because a container that is attached by label keeps its endpoint's id.
/// </summary>
internal sealed class EndpointOwners(EndpointTable table)
{
    /// <summary>The records that the table does not show.</summary>
    private readonly SortedDictionary<EndpointId, EndpointView[]> _hidden = [];

    /// <param name="record">Null if the owner's log no longer has the endpoint.</param>
    public void Apply(EndpointId id, NodeId owner, EndpointView? record, IReadOnlySet<NodeId> dead)
    {
        IEnumerable<EndpointView> others = RecordsOf(id).Where(one => one.Owner != owner);
        Choose(id, record is null ? [.. others] : [.. others, record], dead);
    }

    /// <returns>Whether the table may have changed.</returns>
    public bool MarkDead(IReadOnlySet<NodeId> dead)
    {
        bool hasChanged = table.MarkDead(dead);
        Array.ForEach([.. _hidden.Keys], id => Choose(id, RecordsOf(id), dead));
        return hasChanged || _hidden.Count > 0;
    }

    /// <summary>Marks the endpoints of a host that its drain covers, and no others of that host.</summary>
    /// <returns>Whether any mark has changed.</returns>
    public bool MarkDrained(NodeId host, HostDrain drain, IReadOnlySet<NodeId> dead)
    {
        EndpointView[] changed =
        [
            .. from one in table.All.Values.Concat(_hidden.Values.SelectMany(records => records))
               where one.Owner == host && one.IsDrained != drain.Covers(one.Record.ContainerId)
               select new EndpointView(one.Id, host, one.Encoded) { IsDrained = !one.IsDrained },
        ];
        Array.ForEach(changed, one => Apply(one.Id, host, one, dead));
        return changed.Length > 0;
    }

    private EndpointView[] RecordsOf(EndpointId id) => table.All.GetValueOrDefault(id) is { } shown
        ? [shown with { Rival = null, NameLoses = false }, .. _hidden.GetValueOrDefault(id) ?? []]
        : [];

    /// <summary>A live host's record wins, and then the later one.</summary>
    private void Choose(EndpointId id, EndpointView[] records, IReadOnlySet<NodeId> dead)
    {
        _hidden.Remove(id);
        if (records.Length == 0)
        {
            table.Remove(id);
            return;
        }

        if (records.Length > 1)
        {
            records = [.. records.OrderByDescending(one => (!dead.Contains(one.Owner), one.Record.Lamport, one.Owner))];
            _hidden[id] = records[1..];
        }

        table.Put(records[0] with { IsOnDeadHost = dead.Contains(records[0].Owner) });
    }
}
