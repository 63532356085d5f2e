using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Ipam;

/// <summary>
/// Networks of other drivers that use our IPAM, such as macvlan networks on a shared link. Those with the same subnet share one mesh-wide address space, stored as a
/// network without a name or an overlay. Every host that has such a network holds its record, and the space is deleted with the last record.
/// </summary>
public sealed class IpamOnlyNetworks(MeshContext context, PoolService pools, NetworkService networks, Subnets subnets)
{
    public void Host(long request, AdoptIpamOnlyNetwork asked)
    {
        if (networks.Find(asked.EngineNetworkId) is { } bound)
        {
            context.Outbox.Reply(request, new NetworkBound(bound.Network));
        }
        else if (asked.Subnet.Start == 0)
        {
            context.Outbox.Refuse(
                request, $"Docker before 29 does not report which subnet it got for {asked.Subnet}: create the network again with an explicit --subnet", RefusalCode.Unsupported);
        }
        else if (context.Table.IpamOnly(asked.Subnet) is { } ipamOnlyNetwork)
        {
            Hold(request, asked, ipamOnlyNetwork.Id, ipamOnlyNetwork.Record with { Range = asked.Range });
        }
        else if (subnets.Overlap(asked.Subnet) is { } overlap)
        {
            context.Outbox.Refuse(request, overlap, RefusalCode.SubnetUnavailable);
        }
        else if (pools.FindBySubnet(asked.Subnet) is { } pool)
        {
            Found(request, asked, pool);
        }
        else
        {
            // This host has no record of the network's pool: it expired, or the store was lost.
            pools.Make(asked.Subnet.ToString(), (made, reason) =>
            {
                if (made is null)
                {
                    context.Outbox.Refuse(request, reason, RefusalCode.SubnetUnavailable);
                }
                else
                {
                    Found(request, asked, made);
                }
            });
        }
    }

    /// <summary>Reconciles this host's records with its engine's networks, and deletes spaces that no host holds.</summary>
    public void Advance()
    {
        // This runs after every input, so it skips the networks of our own driver.
        ImmutableArray<NetworkView> ipamOnly = context.Table.IpamOnlyNetworks;
        foreach (NetworkBinding binding in ipamOnly.Where(IsLost).SelectMany(lost => networks.Bound.Where(bound => bound.Network == lost.Id)).ToArray())
        {
            NetworkView winner = context.Table.SubnetWinner(binding.Network)!;
            networks.BindIpamOnly(binding.EngineNetworkId, winner.Id);
            NetworkRecord own = NetworkRecord.Decode(context.Journal.Value(RecordKey.Network(binding.Network))!);
            context.Journal.Put(RecordKey.Network(winner.Id), (winner.Record with { Range = own.Range }).Encode());
        }

        foreach (NetworkId id in ipamOnly.Select(ipamOnlyNetwork => ipamOnlyNetwork.Id))
        {
            if (context.Journal.Value(RecordKey.Network(id)) is not { } held)
            {
                continue;
            }

            if (!networks.IsBound(id))
            {
                context.Journal.Delete(RecordKey.Network(id));
            }
            else if (context.Allocators.Find(id) is { } allocator)
            {
                // The range is per host, so take it from our own record, not from another host's.
                NetworkRecord record = NetworkRecord.Decode(held);
                allocator.Range = record.Range ?? record.Subnet;
            }
        }

        foreach (NetworkView ended in context.Table.TakeEndedIpamOnly())
        {
            context.Allocators.Close(ended.Id);
            if (ended.Record.FromPool && context.Table.IpamOnly(ended.Record.Subnet) is null)
            {
                subnets.GiveBack(ended.Record.Ipv4Subnets);
            }
        }
    }

    /// <summary>Excludes the hosts' underlay addresses: a macvlan network has the subnet of the link that it is on.</summary>
    public static void ExcludeHostAddresses(MeshContext context, AddressAllocator allocator) => allocator.ExcludeHosts(
    [
        .. from host in context.Table.Nodes.Values
           where host.Vtep.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork
           select Ipv4.ToUnit(host.Vtep),
    ]);

    /// <summary>Two hosts created the space at once and ours has allocated nothing, so it merges into the winner.</summary>
    private bool IsLost(NetworkView own) =>
        context.Table.SubnetWinner(own.Id) is { IsIpamOnly: true } winner
        && winner.Record.Subnet == own.Record.Subnet
        && context.Allocators.Find(own.Id)?.States.Count is null or 0;

    private void Found(long request, AdoptIpamOnlyNetwork asked, ProvisionalPool pool)
    {
        if (asked.Gateway is { } gateway && gateway != pool.Gateway && pool.Subnet.Contains(gateway))
        {
            pools.MoveGateway(pool, gateway);
            pool = pool with { Gateway = gateway };
        }

        NetworkRecord record = new(
            "", context.NextLamport(), pool.Subnet, pool.Gateway, 0, 0, Internal: false, pool.FromPool,
            ImmutableSortedDictionary<string, string>.Empty, ImmutableSortedDictionary<string, string>.Empty)
        {
            Traits = NetworkTraits.IpamOnly,
            Auxiliary = asked.Auxiliary.ToImmutableSortedDictionary(StringComparer.Ordinal),
            Range = pool.Range ?? asked.Range,
        };
        context.Allocators.Find(pool.Id)?.Exclude(record.Excluded.Select(excluded => excluded.Address));
        pools.Bind(pool);
        Hold(request, asked, pool.Id, record);
    }

    private void Hold(long request, AdoptIpamOnlyNetwork asked, NetworkId id, NetworkRecord record)
    {
        context.Journal.Put(RecordKey.Network(id), record.Encode());
        context.Allocators.Open(id, record, context.Now).Range = record.Range ?? record.Subnet;
        networks.BindIpamOnly(asked.EngineNetworkId, id);
        context.Outbox.Reply(request, new NetworkBound(id));
    }
}
