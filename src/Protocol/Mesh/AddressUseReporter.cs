namespace MeshNet.Protocol.Mesh;

/// <summary>Counts the addresses of every open network.</summary>
internal static class AddressUseReporter
{
    public static ImmutableArray<AddressUse> Report(MeshContext context)
    {
        ILookup<NetworkId, uint> released = context.Releases.Since(context.Now - context.Settings.HoldTime)
            .ToLookup(released => released.Network, released => released.Address);
        return
        [
            .. context.Table.Networks.Where(network => !network.Closing && !network.NameLoses && context.Table.SubnetWinner(network.Id) is null)
                .Select(network => Count(network, context, [.. released[network.Id]])),
        ];
    }

    private static AddressUse Count(NetworkView network, MeshContext context, SortedSet<uint> recentlyReleased)
    {
        NetworkRecord record = network.Record;
        SortedSet<uint> used = [.. network.Endpoints.Values.Select(endpoint => endpoint.Address)];
        recentlyReleased.ExceptWith(used);
        // No container gets these.
        SortedSet<uint> taken = [.. record.Parts.SelectMany(part => part.Reserved), .. record.Excluded.Select(excluded => excluded.Address)];
        taken.UnionWith(context.Table.SetAside(network.Id).Select(vip => vip.Address));
        taken.UnionWith(used);
        taken.UnionWith(recentlyReleased);
        return new(
            network.IsIpamOnly ? record.Subnet.ToString() : record.Name,
            network.Endpoints.Values.Count(endpoint => endpoint.Owner == context.Self),
            used.Count,
            recentlyReleased.Count,
            record.Parts.Sum(part => (long)part.Open.Size - taken.Count(part.Open.Contains)));
    }
}

/// <summary>How full one network is, as far as this node's replica knows.</summary>
/// <param name="Network">Its name, or the subnet for an IPAM-only network.</param>
/// <param name="Here">Containers of this host that are on it.</param>
/// <param name="Used">Addresses that containers have, on any host.</param>
/// <param name="RecentlyReleased">Recently released addresses, which are reused last.</param>
/// <param name="Free">All others that a container can get, whichever host owns them.</param>
public sealed record AddressUse(string Network, long Here, long Used, long RecentlyReleased, long Free);
