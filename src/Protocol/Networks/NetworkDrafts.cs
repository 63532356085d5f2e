using MeshNet.Protocol.Ipam;

namespace MeshNet.Protocol.Networks;

/// <summary>Turns pools into network specifications, and tracks the VNIs and subnets that this host has allocated.</summary>
internal sealed class NetworkDrafts(MeshContext context, PoolService pools, Subnets subnets)
{
    private readonly Vnis _vnis = new(context);

    /// <summary>Drafts a network, first requesting a VNI block from a peer if needed.</summary>
    /// <param name="auxiliary">Addresses by name that no container gets.</param>
    /// <param name="done">Is called with the specification, which lacks only a name, or with a reason.</param>
    public void Make(
        ProvisionalPool pool,
        bool isInternal,
        ImmutableSortedDictionary<string, string> options,
        ImmutableSortedDictionary<string, string> auxiliary,
        Action<NetworkRecord?, string> done) => context.Requester.Acquire(SpaceId.Vni, null, 32, context.Now, refusal =>
    {
        if (refusal is not null)
        {
            done(null, $"this host has no free VXLAN network identifier: {refusal}");
            return;
        }

        if (pools.Find(pool.Id) is null)
        {
            done(null, $"the pool {pool.Subnet} was released while the network was being created: try again");
            return;
        }

        NetworkRecord draft = new(
            "", 0, pool.Subnet, pool.Gateway, _vnis.Take(), Mtu: 0, isInternal, pool.FromPool,
            ImmutableSortedDictionary<string, string>.Empty, options)
        {
            Auxiliary = auxiliary,
            Range = pool.Range,
            Further = pool.Further,
        };
        draft = draft with { Mtu = draft.DriverOptions.Mtu };
        context.Allocators.Find(pool.Id)?.Exclude(draft.Excluded.Select(excluded => excluded.Address));
        Occupy(draft);
        pools.Bind(pool);
        done(draft, "");
    });

    /// <summary>At start, marks a network's VNI and subnet as used and moves the cursors past them, so that recently released ones are reused last.</summary>
    public void ResumeAfter(NetworkRecord record)
    {
        Occupy(record);
        _vnis.ResumeAfter(record.Vni);
        if (record.FromPool)
        {
            subnets.ResumeAfter(record.Subnet);
        }
    }

    /// <summary>Releases the VNI and subnets that a network's creator holds.</summary>
    public void Vacate(NetworkRecord record)
    {
        _vnis.GiveBack(record.Vni);
        subnets.GiveBack(record.Ipv4Subnets);
    }

    private void Occupy(NetworkRecord record)
    {
        _vnis.Use(record.Vni);
        subnets.Load(record.Ipv4Subnets);
    }
}
