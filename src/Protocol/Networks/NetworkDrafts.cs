using MeshNet.Protocol.Ipam;

namespace MeshNet.Protocol.Networks;

/// <summary>Turns pools into network specifications, and tracks the VNIs and subnets that this host has allocated.</summary>
public sealed class NetworkDrafts(MeshContext context, PoolService pools, Subnets subnets, Ipv6Subnets ipv6)
{
    private const string NoVni = "this host has no free VXLAN network identifier";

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
            done(null, $"{NoVni}: {refusal}");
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

    /// <summary>Why a definition cannot be published with its subnets; null if it can.</summary>
    public string? Overlap(NetworkRecord record) => Ipv4Overlap(record) ?? Ipv6Overlap(record);

    /// <summary>
    /// Drafts another network of a definition, with a VNI and an address space of its own. An automatic subnet that
    /// another network has is replaced.
    /// </summary>
    public void Redraft(NetworkRecord record, Action<NetworkId, NetworkRecord> done, Action<string> failed)
    {
        if (record.Traits.HasFlag(NetworkTraits.AnyIpv6Subnet) && Ipv6Overlap(record) is not null)
        {
            record = record with { Ipv6 = ipv6.Draw(record.Ipv6!.Value.PrefixLength) };
        }

        if (!record.Traits.HasFlag(NetworkTraits.AnySubnet) || Ipv4Overlap(record) is null)
        {
            Copy(record, done, failed);
            return;
        }

        subnets.Obtain($"0.0.0.0/{record.Subnet.PrefixLength}", (found, reason) =>
        {
            if (found is not { } subnet)
            {
                failed(reason);
                return;
            }

            bool fromPool = context.Settings.AutomaticPool.Contains(subnet);
            NetworkRecord moved = record with { Subnet = subnet, Gateway = subnet.Start + 1, FromPool = fromPool };
            Copy(moved, done, refusal =>
            {
                subnets.GiveBack(moved.Ipv4Subnets);
                failed(refusal);
            });
        });
    }

    public void Publish(NetworkId id, NetworkRecord record)
    {
        NetworkRecord own = record with
        {
            Lamport = context.NextLamport(),
            Creator = (context.Self, context.Table.NameOf(context.Self)),
        };
        context.Journal.Put(RecordKey.Network(id), own.Encode());
    }

    public void Drop(NetworkId id, NetworkRecord draft)
    {
        Vacate(draft);
        context.Allocators.Close(id);
    }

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

    private void Copy(NetworkRecord record, Action<NetworkId, NetworkRecord> done, Action<string> failed) =>
        context.Requester.Acquire(SpaceId.Vni, null, 32, context.Now, refusal =>
        {
            if ((refusal is null ? Overlap(record) : $"{NoVni}: {refusal}") is { } reason)
            {
                failed(reason);
                return;
            }

            NetworkId id = new(context.Random.NextUInt128());
            NetworkRecord copy = record with { Vni = _vnis.Take() };
            foreach (Block subnet in copy.Ipv4Subnets.All)
            {
                context.Ledger.Found(SpaceId.Of(id), subnet);
            }

            Occupy(copy);
            done(id, copy);
        });

    private string? Ipv4Overlap(NetworkRecord record) =>
        record.Ipv4Subnets.All.Select(subnet => subnets.Overlap(subnet)).FirstOrDefault(found => found is not null);

    private string? Ipv6Overlap(NetworkRecord record) => record.Ipv6 is { } subnet ? ipv6.Overlap(subnet) : null;

    private void Occupy(NetworkRecord record)
    {
        _vnis.Use(record.Vni);
        subnets.Load(record.Ipv4Subnets);
    }
}
