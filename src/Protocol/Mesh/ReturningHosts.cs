namespace MeshNet.Protocol.Mesh;

/// <summary>
/// Keeps the containers of a host that was dead out of use until this replica has that host's whole log. Membership learns of a return before replication does, and
/// the old records may show containers as healthy that died in a power cut.
/// </summary>
internal sealed class ReturningHosts(MeshContext context)
{
    private static readonly TimeSpan s_askInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>A host that cannot answer, such as one with a broken disk, may still have running containers.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    private readonly SortedDictionary<NodeId, Return> _returns = [];

    /// <summary>Call before a new set of dead hosts takes effect.</summary>
    /// <param name="alive">The hosts that have just become reachable.</param>
    public void Meet(IEnumerable<NodeId> alive)
    {
        foreach (NodeId host in alive.Where(host => context.Table.Dead.Contains(host) && context.Replicas.Log(host)?.OfKind(RecordKind.Endpoint).Any() == true))
        {
            _returns[host] = new(context.Now + s_timeout) { NextAsk = context.Now };
        }
    }

    /// <summary>A host's own digest shows where its log ends.</summary>
    public void Hear(NodeId from, Digest digest)
    {
        if (_returns.TryGetValue(from, out Return? awaited))
        {
            awaited.End ??= digest.Logs.Where(log => log.Owner == from).Select(log => (LogVersion?)log.Watermark).FirstOrDefault();
        }
    }

    /// <summary>Asks the hosts that are still awaited, and returns them together with the dead ones.</summary>
    public ImmutableSortedSet<NodeId> Advance(ImmutableSortedSet<NodeId> dead)
    {
        if (_returns.Count == 0)
        {
            return dead;
        }

        foreach ((NodeId host, Return awaited) in _returns.ToArray())
        {
            if (dead.Contains(host) || context.Now >= awaited.Deadline || (awaited.End is { } end && context.Replicas.Watermark(host) >= end))
            {
                _returns.Remove(host);
            }
            else if (context.Now >= awaited.NextAsk && !context.Lag.IsBehind)
            {
                awaited.NextAsk = context.Now + s_askInterval;
                context.Outbox.Send(host, context.Replicas.DigestOf(host));
            }
        }

        return dead.Union(_returns.Keys);
    }

    private sealed record Return(TimeSpan Deadline)
    {
        public TimeSpan NextAsk { get; set; }

        public LogVersion? End { get; set; }
    }
}
