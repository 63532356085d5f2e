using MeshNet.Protocol.Ipam;

namespace MeshNet.Protocol.Networks;

/// <summary>Describes conflicts from concurrent claims on two hosts: the loser and the remedy (R16).</summary>
public static class Conflicts
{
    /// <param name="self">The node whose local subnets are checked against the networks; each node checks its own.</param>
    public static ImmutableArray<string> Of(NetworkTable table, NodeId self)
    {
        ImmutableArray<string>.Builder sentences = ImmutableArray.CreateBuilder<string>();
        ImmutableArray<NetworkView> disputed = table.Disputed;
        foreach (NetworkView network in disputed)
        {
            if (network.NameLoses)
            {
                sentences.Add(
                    $"network {network.Record.Name} ({network.Record.Subnets}) on {table.NameOf(network.Creator)} was created while another of that name "
                    + "existed elsewhere, and takes no new containers: move its containers to the other one, then remove it");
            }

            foreach (EndpointView endpoint in table.Endpoints(network.Id).NameLosers.Values)
            {
                sentences.Add(
                    $"container {endpoint.Record.Name} ({network.Record.TextOf(endpoint.Record.Address)}) on {table.NameOf(endpoint.Owner)} cannot be reached by its "
                    + $"name in network {network.Record.Name}, because another container has that name: rename one of the two");
            }
        }

        foreach (NetworkView network in disputed)
        {
            if (table.SubnetWinner(network.Id) is { } winner)
            {
                sentences.Add(
                    $"{network.Title}, created on {table.NameOf(network.Creator)}, overlaps {winner.Title}"
                    + " and lost the conflict, so it takes no new containers: remove one of the two");
            }
        }

        if (table.Taken.TryGetValue(self, out HostSubnetsRecord? here))
        {
            IEnumerable<NetworkView> overlapping = here.Subnets.SelectMany(taken => table.Overlapping(taken.Subnet))
                .Concat(here.Ipv6.SelectMany(taken => table.Overlapping(taken.Subnet)));
            sentences.AddRange(
                from network in overlapping.DistinctBy(network => network.Id)
                where !network.IsIpamOnly && !network.Closing
                orderby network.Id
                from overlap in Overlaps(network.Record, here)
                select $"network {network.Record.Name} ({overlap.Subnet}) overlaps {overlap.Other} on this host, which its containers here cannot "
                    + "reach: remove what has that subnet, or recreate the network with another --subnet");
        }

        return sentences.ToImmutable();
    }

    /// <summary>The first overlap of each address family.</summary>
    private static IEnumerable<(string Subnet, string Other)> Overlaps(NetworkRecord network, HostSubnetsRecord here) =>
    [
        .. network.Ipv4Subnets.All.SelectMany(subnet => here.Subnets.Where(taken => taken.Subnet.Overlaps(subnet))
            .Select(taken => ($"{subnet}", $"{taken.Subnet} of {taken.Holder}"))).Take(1),
        .. here.Ipv6.Where(taken => network.Ipv6?.Overlaps(taken.Subnet) == true).Take(1)
            .Select(taken => ($"{network.Ipv6}", $"{taken.Subnet} of {taken.Holder}")),
    ];
}
