using MeshNet.Protocol.Networks;

namespace MeshNet.Protocol.Mesh;

/// <summary>Builds the ownership report of an address space.</summary>
internal static class AddressSpaceReporter
{
    public static object Report(MeshContext context, GetAddressSpace asked)
    {
        if (asked.NetworkName.Length == 0)
        {
            IEnumerable<Block> all = context.Table.Networks.SelectMany(network => network.Record.Ipv4Subnets.All);
            SortedSet<uint> subnets = [.. all.Where(context.Settings.AutomaticPool.Contains).Select(subnet => subnet.Start)];
            return Report(context, SpaceId.AutomaticPool, "automatic subnets", context.Settings.AutomaticPool, subnets, [], []);
        }

        NetworkView? ipamOnlyNetwork = Block.TryParse(asked.NetworkName, out Block subnet) ? context.Table.IpamOnly(subnet) : null;
        NetworkView? named = ipamOnlyNetwork ?? context.Table.OpenByName(asked.NetworkName);
        if ((named ?? context.Table.Networks.ById(asked.NetworkName)) is not { } network)
        {
            return new Refused($"network {asked.NetworkName} not found: see 'meshnet network ls'", RefusalCode.NotFound);
        }

        // Containers on IPAM-only networks have no endpoint record: only the allocating host knows their addresses.
        SortedSet<uint> addresses = ipamOnlyNetwork is null
            ? [.. network.Endpoints.Values.Select(endpoint => endpoint.Address)]
            : [.. context.Allocators.Find(ipamOnlyNetwork.Id)?.Taken ?? []];
        SortedSet<uint> recentlyReleased = [.. context.Releases.Since(network.Id, context.Now - context.Settings.HoldTime).Where(address => !addresses.Contains(address))];
        (uint, string)[] reserved = [.. network.Record.Parts.Select(part => (part.Gateway, "gateway")), .. network.Record.Excluded];
        Ipv6Subnet? ipv6 = network.Record.HasIpv4 ? null : network.Record.Ipv6;
        string name = ipamOnlyNetwork is null ? network.Record.Name : asked.NetworkName;
        return Report(context, SpaceId.Of(network.Id), name, network.Record.Subnet, addresses, recentlyReleased, reserved, ipv6);
    }

    private static AddressSpaceReport Report(
        MeshContext context, SpaceId space, string name, Block root, SortedSet<uint> used, SortedSet<uint> recentlyReleased, (uint Address, string Name)[] reserved,
        Ipv6Subnet? ipv6 = null) => new(
        name,
        root,
        [
            .. context.Owners.Claims(space).Select(claim => new OwnedBlock(
                claim.Block,
                claim.Owner,
                context.Table.NameOf(claim.Owner),
                claim.Version,
                CountIn(used, claim.Block) + CountIn(recentlyReleased, claim.Block),
                CountIn(recentlyReleased, claim.Block))
            {
                Reserved =
                [
                    .. reserved.Where(one => claim.Block.Contains(one.Address)).OrderBy(one => one.Address)
                        .Select(one => $"{ipv6?.Counterpart(one.Address, root).ToString() ?? Ipv4.ToText(one.Address)} {one.Name}"),
                ],
            }),
        ])
        {
            Ipv6 = ipv6,
        };

    private static ulong CountIn(SortedSet<uint> addresses, Block block) => (ulong)addresses.GetViewBetween(block.Start, block.Last).Count;
}
