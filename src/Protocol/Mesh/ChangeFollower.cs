namespace MeshNet.Protocol.Mesh;

/// <summary>
/// Measures how long this node's changes take to reach all live members. It samples one change at a time, querying at most ten members a second on average. With
/// push trees a query may overtake the change; the member then pulls it.
/// </summary>
internal sealed class ChangeFollower(MeshContext context)
{
    private static readonly TimeSpan IntervalMin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan IntervalPerPeer = TimeSpan.FromMilliseconds(100);

    private TimeSpan _next;
    private bool _isFollowing;

    /// <summary>Call after this node's log has been pushed.</summary>
    public void Follow()
    {
        int peers = context.Acknowledgements.Peers.Count;
        if (_isFollowing || peers == 0 || context.Now < _next)
        {
            return;
        }

        TimeSpan since = context.Now;
        TimeSpan interval = IntervalPerPeer * peers;
        bool isStarting = _next == TimeSpan.Zero && peers > SmallMesh.MembersMax;
        _next = since + (interval > IntervalMin ? interval : IntervalMin);
        if (context.Settings.Sabotage != Sabotage.IgnoreOverload && (isStarting || context.Pace.IsChurning(since) || !SmallMesh.Draws(context.Random, peers)))
        {
            // Hosts that start together write together, and must not all query all.
            return;
        }

        _isFollowing = true;
        context.Acknowledgements.Await(context.Self, context.Replicas.Own.Watermark, since, () => Arrived(since), HaveAll);
    }

    private void Arrived(TimeSpan since)
    {
        _isFollowing = false;
        context.Outbox.Effects.Add(new Effect.Spread(context.Now - since));
    }

    private bool HaveAll(IReadOnlySet<NodeId> holders) => context.Acknowledgements.Peers.All(holders.Contains);
}
