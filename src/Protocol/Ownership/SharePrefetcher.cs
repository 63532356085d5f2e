namespace MeshNet.Protocol.Ownership;

/// <summary>Asks for shares of the automatic pool and the VNIs ahead of need (R5), so that any partition can make networks.</summary>
public sealed class SharePrefetcher(MeshContext context)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private TimeSpan _next;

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
