using MeshNet.Linux.Neighbours;

namespace MeshNet.Linux.Bridges;

/// <summary>
/// Next hops for IPv6 routes. Each host advertises one address and one MAC. For an IPv4 address the next hop is a link-local address derived from it, with a
/// permanent neighbour entry for that MAC.
/// </summary>
internal sealed class NextHops(RoutingNetlink netlink)
{
    private const int PrefixBytes = 12;

    private static readonly byte[] s_prefix = ReservedRange.NextHops.BaseAddress.GetAddressBytes()[..PrefixBytes];

    public static IPAddress Of(NodeRecord host) =>
        host.Vtep.AddressFamily == AddressFamily.InterNetworkV6 ? host.Vtep : new IPAddress([.. s_prefix, .. host.Vtep.GetAddressBytes()]);

    /// <summary>Reconciles a link's neighbour entries for the next hops.</summary>
    /// <param name="hosts">The hosts that IPv6 routes point to.</param>
    /// <returns>A description of each change.</returns>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public IEnumerable<string> Ensure(int link, IEnumerable<NodeRecord> hosts)
    {
        Dictionary<IPAddress, MacAddress> wanted = hosts
            .Where(host => host.Vtep.AddressFamily == AddressFamily.InterNetwork && host.Mac is not null)
            .ToDictionary(Of, host => host.Mac!.Value);
        NeighbourEntry[] present = [.. netlink.Neighbours.List(link).Where(entry => entry.Address.GetAddressBytes().AsSpan().StartsWith(s_prefix))];
        NeighbourEdit[] edits =
        [
            .. wanted.Where(pair => !present.Contains(new(pair.Key, pair.Value, IsPermanent: true)))
                .Select(pair => new NeighbourEdit(EditKind.Replace, pair.Key, pair.Value)),
            .. present.Where(entry => !wanted.ContainsKey(entry.Address)).Select(entry => new NeighbourEdit(EditKind.Delete, entry.Address, MacAddress.Zero)),
        ];
        if (netlink.Neighbours.Apply(link, edits) is [var failure, ..])
        {
            throw failure.Error;
        }

        return edits.Select(edit => edit.ToString());
    }

    /// <summary>Removes the entries that <see cref="Ensure"/> added, on all links.</summary>
    public IEnumerable<string> Remove() => netlink.Links.List().SelectMany(link => Ensure(link.Index, []));
}
