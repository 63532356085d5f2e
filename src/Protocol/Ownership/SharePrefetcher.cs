namespace MeshNet.Protocol.Ownership;

/// <summary>
/// Asks for shares of the automatic pool, the VNIs and networks' addresses ahead of need (R5), so that any partition
/// can make networks and start containers.
/// </summary>
public sealed class SharePrefetcher(MeshContext context)
{
    private const int PendingNetworksMax = 16;

    /// <summary>Only an owner with four free addresses in one block gives a share that nobody needs yet.</summary>
    private const byte SharePrefix = 30;

    /// <summary>A smaller range cannot spare the addresses that a share would keep on a host that is off.</summary>
    private const ulong RangeSizeMin = 128;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    /// <summary>A share costs every member several pushes, so hosts that joined together get theirs about this far apart.</summary>
    private static readonly TimeSpan Spacing = TimeSpan.FromSeconds(2);

    /// <summary>Not asked for again, or idle hosts would pass a full network's last block back and forth.</summary>
    private readonly SortedSet<NetworkId> _served = [];

    /// <summary>The networks of the previous tick. Short-lived ones cost no grant.</summary>
    private SortedSet<NetworkId> _seen = [];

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
        if (context.Table.Nodes.Count <= SmallMesh.MembersMax)
        {
            KeepAddresses();
        }
    }

    /// <summary>Where users choose addresses, a share would make an <c>--ip</c> depend on an idle host.</summary>
    private static bool IsShared(NetworkView network) =>
        network is { Closing: false, NameLoses: false, IsIpamOnly: false }
        && (network.Record.Traits.HasFlag(NetworkTraits.AnySubnet) || network.Record.Range is not null)
        && RangeOf(network).Size >= RangeSizeMin;

    private static Block RangeOf(NetworkView network) => network.Record.Range ?? network.Record.Subnet;

    private void KeepAddresses()
    {
        NetworkView[] shared = [.. context.Table.Networks.Where(IsShared)];
        _served.UnionWith(shared.Where(HasShare).Select(network => network.Id));
        int pending = 0;
        foreach (NetworkView network in shared.Where(one => _seen.Contains(one.Id) && !_served.Contains(one.Id)))
        {
            SpaceId space = SpaceId.Of(network.Id);
            if (pending < PendingNetworksMax && !context.Requester.IsSeeking(space))
            {
                context.Allocators.Open(network.Id, network.Record, context.Now);
                context.Requester.Acquire(space, null, SharePrefix, context.Now, _ => { }, within: [RangeOf(network)]);
            }

            pending += context.Requester.IsSeeking(space) ? 1 : 0;
        }

        _seen = [.. shared.Select(network => network.Id)];
        _served.IntersectWith(_seen);
    }

    private bool HasShare(NetworkView network) =>
        context.Ledger.Space(SpaceId.Of(network.Id)).Owned.Keys.Any(RangeOf(network).Overlaps);

    private void Keep(SpaceId space, byte prefixLength)
    {
        if (!context.Requester.IsSeeking(space) && context.Ledger.Space(space).FindFree(prefixLength) is null)
        {
            context.Requester.Acquire(space, null, prefixLength, context.Now, _ => { });
        }
    }
}
