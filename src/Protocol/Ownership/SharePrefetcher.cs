namespace MeshNet.Protocol.Ownership;

/// <summary>Asks for shares of the automatic pool and the VNIs ahead of need (R5), so that any partition can make networks.</summary>
public sealed class SharePrefetcher(MeshContext context)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    /// <summary>A share costs every member several pushes, so hosts that joined together get theirs about this far apart.</summary>
    private static readonly TimeSpan Spacing = TimeSpan.FromSeconds(2);

    private TimeSpan _next;

    /// <summary>Waits for a random turn among so many members. A request for a network still gets its share at once.</summary>
    public void Postpone(int members) => _next = context.Now + (Spacing * context.Random.Next(members + 1));

    public void Tick(bool synced)
    {
        if (!synced || context.Now < _next)
        {
            return;
        }

        _next = context.Now + RetryInterval;
        Keep(SpaceId.AutomaticPool, context.Settings.AutomaticPrefix);
        Keep(SpaceId.Vni, 32);
    }

    private void Keep(SpaceId space, byte prefixLength)
    {
        if (!context.Requester.IsSeeking(space) && context.Ledger.Space(space).FindFree(prefixLength) is null)
        {
            context.Requester.Acquire(space, null, prefixLength, context.Now, _ => { });
        }
    }
}
