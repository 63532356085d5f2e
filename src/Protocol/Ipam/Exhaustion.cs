using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Ipam;

/// <summary>Explains where a network's addresses are when it is exhausted.</summary>
internal sealed class Exhaustion(MeshContext context)
{
    public string Describe(NetworkId id, AddressAllocator allocator)
    {
        IEnumerable<EndpointView> records = context.Table.Network(id)?.Endpoints.Values ?? [];
        EndpointView[] endpoints = [.. records.DistinctBy(endpoint => endpoint.Address)];
        SortedSet<uint> known = [.. endpoints.Select(endpoint => endpoint.Address)];
        int starting = allocator.States.Count(pair =>
            pair.Value.Phase == AddressPhase.Reserved || (pair.Value.Phase == AddressPhase.Bound && !known.Contains(pair.Key)));
        known.UnionWith(allocator.Special);
        List<string> parts = [$"{endpoints.Length} {(endpoints.Length == 1 ? "is" : "are")} in use{PerHost(endpoints)}"];
        if (starting > 0)
        {
            parts.Add($"{starting} reserved on this host ({context.Table.NameOf(context.Self)})");
        }

        if (allocator.FixedVacant > 0)
        {
            parts.Add($"{allocator.FixedVacant} kept as the --ip of stopped containers");
        }

        int auxiliary = context.Table.Network(id)?.Record.Excluded.Count() ?? 0;
        if (auxiliary > 0)
        {
            parts.Add($"{auxiliary} reserved by --aux-address");
        }

        int virtualIps = context.Table.SetAside(id).Count();
        if (virtualIps > 0)
        {
            parts.Add($"{virtualIps} reserved by meshnet.vip");
        }

        parts.AddRange(Elsewhere(id, known));
        ulong addresses = allocator.Ranges.Aggregate((ulong)auxiliary, (sum, range) => sum + range.Size - (ulong)allocator.Special.Count(range.Contains));
        return $"of its {addresses} addresses, {string.Join(", ", parts)}";
    }

    private string PerHost(EndpointView[] endpoints)
    {
        string[] hosts =
        [
            .. endpoints.GroupBy(endpoint => endpoint.Owner).OrderByDescending(group => group.Count()).ThenBy(group => group.Key)
                .Select(group => $"{group.Count()} on {context.Table.NameOf(group.Key)}"),
        ];
        return hosts.Length == 0 ? "" : $" ({string.Join(", ", hosts)})";
    }

    /// <summary>Addresses that other hosts own and that no known container uses.</summary>
    /// <param name="known">Addresses that are in use or reserved.</param>
    private IEnumerable<string> Elsewhere(NetworkId id, SortedSet<uint> known)
    {
        SortedDictionary<NodeId, ulong> held = [];
        foreach ((Block block, NodeId owner, _) in context.Owners.Claims(SpaceId.Of(id)).Where(claim => claim.Owner != context.Self))
        {
            held[owner] = held.GetValueOrDefault(owner) + block.Size - (ulong)known.GetViewBetween(block.Start, block.Last).Count;
        }

        foreach ((NodeId owner, ulong count) in held.Where(pair => pair.Value > 0))
        {
            yield return $"{count} held by {context.Table.NameOf(owner)}{(context.Requester.Peers.Contains(owner) ? "" : ", which cannot be reached")}";
        }
    }
}
